package dev.stator.archive.manifest;

import dev.stator.archive.sortedrun.Rank;
import dev.stator.model.key.KeyRange;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the archive has of one group's log.
 *
 * @param span the keys and times that the log makes restorable, up to its closed timestamp; null
 *     while it waits for a full copy
 * @param reachedLsn the sorted runs have every entry above the span's floor up to this one
 * @param exactFromLsn the lowest LSN at which merges have left the partition readable
 * @param floorMin the lowest floor that a full copy may have, since versions below are wrong or
 *     lost
 * @param ahead the entries that the sorted runs have beyond a hole, in order
 * @param watermarks the last watermark that is reached, and those beyond a hole, in order
 * @param splits the splits whose children have not inherited the span yet, in order
 * @param fullCopies the full copies of which only the first pages have arrived
 */
public record ArchivedLog(
        GroupId group,
        @Nullable Span span,
        long reachedLsn,
        long exactFromLsn,
        long floorMin,
        List<LsnRange> ahead,
        List<Watermark> watermarks,
        List<Split> splits,
        List<PartialFullCopy> fullCopies) {

    public ArchivedLog {
        ahead = List.copyOf(ahead);
        watermarks = List.copyOf(watermarks);
        splits = List.copyOf(splits);
        fullCopies = List.copyOf(fullCopies);
    }

    ArchivedLog with(Span other) {
        return new ArchivedLog(
                group,
                other,
                reachedLsn,
                exactFromLsn,
                floorMin,
                ahead,
                watermarks,
                splits,
                fullCopies);
    }

    /**
     * Returns whether the archived log can only continue from a full copy above all that the sorted
     * runs have.
     */
    boolean needsNoVersion() {
        long highestLsn = ahead.isEmpty() ? reachedLsn : ahead.getLast().lastLsn();
        return span == null && fullCopies.isEmpty() && floorMin >= Rank.ofFullCopy(highestLsn);
    }

    /** Returns whether the archived log has begun, and knows of entries that it cannot reach. */
    public boolean stopsAtHole() {
        return (span != null || reachedLsn > 0)
                && (!ahead.isEmpty()
                        || (!watermarks.isEmpty() && watermarks.getLast().lsn() > reachedLsn));
    }

    /** Consecutive entries, both ends included. */
    public record LsnRange(long firstLsn, long lastLsn) {}

    public record Watermark(long lsn, long closedMicros) {}

    public record Split(long lsn, GroupId child, KeyRange childRange) {}

    public record PartialFullCopy(NodeId node, long copyId, long lsn, int pages) {}
}
