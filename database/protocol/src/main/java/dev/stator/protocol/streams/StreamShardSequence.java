package dev.stator.protocol.streams;

import dev.stator.model.table.PartitionDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The consecutive shards that one partition adds to a stream. Each begins where the previous one
 * ended.
 *
 * @param origin the parent of the first shard: an expired shard of this partition, or a shard of
 *     the partition that it was split from; empty if the partition began with the stream
 * @param openings the beginnings of the shards, in order; none if the partition was split off after
 *     the stream had ended
 * @param untilLsn the end of the last shard, as in {@link StreamBounds}
 */
public record StreamShardSequence(
        Optional<StreamShardName> origin, List<Opening> openings, long untilLsn) {
    public static final StreamShardSequence NONE =
            new StreamShardSequence(Optional.empty(), List.of(), 0);

    public StreamShardSequence {
        openings = List.copyOf(openings);
        if (openings.isEmpty() && untilLsn != 0) {
            throw new IllegalArgumentException("a sequence without a shard");
        }
    }

    /**
     * The beginning of a shard.
     *
     * @param sinceLsn entries above this LSN belong to this shard, not to the previous one
     * @param atMillis the time of opening, since 1970; later than that of the previous shard
     */
    public record Opening(long sinceLsn, long atMillis) {}

    /** Returns the sequence of a partition that has reported its first shard. */
    public static StreamShardSequence first(StreamBounds reported, long atMillis) {
        return new StreamShardSequence(
                Optional.empty(),
                List.of(new Opening(reported.sinceLsn(), atMillis)),
                reported.untilLsn());
    }

    /** Returns the opening of the youngest shard. */
    public Opening last() {
        return openings.getLast();
    }

    public boolean isOpen() {
        return untilLsn == StreamBounds.OPEN;
    }

    /**
     * Returns whether the sequence has only the first shard of a stream that was created at this
     * time.
     */
    public boolean hasOnlyFirstShard(long atMillis) {
        return origin.isEmpty() && openings.size() == 1 && last().atMillis() == atMillis;
    }

    /**
     * Returns the sequence after the partition has reported its last shard, which may be a new one.
     */
    public StreamShardSequence with(StreamBounds reported, long nowMillis) {
        List<Opening> all = new ArrayList<>(openings);
        if (reported.sinceLsn() > last().sinceLsn()) {
            all.add(new Opening(reported.sinceLsn(), Math.max(nowMillis, last().atMillis() + 1)));
        }
        return new StreamShardSequence(origin, all, reported.untilLsn());
    }

    /**
     * Returns the sequence of a split's child. This sequence's last shard must have begun with the
     * split.
     */
    public StreamShardSequence branch(long parentGroupId) {
        Opening ended = openings.get(openings.size() - 2);
        return new StreamShardSequence(
                Optional.of(new StreamShardName(ended.atMillis(), parentGroupId)),
                List.of(last()),
                untilLsn);
    }

    /** Returns the sequence without the shards that ended at or before this time, since 1970. */
    public StreamShardSequence withoutEnded(long groupId, long atMillis) {
        int ended = 0;
        while (ended + 1 < openings.size() && openings.get(ended + 1).atMillis() <= atMillis) {
            ended++;
        }
        return ended == 0
                ? this
                : new StreamShardSequence(
                        Optional.of(
                                new StreamShardName(openings.get(ended - 1).atMillis(), groupId)),
                        openings.subList(ended, openings.size()),
                        untilLsn);
    }

    /**
     * Returns the end of the shard that holds the position of a reader which has read up to an LSN.
     */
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
