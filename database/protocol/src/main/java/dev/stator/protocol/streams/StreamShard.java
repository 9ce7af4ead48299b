package dev.stator.protocol.streams;

import java.util.Optional;

/**
 * The stream records of one partition in a range of its log.
 *
 * @param parent the preceding shard, which may have two children
 * @param sinceLsn the exclusive start
 * @param untilLsn the inclusive end, as in {@link StreamBounds}
 * @param isLast whether the shard has no child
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
