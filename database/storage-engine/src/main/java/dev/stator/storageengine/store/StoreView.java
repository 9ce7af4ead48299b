package dev.stator.storageengine.store;

import dev.stator.protocol.store.StorePosition;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A consistent, read-only state of the store. It delays the removal of old versions, so it should
 * be short-lived. It must be closed before its store.
 */
public interface StoreView extends StoreReader, AutoCloseable {

    /** Returns a group's position in this view, or null if it has none. */
    @Nullable StorePosition position(long groupId) throws IOException;

    @Override
    void close();
}
