package dev.stator.storagenode.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.GroupId;
import dev.stator.replication.Limits;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.port.ScrubLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Three {@link ModelNode}s with one group, in simulated time. The model is what the committed
 * entries have done, in their order; every snapshot and every repair is compared with it.
 */
final class ModelGroup {
    static final long MILLIS = 1_000_000;
    static final GroupId ID = ShardFixture.GROUP;
    static final List<NodeId> NODES = List.of(ShardFixture.A, ShardFixture.B, ShardFixture.C);
    static final ReplicaDescriptor REPLICA =
            ShardFixture.replica(ShardFixture.A, ShardFixture.B, ShardFixture.C);
    static final int ITEMS = 400;
    static final StoreRange TOMBSTONES =
            StoreKey.itemsOf(StoreKey.tombstones(REPLICA.tableId()), REPLICA.range());

    /** The items by the order of their keys in the store. */
    private static final List<AttributeValue> NAMES =
            IntStream.range(0, ITEMS)
                    .<AttributeValue>mapToObj(number -> new AttributeValue.S("k" + number))
                    .sorted(Comparator.comparing(PlacementKey::of))
                    .toList();

    private record Event(long nanos, long number, Runnable action) {}

    /** A copy has some two hundred chunks, most of them in files, and follows the log often. */
    final Limits limits =
            new Limits(16, 1 << 20, 16_384, 8L << 20, 4 << 10, 1L << 20, 256L << 20, 64);

    final SplittableRandom random;
    final List<ModelNode> nodes = NODES.stream().map(id -> new ModelNode(this, id)).toList();
    final Set<ModelNode> cutOff = new HashSet<>();
    final Map<String, Integer> counts = new TreeMap<>();
    int featureLevel;
    boolean hasFaults;
    ScrubLimits scrubLimits = ScrubLimits.DEFAULT;

    /** Whether a node that starts from now on has a scrub. */
    boolean scrubs;

    /** The archive of a node that starts from now on. */
    @Nullable ModelArchive archive;

    /** The size of the item cache of a node that starts from now on. */
    long cacheBytes;

    final List<ScrubFinding> findings = new ArrayList<>();

    /** Whether a test has planted wrong rows, which a snapshot may copy. */
    boolean hasWrongRows;

    /** Gets each message between the nodes. */
    Consumer<Envelope> whenSent = _ -> {};

    /** The messages that wait until {@link #release} is called. */
    Predicate<Message> isHeld = _ -> false;

    /** Gets the batch of each entry once, when the first replica has taken it. */
    Consumer<StoreBatch> whenCommitted = _ -> {};

    /** Gets each batch of a repair before the node's store does. */
    BiConsumer<ModelNode, StoreBatch> whenRepairing = (_, _) -> {};

