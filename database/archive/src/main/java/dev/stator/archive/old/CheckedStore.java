package dev.stator.archive.old;

import dev.stator.archive.compaction.UnreadableObjects;
import dev.stator.archive.objects.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;

/**
 * A store for reading, in which a failed read is damage if the last check has found the object
 * unreadable. No manifest of an earlier epoch tells that, so a job would wait for the object even
 * where its moment needs nothing of it.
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
