package dev.stator.controlplane.autoadmin.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.reports.FreeCapacity;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.replication.Member;
import dev.stator.replication.Member.Role;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which node succeeds which member of a group, one decision after the other. */
class SuccessorSelectorTest {
    private static final NodeId A = new NodeId(0, 1);
    private static final NodeId B = new NodeId(0, 2);
    private static final NodeId C1 = new NodeId(0, 3);
    private static final NodeId C2 = new NodeId(0, 4);
    private static final NodeId C3 = new NodeId(0, 5);
    private static final NodeId B2 = new NodeId(0, 8);
    private static final NodeId LOGS = new NodeId(0, 6);
    private static final NodeId ROUTER = new NodeId(0, 7);
    private static final List<ClusterNode> NODES =
            List.of(
                    new ClusterNode(A, "a"),
                    new ClusterNode(B, "b"),
                    new ClusterNode(B2, "b"),
                    new ClusterNode(C1, "c"),
                    new ClusterNode(C2, "c"),
                    new ClusterNode(C3, "c"));
    private static final List<ClusterNode> SPECIALIZED =
            List.of(
                    new ClusterNode(A, "a").as(NodeRoles.of(NodeRole.STORAGE)),
                    new ClusterNode(B, "b").as(NodeRoles.of(NodeRole.STORAGE)),
                    new ClusterNode(ROUTER, "c").as(NodeRoles.of(NodeRole.ROUTER, NodeRole.MEMDS)),
                    new ClusterNode(C1, "c").as(NodeRoles.of(NodeRole.STORAGE)),
                    new ClusterNode(C2, "c").as(NodeRoles.of(NodeRole.STORAGE)),
                    new ClusterNode(LOGS, "c").as(NodeRoles.of(NodeRole.LOG)));

    private List<ClusterNode> nodes = NODES;
    private final Map<NodeId, NodeUsage> usages = new HashMap<>();
    private final Set<NodeId> down = new HashSet<>();
    private final Set<NodeId> downForLong = new HashSet<>();
    private final Set<NodeId> slow = new HashSet<>();
    private final Set<NodeId> slowForLong = new HashSet<>();
    private List<Member> present = List.of(storing(A), storing(B), storing(C1));

    private static Member storing(NodeId node) {
        return new Member(node, Role.STORAGE);
    }

    private List<Member> next() {
        SuccessorSelector.NodeStates known =
                new SuccessorSelector.NodeStates() {
                    @Override
                    public List<ClusterNode> all() {
                        return nodes;
                    }

                    @Override
                    public boolean isDown(NodeId node) {
                        return down.contains(node) || isDeadOrDrained(node);
                    }

                    @Override
                    public boolean isDeadOrDrained(NodeId node) {
                        return downForLong.contains(node);
                    }

                    @Override
                    public boolean needsFailover(NodeId node) {
                        return isDown(node) || slowForLong.contains(node);
                    }

                    @Override
                    public boolean mayHost(NodeId node) {
                        return !needsFailover(node);
                    }

                    @Override
                    public boolean isSlow(NodeId node) {
                        return slow.contains(node);
                    }
                };
        present =
                new SuccessorSelector(
                                known, true, new ReplicaCounts(), new FreeCapacity(usages, true))
                        .next(present)
                        .map(SuccessorSelector.MemberChange::members)
                        .orElse(present);
        return present;
    }

    private static List<Member> awaiting(NodeId absent, NodeId logReplica) {
        return List.of(
                storing(A),
                storing(B),
                new Member(logReplica, Role.LOG),
                new Member(absent, Role.ABSENT));
    }

    @Test
    void aLogReplicaVotesUntilTheMemberIsBack() {
        List<Member> first = present;
        down.add(C1);
        assertThat(next()).isEqualTo(awaiting(C1, C2));
        assertThat(next()).as("nothing new").isEqualTo(awaiting(C1, C2));
        down.clear();
        assertThat(next()).isEqualTo(first);
    }

