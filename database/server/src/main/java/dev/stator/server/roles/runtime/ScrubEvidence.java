package dev.stator.server.roles.runtime;

import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.server.endpoint.json.EvidenceJson;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The rows that a node's replicas had before the scrub repaired them, one file for each repair. A
 * file may hold the only right copy of a row, so only an operator deletes it. Any thread may use
 * this class.
 */
public final class ScrubEvidence {
    public static final String DIRECTORY = "evidence";
    public static final long BYTES_MAX = 256L << 20;
    static final int FILES_MAX = 4_096;

    private final Disk dataDirectory;
    private final long bytesMax;

    /**
     * @param dataDirectory its writes must fail on a full disk, and not wait
     */
    public ScrubEvidence(Disk dataDirectory, long bytesMax) {
        this.dataDirectory = dataDirectory;
        this.bytesMax = bytesMax;
    }

    /**
     * Makes the rows durable, and returns the path of their file within the data directory.
     *
     * @throws IOException if the disk fails, or the files would exceed their bounds
     */
    synchronized String save(GroupId group, long lsn, List<StoreWrite> rows) throws IOException {
        byte[] content = EvidenceJson.of(rows);
        String name = "group-%s-lsn-%d.jsonl".formatted(Long.toUnsignedString(group.value()), lsn);
        try (Disk directory = dataDirectory.subdirectory(DIRECTORY)) {
            checkFreeSpace(directory, content.length);
            DiskFile file = directory.create(name);
            try (file) {
                file.write(ByteBuffer.wrap(content), 0);
                file.sync();
            } catch (IOException e) {
                directory.delete(name);
                throw e;
            }
            directory.syncDirectory();
        }
        return DIRECTORY + "/" + name;
    }

    private void checkFreeSpace(Disk directory, long moreBytes) throws IOException {
        List<String> names = directory.list();
        long bytes = moreBytes;
        for (String name : names) {
            try (DiskFile file = directory.open(name)) {
                bytes += file.size();
            }
        }
        if (bytes > bytesMax || names.size() >= FILES_MAX) {
            throw new IOException(
                    "the directory %s may hold %d MiB in %d files: move its files elsewhere"
                            .formatted(DIRECTORY, bytesMax >> 20, FILES_MAX));
        }
    }
}
