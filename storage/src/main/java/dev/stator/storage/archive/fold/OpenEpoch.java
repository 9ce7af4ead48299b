package dev.stator.storage.archive.fold;

import dev.stator.core.wire.ArchiveAssignment;
import dev.stator.core.wire.ArchiveAssignment.Claim;
import dev.stator.core.wire.ArchiveStatus;
import dev.stator.core.wire.ArchiveStatus.State;
import dev.stator.storage.archive.layer.Epoch;
import dev.stator.storage.archive.manifest.Manifest;
import dev.stator.storage.archive.manifest.Manifests;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An archivist's work on an epoch whose latest manifest it has read. Each step runs one task and
 * then publishes the draft if that has changed. No task runs before the draft is published, so what
 * a task sees is what readers and successors see.
 */
final class OpenEpoch {
    /** An idle epoch publishes too, so that its tables expire and others see that it lives. */
    private static final long IDLE_MICROS_MAX = TimeUnit.HOURS.toMicros(1);

    /** The tasks take turns in this order. */
    private enum Task {
        FOLD,
        MERGE,
        TRASH,
        CHECK,
        SWEEP
    }

    private final Manifests manifests;
    private final Draft draft;
    private final LogObjects logs;
    private final Trash trash;
    private final Fold fold;
    private final Merges merges;
    private final ObjectCheck check;
    private final EpochWatch watch;
    private final Sweep sweep;
    private final WantedBases wanted;
    private final Attempts publishing = new Attempts();
    private final Attempts surveying = new Attempts();
    private final Map<Task, Attempts> attempts = new TreeMap<>();

    private Published published;

    /** The manifest whose creation has no answer yet. */
    private @Nullable Published proposed;

    private @Nullable ArchiveAssignment followed;
    private final Deque<Task> turns = new ArrayDeque<>(List.of(Task.values()));
    private int mergeSteps;
    private boolean isOvertaken;

    OpenEpoch(Epoch epoch, ArchivistOptions options, Manifest latest, Draft draft) {
        this.draft = draft;
        manifests = new Manifests(epoch);
        published = new Published(latest, Map.of());
        logs = new LogObjects(epoch.cluster(), latest.folded());
        watch = new EpochWatch(epoch, draft);
        logs.shareWhile(() -> options.isShared() && watch.mayFold());
        trash = new Trash(epoch, draft);
        fold = new Fold(epoch, options, draft, logs, trash);
        check = new ObjectCheck(epoch, draft, options.checkPeriodMicros());
        merges = new Merges(epoch, options, draft, trash, check);
        sweep = new Sweep(watch, draft, logs, trash, merges::writes);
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
        if (!assignment.claim().isConfirmed() || published.isAheadOf(assignment.vouched())) {
            return false;
        }

        boolean haveHoldsChanged =
                surveying.run(() -> watch.survey(published.summary().number() == 0), nowMicros);
        if (haveHoldsChanged || !assignment.equals(followed)) {
            followed = assignment;
            draft.follow(assignment);
            logs.vouch(assignment.vouched());
            check.demand(assignment.checkDemand());
        }
        if (!publishing.run(this::publish, nowMicros)) {
            return isOvertaken;
        }
        if (Math.abs(nowMicros - published.manifest().head().publishedMicros()) > IDLE_MICROS_MAX) {
            draft.changed();
        }
        boolean hasWorked = runNextTask(nowMicros);
        wanted.update(assignment);
        return publishing.run(this::publish, nowMicros) ? hasWorked : isOvertaken;
    }

    private boolean runNextTask(long nowMicros) {
        // A task that fails may have changed the draft, which must be published before the next.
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
            case SWEEP -> sweep.step();
        };
    }

    /** Returns whether the draft is the latest manifest. */
    private boolean publish() throws IOException {
        while (proposed != null || draft.isChanged()) {
            if (proposed == null) {
                fold.store();
                proposed = new Published(draft.finish(logs.folded()), draft.reaches());
            }
            if (!manifests.publish(proposed.manifest())) {
                isOvertaken = true;
                return false;
            }
            published = proposed;
            proposed = null;
            if (draft.number() > Sweep.MANIFESTS_KEPT) {
                trash.add(manifests.nameOf(draft.number() - Sweep.MANIFESTS_KEPT));
            }
        }
        return true;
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
                published.windows(wanted::stalls),
                published.findings(),
                wanted.groups(),
                new ArchiveStatus.Check(published.checkedMillis(), check.demandServed()),
                published.moments(draft.isFull()));
    }
}
