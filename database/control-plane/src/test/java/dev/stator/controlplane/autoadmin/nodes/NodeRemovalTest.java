package dev.stator.controlplane.autoadmin.nodes;

import static dev.stator.protocol.tables.SampleTables.MEMBERS;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.model.admin.NodeCall.DrainNode;
import dev.stator.model.admin.NodeCall.RemoveNode;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.admin.AdminRequest.AddNode;
import dev.stator.protocol.admin.AdminRequest.CreateTable;
import dev.stator.protocol.admin.AdminRequest.DeleteTable;
import dev.stator.protocol.admin.AdminRequest.ForwardedWrite;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.StreamRepairMessage.NeedReported;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fourth node is drained, and is to leave the cluster. */
class NodeRemovalTest {
    private static final NodeId NODE_D = new NodeId(0xD, 4);
    private static final ClusterNode DELTA = new ClusterNode(NODE_D, "a", "delta", "", false);

    private final SmallWorld world = new SmallWorld(1);

    @BeforeEach
    void aFourthNodeIsDrained() {
        world.start(NODE_D);
        world.lead(NODE_A);
        world.run(500);
        assertThat(world.ask(new AddNode(DELTA))).isInstanceOf(AdminResponse.NodeAdded.class);
        assertThat(world.ask(new ForwardedWrite(new DrainNode("delta", true))))
                .isInstanceOf(AdminResponse.Nodes.class);
        world.transmit(
                new Envelope(
                        Address.storage(NODE_A),
                        Address.admin(NODE_A),
                        new PushRoutes(
                                List.of(new GroupRoute(GroupId.SYSTEM, NODE_A, MEMBERS, 1)))));
        world.run(100);
    }

    private void createTableWithStream() {
        TableDescriptor table = wanted("orders");
        TableSettings.Stream stream =
                new TableSettings.Stream(true, StreamViewType.KEYS_ONLY, "2001-01-01T00:00:00.000");
        assertThat(
                        world.ask(
                                new CreateTable(
                                        table.withSettings(table.settings().withStream(stream)))))
                .isInstanceOf(AdminResponse.Table.class);
    }

    private String removal() {
        return world.ask(new ForwardedWrite(new RemoveNode("delta"))).toString();
    }

    @Test
    void itStaysUntilEveryReplicaHasItsStreamRecords() {
        createTableWithStream();
        world.changesKeptUntilMillis = world.wallMillis() + 600_000;
        world.lackRecords = List.of(NODE_B);
        assertThat(removal()).contains("'delta' has stream records that node");
        world.lackRecords = List.of();
        world.isLost =
                envelope ->
                        envelope.message() instanceof NeedReported
                                && envelope.from().node().equals(NODE_B);
        assertThat(removal()).contains("'delta' has stream records that node");
        world.isLost = _ -> false;
        assertThat(removal()).doesNotContain("delta");
    }

    @Test
    void itStaysWhileRecordsOfADeletedTableCanBeReadThere() {
        createTableWithStream();
        world.run(1_000);
        assertThat(world.ask(new DeleteTable(wanted("orders").accountId(), "orders")))
                .isInstanceOf(AdminResponse.Table.class);
        world.run(1_000);
        world.changesKeptUntilMillis = world.wallMillis() + 60_000;
        assertThat(removal()).contains("'delta' has records of streams, which can be read until");

        world.run(60_000);
        assertThat(removal()).doesNotContain("delta");
    }

    @Test
    void itGoesAtOnceWhereNoTableHasHadAStream() {
        world.changesKeptUntilMillis = world.wallMillis() + 60_000;
        assertThat(removal()).doesNotContain("delta");
    }

    @Test
    void itGoesAtOnceWhenItIsDown() {
        createTableWithStream();
        world.changesKeptUntilMillis = world.wallMillis() + 600_000;
        world.crash(NODE_D);
        world.run(60_000);
        assertThat(removal()).doesNotContain("delta");
    }

    private boolean deniesTables() {
        return world.host(NODE_D).memDs.isCurrent(world.nowNanos());
    }

    /** It hears of no table that is created afterwards, and its router may still be asked. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itsMemDsDeniesNoTableOnceItIsRemoved(boolean isReached) {
        world.run(1_000);
        assertThat(deniesTables()).isTrue();
        world.isLost = sent -> !isReached && sent.to().node().equals(NODE_D);

        AdminResponse answer = world.ask(new ForwardedWrite(new RemoveNode("delta")));

        assertThat(answer)
                .isInstanceOf(AdminResponse.Nodes.class)
                .asString()
                .doesNotContain("delta");
        assertThat(deniesTables()).isFalse();
    }

    @Test
    void itsMemDsIsSentTheTablesAgainIfTheRemovalFails() {
        world.ask(new CreateTable(wanted("orders")));
        world.run(1_000);
        world.isLost = this::refuseIfCall;
        long callId = world.begin(new ForwardedWrite(new RemoveNode("delta")));
        world.run(100);
        assertThat(world.host(NODE_D).memDs.tableCount()).isZero();
        assertThat(world.answer(callId)).isInstanceOf(AdminResponse.NotLeader.class);

        world.isLost = _ -> false;
        world.run(1_000);

        assertThat(world.host(NODE_D).memDs.tableCount()).isOne();
    }

    @Test
    void itsMemDsIsNotFedIfItReturnsDuringTheRemoval() {
        world.isLost = sent -> sent.to().node().equals(NODE_D);
        world.run(3_000);
        world.isLost =
                sent ->
                        sent.message() instanceof PartitionCall call
                                && call.request() instanceof PartitionRequest.Write;
        world.begin(new ForwardedWrite(new RemoveNode("delta")));

        world.run(1_500);

        assertThat(deniesTables()).isFalse();
    }

    @Test
    void aRemovalThatAwaitsItsMemDsIsSentOnToTheNextAutoAdmin() {
        world.run(1_000);
        world.isLost = sent -> sent.to().node().equals(NODE_D);
        long callId = world.begin(new ForwardedWrite(new RemoveNode("delta")));
        world.run(500);

        world.lead(NODE_B);

        assertThat(world.answer(callId)).isInstanceOf(AdminResponse.NotLeader.class);
    }

    private boolean refuseIfCall(Envelope sent) {
        if (!(sent.message() instanceof PartitionCall call)) {
            return false;
        }
        PartitionResponse busy = new PartitionResponse.Unavailable("busy");
        world.transmit(
                new Envelope(sent.to(), sent.from(), new PartitionAnswer(call.callId(), busy)));
        return true;
    }

    /** No record names a log replica. */
    @Test
    void itStaysUntilANewAutoAdminHasHeardOfEveryGroup() {
        world.ask(new CreateTable(wanted("orders")));
        world.isLost = _ -> true;
        world.run(10);
        world.crash(NODE_B);
        world.restart(NODE_B);
        PushRoutes system =
                new PushRoutes(List.of(new GroupRoute(GroupId.SYSTEM, NODE_B, MEMBERS, 2)));
        world.isLost = sent -> sent.message() instanceof PushRoutes push && !push.equals(system);
        world.transmit(new Envelope(Address.storage(NODE_B), Address.admin(NODE_B), system));
        world.lead(NODE_B);
        world.run(500);
        assertThat(removal()).contains("have not reported yet");

        world.isLost = _ -> false;
        world.run(500);
        assertThat(removal()).doesNotContain("delta");
    }
}
