package dev.stator.archive.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.objects.DirectoryCalls;
import dev.stator.archive.objects.StoreCalls;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.jobs.JobWorker.Report;
import dev.stator.protocol.jobs.JobWorker.State;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.protocol.jobs.LoadPort.Outcome;
import dev.stator.protocol.jobs.LoadPort.Row;
import dev.stator.protocol.jobs.RestorePoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the worker and its loader on a scripted source and router. */
class ArchiveWorkerTest {
    private static final int ITEMS = 10 * Loader.BATCH_ITEMS_MAX + 5;
    private static final int ITEM_BYTES = 10;
    private static final RestorePoint RESTORE_POINT = new RestorePoint(1, new TableId(99), 5);
    private static final Outcome LOADED = new LoadPort.Loaded();

    private record Sent(TableId table, List<Row> rows, Consumer<Outcome> then) {}

    private final NavigableMap<PlacementKey, Item> items = new TreeMap<>();
    private final List<Sent> inFlight = new ArrayList<>();
    private final Map<TableId, Set<PlacementKey>> loaded = new TreeMap<>();
    private final ArchiveWorker worker =
            new ArchiveWorker(
                    this::open,
                    (_, _, _, _) -> {
                        throw new AssertionError("only restores");
                    },
                    new JobRun.Context(
                            (table, rows, then) -> inFlight.add(new Sent(table, rows, then)),
                            () -> this.nowNanos,
                            () -> {}),
                    new ArchiveWorker.Concurrency(step -> this.executor.execute(step), 2));
    private Executor executor = Runnable::run;
    private Runnable onRead = () -> {};
    private long nowNanos;
    private int reads;
    private int opens;

    /** The store never answers a step that runs on a virtual thread. */
    private final Semaphore unansweredCalls = new Semaphore(0);

    /** Whether that store is a directory, whose calls return once the mount has a permit. */
    private boolean hangs;

    private final Semaphore mount = new Semaphore(0);

    /** The read of this number throws the failure. */
    private int failingRead = -1;

    private IOException failure = new IOException("the store is away");

    ArchiveWorkerTest() {
        for (int i = 0; i < ITEMS; i++) {
            AttributeValue.S key = new AttributeValue.S("k" + i);
            AttributesBuilder item = new AttributesBuilder();
            item.put("pk", key);
            items.put(PlacementKey.of(key), item.toItem());
        }
    }

    private ItemSource.Cursor open(RestorePoint restorePoint, KeyRange range) {
        opens++;
        Iterator<Map.Entry<PlacementKey, Item>> rest =
                items.entrySet().stream().filter(item -> range.contains(item.getKey())).iterator();
        return () -> {
            if (Thread.currentThread().isVirtual() && hangs) {
                return new DirectoryCalls()
                        .execute(
                                "layer",
                                () -> {
                                    unansweredCalls.release();
                                    mount.acquireUninterruptibly();
                                    throw failure;
                                });
            }
            if (Thread.currentThread().isVirtual()) {
                return StoreCalls.execute(() -> {
                    unansweredCalls.release();
                    while (!Thread.interrupted()) {
                        LockSupport.park();
                    }
                    throw failure;
                });
            }
            onRead.run();
            if (reads++ == failingRead) {
                throw failure;
            }
            if (!rest.hasNext()) {
                return null;
            }
            Map.Entry<PlacementKey, Item> next = rest.next();
            return new ItemSource.Entry(
                    next.getKey(),
                    StoredItem.of(next.getValue(), restorePoint.atMicros(), ITEM_BYTES));
        };
    }

    private static JobOrder order(long id, JobProgress from) {
        return new JobOrder(id, "a", new JobOrder.Load(RESTORE_POINT, new TableId(id)), from, true);
    }

    private static JobOrder order(long id, String account, boolean isCounted) {
        return new JobOrder(
                id, account, order(id, JobProgress.NONE).task(), JobProgress.NONE, isCounted);
    }

    private void begin() {
        worker.assign(List.of(order(1, JobProgress.NONE)));
        settle();
    }

