package dev.stator.controlplane.autoadmin.placement;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.protocol.tables.SampleTables.route;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.controlplane.autoadmin.records.EventList;
import dev.stator.controlplane.memds.MemDs;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.admin.ControlCall.ListEvents;
import dev.stator.model.admin.ControlCall.ListedEvent;
import dev.stator.model.admin.NodeCall.DrainNode;
import dev.stator.model.admin.NodeCall.RemoveNode;
import dev.stator.model.admin.NodeCall.ReplaceNode;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.AddNode;
import dev.stator.protocol.admin.AdminRequest.CreateTable;
import dev.stator.protocol.admin.AdminRequest.DeleteTable;
import dev.stator.protocol.admin.AdminRequest.ForwardedRead;
import dev.stator.protocol.admin.AdminRequest.ForwardedWrite;
import dev.stator.protocol.admin.AdminRequest.ListGroups;
import dev.stator.protocol.admin.AdminRequest.ListNodes;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MembershipMessage.ChangeMembers;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Message.DropReplica;
import dev.stator.protocol.messages.MetadataMessage.AskUsage;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.UsageReported;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.protocol.nodes.Slowness;
import dev.stator.protocol.partitions.Members;
import dev.stator.protocol.throttling.ThrottlingChange;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas move between the two nodes of zone a; the auto-admin of zone b leads. */
class ReplicaMoverTest {
    private static final NodeId NODE_D = new NodeId(0xD, 4);
    private static final ClusterNode DELTA = new ClusterNode(NODE_D, "a", "delta", "", false);
    private static final String ALPHA = NODE_A.toString();
    private static final int GROUPS = 12;

    private final SmallWorld world = new SmallWorld(1);

    private void begin() {
        world.lead(NODE_B);
        world.run(500);
        for (int i = 0; i < GROUPS / 3; i++) {
            world.ask(new CreateTable(wanted("table-" + i)));
        }
        assertThat(replicasOn(NODE_A)).isEqualTo(GROUPS);
        world.start(NODE_D);
    }

    private void join() {
        assertThat(world.ask(new AddNode(DELTA))).isInstanceOf(AdminResponse.NodeAdded.class);
    }

    private int replicasOn(NodeId node) {
        return world.host(node).held.size();
    }

    private void setFreePercent(NodeId node, int percent) {
        world.host(node).usage = new NodeUsage(percent, 100, 0);
    }

    private List<Message> sent(Class<? extends Message> kind) {
        return world.transmitted.stream().map(Envelope::message).filter(kind::isInstance).toList();
    }

    private String events() {
        return world.ask(new ForwardedRead(new ListEvents())).toString();
    }

    private String replacement(String name) {
        return world.ask(new ForwardedWrite(new ReplaceNode(name))).toString();
    }

    @Test
    void aNewNodeGetsItsShareAndThenAllRests() {
        begin();
        join();
        world.run(10_000);
        assertThat(replicasOn(NODE_D)).isEqualTo(GROUPS / 2);
        assertThat(events())
                .contains(
                        "6 partitions: the replica on node '%s' moves to node 'delta', which has fewer (partitions "
                                .formatted(ALPHA));

        world.transmitted.clear();
        world.run(10_000);
        assertThat(sent(ChangeMembers.class)).isEmpty();
    }

    @Test
    void fewGroupsMoveAtATime() {
        begin();
        world.changesMembers = false;
        join();
        world.run(10_000);
        assertThat(Set.copyOf(sent(ChangeMembers.class))).hasSize(ReplicaMover.MOVES_MAX);
    }

    @Test
    void aLargerClusterCopiesMoreAtATime() {
        begin();
        world.changesMembers = false;
        join();
        world.ask(new ForwardedWrite(new DrainNode(ALPHA, true)));
        for (int i = 0; i < 17; i++) {
            NodeId node = new NodeId(0x10 + i, 0);
            world.start(node);
            world.ask(new AddNode(new ClusterNode(node, "b", "more" + i, "", false)));
        }
        world.run(3_000);
        world.transmitted.clear();
        world.run(1_000);
        assertThat(Set.copyOf(sent(ChangeMembers.class))).as("of 21 nodes").hasSize(7);
    }

