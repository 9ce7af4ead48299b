package dev.stator.server.recover;

import dev.stator.interchange.DisplayText;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.Credential;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The cluster into which the tables are imported. Each is loaded by a process of {@code stator
 * import}, which belongs to the tools' program.
 *
 * @param program runs a subcommand of the tools
 * @param flags are passed on; the first names the endpoint
 * @param credentials the cluster's access keys, if they were given
 * @param hasOwnKey whether a flag or a variable gives the import a key
 */
public record TargetCluster(
        List<String> program, List<String> flags, List<Credential> credentials, boolean hasOwnKey) {

    /** Returns a short text that differs between endpoints. */
    String fingerprint() {
        return Integer.toHexString(flags.getFirst().hashCode());
    }

    /**
     * Returns the variables that make an import sign for each of the accounts.
     *
     * @throws ConfigException if the credentials lack one
     */
    Map<String, Map<String, String>> keysOf(Set<String> accounts) {
        if (credentials.isEmpty()
                && accounts.size() > 1
                && flags.stream().anyMatch(it -> it.startsWith("--profile="))) {
            throw new ConfigException(
                    "--profile has the key of one account; choose one of %s with --account, or give --credentials"
                            .formatted(DisplayText.names(accounts)));
        }
        Map<String, Map<String, String>> keys = new TreeMap<>();
        for (String account : accounts) {
            if (!credentials.isEmpty()) {
                keys.put(account, variables(credentialOf(account)));
            } else if (hasOwnKey && accounts.size() == 1) {
                keys.put(account, Map.of());
            } else {
                // A cluster without credentials maps a key of twelve digits to that account.
                keys.put(account, variables(new Credential(account, "any", account)));
            }
        }
        return keys;
    }

    /**
     * Chooses an account's key. It prefers a key without policies, which may write every table. Of
     * those it prefers an operator's, which is less likely to be an application's too.
     */
    private Credential credentialOf(String account) {
        return credentials.stream()
                .filter(credential -> credential.accountId().equals(account))
                .max(
                        Comparator.comparing((Credential key) -> key.principal().policies() == null)
                                .thenComparing(key -> key.expires().orElse(Instant.MAX))
                                .thenComparing(key -> key.principal().isOperator()))
                .orElseThrow(() ->
                        new ConfigException(
                                "--credentials has no key of account %s; add one, or choose others with --account"
                                        .formatted(account)));
    }

    private static Map<String, String> variables(Credential credential) {
        return Map.of(
                "AWS_ACCESS_KEY_ID", credential.accessKeyId(),
                "AWS_SECRET_ACCESS_KEY", credential.secretAccessKey(),
                "AWS_SESSION_TOKEN", credential.sessionToken().orElse(""));
    }

    /**
     * Runs an import, and passes its lines on.
     *
     * @return its last line if it has failed
     */
    Optional<String> runImport(
            List<String> arguments, Map<String, String> key, ProgressReporter progress)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(program);
        command.add("import");
        command.addAll(flags);
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(key);
        Process process = builder.start();
        Thread stop = new Thread(process::destroy);
        Runtime.getRuntime().addShutdownHook(stop);
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            String last = "";
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                last = line.replaceFirst("^stator: ", "");
                progress.print(last);
            }
            boolean lacksKey = credentials.isEmpty() && last.contains("UnrecognizedClient");
            return process.waitFor() == 0
                    ? Optional.empty()
                    : Optional.of(
                            lacksKey ? last + " Give the cluster's keys with --credentials" : last);
        } finally {
            process.destroy();
            removeShutdownHook(stop);
        }
    }

    private static void removeShutdownHook(Thread hook) throws InterruptedException {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException endingAnyway) {
            throw new InterruptedException("the process is ending");
        }
    }
}
