package dev.stator.simulator.check;

import dev.stator.core.wire.Address;
import dev.stator.core.wire.AdminMessage;
import dev.stator.core.wire.AdminRequest;
import dev.stator.core.wire.AdminResponse;
import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.Message;
import dev.stator.core.wire.PartitionRequest;
import dev.stator.core.wire.PartitionResponse;
import dev.stator.model.error.ApiError;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The writes that have left their routers, and whose outcome those routers have not learnt. */
final class OpenWrites {

    /**
     * @param isRisked whether the write or its answer was sent over a failing link
     */
    record Write(GroupId group, long sentNanos, boolean isRisked) {}

    private record Call(NodeId router, long id) {
        Call(Address router, long id) {
            this(router.node(), id);
        }
    }

    /** In the order in which they left. */
    private final Map<Call, Write> open = new LinkedHashMap<>();

    /**
     * @param isRisked whether the message's path has a failing link
     */
    void routed(Envelope envelope, boolean isRisked, long nowNanos) {
        switch (envelope.message()) {
            case Message.PartitionCall call when isNeverRepeated(call.request()) ->
                    open.put(
                            new Call(envelope.from(), call.callId()),
                            new Write(call.group(), nowNanos, isRisked));
            case AdminMessage.AdminCall call
                    when !(call.request() instanceof AdminRequest.ReadOnly) ->
                    open.put(
                            new Call(envelope.from(), call.callId()),
                            new Write(GroupId.SYSTEM, nowNanos, isRisked));
            case Message _ when isRisked -> answeredBy(envelope).ifPresent(this::risk);
            case Message _ -> {}
        }
    }

    private void risk(Call call) {
        open.computeIfPresent(call, (_, write) -> new Write(write.group, write.sentNanos, true));
    }

    private static boolean isNeverRepeated(PartitionRequest<?> request) {
        return request instanceof PartitionRequest.Write
                || request instanceof PartitionRequest.WriteBatch
                || request instanceof PartitionRequest.Prepare;
    }

    private static Optional<Call> answeredBy(Envelope envelope) {
        return switch (envelope.message()) {
            case Message.PartitionAnswer answer ->
                    Optional.of(new Call(envelope.to(), answer.callId()));
            case AdminMessage.AdminAnswer answer ->
                    Optional.of(new Call(envelope.to(), answer.callId()));
            case Message _ -> Optional.empty();
        };
    }

    void routerReceived(Envelope envelope) {
        boolean staysOpen =
                switch (envelope.message()) {
                    case Message.PartitionAnswer answer -> isIndeterminate(answer.response());
                    case AdminMessage.AdminAnswer answer ->
                            answer.response() instanceof AdminResponse.Failed failed
                                    && failed.error() instanceof ApiError.InternalServerError;
                    case Message _ -> true;
                };
        if (!staysOpen) {
            answeredBy(envelope).ifPresent(open::remove);
        }
    }

    private static boolean isIndeterminate(PartitionResponse response) {
        return response instanceof PartitionResponse.Indeterminate
                || (response instanceof PartitionResponse.OverCap over
                        && isIndeterminate(over.answer()))
                || (response instanceof PartitionResponse.BatchAnswered batch
                        && batch.answers().stream().anyMatch(OpenWrites::isIndeterminate));
    }

    /** Removes the router's earliest write that fits, and returns whether there was one. */
    boolean take(NodeId router, Predicate<Write> fits) {
        Optional<Call> found =
                open.entrySet().stream()
                        .filter(it -> it.getKey().router.equals(router) && fits.test(it.getValue()))
                        .map(Map.Entry::getKey)
                        .findFirst();
        found.ifPresent(open::remove);
        return found.isPresent();
    }
}
