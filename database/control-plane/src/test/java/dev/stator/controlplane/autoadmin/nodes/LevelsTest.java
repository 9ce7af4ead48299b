package dev.stator.controlplane.autoadmin.nodes;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.model.admin.ControlCall.ListEvents;
import dev.stator.model.admin.ControlCall.ListRemarks;
import dev.stator.model.admin.NodeCall.DrainNode;
import dev.stator.model.admin.NodeCall.RemoveNode;
import dev.stator.model.admin.NodeCall.ReplaceNode;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.RolloutTable;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.AddNode;
import dev.stator.protocol.admin.AdminRequest.CreateTable;
import dev.stator.protocol.admin.AdminRequest.DeleteTable;
import dev.stator.protocol.admin.AdminRequest.ForwardedRead;
import dev.stator.protocol.admin.AdminRequest.ForwardedWrite;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MembershipMessage.ChangeMembers;
import dev.stator.protocol.messages.MembershipMessage.NotifyRemoved;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.messages.SplitMessage.FindingsReported;
import dev.stator.protocol.messages.SplitMessage.SplitPartition;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What auto-admin does in a cluster of four nodes that stays at a feature level. */
class LevelsTest {
    private static final NodeId NODE_D = new NodeId(0xD, 4);

    private final SmallWorld world = new SmallWorld(1);

    static IntStream levels() {
        return IntStream.rangeClosed(FeatureLevel.FIRST, FeatureLevel.HIGHEST);
    }

    private void begin(int level) {
        world.offeredLevel = level;
        world.initialNodes = new ArrayList<>(SampleTables.NODES);
        world.initialNodes.add(new ClusterNode(NODE_D, "a", "delta", "", false));
        for (NodeId node : world.up()) {
            world.crash(node);
            world.restart(node);
        }
        world.start(NODE_D);
        world.lead(NODE_B);
        world.run(500);
    }

    private boolean isTooEarly(AdminRequest request) {
        return world.ask(request).toString().contains("before all nodes of the cluster run");
    }

    private List<Message> said() {
        return world.transmitted.stream()
                .filter(sent -> sent.from().role() == Address.Role.ADMIN)
                .map(Envelope::message)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("levels")
    void nodesAreChangedFromTheLevelOnThatKnowsHow(int level) {
        begin(level);
        ClusterNode fifth = new ClusterNode(new NodeId(0xE, 5), "b");
        world.start(fifth.node());

        assertThat(isTooEarly(new ForwardedWrite(new DrainNode("delta", true))))
                .isEqualTo(level < 3);
        assertThat(isTooEarly(new AddNode(fifth))).isEqualTo(level < 4);
        assertThat(isTooEarly(new ForwardedWrite(new RemoveNode("delta")))).isEqualTo(level < 4);
        assertThat(isTooEarly(new AddNode(fifth.inRack("r1")))).isEqualTo(level < 5);
        assertThat(isTooEarly(new AddNode(fifth.withClientUrl("http://a:1"))))
                .isEqualTo(level < 11);
        assertThat(isTooEarly(new ForwardedWrite(new ReplaceNode("delta")))).isEqualTo(level < 5);
    }

    @ParameterizedTest
    @MethodSource("levels")
    void nothingIsSaidThatTheNodesDoNotKnow(int level) {
        begin(level);
        world.ask(new CreateTable(wanted("orders")));
        world.ask(new CreateTable(wanted("gone")));
        world.ask(new DeleteTable(ACCOUNT, "gone"));
        GroupId first = world.host(NODE_B).held.firstKey();
        Optional<PlacementKey> key = Optional.of(PlacementKey.atHash(1L << 60));
        SplitFinding large = new SplitFinding(first, 0, 0, SplitVerdict.SPLIT_FOR_SIZE, key);
        world.transmit(
                new Envelope(
                        Address.storage(NODE_B),
                        Address.admin(NODE_B),
                        new FindingsReported(List.of(large))));
        world.run(1_000);
        world.host(NODE_D)
                .held
                .putAll(
                        world.host(NODE_A)
                                .held); // The fourth node is not a member of these groups.
        world.run(1_000);
        world.crash(NODE_A);
        world.run(50_000);

        assertThat(said()).allMatch(message -> Compatibility.levelOf(message) <= level);
        assertThat(said().stream().anyMatch(NotifyRemoved.class::isInstance)).isEqualTo(level >= 3);
        assertThat(said().stream().anyMatch(LevelsTest::namesLogReplica)).isEqualTo(level >= 4);
        assertThat(said().stream().anyMatch(SplitPartition.class::isInstance))
                .isEqualTo(level >= 6);
    }

    private static boolean namesLogReplica(Message message) {
        return message instanceof ChangeMembers change
                && change.members().stream().anyMatch(each -> each.role() != Member.Role.STORAGE);
    }

    @Test
    void eventsAreStoredOnlyOnceTheLevelHasThem() {
        begin(FeatureLevel.FIRST);
        world.ask(new AdminRequest.RecordEvent("an outage"));
        world.run(3_000);
        assertThat(world.ask(new ForwardedRead(new ListEvents())).toString())
                .doesNotContain("an outage");

        world.offeredLevel = FeatureLevel.HIGHEST;
        world.run(3_000);
        assertThat(world.ask(new ForwardedRead(new ListEvents())).toString()).contains("an outage");
    }

    /** Otherwise a node of the previous version could still join or restart. */
    @Test
    void aLevelIsInForceOnlyOnceTheSystemGroupHasIt() {
        begin(4);
        world.isLost = sent -> sent.message() instanceof PartitionCall;
        world.offeredLevel = 5;
        world.run(3_000);
        assertThat(world.levelInForce).isEqualTo(4);
        assertThat(said()).allMatch(message -> Compatibility.levelOf(message) <= 4);

        world.isLost = _ -> false;
        world.run(10_000);
        assertThat(world.levelInForce).isEqualTo(5);
    }

    @Test
    void theLevelRisesWhileOtherChangesKeepWaiting() {
        begin(4);
        world.faults = new SmallWorld.Faults(0, 0, 0, 20);
        for (int i = 0; i < 200; i++) {
            world.offeredLevel = i < 20 ? 4 : 5;
            world.begin(new AdminRequest.CreateTable(SampleTables.wanted("busy-" + i)));
        }

        assertThat(world.levelInForce).isEqualTo(5);
    }

    @Test
    void theNextAutoAdminKeepsTheLevelAndRaisesItFurther() {
        begin(4);
        world.offeredLevel = 2;
        world.levelInForce = 0;
        world.lead(NODE_C);
        world.run(500);
        assertThat(world.levelInForce).isEqualTo(4);

        world.offeredLevel = 6;
        world.run(500);
        assertThat(world.levelInForce).isEqualTo(6);
    }

    @Test
    void theTableOfARolloutHoldsTheLevelUnderEveryAutoAdminUntilItIsDeleted() {
        begin(10);
        world.ask(new CreateTable(wanted(RolloutTable.NAME)));
        world.offeredLevel = 11;
        world.run(3_000);
        world.lead(NODE_C);
        world.run(3_000);
        assertThat(world.levelInForce).isEqualTo(10);
        assertThat(remarks()).contains("from feature level 10 to 11 is not finished");

        world.ask(new DeleteTable(ACCOUNT, RolloutTable.NAME));
        world.run(10_000);

        assertThat(world.levelInForce).isEqualTo(11);
        assertThat(remarks()).doesNotContain("not finished");
    }

    private String remarks() {
        return world.ask(new ForwardedRead(new ListRemarks())).toString();
    }
}
