package dev.stator.storageengine.changelog;

import dev.stator.storageengine.changelog.BlockIndex.Block;
import dev.stator.storageengine.changelog.ChangeFiles.FileHandle;
import dev.stator.storageengine.changelog.ChangeFiles.LocatedBlock;
import dev.stator.storageengine.changelog.SectionWriter.Section;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storagenode.shard.port.StreamRepairPort.Gap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The files with entries that came from other nodes. Each has one range of one group, within a gap
 * of the other files, and entries of about one age. So it can expire as a whole, at their original
 * time. The log's owner writes and deletes them; any thread reads.
 */
final class RepairedFiles {
    private final ChangeFiles directory;
    private final UUID node;

    /** The files that readers use, by group and last LSN. The outer map is never iterated. */
    private final Map<Long, NavigableMap<Long, ChangeFile>> byGroup = new HashMap<>();

    /** All files on disk, damaged ones too. */
    private final NavigableSet<ChangeFile> byAge =
            new TreeSet<>(
                    Comparator.comparingLong(ChangeFile::newestMillis)
                            .thenComparing(ChangeFile::name));

    private long sizeBytes;

    RepairedFiles(ChangeFiles directory, UUID node) {
        this.directory = directory;
        this.node = node;
    }

    private static long group(ChangeFile file) {
        return file.index().group(0);
    }

    private static long afterLsn(ChangeFile file) {
        return file.index().block(0).afterLsn();
    }

    private static long lastLsn(ChangeFile file) {
        return file.index().block(file.index().size() - 1).lastLsn();
    }

    /** Writes a file, durably. */
    void write(long number, long group, List<ChangeLogEntry> entries) throws IOException {
        ChangeFile.Name name = new ChangeFile.Name(number, true, true);
        ChangeFile file;
        try (DiskFile target = directory.create(name, node)) {
            SectionWriter writer =
                    new SectionWriter(target, name.format(node), 1, ChangeFile.HEADER_BYTES);
            for (ChangeLogEntry entry : entries) {
                writer.add(group, entry);
            }
            Section section = writer.end();
            file = ChangeFile.sealed(name, writer.markSynced(section), section);
            target.sync();
        }
        directory.finish(name);
        add(file);
    }

    /**
     * Publishes a file to readers. It hides any earlier file that it overlaps, since that one was
     * found damaged.
     */
    synchronized void add(ChangeFile file) {
        for (ChangeFile other = next(group(file), afterLsn(file));
                other != null && afterLsn(other) < lastLsn(file);
                other = next(group(file), afterLsn(file))) {
            hide(other);
        }
        byGroup.computeIfAbsent(group(file), _ -> new TreeMap<>()).put(lastLsn(file), file);
        byAge.add(file);
        sizeBytes += file.sizeBytes();
    }

    private NavigableMap<Long, ChangeFile> of(long group) {
        return byGroup.getOrDefault(group, Collections.emptyNavigableMap());
    }

    private @Nullable ChangeFile next(long group, long lsn) {
        Map.Entry<Long, ChangeFile> next = of(group).higherEntry(lsn);
        return next == null ? null : next.getValue();
    }

    private void hide(ChangeFile file) {
        NavigableMap<Long, ChangeFile> files = byGroup.get(group(file));
        if (files != null && files.remove(lastLsn(file), file) && files.isEmpty()) {
            byGroup.remove(group(file));
        }
    }

    /** Makes the whole file of a damaged block a gap again. The file stays until it expires. */
    synchronized void damaged(ChangeFile.Name name, Block block) {
        ChangeFile file = next(block.group(), block.afterLsn());
        if (file != null && file.name().equals(name)) {
            hide(file);
        }
    }

    /**
     * Finds the first file that reaches beyond an LSN, and returns the LSN after which it begins,
     * or {@link Long#MAX_VALUE}.
     */
    synchronized long nextBegin(long group, long lsn) {
        ChangeFile file = next(group, lsn);
        return file == null ? Long.MAX_VALUE : afterLsn(file);
    }

    /** Opens the file that continues right after an LSN; null if there is none. */
    synchronized @Nullable LocatedBlock locate(long group, long lsn) throws IOException {
        ChangeFile file = next(group, lsn);
        return file == null || afterLsn(file) > lsn
                ? null
                : new LocatedBlock(
                        file.index().block(file.index().firstBeyond(group, lsn)),
                        new FileHandle(file.name(), directory.openKnown(file.name())));
    }

    /** Opens a file, or returns null if readers do not use it any more. */
    synchronized @Nullable DiskFile open(ChangeFile file, boolean isUncached) throws IOException {
        return file.equals(of(group(file)).get(lastLsn(file)))
                ? directory.openKnown(file.name(), isUncached)
                : null;
    }

    /** Returns the parts of a gap that no file fills. */
    synchronized List<Gap> remainingGaps(long group, Gap gap) {
        List<Gap> parts = new ArrayList<>();
        long position = gap.afterLsn();
        while (position < gap.toLsn()) {
            ChangeFile file = next(group, position);
            long end = file == null ? gap.toLsn() : Math.min(gap.toLsn(), afterLsn(file));
            if (end > position) {
                parts.add(new Gap(position, end));
            }
            position = file == null ? end : lastLsn(file);
        }
        return parts;
    }

    synchronized List<ChangeFile> all() {
        return List.copyOf(byAge);
    }

    synchronized @Nullable ChangeFile oldest() {
        return byAge.isEmpty() ? null : byAge.getFirst();
    }

    /** Returns when the newest entry was written, or {@link Long#MIN_VALUE} if there is none. */
    synchronized long newestMillis() {
        return byAge.isEmpty() ? Long.MIN_VALUE : byAge.getLast().newestMillis();
    }

    synchronized int count() {
        return byAge.size();
    }

    synchronized long sizeBytes() {
        return sizeBytes;
    }

    synchronized void delete(ChangeFile file) throws IOException {
        hide(file);
        byAge.remove(file);
        sizeBytes -= file.sizeBytes();
        directory.delete(file.name());
    }
}
