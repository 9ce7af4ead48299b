package dev.stator.protocol.items;

/**
 * Where the time of a call went on the node that answered it.
 *
 * @param queueMicros until the shard began it
 * @param lockMicros behind another write to its item, a split, or an index that lags
 * @param diskMicros in reads of the store, and until the leader's own WAL had the write
 * @param followersMicros from then until the write was committed
 * @param pauseMicros in which the process did not run. It overlaps the other times, or the time
 *     before the node read the call
 */
public record CallTimes(
        long queueMicros,
        long lockMicros,
        long diskMicros,
        long followersMicros,
        long pauseMicros) {
    /** Returns the time from the call's arrival to its answer. */
    public long totalMicros() {
        return queueMicros + lockMicros + diskMicros + followersMicros;
    }
}
