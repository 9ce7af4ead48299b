package dev.stator.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The functions that the operator has given to accounts. No trigger gets an address elsewhere. */
public final class Functions {
    private final Map<String, FunctionEntry> listed;
    private final Optional<URI> endpoint;

    private Functions(Map<String, FunctionEntry> listed, Optional<URI> endpoint) {
        this.listed = listed;
        this.endpoint = endpoint;
    }

    public static Functions of(Settings settings) {
        return new Functions(
                settings.get(Setting.FUNCTIONS), settings.get(Setting.LAMBDA_ENDPOINT));
    }

    /** Returns whether no account has any function. */
    public boolean isEmpty() {
        return listed.isEmpty() && endpoint.isEmpty();
    }

    /**
     * Returns a function that the account may invoke. A listed name never falls back to the
     * endpoint.
     *
     * @param name any text of a client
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
                                invokeRoute(base, name),
                                List.of(accountId),
                                FunctionEntry.DEFAULT_CONCURRENCY,
                                FunctionEntry.DEFAULT_TIMEOUT,
                                Optional.empty()));
    }

    private static URI invokeRoute(URI base, String name) {
        return URI.create(
                "%s/2015-03-31/functions/%s/invocations"
                        .formatted(
                                base.toString().replaceAll("/+$", ""),
                                URLEncoder.encode(name, UTF_8)));
    }
}
