package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.IndexUnits;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionRequest.WriteBatch;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.BatchAnswered;
import dev.stator.protocol.items.PartitionResponse.Conflict;
import dev.stator.protocol.items.PartitionResponse.Indeterminate;
import dev.stator.protocol.items.PartitionResponse.Moved;
import dev.stator.protocol.items.PartitionResponse.NotHere;
import dev.stator.protocol.items.PartitionResponse.NotLeader;
import dev.stator.protocol.items.PartitionResponse.OverCap;
import dev.stator.protocol.items.PartitionResponse.Overloaded;
import dev.stator.protocol.items.PartitionResponse.Refused;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.messages.MetadataMessage.TableEntry;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.partition.PartitionHost;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a {@link LittleCluster}, for writes of which each has a key of its own. They draw
 * what becomes of each write, and note it. Leaders move and partitions split before MemDS knows,
 * and answers come late, in any order, or never.
 */
final class ScriptedPartitions implements LittleCluster.Replica {
    static final List<NodeId> NODES = List.of(NODE_A, NODE_B, NODE_C);

    /** What the replicas have made of one write. */
    static final class Fate {
        final TableId table;
        final Write asked;
        final boolean mayBeBlind;
        boolean isDone;
        boolean wasInBatch;
        int beforeBytes;
        int indexUnits;

        /** The last answer of a replica; null before the first. */
        @Nullable PartitionResponse response;

        /** Whether a call with this write has got no answer, or not in time. */
        boolean isUnanswered;

        Fate(TableId table, Write asked, boolean mayBeBlind) {
            this.table = table;
            this.asked = asked;
            this.mayBeBlind = mayBeBlind;
        }

        @Override
        public String toString() {
            return asked.change() + (isDone ? " is done" : " is not done") + ", told " + response;
        }
    }

    private static final class Part {
        private final TableId table;
        private KeyRange range;
        private NodeId leader = NODE_A;
        private long round = 1;
        private PartitionResponse elsewhere = new NotHere();

        Part(TableId table, KeyRange range) {
            this.table = table;
            this.range = range;
        }
    }

    private record Delayed(Envelope question, PartitionAnswer answer, List<Fate> fates) {}

    final Map<PlacementKey, Fate> fates = new HashMap<>();
    final List<TableDescriptor> tables =
            new ArrayList<>(
                    List.of(
                            SampleTables.active("orders", 7, 2),
                            SampleTables.active("other", 8, 1)));

    private final LittleCluster cluster;
    private final Random random;
    private final Map<Long, Part> parts = new TreeMap<>();
    private final List<Delayed> delayed = new ArrayList<>();
    private final int faultEvery;
    private long version;

    ScriptedPartitions(LittleCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        this.faultEvery = 2 << random.nextInt(5);
        for (TableDescriptor table : tables) {
            table.partitions()
                    .forEach(it -> parts.put(it.groupId(), new Part(table.id(), it.range())));
        }
        tellMemDs();
    }

    void tellMemDs() {
        version++;
        cluster.tables(
                tables.stream()
                        .map(table -> new TableEntry(table, version, List.of()))
                        .toArray(TableEntry[]::new));
        parts.forEach(
                (id, part) -> cluster.routes(SampleTables.route(id, part.leader, part.round)));
    }

    void moveLeader() {
        Part part = List.copyOf(parts.values()).get(random.nextInt(parts.size()));
        part.leader = NODES.get(random.nextInt(NODES.size()));
        part.round++;
    }

    void split() {
        int index = random.nextInt(tables.size());
        TableDescriptor table = tables.get(index);
        PlacementKey key = PlacementKey.of(new AttributeValue.S("at" + parts.size()));
        int position = 0;
        while (!table.partitions().get(position).range().contains(key)) {
            position++;
        }
        long child = 1_000L + parts.size();
        Part parent = Objects.requireNonNull(parts.get(table.partitions().get(position).groupId()));
        KeyRange upper = new KeyRange(key, parent.range.to());
        parent.range = new KeyRange(parent.range.from(), key);
        parent.elsewhere = new Moved(new GroupId(child), upper);
        parts.put(child, new Part(table.id(), upper));
        tables.set(index, SampleTables.split(table, position, key, child));
    }

