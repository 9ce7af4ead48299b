package dev.stator.simulator.check;

import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The writes that have left their routers, and whose outcome those routers have not learnt. */
final class UnresolvedWrites {

    /**
     * @param usesFaultyLink whether the write or its answer was sent over a failing link
     * @param relays through which the write or its answer was sent
     */
    record RoutedWrite(
            GroupId group, long sentNanos, boolean usesFaultyLink, List<NodeId> relays) {}

    private record CallKey(NodeId router, long id) {
        CallKey(Address router, long id) {
            this(router.node(), id);
        }
    }

    /** The writes, in the order in which they were sent. */
    private final Map<CallKey, RoutedWrite> open = new LinkedHashMap<>();

    /**
     * @param next the message's receiver, or a relay
     * @param usesFaultyLink whether the message's path has a failing link
     */
    void routed(Envelope envelope, NodeId next, boolean usesFaultyLink, long nowNanos) {
        List<NodeId> relays = next.equals(envelope.to().node()) ? List.of() : List.of(next);
        switch (envelope.message()) {
            case Message.PartitionCall call when isNeverRetried(call.request()) ->
                    open.put(
                            new CallKey(envelope.from(), call.callId()),
                            new RoutedWrite(call.group(), nowNanos, usesFaultyLink, relays));
            case AdminMessage.AdminCall call
                    when !(call.request() instanceof AdminRequest.ReadOnly) ->
                    open.put(
                            new CallKey(envelope.from(), call.callId()),
                            new RoutedWrite(GroupId.SYSTEM, nowNanos, usesFaultyLink, relays));
            case Message _ ->
                    answeredBy(envelope).ifPresent(call -> answered(call, usesFaultyLink, relays));
        }
    }

    private void answered(CallKey call, boolean usesFaultyLink, List<NodeId> relays) {
        open.computeIfPresent(
                call,
                (_, write) ->
                        new RoutedWrite(
                                write.group,
                                write.sentNanos,
                                write.usesFaultyLink || usesFaultyLink,
                                Stream.concat(write.relays.stream(), relays.stream()).toList()));
    }

    private static boolean isNeverRetried(PartitionRequest<?> request) {
        return request instanceof PartitionRequest.Write
                || request instanceof PartitionRequest.WriteBatch
                || request instanceof PartitionRequest.Prepare;
    }

    private static Optional<CallKey> answeredBy(Envelope envelope) {
        return switch (envelope.message()) {
            case Message.PartitionAnswer answer ->
                    Optional.of(new CallKey(envelope.to(), answer.callId()));
            case AdminMessage.AdminAnswer answer ->
                    Optional.of(new CallKey(envelope.to(), answer.callId()));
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
                        && batch.answers().stream().anyMatch(UnresolvedWrites::isIndeterminate));
    }

    /** Removes the router's earliest write that fits, and returns whether there was one. */
    boolean take(NodeId router, Predicate<RoutedWrite> fits) {
        Optional<CallKey> found =
                open.entrySet().stream()
                        .filter(it -> it.getKey().router.equals(router) && fits.test(it.getValue()))
                        .map(Map.Entry::getKey)
                        .findFirst();
        found.ifPresent(open::remove);
        return found.isPresent();
    }
}
