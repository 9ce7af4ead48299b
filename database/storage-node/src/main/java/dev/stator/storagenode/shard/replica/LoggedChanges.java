package dev.stator.storagenode.shard.replica;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.storagenode.partition.StreamPageBuilder;
import dev.stator.storagenode.shard.port.ShardPort;
import java.util.function.LongConsumer;

/**
 * Tracks what the node's change log must have of one replica.
 *
 * <p>Most entries have no stream record, so the change log alone cannot tell lost entries at its
 * end from entries that it was never given. Each checkpoint in the WAL therefore records how far it
 * reaches, and the next start records a gap for what was lost since. This is why a replica may
 * answer that nothing is missing between the change log's last entry and its applied LSN.
 */
public final class LoggedChanges {
    private final ShardPort port;
    private final GroupId group;

    /** The last entry with a record that the replica has applied in this incarnation, or zero. */
    private long appendedLsn;

    /**
     * Like {@link #appendedLsn}, but reset when the replica loses its items. A replica without
     * items follows any truncation.
     */
    private long requiredLsn;

    LoggedChanges(ShardPort port, GroupId group) {
        this.port = port;
        this.group = group;
    }

    void appended(long lsn) {
        appendedLsn = lsn;
        requiredLsn = lsn;
    }

    void itemsLost() {
        requiredLsn = 0;
    }

    /**
     * Returns whether the change log was given entries of the group in this incarnation of the
     * node.
     */
    public boolean hasAppended() {
        return appendedLsn > 0;
    }

    /**
     * Returns how far the change log must reach below the base of the replica's log. A replica
     * without items truncates its log before its last record is synced, so that counts too.
     *
     * @param committedLsn the last entry that was applied. A base above it begins a log replica
     */
    long changeLogLsnAt(long baseLsn, long committedLsn) {
        long durableLsn = port.streamRepair().durableLsn(group);
        Invariants.check(
                baseLsn > committedLsn || requiredLsn > baseLsn || requiredLsn <= durableLsn,
                "a log is truncated only below the records that the change log has synced",
                requiredLsn,
                durableLsn);
        return port.featureLevel() < FeatureLevel.CHANGE_LOG_ENDS
                ? 0
                : Math.max(Math.min(durableLsn, baseLsn), appendedLsn <= baseLsn ? appendedLsn : 0);
    }

    /**
     * Fills a page.
     *
     * @param then gets the LSN up to which entries may be missing, or zero
     */
    void read(long afterLsn, long toLsn, StreamPageBuilder page, LongConsumer then) {
        long knownLsn = appendedLsn;
        port.readChangeLog(
                group,
                afterLsn,
                toLsn,
                new ChangeCollector(page),
                complete ->
                        then.accept(complete == ShardPort.NOT_IN_CHANGE_LOG ? knownLsn : complete));
    }
}