    @Test
    void aSlowMemberGetsItsVoteBackOnlyFromALogReplicaThatIsNoBetter() {
        List<Member> first = present;
        present = awaiting(C1, C2);
        slow.add(C1);
        assertThat(next()).isEqualTo(awaiting(C1, C2));
        slow.add(C2);
        assertThat(next()).isEqualTo(first);
    }

    @Test
    void aSlowMemberGetsItsVoteBackWhenAnotherFails() {
        List<Member> first = present;
        present = awaiting(C1, C2);
        slow.add(C1);
        down.add(A);
        assertThat(next()).isEqualTo(first);
    }

    @Test
    void twoSlowMembersAreNeverBothWithoutAVote() {
        List<Member> first = present;
        present = awaiting(C1, C2);
        slow.addAll(List.of(B, C1));
        slowForLong.add(B);
        assertThat(next()).isEqualTo(first);
        assertThat(next())
                .containsExactly(
                        storing(A),
                        new Member(B2, Role.LOG),
                        storing(C1),
                        new Member(B, Role.ABSENT));
    }

    @Test
    void theLogReplicaGetsTheItemsWhereTheMemberStaysDown() {
        down.add(C1);
        next();
        downForLong.add(C1);
        assertThat(next()).containsExactly(storing(A), storing(B), storing(C2));
    }

    @Test
    void theLogReplicaIsInAnotherRackWhereThatHasCapacity() {
        nodes =
                NODES.stream()
                        .map(node -> node.inRack(node.node().equals(C3) ? "r2" : "r1"))
                        .toList();
        List<Member> first = present;
        down.add(C1);
        usages.put(C3, new NodeUsage(50, 100, 100));
        assertThat(next()).isEqualTo(awaiting(C1, C3));

        present = first;
        usages.put(C3, new NodeUsage(14, 100, 0));
        assertThat(next()).isEqualTo(awaiting(C1, C2));
    }

    @Test
    void aBusyNodeIsTheLastChoiceForALogReplica() {
        down.add(C1);
        usages.put(C2, new NodeUsage(50, 100, FreeCapacity.BUSY_PERCENT));
        assertThat(next()).isEqualTo(awaiting(C1, C3));
    }

    @Test
    void theItemsGoElsewhereWhereTheLogReplicaIsNearlyFull() {
        down.add(C1);
        next();
        downForLong.add(C1);
        usages.put(C2, new NodeUsage(14, 100, 0));
        assertThat(next()).containsExactly(storing(A), storing(B), storing(C3));
    }

    /** Else its groups would have two members until it is their turn to be copied. */
    @Test
    void aNodeThatIsDeclaredDeadAtOnceHasALogReplicaFirst() {
        downForLong.add(C1);
        assertThat(next()).isEqualTo(awaiting(C1, C2));
        assertThat(next()).containsExactly(storing(A), storing(B), storing(C2));
    }

    @Test
    void aLogReplicaThatIsDownIsExchanged() {
        down.add(C1);
        next();
        down.add(C2);
        assertThat(next()).isEqualTo(awaiting(C1, C3));
    }

    /** Otherwise the group would wait forever for a node that may never return. */
    @Test
    void aNodeThatIsDownGetsNoItems() {
        present = new ArrayList<>(awaiting(C1, C2));
        downForLong.addAll(List.of(C1, C2));
        assertThat(next()).isEqualTo(awaiting(C1, C3));
        assertThat(next()).containsExactly(storing(A), storing(B), storing(C3));
    }

    /** Else every new write is on two disks only, and one more failure stops the group. */
    @Test
    void aSecondMemberThatGoesDownHasALogReplicaToo() {
        down.add(C1);
        next();
        down.add(B);
        List<Member> twoAwaited =
                List.of(
                        storing(A),
                        new Member(B2, Role.LOG),
                        new Member(C2, Role.LOG),
                        new Member(C1, Role.ABSENT),
                        new Member(B, Role.ABSENT));
        assertThat(next()).isEqualTo(twoAwaited);

        down.remove(B);
        assertThat(next()).as("its own stand-in goes").isEqualTo(awaiting(C1, C2));
        down.remove(C1);
        assertThat(next()).containsExactly(storing(A), storing(B), storing(C1));
    }

