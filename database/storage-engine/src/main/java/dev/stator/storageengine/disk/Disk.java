package dev.stator.storageengine.disk;

import java.io.IOException;
import java.util.List;

/**
 * One directory, held exclusively, and its files. Nothing is durable before it was synced: the
 * content of a file by {@link DiskFile#sync}, its name (creation, renaming, deletion) by {@link
 * #syncDirectory}. Not thread-safe: one owner at a time.
 *
 * <p>Every method fails with an IOException when the device does. After a failed sync the device's
 * content is unknown, and the system may report the next sync as done without having written the
 * pages that failed (the finding of PostgreSQL known as "fsyncgate"); the owner must stop using the
 * files concerned.
 */
public interface Disk extends AutoCloseable {

    /** Returns the names of the files and subdirectories, in their natural order. */
    List<String> list() throws IOException;

    /** Creates a file and opens it; fails if the name is taken. */
    DiskFile create(String name) throws IOException;

    /** Opens a file for reading and writing; fails if there is none. */
    DiskFile open(String name) throws IOException;

    /**
     * Opens a file that is written in whole pages only: positions and lengths are multiples of
     * {@link DiskFile#PAGE_BYTES}, and the buffers direct and aligned to it. Where the system can,
     * such a write goes to the device at once and past the page cache, so that little is left for
     * the sync to do. Reads and other writers of the file have to go through another handle.
     */
    DiskFile openForPages(String name) throws IOException;

    /**
     * Opens a file for reading only. Where the system can, each read goes to the device, and leaves
     * the page cache as it is. Positions and lengths need no alignment.
     */
    default DiskFile openUncached(String name) throws IOException {
        return open(name);
    }

    /** Removes a file; fails if there is none. */
    void delete(String name) throws IOException;

    /** Renames a file in one step, replacing a file that has the new name. */
    void rename(String from, String to) throws IOException;

    /** Makes every creation, renaming and deletion so far durable. */
    void syncDirectory() throws IOException;

    /**
     * Opens a directory inside this one, creating it if missing; its creation is durable when this
     * returns. It is covered by the exclusive hold on this one and has to be closed before it.
     */
    Disk subdirectory(String name) throws IOException;

    /** Releases the directory. Open files must be closed first. */
    @Override
    void close() throws IOException;
}
