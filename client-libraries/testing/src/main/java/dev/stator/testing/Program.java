package dev.stator.testing;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Unpacks the program that this jar contains, once for each build. It goes into {@code
 * stator-testing} in the user's cache directory ({@code XDG_CACHE_HOME}, {@code ~/.cache}), or in
 * the temporary directory if the cache is not writable. {@link UnpackedVersions} deletes old
 * builds.
 */
final class Program {
    private static final String ARCHIVE = "program.zip";
    private static final String PROPERTIES = "program.properties";
    private static final String AOT_CACHE = "lib/server.aot";

    /** A file with the size and name of each unpacked file. */
    private static final String CONTENTS = "contents";

    private static final List<String> OPTION_VARIABLES =
            List.of("JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS");

    /** Options that are meant for the tests' JVM, and with which the server's would not start. */
    private static final Pattern CONFLICTING_OPTION =
            Pattern.compile("(?<!\\S)(-XX:\\+Use\\w+GC|-Xshare:\\w+|-javaagent:\\S+)(?!\\S)");

    /** The same flags as in {@code bin/programs}. */
    static final String TUNING =
            "-XX:+UseG1GC -XX:MaxTenuringThreshold=1 -XX:G1PeriodicGCInterval=300000"
                    + " -XX:+ExplicitGCInvokesConcurrent -XX:MaxInlineLevel=9";

    static final String JVM_FLAGS =
            "-XX:+ExitOnOutOfMemoryError --enable-native-access=ALL-UNNAMED"
                    + " --sun-misc-unsafe-memory-access=allow"
                    + " -Dio.netty.leakDetection.samplingInterval=8192";

    static final String NO_CACHED_CODE =
            "-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching";

    private Program() {}

    /** Returns the program's directory, and unpacks it first if necessary. */
    static Path unpacked() throws IOException {
        Properties properties = new Properties();
        try (InputStream in = resource(PROPERTIES)) {
            properties.load(in);
        }
        Platform platform = Platform.current();
        String bundled = properties.getProperty("platform", "");
        // Machines and containers of several platforms may share a cache directory.
        String name = properties.getProperty("name") + "-" + platform.name();
        long modifiedMillis = Long.parseLong(properties.getProperty("modifiedSeconds")) * 1000;
        IOException refused = new IOException("no directory to unpack the program in");
        for (Path cache : caches()) {
            try {
                Path program = cache.resolve(name);
                UnpackedVersions versions = new UnpackedVersions(cache);
                versions.use(name);
                if (!isWhole(program)) {
                    unpack(
                            resource(ARCHIVE),
                            program,
                            FileTime.fromMillis(modifiedMillis),
                            entry -> isNeeded(entry, platform, bundled));
                    versions.deleteOld();
                }
                return program;
            } catch (IOException e) {
                refused.addSuppressed(e);
            }
        }
        throw refused;
    }

    /** Returns whether no file is missing or cut short, as by a cleaner or a cache of CI. */
    static boolean isWhole(Path program) {
        try {
            List<String> lines = Files.readAllLines(program.resolve(CONTENTS));
            for (String line : lines) {
                if (!line.equals(describe(program, line.substring(line.indexOf(' ') + 1)))) {
                    return false;
                }
            }
            return !lines.isEmpty();
        } catch (IOException | InvalidPathException missing) {
            return false;
        }
    }

    private static String describe(Path program, String name) throws IOException {
        return Files.size(program.resolve(name)) + " " + name;
    }

    /** Returns the builder of the process, whose environment is the tests' own. */
    static ProcessBuilder process(Path program, String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(command(program, arguments));
        removeConflictingOptions(builder.environment());
        return builder;
    }

    static void removeConflictingOptions(Map<String, String> environment) {
        for (String variable : OPTION_VARIABLES) {
            environment.computeIfPresent(
                    variable,
                    (name, options) -> CONFLICTING_OPTION.matcher(options).replaceAll(""));
        }
    }

    /**
     * Returns whether to unpack this entry of an archive whose Java is for the platform {@code
     * bundled}.
     */
    static boolean isNeeded(String entry, Platform platform, String bundled) {
        if (entry.startsWith("runtime/") || entry.equals(AOT_CACHE)) {
            return platform.name().equals(bundled);
        }
        return !entry.startsWith("lib/native/") || platform.mayLoad(entry);
    }

