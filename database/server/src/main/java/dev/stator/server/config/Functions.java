package dev.stator.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A snapshot of the functions and queues that the operator has granted to accounts. It is the only
 * source of the addresses that triggers call.
 */
public final class Functions {
    static final String FILE_KEY = "functionsFile";
    static final String FUNCTIONS_KEY = "functions";
    static final String QUEUES_KEY = "queues";

    private final Map<String, FunctionEntry> listed;
    private final Map<String, QueueEntry> queues;
    private final Optional<URI> endpoint;

    private Functions(
            Map<String, FunctionEntry> listed,
            Map<String, QueueEntry> queues,
            Optional<URI> endpoint) {
        this.listed = listed;
        this.queues = queues;
        this.endpoint = endpoint;
    }

    /**
     * Reads the functions file, if the settings name one.
     *
     * @throws ConfigException if that file cannot be used
     */
    public static Functions of(Settings settings) {
        Optional<URI> endpoint = settings.get(Setting.LAMBDA_ENDPOINT);
        Path file = settings.get(Setting.FUNCTIONS_FILE).orElse(null);
        if (file == null) {
            return new Functions(
                    settings.get(Setting.FUNCTIONS), settings.get(Setting.QUEUES), endpoint);
        }
        String name = file.toString();
        ConfigSection top =
                new ConfigSection(
                        YamlDocument.parseList(TextFile.read(file), name, FUNCTIONS_KEY), name, "");
        top.refuseOtherKeys(List.of(FUNCTIONS_KEY, QUEUES_KEY));
        // A file that is being written is empty at first. That must not remove all functions.
        if (!top.has(FUNCTIONS_KEY)) {
            throw top.refuse(FUNCTIONS_KEY, "is missing; for no function, write 'functions: []'");
        }
        return new Functions(
                FunctionEntry.read(top, FUNCTIONS_KEY).orElse(Map.of()),
                QueueEntry.read(top, QUEUES_KEY).orElse(Map.of()),
                endpoint);
    }

    /** Returns whether an account has a function, or can get one without a restart. */
    public static boolean arePossible(Settings settings) {
        return settings.has(Setting.FUNCTIONS)
                || settings.has(Setting.FUNCTIONS_FILE)
                || settings.has(Setting.LAMBDA_ENDPOINT);
    }

    /** Returns the targets of the listed functions and queues. */
    public List<CallTarget> targets() {
        return Stream.concat(
                        listed.values().stream().map(FunctionEntry::target),
                        queues.values().stream().map(QueueEntry::target))
                .toList();
    }

    /** Returns a queue to which the account may send. */
    public Optional<QueueEntry> findQueue(String accountId, String arn) {
        return Optional.ofNullable(queues.get(arn))
                .filter(queue -> queue.accounts().contains(accountId));
    }

    /** Returns the ARNs of the queues to which the account may send. */
    public List<String> queuesOf(String accountId) {
        return queues.keySet().stream()
                .filter(arn -> findQueue(accountId, arn).isPresent())
                .toList();
    }

    /**
     * Returns a function that the account may invoke. A listed name never falls back to the
     * endpoint.
     *
     * @param name unvalidated input from a client
     */
    public Optional<FunctionEntry> find(String accountId, String name) {
        FunctionEntry entry = listed.get(name);
        if (entry != null) {
            return Optional.of(entry).filter(_ -> entry.accounts().contains(accountId));
        }
        return endpoint.filter(_ -> FunctionEntry.NAME_FORM.matcher(name).matches())
                .map(base ->
                        new FunctionEntry(
                                name,
                                CallTarget.at(invokeRoute(base, name)),
                                List.of(accountId),
                                FunctionEntry.DEFAULT_CONCURRENCY,
                                FunctionEntry.DEFAULT_TIMEOUT));
    }

    private static URI invokeRoute(URI base, String name) {
        return URI.create(
                "%s/2015-03-31/functions/%s/invocations"
                        .formatted(
                                base.toString().replaceAll("/+$", ""),
                                URLEncoder.encode(name, UTF_8)));
    }
}
