package dev.stator.storagenode.shard.replica;

import dev.stator.replication.LogEntry;
import dev.stator.storagenode.partition.StreamPageBuilder;
import dev.stator.storagenode.shard.port.ShardPort;

/** Fills a page of a stream from the change log. */
public record ChangeCollector(StreamPageBuilder page) implements ShardPort.LogCollector {
    @Override
    public boolean collect(LogEntry entry, long writtenMillis) {
        return page.offer(entry);
    }

    @Override
    public void endsAt(long lsn) {
        page.endsAt(lsn);
    }
}
