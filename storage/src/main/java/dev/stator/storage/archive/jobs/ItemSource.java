package dev.stator.storage.archive.jobs;

import dev.stator.core.format.StoredItem;
import dev.stator.core.jobs.JobOrder;
import dev.stator.model.key.PlacementKey;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Optional;

/** Yields the items that a job loads, in the order of their keys. One thread uses it. */
public interface ItemSource {
    /** An item with its placement key. */
    record Entry(PlacementKey key, StoredItem item) {}

    /** The items of one job, from a key on. */
    interface Cursor {
        /**
         * Returns the next item, or null behind the last one. After an exception the cursor is not
         * used again.
         *
         * @throws IOException as {@link ItemSource#open} does
         */
        @Nullable Entry next() throws IOException;
    }

    /** The items will never be readable. */
    final class ItemsLostException extends IOException {
        private static final long serialVersionUID = 1L;

        public ItemsLostException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /**
     * @param after the cursor begins behind this key; empty for the first item
     * @throws IOException if the items cannot be read. Unless it is an {@link ItemsLostException},
     *     that may pass
     */
    Cursor open(JobOrder.Load load, Optional<PlacementKey> after) throws IOException;
}
