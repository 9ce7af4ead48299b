package dev.stator.router.operations.admin;

import dev.stator.model.admin.MonitorCall;
import dev.stator.model.admin.MonitorCall.AskedNode;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.availability.QueryOutcome;
import dev.stator.protocol.availability.Subject;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.NodeAnswer;
import java.util.List;
import java.util.Optional;

/** Answers DescribeDiagnostics. It needs no quorum. */
final class DiagnosticsListing {
    private DiagnosticsListing() {}

    static void describe(MonitorCall.DescribeDiagnostics call, OperationContext context) {
        String name = call.nodeName();
        CallMembers.bounded("NodeName", name, Subject.NAME_LENGTH_MAX);
        context.askEachNode(
                new AdminRequest.ForwardedToMonitor(call),
                answers -> context.answer(new OperatorResponse<>(call, of(name, answers))));
    }

    private static MonitorCall.Diagnostics of(String name, List<NodeAnswer> answers) {
        QueryOutcome missing = QueryOutcome.NO_ANSWER;
        for (NodeAnswer answer : answers) {
            if (answer.response().orElse(null) instanceof AdminResponse.Diagnostics reported
                    && reported.node().equals(name)) {
                return new MonitorCall.Diagnostics(
                        new AskedNode(name, QueryOutcome.ANSWERED.name()),
                        Optional.of(reported.versions()),
                        Optional.of(reported.settings()),
                        reported.metrics());
            }
            if (answer.node().name().equals(name)) {
                missing = MonitorOperations.missing(answer);
            }
        }
        return new MonitorCall.Diagnostics(
                new AskedNode(name, missing.name()),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
