package dev.stator.archive.old;

import dev.stator.archive.objects.WrongKeyException;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.controlplane.autoadmin.context.EpochCheck;
import dev.stator.controlplane.autoadmin.context.OldArchivePort;
import dev.stator.model.table.OldEpoch;
import dev.stator.protocol.archive.ClusterRestore.Query;
import dev.stator.protocol.archive.ClusterRestore.Reading;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The old archives that one node has open, for the queries of operators and for the worker of jobs.
 * One thread calls {@link #step}, which may block; any thread calls the rest. An archive that is
 * unused for some minutes is closed.
 */
public final class OldArchives implements OldArchivePort, AutoCloseable {
    private static final int ARCHIVES_MAX = 4;
    private static final int QUERIES_MAX = 8;

    /** A query fails when the store has failed this often in a row. */
    private static final int FAILURES_MAX = 30;

    private static final long RETRY_MICROS = TimeUnit.SECONDS.toMicros(2);
    private static final long UNUSED_MICROS = TimeUnit.MINUTES.toMicros(2);
    private static final long OPEN_MILLIS = 1_000;
    private static final long IDLE_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final Location.Opener locations;
    private final String ownCluster;
    private final long memoryBytes;
    private final LongSupplier clock;
    private final Runnable wake;
    private final EpochChecker.Setup setup;
    private final EpochChecks checks;

    /** Both maps are guarded by this object, which no blocking call holds. */
    private final Map<OldEpoch, OpenArchive> archives = new LinkedHashMap<>();

    private final SequencedMap<Query, RunningQuery> queries = new LinkedHashMap<>();

    /** The other epochs that the backups of queries need. Only the stepping thread uses it. */
    private final Map<RunningQuery, OtherEpochs> folders = new LinkedHashMap<>();

    /** An open archive. Except for the volatile fields, only the stepping thread uses it. */
    private static final class OpenArchive {
        final OldArchive archive;
        volatile long usedMicros;
        volatile @Nullable IOException failure;
        int failures;
        long failedMicros;
        long reads;

        /** What the checks had found when a job last asked. */
        volatile Optional<EpochCheck> check = Optional.empty();

        /** Whether an object that the view lacks may have been restored. */
        volatile boolean isOutdated;

        boolean isRenewed;

        /** The id of the command for which the archive was last reloaded. */
        @Nullable Long invocation;

        OpenArchive(OldArchive archive) {
            this.archive = archive;
        }
    }

    private static final class RunningQuery {
        final Query query;
        volatile long usedMicros;
        volatile QueryState state = new Reading("looking for the archive");
        @Nullable OldEpoch old;
        int failures;

        RunningQuery(Query query) {
            this.query = query;
        }
    }

    /**
     * @param memoryBytes the heap for the compaction of one archive
     * @param clock the wall clock in microseconds
     * @param wake makes the next step due
     */
    public OldArchives(
            Location.Opener locations,
            String ownCluster,
            long memoryBytes,
            LongSupplier clock,
            Runnable wake) {
        this.locations = locations;
        this.ownCluster = ownCluster;
        this.memoryBytes = memoryBytes;
        this.clock = clock;
        this.wake = wake;
        setup = new EpochChecker.Setup(locations, ownCluster, memoryBytes, clock);
        checks = new EpochChecks(setup, wake);
    }

    /**
     * Returns the checks, which have steps of their own, since a former store may be unresponsive.
     */
    public EpochChecks checks() {
        return checks;
    }

    @Override
    public Map<EpochCheck.Id, EpochCheck> check(List<EpochCheck.Order> orders, long request) {
        return checks.check(orders, request);
    }

    @Override
    public synchronized QueryState poll(Query query) {
        RunningQuery state = queries.remove(query);
        if (state == null) {
            state = new RunningQuery(query);
            wake.run();
        }
        state.usedMicros = clock.getAsLong();
        queries.putLast(query, state);
        if (queries.size() > QUERIES_MAX) {
            queries.pollFirstEntry();
        }
        return state.state;
    }

    /**
     * Returns an archive that has a view.
     *
     * @throws IOException if it has none yet. The message says why
     */
    OldArchive viewed(OldEpoch old) throws IOException {
        OpenArchive open = open(old);
        Optional<EpochCheck> check = checks.resultOf(old);
        if (!check.equals(open.check)) {
            open.check = check;
            if (open.archive
                    .view()
                    .filter(view ->
                            !view.damage().isEmpty()
                                    || view.manifest().sortedRuns().stream()
                                            .anyMatch(SortedRun::isDamaged))
                    .isPresent()) {
                open.isOutdated = true;
                wake.run();
            }
        }
        if (open.archive.view().isEmpty() || open.isOutdated) {
            IOException failure = open.failure;
            throw new IOException(
                    "the archive %s: %s"
                            .formatted(
                                    old.location(),
                                    failure == null
                                            ? open.archive.progress()
                                            : failure.getMessage()));
        }
        return open.archive;
    }

    void wake() {
        wake.run();
    }

    private OpenArchive open(OldEpoch old) throws IOException {
        OpenArchive open = find(old);
        if (open == null) {
            open = add(old, new OpenArchive(setup.open(checks.locationOf(old), old)));
            wake.run();
        }
        return open;
    }

    private synchronized @Nullable OpenArchive find(OldEpoch old) {
        OpenArchive open = archives.get(old);
        if (open != null) {
            open.usedMicros = clock.getAsLong();
        }
        return open;
    }

    private synchronized OpenArchive add(OldEpoch old, OpenArchive open) throws IOException {
        // The cluster's earlier epochs have no log objects to compact, and hold only a manifest.
        if (!old.cluster().equals(ownCluster)
                && archives.keySet().stream()
                                .filter(each -> !each.cluster().equals(ownCluster))
                                .count()
                        >= ARCHIVES_MAX
                && !archives.containsKey(old)) {
            throw new IOException(
                    ARCHIVES_MAX
                            + " other old archives are open; each is closed 2 minutes after its last use");
        }
        open.usedMicros = clock.getAsLong();
        return archives.computeIfAbsent(old, _ -> open);
    }

    /**
     * Does a bounded piece of work for each archive and query, and returns the milliseconds until
     * the next step.
     */
    public long step() throws IOException {
        closeUnused();
        boolean hasWorked = false;
        for (OpenArchive open : openArchives()) {
            hasWorked |= step(open);
        }
        for (RunningQuery state : currentQueries()) {
            if (state.state instanceof Reading) {
                hasWorked |= step(state);
            }
        }
        return hasWorked ? 0 : openArchives().isEmpty() ? IDLE_MILLIS : OPEN_MILLIS;
    }

    private synchronized List<OpenArchive> openArchives() {
        return List.copyOf(archives.values());
    }

    private synchronized List<RunningQuery> currentQueries() {
        return List.copyOf(queries.values());
    }

    private boolean step(OpenArchive open) {
        if (open.isOutdated && open.archive.isCurrent()) {
            if (open.isRenewed) {
                open.isOutdated = false;
                open.isRenewed = false;
            } else if (currentQueries().stream()
                    .noneMatch(state -> state.state instanceof Reading)) {
                open.isRenewed = true;
                open.invocation = null;
                open.archive.readAgain(false);
            }
        }
        long nowMicros = clock.getAsLong();
        if (open.archive.isCurrent()
                || (open.failure != null
                        && Math.abs(nowMicros - open.failedMicros) < RETRY_MICROS)) {
            return false;
        }
        try {
            open.archive.step(nowMicros);
            open.failure = null;
            open.failures = 0;
        } catch (IOException | RuntimeException e) {
            // Whatever an operator names as an archive, its content must not stop the node.
            open.failure = e instanceof IOException failure ? failure : new IOException(e);
            open.failures++;
            open.failedMicros = clock.getAsLong();
        }
        return true;
    }

    /** Returns whether there is more to do at once. */
    private boolean step(RunningQuery state) {
        Query query = state.query;
        try {
            if (state.old == null) {
                if (query.location().startsWith("s3:") && query.location().contains(OldEpoch.AT)) {
                    throw new IOException(
                            "a bucket is read at the endpoint of the nodes, and can name no other");
                }
                state.old =
                        locations
                                .open(query.location())
                                .find(query.cluster(), query.epoch(), ownCluster);
                OpenArchive open = open(state.old);
                if (!Objects.equals(open.invocation, query.invocation())) {
                    open.invocation = query.invocation();
                    open.failure = null;
                    open.failures = 0;
                    open.archive.readAgain(query.checks());
                }
                return true;
            }
            return plan(state, open(state.old));
        } catch (IOException | RuntimeException e) {
            state.state = new Failed(reasonOf(e));
            return false;
        }
    }

    private boolean plan(RunningQuery state, OpenArchive open) throws IOException {
        IOException failure = open.failure;
        if (failure != null
                && (failure instanceof WrongKeyException || open.failures >= FAILURES_MAX)) {
            throw failure;
        }
        if (!open.archive.isCurrent()) {
            state.state =
                    new Reading(
                            open.archive.progress()
                                    + (failure == null
                                            ? ""
                                            : "; waiting: " + failure.getMessage()));
            return false;
        }
        try {
            OldArchive.View view = open.archive.view().orElseThrow();
            OtherEpochs others = folders.get(state);
            if (others == null) {
                List<EpochCheck.Order> ofBackups =
                        new Inventory(view, memoryBytes / 2, Map.of())
                                .orders(state.query.tables()).stream()
                                        .filter(order -> !order.pins().isEmpty())
                                        .toList();
                others =
                        new OtherEpochs(
                                ofBackups, locations, view.old().cluster(), memoryBytes, clock);
                others.resumeCheck(_ -> !state.query.checks(), _ -> {});
                folders.put(state, others);
            }
            if (others.step()) {
                state.state = new Reading(others.progress());
                return true;
            }
            state.state =
                    new Inventory(view, memoryBytes / 2, others.results())
                            .plan(state.query.atMillis(), state.query.tables());
            return false;
        } catch (IOException e) {
            if (open.archive.reportFailure(e) && !open.archive.isCurrent()) {
                return true;
            }
            if (e instanceof Inventory.NotInArchiveException
                    || e instanceof NotRestorableException
                    || e instanceof WrongKeyException
                    || ++state.failures >= FAILURES_MAX) {
                throw e;
            }
            state.state = new Reading("reading the list of tables; waiting: " + e.getMessage());
            return false;
        }
    }

    private static String reasonOf(Exception e) {
        return e instanceof WrongKeyException
                ? e.getMessage()
                        + ". Add the old cluster's key to the archiveKeyFile of every node, as a line of its own, and restart them"
                : Objects.requireNonNullElse(e.getMessage(), e.toString());
    }

    private void closeUnused() throws IOException {
        List<RunningQuery> current = currentQueries();
        for (var each : new LinkedHashMap<>(folders).entrySet()) {
            if (!current.contains(each.getKey())) {
                folders.remove(each.getKey());
                each.getValue().close();
            }
        }
        for (OpenArchive open : takeUnused(clock.getAsLong())) {
            open.archive.close();
        }
    }

    private synchronized List<OpenArchive> takeUnused(long nowMicros) {
        queries.values().removeIf(state -> Math.abs(nowMicros - state.usedMicros) > UNUSED_MICROS);
        List<OpenArchive> unused = new ArrayList<>();
        for (OpenArchive open : archives.values()) {
            // A job keeps its cursor for a long time, so only its reads show that the archive is in
            // use.
            if (open.archive.isCurrent() && open.reads != open.archive.reads()) {
                open.reads = open.archive.reads();
                open.usedMicros = nowMicros;
            }
            if (Math.abs(nowMicros - open.usedMicros) > UNUSED_MICROS) {
                unused.add(open);
            }
        }
        archives.values().removeAll(unused);
        return unused;
    }

    @Override
    public void close() throws IOException {
        checks.close();
        for (OpenArchive open : openArchives()) {
            open.archive.close();
        }
    }
}
