package dev.stator.storageengine.changelog;

import dev.stator.storageengine.changelog.BlockIndex.Block;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The change log's files that readers see. One thread changes them. A reader opens a file under the
 * lock, so that it is not deleted meanwhile, and reads it without the lock.
 */
final class ChangeFiles {
    private final Disk disk;

    /** The files, from the oldest to the newest. */
    private final List<ChangeFile> files = new ArrayList<>();

    ChangeFiles(Disk disk) {
        this.disk = disk;
    }

    /** The next block of a reader, in a file that is open. */
    record LocatedBlock(Block block, FileHandle file) {}

    record FileHandle(ChangeFile.Name name, DiskFile file) {}

    /**
     * Finds the group's first block that reaches beyond an LSN; null if there is none.
     *
     * @param open the file that the reader has open; closed here if the block is in another one
     */
    synchronized @Nullable LocatedBlock locate(long group, long lsn, @Nullable FileHandle open)
            throws IOException {
        for (ChangeFile file : files) {
            int number = file.index().firstBeyond(group, lsn);
            if (number >= 0) {
                Block block = file.index().block(number);
                if (open != null && open.name().equals(file.name())) {
                    return new LocatedBlock(block, open);
                }
                DiskFile opened = openKnown(file.name());
                if (open != null) {
                    open.file().close();
                }
                return new LocatedBlock(block, new FileHandle(file.name(), opened));
            }
        }
        return null;
    }

    /** Opens a file for a reader, or returns null if it was sealed or deleted meanwhile. */
    synchronized @Nullable DiskFile open(ChangeFile.Name name, boolean isUncached)
            throws IOException {
        return files.stream().anyMatch(file -> file.name().equals(name))
                ? openKnown(name, isUncached)
                : null;
    }

    /** Opens a file that the caller keeps from being deleted meanwhile. */
    DiskFile openKnown(ChangeFile.Name name) throws IOException {
        return openKnown(name, false);
    }

    /**
     * Opens a file, or returns a {@link MissingFile} if it is gone.
     *
     * @param isUncached see {@link Disk#openUncached}
     */
    synchronized DiskFile openKnown(ChangeFile.Name name, boolean isUncached) throws IOException {
        try {
            return isUncached ? disk.openUncached(name.toString()) : disk.open(name.toString());
        } catch (NoSuchFileException | FileNotFoundException _) {
            return new MissingFile(name.toString());
        }
    }

    synchronized List<ChangeFile> all() {
        return List.copyOf(files);
    }

    /** Creates a file with its header. */
    DiskFile create(ChangeFile.Name name, UUID node) throws IOException {
        DiskFile created;
        synchronized (this) {
            created = disk.create(name.sealed() ? name.unfinished() : name.toString());
        }
        // The write is outside the lock: it may wait for disk space, and readers must not.
        name.writeHeader(created, node, ChangeFile.FORMAT_VERSION);
        return created;
    }

    /** Creates an empty file, replacing any that has the name. */
    synchronized DiskFile replace(String name) throws IOException {
        if (disk.list().contains(name)) {
            disk.delete(name);
        }
        return disk.create(name);
    }

    /** Publishes a new file to readers, or a new state of a file. */
    synchronized void put(ChangeFile file) {
        int at = files.size();
        while (at > 0 && files.get(at - 1).name().number() > file.name().number()) {
            at--;
        }
        if (at > 0 && files.get(at - 1).name().number() == file.name().number()) {
            files.set(at - 1, file);
        } else {
            files.add(at, file);
        }
    }

    /** Gives a sealed file its name, durably. */
    void finish(ChangeFile.Name sealed) throws IOException {
        synchronized (this) {
            disk.rename(sealed.unfinished(), sealed.toString());
        }
        disk.syncDirectory();
    }

    synchronized void delete(ChangeFile file) throws IOException {
        files.remove(file);
        delete(file.name());
    }

    /** Deletes a file that readers do not see any more. */
    synchronized void delete(ChangeFile.Name name) throws IOException {
        try {
            disk.delete(name.toString());
        } catch (NoSuchFileException | FileNotFoundException _) {
            // Another program has removed it, which counts as ordinary damage.
        }
    }

    /** Deletes all files, including unfinished ones that no reader has seen. */
    synchronized void deleteAll() throws IOException {
        files.clear();
        for (String name : disk.list()) {
            disk.delete(name);
        }
    }

    void syncDirectory() throws IOException {
        disk.syncDirectory();
    }

    /** Returns whether a file after the given one has blocks of the group. */
    synchronized boolean hasLaterFile(ChangeFile file, long group) {
        return files.stream()
                .anyMatch(other ->
                        other.name().compareTo(file.name()) > 0 && other.index().has(group));
    }
}
