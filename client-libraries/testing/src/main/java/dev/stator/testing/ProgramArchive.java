package dev.stator.testing;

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
import java.util.Objects;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Unpacks the program that this jar contains, once for each build, into one of the {@link
 * CacheDirectories}. {@link UnpackedVersions} deletes old builds.
 */
final class ProgramArchive {
    private static final String ARCHIVE = "program.zip";
    private static final String PROPERTIES = "program.properties";

    /** A file with the size and name of each unpacked file. */
    private static final String CONTENTS = "contents";

    private ProgramArchive() {}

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
        FileTime modified =
                FileTime.fromMillis(
                        Long.parseLong(properties.getProperty("modifiedSeconds")) * 1000);
        return CacheDirectories.inFirstUsable(cache ->
                provide(
                        cache,
                        name,
                        program ->
                                unpack(
                                        resource(ARCHIVE),
                                        program,
                                        modified,
                                        entry -> isNeeded(entry, platform, bundled))));
    }

    /** Writes the program into a directory. */
    interface Unpacking {
        void into(Path program) throws IOException;
    }

    /** Returns the directory of a version, which is whole. Of several processes, one unpacks it. */
    static Path provide(Path cache, String name, Unpacking unpacking) throws IOException {
        Path program = cache.resolve(name);
        UnpackedVersions versions = new UnpackedVersions(cache);
        versions.use(name);
        versions.deleteAbandoned();
        if (!isWhole(program)) {
            versions.exclusively(() -> {
                if (!isWhole(program)) {
                    unpacking.into(program);
                    versions.deleteOld();
                }
            });
        }
        return program;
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

    /**
     * Returns whether to unpack this entry of an archive whose Java is for the platform {@code
     * bundled}.
     */
    static boolean isNeeded(String entry, Platform platform, String bundled) {
        if (entry.startsWith("runtime/") || entry.equals(Program.AOT_CACHE)) {
            return platform.name().equals(bundled);
        }
        return !entry.startsWith("lib/native/") || platform.mayLoad(entry);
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
        try {
            List<String> names = extract(archive, unfinished, modified, isNeeded);
            try {
                Files.move(unfinished, program);
            } catch (FileSystemException exists) {
                repair(program, unfinished, names);
            }
        } finally {
            UnpackedVersions.deleteIfPossible(unfinished);
        }
    }

    /** Returns the names of the files. The list of contents is the last. */
    private static List<String> extract(
            InputStream archive, Path target, FileTime modified, Predicate<String> isNeeded)
            throws IOException {
        List<String> names = new ArrayList<>();
        List<String> contents = new ArrayList<>();
        try (ZipInputStream zip = new ZipInputStream(archive)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory() || !isNeeded.test(entry.getName())) {
                    continue;
                }
                Path file = target.resolve(entry.getName()).normalize();
                Files.createDirectories(Objects.requireNonNull(file.getParent()));
                Files.copy(zip, file);
                names.add(entry.getName());
                contents.add(describe(target, entry.getName()));
                // The jars keep the time that they had when the start-up cache was recorded.
                Files.setLastModifiedTime(file, modified);
            }
        }
        Files.write(target.resolve(CONTENTS), contents);
        names.add(CONTENTS);
        return names;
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
        InputStream in = ProgramArchive.class.getResourceAsStream(name);
        if (in == null) {
            throw new StatorException("The jar of stator-testing has no " + name + ".");
        }
        return in;
    }
}
