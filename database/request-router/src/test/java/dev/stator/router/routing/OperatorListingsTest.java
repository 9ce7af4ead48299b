package dev.stator.router.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.admin.ArchiveCall;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.admin.ErrorReason;
import dev.stator.model.admin.GroupCall;
import dev.stator.model.admin.JobCall;
import dev.stator.model.admin.MonitorCall;
import dev.stator.model.admin.NodeCall;
import dev.stator.model.admin.OperatorCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.CanaryAccount;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.GroupReport;
import dev.stator.protocol.admin.MemberReport;
import dev.stator.protocol.admin.NodeReport;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage.AdminAnswer;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.partitions.ReplicaReport;
import dev.stator.protocol.partitions.ReplicaReport.Content;
import dev.stator.protocol.partitions.ReplicaReport.Leading;
import dev.stator.protocol.partitions.ReplicaReport.MemberLag;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.router.operations.admin.OperatorResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The lists of groups and nodes show what the nodes answer. The control plane here always remembers
 * a healthy group whose leader is node a.
 */
class OperatorListingsTest {
    private static final GroupId GROUP = new GroupId(7);
    private static final List<ClusterNode> NODES =
            Stream.of("a", "b", "c")
                    .map(name ->
                            new ClusterNode(new NodeId(0, name.charAt(0)), name, name, "", false))
                    .toList();
    private static final Ballot BALLOT = new Ballot(3, NODES.getFirst().node());
    private static final long TICK_NANOS = 10_000_000;

    private final Deque<Envelope> sent = new ArrayDeque<>();
    private final Router router =
            new Router(
                    new RouterEnvironment(
                            new Address(NODES.get(1).node(), Address.Role.ROUTER, 0),
                            NODES,
                            "us-east-1",
                            false,
                            () -> 0,
                            () -> Throttling.OFF,
                            () -> this.featureLevel),
                    RouterLimits.DEFAULT,
                    1,
                    Authorizer.WITHOUT_READER,
                    sent::add);

    /** What each node answers in turn; the last answer stays. A node without any hangs. */
    private final Map<String, List<AdminResponse>> answers = new HashMap<>();

    private final List<String> asked = new ArrayList<>();
    private final List<AdminRequest> requests = new ArrayList<>();
    private int featureLevel = FeatureLevel.HIGHEST;
    private boolean hasQuorum = true;
    private String table = "songs";
    private long reportedLag;
    private long nowNanos;

    private void says(String node, AdminResponse... inTurn) {
        answers.put(node, new ArrayList<>(List.of(inTurn)));
    }

    private static AdminResponse follows(Content content, Ballot ballot) {
        return new AdminResponse.Replicas(
                List.of(new ReplicaReport(GROUP, content, ballot, Optional.empty())));
    }

    private static AdminResponse leads(long lastLsn, long missingOfC, Member.Role roleOfC) {
        List<MemberLag> members =
                NODES.stream()
                        .map(node ->
                                node.name().equals("c")
                                        ? new MemberLag(
                                                new Member(node.node(), roleOfC), missingOfC)
                                        : new MemberLag(
                                                new Member(node.node(), Member.Role.STORAGE), 0))
                        .toList();
        return new AdminResponse.Replicas(
                List.of(
                        new ReplicaReport(
                                GROUP,
                                Content.INTACT,
                                BALLOT,
                                Optional.of(new Leading(lastLsn, lastLsn, members)))));
    }

    private static AdminResponse leads(long lastLsn, long missingOfC) {
        return leads(lastLsn, missingOfC, Member.Role.STORAGE);
    }

    @BeforeEach
    void allAreHealthy() {
        says("a", leads(40, 0));
        says("b", follows(Content.INTACT, BALLOT));
        says("c", follows(Content.INTACT, BALLOT));
    }

    private Optional<AdminResponse> answer(String node, AdminRequest request) {
        requests.add(request);
        if (request instanceof AdminRequest.ToEachNode) {
            asked.add(node);
            List<AdminResponse> own = answers.getOrDefault(node, List.of());
            return own.size() > 1 ? Optional.of(own.removeFirst()) : own.stream().findFirst();
        }
        if (!hasQuorum) {
            return Optional.empty();
        }
        if (request instanceof AdminRequest.ListNodes) {
            return Optional.of(
                    new AdminResponse.Nodes(
                            NODES.stream()
                                    .map(each ->
                                            new NodeReport(each, false, 5, 2, Optional.empty()))
                                    .toList()));
        }
        List<MemberReport> members =
                NODES.stream()
                        .map(each ->
                                new MemberReport(each.name(), Member.Role.STORAGE, reportedLag))
                        .toList();
        return Optional.of(
                new AdminResponse.Groups(
                        List.of(new GroupReport(GROUP.value(), table, "a", members)), false));
    }

    private <A> A answerTo(Operation operation, OperatorCall<A> call, Class<A> kind) {
        return kind.cast(
                ((OperatorResponse<?>) run(new OperatorRequest(operation, call))).answer());
    }

