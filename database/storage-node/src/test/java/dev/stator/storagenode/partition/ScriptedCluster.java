package dev.stator.storagenode.partition;

import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDefinition;
import dev.stator.protocol.clock.ClockJumps;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.protocol.messages.SplitMessage.SplitPartition;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.partition.History.Operation;
import dev.stator.storagenode.partition.ScriptedHost.TestCaller;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Three replicas of one partition on one log, which behaves as a replication group may: entries are
 * refused, committed late or, after a change of leader, never; replicas take, store and report them
 * each in its own time; reads come back in any order, or fail; leases and deadlines run out; a
 * leader that has been replaced is notified late; clocks differ; nodes restart. Everything is drawn
 * from one source of randomness.
 */
final class ScriptedCluster {
    private static final int NODES = 3;

    /** Nothing; about one of the items; a few; all of them. */
    private static final List<Long> ITEM_CACHES = List.of(0L, 300L, 1_500L, 1L << 20);

    /** What may happen, and how often: each run draws one of the weights. */
    private enum Event {
        READ_COMPLETES(40, 100, 300),
        READ_FAILS(0, 3, 10),
        SCAN_STEPS(20, 100, 100),
        FLUSH(20, 60, 150),
        COMMIT(50, 150, 150),
        TAKE(50, 150, 150),
        STORE(50, 150, 150),
        REPORT(50, 150, 150),
        CIRCUMSTANCES_CHANGE(20, 20, 40),
        CLOCK_JUMPS(0, 2, 6),
        DEADLINE_PASSES(0, 5, 15),
        LEADER_WORKS(20, 20, 40),
        ROWS_ARE_REPAIRED(0, 0, 3),
        LEASE_CHANGES(20, 20, 50),
        REPLACED_LEADER_LEARNS(5, 20, 50),
        ELECTION(1, 5, 20),
        RESTART(0, 1, 3);

        private final int low;
        private final int middle;
        private final int high;

        Event(int low, int middle, int high) {
            this.low = low;
            this.middle = middle;
            this.high = high;
        }

        int draw(Random random) {
            return switch (random.nextInt(3)) {
                case 0 -> low;
                case 1 -> middle;
                default -> high;
            };
        }
    }

    private final Random random;
    private final long collectionBytesMax;
    private final long itemCacheBytes;

    /**
     * With an archive, leaders close timestamps and add time records to entries. Without one,
     * clocks jump far.
     */
    private final boolean hasArchive;

    /** Whether the oldest read stays behind for long. */
    private final boolean stallsReads;

    /** Whether a millisecond passes with each step. Otherwise many writes share one. */
    private final boolean ticks;

    private final EnumMap<Event, Integer> weights = new EnumMap<>(Event.class);
    private final int totalWeight;
    private final History history;
    private final ClusterListener listener;
    private final List<Node> nodes = new ArrayList<>();
    private final List<LogEntry> log = new ArrayList<>();
    private ReplicaDescriptor descriptor;
    private long committedLsn;
    private Ballot ballot = Ballot.NONE;
    private Node leader;
    private long nowMillis = 2_000_000_000_000L;

    /** The split that leaders are to make, until one reports the outcome. */
    private @Nullable Split split;

    /** Runs fast, so that a short history has many looks for expired items. */
    private long expiryNanos;

    private long lastChild = 100;

    /** Whom each request went to. */
    private final List<ScriptedHost> asked = new ArrayList<>();

    private final Set<ScriptedHost> gone = new HashSet<>();

    private record Split(GroupId child, PlacementKey key, boolean followsChild) {}

    private final class Node {
        private final NodeId id;
        private ScriptedHost host;
        private ItemCache cache = new ItemCache(itemCacheBytes);
        private Partition partition;

        /** Whether the partition has been notified that it leads. */
        private boolean askedToLead;

        /** The end of the log as a replaced leader sees it. */
        private long ownLastLsn;

        private long aheadMillis;

        /** Taken by the partition, not yet in the store. */
        private final ArrayDeque<StoreBatch> batches = new ArrayDeque<>();

        Node(int number) {
            id = new NodeId(0, number);
            host = new ScriptedHost();
            partition = start();
        }

