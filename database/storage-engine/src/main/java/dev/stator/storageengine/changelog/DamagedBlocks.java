package dev.stator.storageengine.changelog;

import dev.stator.storageengine.changelog.BlockIndex.Block;
import dev.stator.storageengine.disk.DiskFile;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of a change log that were found unreadable in this incarnation. Each one is a gap. The
 * log's owner calls {@link #checkSizes}; any thread calls the rest.
 */
final class DamagedBlocks {
    /** The most files whose sizes are checked at a time. */
    private static final int SIZES_MAX = 256;

    private final ChangeFiles files;
    private final RepairedFiles repaired;
    private final UUID node;
    private final Consumer<String> onLoss;
    private final Set<String> blocks = ConcurrentHashMap.newKeySet();
    private int nextSize;

    DamagedBlocks(ChangeFiles files, RepairedFiles repaired, UUID node, Consumer<String> onLoss) {
        this.files = files;
        this.repaired = repaired;
        this.node = node;
        this.onLoss = onLoss;
    }

    boolean has(ChangeFile.Name file, Block block) {
        return !blocks.isEmpty() && blocks.contains(file + "@" + block.offset());
    }

    int count() {
        return blocks.size();
    }

    /** Notes that a block cannot be read. */
    void found(ChangeFile.Name file, Block block) {
        if (add(file, block)) {
            onLoss.accept(
                    "%s is damaged: changes of partition %d after %d and up to %d are missing"
                            .formatted(file, block.group(), block.afterLsn(), block.lastLsn()));
        }
    }

    private boolean add(ChangeFile.Name file, Block block) {
        repaired.damaged(file, block);
        return blocks.add(file + "@" + block.offset());
    }

    /** Implements {@link ChangeLog#check}. */
    SortedSet<String> checkBlocks(IntPredicate shouldContinue) throws IOException {
        SortedSet<String> damaged = new TreeSet<>();
        for (ChangeFile file : all()) {
            if (!checkBlocks(file, true, shouldContinue, damaged)) {
                break;
            }
        }
        return damaged;
    }

    /** Checks one file through the page cache, since a start waits for that. */
    void checkBlocks(ChangeFile file) throws IOException {
        checkBlocks(file, false, _ -> true, new TreeSet<>());
    }

    /** Returns whether the check continues. */
    private boolean checkBlocks(
            ChangeFile file, boolean isUncached, IntPredicate shouldContinue, Set<String> damaged)
            throws IOException {
        try (DiskFile opened = open(file, isUncached)) {
            for (int i = 0; opened != null && i < file.index().size(); i++) {
                Block block = file.index().block(i);
                if (BlockReader.read(opened, file.name().format(node), block) == null) {
                    found(file.name(), block);
                    damaged.add(file.name().toString());
                }
                if (!shouldContinue.test(block.length())) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Looks for files that were shortened or removed. With many files, they take turns. */
    void checkSizes() {
        List<ChangeFile> all = all();
        for (int left = Math.min(all.size(), SIZES_MAX); left > 0; left--) {
            nextSize = (nextSize + 1) % all.size();
            isShortened(all.get(nextSize));
        }
    }

    /**
     * Returns whether a file is shorter than it was written, and notes the blocks that it lacks.
     */
    boolean isShortened(ChangeFile file) {
        long size;
        try (DiskFile opened = open(file, false)) {
            size = opened == null ? file.sizeBytes() : opened.size();
        } catch (IOException _) {
            // The cause may be a lack of file descriptors, which is no evidence of a loss.
            return false;
        }
        boolean isNew = false;
        for (int i = 0; size < file.sizeBytes() && i < file.index().size(); i++) {
            Block block = file.index().block(i);
            isNew |= block.offset() + block.length() > size && add(file.name(), block);
        }
        if (isNew) {
            onLoss.accept(
                    "%s has %d of its %d bytes left: the other changes are missing"
                            .formatted(file.name(), size, file.sizeBytes()));
        }
        return size < file.sizeBytes();
    }

    private List<ChangeFile> all() {
        return Stream.concat(files.all().stream(), repaired.all().stream()).toList();
    }

    private @Nullable DiskFile open(ChangeFile file, boolean isUncached) throws IOException {
        return file.name().repaired()
                ? repaired.open(file, isUncached)
                : files.open(file.name(), isUncached);
    }
}