    @Test
    void releasedCallsAreSentAtTheirReleasedLevels() {
        assertThat(levelOf(Operation.DRAIN_NODE, new NodeCall.DrainNode("a", true))).isEqualTo(3);
        assertThat(levelOf(Operation.REMOVE_NODE, new NodeCall.RemoveNode("a"))).isEqualTo(4);
        assertThat(levelOf(Operation.LIST_EVENTS, new ControlCall.ListEvents())).isEqualTo(4);
        assertThat(levelOf(Operation.REPLACE_NODE, new NodeCall.ReplaceNode("a"))).isEqualTo(5);
        assertThat(
                        List.of(
                                levelOf(Operation.LIST_JOBS, new JobCall.ListJobs()),
                                levelOf(Operation.CANCEL_JOB, new JobCall.CancelJob(1)),
                                levelOf(
                                        Operation.RESTORE_ARCHIVED_TABLE,
                                        new JobCall.RestoreArchivedTable(
                                                Optional.empty(), "old", "new", 1.5)),
                                levelOf(
                                        Operation.DESCRIBE_HEAT,
                                        new GroupCall.DescribeHeat("", "", 1)),
                                levelOf(
                                        Operation.DESCRIBE_ARCHIVE,
                                        new ArchiveCall.DescribeArchive(true)),
                                levelOf(Operation.LIST_ALARMS, new MonitorCall.ListAlarms())))
                .containsOnly(9);
    }

    @Test
    void oneTablesPartitionsAreAskedForOnceAllNodesKnowThat() {
        hasQuorum = false;
        var call =
                new GroupCall.ListPartitions(
                        Optional.of("7"), Optional.empty(), Optional.of("songs"));
        run(new OperatorRequest(Operation.LIST_PARTITIONS, call));
        assertThat(requests).containsOnly(new AdminRequest.ListPartitionsOf("", "songs", 7));

        requests.clear();
        featureLevel = FeatureLevel.PARTITIONS_OF_TABLE - 1;
        run(new OperatorRequest(Operation.LIST_PARTITIONS, call));
        assertThat(requests).containsOnly(new AdminRequest.ListPartitions(7));
    }

    private int levelOf(Operation operation, OperatorCall<?> call) {
        requests.clear();
        run(new OperatorRequest(operation, call));
        return Compatibility.levelOf(new AdminCall(1, requests.getFirst()));
    }

    private List<GroupCall.Group> groups() {
        return answerTo(
                        Operation.LIST_GROUPS,
                        new GroupCall.ListGroups(Optional.empty()),
                        GroupCall.Groups.class)
                .groups();
    }

    private Object run(ApiRequest request) {
        List<Object> ends = new ArrayList<>();
        router.start(
                new PlainRequester() {
                    @Override
                    public void answer(ApiResponse response) {
                        ends.add(response);
                    }

                    @Override
                    public void fail(ApiError error) {
                        ends.add(error);
                    }
                },
                request,
                new Caller("1", "key", "us-east-1"),
                nowNanos,
                0);
        for (int ticks = 0; ticks < 1_000 && ends.isEmpty(); ticks++) {
            router.flush();
            for (Envelope next = sent.poll(); next != null; next = sent.poll()) {
                deliver(next);
            }
            nowNanos += TICK_NANOS;
            router.tick(nowNanos, 0);
        }
        assertThat(ends).hasSize(1);
        return ends.getFirst();
    }

    private void deliver(Envelope question) {
        if (question.message() instanceof AdminCall(long callId, var request)) {
            answer(Character.toString((int) question.to().node().low()), request)
                    .ifPresent(response ->
                            router.receive(
                                    new Envelope(
                                            question.to(),
                                            question.from(),
                                            new AdminAnswer(callId, response)),
                                    nowNanos));
        }
    }

    /** The leader, then the state and the lag of each member. */
    private String group() {
        GroupCall.Group group = groups().getFirst();
        return group.leader()
                + ":"
                + group.members().stream()
                        .map(member ->
                                " " + member.state().orElseThrow() + " " + member.missingEntries())
                        .collect(Collectors.joining(","));
    }

    private List<String> nodes(boolean withoutControlPlane) {
        return answerTo(
                        Operation.LIST_NODES,
                        new NodeCall.ListNodes(withoutControlPlane),
                        NodeCall.Nodes.class)
                .nodes()
                .stream()
                .map(node -> node.name() + " " + node.state() + " leads " + node.leads())
                .toList();
    }

    @Test
    void aHealthyGroupIsListedWithoutAPause() {
        assertThat(group()).isEqualTo("a: OK 0, OK 0, OK 0");
        assertThat(nowNanos).isLessThan(10 * TICK_NANOS);
    }

    @Test
    void aMemberThatDoesNotAnswerIsDownAndNotWithoutLag() {
        says("c");
        assertThat(group()).isEqualTo("a: OK 0, OK 0, AWAY 1");
    }

    @Test
    void aGroupOfTheCanariesIsListedOnlyWhileItIsFlawed() {
        table = CanaryAccount.TABLE_IN_LISTS;
        assertThat(groups()).isEmpty();
        says("c", follows(Content.INCOMPLETE, BALLOT));
        assertThat(group()).isEqualTo("a: OK 0, OK 0, INCOMPLETE 1");
    }

