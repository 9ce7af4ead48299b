package dev.stator.archive.manifest;

import dev.stator.archive.sortedrun.SortedRunKey;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.replication.GroupId;
import java.util.List;

/**
 * The clock readings of a table's leaders, and the gaps and corrections that wrong clocks have
 * caused.
 *
 * @param exemptPins the pins that were restorable before a gap covered them, and stay so
 */
public record Clocks(List<Group> groups, List<Correction> corrections, List<Long> exemptPins) {
    public static final Clocks NONE = new Clocks(List.of(), List.of(), List.of());

    /**
     * The times that one group's log has shown.
     *
     * @param highest the latest time at which a change becomes visible. At LSN 0, it is an upper
     *     bound that the child of a split has from its parent
     * @param watermark the leader's clock at its last watermark
     * @param closedMicros that watermark's closed timestamp
     */
    public record Group(
            GroupId id,
            Reading highest,
            Reading watermark,
            long closedMicros,
            List<Refusal> refusals) {}

    /** A time at an LSN. */
    public record Reading(long lsn, long micros) {}

    /** Times that are refused because of the entries and watermarks up to an LSN. */
    public record Refusal(long lsn, Gap gap) {}

    /**
     * Makes the versions up to a rank visible from a time on, although their timestamps are much
     * later.
     *
     * @param highestMicros the highest of these timestamps
     * @param exemptPins the pins that were restorable before, to which the correction does not
     *     apply
     */
    public record Correction(
            KeyRange range, long rank, long fromMicros, long highestMicros, List<Long> exemptPins) {
        public boolean appliesAt(long micros) {
            return fromMicros <= micros && micros < highestMicros && !exemptPins.contains(micros);
        }
    }

    /** Returns whether one of the corrections applies to a version. */
    public static boolean covers(
            List<Correction> corrections, Bytes sortedRunKey, long rank, long timestampMicros) {
        PlacementKey key = SortedRunKey.placementKey(sortedRunKey);
        return corrections.stream()
                .anyMatch(each ->
                        rank <= each.rank()
                                && timestampMicros > each.fromMicros() + TimeRecord.TOLERANCE_MICROS
                                && each.range().contains(key));
    }

    /** Returns the times that are refused, in no order. */
    public List<Gap> gaps() {
        return groups.stream()
                .flatMap(group -> group.refusals().stream())
                .map(Refusal::gap)
                .toList();
    }

    public boolean refuses(long micros) {
        return groups.stream()
                        .flatMap(group -> group.refusals().stream())
                        .anyMatch(refusal -> refusal.gap().contains(micros))
                && !exemptPins.contains(micros);
    }

    /**
     * Returns the first time at which a version with this timestamp or a later one can be visible.
     */
    public long countsFrom(long timestampMicros) {
        return corrections.stream()
                .filter(correction -> timestampMicros <= correction.highestMicros())
                .mapToLong(Correction::fromMicros)
                .reduce(timestampMicros, Math::min);
    }
}
