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
 * What backups and spools need to know of a published manifest. It stays on the archivist's node.
 *
 * @param wholePins the pins at which the manifest gives all keys of their tables
 * @param reaches gives null for a table that the manifest lacks
 * @param givenUp the archived tables that do not fit into the archive's bound of size
 * @param isFull whether pins keep the archive above the size that its bound allows
 * @param losses the moments that damage takes from windows, unless the operator has accepted that
 * @param lostPins the causes for the pins that damage keeps from being whole
 * @param retentionMicros the time by which things expire, unless the wall clock is below it. No
 *     jump of the wall clock advances it
 * @param clockGaps the moments that are refused because of wrong clocks
 * @param reachedLsns by group, the LSN up to which the archivist takes no more copies of entries,
 *     or {@link ArchiveOrders.Reached#HOLE}. It may be that of a later manifest
 * @param writesDigest changes with the highest timestamp of any table but the system group's
 * @param backupsChecked the last {@link ArchiveAssignment.NewBackups#demand} whose check has ended,
 *     and whose findings are in the manifest
 */
@Withers
public record ArchivedMoments(
        Set<Pin> wholePins,
        Function<TableId, @Nullable Reach> reaches,
        Set<TableId> givenUp,
        boolean isFull,
        List<Loss> losses,
        Map<Pin, String> lostPins,
        long retentionMicros,
        Map<TableId, List<ArchiveStatus.Gap>> clockGaps,
        Map<GroupId, Long> reachedLsns,
        long writesDigest,
        long backupsChecked)
        implements ArchivedMomentsWithers {
    public static final ArchivedMoments NONE =
            new ArchivedMoments(
                    Set.of(), _ -> null, Set.of(), false, List.of(), Map.of(), 0, Map.of(),
                    Map.of(), 0, 0);

    /** The cause of the clock gaps. */
    public static final String WRONG_CLOCK =
            "a wall clock was wrong, so the archive cannot tell which writes were made by then";

    /** Moments of a table that cannot be restored, both ends included. */
    public record Loss(TableId table, long fromMicros, long toMicros, String cause) {}

    /**
     * How far the archive has a table, by a measure that needs no clock.
     *
     * @param demand the archive has every write that was acknowledged before this demand
     * @param highestMicros no write that the archive has is stamped later
     */
    public record Reach(long demand, long highestMicros) {}

    public Reach reachOf(TableId table) {
        return Objects.requireNonNullElse(reaches.apply(table), new Reach(0, 0));
    }
}
