package dev.stator.router.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.router.routing.Caller;
import dev.stator.storagenode.partition.ExpiryClock;
import dev.stator.storagenode.partition.ItemCache;
import dev.stator.storagenode.partition.Partition;
import dev.stator.storagenode.partition.PartitionHost;
import dev.stator.storagenode.partition.PlainPartitionHost;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Real partitions of a table and of the ledger, and real coordinators. What happens next is drawn:
 * messages arrive in any order, late, twice or never; entries are committed late, or lost with
 * their leader; leaders change, coordinators die; no two clocks agree.
 */
final class TransactedCluster {
    static final TableDescriptor TABLE = SampleTables.active("accounts", 7, 3);
    private static final TableDescriptor LEDGER = SampleTables.active("transactions", 9, 2);
    private static final long WALL_MILLIS = 1_700_000_000_000L;
    private static final int SKEW_MILLIS = 2_000;
    private static final int COORDINATORS = 3;
    private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /** A partition may be out of reach for longer than a coordinator tells it how to end. */
    private static final long OUTAGE_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** From one step of the walk over the ledger to the next, and what that takes. */
    private static final long WALK_NANOS_MAX = TimeUnit.SECONDS.toNanos(12);

    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final ApiError NO_ANSWER = new ApiError.InternalServerError("no answer");

    private final Random random;
    private final int skewMillisMax;
    private final List<Replica> replicas = new ArrayList<>();
    private final List<Coordinator> coordinators = new ArrayList<>();
    private final List<Runnable> inFlight = new ArrayList<>();

    /** Second copies of messages, which may come when everything is over. */
    private final List<Runnable> late = new ArrayList<>();

    /** What a test keeps back. */
    private final List<Runnable> kept = new ArrayList<>();

    private Predicate<PartitionRequest<?>> keptBack = _ -> false;

    private final PriorityQueue<Timer> timers = new PriorityQueue<>();
    private boolean tableDeleted;
    private long nowNanos;
    private long timerCount;
    private boolean isFaultFree = true;

