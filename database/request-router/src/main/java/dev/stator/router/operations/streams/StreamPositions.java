package dev.stator.router.operations.streams;

import dev.stator.protocol.streams.StreamShardName;

/**
 * Converts sequence numbers and iterators into positions, for the server's own consumers. A
 * position is an LSN. Unlike a record's sequence number, it also passes the entries without a
 * record, so it does not fall out of the retention while a shard is idle.
 */
public final class StreamPositions {
    private StreamPositions() {}

    public static long ofNumber(String sequenceNumber) {
        return Long.parseLong(sequenceNumber, 1, SequenceNumbers.endOfLsn(sequenceNumber), 10);
    }

    /** Returns the position after which the iterator reads. */
    public static long ofIterator(String iterator) {
        return StreamShardIterator.decode(iterator).position().afterLsn();
    }

    /**
     * Returns a fresh iterator for another position in the same shard.
     *
     * @param skipsTrimmed whether it passes over trimmed records instead of failing
     */
    public static String move(
            String iterator, long afterLsn, boolean skipsTrimmed, long nowMillis) {
        StreamShardIterator known = StreamShardIterator.decode(iterator);
        return new StreamShardIterator(
                        known.stream(),
                        known.position().after(afterLsn),
                        known.numbers(),
                        skipsTrimmed ? StreamShardIterator.SUCCESSOR : StreamShardIterator.EXACT,
                        nowMillis)
                .encode();
    }

    public static StreamShardName shardName(String shardId) {
        return StreamShardIds.parse(shardId).orElseThrow();
    }

    public static String shardId(StreamShardName name) {
        return StreamShardIds.of(name);
    }
}
