package dev.stator.storagenode.shard.replica;

import dev.stator.protocol.store.StoreRange;
import dev.stator.storagenode.partition.PartitionHost;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.partition.PartitionHost.ScanEnd;
import org.jspecify.annotations.Nullable;

/**
 * A leader's scan that waits at damage, and continues after its last row once the damage is
 * repaired. It never completes if the leadership ends first.
 */
final class RetryingScan implements Collector, ScanEnd {
    private final PartitionHost host;
    private final StoreRange range;
    private final Collector collector;
    private final ScanEnd end;
    private byte @Nullable [] lastKey;

    RetryingScan(PartitionHost host, StoreRange range, Collector collector, ScanEnd end) {
        this.host = host;
        this.range = range;
        this.collector = collector;
        this.end = end;
    }

    void read() {
        byte[] from = lastKey == null ? range.from() : StoreRange.after(lastKey);
        host.scan(from, range.to(), true, this, this);
    }

    @Override
    public boolean collect(byte[] key, byte[] value) {
        lastKey = key;
        return collector.collect(key, value);
    }

    @Override
    public void done() {
        end.done();
    }

    @Override
    public void damaged() {
        host.retryLater(this::read);
    }
}
