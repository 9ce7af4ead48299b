package dev.stator.server.config;

import dev.stator.core.node.port.ScrubLimits;
import dev.stator.core.wire.ThrottlingMode;
import java.util.List;
import java.util.Optional;

/**
 * A cluster of three storage nodes in one process.
 *
 * @param metrics where operators read metrics; empty for nowhere
 * @param seed tables and items to begin with
 * @param asDynamoDbLocal whether {@code GET /} is refused as DynamoDB Local refuses it
 */
public record EmbeddedConfig(
        Endpoint http,
        DataLocation data,
        ClientAccess access,
        Optional<Endpoint> metrics,
        Optional<SeedConfig> seed,
        boolean asDynamoDbLocal,
        ScrubLimits scrub,
        ArchiveSettings archive,
        BucketSettings buckets,
        ThrottlingMode throttling,
        AlarmSettings alarms) {
    /** The zones of the embedded cluster, one storage node in each. */
    public static final List<String> ZONES = List.of("a", "b", "c");

    public EmbeddedConfig(Endpoint http, DataLocation data, ClientAccess access) {
        this(http, data, access, Optional.empty());
    }

    public EmbeddedConfig(
            Endpoint http, DataLocation data, ClientAccess access, Optional<Endpoint> metrics) {
        this(
                http,
                data,
                access,
                metrics,
                Optional.empty(),
                false,
                ScrubLimits.DEFAULT,
                ArchiveSettings.NONE,
                BucketSettings.NONE,
                ThrottlingMode.OFF,
                AlarmSettings.NONE);
    }

    /** The same with other tables and items to begin with. */
    public EmbeddedConfig withSeed(Optional<SeedConfig> other) {
        return new EmbeddedConfig(
                http,
                data,
                access,
                metrics,
                other,
                asDynamoDbLocal,
                scrub,
                archive,
                buckets,
                throttling,
                alarms);
    }

    public EmbeddedConfig withArchive(ArchiveSettings settings) {
        return new EmbeddedConfig(
                http,
                data,
                access,
                metrics,
                seed,
                asDynamoDbLocal,
                scrub,
                settings,
                buckets,
                throttling,
                alarms);
    }

    /** Returns the name of a zone's directory within the data directory. */
    public static String directoryOf(String zone) {
        return "zone-" + zone;
    }
}
