package dev.stator.core.operations.nodes;

import dev.stator.core.operations.api.EventsResponse;
import dev.stator.core.operations.api.HeatResponse;
import dev.stator.core.operations.api.PartitionsResponse;
import dev.stator.core.operations.context.ControlPlane;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.PartitionReport;
import dev.stator.replication.GroupId;
import java.util.List;
import java.util.function.Consumer;

/** What operators ask about nodes and groups. */
public final class NodeOperations {
    private NodeOperations() {}

    public static void list(ListNodesRequest request, OperationContext context) {
        if (request.withoutControlPlane()) {
            context.askEachNode(
                    new AdminRequest.CountReplicas(),
                    answers -> context.answer(NodeListing.asHeard(answers)));
        } else {
            ask(new AdminRequest.ListNodes(), context);
        }
    }

    public static void list(ListGroupsRequest request, OperationContext context) {
        listGroups(request, context, page -> new GroupListing(context, page).start());
    }

    private static void listGroups(
            ListGroupsRequest request,
            OperationContext context,
            Consumer<AdminResponse.Groups> then) {
        context.callAdmin(
                new AdminRequest.ListGroups(request.after(), request.limit()),
                response -> {
                    switch (response) {
                        case AdminResponse.Groups page -> then.accept(page);
                        case AdminResponse.Failed(var error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }

    public static void list(ListScrubsRequest request, OperationContext context) {
        listGroups(
                request.page(),
                context,
                page -> ScrubListing.start(context, page, request.order()));
    }

    public static void list(ListPartitionsRequest request, OperationContext context) {
        context.callAdmin(
                new AdminRequest.ListPartitions(request.after()),
                response -> {
                    switch (response) {
                        case AdminResponse.Partitions page ->
                                answerWithPresentLeaders(page, context);
                        case AdminResponse.Failed(var error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }

    private static void answerWithPresentLeaders(
            AdminResponse.Partitions page, OperationContext context) {
        List<GroupId> groups = page.partitions().stream().map(PartitionReport::group).toList();
        context.askEachNode(
                new AdminRequest.DescribeReplicas(groups),
                answers -> {
                    GroupSurvey survey = new GroupSurvey(answers);
                    List<PartitionReport> partitions =
                            page.partitions().stream()
                                    .map(each ->
                                            each.ledBy(
                                                    survey.leader(
                                                            each.group().value(), each.leader())))
                                    .toList();
                    context.answer(new PartitionsResponse(partitions, page.more()));
                });
    }

    public static void describe(DescribeHeatRequest request, OperationContext context) {
        context.callAdmin(
                request.question(),
                response -> {
                    switch (response) {
                        case AdminResponse.Heat(var map) -> context.answer(new HeatResponse(map));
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
                                context.askEachNode(
                                        new AdminRequest.CountReplicas(),
                                        answers -> context.answer(NodeListing.of(nodes, answers)));
                        case AdminResponse.Failed(var error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }
}
