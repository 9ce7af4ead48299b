package dev.stator.protocol.archive;

import dev.stator.generator.Withers;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.replication.GroupId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes a published manifest for backups and spools. It stays on the archiver's node.
 *
 * @param intactPins the pins at which all keys of their tables can be restored
 * @param progress returns null for a table that the manifest lacks
 * @param oversized the tables that are abandoned because they exceed the archive's size limit
 * @param isFull whether pins keep the archive above its size limit
 * @param losses the damaged parts of recovery windows that no operator has accepted
 * @param lostPins the cause for each damaged pin
 * @param retentionMicros the time that governs expiry, unless the wall clock is below it. A jump of
 *     the wall clock does not advance it
 * @param clockGaps the times that cannot be restored because of wrong clocks
 * @param compactedLsns by group, the LSN up to which the archiver needs no more copies of entries,
 *     or {@link ArchiveOrders.CompactedLsn#HOLE}. It may come from a later manifest
 * @param writesDigest changes with the highest timestamp of any table but the system group's
 * @param backupsChecked the last {@link ArchiveAssignment.NewBackups#request} whose check has
 *     ended, and whose findings are in the manifest
 */
@Withers
public record RestorableSpans(
        Set<Pin> intactPins,
        Function<TableId, @Nullable TableProgress> progress,
        Set<TableId> oversized,
        boolean isFull,
        List<Loss> losses,
        Map<Pin, String> lostPins,
        long retentionMicros,
        Map<TableId, List<ArchiveStatus.Gap>> clockGaps,
        Map<GroupId, Long> compactedLsns,
        long writesDigest,
        long backupsChecked)
        implements RestorableSpansWithers {
    public static final RestorableSpans NONE =
            new RestorableSpans(
                    Set.of(), _ -> null, Set.of(), false, List.of(), Map.of(), 0, Map.of(),
                    Map.of(), 0, 0);

    /** The cause of the clock gaps. */
    public static final String WRONG_CLOCK =
            "a wall clock was wrong, so the archive cannot tell which writes were made by then";

    /** Points in time of a table that cannot be restored, both ends included. */
    public record Loss(TableId table, long fromMicros, long toMicros, String cause) {}

    /**
     * How far the archive has a table, by a measure that needs no clock.
     *
     * @param uploadRequest the archive has every write that was acknowledged before this upload
     *     request
     * @param highestMicros no write that the archive has is stamped later
     */
    public record TableProgress(long uploadRequest, long highestMicros) {}

    public TableProgress progressOf(TableId table) {
        return Objects.requireNonNullElse(progress.apply(table), new TableProgress(0, 0));
    }
}
