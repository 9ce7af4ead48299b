package dev.stator.bootstrap.identity;

import dev.stator.storageengine.disk.DamagedFileException;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Stores the latest known incarnation of each other node, to detect stale copies. A node whose
 * history lacks that incarnation runs on a restored or copied directory. It has forgotten votes,
 * and must not vote again.
 *
 * <p>It is thread-safe.
 */
public final class PeerIncarnations {
    public static final String FILE_NAME = "peers";

    private static final int CONTENT_VERSION = 1;
    private static final int PEER_BYTES = 4 * Long.BYTES;

    private final DurableFile file;

    /**
     * What the file holds. The map is replaced and never changed, so no reader waits for a disk.
     */
    private volatile SortedMap<UUID, Incarnation> latest = new TreeMap<>();

    private record Incarnation(long number, long name) {}

    private PeerIncarnations(DurableFile file) {
        this.file = file;
    }

    public static PeerIncarnations open(Disk dataDirectory) throws IOException {
        PeerIncarnations incarnations =
                new PeerIncarnations(new DurableFile(dataDirectory, FILE_NAME));
        byte[] content = incarnations.file.read().orElse(null);
        if (content != null) {
            incarnations.decode(content);
        }
        return incarnations;
    }

    /**
     * Records the current incarnations of other nodes durably.
     *
     * @return false if one of them is a stale copy. Nothing is recorded then, or if the write fails
     */
    public synchronized boolean admit(Map<UUID, IncarnationHistory> nodes) throws IOException {
        SortedMap<UUID, Incarnation> noted = new TreeMap<>(latest);
        for (Map.Entry<UUID, IncarnationHistory> node : nodes.entrySet()) {
            IncarnationHistory incarnations = node.getValue();
            if (isStaleCopy(node.getKey(), incarnations)) {
                return false;
            }
            noted.put(
                    node.getKey(),
                    new Incarnation(incarnations.incarnation(), incarnations.name()));
        }
        if (!noted.equals(latest)) {
            file.replace(encode(noted));
            latest = noted;
        }
        return true;
    }

    /** Returns whether a node's history lacks its last known incarnation. It writes nothing. */
    public boolean isStaleCopy(UUID node, IncarnationHistory incarnations) {
        Incarnation known = latest.get(node);
        return known != null && !incarnations.includes(known.number, known.name);
    }

    /** Returns another node's latest known incarnation. */
    public Optional<IncarnationHistory> latest(UUID node) {
        return Optional.ofNullable(latest.get(node))
                .map(last -> new IncarnationHistory(last.number, List.of(last.name)));
    }

    private static byte[] encode(SortedMap<UUID, Incarnation> incarnations) {
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + incarnations.size() * PEER_BYTES);
        bytes.putInt(CONTENT_VERSION);
        incarnations.forEach((node, last) ->
                bytes.putLong(node.getMostSignificantBits())
                        .putLong(node.getLeastSignificantBits())
                        .putLong(last.number)
                        .putLong(last.name));
        return bytes.array();
    }

    private void decode(byte[] content) throws DamagedFileException {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        if (content.length % PEER_BYTES != Integer.BYTES || bytes.getInt() != CONTENT_VERSION) {
            throw new DamagedFileException(FILE_NAME, "its version is not known");
        }
        while (bytes.hasRemaining()) {
            latest.put(
                    new UUID(bytes.getLong(), bytes.getLong()),
                    new Incarnation(bytes.getLong(), bytes.getLong()));
        }
    }
}
