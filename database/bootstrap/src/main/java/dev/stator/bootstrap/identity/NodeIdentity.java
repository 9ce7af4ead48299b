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
 * The identity of a node, minted into its data directory: a node is its directory, not its line in
 * a configuration file, and an empty directory is a new node. It is what keeps a node that lost its
 * disk from voting a second time.
 *
 * <p>States: none, minted (the first start creates the log and the store), initialized. From
 * initialized on, a log or store that is missing is a loss and not a first start: the runtime calls
 * {@link #markInitialized} once both exist durably and opens them from then on in the way that
 * refuses to create.
 *
 * @param id 128 random bits
 * @param initialized whether the first start has come to its end
 * @param level the feature level that the directory is written by; a program that does not know it
 *     refuses the directory
 */
public record NodeIdentity(UUID id, boolean initialized, int level) {
    public static final String FILE_NAME = "identity";

    /**
     * The version is this and the level. Version 1 was of directories whose items are placed by
     * another hash of their keys.
     */
    private static final int VERSION_BEFORE_LEVELS = 1;

    private static final int CONTENT_BYTES = 4 + 16 + 1;

    // What a directory may hold before it has an identity: an identity not quite written, and what
    // mkfs leaves at the root of a file system.
    private static final Set<String> IGNORED =
            Set.of(DurableFile.unfinishedName(FILE_NAME), "lost+found");

    /** Of a directory of the first level. */
    public NodeIdentity(UUID id, boolean initialized) {
        this(id, initialized, 1);
    }

    /**
     * Reads the identity, or mints it into an empty directory.
     *
     * @param fresh the id to mint, drawn by the caller; used only where the directory is empty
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

    /** Records durably that what follows may be of a higher feature level. */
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
            throw new OtherFormatException(
                    FILE_NAME, version, VERSION_BEFORE_LEVELS + FeatureLevel.HIGHEST);
        }
        if (content.length != CONTENT_BYTES) {
            throw new DamagedFileException(FILE_NAME, "its length is " + content.length);
        }
        return new NodeIdentity(
                new UUID(bytes.getLong(), bytes.getLong()), bytes.get() != 0, level);
    }
}
