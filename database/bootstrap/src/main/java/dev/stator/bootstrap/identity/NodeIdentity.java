package dev.stator.bootstrap.identity;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.NodeId;
import dev.stator.storageengine.disk.DamagedFileException;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DurableFile;
import dev.stator.storageengine.disk.OtherFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The identity of a node, stored in its data directory. An empty directory is a new node, whatever
 * the configuration calls it. So a node that has lost its disk cannot vote twice.
 *
 * <p>An identity is first <em>created</em>, and then <em>initialized</em>: the runtime calls {@link
 * #markInitialized} once the WAL and the store are durable. From then on a missing WAL or store is
 * data loss, and the runtime refuses to create it.
 *
 * @param id 128 random bits
 * @param initialized whether the first start has completed
 * @param level the feature level of the directory's files. A program that does not know it refuses
 *     the directory
 */
public record NodeIdentity(UUID id, boolean initialized, int level) {
    public static final String FILE_NAME = "identity";

    /**
     * The file's version is this number plus the feature level. Directories of version 1 place
     * items by another hash of their keys.
     */
    private static final int VERSION_BEFORE_LEVELS = 1;

    private static final int CONTENT_BYTES = 4 + 16 + 1;

    // A directory without an identity may hold a partly written one, and the folder that mkfs
    // creates.
    private static final Set<String> IGNORED =
            Set.of(DurableFile.unfinishedName(FILE_NAME), "lost+found");

    /** Creates an identity at feature level 1. */
    public NodeIdentity(UUID id, boolean initialized) {
        this(id, initialized, 1);
    }

    /**
     * Reads the identity, or creates it in an empty directory.
     *
     * @param fresh the new id, drawn by the caller; used only where the directory is empty
     * @throws MissingIdentityException where there are files but no identity
     * @throws DamagedFileException where the identity cannot be read
     * @throws OtherFormatException where another version wrote it
     */
    public static NodeIdentity openOrCreate(Disk dataDirectory, UUID fresh) throws IOException {
        Optional<NodeIdentity> known = read(dataDirectory);
        if (known.isPresent()) {
            return known.get();
        }
        List<String> found = new ArrayList<>(dataDirectory.list());
        found.removeAll(IGNORED);
        if (!found.isEmpty()) {
            throw new MissingIdentityException(dataDirectory.toString(), found);
        }
        NodeIdentity created = new NodeIdentity(fresh, false);
        new DurableFile(dataDirectory, FILE_NAME).replace(created.encode());
        return created;
    }

    /** Reads the identity, if the directory has one, and writes nothing. */
    public static Optional<NodeIdentity> read(Disk dataDirectory) throws IOException {
        Optional<byte[]> content = new DurableFile(dataDirectory, FILE_NAME).read();
        return content.isPresent() ? Optional.of(decode(content.get())) : Optional.empty();
    }

    public NodeId nodeId() {
        return new NodeId(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    /** Records durably that the log and the store of this node exist. */
    public NodeIdentity markInitialized(Disk dataDirectory) throws IOException {
        NodeIdentity marked = new NodeIdentity(id, true, level);
        new DurableFile(dataDirectory, FILE_NAME).replace(marked.encode());
        return marked;
    }

    /** Records durably that later writes may use a higher feature level. */
    public NodeIdentity raise(Disk dataDirectory, int higher) throws IOException {
        NodeIdentity raised = new NodeIdentity(id, initialized, higher);
        new DurableFile(dataDirectory, FILE_NAME).replace(raised.encode());
        return raised;
    }

    byte[] encode() {
        return ByteBuffer.allocate(CONTENT_BYTES)
                .putInt(VERSION_BEFORE_LEVELS + level)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .put((byte) (initialized ? 1 : 0))
                .array();
    }

    private static NodeIdentity decode(byte[] content) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        int version = content.length < Integer.BYTES ? 0 : bytes.getInt();
        int level = version - VERSION_BEFORE_LEVELS;
        if (level < 1 || level > FeatureLevel.HIGHEST) {
            throw OtherFormatException.ofLevel(level, FeatureLevel.HIGHEST);
        }
        if (content.length != CONTENT_BYTES) {
            throw new DamagedFileException(FILE_NAME, "its length is " + content.length);
        }
        return new NodeIdentity(
                new UUID(bytes.getLong(), bytes.getLong()), bytes.get() != 0, level);
    }
}
