package dev.stator.simulator.plant;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.GroupId;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates two concurrent writes to one key on the same image. The second is held back until the
 * first is answered and applied. It then reads what the store held when it arrived.
 */
final class EvaluatesOnOldImage implements ShardInterceptor {
    /** The store usually has a write this long after its answer. */
    private static final long APPLIED_AFTER_NANOS = 20_000_000;

    private final ShardAccess shardAccess;
    private final Map<GroupKey, InFlight> inFlight = new HashMap<>();

    /** The write that the shard was given last, which may read its item now. */
    private @Nullable InFlight reader;

    private record GroupKey(GroupId group, PlacementKey key) {}

    private record CallKey(Address address, long callId) {}

    private record HeldWrite(Envelope envelope, CallKey caller, byte @Nullable [] image) {}

    /** The write to a key that is in flight, and those behind it. */
    private static final class InFlight {
        private final GroupKey groupKey;
        private CallKey caller;
        private byte @Nullable [] storeKey;

        /** The write itself, where it was held back. */
        private @Nullable HeldWrite late;

        private final ArrayDeque<HeldWrite> held = new ArrayDeque<>();

        InFlight(GroupKey groupKey, CallKey caller) {
            this.groupKey = groupKey;
            this.caller = caller;
        }
    }

    EvaluatesOnOldImage(ShardAccess shardAccess) {
        this.shardAccess = shardAccess;
    }

    @Override
    public Optional<Envelope> arriving(Envelope envelope) {
        reader = null;
        if (!(envelope.message()
                instanceof
                Message.PartitionCall(
                        long callId,
                        GroupId group,
                        PartitionRequest.Write write,
                        var _))) {
            return Optional.of(envelope);
        }
        GroupKey groupKey = new GroupKey(group, write.key());
        CallKey caller = new CallKey(envelope.from(), callId);
        InFlight other = inFlight.get(groupKey);
        if (other != null && other.late != null && other.caller.equals(caller)) {
            reader = other;
            return Optional.of(envelope);
        }
        if (other != null && other.storeKey != null) {
            other.held.add(new HeldWrite(envelope, caller, shardAccess.read(other.storeKey)));
            return Optional.empty();
        }
        if (other == null) {
            reader = new InFlight(groupKey, caller);
            inFlight.put(groupKey, reader);
        }
        return Optional.of(envelope);
    }

    @Override
    public @Nullable Supplier<byte @Nullable []> reading(byte[] storeKey) {
        InFlight write = reader;
        if (write == null || !StoreKey.placementKey(storeKey).equals(write.groupKey.key())) {
            return null;
        }
        reader = null;
        write.storeKey = storeKey;
        HeldWrite late = write.late;
        return late == null ? null : late::image;
    }

    @Override
    public Envelope leaving(Envelope envelope) {
        if (envelope.message() instanceof Message.PartitionAnswer(long callId, var _)) {
            CallKey answered = new CallKey(envelope.to(), callId);
            for (InFlight write : inFlight.values()) {
                if (write.caller.equals(answered)) {
                    next(write);
                    break;
                }
            }
        }
        return envelope;
    }

    private void next(InFlight write) {
        HeldWrite next = write.held.poll();
        if (next == null) {
            inFlight.remove(write.groupKey);
            return;
        }
        write.caller = next.caller();
        write.late = next;
        shardAccess.deliverAfter(APPLIED_AFTER_NANOS, next.envelope());
    }
}
