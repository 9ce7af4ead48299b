package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Claim;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.State;
import dev.stator.protocol.archive.RestorableSpans.TableProgress;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An archivist's work on an epoch whose latest manifest it has read. Each step runs one task and
 * then publishes the draft if that has changed.
 *
 * <p>A large manifest costs the sections that it stores, and is followed by a pause in proportion.
 * The tasks go on meanwhile, and the next manifest has all their changes. Only then does the {@link
 * DeletionQueue} delete what they replaced.
 */
final class OpenEpoch {
    /** An idle epoch publishes too, so that its tables expire and others see that it lives. */
    private static final long IDLE_MICROS_MAX = TimeUnit.HOURS.toMicros(1);

    /** A reader may need all sections of a manifest, so they get so many times a layer's grace. */
    private static final int CHUNK_GRACES = 6;

    /** The tasks take turns in this order. */
    private enum Task {
        COMPACT,
        MERGE,
        DELETE,
        CHECK,
        BACKUPS,
        COLLECT_GARBAGE
    }

    private record Proposal(Manifest manifest, Map<TableId, TableProgress> progress) {}

    private final ArchiverOptions options;
    private final Manifests manifests;
    private final DraftManifest draft;
    private final LogObjects logObjects;
    private final DeletionQueue deletions;
    private final LogCompaction compaction;
    private final Merges merges;
    private final ObjectCheck check;
    private final BackupCheck backups;
    private final EpochMonitor monitor;
    private final GarbageCollector garbageCollector;
    private final WantedFullCopies wanted;
    private final PendingWatermarks waiting;
    private final TaskRetry publishing = new TaskRetry();
    private final TaskRetry surveying = new TaskRetry();
    private final Map<Task, TaskRetry> retries = new TreeMap<>();

    /** The pieces of the manifests that are kept, the latest last. */
    private final Deque<List<String>> chunks = new ArrayDeque<>();

    private PublishedManifest published;

    /** The manifest whose creation has no answer yet. */
    private @Nullable Proposal proposed;

    /** Zero until this tenure has published, and while the manifests are small. */
    private long pauseMicros;

    /** Negative until the step after a publication, whose own time is no part of the pause. */
    private long pausedMicros;

    private long checkServed;
    private long backupsServed;

    private @Nullable ArchiveAssignment applied;
    private final Deque<Task> turns = new ArrayDeque<>(List.of(Task.values()));
    private int mergeSteps;
    private boolean isOvertaken;

    OpenEpoch(Epoch epoch, ArchiverOptions options, Manifest latest, DraftManifest draft) {
        this.draft = draft;
        this.options = options;
        manifests = new Manifests(epoch);
        published = new PublishedManifest(latest, Map.of(), null);
        chunks.add(manifests.chunksOf(latest));
        logObjects = new LogObjects(epoch.cluster(), latest.compacted());
        monitor = new EpochMonitor(epoch, draft);
        logObjects.shareWhile(() -> options.isShared() && monitor.mayCompact());
        deletions = new DeletionQueue(epoch, draft);
        compaction = new LogCompaction(epoch, options, draft, logObjects, deletions);
        check = new ObjectCheck(epoch, draft, options.checkPeriodMicros());
        backups = new BackupCheck(epoch, draft, check);
        merges = new Merges(epoch, options, draft, deletions, check);
        garbageCollector =
                new GarbageCollector(monitor, draft, logObjects, deletions, merges::writes);
        waiting = new PendingWatermarks(epoch, latest, draft);
        wanted = new WantedFullCopies(draft, logObjects, options.holeWaitMicros());
        if (latest.head().number() != draft.number()
                || latest.sortedRuns().stream()
                        .anyMatch(sortedRun -> sortedRun.checkedMicros() == 0)) {
            // A damaged manifest may have had layers deleted, and version 1 only marks damaged
            // ones.
            check.requestAll();
        }
    }

    /** Returns whether another archivist has published, so that this draft is void. */
    boolean isOvertaken() {
        return isOvertaken;
    }

    /** See {@link LogObjects#uncompactedMax}. */
    long uncompactedMax() {
        return logObjects.uncompactedMax();
    }

