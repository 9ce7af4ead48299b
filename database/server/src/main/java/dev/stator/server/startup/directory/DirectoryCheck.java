package dev.stator.server.startup.directory;

import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.MemoryDisk;
import dev.stator.storageengine.store.ReplaceableStore;
import dev.stator.storageengine.store.RocksStoreOptions;
import dev.stator.storageengine.wal.SharedWal;
import dev.stator.storageengine.wal.WalVisitor;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Finds what would make the WAL, the change log or the store refuse a start. It writes nothing, so
 * it runs before any of them is opened.
 */
final class DirectoryCheck {
    /** Minimal sizes suffice, because the check reads no items. */
    private static final RocksStoreOptions STORE_OPTIONS = new RocksStoreOptions(1 << 20, 1 << 20);

    private DirectoryCheck() {}

    /** Returns the ids of the groups of which the WAL has replicas. */
    static SortedSet<Long> run(Path path, Disk disk, NodeIdentity identity) throws IOException {
        HostedGroups hosted = new HostedGroups();
        Disk wal = existing(path, disk, NodeFiles.WAL_DIRECTORY);
        if (identity.initialized()) {
            SharedWal.check(wal, identity.id(), hosted);
        } else {
            SharedWal.checkUnused(wal, identity.id());
        }
        ChangeLog.check(existing(path, disk, NodeFiles.CHANGES_DIRECTORY));
        var _ = existing(path, disk, NodeFiles.BACKLOG_DIRECTORY);
        ReplaceableStore.check(path.resolve(NodeFiles.STORE_DIRECTORY), STORE_OPTIONS);
        return hosted.groups;
    }

    /** Returns a subdirectory without creating it: a missing one is empty. */
    private static Disk existing(Path path, Disk disk, String name) throws IOException {
        if (!disk.list().contains(name)) {
            return new MemoryDisk();
        }
        if (!Files.isWritable(path.resolve(name))) {
            throw new AccessDeniedException(path.resolve(name).toString());
        }
        return disk.subdirectory(name);
    }

    private static final class HostedGroups implements WalVisitor {
        private final SortedSet<Long> groups = new TreeSet<>();

        @Override
        public void record(long groupId, boolean reset, byte[] payload) {
            if (!reset) {
                return;
            }
            if (ReplicaRecordCodec.decode(payload) instanceof ReplicaRecord.Hosted) {
                groups.add(groupId);
            } else {
                groups.remove(groupId);
            }
        }

        @Override
        public void forgotten(long groupId) {
            groups.remove(groupId);
        }
    }
}
