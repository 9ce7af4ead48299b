package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.sortedrun.Damage;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.Layer;
import dev.stator.archive.sortedrun.PartCheck;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads every object of the manifest, one in each step. A layer is read when half a period has
 * passed since it was last read, at a rate at which all layers take the other half. On demand, and
 * when damage is found, all are read at once. Damaged parts are read again every few seconds, since
 * they may be back.
 */
final class ObjectCheck {
    private static final double BYTES_PER_MICRO_MIN = 1;

    private static final long RECHECK_MICROS = TimeUnit.SECONDS.toMicros(5);

    /** Damaged parts are checked again at 100 KB a second at most. */
    private static final long RECHECK_MICROS_PER_BYTE = 10;

    /** What a request for a missing object counts for. */
    private static final int REQUEST_BYTES = 10_000;

    /** Once a part has changed, a step reads so many, since each step then publishes a manifest. */
    private static final int CHANGED_PARTS_MAX = 16;

    private final Epoch epoch;
    private final Draft draft;
    private final long periodMicros;

    private long demand;
    private long demandServed;

    /** The layers that the demand still waits for. */
    private final Set<Layer.Id> demanded = new HashSet<>();

    private boolean isManifestDemanded;

    /** The indexes of the parts that nobody is known to have read. The map is never iterated. */
    private final Map<Layer.Id, BitSet> unread = new HashMap<>();

    /** The layer that is being read, the index of its next part, and when that began. */
    private Layer.@Nullable Id current;

    private int nextPart;
    private long beganMicros;
    private long lastReadMicros;
    private long pauseMicros;

    /** The damaged parts that the present round has not read again yet. */
    private final Deque<PartIndex> rechecks = new ArrayDeque<>();

    private long recheckedMicros;
    private long recheckPauseMicros;

    private record PartIndex(Layer.Id layer, int index) {}

    ObjectCheck(Epoch epoch, Draft draft, long periodMicros) {
        this.epoch = epoch;
        this.draft = draft;
        this.periodMicros = periodMicros;
        for (Layer layer : draft.layers()) {
            if (!layer.id().isReadBack()) {
                unread.computeIfAbsent(layer.id(), _ -> new BitSet()).set(0, layer.parts().size());
            }
        }
    }

    /** Returns whether the part at an index has been read since it was written. */
    boolean wasRead(Layer layer, int index) {
        BitSet parts = unread.get(layer.id());
        return parts == null || !parts.get(index);
    }

    boolean wereAllRead() {
        return draft.layers().stream().noneMatch(layer -> unread.containsKey(layer.id()));
    }

    long demandServed() {
        return demandServed;
    }

    void demand(long latest) {
        if (latest != 0 && latest != demand) {
            demand = latest;
            isManifestDemanded = true;
            demandLayers();
        }
    }

    void demandLayers() {
        draft.layers().forEach(layer -> demanded.add(layer.id()));
        current = null;
    }

    /** The merged layer may have parts that are older than the demand. */
    void merged(Merge merge) {
        if (merge.inputs().stream().anyMatch(input -> demanded.contains(input.id()))) {
            demanded.add(merge.id());
        }
    }

    /** Returns whether there was something to do. */
    boolean step() throws IOException {
        if (isManifestDemanded) {
            var _ = checkManifest();
            isManifestDemanded = false;
            return true;
        }
        if (recheckNext()) {
            return true;
        }
        demanded.removeIf(id -> draft.layer(id) == null);
        if (demanded.isEmpty() && demandServed != demand) {
            demandServed = demand;
            return true;
        }
        long pausedMicros = draft.nowMicros() - lastReadMicros;
        if (demanded.isEmpty() && pausedMicros >= 0 && pausedMicros < pauseMicros) {
            return false;
        }
        Layer layer = current == null ? null : draft.layer(current);
        if (layer == null) {
            layer =
                    draft.layers().stream()
                            .filter(this::isDue)
                            .min(Comparator.comparingLong(Layer::checkedMicros))
                            .orElse(null);
            if (layer == null) {
                return false;
            }
            current = layer.id();
            nextPart = 0;
            beganMicros = draft.nowMicros();
        }
        checkNextPart(layer);
        return true;
    }

