package dev.stator.bootstrap.identity;

import dev.stator.storageengine.disk.DamagedFileException;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DurableFile;
import dev.stator.storageengine.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/**
 * Marks a data directory that replaces a lost one. The node keeps its identity and continues to
 * count its incarnations, so the others accept it. But it has forgotten its replicas' promises. The
 * directory therefore records permanently which groups may have had a replica. These replicas take
 * no part until their leaders readmit them.
 */
public final class Replacement {
    public static final String FILE_NAME = "replacement";

    private static final int CONTENT_VERSION = 1;
    private static final int CONTENT_BYTES = Integer.BYTES + Long.BYTES;

    /** Earlier programs would let such replicas vote, and refuse a directory of this level. */
    private static final int LEVEL = 2;

    private static final Set<String> REPLACEABLE_FILES =
            Set.of(
                    FILE_NAME,
                    DurableFile.unfinishedName(FILE_NAME),
                    IncarnationHistory.FILE_NAME,
                    DurableFile.unfinishedName(IncarnationHistory.FILE_NAME),
                    DurableFile.unfinishedName(NodeIdentity.FILE_NAME),
                    FileDisk.LOCK_FILE,
                    "lost+found");

    private Replacement() {}

    /**
     * Returns whether a file may be ignored in a directory without an identity. These are the files
     * of an interrupted {@link #prepare} and of a new file system.
     */
    public static boolean mayReplace(String file) {
        return REPLACEABLE_FILES.contains(file);
    }

    /**
     * Prepares a directory. The identity is written last, so the preparation is redone after a
     * crash.
     *
     * @param lastIncarnation the node's latest incarnation that the others know
     * @param lastGroup the highest group of which the node may have had a replica
     */
    public static void prepare(
            Disk directory, UUID node, IncarnationHistory lastIncarnation, long lastGroup)
            throws IOException {
        byte[] content =
                ByteBuffer.allocate(CONTENT_BYTES)
                        .putInt(CONTENT_VERSION)
                        .putLong(lastGroup)
                        .array();
        new DurableFile(directory, FILE_NAME).replace(content);
        lastIncarnation.store(directory);
        NodeIdentity identity = new NodeIdentity(node, false, LEVEL);
        new DurableFile(directory, NodeIdentity.FILE_NAME).replace(identity.encode());
    }

    /** The last group whose replica the node may have lost; empty in any other directory. */
    public static OptionalLong lastGroupLost(Disk directory) throws IOException {
        Optional<byte[]> content = new DurableFile(directory, FILE_NAME).read();
        if (content.isEmpty()) {
            return OptionalLong.empty();
        }
        ByteBuffer bytes = ByteBuffer.wrap(content.get());
        if (bytes.remaining() != CONTENT_BYTES || bytes.getInt() != CONTENT_VERSION) {
            throw new DamagedFileException(FILE_NAME, "its version is not known");
        }
        return OptionalLong.of(bytes.getLong());
    }
}
