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
 * @param span what the chain gives, up to its settled time; null while it waits for a base
 * @param reachedLsn the layers have every entry above the span's floor up to this one
 * @param exactFromLsn merges have kept what gives the partition at this LSN and at those above
 * @param floorMin the lowest floor that a base may have, since versions below are wrong or lost
 * @param ahead the entries that the layers have beyond a hole, in order
 * @param watermarks the last that is reached, and those beyond a hole, in order
 * @param splits those whose children have not taken the span over yet, in order
 * @param fullCopies those of which the layers have the first pages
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

    /** Returns whether the chain can only go on from a base above all that the layers have. */
    boolean needsNoVersion() {
        long highestLsn = ahead.isEmpty() ? reachedLsn : ahead.getLast().lastLsn();
        return span == null && fullCopies.isEmpty() && floorMin >= Rank.ofFullCopy(highestLsn);
    }

    /** Returns whether the chain has begun, and knows of entries that it cannot reach. */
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
