package dev.stator.core.node.report;

import dev.stator.core.format.StoreKey;
import dev.stator.core.format.StoredItem;
import dev.stator.core.node.replica.SplitPoints;
import dev.stator.core.partition.PartitionHost.Collector;
import dev.stator.core.store.StoreRange;
import dev.stator.core.wire.Contents;
import dev.stator.core.wire.MetadataMessage.ContentsCounted;
import dev.stator.core.wire.MetadataMessage.GroupContents;
import dev.stator.core.wire.SplitMessage.Finding;
import dev.stator.core.wire.SplitMessage.Verdict;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.PlacementKey;
import dev.stator.replication.GroupId;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
 * Counts what the groups hold that this shard leads, by reading them from end to end, one after the
 * other, at a pace that is always the same: a page at a time, and no more of them than fit into
 * {@link #PAGE_EVERY_NANOS} each. So a count costs nothing when a write is made, and its age
 * follows from how much there is: seconds for small tables, hours for terabytes (the service itself
 * counts every six hours; API reference, TableDescription). A group that has not changed is not
 * counted again. Every item that is read is checked, too. Where a group has more than a partition
 * is to have, the walk finds the key below which half of that lies.
 *
 * <p>Single owner; pure.
 */
final class Census {
    /** 2 MB a second at most: a small part of what a disk or a processor can do. */
    static final long PAGE_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    static final int PAGE_BYTES = 512 << 10;

    /** Groups that are looked at in search of the next one to count, each time. */
    static final int SEARCHED_MAX = 256;

    /** Groups that are too large, told at a time. */
    private static final int OVERSIZED_MAX = 16;

    private static final GroupId START = new GroupId(0);

    private final Scanner scanner;
    private final NavigableMap<GroupId, Counted> counted = new TreeMap<>();
    private final LongSupplier sizeBytesMax;
    private final NavigableMap<GroupId, PlacementKey> oversized = new TreeMap<>();
    private @Nullable Walk walk;
    private GroupId lastWalked = START;
    private GroupId lastTold = START;
    private GroupId lastOversized = START;
    private long nextPageNanos;

    Census(Scanner scanner, LongSupplier sizeBytesMax, long nowNanos) {
        this.sizeBytesMax = sizeBytesMax;
        this.scanner = scanner;
        this.nextPageNanos = nowNanos;
    }

    /** Reads the store. */
    interface Scanner {
        /** One of the two is called, on the owner's thread and not from within the call. */
        void scan(StoreRange range, Collector collector, Runnable done, Consumer<String> damaged);
    }

    /** A replica, as far as it can be counted. */
    interface Subject {
        GroupId id();

        /** Whether it leads, is up to date, and holds items of tables or indexes. */
        boolean countable();

        long ballotRound();

        /** Up to where the log is applied. */
        long appliedLsn();

        /** Where its items are in the store. */
        StoreRange items();

        /** Where the entries of its table's local secondary indexes are, by name. */
        SequencedMap<String, StoreRange> localIndexes();

        /** The store cannot read some of its rows. */
        void damaged(String detail);

        /** A value cannot be decoded. */
        void corrupt(byte[] key, String detail);
    }

    private record Counted(GroupContents contents, long upToLsn) {}

    /** One group being counted: its items, then the entries of each local index. */
    private final class Walk {
        private final Subject subject;
        private final long ballotRound;
        private final long fromLsn;
        private final ArrayDeque<Map.Entry<String, StoreRange>> ahead;
        private final SequencedMap<String, Contents> entries = new LinkedHashMap<>();
        private StoreRange rest;
        private Contents present = Contents.NONE;
        private @Nullable Contents items;
        private final Middle middle;
        private boolean reading;
        private boolean forgotten;

        Walk(Subject subject) {
            this.subject = subject;
            this.ballotRound = subject.ballotRound();
            this.fromLsn = subject.appliedLsn();
            this.ahead = new ArrayDeque<>(subject.localIndexes().entrySet());
            this.rest = subject.items();
            this.middle = new Middle(sizeBytesMax.getAsLong() / 2, !ahead.isEmpty());
        }

        boolean isOver() {
            return forgotten || !subject.countable() || subject.ballotRound() != ballotRound;
        }

        void readPage() {
            reading = true;
            Page page = new Page(items == null ? middle : null);
            scanner.scan(
                    rest,
                    page,
                    () -> read(page),
                    detail -> {
                        end();
                        subject.damaged(detail);
                    });
        }

        private void read(Page page) {
            reading = false;
            if (isOver()) {
                end();
                return;
            }
            if (page.corruptKey != null) {
                subject.corrupt(page.corruptKey, page.corruptDetail);
            }
            present = present.plus(page.contents);
            PlacementKey key = middle.key;
            if (items == null && key != null && present.sizeBytes() > sizeBytesMax.getAsLong()) {
                oversized.put(subject.id(), key);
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
                entries.put(ahead.removeFirst().getKey(), present);
            }
            Map.Entry<String, StoreRange> following = ahead.peekFirst();
            if (following != null) {
                rest = following.getValue();
                present = Contents.NONE;
                return;
            }
            GroupContents contents = new GroupContents(subject.id(), ballotRound, ofItems, entries);
            counted.put(subject.id(), new Counted(contents, fromLsn));
            if (ofItems.sizeBytes() <= sizeBytesMax.getAsLong()) {
                oversized.remove(subject.id());
            }
            end();
        }

        private void end() {
            reading = false;
            if (walk == this) {
                walk = null;
            }
        }
    }

    /** Finds the first place to split at behind so many bytes. Used by one thread at a time. */
    private static final class Middle {
        private final boolean keepsCollections;
        private long bytesLeft;
        private byte @Nullable [] before;
        private @Nullable PlacementKey key;

        Middle(long bytes, boolean keepsCollections) {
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

    /** Counts a page. Used by one thread at a time. */
    private static final class Page implements Collector {
        private static final byte[] NO_KEY = {};

        private Contents contents = Contents.NONE;
        private long bytes;
        private byte[] lastKey = NO_KEY;
        private byte @Nullable [] corruptKey;
        private String corruptDetail = "";
        private final @Nullable Middle middle;

        Page(@Nullable Middle middle) {
            this.middle = middle;
        }

        @Override
        public boolean collect(byte[] key, byte[] value) {
            try {
                int sizeBytes = StoredItem.parse(value).sizeBytes();
                contents = contents.plusOne(sizeBytes);
                if (middle != null) {
                    middle.pass(key, sizeBytes);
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

    /** Lets time pass: reads a page if one is due. */
    <R> void onTick(
            NavigableMap<GroupId, R> replicas, Function<R, Subject> subjectOf, long nowNanos) {
        Walk current = walk;
        if (nowNanos - nextPageNanos < 0 || (current != null && current.reading)) {
            return;
        }
        nextPageNanos = nowNanos + PAGE_EVERY_NANOS;
        if (current == null || current.isOver()) {
            current = next(replicas, subjectOf);
            walk = current;
        }
        if (current != null) {
            current.readPage();
        }
    }

    private <R> @Nullable Walk next(
            NavigableMap<GroupId, R> replicas, Function<R, Subject> subjectOf) {
        GroupId from = lastWalked;
        int left = SEARCHED_MAX;
        for (var part : List.of(replicas.tailMap(from, false), replicas.headMap(from, true))) {
            for (R replica : part.values()) {
                Subject subject = subjectOf.apply(replica);
                if (left-- == 0) {
                    return null;
                }
                lastWalked = subject.id();
                if (isDue(subject)) {
                    return new Walk(subject);
                }
            }
        }
        return null;
    }

    private boolean isDue(Subject subject) {
        if (!subject.countable()) {
            return false;
        }
        Counted before = counted.get(subject.id());
        return before == null
                || before.upToLsn() != subject.appliedLsn()
                || before.contents().ballotRound() != subject.ballotRound();
    }

    /** This node leads the group no more, or it was split: it is to be counted anew. */
    void forget(GroupId group) {
        counted.remove(group);
        oversized.remove(group);
        if (walk != null && walk.subject.id().equals(group)) {
            walk.forgotten = true;
        }
    }

    OptionalLong sizeBytes(GroupId group) {
        Counted last = counted.get(group);
        return last == null
                ? OptionalLong.empty()
                : OptionalLong.of(last.contents().items().sizeBytes());
    }

    /** The next of the groups that are to be split for their size. */
    List<Finding> oversized() {
        List<Finding> told =
                oversized.tailMap(lastOversized, false).entrySet().stream()
                        .limit(OVERSIZED_MAX)
                        .map(each ->
                                new Finding(
                                        each.getKey(),
                                        0,
                                        0,
                                        Verdict.SPLIT_FOR_SIZE,
                                        Optional.of(each.getValue())))
                        .toList();
        lastOversized = told.size() < OVERSIZED_MAX ? START : told.getLast().group();
        return told;
    }

    /** The next slice of what was counted. For every auto-admin. */
    ContentsCounted nextCounted() {
        int size = RouteReporter.sliceGroups(counted.size());
        List<GroupContents> slice = new ArrayList<>();
        for (Counted each : counted.tailMap(lastTold, false).values()) {
            if (slice.size() == size) {
                break;
            }
            slice.add(each.contents());
        }
        lastTold = slice.size() < size ? START : slice.getLast().group();
        return new ContentsCounted(slice);
    }
}
