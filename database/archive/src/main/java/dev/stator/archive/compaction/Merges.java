package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Doubt;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.Layer;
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
 * Chooses the merges and runs them. Layers of about one size are merged when there are enough of
 * them, so a version is written about once for each sixfold growth. All layers are merged once in a
 * period, which is when old data goes. A much smaller merge may interrupt a running one, so the
 * layers stay few during a merge that takes hours.
 */
final class Merges {
    private static final int INPUTS_MIN = 6;
    private static final int INPUTS_MAX = 12;

    /** A merged layer is at least so many times as large as its largest input. */
    private static final int GROWTH_MIN = 4;

    /** With so many layers outside of merges, the smallest are merged whatever their sizes. */
    private static final int IDLE_LAYERS_HIGH = 24;

    /** With so many, folds wait. */
    private static final int IDLE_LAYERS_MAX = 40;

    private static final int RUNNING_MAX = 3;

    /** A merge may interrupt one that is so many times as large. */
    private static final int INTERRUPT_FACTOR = 16;

    /** On average, merges of all layers write no more than this. */
    private static final long FULL_MERGE_BYTES_PER_SECOND = 1 << 20;

    /** A layer of this size lives long enough to be compressed thoroughly. */
    private static final long LASTING_BYTES = 1 << 30;

    private final Epoch epoch;
    private final ArchivistOptions options;
    private final Draft draft;
    private final Trash trash;
    private final SizeBound sizeBound;

    /** The last is the smallest, and the one that advances. */
    private final List<Merge> running = new ArrayList<>();

    /** The merge that the bound of size waits for. */
    private @Nullable Merge urgent;

    private final ObjectCheck check;

    Merges(Epoch epoch, ArchivistOptions options, Draft draft, Trash trash, ObjectCheck check) {
        this.epoch = epoch;
        this.options = options;
        this.draft = draft;
        this.trash = trash;
        this.check = check;
        this.sizeBound = new SizeBound(draft, options.sizeBoundBytes());
    }

    boolean writes(Layer.Id layer) {
        return running.stream().anyMatch(merge -> merge.id().equals(layer));
    }

    /** Returns how many steps the merges get for each fold. */
    int stepsPerFold() {
        return 2 + idleLayers().size() / 2;
    }

    boolean holdsFoldsUp() {
        return idleLayers().size() >= IDLE_LAYERS_MAX;
    }

    /** Returns the layers that no merge reads, the smallest first. */
    private List<Layer> idleLayers() {
        Set<Layer.Id> busy = new HashSet<>();
        running.forEach(merge -> merge.inputs().forEach(layer -> busy.add(layer.id())));
        return draft.mergeable().stream()
                .filter(layer -> !busy.contains(layer.id()))
                .sorted(Comparator.comparingLong(Layer::sizeBytes))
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
            Layer merged = merge.step();
            if (merged != null) {
                commit(merge, merged);
            }
        } catch (IOException e) {
            BadObject bad = BadObject.of(e);
            abort(merge);
            if (!check.findsNews(bad.name())) {
                throw e;
            }
        }
        return true;
    }

    /**
     * A merge passes over lost keys, so it must not go on when a part has been damaged or put back.
     */
    private boolean isOutdated(Merge merge) {
        List<Layer> present = draft.mergeable();
        return merge.inputs().stream()
                .anyMatch(input ->
                        present.stream()
                                .noneMatch(layer ->
                                        layer.id().equals(input.id())
                                                && layer.parts().equals(input.parts())));
    }

    private void abort(Merge merge) {
        running.remove(merge);
        trash.add(merge.id());
        urgent = merge.equals(urgent) ? null : urgent;
    }

    private void choose() {
        if (urgent == null && sizeBound.needsMerge()) {
            List.copyOf(running).forEach(this::abort);
            urgent = begin(epoch, draft.mergeable());
            return;
        }
        List<Layer> idle = idleLayers();
        boolean isFullDue = !idle.isEmpty() && isFullMergeDue();
        if (isFullDue && running.isEmpty()) {
            begin(epoch, idle);
        } else if (running.isEmpty() && idle.stream().anyMatch(Layer::isDamaged)) {
            begin(epoch, idle.stream().filter(Layer::isDamaged).limit(INPUTS_MAX).toList());
        } else if (running.size() < RUNNING_MAX
                && (!isFullDue || idle.size() >= IDLE_LAYERS_HIGH)) {
            List<Layer> tier = tierOf(idle);
            long sizeBytes = tier.stream().mapToLong(Layer::sizeBytes).sum();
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
                        .anyMatch(layer -> layer.parts().getFirst().tables().isEmpty());
    }

    /** Returns the smallest layers that are worth a merge, or none. Tiny ones count as equal. */
    private List<Layer> tierOf(List<Layer> idle) {
        long tinyBytes = options.partBytes() / INTERRUPT_FACTOR;
        for (int end = INPUTS_MIN; end <= idle.size(); end++) {
            List<Layer> tier = idle.subList(Math.max(0, end - INPUTS_MAX), end);
            long sum =
                    tier.stream().mapToLong(layer -> Math.max(tinyBytes, layer.sizeBytes())).sum();
            if (sum >= GROWTH_MIN * Math.max(tinyBytes, tier.getLast().sizeBytes())) {
                return tier;
            }
        }
        return idle.size() >= IDLE_LAYERS_HIGH ? idle.subList(0, INPUTS_MAX) : List.of();
    }

    private Merge begin(Epoch target, List<Layer> inputs) {
        Merge merge = new Merge(target, draft, inputs, options.partBytes());
        running.add(merge);
        return merge;
    }

    private void checkReplaceable(Merge merge) {
        Set<Layer.Id> inputs = merge.inputs().stream().map(Layer::id).collect(Collectors.toSet());
        for (DraftTable table : draft.tables()) {
            for (Doubt doubt : table.doubts().all()) {
                Invariants.check(
                        !inputs.contains(doubt.layer())
                                || !DamagedParts.isNeeded(doubt, table.toHistory()),
                        "no pin or window needs the lost keys of a merged layer",
                        table.id(),
                        doubt);
            }
        }
    }

    private void commit(Merge merge, Layer merged) {
        checkReplaceable(merge);
        running.remove(merge);
        for (Layer input : merge.inputs()) {
            draft.remove(input.id());
            trash.add(input.id(), urgent == null ? options.graceMicros() : 0);
        }
        draft.put(merged);
        for (DraftTable table : draft.tablesIn(merge.inputs())) {
            for (DraftChain chain : table.chains()) {
                long exactFromLsn = merge.exactFrom().getOrDefault(chain.group(), 0L);
                draft.changedIf(exactFromLsn > chain.exactFromLsn(), table);
                chain.thinnedBelow(exactFromLsn);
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