    void answerLate() {
        if (!delayed.isEmpty()) {
            Delayed late = delayed.remove(random.nextInt(delayed.size()));
            late.fates().forEach(fate -> fate.isUnanswered = false);
            cluster.reply(late.question(), late.answer());
            cluster.settle();
        }
    }

    /** The connection to a node breaks, with the answers that are on their way. */
    void disconnect(NodeId node) {
        delayed.removeIf(late -> late.question().to().node().equals(node));
        cluster.disconnect(node);
    }

    @Override
    public @Nullable PartitionResponse apply(NodeId node, PartitionCall call) {
        Part part = Objects.requireNonNull(parts.get(call.group().value()));
        boolean isBatch = call.request() instanceof WriteBatch;
        List<Write> writes =
                call.request() instanceof WriteBatch batch
                        ? batch.writes()
                        : List.of((Write) call.request());
        assertThat(!isBatch || cluster.featureLevel >= FeatureLevel.WRITE_BATCHES).isTrue();
        List<Fate> called = writes.stream().map(write -> arrived(write, part, isBatch)).toList();
        PartitionResponse ofAll =
                node.equals(part.leader) ? null : new NotLeader(Optional.of(part.leader));
        if (ofAll == null && random.nextInt(4 * faultEvery) == 0) {
            ofAll = random.nextBoolean() ? new Overloaded() : new Indeterminate();
        }
        List<PartitionResponse> answers = new ArrayList<>();
        for (Fate fate : called) {
            PartitionResponse response = ofAll == null ? evaluate(fate, part) : ofAll;
            fate.isDone |= response instanceof Indeterminate && random.nextBoolean();
            fate.response = response;
            answers.add(response);
        }
        PartitionResponse answer =
                isBatch && ofAll == null ? new BatchAnswered(answers) : answers.getFirst();
        if (random.nextInt(faultEvery) != 0) {
            return answer;
        }
        called.forEach(fate -> fate.isUnanswered = true);
        Envelope question =
                cluster.sent.reversed().stream()
                        .filter(envelope -> envelope.message().equals(call))
                        .findFirst()
                        .orElseThrow();
        delayed.add(new Delayed(question, new PartitionAnswer(call.callId(), answer), called));
        return null;
    }

    private Fate arrived(Write write, Part part, boolean isBatch) {
        Fate fate = Objects.requireNonNull(fates.get(write.key()));
        assertThat(part.table).as("the table of %s", fate).isEqualTo(fate.table);
        assertThat(write.notBlind()).isEqualTo(fate.asked);
        assertThat(write.blind()).as("whether %s is blind", fate).isEqualTo(fate.mayBeBlind);
        assertThat(fate.isDone || fate.isUnanswered || fate.response instanceof Indeterminate)
                .as("a write that may be done is never sent again, but %s", fate)
                .isFalse();
        fate.wasInBatch |= isBatch;
        return fate;
    }

    private PartitionResponse evaluate(Fate fate, Part part) {
        PlacementKey key = fate.asked.key();
        if (!part.range.contains(key)) {
            return key.compareTo(part.range.from()) < 0 ? new NotHere() : part.elsewhere;
        } else if (random.nextInt(faultEvery) == 0) {
            return randomFault();
        }
        fate.isDone = true;
        fate.beforeBytes = fate.mayBeBlind ? 0 : random.nextInt(3_000);
        fate.indexUnits = random.nextInt(3);
        Written written =
                new Written(
                        Optional.empty(),
                        Optional.empty(),
                        fate.beforeBytes,
                        0,
                        0,
                        fate.indexUnits == 0
                                ? List.of()
                                : List.of(new IndexUnits("local", TableId.NONE, fate.indexUnits)));
        return random.nextInt(10) == 0 ? new OverCap(written, 0) : written;
    }

    private PartitionResponse randomFault() {
        return switch (random.nextInt(10)) {
            case 0 -> new Indeterminate();
            case 1 -> new Refused(new ApiError.Validation("invalid"), 0);
            case 2 -> new Refused(new ApiError.ItemCollectionSizeLimitExceeded("large"), 0);
            case 3 -> Refused.THROTTLED;
            case 4 -> PartitionHost.DISK_FULL;
            case 5 -> new Overloaded();
            case 6 -> new Conflict(new TransactionIntent(new TransactionId(1, 1), "id", 1), false);
            case 7 -> new NotLeader(Optional.empty());
            default -> new PartitionResponse.Unavailable("the item cannot be read");
        };
    }
}
