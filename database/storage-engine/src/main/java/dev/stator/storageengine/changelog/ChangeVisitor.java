package dev.stator.storageengine.changelog;

import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.port.ShardPort;

/** Takes entries of one group, in the order of their LSNs. */
@FunctionalInterface
public interface ChangeVisitor {
    /**
     * @param writtenMillis the wall clock of this node when the entry was given to its log
     * @return false to end the reading
     */
    boolean visit(LogEntry entry, long writtenMillis);

    /** The reading ends here: up to this LSN nothing is missing, and above it something is. */
    default void endsAt(long lsn) {}

    /** The same, for a shard. */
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
