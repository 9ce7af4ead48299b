package dev.stator.storageengine.wal;

import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.FileHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a stopped node's WAL, past damage and missing segments, and reads single
 * records again by their address. It changes nothing. {@link SharedWal#check} tells whether the WAL
 * is intact. Owned by one thread.
 */
public final class WalReader implements AutoCloseable {
    /** An address is the segment's number, followed by this many bits of the offset. */
    private static final int OFFSET_BITS = 32;

    private final Disk disk;
    private final UUID node;
    private @Nullable OpenSegment open;

    private record OpenSegment(long number, DiskFile file, SegmentReader reader) {}

    /** Receives the records in their order. */
    public interface Visitor {
        /**
         * Receives a record.
         *
         * @param address the argument for {@link #payloadAt}
         */
        void record(long groupId, byte[] payload, long address);

        /** See {@link WalVisitor#forgotten}. */
        void forgotten(long groupId);

        /** Records of any group may be missing here. */
        void interrupted();
    }

    public WalReader(Disk disk, UUID node) {
        this.disk = disk;
        this.node = node;
    }

    /** Returns the node that the first intact header of a segment names. */
    public static Optional<UUID> nodeOf(Disk disk) throws IOException {
        for (long number : Segment.numbers(disk)) {
            try (DiskFile file = disk.open(Segment.name(number))) {
                ByteBuffer bytes = ByteBuffer.allocate(Segment.HEADER_BYTES);
                if (file.size() >= Segment.HEADER_BYTES) {
                    file.read(bytes, 0);
                }
                FileHeader header = FileHeader.decode(bytes);
                if (header != null) {
                    return Optional.of(header.node());
                }
            }
        }
        return Optional.empty();
    }

    /** Visits every record that passes its checksum, except for those of a torn tail. */
    public void read(Visitor visitor) throws IOException {
        long expected = 0;
        for (long number : Segment.numbers(disk)) {
            if (number != expected) {
                visitor.interrupted();
            }
            expected = readsToSeal(number, visitor) ? number + 1 : 0;
        }
    }

    private boolean readsToSeal(long number, Visitor visitor) throws IOException {
        SegmentReader reader = segment(number);
        for (long offset = Segment.HEADER_BYTES; offset >= 0; ) {
            SegmentReader.Frame frame = reader.frameAt(offset);
            if (frame == null) {
                visitor.interrupted();
                offset = reader.frameAfterDamageAt(offset);
                continue;
            }
            switch (frame.kind()) {
                case RECORD, RESET ->
                        visitor.record(
                                frame.groupId(), frame.payload(), number << OFFSET_BITS | offset);
                case FORGET -> visitor.forgotten(frame.groupId());
                case SEAL -> {
                    return true;
                }
                case SYNC_POINT, TRUNCATE -> {}
            }
            offset = frame.end();
        }
        return false;
    }

    /** Reads a visited record again. */
    public byte[] payloadAt(long address) throws IOException {
        long number = address >>> OFFSET_BITS;
        long offset = address - (number << OFFSET_BITS);
        SegmentReader.Frame frame = segment(number).frameAt(offset);
        if (frame == null) {
            throw new CorruptWalException(
                    Segment.name(number), offset, "the record has changed since it was first read");
        }
        return frame.payload();
    }

    private SegmentReader segment(long number) throws IOException {
        if (open == null || open.number() != number) {
            close();
            DiskFile file = disk.open(Segment.name(number));
            open = new OpenSegment(number, file, SegmentReader.ignoringHeader(file, node, number));
        }
        return open.reader();
    }

    @Override
    public void close() throws IOException {
        OpenSegment last = open;
        open = null;
        if (last != null) {
            last.file().close();
        }
    }
}
