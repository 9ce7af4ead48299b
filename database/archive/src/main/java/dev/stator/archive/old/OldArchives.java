package dev.stator.archive.old;

import dev.stator.archive.objects.WrongKeyException;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.archive.sortedrun.Layer;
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
 * One thread calls {@link #step}, which may block; any thread calls the rest. What nobody has used
 * for some minutes is closed.
 */
public final class OldArchives implements OldArchivePort, AutoCloseable {
    private static final int ARCHIVES_MAX = 4;
    private static final int QUERIES_MAX = 8;

    /** A query fails when the store has failed so often in a row. */
    private static final int FAILURES_MAX = 30;

    private static final long RETRY_MICROS = TimeUnit.SECONDS.toMicros(2);
    private static final long UNUSED_MICROS = TimeUnit.MINUTES.toMicros(2);
    private static final long OPEN_MILLIS = 1_000;
    private static final long IDLE_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final Place.Opener places;
    private final String ownCluster;
    private final long memoryBytes;
    private final LongSupplier clock;
    private final Runnable wake;
    private final EpochChecker.Setup setup;
    private final EpochChecks checks;

    /** Both maps are guarded by this object, which no blocking call holds. */
    private final Map<OldEpoch, Open> archives = new LinkedHashMap<>();

    private final SequencedMap<Query, Asked> queries = new LinkedHashMap<>();

    /** The other epochs that the backups of queries need. Only the stepping thread uses it. */
    private final Map<Asked, OtherFolders> folders = new LinkedHashMap<>();

    /** An open archive. But for the volatile fields, only the stepping thread uses it. */
    private static final class Open {
        final OldArchive archive;
        volatile long usedMicros;
        volatile @Nullable IOException failure;
        int failures;
        long failedMicros;
        long reads;

        /** What the checks had found when a job last asked. */
        volatile Optional<EpochCheck> check = Optional.empty();

        /** Whether an object that the view does without may be back. */
        volatile boolean isOutdated;

        boolean isRenewed;

        /** The command for which the archive was last read anew. */
        @Nullable Long run;

        Open(OldArchive archive) {
            this.archive = archive;
        }
    }

    private static final class Asked {
        final Query query;
        volatile long usedMicros;
        volatile Survey survey = new Reading("looking for the archive");
        @Nullable OldEpoch old;
        int failures;

        Asked(Query query) {
            this.query = query;
        }
    }

    /**
     * @param memoryBytes what the fold of one archive holds
     * @param clock the wall clock in microseconds
     * @param wake makes the next step due
     */
    public OldArchives(
            Place.Opener places,
            String ownCluster,
            long memoryBytes,
            LongSupplier clock,
            Runnable wake) {
        this.places = places;
        this.ownCluster = ownCluster;
        this.memoryBytes = memoryBytes;
        this.clock = clock;
        this.wake = wake;
        setup = new EpochChecker.Setup(places, ownCluster, memoryBytes, clock);
        checks = new EpochChecks(setup, wake);
    }

    /** Returns the checks, which have steps of their own, since a former store may be silent. */
    public EpochChecks checks() {
        return checks;
    }

    @Override
    public Map<EpochCheck.Id, EpochCheck> check(List<EpochCheck.Order> orders, long demand) {
        return checks.check(orders, demand);
    }

    @Override
    public synchronized Survey survey(Query query) {
        Asked asked = queries.remove(query);
        if (asked == null) {
            asked = new Asked(query);
            wake.run();
        }
        asked.usedMicros = clock.getAsLong();
        queries.putLast(query, asked);
        if (queries.size() > QUERIES_MAX) {
            queries.pollFirstEntry();
        }
        return asked.survey;
    }

    /**
     * Returns an archive that has a view.
     *
     * @throws IOException if it has none yet. The message says why
     */
    OldArchive viewed(OldEpoch old) throws IOException {
        Open open = open(old);
        Optional<EpochCheck> check = checks.resultOf(old);
        if (!check.equals(open.check)) {
            open.check = check;
            if (open.archive
                    .view()
                    .filter(view ->
                            !view.damage().isEmpty()
                                    || view.manifest().layers().stream().anyMatch(Layer::isDamaged))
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
                                    old.place(),
                                    failure == null
                                            ? open.archive.progress()
                                            : failure.getMessage()));
        }
        return open.archive;
    }

    void wake() {
        wake.run();
    }

    private Open open(OldEpoch old) throws IOException {
        Open open = find(old);
        if (open == null) {
            open = add(old, new Open(setup.open(checks.placeOf(old), old)));
            wake.run();
        }
        return open;
    }

    private synchronized @Nullable Open find(OldEpoch old) {
        Open open = archives.get(old);
        if (open != null) {
            open.usedMicros = clock.getAsLong();
        }
        return open;
    }

    private synchronized Open add(OldEpoch old, Open open) throws IOException {
        // The cluster's earlier epochs have no log objects to fold, and hold only a manifest.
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

    /** Does a bounded piece of each work, and returns the milliseconds until the next step. */
    public long step() throws IOException {
        closeUnused();
        boolean hasWorked = false;
        for (Open open : openNow()) {
            hasWorked |= step(open);
        }
        for (Asked asked : askedNow()) {
            if (asked.survey instanceof Reading) {
                hasWorked |= step(asked);
            }
        }
        return hasWorked ? 0 : openNow().isEmpty() ? IDLE_MILLIS : OPEN_MILLIS;
    }

    private synchronized List<Open> openNow() {
        return List.copyOf(archives.values());
    }

    private synchronized List<Asked> askedNow() {
        return List.copyOf(queries.values());
    }

    private boolean step(Open open) {
        if (open.isOutdated && open.archive.isCurrent()) {
            if (open.isRenewed) {
                open.isOutdated = false;
                open.isRenewed = false;
            } else if (askedNow().stream().noneMatch(asked -> asked.survey instanceof Reading)) {
                open.isRenewed = true;
                open.run = null;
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
            // What an operator names as an archive must not stop the node.
            open.failure = e instanceof IOException failure ? failure : new IOException(e);
            open.failures++;
            open.failedMicros = clock.getAsLong();
        }
        return true;
    }

    /** Returns whether there is more to do at once. */
    private boolean step(Asked asked) {
        Query query = asked.query;
        try {
            if (asked.old == null) {
                if (query.place().startsWith("s3:") && query.place().contains(OldEpoch.AT)) {
                    throw new IOException(
                            "a bucket is read at the endpoint of the nodes, and can name no other");
                }
                asked.old =
                        places.open(query.place()).find(query.cluster(), query.epoch(), ownCluster);
                Open open = open(asked.old);
                if (!Objects.equals(open.run, query.run())) {
                    open.run = query.run();
                    open.failure = null;
                    open.failures = 0;
                    open.archive.readAgain(query.checks());
                }
                return true;
            }
            return plan(asked, open(asked.old));
        } catch (IOException | RuntimeException e) {
            asked.survey = new Failed(reasonOf(e));
            return false;
        }
    }

    private boolean plan(Asked asked, Open open) throws IOException {
        IOException failure = open.failure;
        if (failure != null
                && (failure instanceof WrongKeyException || open.failures >= FAILURES_MAX)) {
            throw failure;
        }
        if (!open.archive.isCurrent()) {
            asked.survey =
                    new Reading(
                            open.archive.progress()
                                    + (failure == null
                                            ? ""
                                            : "; waiting: " + failure.getMessage()));
            return false;
        }
        try {
            OldArchive.View view = open.archive.view().orElseThrow();
            OtherFolders others = folders.get(asked);
            if (others == null) {
                List<EpochCheck.Order> ofBackups =
                        new Inventory(view, memoryBytes / 2, Map.of())
                                .orders(asked.query.tables()).stream()
                                        .filter(order -> !order.pins().isEmpty())
                                        .toList();
                others =
                        new OtherFolders(
                                ofBackups, places, view.old().cluster(), memoryBytes, clock);
                others.resumeCheck(_ -> !asked.query.checks(), _ -> {});
                folders.put(asked, others);
            }
            if (others.step()) {
                asked.survey = new Reading(others.progress());
                return true;
            }
            asked.survey =
                    new Inventory(view, memoryBytes / 2, others.results())
                            .plan(asked.query.atMillis(), asked.query.tables());
            return false;
        } catch (IOException e) {
            if (open.archive.met(e) && !open.archive.isCurrent()) {
                return true;
            }
            if (e instanceof Inventory.NotInArchiveException
                    || e instanceof NotRestorableException
                    || e instanceof WrongKeyException
                    || ++asked.failures >= FAILURES_MAX) {
                throw e;
            }
            asked.survey = new Reading("reading the list of tables; waiting: " + e.getMessage());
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
        List<Asked> asked = askedNow();
        for (var each : new LinkedHashMap<>(folders).entrySet()) {
            if (!asked.contains(each.getKey())) {
                folders.remove(each.getKey());
                each.getValue().close();
            }
        }
        for (Open open : takeUnused(clock.getAsLong())) {
            open.archive.close();
        }
    }

    private synchronized List<Open> takeUnused(long nowMicros) {
        queries.values().removeIf(asked -> Math.abs(nowMicros - asked.usedMicros) > UNUSED_MICROS);
        List<Open> unused = new ArrayList<>();
        for (Open open : archives.values()) {
            // A job holds its cursor for long, and shows itself only by its reads.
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
        for (Open open : openNow()) {
            open.archive.close();
        }
    }
}
