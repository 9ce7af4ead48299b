package dev.stator.archive.parts;

import dev.stator.archive.log.LogObjectReader;
import dev.stator.archive.parts.ArchivePart.Edit;
import dev.stator.archive.parts.ArchivePart.SortOrder;
import dev.stator.archive.parts.ArchivePart.Source;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.Rank;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.archive.sortedrun.SortedRunWriter;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import dev.stator.replication.Invariants;
import dev.stator.storageengine.background.BackgroundWork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the versions of some log objects into one sorted run. A step reads one object, and the last
 * writes the run.
 *
 * <p>A first attempt ends where its memory is full, or before the first record that it cannot read.
 * It fails only if it can read nothing. An attempt with edits must read the same records as the one
 * whose outlines the archiver has taken.
 */
final class SortPart implements PartRun {
    /** The outlines travel in one message. On the heap they take several times their size. */
    private static final int OUTLINE_BYTES_MAX = 1 << 20;

    private static final int OUTLINE_BYTES_MIN = 4 << 10;

    private final Epoch epoch;
    private final SortOrder order;
    private final Sizes sizes;
    private final int level;
    private final boolean hasEdits;

    /** The edits by their lines. The map is never iterated. */
    private final Map<Integer, Long> edits = new HashMap<>();

    private Batch read;

    SortPart(Epoch epoch, SortOrder order, Sizes sizes, int level) {
        this.epoch = epoch;
        this.order = order;
        this.sizes = sizes;
        this.level = level;
        hasEdits = order.edits().isPresent();
        read = new Batch();
        order.edits().orElse(List.of()).forEach(edit -> edits.put(edit.line(), edit.fromMicros()));
    }

    @Override
    public @Nullable PartResult step() throws IOException {
        try {
            if (read.readNext()) {
                return null;
            }
        } catch (UnreadSourceException e) {
            read = new Batch();
            throw e;
        }
        Optional<SortedRun> written = Optional.empty();
        if (order.output().isPresent()) {
            var names = SortedRunWriter.Names.all(order.output().get());
            written =
                    read.buffer.writeTo(
                            new SortedRunWriter(epoch.quick(), names, sizes.fileBytes(), level));
        }
        return new PartResult.Sorted(hasEdits ? List.of() : read.outlines, written);
    }

    /** What has been read of the sources. */
    private final class Batch {
        final VersionBuffer buffer = new VersionBuffer();
        final List<Outline> outlines = new ArrayList<>();
        private final Outliner outliner = new Outliner(order.cuts());

        /** The size of all versions, as if none was left out. */
        private long sizeBytes;

        private int nextSource;

        /** Returns false if all is read. */
        boolean readNext() throws UnreadSourceException {
            // An object that is read in two sorts is fetched twice, so none is begun late.
            if (nextSource == order.sources().size() || hasMoreThan(sizes.bufferBytes() / 3 * 2)) {
                return false;
            }
            nextSource =
                    read(order.sources().get(nextSource)) || hasEdits
                            ? nextSource + 1
                            : order.sources().size();
            return true;
        }

        private boolean hasMoreThan(long bytes) {
            return !hasEdits
                    && (sizeBytes > bytes
                            || outliner.sizeBytes()
                                    > Math.clamp(
                                            sizes.bufferBytes() / 4,
                                            OUTLINE_BYTES_MIN,
                                            OUTLINE_BYTES_MAX));
        }

        /** Returns whether it has reached the object's end. */
        private boolean read(Source source) throws UnreadSourceException {
            long bytesBefore = sizeBytes;
            int position = 0;
            boolean isComplete = false;
            try {
                LogObjectReader records =
                        new LogObjectReader(
                                source.name(),
                                epoch.store().read(source.name().toString()),
                                epoch.seal());
                for (; position < source.to(); position++) {
                    BackgroundWork.yieldIfDue();
                    ArchiveRecord record = records.next();
                    isComplete = record == null;
                    if (record == null || hasMoreThan(sizes.bufferBytes() / 3 * 4)) {
                        break;
                    }
                    if (position >= source.from()) {
                        add(record);
                    }
                }
            } catch (IOException e) {
                if (hasEdits || (outlines.isEmpty() && position <= source.from())) {
                    throw new UnreadSourceException(e);
                }
            }
            Invariants.check(
                    !hasEdits || position == source.to(),
                    "a sort with edits has all records of its outlines",
                    source,
                    position);
            if (isComplete || position > source.from()) {
                outlines.add(
                        new Outline(
                                new Source(source.name(), source.from(), position),
                                isComplete,
                                sizeBytes - bytesBefore,
                                outliner.take()));
            }
            return isComplete;
        }

        private void add(ArchiveRecord record) {
            int line = outliner.add(record);
            if (record instanceof ArchiveRecord.Entry entry) {
                add(line, entry.table(), Rank.ofEntry(entry.lsn()), entry.versions());
            } else if (record instanceof ArchiveRecord.FullCopyPage page) {
                add(line, page.table(), Rank.ofFullCopy(page.lsn()), page.versions());
            }
        }

        private void add(int line, TableId table, long rank, List<ItemVersion> versions) {
            sizeBytes += VersionBuffer.sizeOf(versions);
            Long fromMicros = hasEdits ? edits.get(line) : null;
            if (fromMicros == null && order.output().isPresent()) {
                buffer.add(table, rank, versions);
            } else if (fromMicros != null && fromMicros != Edit.DROP) {
                buffer.add(
                        table,
                        rank,
                        versions.stream()
                                .map(version ->
                                        version.at(Math.max(fromMicros, version.timestampMicros())))
                                .toList());
            }
        }
    }
}
