package dev.stator.storage.archive.fold;

import dev.stator.storage.archive.layer.Epoch;
import dev.stator.storage.archive.layer.Layer;
import dev.stator.storage.archive.layer.PartFormat;
import dev.stator.storage.archive.manifest.Manifests;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads every object of the manifest, one in each step. A layer is read when half a period has
 * passed since it was written or read, at a rate at which all layers take the other half. On demand
 * all are read at once.
 */
final class ObjectCheck {
    private static final double BYTES_PER_MICRO_MIN = 1;

    private final Epoch epoch;
    private final Draft draft;
    private final long periodMicros;

    private long demand;
    private long demandServed;

    /** The layers that the demand still waits for. */
    private final Set<Layer.Id> demanded = new HashSet<>();

    private boolean isManifestDemanded;

    /** The layer that is being read, the number of its next part, and when that began. */
    private Layer.@Nullable Id current;

    private int nextPart;
    private long beganMicros;
    private long lastReadMicros;
    private long pauseMicros;

    ObjectCheck(Epoch epoch, Draft draft, long periodMicros) {
        this.epoch = epoch;
        this.draft = draft;
        this.periodMicros = periodMicros;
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

    /** Returns whether there was something to do. All findings are published when it is called. */
    boolean step() throws IOException {
        if (isManifestDemanded) {
            checkManifest();
            isManifestDemanded = false;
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
        Layer.Part part =
                layer.parts().stream()
                        .filter(each -> each.number() >= nextPart)
                        .findFirst()
                        .orElse(null);
        if (part == null) {
            draft.put(layer.checkedAt(beganMicros));
            demanded.remove(layer.id());
            current = null;
            return;
        }
        try {
            PartFormat.check(epoch, layer.id(), part);
        } catch (IOException e) {
            if (!draft.lose(epoch, BadObject.of(e))) {
                throw e;
            }
        }
        nextPart = part.number() + 1;
        lastReadMicros = draft.nowMicros();
        double rate = Math.max(BYTES_PER_MICRO_MIN, 2.0 * draft.sizeBytes() / periodMicros);
        pauseMicros = (long) (part.sizeBytes() / rate);
    }

    /** The draft has all that the manifest had, so its successor repairs the damage. */
    private void checkManifest() throws IOException {
        try {
            new Manifests(epoch).read(draft.number());
        } catch (IOException e) {
            BadObject bad = BadObject.of(e);
            draft.found(bad.kind(), bad.detail(), false);
        }
    }
}
