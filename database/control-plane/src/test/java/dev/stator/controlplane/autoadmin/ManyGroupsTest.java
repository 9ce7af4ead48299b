package dev.stator.controlplane.autoadmin;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.MEMBERS;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.protocol.tables.SampleTables.route;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.ControlCall;
import dev.stator.model.admin.GroupCall;
import dev.stator.model.admin.NodeCall;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MetadataMessage.PushChunks;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.TablesApplied;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.partitions.PartitionReport;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The control plane with more groups than it takes in one step. */
class ManyGroupsTest {
    private final SmallWorld world = new SmallWorld(1);

    private void begin(int tables) {
        world.store.pageItems = 1_000;
        world.lead(NODE_B);
        world.run(500);
        for (int i = 0; i < tables; i++) {
            world.ask(
                    NODE_B,
                    new AdminRequest.CreateTable(
                            wanted("table-" + i)
                                    .withSettings(
                                            TableSettings.of(
                                                    TableSettings.Billing.provisioned(
                                                            1, 64_000)))));
        }
        world.run(700);
        assertThat(world.host(NODE_A).memDs.tableCount()).isEqualTo(tables);
        world.transmitted.clear();
    }

    private static boolean isScan(Envelope sent) {
        return sent.message() instanceof Message.PartitionCall call
                && call.request() instanceof PartitionRequest.Range;
    }

    @Test
    void neitherTimeNorAnOrphanHasTheRecordsReadAgain() {
        begin(1);
        GroupId orphan = new GroupId(999);
        world.host(NODE_A)
                .held
                .put(orphan, new ReplicaDescriptor(orphan, 99, KeyRange.ALL, MEMBERS));
        world.run(70_000);

        assertThat(world.host(NODE_A).dropped).containsExactly(orphan);
        assertThat(world.transmitted).noneMatch(ManyGroupsTest::isScan);
    }

    @Test
    void aLongTakeoverTellsPoliciesAndTakesNoNodeForDown() {
        begin(1);
        world.isLost = ManyGroupsTest::isScan;
        world.lead(NODE_C);
        world.run(5_000);
        assertThat(world.ask(new AdminRequest.DescribeAccess(ACCOUNT, "table-0", Optional.empty())))
                .isEqualTo(world.store.tables().getFirst().access());

        long answersAtMillis = world.nowMillis + 2_000;
        world.isLost =
                sent ->
                        sent.message() instanceof TablesApplied
                                && world.nowMillis < answersAtMillis;
        world.run(4_000);
        assertThat(world.ask(new AdminRequest.ForwardedRead(new ControlCall.ListEvents())))
                .isInstanceOf(AdminResponse.Answered.class)
                .asString()
                .doesNotContain("is down");
    }

    @Test
    void aTakeoverSendsEachPartitionOnceAndMemDsNeverLacksATable() {
        begin(33);
        world.lead(NODE_C);
        for (int millis = 0; millis < 150; millis++) {
            world.run(1);
            assertThat(world.host(NODE_A).memDs.tableCount()).isEqualTo(33);
        }

        assertThat(
                        world.transmitted.stream()
                                .filter(sent ->
                                        sent.from().equals(Address.admin(NODE_C))
                                                && sent.to().equals(Address.memDs(NODE_A)))
                                .flatMap(sent -> ((PushChunks) sent.message()).chunks().stream())
                                .mapToInt(chunk -> chunk.partitions().size())
                                .sum())
                .isEqualTo(33 * 64);
    }

    @Test
    void aLostNodesGroupsDoNotWaitForThePeriodicScan() {
        begin(17);
        NodeId spare = new NodeId(0xD, 4);
        world.start(spare);
        world.crash(NODE_A);
        world.ask(new AdminRequest.AddNode(new ClusterNode(spare, "a", "spare", "", false)));
        world.ask(new AdminRequest.ForwardedWrite(new NodeCall.DrainNode(NODE_A.toString(), true)));
        world.run(3_500);

        assertThat(world.host(spare).held.size()).isEqualTo(17 * 64);
        var page =
                (AdminResponse.Groups)
                        world.ask(new AdminRequest.ListGroupsOf("spare", 1_000, 1_000));
        assertThat(page.groups()).hasSize(89);
        assertThat(world.ask(new AdminRequest.ListGroupsOf("nobody", 1, 1_000)))
                .isEqualTo(new AdminResponse.Groups(List.of(), false));
    }

    @Test
    void oneTablesPartitionsAreListedWithoutThePagesBeforeIt() {
        begin(17);
        world.ask(new AdminRequest.CreateTable(inAccount("2", wanted("table-16"))));
        world.run(700);

        assertThat(listed(ACCOUNT, "table-16", 0)).hasSize(64);
        List<PartitionReport> named = listed("", "table-16", 0);
        assertThat(named.subList(64, named.size())).isNotEmpty().isEqualTo(listed("2", "", 0));
        assertThat(listed("", "table-16", named.get(9).group().value()))
                .isEqualTo(named.subList(10, named.size()));
        assertThat(listed("2", "table-15", 0)).isEmpty();
        assertThat(
                        world.ask(
                                new AdminRequest.ListPartitionsOf(
                                        "2", "", named.getFirst().group().value())))
                .isInstanceOf(AdminResponse.Failed.class);
        var heat =
                (AdminResponse.Heat)
                        world.ask(
                                new AdminRequest.ForwardedRead(
                                        new GroupCall.DescribeHeat("", "", 1)));
        assertThat(heat.map().partitions()).isEqualTo(16 * 64 + named.size());
    }

    private static TableDescriptor inAccount(String account, TableDescriptor table) {
        return table.withIdentity(new TableIdentity(account, table.name(), table.id(), 0));
    }

    private List<PartitionReport> listed(String account, String table, long after) {
        return ((AdminResponse.Partitions)
                        world.ask(new AdminRequest.ListPartitionsOf(account, table, after)))
                .partitions();
    }

    @Test
    void aNodesShardsLearnTheMembersOfTheSystemGroup() {
        begin(0);
        PushRoutes system = new PushRoutes(List.of(route(GroupId.SYSTEM.value(), NODE_B, 1)));
        world.transmit(new Envelope(Address.storage(NODE_B), Address.admin(NODE_A), system));
        world.run(5);

        assertThat(world.transmitted)
                .contains(new Envelope(Address.admin(NODE_A), Address.storage(NODE_A), system));
    }
}
