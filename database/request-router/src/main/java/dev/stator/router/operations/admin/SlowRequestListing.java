package dev.stator.router.operations.admin;

import dev.stator.model.admin.MonitorCall.AskedNode;
import dev.stator.model.admin.MonitorCall.ListSlowRequests;
import dev.stator.model.admin.MonitorCall.SlowRequest;
import dev.stator.model.admin.MonitorCall.SlowRequests;
import dev.stator.model.admin.MonitorCall.StageCount;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.availability.QueryOutcome;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.NodeAnswer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Answers ListSlowRequests. It needs no quorum. */
final class SlowRequestListing {
    private static final int LIMIT_MAX = 1_000;
    private static final int TEXT_LENGTH_MAX = 255;

    private SlowRequestListing() {}

    static void list(ListSlowRequests call, OperationContext context) {
        CallMembers.bounded("Table", call.table(), TEXT_LENGTH_MAX);
        CallMembers.bounded("RequestId", call.requestId(), TEXT_LENGTH_MAX);
        CallMembers.within("Seconds", call.seconds(), 1, Integer.MAX_VALUE);
        CallMembers.within("Limit", call.limit(), 1, LIMIT_MAX);
        context.askEachNode(
                new AdminRequest.ForwardedToMonitor(call),
                answers -> context.answer(new OperatorResponse<>(call, of(answers, call.limit()))));
    }

    private static SlowRequests of(List<NodeAnswer> answers, int limit) {
        List<SlowRequest> requests = new ArrayList<>();
        Map<String, Long> stages = new TreeMap<>();
        List<AskedNode> nodes = new ArrayList<>();
        long dropped = 0;
        for (NodeAnswer answer : answers) {
            if (answer.response().orElse(null) instanceof AdminResponse.SlowRequests own) {
                requests.addAll(own.requests());
                own.slowestStages()
                        .forEach(each -> stages.merge(each.stage(), each.requests(), Long::sum));
                dropped += own.dropped();
                nodes.add(new AskedNode(own.node(), QueryOutcome.ANSWERED.name()));
            } else {
                nodes.add(
                        new AskedNode(
                                answer.node().name(), MonitorOperations.missing(answer).name()));
            }
        }
        return new SlowRequests(
                requests.stream()
                        .sorted(Comparator.comparing(SlowRequest::time).reversed())
                        .limit(limit)
                        .toList(),
                stages.entrySet().stream()
                        .map(each -> new StageCount(each.getKey(), each.getValue()))
                        .sorted(Comparator.comparingLong(StageCount::requests).reversed())
                        .toList(),
                dropped,
                nodes);
    }
}
