package dev.stator.server.monitoring.availability;

import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.protocol.availability.HistoryQuery;
import dev.stator.protocol.availability.NodeHistory;
import dev.stator.protocol.availability.Outage;
import dev.stator.server.startup.launch.StartFailures;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.FileDisk;
import dev.stator.storageengine.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the {@link AvailabilityHistory} each second and answers queries, on a thread that may wait
 * for disks.
 */
final class HistoryThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryThread.class);
    private static final long TICK_MILLIS = 1_000;
    private static final long BYTES_MAX = 1L << 30;
    private static final long MEMORY_BYTES_MAX = 8L << 20;
    private static final int QUERIES_MAX = 16;

    /** The answer has to reach the router within its timeout of two seconds. */
    private static final long READ_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1_200);

    /** A node counts as unreachable after about a lease, which a tick notices half a tick later. */
    private static final long DETECTION_DELAY_MILLIS = 1_700;

    /** The alarm for a crash or a freeze fires for this long after the outage has ended. */
    private static final long FAULT_MILLIS = TimeUnit.MINUTES.toMillis(5);

    private static final Duration STOP_TIME_MAX = Duration.ofSeconds(2);
    private static final AdminResponse BUSY =
            new AdminResponse.Failed(
                    new ApiError.ServiceUnavailable("The node is busy reading its history"));

    private final String node;
    private final Measurements measurements;
    private final BlockingQueue<Consumer<AvailabilityHistory>> queries =
            new ArrayBlockingQueue<>(QUERIES_MAX);
    private final Map<String, Long> unreachableSinceMillis = new HashMap<>();
    private volatile Optional<Thread> thread = Optional.empty();
    private volatile boolean isClosed;
    private volatile Optional<IOException> openFailure = Optional.empty();
    private volatile Optional<IOException> writeFailure = Optional.empty();
    private volatile Optional<Outage> lastFault = Optional.empty();

    HistoryThread(String node, Measurements measurements) {
        this.node = node;
        this.measurements = measurements;
    }

    void start(ProcessMonitor.MonitorContext context) {
        long nowMillis = System.currentTimeMillis();
        thread =
                Optional.of(
                        Thread.ofPlatform()
                                .daemon()
                                .name("history")
                                .start(() -> run(context, nowMillis)));
    }

    private void run(ProcessMonitor.MonitorContext context, long startMillis) {
        AvailabilityHistory.Incarnation incarnation =
                new AvailabilityHistory.Incarnation(
                        context.incarnation(), context.mayFollowOlderVersion());
        if (context.directory().isPresent()) {
            Path directory = context.directory().get();
            try (Disk disk = FileDisk.open(directory)) {
                serve(
                        new AvailabilityHistory(disk, incarnation, BYTES_MAX, startMillis),
                        context,
                        startMillis);
                return;
            } catch (IOException e) {
                openFailure = Optional.of(e);
            }
        }
        try {
            AvailabilityHistory history =
                    new AvailabilityHistory(
                            new MemoryDisk(), incarnation, MEMORY_BYTES_MAX, startMillis);
            serve(history, context, startMillis);
        } catch (IOException e) {
            throw new UncheckedIOException("a disk in memory has failed", e);
        }
    }

    private void serve(
            AvailabilityHistory history, ProcessMonitor.MonitorContext context, long startMillis) {
        boolean isLast = false;
        while (!isLast) {
            Consumer<AvailabilityHistory> query = next();
            isLast = isClosed;
            try {
                long nowMillis = System.currentTimeMillis();
                history.tick(measurements, nowMillis);
                lastFault = history.lastFault();
                writeFailure = history.failure();
                List<String> unreachable = context.unreachable().get();
                unreachableSinceMillis.keySet().retainAll(unreachable);
                long sinceMillis = Math.max(startMillis, nowMillis - DETECTION_DELAY_MILLIS);
                unreachable.forEach(
                        other -> unreachableSinceMillis.putIfAbsent(other, sinceMillis));
                query.accept(history);
            } catch (RuntimeException bug) {
                LOG.error("a step of the history of availability failed", bug);
            }
        }
        history.stop(System.currentTimeMillis());
    }

    /** Waits for a query, but no longer than a tick. */
    private Consumer<AvailabilityHistory> next() {
        try {
            Consumer<AvailabilityHistory> query = queries.poll(TICK_MILLIS, TimeUnit.MILLISECONDS);
            return query == null ? _ -> {} : query;
        } catch (InterruptedException _) {
            isClosed = true;
            return _ -> {};
        }
    }

    /** Answers a query, on the thread of the history. Any thread may call it. */
    void submit(HistoryQuery query, Consumer<AdminResponse> reply) {
        long deadlineNanos = System.nanoTime() + READ_NANOS_MAX;
        boolean isQueued =
                queries.offer(history -> {
                    NodeHistory answer =
                            history.read(query, node, () -> System.nanoTime() - deadlineNanos < 0);
                    unreachableSinceMillis.forEach(answer::addUnreachable);
                    long nowMillis = System.currentTimeMillis();
                    long servedMillis = measurements.servedUntilMillis(nowMillis);
                    if (servedMillis < nowMillis) {
                        answer.add(new Outage(servedMillis, nowMillis, Outage.Cause.FROZEN));
                    }
                    reply.accept(new AdminResponse.History(answer.encode()));
                });
        if (!isQueued) {
            reply.accept(BUSY);
        }
    }

    /** Returns a recent crash or freeze of this process, which could raise no alarm meanwhile. */
    List<Condition> faults() {
        return lastFault
                .filter(fault ->
                        Math.abs(System.currentTimeMillis() - fault.toMillis()) < FAULT_MILLIS)
                .map(fault ->
                        new Condition(
                                AlarmKind.NODE_HAD_OUTAGE,
                                "",
                                "the node gave no answers for %d s from %s: %s"
                                        .formatted(
                                                TimeUnit.MILLISECONDS.toSeconds(
                                                        fault.toMillis() - fault.fromMillis()),
                                                Instant.ofEpochMilli(fault.fromMillis())
                                                        .truncatedTo(ChronoUnit.SECONDS),
                                                fault.cause() == Outage.Cause.DIED
                                                        ? "it was killed, or its machine failed"
                                                        : "it was frozen")))
                .stream()
                .toList();
    }

    List<Condition> conditions() {
        return openFailure
                .or(() -> writeFailure)
                .map(cause ->
                        new Condition(
                                AlarmKind.HISTORY_NOT_WRITTEN,
                                "",
                                "the history of availability is only in memory: "
                                        + StartFailures.describe(cause)))
                .stream()
                .toList();
    }

    /** Writes the last counts, and records that the process has stopped cleanly. */
    @Override
    public void close() {
        isClosed = true;
        var _ = queries.offer(_ -> {}); // A full queue wakes the thread as well.
        try {
            if (thread.isPresent() && !thread.get().join(STOP_TIME_MAX)) {
                LOG.warn("timed out writing the end of the availability history");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