    @Test
    void theRecordsOfAllTablesFollowAtOnce() {
        begin();
        join();
        for (int i = 0; i < 20; i++) {
            world.ask(new CreateTable(wanted("more-" + i)));
        }
        world.run(10_000);
        world.crash(NODE_A);
        replacement(ALPHA);
        world.run(14_000);
        MemDs memDs = world.host(NODE_B).memDs;
        assertThat(memDs.firstHeaders(10))
                .map(table -> memDs.find(table.accountId(), table.name()).orElseThrow())
                .flatMap(TableDescriptor::allPartitions)
                .flatMap(Members::of)
                .noneMatch(member -> member.node().equals(NODE_A));
    }

    @Test
    void aDeletionFollowsAMoveThatItLearnsOfLater() {
        begin();
        Predicate<Envelope> isDropAtOldMembers =
                envelope ->
                        envelope.message() instanceof DropReplica
                                && Set.of(NODE_A, NODE_C).contains(envelope.to().node());
        world.isLost = isDropAtOldMembers.or(envelope -> envelope.message() instanceof PushRoutes);
        join();
        world.ask(new ForwardedWrite(new DrainNode(ALPHA, true)));
        world.run(3_000);
        assertThat(replicasOn(NODE_D)).isPositive();
        for (int i = 0; i < GROUPS / 3; i++) {
            world.ask(new DeleteTable(ACCOUNT, "table-" + i));
        }
        world.run(10_000);
        world.changesMembers = false;

        world.isLost = isDropAtOldMembers;
        world.run(10_000);

        assertThat(world.store.table(ACCOUNT, "table-0")).isEmpty();
    }

    @Test
    void aNearlyFullNodeGetsNeitherOldNorNewGroups() {
        begin();
        setFreePercent(NODE_D, 14);
        join();
        world.run(5_000);
        world.ask(new CreateTable(wanted("later")));
        assertThat(replicasOn(NODE_D)).isZero();
        assertThat(world.ask(new ListNodes()).toString()).contains("freeBytes=14, diskBytes=100");
    }

    @Test
    void nothingMovesByWhatANodeHasReportedLongAgo() {
        begin();
        setFreePercent(NODE_D, 14);
        join();
        world.run(3_000);
        world.isLost =
                envelope ->
                        envelope.message() instanceof UsageReported
                                && envelope.from().node().equals(NODE_D);
        world.run(6_000);
        setFreePercent(
                NODE_A, 14); // By its last report, the other node may take replicas from this one.
        world.run(10_000);
        assertThat(sent(ChangeMembers.class)).isEmpty();

        world.isLost = _ -> false;
        world.run(10_000);
        assertThat(replicasOn(NODE_D)).isEqualTo(GROUPS / 2);
    }

    @Test
    void aMoveToADiskThatFillsUpIsWithdrawn() {
        begin();
        world.changesMembers = false;
        join();
        world.run(3_000);
        assertThat(sent(ChangeMembers.class)).isNotEmpty();

        setFreePercent(NODE_D, 5);
        world.run(3_000);
        world.changesMembers = true;
        world.run(10_000);
        assertThat(replicasOn(NODE_D)).isZero();
        assertThat(events()).contains("4 partitions: no replica is moved");
    }

    @Test
    void anAutoAdminThatMayBeDeposedAsksForNoChange() {
        begin();
        world.changesMembers = false;
        join();
        world.run(3_000);
        world.deposeSilently(NODE_C);
        world.run(3_000);
        world.transmitted.clear();
        world.run(5_000);
        assertThat(
                        world.transmitted.stream()
                                .filter(envelope -> envelope.message() instanceof ChangeMembers)
                                .map(envelope -> envelope.from().node()))
                .containsOnly(NODE_C);
    }

    @Test
    void belowTheirLevelUsageAndRacksAreNotSpokenOfAndReplicasMove() {
        world.offeredLevel = FeatureLevel.NODES_JOIN;
        begin();
        assertThat(world.ask(new AddNode(DELTA.inRack("r1"))).toString())
                .contains("Racks cannot be declared");
        assertThat(replacement(ALPHA)).contains("drain the node instead");
        join();
        world.run(10_000);
        assertThat(replicasOn(NODE_D)).isEqualTo(GROUPS / 2);
        assertThat(sent(AskUsage.class)).isEmpty();
    }

    @Test
    void theRackOfANodeOutlastsTheAutoAdmin() {
        begin();
        join();
        world.ask(new AddNode(DELTA.inRack("r1")));
        world.run(500);
        world.lead(NODE_C);
        world.run(500);
        assertThat(world.ask(new ListNodes()).toString()).contains("rack=r1");
        assertThat(events()).contains("node 'delta' is in rack r1");
    }

