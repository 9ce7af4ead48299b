package dev.stator.archive.spool;

import dev.stator.archive.log.LogObjectWriter;
import dev.stator.replication.GroupId;
import dev.stator.storageengine.disk.DamagedFileException;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One file of the spool: blocks of encoded records. It is open for appends until it is sealed, and
 * no later incarnation appends to it. A file is <i>held</i> once all but its copies of other
 * leaders' entries are uploaded; its name shows that to later incarnations. The spool's lock guards
 * it.
 *
 * <pre>
 * block   version(1) length(4) checksum(4) records
 * </pre>
 *
 * The checksum is the CRC-32C of the file's number, the block's offset, its version and its
 * records.
 */
final class SpoolFile {
    static final int HEAD_BYTES = 1 + 2 * Integer.BYTES;

    private static final byte VERSION = 1;
    private static final Pattern NAME = Pattern.compile("[0-7][0-9a-f]{15}\\.(spool|held)");
    private static final String HELD = ".held";

    private final Disk disk;
    private final long number;
    private final long createdMillis;
    private final boolean isRecovered;
    private final Set<GroupId> ledGroups = new HashSet<>();
    private boolean isHeld;
    private boolean isDeleted;
    private @Nullable DiskFile open;
    private long sizeBytes;
    private long syncedBytes;
    private long skippedBytes;
    private OptionalLong failedAtMillis = OptionalLong.empty();

    private SpoolFile(Disk disk, long number, long createdMillis, boolean isRecovered) {
        this.disk = disk;
        this.number = number;
        this.createdMillis = createdMillis;
        this.isRecovered = isRecovered;
    }

    static SpoolFile create(Disk disk, long number, long nowMillis) throws IOException {
        SpoolFile file = new SpoolFile(disk, number, nowMillis, false);
        file.open = disk.create(file.name());
        return file;
    }

    /**
     * Takes over a file of an earlier incarnation. Returns empty if the name is not that of one.
     */
    static Optional<SpoolFile> recover(Disk disk, String name, long nowMillis) throws IOException {
        if (!NAME.matcher(name).matches()) {
            return Optional.empty();
        }
        long number = HexFormat.fromHexDigitsToLong(name, 0, 2 * Long.BYTES);
        SpoolFile file = new SpoolFile(disk, number, nowMillis, true);
        file.isHeld = name.endsWith(HELD);
        try (DiskFile found = disk.open(name)) {
            // After the death of a process its writes are readable, and not yet durable.
            found.sync();
            file.sizeBytes = found.size();
            file.syncedBytes = file.sizeBytes;
        }
        return Optional.of(file);
    }

    String name() {
        return HexFormat.of().toHexDigits(number) + (isHeld ? HELD : ".spool");
    }

    /** Returns the groups whose entries up to this file the node must upload itself. */
    Set<GroupId> ledGroups() {
        return ledGroups;
    }

    boolean isHeld() {
        return isHeld;
    }

    void hold() throws IOException {
        disk.rename(name(), HexFormat.of().toHexDigits(number) + HELD);
        isHeld = true;
    }

    long number() {
        return number;
    }

    long createdMillis() {
        return createdMillis;
    }

    /** Returns whether a crash may have torn the file's end. */
    boolean isRecovered() {
        return isRecovered;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    long unsyncedBytes() {
        return sizeBytes - syncedBytes;
    }

    boolean isOpen() {
        return open != null;
    }

    /**
     * Appends a block.
     *
     * @param block has {@link #HEAD_BYTES} of space before the records
     */
    void append(byte[] block, int length) throws IOException {
        if (open == null) {
            throw new IllegalStateException(name() + " is sealed");
        }
        ByteBuffer records = ByteBuffer.wrap(block, HEAD_BYTES, length - HEAD_BYTES);
        ByteBuffer.wrap(block)
                .put(VERSION)
                .putInt(records.remaining())
                .putInt(checksum(sizeBytes, records));
        open.write(ByteBuffer.wrap(block, 0, length), sizeBytes);
        sizeBytes += length;
    }

    void sync() throws IOException {
        if (open != null && unsyncedBytes() > 0) {
            open.sync();
            if (syncedBytes == 0) {
                disk.syncDirectory();
            }
            syncedBytes = sizeBytes;
        }
    }

    /** Closes the file for appends, even if the call fails. It syncs nothing. */
    void close() throws IOException {
        DiskFile closed = open;
        open = null;
        if (closed != null) {
            closed.close();
        }
    }

    /** Returns the records of the block at an offset below the size. */
    byte[] read(long offset) throws IOException {
        try (DiskFile file = disk.open(name())) {
            long leftBytes = sizeBytes - offset - HEAD_BYTES;
            if (leftBytes < 0) {
                throw damaged(offset);
            }
            ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
            file.read(head, offset);
            int length = head.getInt(1);
            if (head.get(0) != VERSION
                    || length < 1
                    || length > Math.min(leftBytes, LogObjectWriter.BLOCK_BYTES_MAX)) {
                throw damaged(offset);
            }
            byte[] records = new byte[length];
            file.read(ByteBuffer.wrap(records), offset + HEAD_BYTES);
            if (head.getInt(1 + Integer.BYTES) != checksum(offset, ByteBuffer.wrap(records))) {
                throw damaged(offset);
            }
            return records;
        }
    }

    /** Notes that a read has failed, and returns the milliseconds since the first one did. */
    long failsFor(long nowMillis) {
        if (failedAtMillis.isEmpty()) {
            failedAtMillis = OptionalLong.of(nowMillis);
        }
        return nowMillis - failedAtMillis.getAsLong();
    }

    /** Notes that all blocks could be read. */
    void wasRead() {
        failedAtMillis = OptionalLong.empty();
        skippedBytes = 0;
    }

    /** Notes that the blocks from an offset on were reported as lost. */
    void skipFrom(long offset) {
        skippedBytes = sizeBytes - offset;
    }

    long skippedBytes() {
        return skippedBytes;
    }

    private DamagedFileException damaged(long offset) {
        return new DamagedFileException(name(), "the block at " + offset + " is not intact");
    }

    private int checksum(long offset, ByteBuffer records) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(2 * Long.BYTES).putLong(number).putLong(offset).flip());
        crc.update(VERSION);
        crc.update(records);
        return (int) crc.getValue();
    }

    boolean isDeleted() {
        return isDeleted;
    }

    void delete() throws IOException {
        isDeleted = true;
        close();
        disk.delete(name());
    }
}
