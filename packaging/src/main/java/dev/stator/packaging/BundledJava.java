package dev.stator.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;

/**
 * Links a package's Java and, if that runs on this machine, trains its start-up cache. Both are
 * kept for the next run, with a digest of all that they were created from.
 */
final class BundledJava {
    static final String CACHE = "lib/server.aot";

    /** Holds the time, in seconds since the epoch, that the cache expects of each jar. */
    private static final String JAR_TIME = "lib/jar-time";

    /**
     * What the programs and their libraries use, less what the libraries can do without (windows,
     * SQL). Charsets are for files to import, jcmd and JFR for looking into a running server.
     */
    private static final String MODULES =
            "java.base,java.logging,java.management,java.naming,java.xml,jdk.charsets,"
                    + "jdk.httpserver,jdk.jcmd,jdk.jfr,jdk.management,jdk.unsupported";

    private final Build build;
    private final Platform platform;
    private final Jdk jdk;
    private final Path home;

    BundledJava(Build build, Platform platform, Jdk jdk) {
        this.build = build;
        this.platform = platform;
        this.jdk = jdk;
        this.home = build.cache().resolve(platform.id);
    }

    /** Returns the files to add to this layout. */
    FileTree filesFor(FileTree layout) throws IOException {
        FileTree program = layout.filter(name -> name.endsWith(".jar") || name.endsWith(".so"));
        String digest = inputs(program).digest();
        Path recorded = home.resolve("digest");
        if (!Files.exists(recorded) || !Files.readString(recorded).equals(digest)) {
            Files.deleteIfExists(recorded);
            Directories.recreate(home);
            Command.run(home, jlink());
            if (platform.isHost()) {
                train(program);
            }
            Files.writeString(recorded, digest);
        }
        FileTree files = FileTree.of(home.resolve("runtime")).under("runtime");
        files.addAll(jdk.notices().under("runtime/legal"));
        if (platform.isHost()) {
            files.add(CACHE, home.resolve(CACHE));
            files.add(JAR_TIME, build.time().getEpochSecond() + "\n");
        }
        return files;
    }

    private FileTree inputs(FileTree program) {
        FileTree inputs = jdk.notices().under("jdk");
        inputs.add("jlink", String.join(" ", jlink()));
        if (platform.isHost()) {
            inputs.addAll(program);
            inputs.add("time", build.time().toString());
            inputs.add("requests", System.getenv().getOrDefault("TRAINING_REQUESTS", ""));
            inputs.add("train", build.file("bin/train"));
            inputs.add("programs", build.file("bin/programs"));
        }
        return inputs;
    }

    private List<String> jlink() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "jlink").toString());
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
        command.addAll(List.of("--add-modules", MODULES, "--output", "runtime"));
        command.addAll(List.of("--no-header-files", "--no-man-pages"));
        if (platform.isHost()) {
            command.add("--strip-debug");
        } else {
            // This machine's objcopy cannot strip the libraries of another processor.
            command.add("--strip-java-debug-attributes");
            command.addAll(List.of("--module-path", jdk.home().resolve("jmods").toString()));
        }
        return command;
    }

    private void train(FileTree program) throws IOException {
        Files.createDirectories(home.resolve("lib/native"));
        for (String name : program.names()) {
            Path file = Files.write(home.resolve(name), program.read(name));
            Files.setLastModifiedTime(file, FileTime.from(build.time()));
        }
        Command.run(build.root(), List.of(build.file("bin/train").toString(), home.toString()));
    }
}
