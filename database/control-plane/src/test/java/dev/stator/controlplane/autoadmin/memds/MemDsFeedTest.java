package dev.stator.controlplane.autoadmin.memds;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODES;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.protocol.tables.SampleTables.active;
import static dev.stator.protocol.tables.SampleTables.indexed;
import static dev.stator.protocol.tables.SampleTables.route;
import static dev.stator.protocol.tables.SampleTables.split;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.reports.FailureDetector;
import dev.stator.controlplane.autoadmin.reports.KnownReports;
import dev.stator.controlplane.memds.MemDs;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MessageCodec;
import dev.stator.protocol.messages.MetadataMessage.FindGroup;
import dev.stator.protocol.messages.MetadataMessage.FindPartition;
import dev.stator.protocol.messages.MetadataMessage.FindTable;
import dev.stator.protocol.messages.MetadataMessage.GroupFound;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionFound;
import dev.stator.protocol.messages.MetadataMessage.PartitionSelector;
import dev.stator.protocol.messages.MetadataMessage.PushChunks;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.RoutesCompared;
import dev.stator.protocol.messages.MetadataMessage.TableFound;
import dev.stator.protocol.messages.MetadataMessage.TablesApplied;
import dev.stator.protocol.scheduling.TaskQueue;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A feed and three MemDS nodes, with tables that do not fit into one push. */
class MemDsFeedTest {
    private static final TableDescriptor LARGE = indexed(active("large", 1_000, 2_000), 2_000, 300);

    private static final long ROUND_TRIP_NANOS = 200_000_000;

    private final TaskQueue taskQueue = new TaskQueue();
    private final Deque<Envelope> network = new ArrayDeque<>();
    private final List<Envelope> sent = new ArrayList<>();
    private final Map<NodeId, MemDs> nodes = new TreeMap<>();
    private final MemDsFeed feed;
    private int level = FeatureLevel.HIGHEST;
    private long callIds;
    private long nowNanos;

    MemDsFeedTest() {
        NODES.forEach(node -> start(node.node()));
        taskQueue.begin(nowNanos);
        MemDsFeed.Sender sender =
                new MemDsFeed.Sender(
                        Address.admin(NODE_A),
                        1,
                        () -> ++callIds,
                        this::send,
                        () -> level,
                        ROUND_TRIP_NANOS);
        feed =
                new MemDsFeed(
                        sender,
                        taskQueue,
                        new FailureDetector(taskQueue),
                        KnownReports.ofRoutes(),
                        NODES);
        feed.start();
    }

    private void start(NodeId node) {
        MemDs started = new MemDs(Address.memDs(node), this::send, () -> {});
        started.setNodes(NODES);
        nodes.put(node, started);
    }

    private MemDs node(NodeId node) {
        return Objects.requireNonNull(nodes.get(node));
    }

    private void send(Envelope envelope) {
        network.add(envelope);
        sent.add(envelope);
    }

    private void publish(TableDescriptor table) {
        feed.publish(TableRecord.created(table, null));
        taskQueue.finish();
        taskQueue.begin(nowNanos);
    }

    private void deliver(int messagesMax) {
        for (int i = 0; i < messagesMax && !network.isEmpty(); i++) {
            Envelope next = network.remove();
            if (next.message() instanceof TablesApplied answer) {
                feed.onAck(next.from().node(), answer);
            } else if (next.to().role() == Address.Role.MEMDS) {
                node(next.to().node()).receive(next, nowNanos);
            }
        }
    }

    private void settle() {
        deliver(10_000);
        assertThat(network).isEmpty();
    }

    private void pass(long nanos) {
        nowNanos += nanos;
        taskQueue.begin(nowNanos);
        feed.beginReadIndex();
        feed.readIndexConfirmed();
        feed.tick();
    }

    private Message ask(NodeId node, Message question) {
        Address router = new Address(node, Address.Role.ROUTER, 0);
        node(node).receive(new Envelope(router, Address.memDs(node), question), nowNanos);
        return sent.getLast().message();
    }