    @Test
    void aMemberWithoutItsReplicaLacksTheWholeLog() {
        says("c", new AdminResponse.Replicas(List.of()));
        assertThat(group()).isEqualTo("a: OK 0, OK 0, MISSING 40");
    }

    @Test
    void aMembersOwnWordOnItsItemsCounts() {
        says("b", follows(Content.DAMAGED, BALLOT));
        says("c", follows(Content.INCOMPLETE, BALLOT));
        assertThat(group()).isEqualTo("a: OK 0, DAMAGED 0, INCOMPLETE 1");
        says("a", leads(40, 0, Member.Role.LOG));
        says("b", follows(Content.STOPPED, BALLOT));
        assertThat(group()).isEqualTo("a: OK 0, STOPPED 1, OK 0");
    }

    @Test
    void aRememberedLeaderThatHasNoLeaseOrIsDownLeadsNothing() {
        says("a", follows(Content.INTACT, BALLOT));
        assertThat(group()).isEqualTo(": OK 0, OK 0, OK 0");
        says("a");
        assertThat(group()).isEqualTo(": AWAY 1, OK 0, OK 0");
    }

    @Test
    void aChangeOfLeaderOnItsWayIsWaitedFor() {
        says("a", follows(Content.INTACT, Ballot.NONE), leads(40, 0));
        assertThat(group()).isEqualTo("a: OK 0, OK 0, OK 0");
    }

    @Test
    void aMemberKeepsUpIfItGetsWhatWasCommittedBeforeTheRequest() {
        says("a", leads(40, 3), leads(100, 60));
        assertThat(group()).isEqualTo("a: OK 0, OK 0, OK 60");
        says("a", leads(40, 3), leads(100, 61));
        assertThat(group()).isEqualTo("a: OK 0, OK 0, BEHIND 61");
    }

    @Test
    void aRestartedMemberIsBehindUntilItFollowsTheLeader() {
        says("c", follows(Content.INTACT, Ballot.NONE));
        assertThat(group()).isEqualTo("a: OK 0, OK 0, BEHIND 1");
    }

    @Test
    void nothingIsClaimedOfANodeBelowTheLevelOrOfTheGroupsThatItLeads() {
        AdminResponse ofOlder = Compatibility.answerOfOlder(new AdminRequest.CountReplicas());
        says("c", ofOlder);
        assertThat(group()).isEqualTo("a: OK 0, OK 0, UNKNOWN 0");
        allAreHealthy();
        says("a", ofOlder);
        assertThat(group()).isEqualTo("a: UNKNOWN 0, UNKNOWN 0, UNKNOWN 0");
        says("c", follows(Content.INTACT, Ballot.NONE));
        assertThat(group()).isEqualTo("a: UNKNOWN 0, UNKNOWN 0, BEHIND 1");
        reportedLag = 2;
        assertThat(group()).isEqualTo("a: UNKNOWN 2, UNKNOWN 2, BEHIND 2");
    }

    @Test
    void aQuestionAboutOneNodeGoesToNoOther() {
        says("c", new AdminResponse.Diagnostics("c", "its versions", "", Optional.empty()));
        var ofC = new MonitorCall.DescribeDiagnostics("c");
        assertThat(
                        answerTo(Operation.DESCRIBE_DIAGNOSTICS, ofC, MonitorCall.Diagnostics.class)
                                .versions())
                .contains("its versions");
        says("a");
        var ofA = new MonitorCall.DescribeNodeMetrics("a", 900);
        assertThat(
                        answerTo(
                                        Operation.DESCRIBE_NODE_METRICS,
                                        ofA,
                                        MonitorCall.NodeMetrics.class)
                                .asked())
                .isEqualTo(new MonitorCall.AskedNode("a", "NO_ANSWER"));
        assertThat(asked).containsExactly("c", "a");

        says("b", new AdminResponse.NodeMetrics(Optional.empty(), List.of()));
        var ofNone = new MonitorCall.DescribeNodeMetrics("x", 900);
        assertThat(run(new OperatorRequest(Operation.DESCRIBE_NODE_METRICS, ofNone)))
                .isEqualTo(new ApiError.Validation("No node is called 'x'"));
    }

    @Test
    void nodesCountTheirOwnLeadershipsAndAreListedWithoutAQuorum() {
        says("a");
        says("b", new AdminResponse.ReplicaCounts(5, 5, 0, 0));
        says("c", new AdminResponse.ReplicaCounts(5, 5, 0, 4));
        assertThat(nodes(false))
                .containsExactly("a AWAY leads 0", "b ACTIVE leads 0", "c ACTIVE leads 4");
        hasQuorum = false;
        says("c");
        Object error =
                run(new OperatorRequest(Operation.LIST_NODES, new NodeCall.ListNodes(false)));
        assertThat(error).isEqualTo(RouterErrors.NO_CONTROL_PLANE);
        assertThat(ErrorReasons.of((ApiError) error)).isEqualTo(ErrorReason.NO_QUORUM);
        assertThat(nodes(true))
                .containsExactly("b ACTIVE leads 0", "a AWAY leads 0", "c AWAY leads 0");
    }
}
