package dev.stator.archive.jobs;

import dev.stator.model.key.KeyRange;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobScope;
import dev.stator.protocol.jobs.LoadPort.Row;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Feeds a loader with items in the order of their keys. The checkpoint is the last key. */
public final class CursorFeed implements Loader.Feed {
    private final ItemSource.Cursor cursor;
    private JobProgress progress;
    private boolean hasEnded;

    /**
     * Resumes from a checkpoint.
     *
     * @param cursor reads the {@link #rest} of the checkpoint
     */
    public CursorFeed(ItemSource.Cursor cursor, JobProgress from) {
        this.cursor = cursor;
        this.progress = from;
    }

    /** Returns the keys of a scope that follow a checkpoint, if there are any. */
    public static Optional<KeyRange> rest(JobScope scope, JobProgress from) {
        return from.after()
                .map(key -> new KeyRange(key.next(), null))
                .orElse(KeyRange.ALL)
                .intersect(scope instanceof JobScope.Keys keys ? keys.range() : KeyRange.ALL);
    }

    @Override
    public @Nullable Row next() throws IOException {
        ItemSource.Entry entry = cursor.next();
        if (entry == null) {
            hasEnded = true;
            return null;
        }
        progress =
                new JobProgress(
                        Optional.of(entry.key()),
                        progress.items() + 1,
                        progress.sizeBytes() + entry.item().sizeBytes());
        return new Row(entry.key(), entry.item().item());
    }

    @Override
    public boolean hasEnded() {
        return hasEnded;
    }

    @Override
    public JobProgress progress() {
        return progress;
    }
}
