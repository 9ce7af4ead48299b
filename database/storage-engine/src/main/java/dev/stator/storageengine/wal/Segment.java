package dev.stator.storageengine.wal;

import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.FileHeader;
import dev.stator.storageengine.disk.OtherFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The files of a log: one per segment, numbered from 1 without gaps. Each begins with a {@link
 * FileHeader}, whose flag is set if the file is reused. A segment gets its name only once its
 * header is durable, so that a named file without a valid header is damage and never a torn write.
 */
final class Segment {
    static final int HEADER_BYTES = FileHeader.BYTES;
    static final long FIRST = 1;

    private static final long MAGIC = 0x53544154_4F57414CL; // "STATOWAL"
    private static final int FORMAT_VERSION = 1;
    private static final int NAME_DIGITS = 12;
    private static final String SUFFIX = ".wal";
    private static final String UNFINISHED_SUFFIX = ".wal.new";

    private Segment() {}

    static String name(long number) {
        return digits(number) + SUFFIX;
    }

    private static String digits(long number) {
        String digits = Long.toString(number);
        return "0".repeat(Math.max(0, NAME_DIGITS - digits.length())) + digits;
    }

    /** Returns the numbers of the segments in a directory, in ascending order. */
    static List<Long> numbers(Disk disk) throws IOException {
        List<Long> numbers = new ArrayList<>();
        for (String name : disk.list()) {
            if (name.endsWith(SUFFIX)) {
                numbers.add(number(name));
            }
        }
        return numbers;
    }

    private static long number(String name) throws CorruptWalException {
        long number;
        try {
            number = Long.parseLong(name.substring(0, name.length() - SUFFIX.length()));
        } catch (NumberFormatException notANumber) {
            number = 0;
        }
        if (number < FIRST || !name.equals(name(number))) {
            throw new CorruptWalException(name, 0, "the name is not that of a segment");
        }
        return number;
    }

    /** Removes what an interrupted {@link #create} left. */
    static void deleteUnfinished(Disk disk) throws IOException {
        for (String name : disk.list()) {
            if (name.endsWith(UNFINISHED_SUFFIX)) {
                disk.delete(name);
            }
        }
    }

    /**
     * Creates an empty segment; it is durable when this returns.
     *
     * @param spare a file to reuse, see {@link SpareFiles}; null for a new one
     */
    static void create(Disk disk, UUID node, long number, @Nullable String spare)
            throws IOException {
        String unfinished = spare == null ? digits(number) + UNFINISHED_SUFFIX : spare;
        try (DiskFile file = spare == null ? disk.create(unfinished) : disk.open(spare)) {
            file.write(
                    new FileHeader(MAGIC, FORMAT_VERSION, spare != null, node, number).encode(), 0);
            file.sync();
        }
        disk.rename(unfinished, name(number));
        disk.syncDirectory();
    }

    /**
     * Fails if the file does not begin as the given segment of the given node.
     *
     * @return whether it was another segment's file, whose bytes may follow the end of the log
     */
    static boolean checkHeader(DiskFile file, UUID node, long number) throws IOException {
        if (file.size() < HEADER_BYTES) {
            throw new CorruptWalException(file.name(), 0, "the file ends within its header");
        }
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES);
        file.read(bytes, 0);
        FileHeader header = FileHeader.decode(bytes);
        if (header == null || header.magic() != MAGIC) {
            throw new CorruptWalException(file.name(), 0, "the header is damaged");
        }
        if (header.version() != FORMAT_VERSION) {
            throw new OtherFormatException(file.name(), header.version(), FORMAT_VERSION);
        }
        if (!header.node().equals(node)) {
            throw new CorruptWalException(
                    file.name(), 0, "it belongs to the node " + header.node());
        }
        if (header.number() != number) {
            throw new CorruptWalException(file.name(), 0, "it is segment " + header.number());
        }
        return header.flag();
    }
}