    @Test
    void aNodeThatHasJustDiedIsReplacedAtOnce() {
        begin();
        join();
        world.run(10_000);
        world.crash(NODE_A);
        world.run(10);

        assertThat(replacement(ALPHA)).contains("isDraining=true");
        world.run(6_000);
        assertThat(replicasOn(NODE_A)).isZero();
        assertThat(replicasOn(NODE_D)).isEqualTo(GROUPS);
        assertThat(replacement(ALPHA)).as("once more").contains("isDraining=true");
        assertThat(events())
                .containsOnlyOnce("is dead, and is replaced")
                .containsPattern("leads in place of node '%s', which is down".formatted(ALPHA));
    }

    @Test
    void eventsAreInTheirOrderAndNameNodesThatHaveLeft() {
        begin();
        join();
        world.transmit(
                new Envelope(
                        Address.storage(NODE_B),
                        Address.admin(NODE_B),
                        new PushRoutes(List.of(route(GroupId.SYSTEM.value(), NODE_B, 1)))));
        world.run(10_000);
        world.ask(new ForwardedWrite(new DrainNode("delta", true)));
        world.run(3_000);
        assertThat(world.ask(new ForwardedWrite(new RemoveNode("delta"))).toString())
                .doesNotContain("delta");
        world.run(10_000);
        assertThat(events())
                .containsSubsequence(
                        "'delta' is drained",
                        "on node 'delta' moves to another one",
                        "'delta' is taken out")
                .contains("in place of node 'delta'");
    }

    @Test
    void anAutoAdminThatIsDrainedLeavesItsReasonsToTheNext() {
        begin();
        join();
        world.lead(NODE_A);
        world.run(500);
        world.transmit(
                new Envelope(
                        Address.storage(NODE_A),
                        Address.admin(NODE_A),
                        new PushRoutes(List.of(route(GroupId.SYSTEM.value(), NODE_A, 2)))));
        world.ask(new ForwardedWrite(new DrainNode(ALPHA, true)));
        world.run(1_500);
        world.lead(NODE_C);
        world.run(500);
        assertThat(events()).contains("moves to another one: it is drained (partitions 1, ");
    }

    @Test
    void onlyADeadNodeWithASuccessorIsReplaced() {
        begin();
        join();
        assertThat(replacement("nobody")).contains("no node 'nobody'");
        assertThat(replacement("delta")).contains("'delta' is alive");

        world.crash(NODE_C);
        assertThat(replacement(NODE_C.toString()))
                .contains("start one with the role storage in zone c");

        world.restart(NODE_C);
        world.crash(NODE_A);
        world.crash(NODE_D);
        world.run(3_000);
        assertThat(replacement("delta")).contains("No node can take the replicas");
        assertThat(world.ask(new ListNodes()).toString()).doesNotContain("isDraining=true");
    }

    @ParameterizedTest
    @ValueSource(ints = {600, 10_000})
    void aNodeIsNotDrainedWhileItsOnlySuccessorIsDead(int deadMillis) {
        begin();
        join();
        world.crash(NODE_D);
        world.run(deadMillis);
        assertThat(world.ask(new ForwardedWrite(new DrainNode(ALPHA, true))).toString())
                .contains("No node that runs can take the replicas", "start 'delta' first");
        assertThat(world.ask(new ListNodes()).toString()).doesNotContain("isDraining=true");

        world.restart(NODE_D);
        world.run(1_000);
        assertThat(world.ask(new ForwardedWrite(new DrainNode(ALPHA, true))).toString())
                .contains("isDraining=true");
    }

    /** The successor may have a replaced disk, which waits for the dead node until then. */
    @Test
    void aDeadNodeIsDrainedWhileItsSuccessorIsDown() {
        begin();
        join();
        world.crash(NODE_A);
        world.crash(NODE_D);
        world.run(3_000);
        assertThat(world.ask(new ForwardedWrite(new DrainNode(ALPHA, true))).toString())
                .contains("isDraining=true");
    }

    @Test
    void itIsSaidOnceThatADrainHasLostItsSuccessor() {
        begin();
        world.changesMembers = false;
        join();
        world.ask(new ForwardedWrite(new DrainNode(ALPHA, true)));
        world.crash(NODE_D);
        world.run(20_000);
        assertThat(events())
                .containsOnlyOnce("no node can take the replicas of node '%s'".formatted(ALPHA));
        assertThat(world.ask(new ForwardedWrite(new RemoveNode(ALPHA))).toString())
                .contains("is not drained yet", "'stator admin events'");
    }

