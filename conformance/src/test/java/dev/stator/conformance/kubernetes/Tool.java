package dev.stator.conformance.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.conformance.clients.Installed;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A program whose home is a directory of the test. It knows no cluster but the one in that
 * directory's {@link #KUBECONFIG}.
 */
record Tool(Path home, List<String> command) {
    static final String KUBECONFIG = "kubeconfig";

    private static final long COMMAND_SECONDS_MAX = 300;

    record Result(int exitCode, String output, String errors) {}

    /** Finds a program by the variable of its name, or on the PATH. Skips the test without it. */
    static Path find(String name) {
        String variable = name.toUpperCase(Locale.ROOT).replace('-', '_');
        Optional<Path> found =
                Stream.concat(
                                Stream.ofNullable(System.getenv(variable)).map(Path::of),
                                Stream.of(System.getenv("PATH").split(File.pathSeparator))
                                        .map(directory -> Path.of(directory, name)))
                        .filter(Files::isExecutable)
                        .findFirst();
        Installed.require(
                found.isPresent(), name + " is on the PATH, or " + variable + " names it");
        return found.orElseThrow().toAbsolutePath();
    }

    static Tool of(Path home, Path program) {
        return new Tool(home, List.of(program.toString()));
    }

    /** Returns the tool with these arguments before all others. */
    Tool with(String... arguments) {
        return new Tool(home, Stream.concat(command.stream(), Stream.of(arguments)).toList());
    }

    /** Returns the output of a call that must succeed. */
    String run(String... arguments) throws IOException, InterruptedException {
        Result result = attempt(arguments);
        assertThat(result.exitCode()).as("%s: %s", with(arguments).command, result).isZero();
        return result.output();
    }

    /** Returns the errors of a call that must fail. */
    String refusal(String... arguments) throws IOException, InterruptedException {
        Result result = attempt(arguments);
        assertThat(result.exitCode()).as("%s: %s", with(arguments).command, result).isNotZero();
        return result.errors();
    }

    Result attempt(String... arguments) throws IOException, InterruptedException {
        Path output = Files.createTempFile(home, "output", ".log");
        Path errors = Files.createTempFile(home, "errors", ".log");
        Process process =
                with(arguments)
                        .builder()
                        .redirectOutput(output.toFile())
                        .redirectError(errors.toFile())
                        .start();
        try {
            assertThat(process.waitFor(COMMAND_SECONDS_MAX, TimeUnit.SECONDS))
                    .as("%s ends", with(arguments).command)
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        return new Result(process.exitValue(), Files.readString(output), Files.readString(errors));
    }

    /** Starts a server, with these further variables. */
    Process start(Path log, Map<String, String> variables) throws IOException {
        ProcessBuilder builder = builder().redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().putAll(variables);
        return builder.start();
    }

    private ProcessBuilder builder() {
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command));
        Map<String, String> variables = builder.directory(home.toFile()).environment();
        variables.keySet().retainAll(List.of("PATH", "HELM"));
        variables.put("HOME", home.toString());
        variables.put("KUBECONFIG", home.resolve(KUBECONFIG).toString());
        variables.put("AWS_EC2_METADATA_DISABLED", "true");
        return builder;
    }
}