        private Partition start() {
            ScriptedHost current = host;
            current.log = this::propose;
            current.collectionBytesMax = collectionBytesMax;
            current.wallClockMillis = nowMillis + aheadMillis;
            if (hasArchive) {
                current.clockJumps =
                        new ClockJumps(
                                () -> current.wallClockMillis * 1_000,
                                () -> nowMillis * 1_000,
                                () -> 0);
            }
            current.hasGivenUp =
                    caller -> {
                        Operation operation = history.operations().get(caller.id());
                        listener.evaluates(operation, current, committedLsn);
                        return operation.hasGivenUp;
                    };
            current.answered =
                    caller -> {
                        Operation operation = history.operations().get(caller.id());
                        operation.response = current.answers.get(caller);
                        operation.committedLsn = committedLsn;
                        listener.answered(operation);
                    };
            return new Partition(descriptor, current, cache, current.storedLsn, current.state);
        }

        private OptionalLong propose(byte[] command) {
            if (random.nextInt(25) == 0) {
                host.isDiskFull = random.nextBoolean();
                listener.refused(command, host);
                return OptionalLong.empty();
            }
            if (this != leader) {
                return OptionalLong.of(++ownLastLsn);
            }
            append(LogEntry.Kind.COMMAND, command);
            return OptionalLong.of(log.size());
        }

        /** Waiting reads are never answered; what is stored stays. */
        void restart() {
            stopLeading();
            ScriptedHost before = host;
            gone.add(before);
            host = new ScriptedHost();
            host.store.putAll(before.store);
            host.state = before.state;
            host.storedLsn = before.storedLsn;
            host.leader = before.leader;
            batches.clear();
            partition = start();
        }

        /** Becomes a replica of a split's child, which shares its parent's cache. */
        void becomeChild(StoreBatch first) {
            stopLeading();
            while (host.storedLsn < first.appliedLsn()) {
                take();
                host.store(batches.remove());
            }
            partition.applied(host.storedLsn);
            host.storedLsn--;
            host.store(first);
            restart();
        }

        boolean replaced() {
            return askedToLead && this != leader;
        }

        long takenLsn() {
            return host.storedLsn + batches.size();
        }

        void take() {
            // A leader that has not heard of its successor hears of no commits either.
            if (!replaced() && takenLsn() < committedLsn) {
                batches.add(partition.apply(log.get((int) takenLsn())));
            }
        }

        void store() {
            StoreBatch batch = batches.poll();
            if (batch != null) {
                host.store(batch);
                listener.stored(batch, host);
                if (split != null && split.followsChild()) {
                    long child = split.child().value();
                    batch.child()
                            .filter(first -> first.groupId() == child)
                            .ifPresent(ScriptedCluster.this::followChild);
                }
            }
        }

        void report() {
            if (partition.appliedLsn() < host.storedLsn) {
                partition.applied(host.storedLsn);
            }
        }

        void stopLeading() {
            if (askedToLead) {
                askedToLead = false;
                listener.leadershipEnds();
                partition.stopLeading();
                listener.stepEnded();
            }
        }

        void flush() {
            if (host.wantsFlush) {
                host.wantsFlush = false;
                partition.flush();
            }
        }

        /** The reads of a batch often come back together. */
        void completeSomeReads() {
            int first = stallsReads && random.nextInt(8) != 0 ? 1 : 0;
            for (int i = random.nextInt(4); i >= 0 && first < host.reads.size(); i--) {
                host.completeRead(random.nextInt(first, host.reads.size()));
            }
        }

        void failSomeRead() {
            if (!host.reads.isEmpty()) {
                ScriptedHost.Read read = host.reads.remove(random.nextInt(host.reads.size()));
                listener.readFails(read.key());
                read.damaged().run();
            }
        }

        void stepSomeScan() {
            for (int i = random.nextInt(16); i >= 0 && !host.scans.isEmpty(); i--) {
                host.scans.get(random.nextInt(host.scans.size())).step();
            }
        }

        boolean finish() {
            boolean busy =
                    !host.reads.isEmpty()
                            || !host.scans.isEmpty()
                            || host.wantsFlush
                            || partition.appliedLsn() < committedLsn;
            host.completeReads();
            host.completeScans();
            flush();
            while (takenLsn() < committedLsn) {
                take();
            }
            while (!batches.isEmpty()) {
                store();
            }
            report();
            return busy;
        }
    }

