package dev.stator.storagenode.shard.report;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.messages.MetadataMessage.GroupContents;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.tables.Contents;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.shard.replica.SplitPoints;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the items of the groups that this shard leads. It scans one group after the other, one
 * page every {@link #PAGE_EVERY_NANOS}. So counting adds nothing to a write, and the age of a count
 * grows with the data: seconds for small tables, hours for terabytes. DynamoDB itself counts every
 * six hours (API reference, TableDescription).
 *
 * <p>An unchanged group is not counted again, and a changed one only after a rest that grows with
 * its size. The scan checks every item that it reads. In a group above the size limit it also finds
 * the key below which half of that limit lies.
 *
 * <p>Only the shard's thread uses this class.
 */
final class ItemCountScan {
    /** This allows 2 MB a second, a small part of what a disk or a processor can do. */
    static final long PAGE_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    static final int PAGE_BYTES = 512 << 10;

    /**
     * A group rests for a second for each so many bytes, so a small one is not read all the time.
     */
    static final int BYTES_OF_A_SECOND_OF_REST = 64 << 10;

    private static final long REST_SECONDS_MAX = 30;

    /** The most groups that one search for the next group to count examines. */
    static final int SEARCHED_MAX = 256;

    /** The most oversized groups in one report. */
    private static final int OVERSIZED_MAX = 16;

    private static final GroupId START = new GroupId(0);

    private final Scanner scanner;
    private final NavigableMap<GroupId, GroupCount> counted = new TreeMap<>();
    private final LongSupplier sizeBytesMax;
    private final NavigableMap<GroupId, PlacementKey> oversized = new TreeMap<>();
    private @Nullable GroupScan scan;
    private GroupId lastScanned = START;

    private GroupId lastOversized = START;
    private long nextPageNanos;

    ItemCountScan(Scanner scanner, LongSupplier sizeBytesMax, long nowNanos) {
        this.sizeBytesMax = sizeBytesMax;
        this.scanner = scanner;
        this.nextPageNanos = nowNanos;
    }

    /** Reads the store. */
    interface Scanner {
        /** Scans a range. One of the two completions is called later, on the shard's thread. */
        void scan(StoreRange range, Collector collector, Runnable done, Consumer<String> damaged);
    }

    /** A replica, as the scan sees it. */
    interface Countable {
        GroupId id();

        /**
         * Returns whether the replica leads, is up to date, and holds items of a table or index.
         */
        boolean countable();

        long ballotRound();

        /** Returns the last LSN that the store has applied, apart from the entries of the scrub. */
        long appliedLsn();

        /** Returns the range of the store that has the replica's items. */
        StoreRange items();

        /** Returns the store's range for each local secondary index, by name. */
        SequencedMap<String, StoreRange> localIndexes();

        /** Reports that the store cannot read some of the replica's rows. */
        void damaged(String detail);

        /** Reports a value that cannot be decoded. */
        void corrupt(byte[] key, String detail);
    }

    private record GroupCount(GroupContents contents, long upToLsn, long restsUntilNanos) {}

    /** The scan of one group: first its items, then the entries of each local index. */
    private final class GroupScan {
        private final Countable countable;
        private final long ballotRound;
        private final long fromLsn;
        private final ArrayDeque<Map.Entry<String, StoreRange>> indexesLeft;
        private final SequencedMap<String, Contents> entries = new LinkedHashMap<>();
        private StoreRange rest;
        private Contents present = Contents.NONE;
        private @Nullable Contents items;
        private final SplitPointFinder splitFinder;
        private boolean reading;
        private boolean isCancelled;

        GroupScan(Countable countable) {
            this.countable = countable;
            this.ballotRound = countable.ballotRound();
            this.fromLsn = countable.appliedLsn();
            this.indexesLeft = new ArrayDeque<>(countable.localIndexes().entrySet());
            this.rest = countable.items();
            this.splitFinder =
                    new SplitPointFinder(sizeBytesMax.getAsLong() / 2, !indexesLeft.isEmpty());
        }

        boolean isOver() {
            return isCancelled || !countable.countable() || countable.ballotRound() != ballotRound;
        }

        void readPage() {
            reading = true;
            CountPage page = new CountPage(items == null ? splitFinder : null);
            scanner.scan(
                    rest,
                    page,
                    () -> read(page),
                    detail -> {
                        end();
                        countable.damaged(detail);
                    });
        }

        private void read(CountPage page) {
            reading = false;
            if (isOver()) {
                end();
                return;
            }
            if (page.corruptKey != null) {
                countable.corrupt(page.corruptKey, page.corruptDetail);
            }
            present = present.plus(page.contents);
            PlacementKey key = splitFinder.key;
            if (items == null && key != null && present.sizeBytes() > sizeBytesMax.getAsLong()) {
                oversized.put(countable.id(), key);
            }
            if (page.full()) {
                rest = new StoreRange(StoreRange.after(page.lastKey), rest.to());
                return;
            }
            endPart();
        }

        private void endPart() {
            Contents ofItems = items;
            if (ofItems == null) {
                ofItems = present;
                items = present;
            } else {
                entries.put(indexesLeft.removeFirst().getKey(), present);
            }
            Map.Entry<String, StoreRange> following = indexesLeft.peekFirst();
            if (following != null) {
                rest = following.getValue();
                present = Contents.NONE;
                return;
            }
            GroupContents contents =
                    new GroupContents(countable.id(), ballotRound, ofItems, entries);
            long restSeconds =
                    Math.min(ofItems.sizeBytes() / BYTES_OF_A_SECOND_OF_REST, REST_SECONDS_MAX);
            counted.put(
                    countable.id(),
                    new GroupCount(
                            contents,
                            fromLsn,
                            nextPageNanos + TimeUnit.SECONDS.toNanos(restSeconds)));
            if (ofItems.sizeBytes() <= sizeBytesMax.getAsLong()) {
                oversized.remove(countable.id());
            }
            end();
        }

        private void end() {
            reading = false;
            if (scan == this) {
                scan = null;
            }
        }
    }

    /**
     * Finds the first possible split point after a number of bytes. One thread at a time uses it.
     */
    private static final class SplitPointFinder {
        private final boolean keepsCollections;
        private long bytesLeft;
        private byte @Nullable [] before;
        private @Nullable PlacementKey key;

        SplitPointFinder(long bytes, boolean keepsCollections) {
            this.bytesLeft = bytes;
            this.keepsCollections = keepsCollections;
        }

        void pass(byte[] storeKey, int sizeBytes) {
            if (key == null && bytesLeft <= 0 && before != null) {
                key =
                        SplitPoints.between(
                                        StoreKey.placementKey(before),
                                        StoreKey.placementKey(storeKey),
                                        keepsCollections)
                                .orElse(null);
            }
            before = storeKey;
            bytesLeft -= sizeBytes;
        }
    }

    /** Counts one page. One thread at a time uses it. */
    private static final class CountPage implements Collector {
        private static final byte[] NO_KEY = {};

        private Contents contents = Contents.NONE;
        private long bytes;
        private byte[] lastKey = NO_KEY;
        private byte @Nullable [] corruptKey;
        private String corruptDetail = "";
        private final @Nullable SplitPointFinder splitFinder;

        CountPage(@Nullable SplitPointFinder splitFinder) {
            this.splitFinder = splitFinder;
        }

        @Override
        public boolean collect(byte[] key, byte[] value) {
            try {
                int sizeBytes = StoredItem.parse(value).sizeBytes();
                contents = contents.plusOne(sizeBytes);
                if (splitFinder != null) {
                    splitFinder.pass(key, sizeBytes);
                }
            } catch (MalformedEncodingException e) {
                contents = contents.plusOne(value.length);
                corruptKey = key;
                corruptDetail = String.valueOf(e.getMessage());
            }
            bytes += key.length + value.length;
            lastKey = key;
            return !full();
        }

        boolean full() {
            return bytes >= PAGE_BYTES;
        }
    }

    /** Reads the next page if it is due. */
    <R> void onTick(
            NavigableMap<GroupId, R> replicas, Function<R, Countable> subjectOf, long nowNanos) {
        GroupScan current = scan;
        if (nowNanos - nextPageNanos < 0 || (current != null && current.reading)) {
            return;
        }
        nextPageNanos = nowNanos + PAGE_EVERY_NANOS;
        if (current == null || current.isOver()) {
            current = next(replicas, subjectOf);
            scan = current;
        }
        if (current != null) {
            current.readPage();
        }
    }

    private <R> @Nullable GroupScan next(
            NavigableMap<GroupId, R> replicas, Function<R, Countable> subjectOf) {
        GroupId from = lastScanned;
        int left = SEARCHED_MAX;
        for (var part : List.of(replicas.tailMap(from, false), replicas.headMap(from, true))) {
            for (R replica : part.values()) {
                Countable countable = subjectOf.apply(replica);
                if (left-- == 0) {
                    return null;
                }
                lastScanned = countable.id();
                if (isDue(countable)) {
                    return new GroupScan(countable);
                }
            }
        }
        return null;
    }

    private boolean isDue(Countable countable) {
        if (!countable.countable()) {
            return false;
        }
        GroupCount before = counted.get(countable.id());
        return before == null
                || (before.upToLsn() != countable.appliedLsn()
                        && nextPageNanos - before.restsUntilNanos() > 0)
                || before.contents().ballotRound() != countable.ballotRound();
    }

    /** Discards the count of a group that was split or that this node has stopped leading. */
    void forget(GroupId group) {
        counted.remove(group);
        oversized.remove(group);
        if (scan != null && scan.countable.id().equals(group)) {
            scan.isCancelled = true;
        }
    }

    Optional<GroupContents> contents(GroupId group) {
        return Optional.ofNullable(counted.get(group)).map(GroupCount::contents);
    }

    OptionalLong sizeBytes(GroupId group) {
        GroupCount last = counted.get(group);
        return last == null
                ? OptionalLong.empty()
                : OptionalLong.of(last.contents().items().sizeBytes());
    }

    /** Returns the next few groups that are large enough to be split. */
    List<SplitFinding> oversized() {
        List<SplitFinding> findings =
                oversized.tailMap(lastOversized, false).entrySet().stream()
                        .limit(OVERSIZED_MAX)
                        .map(each ->
                                new SplitFinding(
                                        each.getKey(),
                                        0,
                                        0,
                                        SplitVerdict.SPLIT_FOR_SIZE,
                                        Optional.of(each.getValue())))
                        .toList();
        lastOversized = findings.size() < OVERSIZED_MAX ? START : findings.getLast().group();
        return findings;
    }
}
