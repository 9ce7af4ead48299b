package dev.stator.controlplane.autoadmin.records;

import dev.stator.protocol.encoding.FeatureLevel;
import java.util.OptionalLong;

/**
 * The feature level that is in force, as the system group holds it.
 *
 * @param namedSinceMillis the time, since 1970, from which sequence numbers name their stream
 *     shard; empty below {@link FeatureLevel#NAMED_NUMBERS}. Every stream shard that was opened
 *     below that level is older
 */
public record ClusterLevel(int number, OptionalLong namedSinceMillis) {
    static final ClusterLevel FIRST = new ClusterLevel(FeatureLevel.FIRST, OptionalLong.empty());

    /** Returns a higher level, which comes into force at the given time. */
    public ClusterLevel raisedTo(int higher, long atMillis) {
        boolean beginsNaming = namedSinceMillis.isEmpty() && higher >= FeatureLevel.NAMED_NUMBERS;
        return new ClusterLevel(
                higher, beginsNaming ? OptionalLong.of(atMillis) : namedSinceMillis);
    }
}
