package dev.stator.server.recover;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.Ballot;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.partition.LogReplay;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * A range of a table's keys that no known split divides: usually one partition.
 *
 * <p>The nodes may have stopped on different sides of a split, so the same keys can be in a parent
 * group in one directory and in its child in another. A child's LSNs continue above its parent's.
 * The keys therefore have one sequence of entries through all groups that have held them, their
 * lineage.
 *
 * <p>Any store copy of any of these groups yields the same items once the later entries are
 * replayed over it. The newest copy, which has the highest LSN, needs the fewest entries.
 */
final class KeySpan {
    /** A state in which entries write no change records. */
    private static final byte[] ANY_STATE =
            new PartitionState(
                            Ballot.NONE,
                            0,
                            PartitionState.ChangeRecords.NONE.inLogAbove(0),
                            Optional.empty(),
                            SplitHistory.NONE)
                    .encode();

    private final long tableId;
    private final KeyRange range;
    private final List<KnownGroup> lineage;
    private final List<KnownGroup.StoreCopy> copies;
    private final List<StoppedNode.Store> stores;
    private boolean hasUndecodableEntry;

    /**
     * Creates a key span.
     *
     * @param lineage the groups that have held the keys, the current one last
     * @param stores the stores of all directories
     */
    KeySpan(
            long tableId,
            KeyRange range,
            List<KnownGroup> lineage,
            List<StoppedNode.Store> stores) {
        this.tableId = tableId;
        this.range = range;
        this.lineage = lineage;
        this.stores = stores;
        this.copies =
                lineage.stream()
                        .flatMap(group -> group.copiesOf(range))
                        .sorted(Comparator.comparingLong(KnownGroup.StoreCopy::lsn).reversed())
                        .toList();
    }

    long tableId() {
        return tableId;
    }

    KeyRange range() {
        return range;
    }

    StoreRange storeKeys() {
        return StoreKey.itemsOf(tableId, range);
    }

    /** Returns the copies, the newest first. */
    List<KnownGroup.StoreCopy> copies() {
        return copies;
    }

    List<StoppedNode.Store> stores() {
        return stores;
    }

    /** Returns the group that holds the keys, as far as the directories know. */
    Optional<KnownGroup> owner() {
        return lineage.isEmpty() ? Optional.empty() : Optional.of(lineage.getLast());
    }

    /**
     * Returns whether every quorum that can have acknowledged a write includes one of the given
     * directories.
     */
    boolean isConfirmed() {
        return owner().filter(KnownGroup::isConfirmed).isPresent();
    }

    /** Returns whether the newest copy and the logs give every acknowledged write. */
    boolean isExact() {
        return isConfirmed() && hasEntriesAbove(copies.stream().findFirst()) && hasEndOfLog();
    }

    /**
     * Returns whether the logs have every known entry above a copy, or all entries if no copy is
     * given.
     */
    boolean hasEntriesAbove(Optional<KnownGroup.StoreCopy> copy) {
        if (lineage.isEmpty() || hasUndecodableEntry) {
            return false;
        }
        long lsn = copy.map(KnownGroup.StoreCopy::lsn).orElse(0L);
        for (int i = indexOf(copy); i < lineage.size() - 1; i++) {
            OptionalLong split = lineage.get(i + 1).splitLsn();
            if (split.isEmpty() || !lineage.get(i).log().hasAll(lsn, split.getAsLong())) {
                return false;
            }
            lsn = split.getAsLong();
        }
        MergedLog last = lineage.getLast().log();
        // A group that has served has an entry, so an empty log proves nothing.
        return Math.max(lsn, last.lastLsn()) > 0 && last.hasAll(lsn, last.lastLsn());
    }

    /**
     * Returns whether a directory has the end of the log. It has not if the replicas had left these
     * nodes, or the nodes' WALs are damaged.
     */
    boolean hasEndOfLog() {
        for (int i = lineage.size() - 1; i >= 0; i--) {
            if (lineage.get(i).hasIntactLog()) {
                return true;
            }
            // A node gets a child's replica when the parent applies the split.
            OptionalLong split = lineage.get(i).splitLsn();
            if (i == 0 || split.isEmpty() || lineage.get(i - 1).hasApplied(split.getAsLong())) {
                break;
            }
        }
        return false;
    }

    private int indexOf(Optional<KnownGroup.StoreCopy> copy) {
        int index = 0;
        while (copy.isPresent()
                && !lineage.get(index).origin().group().equals(copy.get().group())) {
            index++;
        }
        return index;
    }

    /**
     * Replays the entries above a copy, or all entries if no copy is given, as store batches. The
     * batches may also have keys outside this span.
     */
    void replayAbove(Optional<KnownGroup.StoreCopy> copy, Consumer<StoreBatch> each)
            throws IOException {
        long lsn = copy.map(KnownGroup.StoreCopy::lsn).orElse(0L);
        for (int i = indexOf(copy); i < lineage.size(); i++) {
            KnownGroup group = lineage.get(i);
            LogReplay replay = new LogReplay(group.origin().withRange(KeyRange.ALL));
            OptionalLong split =
                    i + 1 < lineage.size() ? lineage.get(i + 1).splitLsn() : OptionalLong.empty();
            group.log().read(lsn, split.orElse(Long.MAX_VALUE), it -> replay(replay, it, each));
        }
    }

    private void replay(LogReplay replay, LogEntry entry, Consumer<StoreBatch> each) {
        if (entry.kind() != LogEntry.Kind.COMMAND || LogRange.isSplit(entry)) {
            return;
        }
        try {
            each.accept(replay.batchOf(entry, ANY_STATE));
        } catch (MalformedEncodingException e) {
            hasUndecodableEntry = true;
        }
    }
}
