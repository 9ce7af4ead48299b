package dev.stator.storageengine.disk;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A disk in memory that separates synced data from data that only the page cache holds. A power
 * failure loses unsynced data as on a real disk: either a prefix of the writes survives, with the
 * last one torn, or any subset of their sectors. The caller's random generator decides what
 * survives.
 *
 * <p>The disk is free or {@link #open open}, with one holder. It becomes free when the holder
 * closes it, its process is killed, or the power fails. The former holder's handles then fail with
 * an IOException.
 *
 * <p>Paths of files in subdirectories are written with slashes. Not thread-safe.
 */
public final class SimulatedDisk {
    /** The unit in which unsynced writes survive out of order. */
    public static final int SECTOR_BYTES = 512;

    /** A failure that can be injected. */
    public enum Fault {
        /**
         * The next sync of a file fails. The writes it would have made durable stay readable and
         * are never written: the system takes those pages for clean.
         */
        SYNC,
        /** The next write to a file fails, after a part of it. */
        WRITE,
        /** The next sync of a directory fails. */
        DIRECTORY_SYNC
    }

    /** A snapshot of a disk's durable content, which can be restored later. */
    public static final class Image {
        private final SimulatedDirectory root;

        private Image(SimulatedDirectory root) {
            this.root = root;
        }
    }

    // How often each armed fault still lets its operation pass.
    private final Map<Fault, Integer> faults = new EnumMap<>(Fault.class);
    private SimulatedDirectory root = new SimulatedDirectory();
    private @Nullable Hold hold;
    private long syncs;

    /**
     * Opens the disk exclusively.
     *
     * @throws DirectoryLockedException if it is held
     */
    public Disk open() throws IOException {
        if (hold != null) {
            throw new DirectoryLockedException("the simulated disk", "another simulated process");
        }
        hold = new Hold();
        return new SimulatedDirectoryHandle(root, hold, true);
    }

    /** Ends the holder's process: nothing is lost, synced or not, as the page cache survives. */
    public void killProcess() {
        endHold();
    }

    /**
     * Cuts the power: ends the holder's process and loses unsynced writes and directory changes, as
     * the generator chooses: none, all, a prefix whose last write is torn, or a part of each sector
     * by sector.
     */
    public void crash(RandomGenerator choices) {
        endHold();
        root.crash(choices);
    }

    /** Cuts the power, and loses everything that was not synced. */
    public void crashLosingUnsynced() {
        endHold();
        root.loseUnsynced();
    }

    /** Arms a fault for the next operation of its kind; it strikes once. */
    public void arm(Fault fault) {
        armAfter(fault, 0);
    }

    /** Arms a fault that lets some operations of its kind pass before it strikes, once. */
    public void armAfter(Fault fault, int passing) {
        faults.put(fault, passing);
    }

    /** Cancels the faults that have not occurred yet. */
    public void disarm() {
        faults.clear();
    }

    /** Flips one bit of a file, counted from the lowest bit of its first byte. */
    public void flipBit(String path, long bit) throws IOException {
        file(path).flipBit(bit);
    }

    /** Truncates a file durably, as a damaged file system might. */
    public void truncate(String path, long size) throws IOException {
        file(path).truncate((int) size);
        file(path).sync();
    }

    /** Removes a file durably, as a damaged file system or an operator might. */
    public void remove(String path) throws IOException {
        int slash = path.lastIndexOf('/');
        SimulatedDirectory parent = directory(slash < 0 ? "" : path.substring(0, slash));
        parent.remove(path.substring(slash + 1));
        parent.sync();
    }

    /** Removes everything: a new disk in place of the old one. The disk must be free. */
    public void wipe() {
        requireFree();
        root = new SimulatedDirectory();
    }

    /** Returns what would be found after a power failure that loses everything unsynced. */
    public Image image() {
        return new Image(root.copyOfDurable());
    }

    /** Restores an older state, as from a copy of the disk. The disk must be free. */
    public void restore(Image image) {
        requireFree();
        root = image.root.copyOfDurable();
    }

    /** Returns the names in a directory; the root's path is empty. */
    public List<String> list(String path) throws IOException {
        return directory(path).names();
    }

    /** Returns the content of a file as a running process sees it. */
    public byte[] content(String path) throws IOException {
        SimulatedContent content = file(path);
        byte[] bytes = new byte[content.size()];
        content.read(0, ByteBuffer.wrap(bytes));
        return bytes;
    }

    /** Returns the number of successful file syncs, for tests. */
    public long syncs() {
        return syncs;
    }

    private SimulatedContent file(String path) throws IOException {
        int slash = path.lastIndexOf('/');
        SimulatedDirectory parent = directory(slash < 0 ? "" : path.substring(0, slash));
        SimulatedContent content = parent.file(path.substring(slash + 1));
        if (content == null) {
            throw new FileNotFoundException(path);
        }
        return content;
    }

    private SimulatedDirectory directory(String path) throws IOException {
        if (path.isEmpty()) {
            return root;
        }
        int slash = path.lastIndexOf('/');
        SimulatedDirectory parent = directory(slash < 0 ? "" : path.substring(0, slash));
        return parent.directory(path.substring(slash + 1));
    }

    private void endHold() {
        if (hold != null) {
            hold.ended = true;
            hold = null;
        }
        faults.clear();
    }

    private void requireFree() {
        if (hold != null) {
            throw new IllegalStateException("the disk is held");
        }
    }

    /** One process's exclusive use of the disk. */
    final class Hold {
        private boolean ended;

        void check() throws IOException {
            if (ended) {
                throw new IOException("the process that opened this has ended");
            }
        }

        boolean strikes(Fault fault) {
            Integer passing = faults.remove(fault);
            if (passing != null && passing > 0) {
                faults.put(fault, passing - 1);
                return false;
            }
            return passing != null;
        }

        void countSync() {
            syncs++;
        }

        void release() {
            if (!ended) {
                endHold();
            }
        }
    }
}
