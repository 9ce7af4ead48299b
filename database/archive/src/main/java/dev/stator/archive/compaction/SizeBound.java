package dev.stator.archive.compaction;

import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Keeps the sorted runs below half of the size bound, since a merge writes before it deletes. Above
 * that it shortens all recovery windows, more with each merge that leaves too much, and at last
 * gives up tables. Pins stay in any case. A pinned table loses its recovery window only beyond the
 * whole bound.
 */
final class SizeBound {
    /** The fraction of each recovery window that each round keeps. */
    private static final List<Double> SHARES = List.of(0.5, 0.125, 0.0);

    private final DraftManifest draft;
    private final long boundBytes;

    /** How many shares have been tried since the sorted runs were small enough. */
    private int round;

    private boolean isMergeDue;

    /**
     * The size that is tolerated while pins leave nothing to drop, so that useless merges are not
     * repeated.
     */
    private long toleratedBytes;

    /** The number of pins when that size was set. With fewer, a merge may drop more. */
    private int toleratedPins;

    SizeBound(DraftManifest draft, long boundBytes) {
        this.draft = draft;
        this.boundBytes = boundBytes;
    }

    /** Returns whether a merge of all sorted runs must run at once. */
    boolean needsMerge() {
        if (toleratedBytes > 0 && draft.pinCount() < toleratedPins) {
            toleratedBytes = 0;
        }
        if (draft.sizeBytes() <= boundBytes / 2) {
            draft.setFull(false);
        }
        if (!isMergeDue
                && boundBytes > 0
                && draft.sizeBytes() > Math.max(boundBytes / 2, toleratedBytes)) {
            round = 0;
            shorten();
        }
        return isMergeDue;
    }

    private void shorten() {
        double share = SHARES.get(round++);
        draft.tables().forEach(table -> table.shorten(share));
        draft.sections().changedAll();
        draft.changed();
        isMergeDue = true;
    }

    /**
     * Handles the end of a merge of all sorted runs.
     *
     * @param keptBytes each table's size in the result
     */
    void merged(long sizeBytes, Map<TableId, Long> keptBytes) {
        boolean wasDue = isMergeDue;
        isMergeDue = false;
        toleratedBytes = 0;
        long excessBytes = sizeBytes - boundBytes / 8 * 3;
        if (wasDue && excessBytes > 0) {
            shrink(sizeBytes, excessBytes, keptBytes);
        }
        if (!isMergeDue) {
            draft.setFull(
                    boundBytes > 0
                            && sizeBytes > boundBytes / 2
                            && (wasDue || draft.isFull())
                            && draft.pinCount() > 0);
        }
    }

    private void shrink(long sizeBytes, long excessBytes, Map<TableId, Long> keptBytes) {
        if (round < SHARES.size()) {
            shorten();
        } else {
            long weight = keptBytes.values().stream().mapToLong(Long::longValue).sum();
            isMergeDue =
                    markOversized((double) excessBytes / sizeBytes * weight, keptBytes)
                            || (sizeBytes > boundBytes && giveUpPinned());
            toleratedBytes = sizeBytes + sizeBytes / 4;
            toleratedPins = draft.pinCount();
        }
    }

    /** Gives up deleted tables first, then the largest. Returns whether there was one. */
    private boolean markOversized(double excessWeight, Map<TableId, Long> weights) {
        List<DraftTable> candidates =
                draft.tables().stream()
                        .filter(table -> weights.containsKey(table.id()) && !table.isOversized())
                        .filter(table -> !table.isPinned() && !table.id().equals(TableId.NONE))
                        .sorted(
                                Comparator.comparing((DraftTable table) -> !table.hasEnded())
                                        .thenComparingLong(
                                                table -> -weights.getOrDefault(table.id(), 0L)))
                        .toList();
        double left = excessWeight;
        if (candidates.stream().mapToLong(table -> weights.getOrDefault(table.id(), 0L)).sum()
                < left) {
            return false;
        }
        for (DraftTable table : candidates) {
            if (left > 0) {
                left -= (double) weights.getOrDefault(table.id(), 0L);
                markOversized(table);
            }
        }
        return true;
    }

    /**
     * Gives up the pinned tables, except those whose pins are not reached yet. Returns whether it
     * has given one up.
     */
    private boolean giveUpPinned() {
        List<DraftTable> pinned =
                draft.tables().stream()
                        .filter(table ->
                                table.isPinned() && !table.isOversized() && table.hasReachedPins())
                        .toList();
        pinned.forEach(this::markOversized);
        return !pinned.isEmpty();
    }

    private void markOversized(DraftTable table) {
        table.markOversized(boundBytes);
        draft.changed(table);
        draft.addFinding(
                Kind.TOO_LARGE,
                "the table %s does not fit into the archive's bound of %d bytes, and cannot be restored%s"
                        .formatted(
                                table.id(),
                                boundBytes,
                                table.isPinned() ? " but from its backups" : ""),
                !table.hasEnded());
    }
}
