package dev.stator.controlplane.autoadmin.nodes;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODES;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.model.admin.NodeCall.RemoveNode;
import dev.stator.protocol.admin.AdminRequest.AddNode;
import dev.stator.protocol.admin.AdminRequest.CreateTable;
import dev.stator.protocol.admin.AdminRequest.ForwardedWrite;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.replication.NodeId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node beside three that have all roles: it takes requests, or knows tables, or neither. */
class RoleChangeTest {
    private static final NodeId NODE_D = new NodeId(0xD, 4);
    private static final ClusterNode FRONT =
            new ClusterNode(NODE_D, "a", "front", "", false).as(NodeRoles.of(NodeRole.ROUTER));

    private final SmallWorld world = new SmallWorld(1);

    @BeforeEach
    void aRouterJoins() {
        world.hosts.put(NODE_D, world.new Host(NODE_D));
        world.lead(NODE_A);
        world.run(500);
        assertThat(world.ask(new AddNode(FRONT))).isInstanceOf(AdminResponse.NodeAdded.class);
    }

    private void create(String table) {
        assertThat(world.ask(new CreateTable(wanted(table))))
                .isInstanceOf(AdminResponse.Table.class);
    }

    private int tablesKnown() {
        return world.host(NODE_D).memDs.tableCount();
    }

    @Test
    void onlyAMemDsNodeKnowsTables() {
        create("orders");
        assertThat(tablesKnown()).isZero();
        assertThat(world.host(NODE_D).held).isEmpty();

        world.ask(new AddNode(FRONT.as(NodeRoles.of(NodeRole.ROUTER, NodeRole.MEMDS))));
        world.run(2_000);
        assertThat(tablesKnown()).isEqualTo(1);
        assertThat(world.denies(NODE_D, ACCOUNT, "other")).isTrue();

        world.ask(new AddNode(FRONT));
        create("other");
        assertThat(world.denies(NODE_D, ACCOUNT, "other")).isFalse();
        assertThat(tablesKnown()).isZero();
    }

    @Test
    void aNodeThatMayHaveReplicasGoesOnWithThem() {
        ClusterNode first = NODES.getFirst();
        assertThat(world.ask(new AddNode(first.as(FRONT.roles()))).toString())
                .contains("drain and remove it first");
        assertThat(world.ask(new AddNode(first.as(NodeRoles.of(NodeRole.STORAGE)))))
                .isInstanceOf(AdminResponse.NodeAdded.class);
    }

    @Test
    void theLastOneOfARoleStays() {
        NodeRoles storage = NodeRoles.of(NodeRole.STORAGE);
        NodeRoles front = NodeRoles.of(NodeRole.ROUTER, NodeRole.MEMDS);
        world.ask(new AddNode(FRONT.as(front)));
        for (ClusterNode node : NODES) {
            assertThat(world.ask(new AddNode(node.as(storage))))
                    .isInstanceOf(AdminResponse.NodeAdded.class);
        }
        assertThat(world.ask(new ForwardedWrite(new RemoveNode("front"))).toString())
                .contains("'front' is the only one with the role router, memds");
        assertThat(world.ask(new AddNode(FRONT)).toString())
                .contains("'front' is the only one with the role memds");

        world.ask(new AddNode(NODES.getFirst()));
        assertThat(world.ask(new ForwardedWrite(new RemoveNode("front"))).toString())
                .doesNotContain("front");
    }

    @Test
    void aRouterTakesItsPlaceWithAnotherDirectoryOnceItHasEnded() {
        ClusterNode again =
                new ClusterNode(new NodeId(0xD, 5), "a", "front", "", false).as(FRONT.roles());
        assertThat(world.ask(new AddNode(again)).toString())
                .contains("'front' with another data directory");
        world.hosts.put(again.node(), world.new Host(again.node()));
        world.crash(NODE_D);
        world.run(3_000);
        assertThat(world.ask(new AddNode(again)))
                .isInstanceOfSatisfying(
                        AdminResponse.NodeAdded.class,
                        added -> assertThat(added.nodes().nodes()).hasSize(4).contains(again));
    }
}
