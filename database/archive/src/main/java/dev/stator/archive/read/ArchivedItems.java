package dev.stator.archive.read;

import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.MergingCursor;
import dev.stator.archive.sortedrun.SortedRunCursor;
import dev.stator.archive.sortedrun.SortedRunKey;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The items of one read, in the order of their keys. It holds nothing that must be closed. */
public final class ArchivedItems {
    private final Epoch epoch;
    private final long memoryBytes;
    private final LatestManifest latest;
    private final VersionSelection.Source source;
    private final KeyRange range;

    private Manifest manifest;
    private VersionSelection selection;
    private MergingCursor versions;

    /** The key of the last version that was read. */
    private Bytes key = Bytes.EMPTY;

    private PlacementKey placementKey;
    private VersionSelection.Ranks ranks = new VersionSelection.Ranks(0, 0);

    /** Whether that key's visible version has been read. */
    private boolean isDecided;

    ArchivedItems(
            Epoch epoch,
            long memoryBytes,
            LatestManifest latest,
            VersionSelection.Source source,
            KeyRange range)
            throws NotRestorableException {
        this.epoch = epoch;
        this.memoryBytes = memoryBytes;
        this.latest = latest;
        this.source = source;
        this.range = range;
        this.placementKey = range.from();
        this.manifest = latest.get();
        this.selection = source.in(manifest, range);
        this.versions = versionsOf(range);
    }

    private MergingCursor versionsOf(KeyRange rest) {
        Bytes from = SortedRunKey.of(selection.table(), rest.from());
        Bytes end = SortedRunKey.endOf(selection.table(), rest);
        return new MergingCursor(epoch, manifest.sortedRuns(), from, end, memoryBytes / 2);
    }

    /**
     * Returns the next item, or null at the end. A call that has failed can be retried. Where a
     * merge has replaced a sorted run, the read continues with the latest manifest.
     *
     * @throws NotRestorableException if that manifest can no longer restore the rest
     * @throws MissingObjectException if an object of the latest manifest is missing
     * @throws DamagedObjectException if one is altered
     */
    public @Nullable ArchivedItem next() throws IOException {
        while (true) {
            try {
                return read();
            } catch (MissingObjectException | DamagedObjectException e) {
                // A malformed block leaves its cursor within a version, and the refresh may fail.
                resume(manifest);
                latest.refresh(selection.table());
                if (latest.get().head().number() == manifest.head().number()) {
                    throw e;
                }
                resume(latest.get());
            }
        }
    }

    private void resume(Manifest next) throws NotRestorableException {
        KeyRange rest = new KeyRange(isDecided ? placementKey.next() : placementKey, range.to());
        selection = source.in(next, rest);
        manifest = next;
        versions = versionsOf(rest);
        key = Bytes.EMPTY;
    }

    private @Nullable ArchivedItem read() throws IOException {
        for (SortedRunCursor version = versions.next();
                version != null;
                version = versions.next()) {
            if (!version.key().equals(key)) {
                key = version.key();
                placementKey = SortedRunKey.placementKey(key);
                ranks = selection.ranksOf(placementKey);
                isDecided = false;
            }
            if (!isDecided && selection.takes(version, ranks)) {
                isDecided = true;
                if (!version.isDelete()) {
                    return new ArchivedItem(placementKey, version.item());
                }
            }
        }
        return null;
    }
}
