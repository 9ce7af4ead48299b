package dev.stator.archive.jobs;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.jobs.JobScope;
import dev.stator.protocol.jobs.RestorePoint;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Yields the items that a job loads, in the order of their keys. Any thread opens cursors, and one
 * at a time uses each.
 */
public interface ItemSource {
    /** An item with its placement key. */
    record Entry(PlacementKey key, StoredItem item) {}

    /** The items of one range. */
    interface Cursor {
        /**
         * Returns the next item, or null after the last one. A call that has failed can be retried,
         * unless an object was bad or items are lost.
         *
         * @throws IOException as {@link ItemSource#open} does
         */
        @Nullable Entry next() throws IOException;
    }

    /** The cursor's archive was closed. A new cursor opens it again. */
    final class ClosedException extends IOException {
        private static final long serialVersionUID = 1L;

        public ClosedException() {
            super("the old archive was closed, and is opened again");
        }
    }

    /** The archive cannot supply the items. A job fails if that persists. */
    final class ItemsLostException extends JobFailedException {
        private static final long serialVersionUID = 1L;

        public ItemsLostException(IOException cause) {
            super(cause);
        }
    }

    /**
     * Opens a cursor over a range of a table at a point in time.
     *
     * @throws IOException if the items cannot be read. The failure may be transient, unless it is
     *     an {@link ItemsLostException}
     */
    Cursor open(RestorePoint restorePoint, KeyRange range) throws IOException;

    /**
     * Returns rising keys that cut a range into parts of about equal size; none if it is small.
     *
     * @throws IOException as {@link #open} does
     */
    default List<PlacementKey> cuts(
            RestorePoint restorePoint, KeyRange range, JobScope.Dividing bounds)
            throws IOException {
        return List.of();
    }
}
