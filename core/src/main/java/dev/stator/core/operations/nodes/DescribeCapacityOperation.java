package dev.stator.core.operations.nodes;

import dev.stator.core.metering.Reading;
import dev.stator.core.metering.Readings;
import dev.stator.core.operations.api.CapacityResponse;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.operations.context.OperationContext.NodeAnswer;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.Consumption;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.model.error.ApiError;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Adds up what the routers of all nodes have counted, for {@code stator admin hot}. */
public final class DescribeCapacityOperation {
    private DescribeCapacityOperation() {}

    public static void start(DescribeCapacityRequest request, OperationContext context) {
        context.askEachNode(
                new AdminRequest.DescribeConsumption(
                        request.accountId(), request.tableName(), request.seconds()),
                answers -> answer(request, answers, context));
    }

    private static void answer(
            DescribeCapacityRequest request, List<NodeAnswer> answers, OperationContext context) {
        Readings sum = new Readings();
        Set<Long> processes = new TreeSet<>();
        List<CapacityResponse.Node> nodes = new ArrayList<>();
        ApiError refusal =
                new ApiError.ServiceUnavailable("No node has told what its routers have counted");
        int millis = 0;
        for (NodeAnswer answer : answers) {
            AdminResponse response = answer.response().orElse(null);
            nodes.add(
                    new CapacityResponse.Node(
                            answer.node().name(), response instanceof AdminResponse.Consumed));
            if (response instanceof AdminResponse.Failed failed) {
                refusal = failed.error();
            } else if (response instanceof AdminResponse.Consumed told
                    && processes.add(told.process())) {
                millis = Math.max(millis, told.millis());
                told.resources().forEach(resource -> sum.add(Reading.of(resource)));
            }
        }
        if (processes.isEmpty() || refusal.equals(FeatureLevel.NO_INSIGHTS_YET)) {
            context.fail(refusal);
            return;
        }
        List<Consumption> all = sum.ranked(request.keys());
        boolean more = all.size() > request.limit();
        context.answer(
                new CapacityResponse(
                        millis, more ? all.subList(0, request.limit()) : all, more, nodes));
    }
}
