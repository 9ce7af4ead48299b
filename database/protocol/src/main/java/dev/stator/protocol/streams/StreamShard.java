package dev.stator.protocol.streams;

import java.util.Optional;

/**
 * A shard of a stream: what one partition of the table adds to it for a while.
 *
 * @param parent the shard that it goes on from; two may go on from one
 * @param sinceLsn entries of the partition's log above this one
 * @param untilLsn up to this one; as in {@link StreamBounds}
 * @param isLast whether no shard goes on from this one
 */
public record StreamShard(
        StreamShardName name,
        Optional<StreamShardName> parent,
        long sinceLsn,
        long untilLsn,
        boolean isLast) {

    /** Returns the LSN that the shard's StartingSequenceNumber stands for. */
    public long firstLsn() {
        return sinceLsn + 1;
    }

    /**
     * Returns the LSN of its EndingSequenceNumber: for a shard without entries, that of its start.
     */
    public long lastLsn() {
        return Math.max(untilLsn, firstLsn());
    }

    public boolean isOpen() {
        return untilLsn == StreamBounds.OPEN;
    }
}