    private boolean isDue(Layer layer) {
        return demanded.isEmpty()
                ? Math.abs(draft.nowMicros() - layer.checkedMicros()) >= periodMicros / 2
                : demanded.contains(layer.id());
    }

    private void checkNextPart(Layer layer) throws IOException {
        if (nextPart == layer.parts().size()) {
            draft.put(layer.checkedAt(beganMicros));
            demanded.remove(layer.id());
            current = null;
            return;
        }
        Layer.Part part = layer.parts().get(nextPart);
        int end = Math.min(layer.parts().size(), nextPart + CHANGED_PARTS_MAX);
        do {
            check(layer, nextPart);
            nextPart++;
        } while (draft.isChanged() && nextPart < end);
        lastReadMicros = draft.nowMicros();
        double rate = Math.max(BYTES_PER_MICRO_MIN, 2.0 * draft.sizeBytes() / periodMicros);
        pauseMicros = (long) (part.sizeBytes() / rate);
    }

    /**
     * Checks the part of which a read has failed, and returns whether the draft has learned
     * something.
     */
    boolean findsNews(String name) throws IOException {
        for (Layer layer : List.copyOf(draft.layers())) {
            for (int i = 0; i < layer.parts().size(); i++) {
                if (name.startsWith(epoch.nameOf(layer.id(), layer.parts().get(i).number()))) {
                    check(layer, i);
                }
            }
        }
        return draft.isChanged();
    }

    /** Reads the part at an index, and gives the draft what is wrong with it. */
    void check(Layer layer, int index) throws IOException {
        Optional<Damage> known = layer.parts().get(index).damage();
        Optional<Damage> damage = PartCheck.damageOf(epoch, layer, index);
        draft.checked(layer.id(), index, damage);
        BitSet parts = unread.get(layer.id());
        if (parts != null) {
            parts.clear(index);
            if (parts.isEmpty()) {
                unread.remove(layer.id());
            }
        }
        if (known.isEmpty() && damage.isPresent() && demanded.isEmpty()) {
            draft.layers().forEach(other -> demanded.add(other.id()));
        }
    }

    private boolean recheckNext() throws IOException {
        if (rechecks.isEmpty()
                && Math.abs(draft.nowMicros() - recheckedMicros) >= recheckPauseMicros) {
            recheckedMicros = draft.nowMicros();
            recheckPauseMicros = RECHECK_MICROS;
            draft.layers().forEach(this::queueDamaged);
        }
        PartIndex next = rechecks.poll();
        Layer layer = next == null ? null : draft.layer(next.layer());
        if (next != null && layer != null) {
            recheckedMicros = draft.nowMicros();
            check(layer, next.index());
        }
        return next != null;
    }

    private void queueDamaged(Layer layer) {
        for (int i = 0; i < layer.parts().size(); i++) {
            Layer.Part part = layer.parts().get(i);
            if (part.damage().isPresent()) {
                rechecks.add(new PartIndex(layer.id(), i));
                recheckPauseMicros +=
                        RECHECK_MICROS_PER_BYTE
                                * (part.damage().get().isMissing()
                                        ? REQUEST_BYTES
                                        : part.sizeBytes());
            }
        }
    }

    /**
     * Returns whether the latest manifest reads well. The draft has all that it had, so its
     * successor repairs any damage.
     */
    boolean checkManifest() throws IOException {
        try {
            new Manifests(epoch).check(draft.number());
            return true;
        } catch (IOException e) {
            BadObject bad = BadObject.of(e);
            draft.found(bad.kind(), bad.detail(), false);
            draft.sections().changedAll();
            draft.changed();
            return false;
        }
    }
}
