package dev.stator.archive.old;

import dev.stator.archive.jobs.ArchiveSource;
import dev.stator.archive.jobs.ItemSource;
import dev.stator.archive.jobs.TableCuts;
import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.jobs.JobScope;
import dev.stator.protocol.jobs.RestorePoint;
import java.io.IOException;
import java.util.List;

/** Reads the items of jobs from old archives, and delegates reads of the cluster's own archive. */
public final class OldSource implements ItemSource {
    private final ItemSource own;
    private final OldArchives archives;
    private final long memoryBytes;

    /**
     * @param own reads the cluster's own archive
     * @param memoryBytes what a cursor may hold
     */
    public OldSource(ItemSource own, OldArchives archives, long memoryBytes) {
        this.own = own;
        this.archives = archives;
        this.memoryBytes = memoryBytes;
    }

    @Override
    public Cursor open(RestorePoint restorePoint, KeyRange range) throws IOException {
        if (restorePoint.old().isEmpty()) {
            return own.open(restorePoint, range);
        }
        OldArchive archive = archives.viewed(restorePoint.old().get());
        Epoch epoch = archive.view().orElseThrow().epoch();
        Cursor cursor;
        try {
            cursor = new ArchiveSource(_ -> epoch, memoryBytes).open(restorePoint, range);
        } catch (IOException e) {
            throw classify(e, archive);
        }
        return () -> {
            try {
                return cursor.next();
            } catch (IOException e) {
                throw classify(e, archive);
            }
        };
    }

    @Override
    public List<PlacementKey> cuts(
            RestorePoint restorePoint, KeyRange range, JobScope.Dividing bounds)
            throws IOException {
        if (restorePoint.old().isEmpty()) {
            return own.cuts(restorePoint, range, bounds);
        }
        Manifest manifest =
                archives.viewed(restorePoint.old().get()).view().orElseThrow().manifest();
        return TableCuts.of(manifest.sortedRuns(), restorePoint.table(), range, bounds);
    }

    /**
     * Decides whether a failure is permanent. A time that is not reached is lost, since no archiver
     * will add it. A bad object may hold only later versions, or a running archiver may have
     * replaced it, so the next view decides.
     */
    private IOException classify(IOException failure, OldArchive archive) {
        if (failure instanceof ItemsLostException
                && failure.getCause() instanceof IOException cause
                && archive.reportFailure(cause)) {
            archives.wake();
            return cause;
        }
        if (failure instanceof ItemsLostException || failure instanceof NotRestorableException) {
            archive.recheck();
            archives.wake();
            return new ItemsLostException(failure);
        }
        return failure;
    }
}
