package dev.stator.core.operations.nodes;

import dev.stator.core.operations.api.ScrubsResponse;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.operations.context.OperationContext.NodeAnswer;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.FileReport;
import dev.stator.core.wire.ScrubOrder;
import dev.stator.core.wire.ScrubReport;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * One page of ListScrubs. The control plane says which groups there are, and the nodes how their
 * scrubs stand.
 */
final class ScrubListing {
    private ScrubListing() {}

    static void start(OperationContext context, AdminResponse.Groups page, ScrubOrder order) {
        List<GroupId> groups =
                page.groups().stream().map(group -> new GroupId(group.group())).toList();
        context.askEachNode(
                new AdminRequest.DescribeScrubs(groups, order),
                answers -> context.answer(of(page, answers)));
    }

    private static ScrubsResponse of(AdminResponse.Groups page, List<NodeAnswer> answers) {
        boolean isOn = false;
        Map<Long, ScrubReport> newest = new TreeMap<>();
        List<ScrubsResponse.Node> nodes = new ArrayList<>();
        for (NodeAnswer answer : answers) {
            Optional<FileReport> files = Optional.empty();
            if (answer.response().orElse(null) instanceof AdminResponse.Scrubs told) {
                isOn |= told.isOn();
                files = Optional.of(told.files());
                told.replicas()
                        .forEach(report ->
                                newest.merge(
                                        report.group().value(),
                                        report,
                                        (one, other) -> one.lsn() >= other.lsn() ? one : other));
            }
            nodes.add(new ScrubsResponse.Node(answer.node().node(), answer.node().name(), files));
        }
        return new ScrubsResponse(
                isOn,
                page.groups().stream()
                        .map(group ->
                                new ScrubsResponse.Group(
                                        group.group(),
                                        group.table(),
                                        Optional.ofNullable(newest.get(group.group()))))
                        .toList(),
                nodes,
                page.more()
                        ? OptionalLong.of(page.groups().getLast().group())
                        : OptionalLong.empty());
    }
}
