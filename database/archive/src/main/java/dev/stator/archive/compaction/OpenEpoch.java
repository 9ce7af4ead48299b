package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Claim;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.State;
import dev.stator.protocol.archive.ArchivedMoments.Reach;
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
 * Trash} delete what they replaced.
 */
final class OpenEpoch {
    /** An idle epoch publishes too, so that its tables expire and others see that it lives. */
    private static final long IDLE_MICROS_MAX = TimeUnit.HOURS.toMicros(1);

    /** A reader may need all sections of a manifest, so they get so many times a layer's grace. */
    private static final int PIECE_GRACES = 6;

    /** The tasks take turns in this order. */
    private enum Task {
        FOLD,
        MERGE,
        TRASH,
        CHECK,
        BACKUPS,
        SWEEP
    }

    private record Proposal(Manifest manifest, Map<TableId, Reach> reaches) {}

    private final ArchivistOptions options;
    private final Manifests manifests;
    private final Draft draft;
    private final LogObjects logs;
    private final Trash trash;
    private final Fold fold;
    private final Merges merges;
    private final ObjectCheck check;
    private final BackupCheck backups;
    private final EpochWatch watch;
    private final Sweep sweep;
    private final WantedBases wanted;
    private final WaitingMarks waiting;
    private final Attempts publishing = new Attempts();
    private final Attempts surveying = new Attempts();
    private final Map<Task, Attempts> attempts = new TreeMap<>();

    /** The pieces of the manifests that are kept, the latest last. */
    private final Deque<List<String>> pieces = new ArrayDeque<>();

    private Published published;

    /** The manifest whose creation has no answer yet. */
    private @Nullable Proposal proposed;

    /** Zero until this tenure has published, and while the manifests are small. */
    private long pauseMicros;

    /** Negative until the step after a publication, whose own time is no part of the pause. */
    private long pausedMicros;

    private long checkServed;
    private long backupsServed;

    private @Nullable ArchiveAssignment followed;
    private final Deque<Task> turns = new ArrayDeque<>(List.of(Task.values()));
    private int mergeSteps;
    private boolean isOvertaken;

    OpenEpoch(Epoch epoch, ArchivistOptions options, Manifest latest, Draft draft) {
        this.draft = draft;
        this.options = options;
        manifests = new Manifests(epoch);
        published = new Published(latest, Map.of(), null);
        pieces.add(manifests.piecesOf(latest));
        logs = new LogObjects(epoch.cluster(), latest.folded());
        watch = new EpochWatch(epoch, draft);
        logs.shareWhile(() -> options.isShared() && watch.mayFold());
        trash = new Trash(epoch, draft);
        fold = new Fold(epoch, options, draft, logs, trash);
        check = new ObjectCheck(epoch, draft, options.checkPeriodMicros());
        backups = new BackupCheck(epoch, draft, check);
        merges = new Merges(epoch, options, draft, trash, check);
        sweep = new Sweep(watch, draft, logs, trash, merges::writes);
        waiting = new WaitingMarks(epoch, latest, draft);
        wanted = new WantedBases(draft, logs, options.holeWaitMicros());
        if (latest.head().number() != draft.number()
                || latest.layers().stream().anyMatch(layer -> layer.checkedMicros() == 0)) {
            // A damaged manifest may have had layers deleted, and version 1 only marks damaged
            // ones.
            check.demandLayers();
        }
    }

    /** Returns whether another archivist has published, so that this draft is void. */
    boolean isOvertaken() {
        return isOvertaken;
    }

    /** See {@link LogObjects#unfoldedMax}. */
    long unfoldedMax() {
        return logs.unfoldedMax();
    }

    /** Returns whether there may be more to do at once. */
    boolean step(ArchiveAssignment assignment, long nowMicros, long passedMicros) {
        draft.tick(nowMicros, passedMicros);
        pausedMicros = pausedMicros < 0 ? 0 : pausedMicros + passedMicros;
        if (!assignment.claim().isConfirmed() || published.isAheadOf(assignment.vouched())) {
            return false;
        }
        if (!waiting.areTaken()) {
            return publishing.run(this::takeWaitingMarks, nowMicros);
        }

        boolean haveHoldsChanged =
                surveying.run(() -> watch.survey(published.summary().number() == 0), nowMicros);
        if (haveHoldsChanged || !assignment.equals(followed)) {
            followed = assignment;
            draft.follow(assignment);
            logs.vouch(assignment.vouched());
            check.demand(assignment.checkDemand());
            backups.demand(assignment.newBackups());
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

    private boolean takeWaitingMarks() throws IOException {
        waiting.step();
        return true;
    }

    private boolean runNextTask(long nowMicros) {
        // A task that fails may have changed the draft, which must be whole before the next.
        for (int tried = 0; tried < turns.size() && !draft.isChanged(); tried++) {
            Task task = turns.element();
            boolean hasWorked =
                    attempts.computeIfAbsent(task, _ -> new Attempts())
                            .run(() -> run(task), nowMicros);
            if (task != Task.MERGE || !hasWorked || ++mergeSteps >= merges.stepsPerFold()) {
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
            case FOLD -> !merges.holdsFoldsUp() && fold.step();
            case MERGE -> merges.step();
            case TRASH -> trash.step();
            case CHECK -> check.step();
            case BACKUPS -> backups.step();
            case SWEEP -> sweep.step();
        };
    }

    /** Returns false if another archivist has published first. */
    private boolean publish(boolean pauses) throws IOException {
        while (proposed != null || !draft.isPublished()) {
            if (proposed == null) {
                fold.store();
                if (pauses) {
                    draft.postpone();
                    return true;
                }
                Manifest next = draft.finish(logs.folded());
                proposed = new Proposal(next, draft.reaches(next));
            }
            if (!manifests.publish(proposed.manifest())) {
                isOvertaken = true;
                return false;
            }
            published = new Published(proposed.manifest(), proposed.reaches(), published);
            pauseMicros = options.pauseMicrosAfter(proposed.manifest());
            discardBefore(proposed.manifest());
            proposed = null;
        }
        trash.release();
        checkServed = check.demandServed();
        backupsServed = backups.served();
        return true;
    }

    /** Gives the trash the manifest below the kept ones, with the pieces that only it has. */
    private void discardBefore(Manifest latest) {
        long replaced = latest.head().number() - Manifests.KEPT;
        if (replaced > 0) {
            trash.add(manifests.nameOf(replaced));
        }
        pieces.add(manifests.piecesOf(latest));
        List<String> old = pieces.size() > Manifests.KEPT ? pieces.remove() : List.of();
        Set<String> kept = pieces.stream().flatMap(List::stream).collect(Collectors.toSet());
        trash.keepPieces(kept);
        old.stream()
                .filter(prefix -> !kept.contains(prefix))
                .forEach(prefix -> trash.addAll(prefix, PIECE_GRACES * options.graceMicros()));
    }

    ArchiveStatus status(Claim claim) {
        String error =
                Stream.concat(Stream.of(publishing, surveying), attempts.values().stream())
                        .map(Attempts::error)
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
                published.moments().withIsFull(draft.isFull()).withBackupsChecked(backupsServed));
    }
}