    private static int bytes(Envelope envelope) {
        return MessageCodec.encode(envelope).length;
    }

    @Test
    void frequentChangesRepeatTheOtherTablesOnlyOnceInAnInterval() {
        publish(active("first", 1, 1));
        settle();
        sent.clear();

        for (int i = 2; i < 10; i++) {
            publish(active("table" + i, 10L * i, 1));
            settle();
        }
        assertThat(pagedTables()).isZero();
        assertThat(node(NODE_C).tableCount()).isEqualTo(9);

        pass(MemDsFeed.INTERVAL_NANOS);
        assertThat(pagedTables()).isEqualTo(9 * NODES.size());
    }

    private int pagedTables() {
        return sent.stream()
                .map(Envelope::message)
                .mapToInt(it ->
                        it instanceof PushChunks(var push, var _) ? push.page().tables().size() : 0)
                .sum();
    }

    @Test
    void noMessageGrowsWithTheTable() {
        TableDescriptor huge = active("huge", 1_000, 20_000);
        publish(active("small", 1, 3));
        publish(huge);
        deliver(30);
        assertThat(feed.isConfirmed(huge.id())).isFalse();
        settle();

        assertThat(feed.isConfirmed(huge.id())).isTrue();
        assertThat(node(NODE_C).find(ACCOUNT, "huge")).contains(huge);
        assertThat(sent).allMatch(envelope -> bytes(envelope) < 50_000);
        assertThat(ask(NODE_C, new FindTable(7, ACCOUNT, "huge")))
                .isEqualTo(new TableFound(7, Optional.of(huge.header()), false));
        assertThat(ask(NODE_C, new FindGroup(8, huge.id(), new GroupId(100_005))))
                .isEqualTo(new GroupFound(8, Optional.of(huge.partitions().get(5))));
    }

    @Test
    void aSplitIsOnePushAndKeepsTheLeaderOfTheParent() {
        publish(LARGE);
        settle();
        node(NODE_B).receive(routes(route(101_500, NODE_C, 4)), nowNanos);
        PlacementKey from = LARGE.partitions().get(1_500).range().from();
        TableDescriptor after = split(LARGE, 1_500, from.next(), 900_000);
        sent.clear();

        publish(after);
        settle();

        assertThat(sent).as("a push and its answer for each node").hasSize(2 * NODES.size());
        assertThat(node(NODE_B).find(ACCOUNT, "large")).contains(after);
        assertThat(
                        node(NODE_B)
                                .find(LARGE.id(), new PartitionSelector.At(from))
                                .orElseThrow()
                                .leader())
                .contains(NODE_C);
    }

    @Test
    void whatChangesWhileATableIsBeingPushedIsPushedAsWell() {
        TableDescriptor table = LARGE;
        for (int i = 0; i < 20; i++) {
            table =
                    split(
                            table,
                            i * 100,
                            table.partitions().get(i * 100).range().from().next(),
                            900_000 + i);
            table = i == 5 ? indexed(table, 3_000, 300) : table;
            publish(table);
            deliver(3);
        }
        settle();

        assertThat(feed.isConfirmed(table.id())).isTrue();
        assertThat(node(NODE_A).find(ACCOUNT, "large")).contains(table);
        assertThat(
                        node(NODE_A)
                                .find(
                                        new TableId(2_000),
                                        new PartitionSelector.At(PlacementKey.FIRST)))
                .isEmpty();
    }

    @Test
    void aNodeThatStartsBetweenTwoChunksIsReadyOnlyWithAllOfThem() {
        publish(LARGE);
        deliver(4 * NODES.size());
        start(NODE_B);
        while (!node(NODE_B).isReady()) {
            assertThat(network).isNotEmpty();
            deliver(1);
        }
        assertThat(node(NODE_B).find(ACCOUNT, "large")).contains(LARGE);
    }

    @Test
    void aPushToADistantZoneIsGivenItsRoundTrip() {
        publish(active("small", 1, 3));
        pass(MemDsFeed.TIMEOUT_NANOS + ROUND_TRIP_NANOS - 1);
        assertThat(sent).hasSize(NODES.size());
        pass(1);
        assertThat(sent).hasSize(2 * NODES.size());
    }

