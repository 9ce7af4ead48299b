package dev.stator.benchmarks.peers;

import java.util.Arrays;
import java.util.Locale;

/** The systems that are compared, in the order of the report. */
enum SystemKind {
    STATOR,
    /** The same cluster, with a client that goes straight to the leaders. */
    STATOR_ROUTED,
    /** Another build of Stator, such as a release. */
    BASELINE,
    POSTGRESQL,
    VALKEY,
    ETCD,
    MONGODB;

    /** The name on the command line and in the report. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static SystemKind of(String label) {
        return Arrays.stream(values())
                .filter(kind -> kind.label().equals(label))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "the systems are stator, stator-routed, baseline, postgresql, valkey, etcd and mongodb, not '"
                                        + label
                                        + "'"));
    }
}