    /** Returns whether there may be more to do at once. */
    boolean step(ArchiveAssignment assignment, long nowMicros, long passedMicros) {
        draft.tick(nowMicros, passedMicros);
        pausedMicros = pausedMicros < 0 ? 0 : pausedMicros + passedMicros;
        if (!assignment.claim().isConfirmed()
                || published.isAheadOf(assignment.confirmedUploads())) {
            return false;
        }
        if (!waiting.areTaken()) {
            return publishing.run(this::takeWaitingWatermarks, nowMicros);
        }

        boolean haveHoldsChanged =
                surveying.run(() -> monitor.survey(published.summary().number() == 0), nowMicros);
        if (haveHoldsChanged || !assignment.equals(applied)) {
            applied = assignment;
            draft.apply(assignment);
            logObjects.confirm(assignment.confirmedUploads());
            check.request(assignment.checkRequest());
            backups.request(assignment.newBackups());
        }
        boolean isDue = pausedMicros >= pauseMicros;
        boolean wasLarge = pauseMicros > 0;
        if (!publishing.run(() -> publish(wasLarge), nowMicros)) {
            return isOvertaken;
        }
        if (draft.isPublished()
                && (Math.abs(nowMicros - published.head().publishedMicros()) > IDLE_MICROS_MAX
                        || draft.sections().areStale(nowMicros, IDLE_MICROS_MAX))) {
            draft.changed();
        }
        boolean hasWorked = runNextTask(nowMicros);
        boolean pauses = wasLarge ? !isDue : pauseMicros > 0;
        if (isDue) {
            wanted.update(assignment);
        }
        if (!publishing.run(() -> publish(pauses), nowMicros)) {
            return isOvertaken;
        }
        if (isDue && pauseMicros > 0) {
            pausedMicros = -1;
            return true;
        }
        return hasWorked;
    }

    private boolean takeWaitingWatermarks() throws IOException {
        waiting.step();
        return true;
    }

    private boolean runNextTask(long nowMicros) {
        // A task that fails may have changed the draft, which must be whole before the next.
        for (int tried = 0; tried < turns.size() && !draft.isChanged(); tried++) {
            Task task = turns.element();
            boolean hasWorked =
                    retries.computeIfAbsent(task, _ -> new TaskRetry())
                            .run(() -> run(task), nowMicros);
            if (task != Task.MERGE || !hasWorked || ++mergeSteps >= merges.stepsPerCompaction()) {
                mergeSteps = 0;
                turns.add(turns.remove());
            }
            if (hasWorked) {
                return true;
            }
        }
        return draft.isChanged();
    }

    private boolean run(Task task) throws IOException {
        return switch (task) {
            case COMPACT -> !merges.stallsCompaction() && compaction.step();
            case MERGE -> merges.step();
            case DELETE -> deletions.step();
            case CHECK -> check.step();
            case BACKUPS -> backups.step();
            case COLLECT_GARBAGE -> garbageCollector.step();
        };
    }

    /** Returns false if another archivist has published first. */
    private boolean publish(boolean pauses) throws IOException {
        while (proposed != null || !draft.isPublished()) {
            if (proposed == null) {
                compaction.store();
                if (pauses) {
                    draft.postpone();
                    return true;
                }
                Manifest next = draft.finish(logObjects.compacted());
                proposed = new Proposal(next, draft.progress(next));
            }
            if (!manifests.publish(proposed.manifest())) {
                isOvertaken = true;
                return false;
            }
            published = new PublishedManifest(proposed.manifest(), proposed.progress(), published);
            pauseMicros = options.pauseMicrosAfter(proposed.manifest());
            discardBefore(proposed.manifest());
            proposed = null;
        }
        deletions.release();
        checkServed = check.servedRequest();
        backupsServed = backups.served();
        return true;
    }

    /** Gives the trash the manifest below the kept ones, with the pieces that only it has. */
    private void discardBefore(Manifest latest) {
        long replaced = latest.head().number() - Manifests.KEPT;
        if (replaced > 0) {
            deletions.add(manifests.nameOf(replaced));
        }
        chunks.add(manifests.chunksOf(latest));
        List<String> old = chunks.size() > Manifests.KEPT ? chunks.remove() : List.of();
        Set<String> kept = chunks.stream().flatMap(List::stream).collect(Collectors.toSet());
        deletions.keepChunks(kept);
        old.stream()
                .filter(prefix -> !kept.contains(prefix))
                .forEach(prefix -> deletions.addAll(prefix, CHUNK_GRACES * options.graceMicros()));
    }

    ArchiveStatus status(Claim claim) {
        String error =
                Stream.concat(Stream.of(publishing, surveying), retries.values().stream())
                        .map(TaskRetry::error)
                        .filter(text -> !text.isEmpty())
                        .findFirst()
                        .orElse("");
        return new ArchiveStatus(
                claim.epoch(),
                claim.token(),
                State.OPEN,
                error,
                published.summary(),
                published.windows(wanted.stalledTables()),
                published.findings(),
                wanted.groups(),
                new ArchiveStatus.Check(
                        check.wereAllRead() ? published.checkedMillis() : 0, checkServed),
                published.spans().withIsFull(draft.isFull()).withBackupsChecked(backupsServed));
    }
}
