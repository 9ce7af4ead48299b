package dev.stator.simulator.cluster;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.GroupId;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.HashMap;
import java.util.Map;

/** Tracks a shard's unanswered writes, to count concurrent calls on one item as rare events. */
final class InFlightMonitor {
    private static final int FLOOD = 20;

    private final Simulation simulation;
    private final Map<CallKey, GroupKey> calls = new HashMap<>();
    private final Map<GroupKey, Integer> writes = new HashMap<>();

    private record CallKey(Address address, long callId) {}

    private record GroupKey(GroupId group, PlacementKey key) {}

    InFlightMonitor(Simulation simulation) {
        this.simulation = simulation;
    }

    void arriving(Envelope envelope) {
        if (envelope.message()
                instanceof
                Message.PartitionCall(
                        long callId,
                        GroupId group,
                        PartitionRequest.Write write,
                        var _)) {
            GroupKey groupKey = new GroupKey(group, write.key());
            if (calls.put(new CallKey(envelope.from(), callId), groupKey) == null) {
                int inFlight = writes.merge(groupKey, 1, Integer::sum);
                if (inFlight > 1) {
                    simulation.happened(RareEvent.WRITES_TO_ONE_KEY);
                }
                if (inFlight >= FLOOD) {
                    simulation.happened(RareEvent.WRITES_IN_FLOOD);
                }
            }
        } else if (envelope.message() instanceof Message.PartitionCall call
                && call.request() instanceof PartitionRequest.Range
                && writes.keySet().stream()
                        .anyMatch(groupKey -> groupKey.group().equals(call.group()))) {
            simulation.happened(RareEvent.READ_WHILE_WRITING);
        }
    }

    void leaving(Envelope envelope) {
        if (envelope.message() instanceof Message.PartitionAnswer(long callId, var _)) {
            GroupKey groupKey = calls.remove(new CallKey(envelope.to(), callId));
            if (groupKey != null) {
                writes.computeIfPresent(groupKey, (_, count) -> count == 1 ? null : count - 1);
            }
        }
    }
}