    ScriptedCluster(
            Random random,
            History history,
            ReplicaDescriptor descriptor,
            long collectionBytesMax,
            ClusterListener listener) {
        this.random = random;
        this.descriptor = descriptor;
        this.collectionBytesMax = collectionBytesMax;
        this.itemCacheBytes = ITEM_CACHES.get(random.nextInt(ITEM_CACHES.size()));
        this.hasArchive = random.nextBoolean();
        this.stallsReads = random.nextInt(3) == 0;
        this.ticks = random.nextInt(4) != 0;
        this.history = history;
        this.listener = listener;
        int total = 0;
        for (Event event : Event.values()) {
            int weight = event.draw(random);
            weights.put(event, weight);
            total += weight;
        }
        totalWeight = total;
        for (int i = 0; i < NODES; i++) {
            nodes.add(new Node(i));
        }
        leader = nodes.getFirst();
        elect();
    }

    private void append(LogEntry.Kind kind, byte[] payload) {
        log.add(new LogEntry(log.size() + 1, ballot, kind, payload));
        listener.appended(log.getLast(), leader.host);
    }

    List<LogEntry> committedLog() {
        return List.copyOf(log.subList(0, (int) committedLsn));
    }

    ScriptedHost host(int index) {
        return nodes.get(index).host;
    }

    GroupId group() {
        return descriptor.group();
    }

    /** Returns the leader's clock. */
    long clockMicros() {
        return leader.host.wallClockMillis * 1_000;
    }

    /** Sends a request, mostly to the leader. */
    void send(PartitionRequest<?> request) {
        send(random.nextInt(8) == 0 ? someNode() : leader, request, false);
    }

    /** Gives the leader the writes of one call. */
    List<Operation> sendBatch(List<Write> writes) {
        return writes.stream().map(write -> send(leader, write, true)).toList();
    }

    private Operation send(Node node, PartitionRequest<?> request, boolean isOfBatch) {
        Operation operation = history.invoked(request, node.takenLsn());
        asked.add(node.host);
        listener.invoked(operation);
        node.partition.handle(new TestCaller(operation.id, isOfBatch), request);
        listener.stepEnded();
        return operation;
    }

    /** Tells the leader of the table's definition. It ignores that if it cannot take it now. */
    void define(long version, TableDefinition definition) {
        leader.partition.metadata().defineTable(version, definition, () -> {});
    }

    /** Orders a split, unless one is in flight. The cluster goes on as one of the two parts. */
    void split(PlacementKey key, boolean followsChild) {
        if (split == null) {
            split = new Split(new GroupId(++lastChild), key, followsChild);
        }
    }

    private void advanceSplit() {
        if (split == null) {
            return;
        }
        var table =
                leader.partition
                        .tableMetadata()
                        .map(it ->
                                new SplitMessage.TableView(
                                        it.version(),
                                        it.definition(),
                                        it.stream().filter(StreamBounds::isOpen)));
        var order = new SplitPartition(group(), split.child(), split.key(), leader.id, table);
        var members = List.of(new Member(leader.id, Member.Role.STORAGE));
        var group = new SplittingGroup(log, members, Optional.empty());
        if (leader.partition
                .splitProposer()
                .advance(order, group, nowMillis * 1_000_000)
                .isPresent()) {
            split = null;
        }
    }

    /** No replica has stored the split before, so no write follows it in the log. */
    private void followChild(StoreBatch first) {
        nodes.forEach(Node::stopLeading);
        var made =
                (Command.SplitOff)
                        CommandCodec.decode(log.get((int) first.appliedLsn() - 1).payload());
        descriptor =
                new ReplicaDescriptor(
                        made.child(),
                        descriptor.tableId(),
                        made.range(),
                        List.of(),
                        descriptor.localSchema());
        nodes.forEach(node -> node.becomeChild(first));
        split = null;
        committedLsn = first.appliedLsn();
        truncate(committedLsn);
        listener.followsChild(descriptor);
        elect();
    }

    /** Whether the request went to a node that restarted. */
    boolean mayBeUnanswered(Operation operation) {
        return gone.contains(asked.get(operation.id));
    }

    private Node someNode() {
        return nodes.get(random.nextInt(NODES));
    }

    /** Lets one thing happen. */
    void step() {
        pass(ticks ? 1 : 0);
        Node node = random.nextInt(3) == 0 ? someNode() : leader;
        int draw = random.nextInt(totalWeight);
        for (Map.Entry<Event, Integer> candidate : weights.entrySet()) {
            draw -= candidate.getValue();
            if (draw < 0) {
                happen(candidate.getKey(), node);
                listener.stepEnded();
                return;
            }
        }
    }

