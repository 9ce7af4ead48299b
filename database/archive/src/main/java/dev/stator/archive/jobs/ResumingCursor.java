package dev.stator.archive.jobs;

import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.jobs.RestorePoint;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A cursor that its first read opens, and whose read can be retried after any failure. */
public final class ResumingCursor implements ItemSource.Cursor {
    /**
     * The cursor is reopened after this many failures in a row, since a newer manifest may avoid
     * the object or report it as lost.
     */
    static final int FAILURES_MAX = 20;

    private final ItemSource source;
    private final RestorePoint restorePoint;
    private final KeyRange range;
    private ItemSource.@Nullable Cursor opened;
    private @Nullable PlacementKey last;
    private int failures;

    /** Returns a cursor over a range, which has no items if the range is absent or empty. */
    public static ItemSource.Cursor of(
            ItemSource source, RestorePoint restorePoint, Optional<KeyRange> range) {
        return range.isEmpty() || range.get().isEmpty()
                ? () -> null
                : new ResumingCursor(source, restorePoint, range.get());
    }

    private ResumingCursor(ItemSource source, RestorePoint restorePoint, KeyRange range) {
        this.source = source;
        this.restorePoint = restorePoint;
        this.range = range;
    }

    @Override
    public ItemSource.@Nullable Entry next() throws IOException {
        if (opened == null) {
            opened =
                    source.open(
                            restorePoint,
                            last == null ? range : new KeyRange(last.next(), range.to()));
            failures = 0;
        }
        try {
            ItemSource.Entry entry = opened.next();
            last = entry == null ? last : entry.key();
            failures = 0;
            return entry;
        } catch (MissingObjectException
                | DamagedObjectException
                | JobFailedException
                | ItemSource.ClosedException e) {
            opened = null;
            throw e;
        } catch (IOException e) {
            opened = ++failures < FAILURES_MAX ? opened : null;
            throw e;
        }
    }
}
