package dev.stator.server.security.audit;

import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.Rights;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.startup.launch.StartFailures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log of one process. Any thread may add a record, and none waits for the disk: records
 * are queued for a thread of the log, and are dropped and counted while their queue is full.
 */
public final class AuditLog implements AutoCloseable {
    /** Records nothing. */
    public static final AuditLog OFF =
            new AuditLog(Optional.empty(), Settings.NONE, ClientAccess.OPEN);

    /** The default directory, within the data directory. */
    public static final String DIRECTORY = "audit";

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int QUEUED_BYTES_MAX = 5 << 20;

    /** The pause between two writes. With the queues it bounds the load on the disk. */
    private static final long PAUSE_MILLIS = 50;

    private static final long RETRY_MILLIS = 1_000;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final long DROP_ALARM_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final String ANY = "*";

    private final Map<AuditSeries, SeriesQueue> queues = new EnumMap<>(AuditSeries.class);
    private final ClientAccess access;

    /** The accounts in which the data calls of each table name are recorded. */
    private final Map<String, Set<String>> tables = new HashMap<>();

    private final Set<String> accountsOfAllTables;

    /** The calls in flight that may change the control plane. */
    private final Set<AuditedCall> running = ConcurrentHashMap.newKeySet();

    private final Optional<RightsFile> rightsFile;

    /** The rights as of the last queued record; null before the first comparison. */
    private @Nullable Rights rights;

    /** Rights whose records are queued or written, and that are not yet in their file. */
    private final AtomicReference<@Nullable Rights> unsavedRights = new AtomicReference<>();

    private final Semaphore work = new Semaphore(0);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread writer = Thread.ofPlatform().daemon().name("audit").unstarted(this::run);

    /** Creates the log of a process that is the whole cluster. */
    public AuditLog(Optional<Path> directory, Settings settings, ClientAccess access) {
        this(directory, "", settings, access);
    }

    /**
     * Creates the log without touching a file.
     *
     * @param directory empty to record nothing
     * @param node is part of the files' names
     */
    public AuditLog(Optional<Path> directory, String node, Settings settings, ClientAccess access) {
        this.access = access;
        rightsFile = directory.map(RightsFile::new);
        long bytesMax = (long) settings.get(Setting.AUDIT_LOG_MIB) << 20;
        if (directory.isPresent() && settings.get(Setting.AUDIT_LOG)) {
            for (AuditSeries series : AuditSeries.values()) {
                AuditFiles files =
                        new AuditFiles(directory.get(), node, series, series.shareOf(bytesMax));
                queues.put(series, new SeriesQueue(files, series.shareOf(QUEUED_BYTES_MAX)));
            }
            for (String entry : settings.get(Setting.AUDIT_TABLES)) {
                int slash = entry.indexOf('/');
                tables.computeIfAbsent(entry.substring(slash + 1), _ -> new HashSet<>())
                        .add(slash < 0 ? ANY : entry.substring(0, slash));
            }
        } else if (settings.has(Setting.AUDIT_TABLES)) {
            LOG.warn("auditTables has no effect: the audit log is off, or has no directory");
        }
        accountsOfAllTables = tables.getOrDefault(ANY, Set.of());
    }

    public void start() {
        if (isOn()) {
            writer.start();
        }
    }

    public boolean isOn() {
        return !queues.isEmpty();
    }

    public boolean recordsAnyData() {
        return !tables.isEmpty();
    }

    /** Returns whether the data calls of a table are recorded. */
    public boolean recordsDataOf(String accountId, String table) {
        return has(accountsOfAllTables, accountId)
                || has(tables.getOrDefault(table, Set.of()), accountId);
    }

    private static boolean has(Set<String> accounts, String accountId) {
        return !accounts.isEmpty() && (accounts.contains(ANY) || accounts.contains(accountId));
    }

    String regionFor(String signed) {
        return access.regionFor(signed);
    }

    void begin(AuditedCall change) {
        running.add(change);
    }

    /** Queues a call's record. The line is built only if the queue has space. */
    void add(AuditedCall call, AuditSeries series, Supplier<byte[]> line) {
        SeriesQueue queue = queues.get(series);
        if (queue != null && queue.admits()) {
            try {
                queue.add(line.get());
                work.release();
            } catch (RuntimeException bug) {
                LOG.error("a record of the audit log could not be built", bug);
                queue.drop();
            }
        }
        running.remove(call);
    }

    /**
     * Records how these rights differ from the last ones. The first call compares them with those
     * of the previous incarnation, and reads a file for that.
     */
    public synchronized void recordRights(Rights next) {
        SeriesQueue queue = queues.get(AuditSeries.CHANGES);
        if (queue == null) {
            return;
        }
        RightsChanges changes =
                new RightsChanges(rights == null ? rightsFile.orElseThrow().read() : rights, next);
        if (!changes.isEmpty()) {
            if (!queue.admits()) {
                return; // The next record has these changes too.
            }
            changes.lines(rights == null ? "start" : "reload", access.regionName())
                    .forEach(queue::add);
            unsavedRights.set(next);
            work.release();
        }
        rights = next;
    }

