package dev.stator.archive.old;

import dev.stator.archive.compaction.UnreadableObjects;
import dev.stator.archive.objects.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;

/**
 * A read-only object store that reports a failed read as damage if the last check has found the
 * object unreadable. No manifest of an earlier epoch records that, so a job would otherwise wait
 * for an object that its point in time may not need.
 */
record CheckedStore(ObjectStore store, Predicate<String> isUnreadable) implements ObjectStore {
    @Override
    public byte[] read(String name) throws IOException {
        try {
            return store.read(name);
        } catch (IOException e) {
            throw isUnreadable.test(name) ? UnreadableObjects.damage(name, e) : e;
        }
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        try {
            return store.read(name, offset, length);
        } catch (IOException e) {
            throw isUnreadable.test(name) ? UnreadableObjects.damage(name, e) : e;
        }
    }

    @Override
    public List<ObjectStore.Listed> list(String prefix, String after, int limit)
            throws IOException {
        return store.list(prefix, after, limit);
    }

    @Override
    public boolean create(String name, byte[] bytes) {
        throw new UnsupportedOperationException(name);
    }

    @Override
    public void delete(String name) {
        throw new UnsupportedOperationException(name);
    }
}
