package dev.stator.storageengine.changelog;

import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.FileHeader;
import dev.stator.storageengine.disk.OtherFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.UUID;

/**
 * Describes a file of the change log. It begins with a {@link FileHeader}, whose flag is set if the
 * file is sealed.
 *
 * @param sections the number of sections; a sealed file has one
 */
record ChangeFile(
        Name name,
        int sections,
        long sizeBytes,
        BlockIndex index,
        long oldestMillis,
        long newestMillis) {
    static final int HEADER_BYTES = FileHeader.BYTES;

    private static final long MAGIC = 0x53544154_4F434C47L; // "STATOCLG"
    static final int FORMAT_VERSION = 1;

    /**
     * The name of a file. A sealed file never changes, and an open one grows by sections.
     *
     * @param repaired whether it is one of the {@link RepairedFiles}, all of which are sealed
     */
    record Name(long number, boolean sealed, boolean repaired) implements Comparable<Name> {
        private static final String REPAIRED_SUFFIX = ".healed";
        private static final String SEALED_SUFFIX = ".sealed";
        private static final String OPEN_SUFFIX = ".open";
        private static final String UNFINISHED_SUFFIX = ".new";
        private static final int DIGITS = 12;

        Name(long number, boolean sealed) {
            this(number, sealed, false);
        }

        private static String suffix(boolean sealed, boolean repaired) {
            return repaired ? REPAIRED_SUFFIX : sealed ? SEALED_SUFFIX : OPEN_SUFFIX;
        }

        static boolean isUnfinished(String file) {
            return file.endsWith(UNFINISHED_SUFFIX);
        }

        /** Parses a file name, and fails if it is not one of a change log. */
        static Name parse(String file) throws IOException {
            boolean repaired = file.endsWith(REPAIRED_SUFFIX);
            boolean sealed = repaired || file.endsWith(SEALED_SUFFIX);
            int end = file.length() - suffix(sealed, repaired).length();
            try {
                Name name =
                        new Name(
                                Long.parseLong(file.substring(0, Math.max(0, end))),
                                sealed,
                                repaired);
                if (name.toString().equals(file)) {
                    return name;
                }
            } catch (NumberFormatException notANumber) {
                // The exception below reports it.
            }
            throw new IOException(file + " is no file of a change log");
        }

        String unfinished() {
            return this + UNFINISHED_SUFFIX;
        }

        @Override
        public int compareTo(Name other) {
            return Long.compare(number, other.number);
        }

        @Override
        public String toString() {
            String digits = Long.toString(number);
            return "0".repeat(Math.max(0, DIGITS - digits.length()))
                    + digits
                    + suffix(sealed, repaired);
        }

        /** Returns the format of its records. */
        RecordFormat format(UUID node) {
            return new RecordFormat(node, number << 1 | (sealed ? 1 : 0));
        }

        void writeHeader(DiskFile file, UUID node, int version) throws IOException {
            file.write(new FileHeader(MAGIC, version, sealed, node, number).encode(), 0);
        }
    }

    static ChangeFile sealed(Name name, long sizeBytes, SectionWriter.Section section) {
        return new ChangeFile(
                name,
                1,
                sizeBytes,
                section.index(),
                section.oldestMillis(),
                section.newestMillis());
    }

    /**
     * Fails if another version wrote the file. A damaged header is no error, since each record's
     * checksum shows where it belongs.
     */
    static void checkVersion(DiskFile file) throws IOException {
        FileHeader header = FileHeader.decode(read(file, 0, HEADER_BYTES));
        if (header != null && header.magic() == MAGIC && header.version() != FORMAT_VERSION) {
            throw new OtherFormatException(file.name(), header.version(), FORMAT_VERSION);
        }
    }

    /** Returns whether the file's header is intact and names this node. */
    static boolean isOf(UUID node, Disk disk, String name) {
        try (DiskFile file = disk.open(name)) {
            FileHeader header = FileHeader.decode(read(file, 0, HEADER_BYTES));
            return header != null && header.node().equals(node);
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Reads a range of a file. Bytes that are unreadable or missing are returned as zeros, so they
     * fail their checksum like any other damage.
     */
    static ByteBuffer read(DiskFile file, long offset, int length) throws ClosedChannelException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        read(file, offset, bytes);
        return bytes;
    }

    /**
     * Fills a buffer, with zeros for unreadable pages.
     *
     * @return whether all of it could be read
     */
    static boolean read(DiskFile file, long offset, ByteBuffer target)
            throws ClosedChannelException {
        boolean isComplete = readsAll(file, target.clear(), offset);
        int end = isComplete ? target.capacity() : 0;
        while (end < target.capacity()) {
            int at = end;
            int inPage = (int) ((offset + at) % DiskFile.PAGE_BYTES);
            end = Math.min(target.capacity(), at + DiskFile.PAGE_BYTES - inPage);
            ByteBuffer page = target.slice(at, end - at);
            if (!readsAll(file, page, offset + at)) {
                page.clear().put(new byte[end - at]);
            }
        }
        target.clear();
        return isComplete;
    }

    private static boolean readsAll(DiskFile file, ByteBuffer target, long offset)
            throws ClosedChannelException {
        try {
            file.read(target, offset);
            return true;
        } catch (ClosedChannelException e) {
            throw e; // The reader was stopped, which is no sign of damage.
        } catch (IOException e) {
            return false;
        }
    }
}
