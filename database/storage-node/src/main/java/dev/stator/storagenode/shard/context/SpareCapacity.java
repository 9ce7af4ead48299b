package dev.stator.storagenode.shard.context;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.admission.TokenBucket;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.storagenode.shard.port.ShardPort;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The token bucket of a shard's part of its node's capacity (ATC'22, section 4.1.1). It refuses
 * nothing. While it is empty, the routers that call the shard let their tables spend no burst.
 */
public final class SpareCapacity {
    static final long NOTICE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ShardPort port;
    private final Address address;

    /** The routers that were told since {@link #toldSinceNanos}. Never iterated. */
    private final Set<Address> told = new HashSet<>();

    private long toldSinceNanos;

    /** Holds one second of the capacity, and owes as much at most. Null until throttling is on. */
    private @Nullable TokenBucket bucket;

    SpareCapacity(ShardPort port, Address address) {
        this.port = port;
        this.address = address;
    }

    /** Counts an entry that any replica of the shard applies, since followers write it too. */
    public void onApplied(StoreBatch batch, long nowNanos) {
        if (!batch.writes().isEmpty() && port.throttling().mode() != ThrottlingMode.OFF) {
            long units = Math.max(batch.writes().size(), Math.ceilDiv(batch.entryBytes(), 1_024));
            var _ = spend((double) SplitFinding.WRITE_WEIGHT * units, nowNanos);
        }
    }

    /** Counts the answer to a client's call, while throttling is on. */
    public void onAnswer(Address router, ConsumedUnits cost, long nowNanos) {
        boolean hasSpare = spend(cost.access() == Access.READ ? cost.units() : 0, nowNanos);
        if (hasSpare || port.featureLevel() < FeatureLevel.NODE_CAPACITY) {
            return;
        }
        if (told.isEmpty() || nowNanos - toldSinceNanos >= NOTICE_NANOS) {
            told.clear();
            toldSinceNanos = nowNanos;
        }
        if (told.add(router)) {
            port.send(new Envelope(address, router, new Message.NoSpareCapacity()));
        }
    }

    /** Returns whether tokens are left. */
    private boolean spend(double units, long nowNanos) {
        double capacity = (double) port.capacityUnits();
        if (bucket == null) {
            bucket = new TokenBucket(capacity, capacity, nowNanos);
        }
        bucket.debit(Math.min(units, bucket.balanceUnits(nowNanos) + capacity), nowNanos);
        return bucket.admits(nowNanos);
    }
}
