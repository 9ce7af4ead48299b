package dev.stator.simulator.plant;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.GroupId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A transaction's intent does not block another transaction. It is aborted as soon as the other one
 * arrives.
 */
final class ForgetsPrepared implements ShardInterceptor {
    private static final long AFTERWARDS_NANOS = 1_000_000;

    private final ShardAccess shardAccess;
    private final Map<GroupKey, TransactionId> prepared = new HashMap<>();

    /** The id of the next forged call, whose answer no router awaits. */
    private long callId = Long.MAX_VALUE;

    private record GroupKey(GroupId group, PlacementKey key) {}

    ForgetsPrepared(ShardAccess shardAccess) {
        this.shardAccess = shardAccess;
    }

    @Override
    public Optional<Envelope> arriving(Envelope envelope) {
        if (!(envelope.message()
                instanceof
                Message.PartitionCall(
                        var _,
                        GroupId group,
                        PartitionRequest.Prepare prepare,
                        var _))) {
            return Optional.of(envelope);
        }
        GroupKey groupKey = new GroupKey(group, prepare.key());
        TransactionId other = prepared.put(groupKey, prepare.intent().id());
        if (other == null || other.equals(prepare.intent().id())) {
            return Optional.of(envelope);
        }
        shardAccess.deliverAfter(AFTERWARDS_NANOS, envelope);
        return Optional.of(
                new Envelope(
                        envelope.from(),
                        envelope.to(),
                        new Message.PartitionCall(
                                callId--,
                                group,
                                new PartitionRequest.Finish(prepare.key(), other, false))));
    }
}