    @Test
    void aPartitionThatIsYetToComeIsNotDenied() {
        publish(active("small", 1, 3));
        settle();
        pass(MemDsFeed.INTERVAL_NANOS);
        settle();
        publish(LARGE);
        deliver(NODES.size());

        PartitionSelector last = new PartitionSelector.Below(Optional.empty());
        assertThat(ask(NODE_A, new FindPartition(1, LARGE.id(), last)))
                .isEqualTo(new PartitionFound(1, Optional.empty(), false));
        assertThat(ask(NODE_A, new FindPartition(2, new TableId(9), last)))
                .isEqualTo(new PartitionFound(2, Optional.empty(), true));
    }

    @Test
    void belowLevelSixEveryMessageIsOneThatOlderNodesRead() {
        level = FeatureLevel.PARTITIONS_APART - 1;
        TableDescriptor table = indexed(active("orders", 1, 64), 2, 64);
        publish(table);
        settle();
        nodes.values().forEach(node -> node.tick(nowNanos));

        assertThat(ask(NODE_A, new FindTable(7, ACCOUNT, "orders")))
                .isEqualTo(new TableFound(7, Optional.of(table), false));
        assertThat(sent).allMatch(envelope -> Compatibility.levelOf(envelope.message()) <= level);

        level = FeatureLevel.PARTITIONS_APART;
        pass(MemDsFeed.INTERVAL_NANOS);
        settle();
        assertThat(ask(NODE_A, new FindTable(8, ACCOUNT, "orders")))
                .isEqualTo(new TableFound(8, Optional.of(table.header()), true));
        assertThat(node(NODE_A).find(ACCOUNT, "orders")).contains(table);
    }

    private static Envelope routes(GroupRoute... routes) {
        return new Envelope(
                Address.storage(NODE_C), Address.memDs(NODE_B), new PushRoutes(List.of(routes)));
    }

    /** Each node compares with each other one. */
    private void compare() {
        sent.clear();
        for (int i = 1; i < NODES.size(); i++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            nodes.values().forEach(node -> node.tick(nowNanos));
            settle();
        }
    }

    @Test
    void nodesFindTheLeadersThatTheyMissedFromTheRootDown() {
        publish(LARGE);
        settle();
        for (PartitionDescriptor partition : LARGE.allPartitions()) {
            node(NODE_A).receive(routes(route(partition.groupId(), NODE_A, 3)), nowNanos);
        }
        compare();
        assertThat(node(NODE_B).digest()).isEqualTo(node(NODE_A).digest());

        node(NODE_B).receive(routes(route(101_500, NODE_C, 4)), nowNanos);
        node(NODE_C).receive(routes(route(200_007, NODE_B, 5)), nowNanos);
        PartitionSelector selector =
                new PartitionSelector.At(LARGE.partitions().get(1_500).range().from());
        compare();
        assertThat(node(NODE_A).find(LARGE.id(), selector).orElseThrow().leader()).contains(NODE_C);
        assertThat(nodes.values()).extracting(MemDs::digest).containsOnly(node(NODE_A).digest());
        assertThat(sent)
                .as("a few blocks of some 35")
                .allMatch(envelope ->
                        !(envelope.message() instanceof RoutesCompared answer)
                                || answer.routes().size() < 500)
                .hasSizeLessThan(60);

        compare();
        assertThat(sent)
                .as("the roots alone")
                .hasSize(12)
                .allMatch(envelope -> bytes(envelope) < 100);
    }

    @Test
    void aNodeWhoseAnswersAreAllLateGetsMoreTime() {
        TableDescriptor table = active("small", 1, 3);
        publish(table);
        for (int round = 0; round < 2; round++) {
            int answers = network.size();
            deliver(answers);
            pass(MemDsFeed.TIMEOUT_NANOS + ROUND_TRIP_NANOS);
            deliver(answers);
        }

        assertThat(feed.isConfirmed(table.id())).isTrue();
    }
}
