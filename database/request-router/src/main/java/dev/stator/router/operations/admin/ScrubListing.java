package dev.stator.router.operations.admin;

import static dev.stator.router.operations.admin.CallMembers.require;
import static dev.stator.router.operations.admin.CallMembers.time;

import dev.stator.model.admin.ScrubCall;
import dev.stator.model.admin.ScrubCall.FileCheck;
import dev.stator.model.admin.ScrubCall.ListScrubs;
import dev.stator.model.admin.ScrubCall.ScrubbedGroup;
import dev.stator.model.admin.ScrubCall.ScrubbedNode;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.GroupReport;
import dev.stator.protocol.scrub.FileReport;
import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.scrub.ScrubOrder;
import dev.stator.protocol.scrub.ScrubPass;
import dev.stator.protocol.scrub.ScrubReport;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.NodeAnswer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Builds one page of ListScrubs. The control plane lists the groups, and the nodes report the state
 * of their scrubs.
 */
final class ScrubListing {
    private final Map<NodeId, String> names = new TreeMap<>();

    private ScrubListing(List<NodeAnswer> answers) {
        answers.forEach(answer -> names.put(answer.node().node(), answer.node().name()));
    }

    static void list(ListScrubs call, OperationContext context) {
        ScrubOrder order = order(call);
        GroupListing.page(
                call.startAfter(),
                context,
                page -> {
                    List<GroupId> groups =
                            page.groups().stream()
                                    .map(group -> new GroupId(group.group()))
                                    .toList();
                    context.askEachNode(
                            new AdminRequest.DescribeScrubs(groups, order),
                            answers ->
                                    context.answer(
                                            new OperatorResponse<>(
                                                    call,
                                                    new ScrubListing(answers).of(page, answers))));
                });
    }

    private static ScrubOrder order(ListScrubs call) {
        require(
                call.passesAfter().size() <= ListScrubs.PASSES_MAX
                        && call.passesAfter().values().stream().allMatch(after -> after >= 0),
                "PassesAfter takes at most %d partitions, and no negative number"
                        .formatted(ListScrubs.PASSES_MAX));
        List<ScrubOrder.PassRequest> passes = new ArrayList<>();
        call.passesAfter()
                .forEach((group, after) ->
                        passes.add(
                                new ScrubOrder.PassRequest(
                                        new GroupId(
                                                CallMembers.group("A key of PassesAfter", group)),
                                        after)));
        return new ScrubOrder(passes, call.checkFiles());
    }

    private ScrubCall.Scrubs of(AdminResponse.Groups page, List<NodeAnswer> answers) {
        boolean isOn = false;
        Map<Long, ScrubReport> newest = new TreeMap<>();
        List<ScrubbedNode> nodes = new ArrayList<>();
        for (NodeAnswer answer : answers) {
            Optional<FileCheck> files = Optional.empty();
            if (answer.response().orElse(null) instanceof AdminResponse.Scrubs reported) {
                isOn |= reported.isOn();
                FileReport own = reported.files();
                files =
                        Optional.of(
                                new FileCheck(
                                        time(own.checkedMillis()), own.isRunning(), own.damaged()));
                for (ScrubReport report : reported.replicas()) {
                    newest.merge(
                            report.group().value(),
                            report,
                            (one, other) -> one.lsn() >= other.lsn() ? one : other);
                }
            }
            nodes.add(new ScrubbedNode(answer.node().name(), files.isPresent(), files));
        }
        List<ScrubbedGroup> groups = new ArrayList<>();
        for (GroupReport group : page.groups()) {
            Optional<ScrubCall.ScrubStatus> status =
                    Optional.ofNullable(newest.get(group.group())).map(this::status);
            groups.add(
                    new ScrubbedGroup(
                            Long.toUnsignedString(group.group()),
                            group.table(),
                            status.isPresent(),
                            status));
        }
        return new ScrubCall.Scrubs(isOn, groups, nodes, GroupListing.lastGroup(page));
    }

    private ScrubCall.ScrubStatus status(ScrubReport report) {
        ScrubState state = report.state();
        return new ScrubCall.ScrubStatus(
                time(state.verifiedMillis()),
                TimeUnit.MILLISECONDS.toSeconds(report.ageMillis()),
                report.isOverdue(),
                state.ended().map(this::pass),
                state.running().map(this::pass),
                state.findings().stream().map(this::difference).toList());
    }

    private ScrubCall.Pass pass(ScrubPass pass) {
        var coverage = pass.coverage();
        return new ScrubCall.Pass(
                pass.number(),
                time(pass.beganMillis()),
                pass.bytes(),
                coverage.isComplete(),
                coverage.copies().stream().map(this::name).sorted().toList(),
                coverage.missed().stream().map(this::name).sorted().toList(),
                coverage.indexes(),
                coverage.missedIndexes(),
                coverage.archive().name());
    }

    private ScrubCall.Difference difference(ScrubFinding finding) {
        return new ScrubCall.Difference(
                finding.kind().name(),
                finding.kind().isOpen(),
                finding.node().map(this::name),
                finding.pass(),
                Instant.ofEpochMilli(finding.foundMillis()),
                finding.rows(),
                HexFormat.of().formatHex(finding.key().unsafeArray()));
    }

    private String name(NodeId node) {
        return names.getOrDefault(node, node.toString());
    }
}
