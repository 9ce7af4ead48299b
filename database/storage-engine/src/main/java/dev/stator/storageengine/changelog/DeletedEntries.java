package dev.stator.storageengine.changelog;

import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records up to which LSN each group's entries were deleted for their age or the budget, so that
 * they are not taken for a gap. Without its file, a replica asks the other nodes for them
 * needlessly. The log's owner changes it; any thread reads.
 *
 * <pre>
 * version(1) newestMillis(8) (group(8) lsn(8))* checksum(4), which also covers the node's identity
 * </pre>
 */
final class DeletedEntries {
    static final String FILE = "deleted";

    private static final Logger LOG = LoggerFactory.getLogger(DeletedEntries.class);
    private static final byte VERSION = 1;
    private static final int FIXED_BYTES = 1 + Long.BYTES + Integer.BYTES;
    private static final int GROUP_BYTES = 2 * Long.BYTES;
    private static final int FILE_BYTES_MAX = 16 << 20;

    private final Disk disk;
    private final UUID node;
    private final Map<Long, Long> lsns = new TreeMap<>();
    private long newestMillis;
    private boolean isSaved = true;

    DeletedEntries(Disk disk, UUID node) {
        this.disk = disk;
        this.node = node;
    }

    /**
     * Returns the LSN up to which a group's entries were deleted. It returns zero if they are
     * wanted again, as after a wrong clock or with a larger budget.
     */
    synchronized long upToLsn(long group, long wantedSinceMillis) {
        return newestMillis <= wantedSinceMillis ? lsns.getOrDefault(group, 0L) : 0;
    }

    synchronized void add(ChangeFile file) {
        file.index().lastLsns().forEach((group, lsn) -> lsns.merge(group, lsn, Math::max));
        newestMillis = Math.max(newestMillis, file.newestMillis());
        isSaved = false;
    }

    synchronized void retain(LongPredicate hosted) {
        lsns.keySet().removeIf(group -> !hosted.test(group));
    }

    synchronized void load() {
        try (DiskFile file = disk.open(FILE)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), FILE_BYTES_MAX));
            file.read(bytes, 0);
            int end = bytes.capacity() - Integer.BYTES;
            if (bytes.capacity() >= FIXED_BYTES
                    && bytes.getInt(end) == checksum(bytes, end)
                    && bytes.rewind().get() == VERSION) {
                newestMillis = bytes.getLong();
                while (bytes.position() < end) {
                    lsns.put(bytes.getLong(), bytes.getLong());
                }
            }
        } catch (IOException e) {
            LOG.info("{} cannot be read: {}", FILE, e.toString());
        }
    }

    /** Writes the file if it has changed. A failure is only logged, since the disk may be full. */
    void save(ChangeFiles files) {
        if (isSaved) {
            return;
        }
        isSaved = true;
        try (DiskFile file = files.replace(FILE)) {
            file.write(encode(), 0);
            file.sync();
        } catch (IOException e) {
            LOG.info("{} cannot be written: {}", FILE, e.toString());
        }
    }

    private synchronized ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(FIXED_BYTES + lsns.size() * GROUP_BYTES);
        bytes.put(VERSION).putLong(newestMillis);
        lsns.forEach((group, lsn) -> bytes.putLong(group).putLong(lsn));
        return bytes.putInt(checksum(bytes, bytes.position())).flip();
    }

    private int checksum(ByteBuffer bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(0, length));
        return (int) crc.getValue() ^ node.hashCode();
    }
}
