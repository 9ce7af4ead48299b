package dev.stator.benchmarks.peers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.tools.load.BenchException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the programs of the systems. That of a peer is named by a variable, is on the PATH, or is
 * fetched from conda-forge or npm into benchmarks/peers/target.
 *
 * @param root the checkout of Stator
 */
record Programs(Path root, Map<String, String> environment, Consumer<String> notes) {
    /** A program, and the version line that it prints for {@code --version}. */
    record Program(Path path, String version) {}

    Program of(SystemKind kind, Optional<Path> baseline)
            throws IOException, InterruptedException, BenchException {
        Path path =
                switch (kind) {
                    case STATOR, STATOR_ROUTED -> root.resolve("stator");
                    case BASELINE -> baseline.orElseThrow().toAbsolutePath();
                    // A postgres on the PATH is seldom of this version.
                    case POSTGRESQL -> peer("postgresql", "postgres", List.of("postgresql=18"));
                    case VALKEY -> peer("valkey-server", "valkey-server", List.of("valkey-server"));
                    case ETCD -> peer("etcd", "etcd", List.of("etcd"));
                    case MONGODB -> peer("mongod", "mongod", List.of("mongodb"));
                };
        return versioned(path);
    }

    /** Returns a postgres that has the extension, which the one on the PATH may lack. */
    Program pgvector() throws IOException, InterruptedException, BenchException {
        return versioned(peer("pgvector", "postgres", List.of("pgvector", "postgresql")));
    }

    Program dynoxide() throws IOException, InterruptedException, BenchException {
        return versioned(fromNpm("dynoxide", "@dynoxide/linux-x64", "dynoxide"));
    }

    /** It has no flag that prints its version. */
    Path dynalite() throws IOException, InterruptedException, BenchException {
        return fromNpm("dynalite", "dynalite", "cli.js");
    }

    private Path fromNpm(String name, String npmPackage, String file)
            throws IOException, InterruptedException, BenchException {
        Path prefix = root.resolve("benchmarks/peers/target");
        Path path = installed(name).orElse(prefix.resolve("node_modules", npmPackage, file));
        if (!isProgram(path)) {
            notes.accept("fetching " + name + " by npm into " + prefix);
            output(List.of("npm", "install", "--no-audit", "--prefix=" + prefix, npmPackage));
        }
        return path;
    }

    private static Program versioned(Path path)
            throws IOException, InterruptedException, BenchException {
        // This also builds Stator where that is needed.
        String version =
                output(List.of(path.toString(), "--version"))
                        .lines()
                        .filter(line -> line.matches(".*[0-9]\\.[0-9].*"))
                        .findFirst()
                        .orElse(path.toString());
        return new Program(path, version);
    }

    private Path peer(String name, String file, List<String> condaPackages)
            throws IOException, InterruptedException, BenchException {
        Optional<Path> installed = installed(name);
        if (installed.isPresent()) {
            return installed.get();
        }
        Path prefix =
                root.resolve("benchmarks/peers/target")
                        .resolve(condaPackages.getFirst().replace('=', '-'));
        Path fetched = prefix.resolve("bin").resolve(file);
        if (!Files.isExecutable(fetched)) {
            Path micromamba =
                    installed("micromamba")
                            .orElseThrow(() ->
                                    new BenchException(
                                            name
                                                    + " is not on the PATH, nor is micromamba, which would fetch it from conda-forge."
                                                    + " Install one of them, set "
                                                    + variable(name)
                                                    + " to the program, or leave the system out with --systems"));
            notes.accept(
                    "fetching " + condaPackages.getFirst() + " from conda-forge into " + prefix);
            Workspace.delete(prefix);
            List<String> command =
                    new ArrayList<>(
                            List.of(
                                    micromamba.toString(),
                                    "create",
                                    "--yes",
                                    "--quiet",
                                    "--prefix",
                                    prefix.toString(),
                                    "--override-channels",
                                    "--channel",
                                    "conda-forge"));
            command.addAll(condaPackages);
            output(command);
        }
        return fetched;
    }

    private static String variable(String name) {
        return name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private Optional<Path> installed(String name) throws BenchException {
        String named = environment.getOrDefault(variable(name), "");
        if (!named.isEmpty()) {
            if (!isProgram(Path.of(named))) {
                throw new BenchException(
                        variable(name) + " names " + named + ", which is no program");
            }
            return Optional.of(Path.of(named).toAbsolutePath());
        }
        return Arrays.stream(environment.getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, name))
                .filter(Programs::isProgram)
                .findFirst();
    }

    private static boolean isProgram(Path path) {
        return Files.isRegularFile(path) && Files.isExecutable(path);
    }

    static String output(List<String> command)
            throws IOException, InterruptedException, BenchException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String text = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new BenchException(String.join(" ", command) + " failed: " + text.strip());
        }
        return text;
    }
}
