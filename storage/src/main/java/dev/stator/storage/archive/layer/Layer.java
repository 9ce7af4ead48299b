package dev.stator.storage.archive.layer;

import dev.stator.model.Bytes;
import java.util.List;

/**
 * Describes a layer. Its versions are sorted by {@link LayerKey}, and those of one key by falling
 * {@link Rank}. They lie in parts, one object each.
 *
 * @param firstBound the bound of the first key
 * @param checkedMicros every part was written or read whole at this time or later
 */
public record Layer(Id id, Bytes firstBound, List<Part> parts, long checkedMicros) {
    public Layer {
        parts = List.copyOf(parts);
    }

    /**
     * @param manifest the number of the writer's latest manifest when it began the layer
     * @param serial tells apart the layers that began then
     */
    public record Id(long manifest, long serial) {}

    /**
     * One object of a layer.
     *
     * @param lastBound the bound of the last key
     * @param indexOffset where the index of its blocks begins
     * @param oldestMicros the lowest timestamp of its versions
     */
    public record Part(
            int number, Bytes lastBound, int indexOffset, int sizeBytes, long oldestMicros) {}

    public long sizeBytes() {
        return parts.stream().mapToLong(Part::sizeBytes).sum();
    }

    /** Returns whether the part at an index may have keys from one key up to below another. */
    public boolean mayHold(int index, Bytes from, Bytes end) {
        Bytes lowest = index == 0 ? firstBound : parts.get(index - 1).lastBound();
        return lowest.compareTo(end) < 0
                && parts.get(index).lastBound().compareTo(LayerKey.bound(from)) >= 0;
    }

    public Layer without(Part part) {
        List<Part> others = parts.stream().filter(other -> !other.equals(part)).toList();
        return new Layer(id, firstBound, others, checkedMicros);
    }

    public Layer checkedAt(long micros) {
        return new Layer(id, firstBound, parts, micros);
    }
}