    private Set<Member> wantedMembers() {
        return sent(ChangeMembers.class).stream()
                .flatMap(asked -> ((ChangeMembers) asked).members().stream())
                .collect(Collectors.toSet());
    }

    @Test
    void aNodeThatDiesWhileItIsDrainedGetsLogReplicas() {
        begin();
        world.changesMembers = false;
        join();
        world.ask(new ForwardedWrite(new DrainNode(ALPHA, true)));
        world.run(5_000);
        world.crash(NODE_A);
        world.run(10_000);

        world.transmitted.clear();
        world.run(2_000);
        assertThat(wantedMembers())
                .contains(new Member(NODE_D, Member.Role.LOG))
                .doesNotContain(new Member(NODE_D, Member.Role.STORAGE));
    }

    @Test
    void aMoveKeepsItsNewNodeWhileAnotherMemberIsDrainedAsWell() {
        begin();
        world.changesMembers = false;
        join();
        for (String zone : List.of("a", "b", "c")) {
            NodeId spare = new NodeId(0xE, zone.charAt(0));
            world.start(spare);
            world.ask(new AddNode(new ClusterNode(spare, zone, "spare-" + zone, "", false)));
        }
        world.ask(new ForwardedWrite(new DrainNode(ALPHA, true)));
        world.ask(new ForwardedWrite(new DrainNode(NODE_C.toString(), true)));
        world.run(5_000);

        world.transmitted.clear();
        world.run(10_000);
        assertThat(Set.copyOf(sent(ChangeMembers.class)))
                .isNotEmpty()
                .extracting(asked -> ((ChangeMembers) asked).group())
                .doesNotHaveDuplicates();
    }

    @Test
    void aNodeWithoutReplicasIsNotReplaced() {
        begin();
        world.ask(new AddNode(DELTA.as(NodeRoles.of(NodeRole.ROUTER))));
        assertThat(replacement("delta")).contains("remove it instead");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLackOfANodeForALogReplicaIsReportedOnce(boolean hasGrown) {
        begin();
        if (hasGrown) {
            join();
        }
        world.crash(NODE_C);
        world.run(40_000);
        assertThat(events())
                .containsOnlyOnce("node '%s' is down".formatted(NODE_C))
                .containsOnlyOnce("no free node can replace node '%s'".formatted(NODE_C));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300, 600})
    void aLogReplicaIsAskedForAsSoonAsItIsDue(int laterMillis) {
        begin();
        join();
        world.run(10_000 + laterMillis);
        world.crash(NODE_A);
        world.transmitted.clear();
        for (int i = 0; i < 4_000 && sent(ChangeMembers.class).isEmpty(); i++) {
            world.run(10);
        }
        long askedAtMillis = world.wallMillis();
        ListedEvent down =
                ((ControlCall.Events)
                                ((AdminResponse.Answered)
                                                world.ask(new ForwardedRead(new ListEvents())))
                                        .answer())
                        .events().stream()
                                .filter(event ->
                                        event.event().equals("node '%s' is down".formatted(ALPHA)))
                                .findFirst()
                                .orElseThrow();
        assertThat(askedAtMillis - down.atMillis()).isBetween(30_000L, 30_060L);
    }

    @Test
    void aNewAutoAdminListsAllGroupsOrNone() {
        begin();
        world.lead(NODE_C);
        for (long call = -1; call >= -100; call--) {
            world.transmit(
                    new Envelope(
                            new Address(NODE_C, Address.Role.ROUTER, 0),
                            Address.admin(NODE_C),
                            new AdminCall(call, new ListGroups(0, 100))));
            world.run(1);
        }
        assertThat(world.answers.values())
                .filteredOn(AdminResponse.Groups.class::isInstance)
                .extracting(answer -> ((AdminResponse.Groups) answer).groups().size())
                .containsOnly(GROUPS + 1);
    }

    @Test
    void theOldestEventsGoWhereTheyAreTooMany() {
        List<ListedEvent> many =
                LongStream.range(0, 5_000)
                        .mapToObj(at -> new ListedEvent(at, "x".repeat(96)))
                        .toList();
        assertThat(EventList.NONE.adding(many, 5_000).events())
                .isEqualTo(many.subList(5_000 - 2_048, 5_000));
    }

    private void slowDown(NodeId node) {
        world.slow.put(node, new Slowness(Slowness.Cause.DISK, 10_000, 1_000));
    }

