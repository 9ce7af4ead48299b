package dev.stator.simulator.cluster;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.replication.GroupId;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.storageengine.store.MemoryPartitionStore;
import dev.stator.storageengine.store.PendingBatches;
import dev.stator.storageengine.store.StoreFile;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The writing side of a node's store, as the server runs it. It combines the batches of all shards
 * into one write. It flushes periodically or on request, while writes continue. A flush covers what
 * was written before it began, and a crash before its end may lose all of that.
 */
final class StoreProcess {
    private static final int BATCHES_MAX = 1_024;

    /** The delay of a write for which a caller waits. */
    private static final long URGENT_NANOS = 1_000_000;

    /** With this many queued tasks, the node accepts no writes. */
    private static final int TASKS_MAX = 256;

    /** The delay of a notification to a shard. It is constant, so notifications stay in order. */
    private static final long NOTICE_NANOS = 10_000;

    /** Receives the store's notifications to the shards. */
    interface Listener {
        void applied(int shard, GroupId group, long lsn);

        void flushed(Map<Long, Long> lsns);

        /** The store has these positions on the disk; no shard is notified yet. */
        void durable(Map<Long, StorePosition> positions);

        /** All entries that the change log was given are on the disk. */
        void changesDurable();
    }

    private sealed interface Task {}

    private record Apply(int shard, StoreBatch batch) implements Task {}

    private record Ingest(StoreFile file) implements Task {}

    private record Disown(int shard, int shards, StoreRanges damage) implements Task {}

    private record Flush(Runnable then) implements Task {}

    private record Barrier(Runnable then) implements Task {}

    private final NodeProcess process;
    private final MemoryPartitionStore store;
    private final Listener listener;
    private final SplittableRandom random;
    private final ArrayDeque<Task> tasks = new ArrayDeque<>();
    private final List<Runnable> requestedFlushes = new ArrayList<>();
    private final Map<Integer, StoreRanges> disowned = new TreeMap<>();
    private boolean busy;
    private boolean isUrgent;

    /** When it last wrote something and kept up, or was given something to write. */
    private long keptUpAtNanos;

    private long plans;
    private boolean dirty;
    private boolean flushing;

    StoreProcess(NodeProcess process, MemoryPartitionStore store, Listener listener) {
        this.process = process;
        this.store = store;
        this.listener = listener;
        this.random = process.node().simulation().split();
        planFlush();
    }

    void apply(int shard, StoreBatch batch) {
        submit(new Apply(shard, batch));
    }

    void ingest(StoreFile file) {
        submit(new Ingest(file));
    }

    /** Runs something when the store has the batches given so far, and no later ones. */
    void afterBatches(Runnable then) {
        submit(new Barrier(then));
        expedite(Urgency.NOW);
    }

    void flush(Runnable then) {
        submit(new Flush(then));
    }

    void disown(int shard, int shards, StoreRanges damage) {
        if (damage.isEmpty()) {
            disowned.remove(shard);
        } else {
            submit(new Disown(shard, shards, damage));
        }
    }

    private void take(Disown request) {
        disowned.put(request.shard(), request.damage());
        if (disowned.size() == request.shards()
                && disowned.values().stream().allMatch(store.damage()::equals)) {
            store.forget(request.damage());
            process.node().simulation().happened(RareEvent.DAMAGE_FORGOTTEN);
        }
    }

    /** Flushes the change log and the backlog, but not the store. */
    void flushChanges(Runnable then) {
        process.after(
                process.node().conditions().sync().draw(random),
                () -> {
                    try {
                        process.changes().flush();
                        listener.changesDurable();
                        if (process.backlog().isPresent()) {
                            process.backlog().get().flush(Long.MAX_VALUE);
                        }
                        process.after(NOTICE_NANOS, then);
                    } catch (IOException e) {
                        process.ioFailed(e);
                    }
                });
    }

    /** Writes the queued batches sooner, because a caller waits for them. */
    void expedite(Urgency urgency) {
        if (urgency == Urgency.NOW && busy && !isUrgent) {
            isUrgent = true;
            planWork(URGENT_NANOS);
        }
    }

    boolean keepsUp() {
        return tasks.size() < TASKS_MAX;
    }

