package dev.stator.core.operations.nodes;

import dev.stator.core.operations.api.DrainNodeRequest;
import dev.stator.core.operations.api.EventsResponse;
import dev.stator.core.operations.api.GroupsResponse;
import dev.stator.core.operations.api.ListGroupsRequest;
import dev.stator.core.operations.api.ListPartitionsRequest;
import dev.stator.core.operations.api.NodesResponse;
import dev.stator.core.operations.api.PartitionsResponse;
import dev.stator.core.operations.api.RemoveNodeRequest;
import dev.stator.core.operations.api.ReplaceNodeRequest;
import dev.stator.core.operations.context.ControlPlane;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.AdminMessage.NodeReport;
import dev.stator.core.wire.NodeRole;
import java.util.OptionalLong;

/** What operators ask about nodes and groups. */
public final class NodeOperations {
    private NodeOperations() {}

    public static void list(OperationContext context) {
        ask(new AdminRequest.ListNodes(), context);
    }

    public static void list(ListGroupsRequest request, OperationContext context) {
        context.callAdmin(
                new AdminRequest.ListGroups(request.after(), request.limit()),
                response -> {
                    switch (response) {
                        case AdminResponse.Groups(var groups, boolean more) ->
                                context.answer(
                                        new GroupsResponse(
                                                groups,
                                                more
                                                        ? OptionalLong.of(groups.getLast().group())
                                                        : OptionalLong.empty()));
                        case AdminResponse.Failed(var error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }

    public static void list(ListPartitionsRequest request, OperationContext context) {
        context.callAdmin(
                new AdminRequest.ListPartitions(request.after()),
                response -> {
                    switch (response) {
                        case AdminResponse.Partitions(var partitions, boolean more) ->
                                context.answer(new PartitionsResponse(partitions, more));
                        case AdminResponse.Failed(var error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }

    public static void listEvents(OperationContext context) {
        context.callAdmin(
                new AdminRequest.ListEvents(),
                response -> {
                    switch (response) {
                        case AdminResponse.Events(var events) ->
                                context.answer(new EventsResponse(events));
                        case AdminResponse.Failed(var error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }

    public static void drain(DrainNodeRequest request, OperationContext context) {
        ask(new AdminRequest.DrainNode(request.nodeName(), request.drains()), context);
    }

    public static void remove(RemoveNodeRequest request, OperationContext context) {
        ask(new AdminRequest.RemoveNode(request.nodeName()), context);
    }

    public static void replace(ReplaceNodeRequest request, OperationContext context) {
        ask(new AdminRequest.ReplaceNode(request.nodeName()), context);
    }

    private static void ask(AdminRequest request, OperationContext context) {
        context.callAdmin(
                request,
                response -> {
                    switch (response) {
                        case AdminResponse.Nodes(var nodes) ->
                                context.answer(
                                        new NodesResponse(
                                                nodes.stream()
                                                        .map(NodeOperations::described)
                                                        .toList()));
                        case AdminResponse.Failed(var error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }

    private static NodesResponse.Node described(NodeReport report) {
        NodesResponse.State state =
                report.node().leaves()
                        ? report.replicas() == 0
                                ? NodesResponse.State.DRAINED
                                : NodesResponse.State.DRAINING
                        : report.away() ? NodesResponse.State.AWAY : NodesResponse.State.ACTIVE;
        return new NodesResponse.Node(
                report.node().name(),
                report.node().zone(),
                state,
                report.replicas(),
                report.leads(),
                report.node().roles().roles().stream().map(NodeRole::word).toList(),
                report.node().rack(),
                report.usage());
    }
}
