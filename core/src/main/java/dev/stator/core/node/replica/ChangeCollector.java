package dev.stator.core.node.replica;

import dev.stator.core.node.port.ShardPort;
import dev.stator.core.partition.ChangeReading;
import dev.stator.replication.LogEntry;

/** Fills a page of a stream from the change log. */
public record ChangeCollector(ChangeReading page) implements ShardPort.LogCollector {
    @Override
    public boolean collect(LogEntry entry, long writtenMillis) {
        return page.offer(entry);
    }

    @Override
    public void endsAt(long lsn) {
        page.endsAt(lsn);
    }
}
