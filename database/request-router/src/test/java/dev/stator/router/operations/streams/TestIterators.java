package dev.stator.router.operations.streams;

import dev.stator.protocol.streams.StreamName;
import dev.stator.protocol.streams.StreamShardName;

/** Iterators for the streams of fakes. */
public final class TestIterators {
    private TestIterators() {}

    public static String at(StreamName stream, StreamShardName shard, long lsn) {
        return new StreamShardIterator(
                        stream,
                        new StreamShardIterator.Position(shard.groupId(), lsn, Long.MAX_VALUE),
                        new SequenceNumbers(shard, SequenceNumbers.ALWAYS),
                        StreamShardIterator.EXACT,
                        0)
                .encode();
    }

    public static StreamShardName shardOf(String iterator) {
        return StreamShardIterator.decode(iterator).numbers().shard();
    }

    public static boolean skipsTrimmed(String iterator) {
        return !StreamShardIterator.decode(iterator).isExact();
    }
}
