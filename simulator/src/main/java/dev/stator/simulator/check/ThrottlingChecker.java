package dev.stator.simulator.check;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.messages.MetadataMessage.PushTables;
import dev.stator.protocol.messages.TokenMessage.AskTokens;
import dev.stator.replication.GroupId;
import dev.stator.router.transactions.LedgerRecord;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks at the ports that only the requests of clients are throttled. A partition refuses no call
 * of the system, of a job or of a transaction that has begun. The ledger and the system group
 * refuse no call at all, and no router claims tokens for the ledger.
 */
public final class ThrottlingChecker {

    private record CallKey(Address caller, long callId) {}

    private final Simulation simulation;
    private final Violations violations;

    /** The calls that no partition has answered. These collections are never iterated. */
    private final Map<CallKey, PartitionCall> calls = new HashMap<>();

    private final Map<GroupId, Long> tableOfGroup = new HashMap<>();
    private final Set<Long> ledgers = new HashSet<>();
    private boolean isOn;
    private long offFromNanos = Long.MAX_VALUE;

    ThrottlingChecker(Simulation simulation, Violations violations) {
        this.simulation = simulation;
        this.violations = violations;
    }

    /** Records that the history has throttling. Without it, no client may be throttled. */
    public void turnOn() {
        isOn = true;
    }

    public boolean isOn() {
        return isOn;
    }

    /** No request that is sent from this time on may be throttled. */
    public void expectOffFrom(long nanos) {
        offFromNanos = nanos;
    }

    /** A client was throttled. */
    public void throttled(String request, long calledNanos) {
        simulation.happened(RareEvent.REQUEST_THROTTLED);
        if (calledNanos >= offFromNanos) {
            violations.add(
                    Property.THROTTLING,
                    request + " is throttled long after throttling was turned off");
        }
    }

    void observed(List<ReplicaStatus> replicas) {
        if (isOn) {
            replicas.forEach(
                    replica -> tableOfGroup.put(replica.group(), replica.origin().tableId()));
        }
    }

    void sent(Envelope envelope) {
        if (!isOn) {
            return;
        }
        switch (envelope.message()) {
            case PartitionCall call -> calls.put(new CallKey(envelope.from(), call.callId()), call);
            case PartitionAnswer(long callId, PartitionResponse response) -> {
                PartitionCall call = calls.remove(new CallKey(envelope.to(), callId));
                if (call != null) {
                    answered(call, response);
                }
            }
            case PushTables push ->
                    push.changed().stream()
                            .filter(entry -> LedgerRecord.isLedger(entry.table()))
                            .forEach(entry -> ledgers.add(entry.table().id().value()));
            case AskTokens ask
                    when ask.claims().stream()
                            .anyMatch(claim -> ledgers.contains(claim.bucket().owner().value())) ->
                    violations.add(Property.THROTTLING, "a router claims tokens for the ledger");
            default -> {}
        }
    }

    private void answered(PartitionCall call, PartitionResponse response) {
        if (response instanceof PartitionResponse.BatchAnswered(var answers)) {
            answers.forEach(answer -> answered(call, answer));
        } else if (response instanceof PartitionResponse.OverCap over && over.debtMillis() > 0) {
            simulation.happened(RareEvent.TRANSACTION_OVER_CAP);
        } else if (response instanceof PartitionResponse.Refused refused && refused.isThrottled()) {
            simulation.happened(RareEvent.PARTITION_THROTTLED);
            if (!mayBeThrottled(call)) {
                violations.add(
                        Property.THROTTLING,
                        "group %s throttles the request %s of %s"
                                .formatted(
                                        call.group(),
                                        Descriptions.kindOf(call.request()),
                                        call.tenant().isClient() ? "a client" : "the service"));
            }
        }
    }

    private boolean mayBeThrottled(PartitionCall call) {
        PartitionRequest<?> request = call.request();
        return call.tenant().isClient()
                && !call.group().equals(GroupId.SYSTEM)
                && !ledgers.contains(tableOfGroup.get(call.group()))
                && (request instanceof PartitionRequest.Write
                        || request instanceof PartitionRequest.WriteBatch
                        || request instanceof PartitionRequest.Get
                        || request instanceof PartitionRequest.Range);
    }
}
