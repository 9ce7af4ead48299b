package dev.stator.router.operations.admin;

import static dev.stator.router.operations.admin.CallMembers.require;
import static dev.stator.router.operations.admin.CallMembers.within;

import dev.stator.model.admin.GroupCall;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.partitions.HeatMap;
import dev.stator.protocol.partitions.PartitionReport;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Answers ListPartitions and DescribeHeat. */
final class PartitionListing {
    private static final int HEAT_SECONDS_MAX = 86_400;
    private static final int NAME_LENGTH_MAX = 255;

    private PartitionListing() {}

    /** The nodes are asked who leads, because the control plane's view may be stale. */
    static void list(GroupCall.ListPartitions call, OperationContext context) {
        long after = CallMembers.after(call.startAfter());
        String account = CallMembers.bounded("Account", call.account().orElse(""), NAME_LENGTH_MAX);
        String table = CallMembers.bounded("Table", call.table().orElse(""), NAME_LENGTH_MAX);
        ControlPlane.forward(
                context,
                (account + table).isEmpty()
                                || context.featureLevel() < FeatureLevel.PARTITIONS_OF_TABLE
                        ? new AdminRequest.ListPartitions(after)
                        : new AdminRequest.ListPartitionsOf(account, table, after),
                AdminResponse.Partitions.class,
                page ->
                        context.askEachNode(
                                new AdminRequest.DescribeReplicas(
                                        page.partitions().stream()
                                                .map(PartitionReport::group)
                                                .toList()),
                                answers ->
                                        context.answer(
                                                new OperatorResponse<>(
                                                        call,
                                                        of(page, new GroupSurvey(answers))))));
    }

    private static GroupCall.Partitions of(AdminResponse.Partitions page, GroupSurvey survey) {
        List<GroupCall.Partition> partitions =
                page.partitions().stream()
                        .map(each -> of(each, survey.leader(each.group().value(), each.leader())))
                        .toList();
        return new GroupCall.Partitions(
                partitions,
                page.more() ? Optional.of(partitions.getLast().group()) : Optional.empty());
    }

    private static GroupCall.Partition of(PartitionReport partition, String leader) {
        return new GroupCall.Partition(
                Long.toUnsignedString(partition.group().value()),
                partition.owner().accountId(),
                partition.owner().table(),
                partition.owner().index(),
                partition.range().from().toString(),
                Objects.toString(partition.range().to(), ""),
                leader,
                partition.contents().itemCount(),
                partition.contents().sizeBytes(),
                partition.heat().readsPerSecond(),
                partition.heat().writesPerSecond(),
                partition.heat().verdict().name(),
                partition.split());
    }

    static void heat(GroupCall.DescribeHeat call, OperationContext context) {
        within("Seconds", call.seconds(), 1, HEAT_SECONDS_MAX);
        require(
                Math.max(call.account().length(), call.table().length()) <= NAME_LENGTH_MAX,
                "Account and Table have at most " + NAME_LENGTH_MAX + " characters");
        ControlPlane.forward(
                context,
                ForwardedCalls.request(call, context),
                AdminResponse.Heat.class,
                reported -> context.answer(new OperatorResponse<>(call, of(reported.map()))));
    }

    private static GroupCall.Heat of(HeatMap map) {
        List<GroupCall.HeatRow> rows =
                map.rows().stream()
                        .map(row ->
                                new GroupCall.HeatRow(
                                        of(row.partition(), row.partition().leader()),
                                        row.reads(),
                                        row.writes()))
                        .toList();
        return new GroupCall.Heat(
                Math.round(map.fromMillis() / 1000.0), map.stepSeconds(), map.partitions(), rows);
    }
}
