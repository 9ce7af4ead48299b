package dev.stator.storagenode.shard.replica;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.admission.PartitionBuckets;
import dev.stator.protocol.admission.PartitionBuckets.Verdict;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.storagenode.partition.Partition;
import org.jspecify.annotations.Nullable;

/**
 * Limits the calls of clients to the caps of one replica while the cluster's throttling is on.
 *
 * <p>It counts only calls that this replica would serve. A router that has a stale leader or range
 * must get the answer that corrects its route.
 */
final class ReplicaCaps {
    /**
     * A call that the buckets have examined.
     *
     * @param key the item's key, or the first key of the range
     */
    record ExaminedCall(
            PartitionRequest<?> request,
            PlacementKey key,
            ConsumedUnits minimum,
            Verdict verdict,
            boolean isEnforced) {
        boolean isThrottled() {
            return verdict == Verdict.THROTTLE;
        }

        boolean writes() {
            return minimum.access() == Access.WRITE;
        }
    }

    private final PartitionBuckets buckets;

    ReplicaCaps(Throttling throttling, long nowNanos) {
        this.buckets = new PartitionBuckets(throttling.setting().partitionCaps(), nowNanos);
    }

    /** Returns null for a call that no cap applies to. */
    @Nullable ExaminedCall examine(
            Throttling throttling, Partition partition, PartitionCall call, long nowNanos) {
        if (!call.tenant().isClient() || call.tenant().account() == Tenant.PROBES) {
            return null;
        }
        PartitionRequest<?> request = call.request();
        ConsumedUnits minimum = ConsumedUnits.minimum(request);
        PlacementKey key = keyOf(request);
        if (minimum.isFree()
                || request.isOfReplication()
                || key == null
                || !partition.descriptor().range().contains(key)
                || (request.needsLeader() && !partition.serves())) {
            return null;
        }
        Verdict verdict = buckets.admit(throttling, request, minimum, nowNanos);
        boolean isEnforced = throttling.mode() == ThrottlingMode.PROVISIONED;
        return new ExaminedCall(request, key, minimum, verdict, isEnforced);
    }

    private static @Nullable PlacementKey keyOf(PartitionRequest<?> request) {
        return switch (request) {
            case PartitionRequest.OnItem<?> onItem -> onItem.key();
            case PartitionRequest.Get get -> get.key();
            case PartitionRequest.ReadVersion read -> read.key();
            case PartitionRequest.Range range -> range.range().from();
            case PartitionRequest.WriteBatch _,
                    PartitionRequest.ReadItems _,
                    PartitionRequest.ReadChanges _,
                    PartitionRequest.FindKeptChanges _ ->
                    null;
        };
    }

    /** Settles a call, counts its units as heat, and returns the answer for its router. */
    PartitionResponse answer(
            ExaminedCall call, PartitionResponse response, Heat heat, long nowNanos) {
        ConsumedUnits cost =
                call.isThrottled() ? call.minimum() : ConsumedUnits.of(call.request(), response);
        if (call.isEnforced()) {
            heat.offer(buckets.secondsOf(cost), call.writes());
            boolean isOverCap =
                    call.isThrottled() || buckets.debtMillis(call.minimum().access(), nowNanos) > 0;
            heat.offerKey(call, buckets.secondsOf(cost), isOverCap, nowNanos);
        }
        if (call.verdict() == Verdict.ADMIT) {
            buckets.settle(call.minimum(), cost, nowNanos);
        }
        if (!(response instanceof PartitionResponse.Served served)) {
            return response;
        }
        int debtMillis =
                call.isEnforced() && PartitionBuckets.isOfTransaction(call.request())
                        ? buckets.debtMillis(call.minimum().access(), nowNanos)
                        : 0;
        return debtMillis > 0 || call.verdict() == Verdict.REPORT
                ? new PartitionResponse.OverCap(served, debtMillis)
                : response;
    }
}
