package dev.stator.core.wire;

import dev.stator.model.table.PartitionDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The shards that one partition adds to a stream, one after the other: each begins where the one
 * before it ended.
 *
 * @param origin the shard that the first of them goes on from: one that was forgotten since all its
 *     records are too old, or that of its parent; empty where the partition began with the stream
 * @param openings in their order; none where the partition was split off after the stream had ended
 * @param untilLsn where the last shard ends; as in {@link StreamBounds}
 */
public record StreamShardLine(
        Optional<StreamShardName> origin, List<Opening> openings, long untilLsn) {
    public static final StreamShardLine NONE = new StreamShardLine(Optional.empty(), List.of(), 0);

    public StreamShardLine {
        openings = List.copyOf(openings);
        if (openings.isEmpty() && untilLsn != 0) {
            throw new IllegalArgumentException("a line without a shard");
        }
    }

    /**
     * A shard begins.
     *
     * @param sinceLsn entries above this one are in it, and not in the one before
     * @param atMillis since 1970; later than that of the one before
     */
    public record Opening(long sinceLsn, long atMillis) {}

    /** The first shard of a partition, as that tells it. */
    public static StreamShardLine first(StreamBounds told, long atMillis) {
        return new StreamShardLine(
                Optional.empty(), List.of(new Opening(told.sinceLsn(), atMillis)), told.untilLsn());
    }

    /** The shard that was opened last. */
    public Opening last() {
        return openings.getLast();
    }

    public boolean isOpen() {
        return untilLsn == StreamBounds.OPEN;
    }

    /** Whether it has the first shard of a stream that was made at this time, and no other. */
    public boolean isAsItBegan(long atMillis) {
        return origin.isEmpty() && openings.size() == 1 && last().atMillis() == atMillis;
    }

    /** What is known once the partition tells of its last shard: it may be a new one. */
    public StreamShardLine with(StreamBounds told, long nowMillis) {
        List<Opening> all = new ArrayList<>(openings);
        if (told.sinceLsn() > last().sinceLsn()) {
            all.add(new Opening(told.sinceLsn(), Math.max(nowMillis, last().atMillis() + 1)));
        }
        return new StreamShardLine(origin, all, told.untilLsn());
    }

    /** The line of a child, where this one's last shard began with the split. */
    public StreamShardLine branch(long parentGroupId) {
        Opening ended = openings.get(openings.size() - 2);
        return new StreamShardLine(
                Optional.of(new StreamShardName(ended.atMillis(), parentGroupId)),
                List.of(last()),
                untilLsn);
    }

    /**
     * The same without the shards that ended at this time, in milliseconds since 1970, or before.
     */
    public StreamShardLine withoutEnded(long groupId, long atMillis) {
        int ended = 0;
        while (ended + 1 < openings.size() && openings.get(ended + 1).atMillis() <= atMillis) {
            ended++;
        }
        return ended == 0
                ? this
                : new StreamShardLine(
                        Optional.of(
                                new StreamShardName(openings.get(ended - 1).atMillis(), groupId)),
                        openings.subList(ended, openings.size()),
                        untilLsn);
    }

    /** Where the shard ends in which a reader is who has seen everything up to an LSN. */
    public long endAfter(long lsn) {
        for (Opening opening : openings) {
            if (opening.sinceLsn() > lsn) {
                return opening.sinceLsn();
            }
        }
        return untilLsn;
    }

    List<StreamShard> shardsOf(PartitionDescriptor partition) {
        List<StreamShard> shards = new ArrayList<>(openings.size());
        Optional<StreamShardName> parent = origin;
        for (int i = 0; i < openings.size(); i++) {
            Opening opening = openings.get(i);
            boolean isLast = i + 1 == openings.size();
            StreamShardName name = new StreamShardName(opening.atMillis(), partition.groupId());
            shards.add(
                    new StreamShard(
                            name,
                            parent,
                            opening.sinceLsn(),
                            isLast ? untilLsn : openings.get(i + 1).sinceLsn(),
                            isLast));
            parent = Optional.of(name);
        }
        return shards;
    }
}
