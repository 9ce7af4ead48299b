package dev.stator.archive.old;

import dev.stator.archive.jobs.ArchiveSource;
import dev.stator.archive.jobs.ItemSource;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.jobs.RestorePoint;
import java.io.IOException;

/** Reads the moments of old archives for the worker of jobs, and passes all others on. */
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

    /**
     * No archivist brings a moment that is not reached yet. A bad object may hold later versions
     * only, or a running archivist may have replaced it, so the next view decides about it.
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