    long nowNanos;

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Event::nanos).thenComparingLong(Event::number));
    private final NavigableMap<Long, StoreBatch> committed = new TreeMap<>();
    private final Map<Long, PartitionResponse> answers = new HashMap<>();
    private final List<Envelope> held = new ArrayList<>();
    private long numbers;

    /** Begins with all items in all stores, and the log cut. */
    ModelGroup(long seed, int featureLevel) {
        this.random = new SplittableRandom(seed);
        this.featureLevel = featureLevel;
        nodes.forEach(ModelNode::start);
        await("a leader", () -> leader().isPresent());
        for (int item = 0; item < ITEMS; item++) {
            PartitionRequest<?> put = put(item);
            await("an item is put", () -> serves(put));
        }
        await("the log is cut", () -> statuses().allMatch(each -> each.baseLsn() > ITEMS));
        nodes.forEach(ModelNode::checkpoint);
        runFor(1_000);
    }

    // ---- Time and messages

    void after(long nanos, Runnable action) {
        events.add(new Event(nowNanos + nanos, ++numbers, action));
    }

    void runFor(long millis) {
        long endNanos = nowNanos + millis * MILLIS;
        while (!events.isEmpty() && events.peek().nanos() <= endNanos) {
            Event next = events.remove();
            nowNanos = next.nanos();
            next.action().run();
        }
        nowNanos = endNanos;
    }

    void await(String what, BooleanSupplier condition) {
        for (int steps = 0; !condition.getAsBoolean(); steps++) {
            assertThat(steps).as("steps of 50 ms until %s", what).isLessThan(4_000);
            runFor(50);
        }
    }

    private ModelNode node(NodeId id) {
        return nodes.get(NODES.indexOf(id));
    }

    void send(Envelope envelope) {
        if (envelope.message() instanceof Message.PartitionAnswer(long callId, var response)) {
            answers.put(callId, response);
            return;
        }
        whenSent.accept(envelope);
        if (isHeld.test(envelope.message())) {
            held.add(envelope);
            return;
        }
        ModelNode to = node(envelope.to().node());
        if (envelope.to().role() != Address.Role.STORAGE
                || cutOff.contains(to)
                || cutOff.contains(node(envelope.from().node()))) {
            return;
        }
        if (featureLevel < FeatureLevel.GLOBAL_TABLES
                && envelope.message() instanceof SnapshotMessage.RowsWanted wanted
                && TOMBSTONES.contains(wanted.range())) {
            return; // An older version does not take these keys for its replica's.
        }
        if (envelope.message() instanceof SnapshotMessage.SnapshotWanted wanted) {
            count(
                    wanted.cursor().replacesItems()
                            ? "over items"
                            : wanted.cursor().isStart() ? "begun" : "resumed");
        }
        int dice = hasFaults ? random.nextInt(400) : -1;
        if (dice != 0) {
            to.after(random.nextLong(MILLIS), shard -> shard.onMessage(envelope, nowNanos));
        }
        if (dice == 1) {
            to.after(random.nextLong(2_000 * MILLIS), shard -> shard.onMessage(envelope, nowNanos));
        }
    }

    /** Sends the messages that were held, and holds no more. */
    void release() {
        isHeld = _ -> false;
        held.forEach(this::send);
        held.clear();
    }

    void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    void restart(ModelNode node, long afterMillis) {
        after(
                0,
                () -> {
                    node.crash();
                    after(afterMillis * MILLIS, node::start);
                });
    }

    /** Takes the lead from the leader, or a member from the group, in one of several ways. */
    void disturb() {
        ModelNode any = nodes.get(random.nextInt(nodes.size()));
        ModelNode node = random.nextInt(3) == 0 ? any : leader().orElse(any);
        long millis = random.nextLong(random.nextInt(4) == 0 ? 15_000 : 2_000);
        switch (random.nextInt(8)) {
            case 0, 1 -> restart(node, millis);
            case 2 -> nodes.forEach(each -> restart(each, millis / 10));
            case 3, 4 -> {
                cutOff.add(node);
                after(millis * MILLIS, () -> cutOff.remove(node));
            }
            default -> node.after(0, shard -> shard.resignAll(nowNanos));
        }
    }

    // ---- Clients

    Stream<ReplicaStatus> statuses() {
        return nodes.stream().flatMap(node -> node.status().stream());
    }

    Optional<ModelNode> leader() {
        return nodes.stream()
                .filter(node -> node.status().filter(ReplicaStatus::serves).isPresent())
                .findFirst();
    }

    private static PlacementKey key(int item) {
        return PlacementKey.of(NAMES.get(item));
    }

    /** From one item up to another one, which is excluded. */
    static StoreRange items(int from, int to) {
        return new StoreRange(
                StoreKey.of(REPLICA.tableId(), key(from)), StoreKey.of(REPLICA.tableId(), key(to)));
    }

    PartitionRequest<?> put(int item) {
        Item image =
                Item.of(Map.of("pk", NAMES.get(item), "v", new AttributeValue.S("v" + numbers)));
        return write(item, new PartitionRequest.Change.Put(image));
    }

    static PartitionRequest<?> delete(int item) {
        return write(item, new PartitionRequest.Change.Delete());
    }

    private static PartitionRequest<?> write(int item, PartitionRequest.Change change) {
        return new PartitionRequest.Write(key(item), change, Optional.empty(), false, false, false);
    }

    static PartitionRequest<?> get(int item) {
        return new PartitionRequest.Get(key(item), true, Optional.empty());
    }

    /** Asks the leader, if there is one, and returns the number of the call. */
    long call(PartitionRequest<?> request) {
        long callId = ++numbers;
        leader().ifPresent(node -> {
            Address storage = Address.storage(node.id);
            Envelope call =
                    new Envelope(storage, storage, new Message.PartitionCall(callId, ID, request));
            node.after(0, shard -> shard.onMessage(call, nowNanos));
        });
        return callId;
    }

    /** Whether a leader serves the request within a moment. */
    boolean serves(PartitionRequest<?> request) {
        await("a leader", () -> leader().isPresent());
        long callId = call(request);
        runFor(20);
        return answers.get(callId) instanceof PartitionResponse.Served;
    }

    /** Returns whether the leader finds the item. */
    boolean finds(int item) {
        long callId = call(get(item));
        runFor(20);
        return ((PartitionResponse.Got) Objects.requireNonNull(answers.get(callId)))
                .item()
                .isPresent();
    }

    /** Puts and deletes random items, a hundred a second. */
    void writeFor(long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            int item = random.nextInt(ITEMS);
            call(random.nextInt(3) == 0 ? delete(item) : put(item));
            runFor(10);
        }
    }

    // ---- The model

    void committed(StoreBatch batch) {
        if (committed.putIfAbsent(batch.appliedLsn(), batch) == null) {
            whenCommitted.accept(batch);
        }
    }

    long committedLsn() {
        return committed.lastKey();
    }

    ModelStore.State modelAt(long lsn) {
        ModelStore.State model = new ModelStore.State();
        committed.headMap(lsn, true).values().forEach(model::apply);
        return model;
    }

    /** Outside its damage the node's store must have the model's rows of its position. */
    void check(ModelNode node) {
        ModelStore.State found = node.store.present;
        ModelStore.State model = modelAt(found.position.appliedLsn());
        List<String> wrong = new ArrayList<>();
        NavigableMap<byte[], byte[]> all = new TreeMap<>(model.rows);
        all.putAll(found.rows);
        for (byte[] key : all.keySet()) {
            if (!found.damage.contains(key)
                    && !Arrays.equals(found.rows.get(key), model.rows.get(key))) {
                wrong.add(
                        !model.rows.containsKey(key)
                                ? "deleted, and back"
                                : found.rows.containsKey(key) ? "another value" : "missing");
            }
        }
        assertThat(wrong).as("rows of %s at %s", node.id, found.position).isEmpty();
        assertThat(found.position.state()).isEqualTo(model.position.state());
    }

    /** Ends all faults; then all three replicas must come to be intact, and equal to the model. */
    void endFaults() {
        hasFaults = false;
        cutOff.clear();
        runFor(1);
        nodes.forEach(ModelNode::start);
        writeFor(500);
        await(
                "all are whole",
                () -> leader().isPresent() && nodes.stream().allMatch(this::isIntact));
        nodes.forEach(this::check);
    }

    private boolean isIntact(ModelNode node) {
        return node.status().filter(status -> status.hasItems() && !status.damaged()).isPresent()
                && node.store.present.position.appliedLsn() == committed.lastKey();
    }
}
