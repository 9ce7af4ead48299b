package dev.stator.archive.compaction;

import dev.stator.archive.manifest.DamageGap;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.Invariants;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the merges and runs them. Sorted runs of about one size are merged when there are enough
 * of them, so a version is written about once for each sixfold growth. All sorted runs are merged
 * once in a period, which is when expired data is deleted. A much smaller merge may interrupt a
 * running one, so the sorted runs stay few during a merge that takes hours.
 */
final class Merges {
    private static final int INPUTS_MIN = 6;
    private static final int INPUTS_MAX = 12;

    /** A merged sorted run is at least this many times as large as its largest input. */
    private static final int GROWTH_MIN = 4;

    /**
     * With this many sorted runs outside of merges, the smallest are merged whatever their sizes.
     */
    private static final int IDLE_SORTED_RUNS_HIGH = 24;

    /** With this many idle sorted runs, the compaction of log objects waits. */
    private static final int IDLE_SORTED_RUNS_MAX = 40;

    private static final int RUNNING_MAX = 3;

    /** A merge may interrupt one that is this many times as large. */
    private static final int INTERRUPT_FACTOR = 16;

    /** On average, merges of all sorted runs write no more than this. */
    private static final long FULL_MERGE_BYTES_PER_SECOND = 1 << 20;

    /** A sorted run of this size lives long enough to be compressed thoroughly. */
    private static final long LASTING_BYTES = 1 << 30;

    private final Epoch epoch;
    private final ArchiverOptions options;
    private final DraftManifest draft;
    private final DeletionQueue deletions;
    private final SizeBound sizeBound;

    /** The running merges. The last is the smallest, and only it advances. */
    private final List<Merge> running = new ArrayList<>();

    /** The merge that the size bound waits for. */
    private @Nullable Merge urgent;

    private final ObjectCheck check;

    Merges(
            Epoch epoch,
            ArchiverOptions options,
            DraftManifest draft,
            DeletionQueue deletions,
            ObjectCheck check) {
        this.epoch = epoch;
        this.options = options;
        this.draft = draft;
        this.deletions = deletions;
        this.check = check;
        this.sizeBound = new SizeBound(draft, options.sizeBoundBytes());
    }

    boolean writes(SortedRun.Id sortedRun) {
        return running.stream().anyMatch(merge -> merge.id().equals(sortedRun));
    }

    /** Returns how many steps the merges get for each compaction. */
    int stepsPerCompaction() {
        return 2 + idleSortedRuns().size() / 2;
    }

    boolean stallsCompaction() {
        return idleSortedRuns().size() >= IDLE_SORTED_RUNS_MAX;
    }

    /** Returns the sorted runs that no merge reads, the smallest first. */
    private List<SortedRun> idleSortedRuns() {
        Set<SortedRun.Id> busy = new HashSet<>();
        running.forEach(merge -> merge.inputs().forEach(sortedRun -> busy.add(sortedRun.id())));
        return draft.mergeable().stream()
                .filter(sortedRun -> !busy.contains(sortedRun.id()))
                .sorted(Comparator.comparingLong(SortedRun::sizeBytes))
                .toList();
    }

    /** Returns whether there was something to merge. */
    boolean step() throws IOException {
        running.stream().filter(this::isOutdated).toList().forEach(this::abort);
        choose();
        if (running.isEmpty()) {
            return false;
        }
        Merge merge = running.getLast();
        try {
            SortedRun merged = merge.step();
            if (merged != null) {
                commit(merge, merged);
            }
        } catch (IOException e) {
            BadObject bad = BadObject.of(e);
            abort(merge);
            if (!check.checkFailedFile(bad.name())) {
                throw e;
            }
        }
        return true;
    }

    /**
     * Returns whether a file of a merge's inputs has been damaged or restored. A merge skips lost
     * keys, so it must then be aborted.
     */
    private boolean isOutdated(Merge merge) {
        List<SortedRun> present = draft.mergeable();
        return merge.inputs().stream()
                .anyMatch(input ->
                        present.stream()
                                .noneMatch(sortedRun ->
                                        sortedRun.id().equals(input.id())
                                                && sortedRun.files().equals(input.files())));
    }

    private void abort(Merge merge) {
        running.remove(merge);
        deletions.add(merge.id());
        urgent = merge.equals(urgent) ? null : urgent;
    }

