package dev.stator.core.operations.streams;

import dev.stator.core.wire.StreamDescriptor;
import dev.stator.core.wire.StreamShard;
import dev.stator.core.wire.StreamShardName;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The ids of shards: when each was opened, and the replication group of its partition. */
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

    /** Empty where no shard has such an id. */
    static Optional<StreamShardName> parse(String shardId) {
        Matcher id = ID.matcher(shardId);
        return id.matches()
                ? Optional.of(
                        new StreamShardName(
                                Long.parseLong(id.group(1)), Long.parseLong(id.group(2), HEX)))
                : Optional.empty();
    }

    /**
     * A name that comes after the same ids as any text does, which a client may give for an id.
     *
     * @return empty where the text comes before all ids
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

    /** Of the numbers from zero to a bound, by bisection; -1 where the test holds for none. */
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

    /** The shards in the order of their ids, in which none comes before its parent. */
    static List<StreamShard> ordered(StreamDescriptor stream) {
        return stream.shards().stream()
                .sorted(Comparator.comparing(StreamShard::name, StreamShardName.ORDER))
                .toList();
    }
}
