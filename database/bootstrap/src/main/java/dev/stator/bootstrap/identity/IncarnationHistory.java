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
 * Counts the incarnations of a node, and keeps a random name for each recent one. A restored or
 * copied directory may reach the same count as the original. Its names differ, so other nodes can
 * detect it.
 *
 * @param incarnation the number of the current incarnation, from 1
 * @param names the names of at most {@link #REMEMBERED} incarnations, with the current one last
 */
public record IncarnationHistory(long incarnation, List<Long> names) {
    /** The number of names that are kept. Older incarnations are assumed to match. */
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
     * Returns the stored history with a new incarnation added, and writes nothing.
     *
     * @param initialized whether the directory has been in use, and so must have a history
     * @param name a random name for the new incarnation
     * @throws DamagedFileException if the history is unreadable or missing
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

    /** Returns the history that a directory has recorded, or empty if it has none. */
    public static Optional<IncarnationHistory> read(Disk dataDirectory) throws IOException {
        Optional<byte[]> content = new DurableFile(dataDirectory, FILE_NAME).read();
        return content.isPresent() ? Optional.of(decode(content.get())) : Optional.empty();
    }

    /**
     * Stores the history durably. No other node may learn of the current incarnation before that.
     */
    public void store(Disk dataDirectory) throws IOException {
        new DurableFile(dataDirectory, FILE_NAME).replace(encode());
    }

    private IncarnationHistory next(long name) {
        List<Long> all = new ArrayList<>(names);
        all.add(name);
        return new IncarnationHistory(
                incarnation + 1, all.subList(Math.max(0, all.size() - REMEMBERED), all.size()));
    }

    /** Returns the name of the current incarnation. */
    public long name() {
        return names.getLast();
    }

    /** Returns whether the given incarnation is part of this history. */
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
     * @throws DamagedFileException if {@link #encode} did not write the bytes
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
