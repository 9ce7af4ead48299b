package dev.stator.storageengine.changelog;

import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.port.ShardPort;

/** Takes entries of one group, in the order of their LSNs. */
@FunctionalInterface
public interface ChangeVisitor {
    /**
     * Receives the next entry.
     *
     * @param writtenMillis this node's wall clock when the entry was added
     * @return false to end the read
     */
    boolean visit(LogEntry entry, long writtenMillis);

    /**
     * Reports that the read ends at a gap: nothing is missing up to this LSN, and something is
     * above it.
     */
    default void endsAt(long lsn) {}

    /** Adapts a shard's collector. */
    static ChangeVisitor of(ShardPort.LogCollector collector) {
        return new ChangeVisitor() {
            @Override
            public boolean visit(LogEntry entry, long writtenMillis) {
                return collector.collect(entry, writtenMillis);
            }

            @Override
            public void endsAt(long lsn) {
                collector.endsAt(lsn);
            }
        };
    }
}