    /** Returns for how long the store has been continuously behind or stalled. */
    long behindNanos() {
        return tasks.isEmpty() ? 0 : process.clockNanos() - keptUpAtNanos;
    }

    private void submit(Task task) {
        if (tasks.isEmpty()) {
            keptUpAtNanos = process.clockNanos();
        }
        tasks.add(task);
        if (!busy) {
            busy = true;
            planWork(process.node().conditions().apply().draw(random));
        }
    }

    /** Schedules the next write, and cancels the one that was scheduled before. */
    private void planWork(long delayNanos) {
        long number = ++plans;
        process.after(
                delayNanos,
                () -> {
                    if (number == plans) {
                        work();
                    }
                });
    }

    private void planFlush() {
        process.after(
                process.node().conditions().flushEvery().draw(random),
                () -> {
                    if (dirty) {
                        flush(() -> {});
                    }
                    planFlush();
                });
    }

    private void work() {
        List<Apply> applies = new ArrayList<>();
        Task task = tasks.poll();
        while (task instanceof Apply apply) {
            applies.add(apply);
            task = applies.size() < BATCHES_MAX ? tasks.poll() : null;
        }
        if (!applies.isEmpty()) {
            write(applies);
        }
        if (task instanceof Ingest(StoreFile file)) {
            try {
                store.ingest(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            process.node().simulation().happened(RareEvent.FILE_INGESTED);
        }
        if (task instanceof Barrier(Runnable then)) {
            then.run();
        }
        if (task instanceof Disown request) {
            take(request);
        }
        if (task instanceof Flush(Runnable then)) {
            requestedFlushes.add(then);
            beginFlush();
        }
        if (keepsUp()) {
            keptUpAtNanos = process.clockNanos();
        }
        busy = !tasks.isEmpty();
        isUrgent &= busy; // The awaited batch may still be queued.
        if (busy) {
            boolean goesOn = isUrgent || task instanceof Ingest; // The server gathers only batches.
            planWork(goesOn ? URGENT_NANOS : process.node().conditions().apply().draw(random));
        }
    }

    private void write(List<Apply> applies) {
        dirty = true;
        PendingBatches batches = new PendingBatches();
        applies.forEach(apply -> batches.add(apply.batch()));
        store.write(batches.take());
        process.after(
                NOTICE_NANOS,
                () -> {
                    applies.forEach(apply -> reportApplied(apply.shard(), apply.batch()));
                });
        if (process.node().bug() == PlantedBug.CUT_UNFLUSHED_LOG) {
            Map<Long, Long> lsns = new TreeMap<>();
            applies.forEach(apply -> lsns.put(apply.batch().groupId(), apply.batch().appliedLsn()));
            process.after(NOTICE_NANOS, () -> listener.flushed(lsns));
        }
    }

    private void reportApplied(int shard, StoreBatch batch) {
        listener.applied(shard, new GroupId(batch.groupId()), batch.appliedLsn());
        batch.child().ifPresent(child -> reportApplied(shard, child));
    }

    /** One flush is in flight at a time. The next one serves all requests that arrive meanwhile. */
    private void beginFlush() {
        if (flushing || requestedFlushes.isEmpty()) {
            return;
        }
        flushing = true;
        dirty = false;
        List<Runnable> requested = List.copyOf(requestedFlushes);
        requestedFlushes.clear();
        Map<Long, Long> lsns = new TreeMap<>();
        store.appliedPositions()
                .forEach((group, position) -> lsns.put(group, position.appliedLsn()));
        process.after(
                process.node().conditions().sync().draw(random), () -> endFlush(lsns, requested));
    }

    private void endFlush(Map<Long, Long> lsns, List<Runnable> requested) {
        try {
            listener.durable(store.flush());
            process.changes().flush();
            process.spool().ifPresent(SpoolProcess::flush);
            listener.changesDurable();
            process.changes().cleanUp(process.node().wallClockMillis(), lsns::containsKey);
            if (process.backlog().isPresent()) {
                process.backlog().get().cleanUp(process.node().wallClockMillis(), Long.MAX_VALUE);
            }
        } catch (IOException e) {
            process.ioFailed(e);
            return;
        }
        process.after(
                NOTICE_NANOS,
                () -> {
                    listener.flushed(lsns);
                    requested.forEach(Runnable::run);
                });
        flushing = false;
        beginFlush();
    }
}
