package dev.stator.bootstrap.identity;

import dev.stator.storageengine.disk.DamagedFileException;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The runs of a node: how many there were, the present one included, and the random names of the
 * latest. A directory that was put back to an older copy, or copied, tells by its names of runs
 * that it is not what it was, although it may have counted as many: the runs that others know are
 * not in it.
 *
 * @param incarnation counts the runs from 1 on; of the present one
 * @param names of the last runs, the present one's last; at most {@link #REMEMBERED}
 */
public record IncarnationHistory(long incarnation, List<Long> names) {
    /** Runs that can be told from others of the same number; earlier ones are believed. */
    public static final int REMEMBERED = 256;

    public static final String FILE_NAME = "incarnation";

    private static final int CONTENT_VERSION = 1;
    private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES;

    public IncarnationHistory {
        names = List.copyOf(names);
        if (names.isEmpty() || names.size() > Math.min(incarnation, REMEMBERED)) {
            throw new IllegalArgumentException(names.size() + " names of " + incarnation + " runs");
        }
    }

    /**
     * Returns the runs with one that begins, and writes nothing.
     *
     * @param initialized whether the directory has been in use: then there were runs before
     * @param name of the new run, random
     * @throws DamagedFileException where the runs cannot be read, or are missing
     */
    public static IncarnationHistory plan(Disk dataDirectory, boolean initialized, long name)
            throws IOException {
        Optional<IncarnationHistory> earlier = read(dataDirectory);
        if (earlier.isEmpty() && initialized) {
            throw new DamagedFileException(FILE_NAME, "it is missing");
        }
        return earlier.map(history -> history.next(name))
                .orElse(new IncarnationHistory(1, List.of(name)));
    }

    /** Returns the runs that a directory has recorded, or empty if it has none. */
    public static Optional<IncarnationHistory> read(Disk dataDirectory) throws IOException {
        Optional<byte[]> content = new DurableFile(dataDirectory, FILE_NAME).read();
        return content.isPresent() ? Optional.of(decode(content.get())) : Optional.empty();
    }

    /** Records these runs durably. No other node may hear of the present one before that. */
    public void store(Disk dataDirectory) throws IOException {
        new DurableFile(dataDirectory, FILE_NAME).replace(encode());
    }

    private IncarnationHistory next(long name) {
        List<Long> all = new ArrayList<>(names);
        all.add(name);
        return new IncarnationHistory(
                incarnation + 1, all.subList(Math.max(0, all.size() - REMEMBERED), all.size()));
    }

    /** The name of the present run. */
    public long name() {
        return names.getLast();
    }

    /** Whether this is the node's own later, or same, history: the given run is part of it. */
    public boolean includes(long earlier, long itsName) {
        long age = incarnation - earlier;
        return age >= 0
                && (age >= names.size()
                        || names.get((int) (names.size() - 1 - age)).equals(itsName));
    }

    public byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + names.size() * Long.BYTES);
        bytes.putInt(CONTENT_VERSION).putLong(incarnation);
        names.forEach(bytes::putLong);
        return bytes.array();
    }

    /**
     * @throws DamagedFileException where it is not what {@link #encode} made
     */
    public static IncarnationHistory decode(byte[] content) throws DamagedFileException {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        int count = (content.length - HEADER_BYTES) / Long.BYTES;
        if (content.length < HEADER_BYTES + Long.BYTES
                || content.length != HEADER_BYTES + count * Long.BYTES
                || bytes.getInt() != CONTENT_VERSION) {
            throw new DamagedFileException(FILE_NAME, "its version is not known");
        }
        long incarnation = bytes.getLong();
        if (count > Math.min(incarnation, REMEMBERED)) {
            throw new DamagedFileException(FILE_NAME, "it names more runs than there were");
        }
        List<Long> names = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            names.add(bytes.getLong());
        }
        return new IncarnationHistory(incarnation, names);
    }
}
