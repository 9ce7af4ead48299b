package dev.stator.storageengine.wal;

import dev.stator.replication.Invariants;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Replays the WAL from its first segment, distinguishes a torn tail from damage, and prepares the
 * last segment for appends. Afterwards everything that was replayed is durable, and nothing follows
 * it. {@link SharedWal} explains the rules.
 */
final class WalReplay {
    private final Disk disk;
    private final UUID node;
    private final WalVisitor visitor;

    private final GroupSegments groups = new GroupSegments();
    private long records;
    // Segments before this one were released.
    private long first = Segment.FIRST;
    private @Nullable ActiveSegment active;
    private Optional<WalRecovery.TornTail> tornTail = Optional.empty();
    // The offset of the last seal in its segment.
    private long sealOffset;

    /**
     * The segment that takes the next appends.
     *
     * @param end the offset after its last valid frame
     * @param syncPoint the offset of its last sync point, or of its first frame where it has none
     * @param syncPointEnd the offset after that
     */
    record ActiveSegment(long number, long end, long syncPoint, long syncPointEnd) {}

    /** The state from which the WAL continues. */
    record Result(
            long firstSegment, ActiveSegment active, GroupSegments groups, WalRecovery report) {}

    WalReplay(Disk disk, UUID node, WalVisitor visitor) {
        this.disk = disk;
        this.node = node;
        this.visitor = visitor;
    }

    /** Replays the log, and returns the number of its records. It changes nothing. */
    long read() throws IOException {
        List<Long> found = Segment.numbers(disk);
        if (found.isEmpty()) {
            throw new CorruptWalException(Segment.name(Segment.FIRST), 0, "the log has no segment");
        }
        long newest = found.getLast();
        long oldest = oldestWithoutGap(found);
        for (long number = oldest; number <= newest && active == null; number++) {
            replay(number);
        }
        if (active == null) {
            throw missing(newest + 1);
        }
        checkFirst(found, oldest);
        return records;
    }

    Result run() throws IOException {
        read();
        ActiveSegment last = Objects.requireNonNull(active);
        Segment.deleteUnfinished(disk);
        for (long number : Segment.numbers(disk)) {
            if (number < first || number > last.number) {
                Invariants.check(
                        number < groups.oldestNeeded(first)
                                || (number == last.number + 1 && isUnusedAfter(last.number)),
                        "a segment is deleted only if no group needs it, or if it was only created",
                        number,
                        first);
                disk.delete(Segment.name(number));
            }
        }
        disk.syncDirectory();
        makeDurable(last);
        return new Result(first, last, groups, new WalRecovery(records, tornTail));
    }

    private static long oldestWithoutGap(List<Long> numbers) {
        int index = numbers.size() - 1;
        while (index > 0 && numbers.get(index - 1) == numbers.get(index) - 1) {
            index--;
        }
        return numbers.get(index);
    }

    private void replay(long number) throws IOException {
        try (DiskFile file = disk.open(Segment.name(number))) {
            SegmentReader reader = new SegmentReader(file, node, number);
            long offset = Segment.HEADER_BYTES;
            long syncPoint = offset;
            long syncPointEnd = offset;
            for (SegmentReader.Frame frame = reader.frameAt(offset);
                    frame != null;
                    frame = reader.frameAt(offset)) {
                replay(frame, number, offset);
                if (frame.kind() == FrameKind.SEAL) {
                    checkSeal(frame, reader, number);
                    sealOffset = offset;
                    return;
                }
                if (frame.kind() == FrameKind.SYNC_POINT) {
                    syncPoint = offset;
                    syncPointEnd = frame.end();
                }
                offset = frame.end();
            }
            endAt(new ActiveSegment(number, offset, syncPoint, syncPointEnd), reader);
        }
    }

    private void replay(SegmentReader.Frame frame, long segment, long offset)
            throws CorruptWalException {
        long group = frame.groupId();
        switch (frame.kind()) {
            case RECORD, RESET -> {
                boolean reset = frame.kind() == FrameKind.RESET;
                groups.record(group, reset, segment);
                records++;
                visitor.record(group, reset, frame.payload());
            }
            case FORGET -> {
                groups.forget(group);
                visitor.forgotten(group);
            }
            case TRUNCATE -> {
                if (group < first || group > segment) {
                    throw new CorruptWalException(
                            Segment.name(segment),
                            offset,
                            "it gives up the segments before " + group + " after " + first);
                }
                first = group;
            }
            case SYNC_POINT, SEAL -> {}
        }
    }

    private static void checkSeal(SegmentReader.Frame seal, SegmentReader reader, long number)
            throws IOException {
        if (seal.groupId() != number + 1 || !reader.isUnusedFrom(seal.end())) {
            throw new CorruptWalException(
                    Segment.name(number), seal.end(), "the segment continues after its seal");
        }
    }

    /** Handles a segment whose frames end without a seal: it is the last one, or it is damaged. */
    private void endAt(ActiveSegment last, SegmentReader reader) throws IOException {
        String name = Segment.name(last.number);
        boolean isBlank = reader.isBlankFrom(last.end);
        if (!isBlank && reader.hasSyncPointFrom(last.end)) {
            throw new CorruptWalException(
                    name, last.end, "there is no valid frame, but synced ones come after it");
        }
        if (!isUnusedAfter(last.number)) {
            throw new CorruptWalException(
                    name, last.end, "there is no valid frame, but a later segment is in use");
        }
        if (!isBlank && !reader.isReused()) {
            long size = reader.size() - last.end;
            tornTail = Optional.of(new WalRecovery.TornTail(name, last.end, size));
        }
        active = last;
    }

    /** Returns whether no later segment exists, or only one that was created and never used. */
    private boolean isUnusedAfter(long number) throws IOException {
        List<Long> later = Segment.numbers(disk).stream().filter(other -> other > number).toList();
        if (later.isEmpty()) {
            return true;
        }
        if (later.size() > 1) {
            return false;
        }
        long next = later.getFirst();
        try (DiskFile file = disk.open(Segment.name(next))) {
            return new SegmentReader(file, node, next).isUnusedFrom(Segment.HEADER_BYTES);
        }
    }

    private void checkFirst(List<Long> found, long oldest) throws CorruptWalException {
        if (oldest > first) {
            throw missing(oldest - 1);
        }
        for (long number : found) {
            if (number < oldest && number >= first) {
                throw missing(oldest - 1);
            }
        }
        if (groups.oldestNeeded(first) < first) {
            throw new CorruptWalException(
                    Segment.name(first), 0, "a partition needs a segment that was given up");
        }
    }

    private static CorruptWalException missing(long number) {
        return new CorruptWalException(Segment.name(number), 0, "the segment is missing");
    }

    /**
     * Makes the replayed frames durable, since only the page cache may hold them. That includes the
     * last sync point, which was written after its sync. It always truncates the rest, since an
     * earlier truncation may not have reached the device.
     */
    private void makeDurable(ActiveSegment last) throws IOException {
        if (last.end == Segment.HEADER_BYTES && last.number > first) {
            makeSealDurable(last.number - 1);
        }
        try (DiskFile file = disk.open(Segment.name(last.number))) {
            SegmentReader reader = new SegmentReader(file, node, last.number);
            reader.rewrite(last.syncPoint, last.end);
            file.truncate(last.end);
            file.sync();
        }
    }

    private void makeSealDurable(long number) throws IOException {
        try (DiskFile file = disk.open(Segment.name(number))) {
            SegmentReader reader = new SegmentReader(file, node, number);
            reader.rewrite(sealOffset, sealOffset + FrameFormat.HEADER_BYTES);
            file.sync();
        }
    }
}
