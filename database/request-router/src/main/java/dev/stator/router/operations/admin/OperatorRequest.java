package dev.stator.router.operations.admin;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.catalogue.Operation;
import dev.stator.model.admin.ArchiveCall;
import dev.stator.model.admin.CapacityCall;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.admin.GroupCall;
import dev.stator.model.admin.JobCall;
import dev.stator.model.admin.LinkCall;
import dev.stator.model.admin.MonitorCall;
import dev.stator.model.admin.NodeCall;
import dev.stator.model.admin.OperatorCall;
import dev.stator.model.admin.PolicyCall;
import dev.stator.model.admin.RegionCall;
import dev.stator.model.admin.ReplicationCall;
import dev.stator.model.admin.ScrubCall;
import dev.stator.model.admin.TestCall;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.globaltables.LinkPauses;
import dev.stator.router.operations.globaltables.Reconciliation;
import java.util.List;
import java.util.Optional;

/**
 * An operator's call, with its row of the catalogue. Auto-admin answers a {@link ControlCall}. The
 * router builds the other answers from what auto-admin and the nodes report.
 */
public record OperatorRequest(Operation operation, OperatorCall<?> call) implements ApiRequest {
    /**
     * The router's answer to a test's call that the caller may make. The embedded cluster takes it
     * as the permission, and runs the call itself.
     */
    public static final ApiError NOT_FOR_TESTS =
            new ApiError.AccessDenied(
                    "Only 'stator start' serves the calls for tests. This server is a 'stator node'.");

    @Override
    public void start(OperationContext context) {
        authorize(context);
        switch (call) {
            case ControlCall<?> forwarded -> ForwardedCalls.answer(forwarded, context);
            case NodeCall.ListNodes list -> NodeListing.list(list, context);
            case NodeCall.DrainNode drain -> NodeListing.change(drain, drain.nodeName(), context);
            case NodeCall.RemoveNode remove ->
                    NodeListing.change(remove, remove.nodeName(), context);
            case NodeCall.ReplaceNode replace ->
                    NodeListing.change(replace, replace.nodeName(), context);
            case GroupCall.ListGroups list -> GroupListing.list(list, context);
            case GroupCall.ListPartitions list -> PartitionListing.list(list, context);
            case GroupCall.DescribeHeat describe -> PartitionListing.heat(describe, context);
            case RegionCall.RemoveRegion remove -> RegionRemoval.start(remove, context);
            case RegionCall.AcceptRemoval accept -> RegionRemoval.accept(accept, context);
            case RegionCall.ReconcileRegion reconcile ->
                    Reconciliation.start(
                            reconcile,
                            context,
                            page -> context.answer(new OperatorResponse<>(reconcile, page)));
            case ScrubCall.ListScrubs list -> ScrubListing.list(list, context);
            case ReplicationCall.ListReplication list -> ReplicationListing.list(list, context);
            case ReplicationCall.VerifyReplication verify ->
                    ReplicationListing.verify(verify, context);
            case MonitorCall.DescribeDiagnostics describe ->
                    DiagnosticsListing.describe(describe, context);
            case MonitorCall.DescribeAvailability describe ->
                    MonitorOperations.describe(describe, context);
            case MonitorCall.ListAlarms list -> AlarmListing.list(list, context);
            case MonitorCall.ListSlowRequests list -> SlowRequestListing.list(list, context);
            case MonitorCall.DescribeNodeMetrics describe ->
                    MetricListing.describe(describe, context);
            case MonitorCall.DescribeTableMetrics describe ->
                    MetricListing.describe(describe, context);
            case CapacityCall.DescribeCapacity describe ->
                    CapacityListing.describe(describe, context);
            case CapacityCall.ConfigureThrottling configure ->
                    ThrottlingOperations.configure(configure, context);
            case ArchiveCall.DescribeArchive describe ->
                    ArchiveOperations.describe(describe, context);

            case LinkCall.PauseReplication pause ->
                    LinkPauses.change(
                            pause,
                            context,
                            links -> context.answer(new OperatorResponse<>(pause, links)));
            // Only the server has the credentials. It takes this answer as the permission to
            // explain.
            case PolicyCall.ExplainAccess explain ->
                    context.answer(
                            new OperatorResponse<>(
                                    explain,
                                    new PolicyCall.AccessExplanation(
                                            "", List.of(), Optional.of("Not explained"))));
            case TestCall<?> _ -> context.fail(NOT_FOR_TESTS);
            case JobCall.ListJobs list -> JobOperations.list(list, context);
            case JobCall.CancelJob cancel -> JobOperations.cancel(cancel, context);
            case JobCall.RestoreArchivedTable restore -> JobOperations.restore(restore, context);
            case JobCall.RestoreCluster restore -> ClusterRestoreOperation.start(restore, context);
        }
    }

    /**
     * Authorizes the call on the whole cluster. An IAM action that begins with List or Describe
     * must not allow a change.
     */
    private void authorize(OperationContext context) {
        boolean isReadOnly =
                call instanceof CapacityCall.ConfigureThrottling configure && configure.onlyReads();
        context.authorize(
                isReadOnly ? IamAction.DESCRIBE_THROTTLING : operation.action(),
                IamResource.Wildcard.ALL);
        if (startsScrub()) {
            context.authorize(IamAction.START_SCRUB, IamResource.Wildcard.ALL);
        }
    }

    private boolean startsScrub() {
        return switch (call) {
            case ScrubCall.ListScrubs list -> list.checkFiles() || !list.passesAfter().isEmpty();
            case ArchiveCall.DescribeArchive describe -> describe.checkObjects();
            default -> false;
        };
    }
}
