package dev.stator.protocol.streams;

/**
 * Which entries of a partition's log belong to its last shard of a stream.
 *
 * @param label of the stream
 * @param sinceLsn entries above this one
 * @param untilLsn up to this one; {@link #OPEN} as long as the stream is enabled; may be {@link
 *     #UNKNOWN_END} once the table is deleted
 */
public record StreamBounds(String label, long sinceLsn, long untilLsn) {
    public static final long OPEN = Long.MAX_VALUE;

    /**
     * The end of a stream whose partition could not report its last LSN. It includes all entries.
     */
    public static final long UNKNOWN_END = OPEN - 1;

    public boolean isOpen() {
        return untilLsn == OPEN;
    }
}
