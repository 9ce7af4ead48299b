package dev.stator.tools.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.model.admin.NodeCall.ListedNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An operator's shell command that restarts one node. The node's name and zone reach it in
 * variables, and are never put into its text.
 *
 * @param flag by which the operator has given it
 */
public record NodeCommand(String flag, String text) {
    private static final int OUTPUT_BYTES_MAX = 2_000;
    private static final long SIGNAL_MILLIS = 1_000;

    /** Runs the command, and returns why it has failed; empty if it has succeeded. */
    Optional<String> run(ListedNode node, Duration timeout)
            throws IOException, InterruptedException {
        // A pipe would stay open if the command leaves a process behind.
        Path output = Files.createTempFile("stator-rollout-", ".log");
        try {
            ProcessBuilder builder =
                    new ProcessBuilder(shell())
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
            builder.environment().put("STATOR_NODE", node.name());
            builder.environment().put("STATOR_ZONE", node.zone());
            Process process = builder.start();
            process.getOutputStream().close();
            String failure;
            if (!endsWithin(process, timeout)) {
                failure = "has not ended within %d s".formatted(timeout.toSeconds());
            } else if (process.exitValue() != 0) {
                // Ctrl-C ends the command too, and is no reason to go back.
                Thread.sleep(SIGNAL_MILLIS);
                failure = "has exited with " + process.exitValue();
            } else {
                return Optional.empty();
            }
            return Optional.of(
                    "%s %s for %s%s".formatted(flag, failure, node.name(), endOf(output)));
        } finally {
            var _ = output.toFile().delete();
        }
    }

    /** A command that ran on could restart its node while a later run restarts another. */
    private static boolean endsWithin(Process process, Duration timeout)
            throws InterruptedException {
        try {
            return process.waitFor(timeout);
        } finally {
            if (process.isAlive()) {
                List<ProcessHandle> descendants = process.descendants().toList();
                process.destroyForcibly();
                descendants.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    private List<String> shell() {
        return System.getProperty("os.name").startsWith("Windows")
                ? List.of("cmd", "/c", text)
                : List.of("/bin/sh", "-c", text);
    }

    private static String endOf(Path output) throws IOException {
        try (InputStream in = Files.newInputStream(output)) {
            in.skipNBytes(Math.max(0, Files.size(output) - OUTPUT_BYTES_MAX));
            String end = new String(in.readNBytes(OUTPUT_BYTES_MAX), UTF_8).strip();
            return end.isEmpty() ? "" : ": " + end.replaceAll("\\R+", " | ");
        }
    }
}