    /**
     * Returns the command that runs the program: on the bundled Java if that runs here, else on an
     * installed one.
     */
    static List<String> command(Path program, String... arguments) {
        Path ownJava = program.resolve("runtime/bin/java");
        boolean runsHere = runs(ownJava);
        List<String> command = new ArrayList<>();
        command.add((runsHere ? ownJava : InstalledJava.find()).toString());
        if (runsHere) {
            command.add("-XX:AOTCache=" + program.resolve(AOT_CACHE));
            command.addAll(List.of("-Xlog:aot=off", "-Xlog:cds=off"));
            command.addAll(List.of(NO_CACHED_CODE.split(" ")));
            // The cache's method profiles were recorded on a cluster node.
            command.add("-XX:-AOTReplayTraining");
        }
        command.addAll(List.of((TUNING + " " + JVM_FLAGS).split(" ")));
        command.add("-XX:+DisplayVMOutputToStderr"); // The standard output carries the answers.
        if (hasLargePages()) {
            command.add("-XX:+UseTransparentHugePages");
        }
        command.add("-Djava.library.path=" + program.resolve("lib/native"));
        command.addAll(List.of("-jar", program.resolve("stator-server.jar").toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    private static boolean hasLargePages() {
        try {
            Path pages = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
            return !Files.readString(pages).contains("[never]");
        } catch (IOException elsewhere) {
            return false;
        }
    }

    /**
     * Has the launcher load the library of the virtual machine, which takes a few milliseconds.
     * That fails with too old a glibc, or on a file system that forbids programs.
     */
    private static boolean runs(Path java) {
        ProcessBuilder probe =
                new ProcessBuilder(java.toString(), "-Xinternalversion")
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        probe.environment().keySet().removeAll(OPTION_VARIABLES);
        try {
            return Files.isExecutable(java) && probe.start().waitFor() == 0;
        } catch (IOException cannotStart) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StatorException("Stator did not start: interrupted", e);
        }
    }

    private static List<Path> caches() {
        List<Path> caches = new ArrayList<>();
        String xdg = System.getenv("XDG_CACHE_HOME");
        try {
            caches.add(
                    xdg != null && !xdg.isEmpty()
                            ? Path.of(xdg, "stator-testing")
                            : Path.of(System.getProperty("user.home"), ".cache", "stator-testing"));
        } catch (InvalidPathException notInTheLocale) {
            // The temporary directory serves instead.
        }
        // Java 17 takes "?" for the home of a user without a name. A class path cannot hold its
        // separator.
        caches.removeIf(cache ->
                cache.toString().startsWith("?") || cache.toString().contains(File.pathSeparator));
        String user = System.getProperty("user.name");
        caches.add(Path.of(System.getProperty("java.io.tmpdir"), "stator-testing-" + user));
        return caches;
    }

    /**
     * Unpacks into a temporary directory and renames it, so that no process sees an incomplete
     * program. Where the program exists, only its damaged files are replaced, since it may be
     * running.
     */
    static void unpack(
            InputStream archive, Path program, FileTime modified, Predicate<String> isNeeded)
            throws IOException {
        Path cache = Objects.requireNonNull(program.getParent());
        Path unfinished = Files.createTempDirectory(cache, UnpackedVersions.UNFINISHED);
        List<String> names = new ArrayList<>();
        List<String> contents = new ArrayList<>();
        try (ZipInputStream zip = new ZipInputStream(archive)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!isNeeded.test(entry.getName())) {
                    continue;
                }
                Path file = unfinished.resolve(entry.getName()).normalize();
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                    continue;
                }
                Path directory = Objects.requireNonNull(file.getParent());
                Files.createDirectories(directory);
                Files.copy(zip, file);
                names.add(entry.getName());
                contents.add(describe(unfinished, entry.getName()));
                // The AOT cache identifies the jars by their modification times.
                Files.setLastModifiedTime(file, modified);
                if (directory.endsWith("bin") || file.endsWith("jspawnhelper")) {
                    file.toFile().setExecutable(true);
                }
            }
        }
        Files.write(unfinished.resolve(CONTENTS), contents);
        names.add(CONTENTS);
        try {
            Files.move(unfinished, program);
        } catch (FileSystemException exists) {
            repair(program, unfinished, names);
            UnpackedVersions.delete(unfinished);
        }
    }

    private static void repair(Path program, Path sound, List<String> names) throws IOException {
        for (String name : names) {
            Path file = program.resolve(name);
            if (!Files.exists(file) || Files.mismatch(file, sound.resolve(name)) >= 0) {
                Files.createDirectories(Objects.requireNonNull(file.getParent()));
                Files.move(sound.resolve(name), file, StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    private static InputStream resource(String name) {
        InputStream in = Program.class.getResourceAsStream(name);
        if (in == null) {
            throw new StatorException("The jar of stator-testing has no " + name + ".");
        }
        return in;
    }
}