    /** Steps until the worker waits, and returns for how many milliseconds. */
    private long settle() {
        for (int i = 0; i < 100; i++) {
            long millis = worker.step();
            if (millis > 0) {
                return millis;
            }
        }
        throw new AssertionError("the worker never waits");
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            settle();
        }
    }

    private void answer(int index, Outcome outcome) {
        Sent sent = inFlight.remove(index);
        if (outcome.equals(LOADED)) {
            sent.rows()
                    .forEach(row ->
                            loaded.computeIfAbsent(sent.table(), _ -> new TreeSet<>())
                                    .add(row.key()));
        }
        sent.then().accept(outcome);
        settle();
    }

    private Report report() {
        return worker.reports().getFirst();
    }

    private void finish() {
        for (int i = 0;
                i < 1_000
                        && !worker.reports().stream()
                                .allMatch(report -> report.state() == State.DONE);
                i++) {
            if (inFlight.isEmpty()) {
                nowNanos += TimeUnit.MILLISECONDS.toNanos(settle());
                settle();
            } else {
                answer(0, LOADED);
            }
        }
        for (Report report : worker.reports()) {
            assertThat(report)
                    .isEqualTo(
                            new Report(
                                    report.id(),
                                    State.DONE,
                                    new JobProgress(
                                            Optional.of(items.lastKey()),
                                            ITEMS,
                                            (long) ITEMS * ITEM_BYTES),
                                    ""));
        }
    }

    /**
     * With any order of answers and any deferrals, no checkpoint passes an item that is not loaded.
     */
    @Test
    void aCheckpointCoversOnlyLoadedItemsAndAnotherWorkerResumesAtIt() {
        for (int seed = 0; seed < 20; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            loaded.clear();
            worker.assign(List.of());
            begin();
            for (int i = 0; i < 1_000 && report().state() != State.DONE; i++) {
                if (inFlight.isEmpty()) {
                    nowNanos += TimeUnit.MILLISECONDS.toNanos(settle());
                    settle();
                    continue;
                }
                assertThat(inFlight).hasSizeLessThanOrEqualTo(Loader.BATCHES_MAX);
                answer(
                        random.nextInt(inFlight.size()),
                        random.nextInt(5) == 0 ? new LoadPort.Deferred("busy") : LOADED);
                JobProgress progress = report().progress();
                Set<PlacementKey> covered =
                        progress.after()
                                .map(key -> items.headMap(key, true).keySet())
                                .orElse(Set.of());
                assertThat(loaded.getOrDefault(new TableId(1), Set.of()).containsAll(covered))
                        .as("seed %d", seed)
                        .isTrue();
                assertThat(progress.items()).as("seed %d", seed).isEqualTo(covered.size());
                if (random.nextInt(8) == 0) {
                    worker.assign(List.of());
                    inFlight.clear();
                    worker.assign(List.of(order(1, progress)));
                }
            }
            finish();
            assertThat(loaded.get(new TableId(1))).as("seed %d", seed).hasSize(ITEMS);
        }
    }

    @Test
    void underOverloadOneBatchIsSentAfterGrowingPauses() {
        begin();
        for (int i = 0; i < 3; i++) {
            answer(0, LOADED);
        }
        assertThat(inFlight).hasSize(4);

        while (!inFlight.isEmpty()) {
            answer(0, new LoadPort.Deferred("overloaded"));
        }
        long pauseMillis = settle();
        assertThat(report().state()).isEqualTo(State.WAITING);
        assertThat(report().reason()).isEqualTo("overloaded");
        nowNanos += TimeUnit.MILLISECONDS.toNanos(pauseMillis);
        settle();
        assertThat(inFlight).hasSize(1);
        answer(0, new LoadPort.Deferred("overloaded"));
        assertThat(settle()).isGreaterThan(pauseMillis);
        finish();
    }

    @Test
    void slowBatchesAreSentOneAtATime() {
        begin();
        for (int i = 0; i < 5; i++) {
            nowNanos += Loader.SLOW_NANOS + 1;
            answer(0, LOADED);
            assertThat(inFlight).hasSize(1);
        }
    }

    @Test
    void aBatchWithoutAnOutcomeIsSentAgain() {
        begin();
        inFlight.clear();
        finish();
        assertThat(loaded.get(new TableId(1))).hasSize(ITEMS);
    }

    @Test
    void aStoreThatIsDownIsWaitedFor() {
        failingRead = Loader.BATCH_ITEMS_MAX + 3;
        begin();
        answer(0, LOADED);

        assertThat(report().state()).isEqualTo(State.WAITING);
        assertThat(report().reason()).isEqualTo("the store is away");
        finish();
        assertThat(loaded.get(new TableId(1))).hasSize(ITEMS);
    }

    @Test
    void aFailedReadIsRepeatedWhereItFailed() {
        onRead = () -> failingRead = reads % 50 == 0 ? reads : -1;
        begin();
        finish();

        assertThat(loaded.get(new TableId(1))).hasSize(ITEMS);
        assertThat(opens).isOne();
    }

    @Test
    void aReadThatKeepsFailingGetsANewCursorBehindTheLastItem() {
        onRead = () -> failingRead = opens == 1 && reads > 5 ? reads : -1;
        begin();
        finish();

        assertThat(reads).isEqualTo(ITEMS + 1 + ResumingCursor.FAILURES_MAX);
    }

    @Test
    void lostItemsAndARejectedItemFailTheJob() {
        onRead = () -> failingRead = reads;
        failure = new ItemSource.ItemsLostException(new IOException("a layer is missing"));
        begin();
        pass(29);
        assertThat(report().state()).isEqualTo(State.WAITING);
        pass(1);
        onRead = () -> {};
        assertThat(report())
                .isEqualTo(new Report(1, State.FAILED, JobProgress.NONE, "a layer is missing"));

        worker.assign(List.of());
        begin();
        answer(0, new LoadPort.Rejected("too large"));
        assertThat(report()).isEqualTo(new Report(1, State.FAILED, JobProgress.NONE, "too large"));
        assertThat(inFlight).isEmpty();
    }

    @Test
    void aJobThatIsTakenAwaySendsNothingMore() {
        begin();
        worker.assign(List.of());
        answer(0, LOADED);

        assertThat(inFlight).isEmpty();
        assertThat(worker.reports()).isEmpty();
    }

    @Test
    void singleItemsAreFoundOrTheReasonIsReported() {
        failingRead = 2;
        var present = worker.find(RESTORE_POINT, items.firstKey());
        var absent = worker.find(RESTORE_POINT, items.firstKey().next());
        var failed = worker.find(RESTORE_POINT, items.firstKey());
        assertThat(present.get()).isEmpty();
        settle();

        assertThat(present.get())
                .contains(new JobWorker.Found(Optional.of(items.firstEntry().getValue()), ""));
        assertThat(absent.get()).contains(new JobWorker.Found(Optional.empty(), ""));
        assertThat(failed.get())
                .contains(new JobWorker.Found(Optional.empty(), "the store is away"));
    }

    @Test
    void jobsTakeTurns() {
        worker.assign(List.of(order(1, JobProgress.NONE), order(2, JobProgress.NONE)));
        settle();
        nowNanos += ArchiveWorker.TURN_NANOS;
        answer(0, LOADED);

        assertThat(inFlight).extracting(Sent::table).containsExactly(new TableId(2));
        finish();
        assertThat(loaded.values()).hasSize(2).allMatch(keys -> keys.size() == ITEMS);
    }

    @Test
    void jobsThatBlockWhileTheyOpenTakeNoSlot() {
        List<JobOrder> orders = new ArrayList<>();
        executor = _ -> {};
        for (int id = 1; id <= 50; id++) {
            orders.add(order(id, "a", true));
            executor = id == 50 ? Runnable::run : executor;
            worker.assign(orders);
            settle();
            nowNanos += ArchiveWorker.OPENING_NANOS;
        }

        assertThat(inFlight).extracting(Sent::table).containsExactly(new TableId(50));
        assertThat(report().state()).isEqualTo(State.WAITING);
    }

    @Test
    void jobsThatBlockInTheirSlotsLeaveOneToOtherAccounts() {
        worker.assign(List.of(order(1, "a", true), order(2, "a", true)));
        worker.step();
        executor = _ -> {};
        settle();
        nowNanos += AssignedJob.UNRESPONSIVE_NANOS;
        executor = Runnable::run;
        worker.assign(List.of(order(1, "a", true), order(2, "a", true), order(3, "b", true)));
        settle();

        assertThat(inFlight).extracting(Sent::table).containsExactly(new TableId(3));
        assertThat(worker.reports())
                .extracting(Report::state)
                .containsExactly(State.WAITING, State.WAITING, State.RUNNING);
    }

    @Test
    void itemsThatAreMissingForSecondsAgainAndAgainAreWaitedFor() {
        failure = new ItemSource.ItemsLostException(new IOException("a layer is missing"));
        onRead = () -> failingRead = reads % 300 < 10 ? reads : -1;
        begin();
        finish();

        assertThat(loaded.get(new TableId(1))).hasSize(ITEMS);
    }

    @Test
    @Timeout(60)
    void aJobWhoseStoreBecomesUnresponsiveGivesItsSlotUp() throws InterruptedException {
        begin();
        List<Thread> steps = new ArrayList<>();
        executor = step -> steps.add(Thread.startVirtualThread(step));
        answer(0, LOADED);
        unansweredCalls.acquire();
        executor = Runnable::run;
        List<JobOrder> both = List.of(order(1, "a", true), order(2, "a", true));
        worker.assign(both);
        pass(2);
        assertThat(steps.getFirst().isAlive()).isTrue();
        assertThat(worker.reports()).allMatch(report -> report.state() == State.WAITING);

        worker.assign(List.of(order(1, "a", false), order(2, "a", false)));
        nowNanos = AssignedJob.STUCK_NANOS;
        worker.step();
        steps.getFirst().join();
        pass(1);
        assertThat(worker.reports())
                .extracting(Report::state)
                .containsExactly(State.WAITING, State.RUNNING);
        assertThat(inFlight).isEmpty();
        worker.assign(both);
        settle();

        assertThat(inFlight).extracting(Sent::table).containsExactly(new TableId(2));
        finish();
        assertThat(loaded.values()).hasSize(2).allMatch(keys -> keys.size() == ITEMS);
    }

    @Test
    @Timeout(60)
    void aJobWhoseDirectoryHangsGivesItsSlotEvenToAStalledOne() throws InterruptedException {
        onRead = () -> failingRead = reads;
        worker.assign(List.of(order(1, "a", true), order(2, "a", true)));
        pass(12);
        onRead = () -> {};
        hangs = true;
        List<Thread> steps = new ArrayList<>();
        executor =
                step -> {
                    steps.add(Thread.startVirtualThread(step));
                    executor = Runnable::run;
                };
        for (int i = 0; i < 100 && steps.isEmpty(); i++) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(100);
            worker.step();
        }
        unansweredCalls.acquire();
        pass(50);
        assertThat(inFlight).isEmpty();

        pass(10);
        steps.getFirst().join();
        pass(1);

        assertThat(inFlight).isNotEmpty();
        mount.release();
        finish();
    }

    @Test
    void aNewJobPassesAllWhoseReadsFail() {
        onRead = () -> failingRead = reads;
        List<JobOrder> orders = new ArrayList<>();
        for (int id = 1; id <= 10; id++) {
            orders.add(order(id, "a", true));
        }
        worker.assign(orders);
        pass(7);
        onRead = () -> {};
        orders.add(order(11, "a", true));
        worker.assign(orders);
        settle();

        assertThat(inFlight).extracting(Sent::table).containsExactly(new TableId(11));
    }

    @Test
    void aJobThatHasWaitedForItsTableReadsNothingUntilItIsCounted() {
        begin();
        answer(0, new LoadPort.Deferred("busy"));
        worker.assign(List.of(order(1, "a", false)));
        pass(1);
        answer(0, LOADED);

        assertThat(reads).isEqualTo(Loader.BATCH_ITEMS_MAX);
        assertThat(report().state()).isEqualTo(State.RUNNING);
    }

    @Test
    void aJobRunsOnlyWhileItIsCountedAndAnErrorFailsIt() {
        onRead =
                () -> {
                    throw new StackOverflowError();
                };
        worker.assign(List.of(order(1, "a", false)));
        settle();
        assertThat(report().state()).isEqualTo(State.RUNNING);

        begin();
        assertThat(report().state()).isEqualTo(State.FAILED);
    }

    @Test
    void aLongStepThatComputesDoesNotWaitEvenAfterAFailure() {
        List<State> states = new ArrayList<>();
        onRead =
                () -> {
                    nowNanos += AssignedJob.UNRESPONSIVE_NANOS;
                    states.add(report().state());
                };
        failingRead = 0;
        begin();
        finish();

        assertThat(Set.copyOf(states)).containsOnly(State.RUNNING);
    }
}
