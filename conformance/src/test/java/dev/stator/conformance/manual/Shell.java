package dev.stator.conformance.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** One bash that keeps its directory, variables, aliases and jobs, as a reader's terminal does. */
final class Shell implements AutoCloseable {
    private static final Duration SCRIPT_TIME_MAX = Duration.ofMinutes(6);

    private final Path scripts;
    private final Map<String, String> replacements;
    private final Process bash;
    private final Writer input;
    private int count;

    /**
     * @param failures the exit codes of the commands that have failed
     */
    record Result(String output, Set<Integer> failures) {}

    /**
     * @param scripts a new directory for the scripts and their output
     * @param variables replace the user's settings of AWS, Stator and proxies
     * @param replacements the ports and directories that stand for those of the pages
     */
    Shell(Path scripts, Map<String, String> variables, Map<String, String> replacements)
            throws IOException {
        this.scripts = Files.createDirectory(scripts);
        this.replacements = replacements;
        ProcessBuilder builder = new ProcessBuilder("bash").directory(scripts.toFile());
        builder.environment()
                .keySet()
                .removeIf(name -> name.matches("(?i)(AWS|STATOR)_.*|.*_PROXY"));
        builder.environment().putAll(variables);
        bash = builder.redirectErrorStream(true).redirectOutput(file("log").toFile()).start();
        input = bash.outputWriter(UTF_8);
        input.write("shopt -s expand_aliases; set -u -o pipefail\n");
    }

    /** Returns the text with this shell's ports and directories. */
    String adapted(String text) {
        String adapted = text;
        for (var replacement : replacements.entrySet()) {
            adapted = adapted.replaceAll(replacement.getKey(), replacement.getValue());
        }
        return adapted;
    }

    Result attempt(String script) throws IOException {
        count++;
        Files.writeString(file("sh"), adapted(script));
        Path output = Files.createFile(file("out"));
        Path failures = Files.createFile(file("failures"));
        Path end = file("end");
        input.write(
                "trap 'echo $? >>\"%s\"' ERR; . '%s' </dev/null >>'%s' 2>&1; : >'%s'\n"
                        .formatted(failures, file("sh"), output, end));
        input.flush();
        await().atMost(SCRIPT_TIME_MAX)
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(() ->
                        assertThat(Files.exists(end) || !bash.isAlive())
                                .as("ends: %s\n%s", script, Files.readString(output))
                                .isTrue());
        String printed = Files.readString(output);
        assertThat(end).as("the shell survives: %s\n%s", script, printed).exists();
        return new Result(
                printed,
                Files.readAllLines(failures).stream()
                        .map(Integer::valueOf)
                        .collect(Collectors.toSet()));
    }

    /** Runs a script in which no command may fail. */
    String run(String script) throws IOException {
        Result result = attempt(script);
        assertThat(result.failures()).as("%s\n%s", script, result.output()).isEmpty();
        return result.output();
    }

    /** Stops what runs in the background, with SIGTERM. */
    void stopJobs() throws IOException {
        run("kill $(jobs -pr); wait");
    }

    private Path file(String ending) {
        return scripts.resolve(count + "." + ending);
    }

    @Override
    public void close() {
        List<ProcessHandle> started = bash.descendants().toList();
        bash.destroyForcibly().onExit().join();
        started.forEach(ProcessHandle::destroyForcibly);
        started.forEach(process -> process.onExit().join());
    }
}
