package dev.stator.testing;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A child process ({@code stator test-host}) that runs this JVM's clusters. It starts with the
 * first cluster, and exits when its standard input closes. The operating system closes that pipe
 * however this JVM ends.
 */
final class HostProcess {
    private static final HostProcess SHARED = new HostProcess(Program.TUNING);
    private static final HostProcess OF_ACCOUNTS = new HostProcess(Program.TUNING_FOR_TESTS);
    private static final String STARTED = "started ";
    private static final long EXIT_WAIT_SECONDS_MAX = 5;

    private final String tuning;
    private @Nullable Process process;
    private @Nullable BufferedReader answers;
    private @Nullable BufferedWriter commands;
    private @Nullable Path log;

    private HostProcess(String tuning) {
        this.tuning = tuning;
    }

    /** Returns the process of {@link StatorTest}, which is smaller, and slower under long loads. */
    static HostProcess ofAccounts() {
        return OF_ACCOUNTS;
    }

    static HostProcess shared() {
        return SHARED;
    }

    synchronized URI startCluster(List<String> flags) {
        if (process == null || !process.isAlive()) {
            startProcess();
        }
        StringBuilder command = new StringBuilder("start");
        // A command is one line, and its words follow tabs.
        flags.forEach(flag -> command.append('\t').append(flag.replaceAll("\\s", " ")));
        String answer = ask(command.toString());
        if (!answer.startsWith(STARTED)) {
            throw new StatorException("Stator did not start: " + answer);
        }
        return URI.create(answer.substring(STARTED.length()));
    }

    synchronized void stopCluster(URI endpoint) {
        if (process != null && process.isAlive()) {
            ask("stop " + endpoint);
        }
    }

    private void startProcess() {
        try {
            Path program = ProgramArchive.unpacked();
            log = Files.createTempFile("stator-testing", ".log");
            log.toFile().deleteOnExit();
            process =
                    Program.process(
                                    program,
                                    tuning,
                                    "test-host",
                                    "--allowed-origins="
                                            + System.getProperty(
                                                    "stator.testing.allowedOrigins", "*"),
                                    "--allowed-hosts="
                                            + System.getProperty("stator.testing.allowedHosts", ""))
                            .redirectError(log.toFile())
                            .start();
            answers = process.inputReader(StandardCharsets.UTF_8);
            commands = process.outputWriter(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new StatorException("Stator did not start: " + e.getMessage(), e);
        }
    }

    private String ask(String command) {
        if (commands == null || answers == null) {
            throw new IllegalStateException("not started");
        }
        try {
            commands.write(command);
            commands.newLine();
            commands.flush();
            String answer = answers.readLine();
            if (answer != null) {
                return answer;
            }
        } catch (IOException ended) {
            throw new StatorException("Stator ended: " + exitReport(), ended);
        }
        throw new StatorException("Stator ended: " + exitReport());
    }

    private String exitReport() {
        try {
            if (process != null && process.waitFor(EXIT_WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                String output = log == null ? "" : Files.readString(log).strip();
                return "exit code " + process.exitValue() + (output.isEmpty() ? "" : ": " + output);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            return "its log cannot be read: " + e.getMessage();
        }
        return "it does not answer";
    }
}
