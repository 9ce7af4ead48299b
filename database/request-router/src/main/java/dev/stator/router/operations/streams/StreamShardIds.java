package dev.stator.router.operations.streams;

import dev.stator.protocol.streams.StreamDescriptor;
import dev.stator.protocol.streams.StreamShard;
import dev.stator.protocol.streams.StreamShardName;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Formats and parses the ids of stream shards. An id holds the time at which the shard was opened,
 * and the replication group of its partition.
 */
final class StreamShardIds {
    private static final Pattern ID = Pattern.compile("shardId-00([0-9]{18})-([0-9a-f]{8})");
    private static final int HEX = 16;

    private StreamShardIds() {}

    static String of(StreamShardName shard) {
        return String.format(
                Locale.ROOT, "shardId-%020d-%08x", shard.openedAtMillis(), group(shard));
    }

    private static long group(StreamShardName shard) {
        return StreamShardName.inId(shard.groupId());
    }

    /** Returns the name in an id; empty if no shard can have that id. */
    static Optional<StreamShardName> parse(String shardId) {
        Matcher id = ID.matcher(shardId);
        return id.matches()
                ? Optional.of(
                        new StreamShardName(
                                Long.parseLong(id.group(1)), Long.parseLong(id.group(2), HEX)))
                : Optional.empty();
    }

    /**
     * Returns a name that sorts after the same ids as the text does. A client may give any text as
     * an id.
     *
     * @return empty if the text sorts before all ids
     */
    static Optional<StreamShardName> floor(String text) {
        return parse(text)
                .or(() -> {
                    long millis =
                            greatest(
                                    Long.MAX_VALUE,
                                    at -> of(new StreamShardName(at, 0)).compareTo(text) <= 0);
                    long group =
                            greatest(
                                    StreamShardName.inId(-1),
                                    at -> of(new StreamShardName(millis, at)).compareTo(text) <= 0);
                    return millis < 0
                            ? Optional.empty()
                            : Optional.of(new StreamShardName(millis, group));
                });
    }

    /**
     * Returns the greatest number from zero to a bound that passes the test, by bisection; -1 if
     * none does.
     */
    private static long greatest(long bound, LongPredicate holds) {
        long found = 0;
        for (long bit = Long.highestOneBit(bound); bit > 0; bit >>= 1) {
            found |= holds.test(found | bit) ? bit : 0;
        }
        return holds.test(found) ? found : -1;
    }

    static Optional<StreamShard> find(StreamDescriptor stream, String shardId) {
        return stream.shards().stream()
                .filter(shard -> shardId.endsWith(Long.toHexString(group(shard.name()))))
                .filter(shard -> of(shard.name()).equals(shardId))
                .findFirst();
    }

    /** Returns the shards in the order of their ids, in which no shard precedes its parent. */
    static List<StreamShard> ordered(StreamDescriptor stream) {
        return stream.shards().stream()
                .sorted(Comparator.comparing(StreamShard::name, StreamShardName.ORDER))
                .toList();
    }
}
