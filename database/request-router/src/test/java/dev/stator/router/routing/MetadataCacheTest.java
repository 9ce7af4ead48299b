package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.active;
import static dev.stator.protocol.tables.SampleTables.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.memds.MemDs;
import dev.stator.model.AttributeValue;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.protocol.tables.TableContents;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.tables.DeleteTableRequest;
import dev.stator.router.routing.LittleCluster.Client;
import dev.stator.router.routing.LittleCluster.End;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetadataCacheTest {
    private static final TableDescriptor TABLE = active("orders", 7, 40);
    private static final End DONE = new End.Answered(LittleCluster.DONE);

    private LittleCluster cluster = new LittleCluster();

    private Client get(int key) {
        PlacementKey placed = PlacementKey.of(new AttributeValue.S("key-" + key));
        PartitionRequest.Get get = new PartitionRequest.Get(placed, false, Optional.empty());
        return cluster.start(context ->
                context.findTable(
                        "orders",
                        table ->
                                context.call(
                                        table.orElseThrow(),
                                        placed,
                                        get,
                                        outcome -> {
                                            assertThat(outcome)
                                                    .isInstanceOf(
                                                            OperationContext.Outcome.Served.class);
                                            assertThat(
                                                            context.knownGroup(
                                                                    table.orElseThrow(), placed))
                                                    .isPresent();
                                            context.answer(LittleCluster.DONE);
                                        })));
    }

    @ParameterizedTest(name = "node {0} is left")
    @ValueSource(ints = {0, 1, 2, 17, 38, 39})
    void allMemDsNodesButOneMayBeLost(int survivor) {
        List<ClusterNode> nodes = new ArrayList<>(SampleTables.NODES);
        while (nodes.size() < 40) {
            nodes.add(new ClusterNode(new NodeId(0xD, nodes.size()), "d"));
        }
        cluster = LittleCluster.of(nodes);
        cluster.inChunks(TABLE);
        cluster.replica = (_, _) -> new PartitionResponse.Got(Optional.empty(), 0);
        nodes.forEach(node -> cluster.unresponsiveMemDs.add(node.node()));
        cluster.unresponsiveMemDs.remove(nodes.get(survivor).node());
        int askMillis = RouterLimits.DEFAULT.memDsMillis();

        get(0);
        for (int i = 0; i < nodes.size(); i++) { // The first question finds the one that is left.
            cluster.advance(askMillis);
            cluster.inChunks(TABLE);
        }
        for (int key = 1; key < 50; key++) {
            Client client = get(key);
            cluster.advance(2 * askMillis);
            cluster.inChunks(TABLE);
            assertThat(client.end()).as("request %d", key).isEqualTo(DONE);
        }
    }

    @Test
    void aRouterThatKeepsNothingWaitsForMemDsAndAsksNoMoreOfIt() {
        cluster.inChunks(TABLE);
        cluster.replica = (_, _) -> new PartitionResponse.Got(Optional.empty(), 0);
        MemDs own = Objects.requireNonNull(cluster.memDs.get(SampleTables.NODE_A));
        get(1);
        get(1);
        assertThat(own.lookups()).isEqualTo(4);

        cluster.flushCachesEvery(0);
        assertThat(get(1).end()).isEqualTo(DONE);
        assertThat(own.lookups()).isEqualTo(6);
        cluster.unresponsiveMemDs.addAll(cluster.memDs.keySet());
        assertThat(get(1).end()).isNull();
    }

    /** Whether the router has the route of a key that was read. */
    private boolean knowsRoute() {
        List<Boolean> known = new ArrayList<>();
        PlacementKey key = PlacementKey.of(new AttributeValue.S("key-1"));
        cluster.start(context -> {
            known.add(context.knownGroup(TABLE, key).isPresent());
            context.answer(LittleCluster.DONE);
        });
        return known.getFirst();
    }

    private void find(String name) {
        cluster.start(context -> context.findTable(name, _ -> context.answer(LittleCluster.DONE)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted here", "denied", "replaced", "unused"})
    void routesGoWithTheirTable(String how) {
        cluster.inChunks(TABLE);
        cluster.replica = (_, _) -> new PartitionResponse.Got(Optional.empty(), 0);
        cluster.admin = (_, _) -> new AdminResponse.Table(TABLE, TableContents.NONE);
        get(1);
        cluster.advance(200);
        TableDescriptor other = active(how.equals("replaced") ? "orders" : "other", 8, 50);
        cluster.inChunks(other);
        assertThat(knowsRoute()).isTrue();

        switch (how) {
            case "deleted here" -> cluster.start(new DeleteTableRequest("orders")::start);
            case "unused" -> {
                find("other");
                assertThat(knowsRoute()).isTrue();
                cluster.advance((int) (RouterLimits.MAX_UNUSED_NANOS / 1_000_000));
                cluster.inChunks(other);
                find("other");
            }
            default -> find("orders");
        }

        assertThat(knowsRoute()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyAClusterInOneProcessEvictsTablesThatMayHaveChanged(boolean isInOneProcess) {
        cluster = isInOneProcess ? LittleCluster.inOneProcess() : cluster;
        cluster.sharesUpdates = true;
        cluster.inChunks(TABLE);
        cluster.replica = (_, _) -> new PartitionResponse.Got(Optional.empty(), 0);
        get(1);
        cluster.advance(200);

        for (int i = 1; i <= RouterLimits.MAX_STALE_TABLES; i++) {
            assertThat(knowsRoute()).isTrue();
            cluster.inChunks(active("other" + i, 100L * i, 1));
            cluster.bound = List.of(TableReference.named("other" + i));
            find("other" + i);
        }

        assertThat(knowsRoute()).isNotEqualTo(isInOneProcess);
    }

    private List<Optional<PartitionDescriptor>> partitionOf(long group) {
        List<Optional<PartitionDescriptor>> found = new ArrayList<>();
        cluster.start(context ->
                context.findTable(
                        "orders",
                        table ->
                                context.findPartition(
                                        table.orElseThrow(),
                                        new GroupId(group),
                                        partition -> {
                                            found.add(partition);
                                            context.answer(LittleCluster.DONE);
                                        })));
        return found;
    }

    @Test
    void thePartitionOfAGroupIsFoundWithoutTheOthers() {
        cluster.inChunks(TABLE);

        assertThat(partitionOf(705)).containsExactly(Optional.of(TABLE.partitions().get(5)));
        assertThat(partitionOf(5)).containsExactly(Optional.empty());
        cluster.refusing.addAll(cluster.memDs.keySet());
        assertThat(partitionOf(705)).containsExactly(Optional.empty());
    }

    @Test
    void aMemDsNodeThatTellsWholeTablesIsAskedForNoGroup() {
        cluster.tables(entry("orders", 7, 40));

        assertThat(partitionOf(705)).containsExactly(Optional.of(TABLE.partitions().get(5)));
        assertThat(cluster.sent)
                .allMatch(envelope ->
                        Compatibility.levelOf(envelope.message()) == FeatureLevel.FIRST);
    }

    /** Returns a list that gets the table when the router has it. MemDS does not answer. */
    private List<TableDescriptor> lookUp() {
        cluster.unresponsiveMemDs.addAll(cluster.memDs.keySet());
        List<TableDescriptor> found = new ArrayList<>();
        cluster.start(context -> context.findTable("orders", table -> table.ifPresent(found::add)));
        return found;
    }

    private void answer(Envelope question, TableDescriptor table) {
        long callId = ((MetadataMessage.FindTable) question.message()).callId();
        cluster.reply(question, new MetadataMessage.TableFound(callId, Optional.of(table), true));
        cluster.settle();
    }

    @Test
    void aTableIsCachedForATenthOfASecondFromTheQuestionNotFromTheAnswer() {
        lookUp();
        cluster.advance(60);
        answer(cluster.sent.getFirst(), TABLE);

        cluster.advance(35);
        assertThat(lookUp()).containsExactly(TABLE);
        cluster.advance(5);
        assertThat(lookUp()).isEmpty();
    }

    @Test
    void aLateAnswerDoesNotReplaceThatOfALaterQuestion() {
        TableDescriptor indexed = SampleTables.indexed(TABLE, 9, 1);
        lookUp();
        Envelope first = cluster.sent.getLast();
        cluster.advance(10);
        lookUp();
        answer(cluster.sent.getLast(), indexed);

        answer(first, TABLE);

        assertThat(lookUp()).containsExactly(indexed);
    }
}
