package dev.stator.consumers.globaltables;

/**
 * A point in time, after which the ends of all shards are looked up. Cursors that have passed these
 * ends have passed every write that was logged before that time. That includes the transactions
 * that were acknowledged, since their clients are answered after all items have been written.
 *
 * @param number rises with each watermark of one {@link StreamSender}
 * @param saves how often the table's progress had been saved
 */
record StreamWatermark(long number, long wallMillis, long saves) {
    static final StreamWatermark NONE = new StreamWatermark(0, 0, 0);

    /**
     * How far the clocks of nodes and regions may differ before a watermark's time is not trusted.
     */
    private static final long SKEW_MILLIS = 60_000;

    static boolean isInFuture(long wallMillis, long nowMillis) {
        return wallMillis > nowMillis + SKEW_MILLIS;
    }

    static StreamWatermark earlier(StreamWatermark one, StreamWatermark other) {
        return one.number <= other.number ? one : other;
    }
}