    private void happen(Event event, Node node) {
        switch (event) {
            case READ_COMPLETES -> node.completeSomeReads();
            case READ_FAILS -> node.failSomeRead();
            case SCAN_STEPS -> node.stepSomeScan();
            case FLUSH -> node.flush();
            case COMMIT ->
                    committedLsn +=
                            random.nextInt((int) Math.min(4, log.size() - committedLsn) + 1);
            case TAKE -> repeat(node::take);
            case STORE -> repeat(node::store);
            case REPORT -> node.report();
            case CIRCUMSTANCES_CHANGE -> changeCircumstances(node);
            case CLOCK_JUMPS -> setClock(node);
            case DEADLINE_PASSES -> {
                int id = history.size() - 1 - random.nextInt(8);
                if (id >= 0) {
                    history.operations().get(id).hasGivenUp = true;
                }
            }
            case LEADER_WORKS -> work();
            case ROWS_ARE_REPAIRED -> node.partition.invalidateCache();
            case LEASE_CHANGES -> leader.host.serves = random.nextInt(6) != 0;
            case REPLACED_LEADER_LEARNS -> {
                if (node.replaced()) {
                    node.stopLeading();
                }
            }
            case ELECTION -> {
                leader = random.nextBoolean() ? leader : someNode();
                elect();
            }
            case RESTART -> restart(node);
        }
    }

    private void repeat(Runnable step) {
        for (int i = random.nextInt(3); i >= 0; i--) {
            step.run();
        }
    }

    private void pass(int millis) {
        nowMillis += millis;
        nodes.forEach(node -> node.host.wallClockMillis = nowMillis + node.aheadMillis);
    }

    private void changeCircumstances(Node node) {
        pass(random.nextInt(200));
        node.host.viewsAtCall = random.nextBoolean();
        node.host.servesEventually = random.nextInt(4) != 0;
    }

    private void setClock(Node node) {
        boolean isFar = !hasArchive && random.nextInt(8) == 0;
        node.aheadMillis = isFar ? 30_000 : random.nextInt(-1_000, 1_000);
        node.host.wallClockMillis = nowMillis + node.aheadMillis;
    }

    /** Lets the leader do what no client asks for. */
    private void work() {
        advanceSplit();
        listener.stepEnded();
        expiryNanos += 500_000_000;
        leader.partition.expireItems(expiryNanos);
        if (hasArchive) {
            leader.partition
                    .closeTimestamp(clockMicros() - random.nextInt(100) * 1_000L)
                    .ifPresent(
                            micros -> listener.timestampClosed(micros, leader.host, committedLsn));
        }
    }

    private void restart(Node node) {
        node.cache = new ItemCache(itemCacheBytes);
        node.restart();
        if (node == leader) {
            leader = someNode();
            elect();
        }
    }

    private void truncate(long lsn) {
        log.subList((int) lsn, log.size()).clear();
        listener.truncated(lsn);
    }

    /**
     * The leader begins a new ballot on some log that has all that is committed. The one before
     * holds no lease any more; unless it is the same node it does not know yet.
     */
    private void elect() {
        for (Node node : nodes) {
            node.ownLastLsn = Math.max(node.ownLastLsn, log.size());
        }
        truncate(committedLsn + random.nextInt((int) (log.size() - committedLsn) + 1));
        ballot = ballot.next(leader.id);
        append(LogEntry.Kind.BALLOT_START, new byte[0]);
        leader.stopLeading();
        leader.askedToLead = true;
        leader.partition.startLeading(log.size());
        for (Node node : nodes) {
            node.host.serves = node == leader;
            node.host.leader = Optional.of(leader.id);
        }
    }

    /** Completes everything that is in flight, without further faults. */
    void finish() {
        leader.host.serves = true;
        for (Node node : nodes) {
            if (node.replaced()) {
                node.stopLeading();
            }
        }
        boolean busy = true;
        for (int round = 0; busy; round++) {
            HistoryChecker.require(round < 1_000, "all work ends once faults do");
            committedLsn = log.size();
            busy = split != null;
            advanceSplit();
            for (Node node : nodes) {
                busy |= node.finish();
                listener.stepEnded();
            }
            busy |= committedLsn < log.size();
        }
    }
}
