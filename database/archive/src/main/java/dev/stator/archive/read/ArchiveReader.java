package dev.stator.archive.read;

import dev.stator.archive.manifest.ArchivedLog;
import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.ManifestExcerpt;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.Rank;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Reads items from one epoch of an archive. Calls block, and one thread makes them. To resume a
 * read, ask for the range above its last key.
 *
 * <p>Besides the exceptions that {@link ArchivedItems#next} names, an {@link IOException} means
 * that the store did not answer, that the key is wrong, or that the latest manifest is damaged; the
 * call can then be repeated.
 */
public final class ArchiveReader {
    private final Epoch epoch;
    private final long memoryBytes;
    private final LatestManifest latest;

    /** The archived logs of the manifest {@link #indexedManifest}. */
    private final Map<GroupId, TableLog> logs = new HashMap<>();

    private long indexedManifest;
    private TableId indexedFrom = TableId.NONE;

    private record TableLog(TableHistory table, ArchivedLog log) {
        boolean isDamaged() {
            return log.span() != null && table.isDamaged(log.span());
        }
    }

    /** The LSNs at which a group can be read, both ends included. */
    public record Lsns(long lowest, long reached) {}

    /**
     * Creates a reader.
     *
     * @param memoryBytes the approximate heap of one read, which needs at least one block of each
     *     sorted run
     */
    public ArchiveReader(Epoch epoch, long memoryBytes) {
        this.epoch = epoch;
        this.memoryBytes = memoryBytes;
        this.latest = new LatestManifest(epoch);
    }

    /**
     * Loads the latest manifest's state of a table. It costs one request if there is no newer
     * manifest.
     */
    public void refresh(TableId table) throws IOException {
        latest.refresh(table);
    }

    /** Returns what the last {@link #refresh} has read. */
    public ManifestExcerpt excerpt() {
        return latest.excerpt();
    }

    /**
     * Reads the items that a range of a table had at a point in time, by the latest manifest.
     *
     * @throws NotRestorableException if neither a recovery window nor a pin has the time
     */
    public ArchivedItems at(TableId table, KeyRange range, long micros) throws IOException {
        refresh(table);
        if (latest.get().head().number() == 0) {
            throw new NotRestorableException(
                    "the archive has no manifest in "
                            + epoch.prefix()
                            + ". If the archive had another place before, copy that folder from there");
        }
        VersionSelection.Source source =
                (manifest, rest) -> VersionSelection.at(manifest, table, rest, micros);
        return new ArchivedItems(epoch, memoryBytes, latest, source, range);
    }

    /**
     * Reads the items that a range of a group had at an LSN, by the manifest of the last {@link
     * #refresh}. The range may have keys that the group has given to a child since.
     *
     * @throws NotRestorableException if the LSN is not among {@link #lsnsOf}, or such a child's
     *     archived log does not go back to it
     */
    public ArchivedItems atLsn(GroupId group, KeyRange range, long lsn) throws IOException {
        VersionSelection.Source source =
                (_, rest) -> {
                    TableLog found =
                            locate(group).orElseThrow(() -> VersionSelection.notAt(group, lsn));
                    return VersionSelection.atLsn(found.table(), found.log(), rest, lsn);
                };
        return new ArchivedItems(epoch, memoryBytes, latest, source, range);
    }

    /**
     * Returns the LSNs at which a group can be read as of the last {@link #refresh}, or empty if
     * the group waits for a full copy.
     */
    public Optional<Lsns> lsnsOf(GroupId group) {
        ArchivedLog log =
                locate(group).filter(found -> !found.isDamaged()).map(TableLog::log).orElse(null);
        if (log == null || log.span() == null) {
            return Optional.empty();
        }
        long lowest = Math.max(Rank.lsn(log.span().floor()), log.exactFromLsn());
        return Optional.of(new Lsns(lowest, log.reachedLsn()));
    }

    /**
     * Returns whether the archive has lost its copy of a group. Other groups without {@link
     * #lsnsOf} may only lack an upload, as the child of a split does.
     */
    public boolean hasLost(TableId table, GroupId group) {
        return locate(group)
                .map(found ->
                        found.isDamaged()
                                || (found.log().span() == null && found.log().floorMin() > 0))
                .or(() ->
                        latest.get().table(table).map(kept -> kept.retention().exceededBytes() > 0))
                .orElse(false);
    }

    private Optional<TableLog> locate(GroupId group) {
        Manifest manifest = latest.get();
        if (indexedManifest != manifest.head().number() || !indexedFrom.equals(excerpt().first())) {
            indexedFrom = excerpt().first();
            indexedManifest = manifest.head().number();
            logs.clear();
            for (TableHistory table : manifest.tables()) {
                table.logs().forEach(log -> logs.put(log.group(), new TableLog(table, log)));
            }
        }
        return Optional.ofNullable(logs.get(group));
    }
}