    private void run() {
        try {
            do {
                work.acquire();
                work.drainPermits();
            } while (!closed.await(
                    writeAll() ? PAUSE_MILLIS : RETRY_MILLIS, TimeUnit.MILLISECONDS));
            var _ = writeAll();
        } catch (InterruptedException _) {
            // Nothing interrupts this thread.
        }
    }

    /**
     * Writes all queues. Returns false after a failure, and then wakes the writer for another
     * attempt.
     */
    private boolean writeAll() {
        Rights recorded = unsavedRights.get();
        boolean isWritten = true;
        for (var each : queues.entrySet()) {
            boolean isEmptied = each.getValue().write();
            if (isEmptied && each.getKey() == AuditSeries.CHANGES && recorded != null) {
                isWritten &= save(recorded, each.getValue());
            }
            isWritten &= isEmptied;
        }
        if (!isWritten) {
            work.release();
        }
        return isWritten;
    }

    /**
     * Saves the rights after their records are written, so that a crash between the two duplicates
     * records and loses none.
     */
    private boolean save(Rights recorded, SeriesQueue changes) {
        try {
            rightsFile.orElseThrow().write(recorded);
            unsavedRights.compareAndSet(recorded, null);
            changes.rightsFailure = null;
        } catch (IOException e) {
            changes.rightsFailure = StartFailures.describe(e);
        }
        return changes.rightsFailure == null;
    }

    public void addTo(Scrape all) {
        queues.forEach((series, queue) -> queue.addTo(all, series.label()));
    }

    public List<Condition> conditions() {
        List<Condition> all = new ArrayList<>();
        queues.forEach((series, queue) ->
                queue.problem()
                        .ifPresent(text ->
                                all.add(
                                        new Condition(
                                                AlarmKind.AUDIT_LOG_FAILS, series.label(), text))));
        return all;
    }

    /** Records the changes that are still running, and writes what is queued. */
    @Override
    public void close() {
        if (!writer.isAlive()) {
            return;
        }
        running.forEach(AuditedCall::abandon);
        closed.countDown();
        work.release();
        try {
            var _ = writer.join(CLOSE_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        int left = queues.values().stream().mapToInt(queue -> queue.lines().size()).sum();
        if (left > 0) {
            LOG.warn("the audit log lacks its last {} records: they could not be written", left);
        }
    }

    /** The lines of one series. They stay here until they are in a file. */
    private static final class SeriesQueue {
        private final AuditFiles files;
        private final long bytesMax;
        private final List<byte[]> lines = new ArrayList<>();
        private long bytes;
        private long written;
        private long dropped;
        private long droppedAtNanos;
        private volatile @Nullable String failure;
        private volatile @Nullable String rightsFailure;

        SeriesQueue(AuditFiles files, long bytesMax) {
            this.files = files;
            this.bytesMax = bytesMax;
        }

        /** Returns whether the queue has space. If not, it counts the record as dropped. */
        synchronized boolean admits() {
            if (bytes >= bytesMax) {
                drop();
            }
            return bytes < bytesMax;
        }

        synchronized void drop() {
            dropped++;
            droppedAtNanos = System.nanoTime();
        }

        synchronized void add(byte[] line) {
            lines.add(line);
            bytes += line.length;
        }

        synchronized List<byte[]> lines() {
            return List.copyOf(lines);
        }

        private synchronized void removeFirst(int count) {
            lines.subList(0, count).forEach(line -> bytes -= line.length);
            lines.subList(0, count).clear();
            written += count;
        }

        boolean write() {
            try {
                for (List<byte[]> rest = lines(); !rest.isEmpty(); ) {
                    int count = files.append(rest);
                    removeFirst(count);
                    rest = rest.subList(count, rest.size());
                }
                failure = null;
            } catch (IOException | UncheckedIOException e) {
                failure = StartFailures.describe(e);
            }
            return failure == null;
        }

        synchronized void addTo(Scrape all, String series) {
            all.add(Metric.AUDIT_RECORDS, written, series);
            all.add(Metric.AUDIT_DROPPED_RECORDS, dropped, series);
            all.add(Metric.AUDIT_DELETED_BYTES, files.deletedBytes(), series);
        }

        synchronized Optional<String> problem() {
            String writeFailure = failure;
            String cause = writeFailure == null ? rightsFailure : writeFailure;
            if (cause == null
                    && (dropped == 0 || System.nanoTime() - droppedAtNanos > DROP_ALARM_NANOS)) {
                return Optional.empty();
            }
            return Optional.of(
                    (cause == null
                                    ? "the audit log has fallen behind"
                                    : "the audit log cannot be written: " + cause)
                            + "; records dropped since the start: "
                            + dropped);
        }
    }
}
