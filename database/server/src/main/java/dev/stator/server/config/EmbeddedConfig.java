package dev.stator.server.config;

import java.util.List;
import java.util.Optional;

/**
 * A cluster of three storage nodes in one process. The address, the data and the access each follow
 * from several settings.
 *
 * @param seed the initial tables and items
 */
public record EmbeddedConfig(
        Endpoint http,
        DataLocation data,
        ClientAccess access,
        Optional<SeedConfig> seed,
        Settings settings) {
    /** The zones of the embedded cluster, one storage node in each. */
    public static final List<String> ZONES = List.of("a", "b", "c");

    public EmbeddedConfig(Endpoint http, DataLocation data, ClientAccess access) {
        this(http, data, access, Settings.NONE);
    }

    public EmbeddedConfig(
            Endpoint http, DataLocation data, ClientAccess access, Settings settings) {
        this(http, data, access, Optional.empty(), settings);
    }

    public EmbeddedConfig withSeed(Optional<SeedConfig> other) {
        return new EmbeddedConfig(http, data, access, other, settings);
    }

    /** Returns the account that gets the seed at the start. */
    public String firstAccountId() {
        List<Credential> credentials = access.credentials();
        return credentials.isEmpty()
                ? Credential.DEFAULT_ACCOUNT_ID
                : credentials.getFirst().accountId();
    }

    public boolean isInMemory() {
        return data instanceof DataLocation.InMemory;
    }

    public boolean allowsReset() {
        return isInMemory() || settings.get(Setting.ALLOW_RESET);
    }

    public boolean keepsRequests() {
        return settings.has(Setting.REQUEST_LOG)
                ? settings.get(Setting.REQUEST_LOG)
                : isInMemory() || !settings.get(Setting.FAULTS).isNone();
    }

    /** Returns the name of a zone's directory within the data directory. */
    public static String directoryOf(String zone) {
        return "zone-" + zone;
    }
}
