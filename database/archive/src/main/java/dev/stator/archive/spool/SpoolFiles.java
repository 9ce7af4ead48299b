package dev.stator.archive.spool;

import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.storageengine.disk.DamagedFileException;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DurableFile;
import dev.stator.storageengine.disk.OtherFormatException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a spool: its files in the order of their creation, and its state. It is created
 * with the first write. A failure of the disk loses records and ends the open file; the next write
 * begins a new one. The spool's lock guards everything but the status.
 *
 * <p>At its bound the spool loses the <i>newest</i> records. Nothing after a hole can be restored
 * before a new full copy, so the oldest ones are worth more.
 */
final class SpoolFiles {
    /** The size of the files that wait for an upload, and when the oldest was created. */
    record Status(long bytes, long oldestMillis) {}

    /** Is notified of each loss. */
    interface LossListener {
        void lost(long bytes, String reason);
    }

    /** Held files may take the spool's allowed size divided by this number. */
    private static final int HELD_DIVISOR = 4;

    private final SpoolHost host;
    private final SpoolOptions options;
    private final LossListener lossListener;

    /** Only the last one may be open. */
    private final ArrayDeque<SpoolFile> files = new ArrayDeque<>();

    /** The files that this incarnation has held, which are older than the others. */
    private final ArrayDeque<SpoolFile> held = new ArrayDeque<>();

    private long heldBytes;
    private @Nullable Disk directory;
    private long lastNumber;
    private long bytes;
    private volatile SpoolState state = SpoolState.EMPTY;
    private volatile Status status = new Status(0, 0);

    SpoolFiles(SpoolHost host, SpoolOptions options, LossListener lossListener) {
        this.host = host;
        this.options = options;
        this.lossListener = lossListener;
    }

    /**
     * Takes over what earlier incarnations have left. If that fails, the first write tries it
     * again.
     */
    void recover() {
        try {
            Optional<Disk> found = host.existingDirectory();
            if (found.isPresent()) {
                adopt(found.get());
            }
        } catch (IOException e) {
            host.lost("the upload queue cannot be opened: " + e.getMessage());
        }
    }

    private Disk directory() throws IOException {
        return directory != null ? directory : adopt(host.createDirectory());
    }

    private Disk adopt(Disk disk) throws IOException {
        List<SpoolFile> found = new ArrayList<>();
        try {
            for (String name : disk.list()) {
                SpoolFile.recover(disk, name, host.wallClockMillis()).ifPresent(found::add);
            }
            disk.syncDirectory();
            readState(disk);
        } catch (IOException e) {
            disk.close();
            throw e;
        }
        for (SpoolFile file : found) {
            files.add(file);
            lastNumber = file.number();
            count(file.sizeBytes());
        }
        directory = disk;
        return disk;
    }

    private void readState(Disk disk) throws IOException {
        try {
            Optional<byte[]> content = new DurableFile(disk, SpoolState.FILE_NAME).read();
            if (content.isPresent()) {
                state = SpoolState.decode(content.get());
            }
        } catch (DamagedFileException | OtherFormatException e) {
            host.lost("the upload queue has forgotten its earlier uploads: " + e.getMessage());
        }
    }

    SpoolState state() {
        return state;
    }

    Status status() {
        return status;
    }

    /** Replaces the state durably by one that follows from it. */
    void changeState(UnaryOperator<SpoolState> change) throws IOException {
        Disk disk = directory();
        SpoolState next = change.apply(state);
        new DurableFile(disk, SpoolState.FILE_NAME).replace(next.encode());
        state = next;
    }

    /** Appends a block, see {@link SpoolFile#append}. */
    void append(byte[] block, int length, Set<GroupId> ledGroups) {
        if (takenBytes() + length > allowedBytes()) {
            lossListener.lost(length, "it is full with " + takenBytes() + " bytes");
            seal();
            return;
        }
        try {
            SpoolFile file = openFile();
            file.ledGroups().addAll(ledGroups);
            file.append(block, length);
            count(length);
            if (file.sizeBytes() >= options.fileBytes()) {
                seal();
            }
        } catch (IOException e) {
            lossListener.lost(length, "it cannot be written: " + e.getMessage());
            seal();
        }
    }

    private SpoolFile openFile() throws IOException {
        Disk disk = directory();
        if (files.isEmpty() || !files.getLast().isOpen()) {
            files.add(SpoolFile.create(disk, ++lastNumber, host.wallClockMillis()));
        }
        return files.getLast();
    }

    private long allowedBytes() {
        return options.allowedBytes(takenBytes(), host.spareBytes());
    }

    private long takenBytes() {
        return bytes + heldBytes;
    }

    /** Returns whether held files take space that an outage of the object store would need. */
    boolean holdsTooMuch() {
        return heldBytes > allowedBytes() / HELD_DIVISOR;
    }

    /** Moves the oldest file to the held files. */
    void hold(SpoolFile file) throws IOException {
        file.hold();
        files.remove(file);
        count(-file.sizeBytes());
        held.add(file);
        heldBytes += file.sizeBytes();
    }

    /**
     * Deletes files while the disk needs their space: first held ones, which are redundant, then
     * the newest.
     */
    void freeSpace() {
        long allowedBytes = allowedBytes();
        while (takenBytes() > allowedBytes && !held.isEmpty()) {
            lossListener.lost(
                    held.getLast().sizeBytes(), "it is limited to " + allowedBytes + " bytes");
            delete(held.getLast());
        }
        while (bytes > allowedBytes && files.size() > 1) {
            SpoolFile newest = files.getLast();
            Invariants.check(
                    newest.number() > files.getFirst().number(),
                    "the oldest file, which may be uploading, never gives way");
            lossListener.lost(newest.sizeBytes(), "it is limited to " + allowedBytes + " bytes");
            delete(newest);
        }
    }

    /** Makes the open file durable. If that fails, the file takes no more. */
    void sync() {
        SpoolFile last = files.peekLast();
        if (last == null) {
            return;
        }
        try {
            last.sync();
        } catch (IOException e) {
            lossListener.lost(last.unsyncedBytes(), "it cannot be synced: " + e.getMessage());
            close(last);
        }
    }

    /** Seals the open file, and returns the highest file number so far. */
    long seal() {
        sync();
        if (!files.isEmpty()) {
            close(files.getLast());
        }
        return lastNumber;
    }

    private void close(SpoolFile file) {
        if (!file.isOpen()) {
            return;
        }
        try {
            file.close();
        } catch (IOException e) {
            host.lost("a file of the upload queue cannot be closed: " + e.getMessage());
        }
        if (file.sizeBytes() == 0) {
            delete(file);
        } else {
            host.wantsUpload();
        }
    }

    Optional<SpoolFile> oldestSealed() {
        return Optional.ofNullable(files.peekFirst()).filter(file -> !file.isOpen());
    }

    /** Forgets a file. One that cannot be deleted is uploaded again by a later incarnation. */
    void delete(SpoolFile file) {
        if (files.remove(file)) {
            count(-file.sizeBytes());
        } else if (held.remove(file)) {
            heldBytes -= file.sizeBytes();
        } else {
            return;
        }
        try {
            file.delete();
        } catch (IOException e) {
            host.lost("a file of the upload queue cannot be deleted: " + e.getMessage());
        }
    }

    private void count(long moreBytes) {
        bytes += moreBytes;
        status = new Status(bytes, files.isEmpty() ? 0 : files.getFirst().createdMillis());
    }

    void close() {
        seal();
        try {
            if (directory != null) {
                directory.close();
            }
        } catch (IOException e) {
            host.lost("the upload queue cannot be closed: " + e.getMessage());
        }
    }
}
