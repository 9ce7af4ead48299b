package dev.stator.archive.jobs;

import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.archive.read.ArchiveReader;
import dev.stator.archive.read.ArchivedItem;
import dev.stator.archive.read.ArchivedItems;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.jobs.JobScope;
import dev.stator.protocol.jobs.RestorePoint;
import java.io.IOException;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Reads the items of jobs from the archive. It keeps nothing between two cursors. */
public final class ArchiveSource implements ItemSource {
    private final LongFunction<Epoch> epochs;
    private final long memoryBytes;

    private interface Read<T extends @Nullable Object> {
        T run() throws IOException;
    }

    /**
     * @param epochs returns the cluster's epoch of a number
     * @param memoryBytes what a cursor may hold
     */
    public ArchiveSource(LongFunction<Epoch> epochs, long memoryBytes) {
        this.epochs = epochs;
        this.memoryBytes = memoryBytes;
    }

    @Override
    public Cursor open(RestorePoint restorePoint, KeyRange range) throws IOException {
        ArchiveReader reader = new ArchiveReader(epochs.apply(restorePoint.epoch()), memoryBytes);
        ArchivedItems items =
                read(() -> reader.at(restorePoint.table(), range, restorePoint.atMicros()));
        return () -> {
            ArchivedItem next = ArchiveSource.<@Nullable ArchivedItem>read(items::next);
            return next == null
                    ? null
                    : new Entry(next.key(), StoredItem.parse(next.item().unsafeArray()));
        };
    }

    @Override
    public List<PlacementKey> cuts(
            RestorePoint restorePoint, KeyRange range, JobScope.Dividing bounds)
            throws IOException {
        ArchiveReader reader = new ArchiveReader(epochs.apply(restorePoint.epoch()), memoryBytes);
        // A job that waits for its point in time must not be divided by an earlier manifest.
        var _ = read(() -> reader.at(restorePoint.table(), range, restorePoint.atMicros()));
        return TableCuts.of(
                reader.excerpt().manifest().sortedRuns(), restorePoint.table(), range, bounds);
    }

    /** Runs a read, and turns permanent failures into an {@link ItemsLostException}. */
    private static <T extends @Nullable Object> T read(Read<T> read) throws IOException {
        try {
            return read.run();
        } catch (NotRestorableException e) {
            throw e.isPending() ? e : new ItemsLostException(e);
        } catch (MissingObjectException | DamagedObjectException e) {
            throw new ItemsLostException(e);
        }
    }
}