    private record Timer(long atNanos, long number, BooleanSupplier live, Runnable task)
            implements Comparable<Timer> {
        @Override
        public int compareTo(Timer other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    TransactedCluster(Random random) {
        this(random, SKEW_MILLIS);
    }

    /**
     * @param skewMillisMax how far clocks may be from the right time
     */
    TransactedCluster(Random random, int skewMillisMax) {
        this.random = random;
        this.skewMillisMax = skewMillisMax;
        for (TableDescriptor table : List.of(TABLE, LEDGER)) {
            for (PartitionDescriptor partition : table.partitions()) {
                replicas.add(new Replica(table.id(), partition));
            }
        }
        for (int i = 0; i < COORDINATORS; i++) {
            coordinators.add(new Coordinator(skew()));
        }
    }

    // ---- Partitions

    /** One partition, as its successive leaders have it. */
    private final class Replica implements PlainPartitionHost {
        private final ReplicaDescriptor descriptor;
        private final NavigableMap<byte[], byte[]> store = new TreeMap<>(Arrays::compareUnsigned);
        private final List<LogEntry> log = new ArrayList<>();
        private final ArrayDeque<StoreBatch> batches = new ArrayDeque<>();
        private long committedLsn;
        private long storedLsn;
        private byte[] state = {};
        private Ballot ballot = Ballot.NONE;
        private Partition partition;
        private int runs;
        private long skewMillis = skew();
        private long cutOffUntilNanos;

        Replica(TableId table, PartitionDescriptor place) {
            descriptor =
                    new ReplicaDescriptor(
                            new GroupId(place.groupId()), table.value(), place.range(), List.of());
            partition = new Partition(descriptor, this, new ItemCache(0));
            lead();
        }

        private void lead() {
            ballot = ballot.next(new NodeId(0, 1));
            append(LogEntry.Kind.BALLOT_START, new byte[0]);
            partition.startLeading(log.size());
            for (long i = committedLsn; i < log.size(); i++) {
                inFlight.add(this::commit);
            }
        }

        /** What is not committed may be lost. The next leader is another replica, or the same. */
        void elect() {
            int open = (int) (log.size() - committedLsn);
            log.subList((int) committedLsn + random.nextInt(open + 1), log.size()).clear();
            skewMillis = skew();
            partition.stopLeading();
            if (random.nextBoolean()) {
                batches.forEach(this::store);
                batches.clear();
                runs++;
                partition = new Partition(descriptor, this, new ItemCache(0), storedLsn, state);
            }
            lead();
        }

        private void append(LogEntry.Kind kind, byte[] payload) {
            log.add(new LogEntry(log.size() + 1, ballot, kind, payload));
        }

        private void commit() {
            if (committedLsn < log.size()) {
                batches.add(partition.apply(log.get((int) committedLsn++)));
                inFlight.add(this::applyNext);
            }
        }

        private void applyNext() {
            StoreBatch batch = batches.poll();
            if (batch != null) {
                store(batch);
                partition.applied(storedLsn);
            }
        }

        private void store(StoreBatch batch) {
            assertThat(batch.rangeDeletes()).isEmpty();
            for (StoreWrite write : batch.writes()) {
                switch (write) {
                    case StoreWrite.Put(byte[] key, StoreValue value) ->
                            store.put(key, value.toArray());
                    case StoreWrite.Delete(byte[] key) -> store.remove(key);
                }
            }
            storedLsn = batch.appliedLsn();
            state = batch.state();
        }

        private NavigableMap<byte[], byte[]> items() {
            return store.subMap(
                    StoreKey.from(descriptor.tableId(), descriptor.range()),
                    true,
                    StoreKey.toExclusive(descriptor.tableId(), descriptor.range()),
                    false);
        }

        @Override
        public OptionalLong propose(byte[] command) {
            if (!isFaultFree && random.nextInt(50) == 0) {
                return OptionalLong.empty();
            }
            append(LogEntry.Kind.COMMAND, command);
            inFlight.add(this::commit);
            return OptionalLong.of(log.size());
        }

        @Override
        public boolean holdsLease() {
            return true;
        }

        @Override
        public boolean servesEventualReads() {
            return true;
        }

        @Override
        public Optional<NodeId> leader() {
            return Optional.empty();
        }

        private void later(Runnable completion) {
            int ofRun = runs;
            inFlight.add(() -> {
                if (ofRun == runs) {
                    completion.run();
                }
            });
        }

        @Override
        public void read(byte[] key, Consumer<byte @Nullable []> then, Runnable damaged) {
            later(() -> then.accept(store.get(key)));
        }

        @Override
        public void scan(
                byte[] from,
                byte @Nullable [] to,
                boolean forward,
                Collector collector,
                ScanEnd end) {
            later(() -> {
                var range =
                        to == null
                                ? store.tailMap(from, true)
                                : store.subMap(from, true, to, false);
                for (var entry : range.entrySet()) {
                    if (!collector.collect(entry.getKey(), entry.getValue())) {
                        break;
                    }
                }
                end.done();
            });
        }

        @Override
        public long collectionBytesMax() {
            return Long.MAX_VALUE;
        }

        @Override
        public ExpiryClock expiryClock() {
            return ExpiryClock.atMillis(wallClockMillis());
        }

        @Override
        public long wallClockMillis() {
            return wall(skewMillis);
        }

        @Override
        public void answer(Caller caller, PartitionResponse response) {
            Asker asker = (Asker) caller;
            if (!lost()) {
                inFlight.add(() -> asker.call().answered(asker.attempt(), response));
            }
        }

        @Override
        public void corrupt(byte[] key, String detail) {
            throw new AssertionError("corrupt: " + detail);
        }

        @Override
        public void evaluationFailed(Throwable cause) {
            throw new AssertionError(cause);
        }
    }

    private record Asker(Call call, int attempt) implements PartitionHost.Caller {}

    // ---- Coordinators

    /** A router's coordinator, as long as its process lives. */
    final class Coordinator implements TransactionPort {
        private final long skewMillis;
        private final Transactions transactions = new Transactions(this, random.nextLong());
        private boolean alive = true;

        Coordinator(long skewMillis) {
            this.skewMillis = skewMillis;
        }

        /** Its process ends. */
        void die() {
            alive = false;
        }

        void write(WriteTransaction transaction, Consumer<WriteOutcome> then) {
            transactions.write(transaction, this::call, then);
        }

        void read(ReadTransaction transaction, Consumer<ReadOutcome> then) {
            transactions.read(transaction, this::call, then);
        }

        Transactions transactions() {
            return transactions;
        }

        /** A write outside of transactions. */
        void write(PartitionRequest.Write write, Consumer<Reply> then) {
            call(TABLE.id(), write.key(), write, then);
        }

        @Override
        public void call(
                TableId table,
                PlacementKey key,
                PartitionRequest<?> request,
                Consumer<Reply> then) {
            new Call(this, replicaOf(table, key), request, (reply, _) -> then.accept(reply))
                    .start();
        }

        @Override
        public void callRange(TableId table, PartitionRequest.Range request, RangeCallback then) {
            new Call(this, replicaOf(table, request.range().from()), request, then::accept).start();
        }

        @Override
        public void findTable(
                String accountId, String tableName, Consumer<Optional<TableDescriptor>> then) {
            after(AGAIN_NANOS, () -> then.accept(Optional.of(LEDGER)));
        }

        @Override
        public void callAdmin(AdminRequest request, Consumer<AdminResponse> then) {
            throw new AssertionError("the ledger is there already");
        }

        @Override
        public void after(long nanos, Runnable task) {
            timer(nanos, () -> alive, task);
        }

        @Override
        public long nowNanos() {
            return nowNanos;
        }

        @Override
        public long wallMillis() {
            return wall(skewMillis);
        }
    }

    /** A call as the router makes it: what certainly was not done is asked again. */
    private final class Call {
        private final Coordinator owner;
        private final Replica replica;
        private final PartitionRequest<?> request;
        private final BiConsumer<TransactionPort.Reply, Optional<PlacementKey>> then;
        private int attempt;
        private boolean asked;
        private boolean ended;

        Call(
                Coordinator owner,
                Replica replica,
                PartitionRequest<?> request,
                BiConsumer<TransactionPort.Reply, Optional<PlacementKey>> then) {
            this.owner = owner;
            this.replica = replica;
            this.request = request;
            this.then = then;
        }

        void start() {
            send();
            timer(
                    DEADLINE_NANOS,
                    () -> !ended && owner.alive,
                    () -> end(failed(!isWrite() || !asked)));
        }

        private boolean isWrite() {
            return request instanceof PartitionRequest.Write
                    || request instanceof PartitionRequest.Prepare;
        }

        private void send() {
            if (tableDeleted && replica.descriptor.tableId() == TABLE.id().value()) {
                inFlight.add(() -> end(new TransactionPort.Reply.Gone()));
                return;
            }
            asked = true;
            int number = ++attempt;
            Runnable arrival = () -> replica.partition.handle(new Asker(this, number), request);
            if (keptBack.test(request)) {
                kept.add(arrival);
            } else if (!lost() && nowNanos >= replica.cutOffUntilNanos) {
                deliver(arrival);
            }
            if (!isFaultFree && random.nextInt(10) == 0) {
                late.add(() -> replica.partition.handle(new Asker(this, -1), request));
            }
        }

        void answered(int number, PartitionResponse response) {
            if (ended || number != attempt || !owner.alive) {
                return;
            }
            switch (response) {
                case PartitionResponse.Served served ->
                        end(new TransactionPort.Reply.Served(served));
                case PartitionResponse.Indeterminate _ -> {
                    if (isWrite()) {
                        end(failed(false));
                    } else {
                        again();
                    }
                }
                case PartitionResponse.NotLeader _,
                        PartitionResponse.NotHere _,
                        PartitionResponse.Moved _,
                        PartitionResponse.Overloaded _,
                        PartitionResponse.OverCap _,
                        PartitionResponse.Unavailable _ ->
                        again();
            }
        }

        private void again() {
            asked = false;
            timer(AGAIN_NANOS, () -> !ended && owner.alive, this::send);
        }

        private static TransactionPort.Reply failed(boolean nothingDone) {
            return new TransactionPort.Reply.Failed(NO_ANSWER, nothingDone);
        }

        private void end(TransactionPort.Reply reply) {
            ended = true;
            then.accept(reply, Optional.ofNullable(replica.descriptor.range().to()));
        }
    }

    private Replica replicaOf(TableId table, PlacementKey key) {
        return replicas.stream()
                .filter(each ->
                        each.descriptor.tableId() == table.value()
                                && each.descriptor.range().contains(key))
                .findFirst()
                .orElseThrow();
    }

    // ---- What happens

    private int skew() {
        return random.nextInt(2 * skewMillisMax + 1) - skewMillisMax;
    }

    private long wall(long skewMillis) {
        return WALL_MILLIS + TimeUnit.NANOSECONDS.toMillis(nowNanos) + skewMillis;
    }

    private boolean lost() {
        return !isFaultFree && random.nextInt(40) == 0;
    }

    /** Some messages take long enough for whole transactions to pass by. */
    private void deliver(Runnable message) {
        if (!isFaultFree && random.nextInt(10) == 0) {
            long nanos = random.nextLong(SLOW_NANOS);
            timer(nanos, () -> true, () -> inFlight.add(message));
        } else {
            inFlight.add(message);
        }
    }

    private void timer(long nanos, BooleanSupplier live, Runnable task) {
        timers.add(new Timer(nowNanos + nanos, timerCount++, live, task));
    }

    Coordinator someCoordinator() {
        return coordinators.get(random.nextInt(coordinators.size()));
    }

    /** One more router, whose clock is that far ahead; negative where it is behind. */
    Coordinator newCoordinator(long skewMillis) {
        Coordinator coordinator = new Coordinator(skewMillis);
        coordinators.add(coordinator);
        return coordinator;
    }

    /** {@link #TABLE} is no more. */
    void deleteTable() {
        tableDeleted = true;
    }

    /** Such requests do not arrive from now on. */
    void keepBack(Predicate<PartitionRequest<?>> which) {
        keptBack = which;
    }

    /** Requests arrive again, those that were kept back too. */
    void letArrive() {
        keepBackNothing().forEach(Runnable::run);
    }

    /** Requests arrive again. Those that were kept back are given to the caller, in their order. */
    List<Runnable> keepBackNothing() {
        keptBack = _ -> false;
        List<Runnable> arrivals = List.copyOf(kept);
        kept.clear();
        return arrivals;
    }

    /** Starts to inject faults. */
    void disturb() {
        isFaultFree = false;
    }

    /** From now on there is none, and all that was late arrives. */
    void stopFaults() {
        isFaultFree = true;
        replicas.forEach(each -> each.cutOffUntilNanos = 0);
        inFlight.addAll(late);
        late.clear();
    }

    /** Lets one thing happen. */
    void step() {
        stepUntil(Long.MAX_VALUE);
    }

    private void stepUntil(long untilNanos) {
        nowNanos += random.nextInt(1_000_000);
        if (!isFaultFree) {
            startFaults();
        }
        if (random.nextInt(20) == 0) {
            someCoordinator().transactions.tick();
        }
        runDue();
        if (!inFlight.isEmpty() && (isFaultFree || random.nextInt(100) != 0)) {
            inFlight.remove(random.nextInt(inFlight.size())).run();
        } else {
            idle(timers.isEmpty() ? nowNanos : untilNanos);
            runDue();
        }
    }

    /** Nothing is in flight: time passes until then, or until something is due. */
    private void idle(long untilNanos) {
        Timer next = timers.peek();
        long dueNanos = next == null ? untilNanos : Math.min(untilNanos, next.atNanos());
        nowNanos = Math.max(nowNanos, dueNanos);
    }

    private void runDue() {
        while (!timers.isEmpty() && timers.peek().atNanos() <= nowNanos) {
            Timer due = timers.remove();
            if (due.live().getAsBoolean()) {
                due.task().run();
            }
        }
        while (!timers.isEmpty() && !timers.peek().live().getAsBoolean()) {
            timers.remove();
        }
    }

    private void startFaults() {
        if (random.nextInt(200) == 0) {
            replicas.get(random.nextInt(replicas.size())).elect();
        }
        if (random.nextInt(400) == 0) {
            int index = random.nextInt(COORDINATORS);
            coordinators.get(index).die();
            coordinators.set(index, new Coordinator(skew()));
        }
        if (random.nextInt(2_000) == 0) {
            replicas.get(random.nextInt(replicas.size())).cutOffUntilNanos =
                    nowNanos + random.nextLong(OUTAGE_NANOS);
        }
        if (!late.isEmpty() && random.nextInt(60) == 0) {
            inFlight.add(late.remove(random.nextInt(late.size())));
        }
    }

    /**
     * Lets enough time pass for all calls in flight to end and for the coordinators to scan the
     * ledger.
     */
    void pass(long millis) {
        long untilNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
        while (nowNanos < untilNanos) {
            stepUntil(untilNanos);
            if (inFlight.isEmpty()) {
                idle(Math.min(untilNanos, nowNanos + TimeUnit.MILLISECONDS.toNanos(500)));
                coordinators.forEach(each -> each.transactions.tick());
            }
        }
    }

    /**
     * Describes the coordinators that have work in flight or no longer scan the ledger. The result
     * is empty if all are idle.
     */
    List<Transactions.Activity> unsettled() {
        return coordinators.stream()
                .map(each -> each.transactions.activity())
                .filter(activity ->
                        activity.open() + activity.recovering() > 0
                                || nowNanos - activity.idleAtNanos() > WALK_NANOS_MAX)
                .toList();
    }

    /** Items that are prepared. */
    long preparedItems() {
        long count = 0;
        for (Replica replica : replicas) {
            var rows = StoreKey.leadershipRowsOf(replica.descriptor.group());
            count +=
                    replica.store.subMap(rows.from(), rows.to()).keySet().stream()
                            .filter(StoreKey::isPrepared)
                            .count();
        }
        return count;
    }

    /** Rows of the ledger. */
    long ledgerRecords() {
        long count = 0;
        for (Replica replica : replicas) {
            if (replica.descriptor.tableId() == LEDGER.id().value()) {
                count += replica.items().size();
            }
        }
        return count;
    }
}