    private void choose() {
        if (urgent == null && sizeBound.needsMerge()) {
            List.copyOf(running).forEach(this::abort);
            urgent = begin(epoch, draft.mergeable());
            return;
        }
        List<SortedRun> idle = idleSortedRuns();
        boolean isFullDue = !idle.isEmpty() && isFullMergeDue();
        if (isFullDue && running.isEmpty()) {
            begin(epoch, idle);
        } else if (running.isEmpty() && idle.stream().anyMatch(SortedRun::isDamaged)) {
            begin(epoch, idle.stream().filter(SortedRun::isDamaged).limit(INPUTS_MAX).toList());
        } else if (running.size() < RUNNING_MAX
                && (!isFullDue || idle.size() >= IDLE_SORTED_RUNS_HIGH)) {
            List<SortedRun> tier = tierOf(idle);
            long sizeBytes = tier.stream().mapToLong(SortedRun::sizeBytes).sum();
            if (!tier.isEmpty()
                    && (running.isEmpty()
                            || sizeBytes * INTERRUPT_FACTOR <= running.getLast().inputBytes())) {
                begin(sizeBytes < LASTING_BYTES ? epoch.quick() : epoch, tier);
            }
        }
    }

    private boolean isFullMergeDue() {
        long paced = TimeUnit.SECONDS.toMicros(draft.sizeBytes() / FULL_MERGE_BYTES_PER_SECOND);
        return running.stream().noneMatch(Merge::isFull)
                && (hasSharedBlocks()
                        || draft.nowMicros() - draft.fullMergeMicros()
                                >= Math.max(options.mergePeriodMicros(), paced));
    }

    /**
     * Returns whether a merge would give tables blocks of their own, and the system group a copy.
     */
    private boolean hasSharedBlocks() {
        return draft.level() >= FeatureLevel.MANIFESTS_2
                && draft.mergeable().stream()
                        .anyMatch(sortedRun -> sortedRun.files().getFirst().tables().isEmpty());
    }

    /**
     * Returns the smallest sorted runs that are worth a merge, or none. Tiny ones count as equal.
     */
    private List<SortedRun> tierOf(List<SortedRun> idle) {
        long tinyBytes = options.fileBytes() / INTERRUPT_FACTOR;
        for (int end = INPUTS_MIN; end <= idle.size(); end++) {
            List<SortedRun> tier = idle.subList(Math.max(0, end - INPUTS_MAX), end);
            long sum =
                    tier.stream()
                            .mapToLong(sortedRun -> Math.max(tinyBytes, sortedRun.sizeBytes()))
                            .sum();
            if (sum >= GROWTH_MIN * Math.max(tinyBytes, tier.getLast().sizeBytes())) {
                return tier;
            }
        }
        return idle.size() >= IDLE_SORTED_RUNS_HIGH ? idle.subList(0, INPUTS_MAX) : List.of();
    }

    private Merge begin(Epoch target, List<SortedRun> inputs) {
        Merge merge = new Merge(target, draft, inputs, options.fileBytes());
        running.add(merge);
        return merge;
    }

    private void checkReplaceable(Merge merge) {
        Set<SortedRun.Id> inputs =
                merge.inputs().stream().map(SortedRun::id).collect(Collectors.toSet());
        for (DraftTable table : draft.tables()) {
            for (DamageGap gap : table.damageGaps().all()) {
                Invariants.check(
                        !inputs.contains(gap.sortedRun())
                                || !DamagedRunFiles.isNeeded(gap, table.toHistory()),
                        "no pin or window needs the lost keys of a merged sorted run",
                        table.id(),
                        gap);
            }
        }
    }

    private void commit(Merge merge, SortedRun merged) {
        checkReplaceable(merge);
        running.remove(merge);
        for (SortedRun input : merge.inputs()) {
            draft.remove(input.id());
            deletions.add(input.id(), urgent == null ? options.graceMicros() : 0);
        }
        draft.put(merged);
        for (DraftTable table : draft.tablesIn(merge.inputs())) {
            for (DraftLog log : table.logs()) {
                long exactFromLsn = merge.exactFrom().getOrDefault(log.group(), 0L);
                draft.changedIf(exactFromLsn > log.exactFromLsn(), table);
                log.versionsDroppedBelow(exactFromLsn);
            }
        }
        if (merge.isFull()) {
            urgent = null;
            draft.mergedFully(merge.beganMicros());
            sizeBound.merged(merged.sizeBytes(), merge.keptBytes());
        }
        check.merged(merge);
    }
}
