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
 * The latest run of each other node that this one has heard of, durably. One that comes back with a
 * history in which that run is missing has forgotten what it voted for: its directory was put back
 * to an older copy, or is a copy that goes its own way. It must not vote again.
 *
 * <p>Used by any thread.
 */
public final class PeerRuns {
    public static final String FILE_NAME = "peers";

    private static final int CONTENT_VERSION = 1;
    private static final int PEER_BYTES = 4 * Long.BYTES;

    private final DurableFile file;

    /**
     * What the file holds. The map is replaced and never changed, so no reader waits for a disk.
     */
    private volatile SortedMap<UUID, Run> latest = new TreeMap<>();

    private record Run(long incarnation, long name) {}

    private PeerRuns(DurableFile file) {
        this.file = file;
    }

    public static PeerRuns open(Disk dataDirectory) throws IOException {
        PeerRuns runs = new PeerRuns(new DurableFile(dataDirectory, FILE_NAME));
        byte[] content = runs.file.read().orElse(null);
        if (content != null) {
            runs.decode(content);
        }
        return runs;
    }

    /**
     * Notes, durably, the present runs of other nodes.
     *
     * @return whether they are what they were; where one is not, or the write fails, nothing is
     *     noted
     */
    public synchronized boolean admit(Map<UUID, RunHistory> nodes) throws IOException {
        SortedMap<UUID, Run> noted = new TreeMap<>(latest);
        for (Map.Entry<UUID, RunHistory> node : nodes.entrySet()) {
            RunHistory runs = node.getValue();
            if (isOlderCopy(node.getKey(), runs)) {
                return false;
            }
            noted.put(node.getKey(), new Run(runs.incarnation(), runs.name()));
        }
        if (!noted.equals(latest)) {
            file.replace(encode(noted));
            latest = noted;
        }
        return true;
    }

    /** Returns whether a node's runs lack the one that was last heard of. It writes nothing. */
    public boolean isOlderCopy(UUID node, RunHistory runs) {
        Run known = latest.get(node);
        return known != null && !runs.includes(known.incarnation, known.name);
    }

    /** The latest run of another node that was heard of. */
    public Optional<RunHistory> latest(UUID node) {
        return Optional.ofNullable(latest.get(node))
                .map(run -> new RunHistory(run.incarnation, List.of(run.name)));
    }

    private static byte[] encode(SortedMap<UUID, Run> runs) {
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + runs.size() * PEER_BYTES);
        bytes.putInt(CONTENT_VERSION);
        runs.forEach((node, run) ->
                bytes.putLong(node.getMostSignificantBits())
                        .putLong(node.getLeastSignificantBits())
                        .putLong(run.incarnation)
                        .putLong(run.name));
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
                    new Run(bytes.getLong(), bytes.getLong()));
        }
    }
}