    /** The change would be made when it returns, and nobody could lead afterwards. */
    @Test
    void theLastStorageMemberGetsNoLogReplica() {
        nodes = Stream.concat(NODES.stream(), Stream.of(new ClusterNode(LOGS, "a"))).toList();
        down.addAll(List.of(B, C1));
        next();
        next();
        down.add(A);
        assertThat(next()).contains(storing(A));
    }

    /** That one node's failure would lose the items, and no other member could lead. */
    @Test
    void aLogReplicaGetsTheItemsAtOnceWhereOneNodeHasThem() {
        down.addAll(List.of(B, C1));
        next();
        next();
        assertThat(next())
                .containsExactly(
                        storing(A),
                        storing(B2),
                        new Member(C2, Role.LOG),
                        new Member(C1, Role.ABSENT));
        assertThat(next()).as("two nodes have them").contains(new Member(C1, Role.ABSENT));
    }

    /** No node can host a log replica for the second member that is down. */
    @Test
    void aLogReplicaGetsTheItemsWhereTheOtherStoreIsDownAndHasNoLogReplica() {
        down.add(C1);
        next();
        down.add(A);
        assertThat(next()).containsExactly(storing(A), storing(B), storing(C2));
    }

    @Test
    void logReplicasGoToNodesForLogsAndItemsToOthers() {
        nodes = SPECIALIZED;
        down.add(C1);
        assertThat(next()).isEqualTo(awaiting(C1, LOGS));
        downForLong.add(C1);
        assertThat(next()).containsExactly(storing(A), storing(B), storing(C2));
    }

    @Test
    void aNodeForLogsKeepsTheLogReplicaWhileNoOtherNodeCan() {
        nodes = SPECIALIZED;
        down.add(C1);
        downForLong.addAll(List.of(C1, C2));
        assertThat(next()).isEqualTo(awaiting(C1, LOGS));
        assertThat(next()).as("nothing new").isEqualTo(awaiting(C1, LOGS));
        downForLong.remove(C2);
        assertThat(next()).containsExactly(storing(A), storing(B), storing(C2));
    }

    @Test
    void aNodeThatStoresNothingGetsNoReplica() {
        nodes = SPECIALIZED;
        downForLong.addAll(List.of(C1, C2, LOGS));
        assertThat(next()).containsExactly(storing(A), storing(B), storing(C1));
    }

    private static List<Member> withTwoVoters() {
        return List.of(storing(A), storing(B), new Member(C1, Role.ABSENT));
    }

    @Test
    void aMemberThatHasLostItsVoteToNobodyGetsItBack() {
        present = withTwoVoters();

        assertThat(next()).containsExactly(storing(A), storing(B), storing(C1));
    }

    @Test
    void aMemberThatHasLostItsVoteToNobodyIsAwaitedUntilAnotherNodeCanTakeIt() {
        present = withTwoVoters();
        downForLong.add(C1);
        down.addAll(List.of(C2, C3));
        assertThat(next()).isEqualTo(withTwoVoters());

        down.remove(C3);
        assertThat(next()).isEqualTo(awaiting(C1, C3));
        assertThat(next()).containsExactly(storing(A), storing(B), storing(C3));
    }

    @Test
    void theLogReplicaOfAnotherZoneDoesNotMakeUpForALackingVote() {
        Member logReplica = new Member(B2, Role.LOG);
        Member awaited = new Member(B, Role.ABSENT);
        present = List.of(storing(A), logReplica, awaited, new Member(C1, Role.ABSENT));
        down.add(B);

        assertThat(next()).containsExactly(storing(A), logReplica, awaited, storing(C1));
    }

    @Test
    void aGroupOfTwoGetsAThirdMember() {
        present = List.of(storing(A), storing(B));

        assertThat(next()).containsExactly(storing(A), storing(B), storing(C1));
    }

    @Test
    void aLogReplicaComesBeforeAMemberThatIsBack() {
        present = awaiting(C1, C2);
        down.add(B);

        assertThat(next()).contains(new Member(B2, Role.LOG), new Member(C2, Role.LOG));
    }
}