    @Test
    void theReplicasOfANodeThatStaysSlowMoveToASpare() {
        begin();
        join();
        world.run(10_000);
        slowDown(NODE_A);
        world.run(80_000);
        assertThat(replicasOn(NODE_A)).isEqualTo(GROUPS / 2);

        world.run(30_000);
        assertThat(replicasOn(NODE_A)).isZero();
        assertThat(events())
                .contains(
                        "gives up its leaderships, since its disk is slow",
                        "it has been slow for long");
    }

    @Test
    void shortGapsInTheVerdictsDoNotBeginTheWaitAnew() {
        begin();
        join();
        world.run(10_000);
        for (int i = 0; i < 4; i++) {
            slowDown(NODE_A);
            world.run(20_000);
            world.slow.clear();
            world.run(12_000);
        }
        assertThat(replicasOn(NODE_A)).isZero();
        assertThat(events()).doesNotContain("no longer slow");
    }

    @Test
    void aNodeThatHasRecoveredIsNotReplaced() {
        begin();
        join();
        world.run(10_000);
        slowDown(NODE_A);
        world.run(80_000);
        world.slow.clear();
        world.run(60_000);
        assertThat(events()).contains("no longer slow").doesNotContain("slow for long");
        assertThat(replicasOn(NODE_A)).isEqualTo(GROUPS / 2);
    }

    @Test
    void aSlowNodeWithoutASpareKeepsItsReplicas() {
        begin();
        join();
        world.run(10_000);
        slowDown(NODE_C);
        world.transmitted.clear();
        world.run(120_000);

        assertThat(sent(ChangeMembers.class)).isEmpty();
    }

    @Test
    void aSlowNodeWithoutASpareDoesNotHoldUpAnother() {
        begin();
        join();
        world.run(10_000);
        slowDown(NODE_C);
        world.run(5_000);
        slowDown(NODE_A);
        world.run(120_000);

        assertThat(replicasOn(NODE_A)).isZero();
    }

    private void throttle() {
        world.ask(
                new AdminRequest.ChangeThrottling(
                        new ThrottlingChange(
                                Optional.of(ThrottlingMode.PROVISIONED),
                                Optional.empty(),
                                false,
                                List.of())));
    }

    @Test
    void withThrottlingReplicasLeaveANodeThatCannotServeThem() {
        begin();
        join();
        world.host(NODE_A).capacityUnits = 100;
        world.run(10_000);
        assertThat(world.host(NODE_A).provisionedUnits).as("without throttling").isZero();

        throttle();
        world.run(60_000);
        assertThat(world.host(NODE_A).provisionedUnits).isBetween(1L, 100L);
        assertThat(events()).contains("which has capacity that is not provisioned");
        world.transmitted.clear();
        world.run(30_000);
        assertThat(sent(ChangeMembers.class)).isEmpty();
    }

    @Test
    void leadershipsLeaveANodeThatCannotServeTheirReadsAlsoWithoutASpare() {
        begin();
        world.host(NODE_C).capacityUnits = 7_000;
        throttle();
        world.run(20_000);

        assertThat(world.host(NODE_C).provisionedUnits).isEqualTo(6_000 + 3 * 2 * GROUPS);
        assertThat(replicasOn(NODE_C)).isEqualTo(GROUPS);
        world.transmitted.clear();
        world.run(30_000);
        assertThat(sent(ChangeMembers.class)).isEmpty();
    }

    @Test
    void noLeadershipMovesToANodeThatCannotServeItsReads() {
        begin();
        world.host(NODE_A).capacityUnits = 14_000;
        world.host(NODE_B).capacityUnits = 14_000;
        world.host(NODE_C).capacityUnits = 7_000;
        throttle();
        world.transmitted.clear();
        world.run(20_000);

        assertThat(sent(ChangeMembers.class)).isEmpty();
    }

    @Test
    void eachNodeLearnsWhatIsProvisionedOnIt() {
        begin();
        throttle();
        world.run(3_000);

        // A third of four tables' 9,000 read units, and three times each partition's 2 write units.
        assertThat(world.host(NODE_C).provisionedUnits).isEqualTo(12_000 + 3 * 2 * GROUPS);
    }

    @Test
    void aSlowNodeGetsNoReplicasForBalance() {
        begin();
        slowDown(NODE_D);
        join();
        world.run(10_000);

        assertThat(replicasOn(NODE_D)).isZero();
    }
}
