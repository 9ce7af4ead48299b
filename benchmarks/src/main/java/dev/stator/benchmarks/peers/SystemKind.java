package dev.stator.benchmarks.peers;

import java.util.Arrays;
import java.util.Locale;

/** The systems that are compared, in the order of the report. */
enum SystemKind {
    STATOR,
    /** Another build of Stator, such as a release. */
    BASELINE,
    ETCD,
    MONGODB;

    /** The name on the command line and in the report. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    static SystemKind of(String label) {
        return Arrays.stream(values())
                .filter(kind -> kind.label().equals(label))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "the systems are stator, baseline, etcd and mongodb, not '"
                                        + label
                                        + "'"));
    }
}
