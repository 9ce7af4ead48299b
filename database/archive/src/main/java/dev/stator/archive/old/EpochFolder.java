package dev.stator.archive.old;

import dev.stator.archive.objects.ObjectStore;
import dev.stator.model.table.OldEpoch;
import java.io.IOException;
import java.util.List;

/**
 * Shows one epoch of a location, for reading. The cluster's log objects are hidden, since a later
 * epoch compacts and deletes them.
 */
record EpochFolder(ObjectStore store, String folder) implements ObjectStore {
    static Location of(Location location, OldEpoch old) {
        return new Location(
                location.name(),
                new EpochFolder(
                        location.store(), location.epoch(old.cluster(), old.epoch()).prefix()),
                location.seal());
    }

    @Override
    public List<ObjectStore.Listed> list(String prefix, String after, int limit)
            throws IOException {
        if (folder.startsWith(prefix)) {
            return store.list(folder, after, limit);
        }
        return prefix.startsWith(folder) ? store.list(prefix, after, limit) : List.of();
    }

    @Override
    public byte[] read(String name) throws IOException {
        return store.read(name);
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        return store.read(name, offset, length);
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
