package dev.stator.archive.compaction;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.Partition;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** A table as its groups' logs make it, with every change that it ever had. */
final class ModelTable {
    /** The log of a group, from the entry above its first LSN on. */
    static final class Group {
        final GroupId id;
        final long firstLsn;
        final List<ArchiveRecord> log = new ArrayList<>();
        final NavigableMap<Long, KeyRange> rangeFrom = new TreeMap<>();

        /** The last LSN that each node has spooled or left out. */
        final long[] spooled = new long[TestArchive.NODES];

        long closedMicros;
        long maxMicros;

        Group(GroupId id, long firstLsn, KeyRange range) {
            this.id = id;
            this.firstLsn = firstLsn;
            rangeFrom.put(firstLsn, range);
            Arrays.fill(spooled, firstLsn);
        }

        long lsn() {
            return firstLsn + log.size();
        }

        KeyRange range() {
            return rangeFrom.lastEntry().getValue();
        }

        KeyRange rangeAt(long lsn) {
            return Objects.requireNonNull(rangeFrom.floorEntry(lsn)).getValue();
        }
    }

    private record Change(long lsn, ItemVersion version) {}

    final TableId id;
    final List<Group> groups = new ArrayList<>();
    final List<PlacementKey> keys = new ArrayList<>();
    private final NavigableMap<PlacementKey, List<Change>> changes = new TreeMap<>();
    private final Random random;

    ModelTable(TableId id, Random random) {
        this.id = id;
        this.random = random;
        // Long keys of one collection are cut short in the manifest.
        String collection = random.nextBoolean() ? "c".repeat(80) : "c";
        for (int i = 4 + random.nextInt(40); i > 0; i--) {
            AttributeValue name = new AttributeValue.S("k" + i);
            keys.add(
                    random.nextInt(3) == 0
                            ? PlacementKey.of(new AttributeValue.S(collection), name)
                            : PlacementKey.of(name));
        }
    }

    List<Partition> partitions() {
        return groups.stream().map(group -> new Partition(group.id, group.range())).toList();
    }

    Group groupOf(PlacementKey key) {
        return groups.stream()
                .filter(group -> group.range().contains(key))
                .findFirst()
                .orElseThrow();
    }

    /** Changes a key. Like a transaction, it may have any timestamp that is not closed yet. */
    void write(long nowMicros) {
        PlacementKey key = keys.get(random.nextInt(keys.size()));
        Group group = groupOf(key);
        List<Change> ofKey = changes.computeIfAbsent(key, _ -> new ArrayList<>());
        long micros =
                Math.max(
                        nowMicros
                                - (random.nextInt(4) == 0
                                        ? random.nextLong(3 * TestArchive.SECOND)
                                        : 0),
                        group.closedMicros + 1);
        micros =
                Math.max(
                        micros,
                        ofKey.isEmpty() ? 0 : ofKey.getLast().version().timestampMicros() + 1);
        byte[] item = new byte[1 + random.nextInt(100)];
        random.nextBytes(item);
        ItemVersion version =
                new ItemVersion(key, micros, random.nextInt(3) == 0 ? null : Bytes.wrap(item));
        ItemVersion overwritten = new ItemVersion(key, micros, Bytes.wrap(new byte[] {1}));
        List<ItemVersion> versions =
                random.nextInt(20) == 0 ? List.of(overwritten, version) : List.of(version);
        group.log.add(new ArchiveRecord.Entry(group.id, id, group.lsn() + 1, versions));
        group.maxMicros = Math.max(group.maxMicros, micros);
        ofKey.add(new Change(group.lsn(), version));
    }

    void placeholder(Group group) {
        group.log.add(new ArchiveRecord.Entry(group.id, id, group.lsn() + 1, List.of()));
    }

    void split(GroupId childId) {
        PlacementKey at = keys.get(random.nextInt(keys.size()));
        Group parent = groupOf(at);
        KeyRange range = parent.range();
        if (!at.equals(range.from())) {
            Group child = new Group(childId, parent.lsn() + 1, new KeyRange(at, range.to()));
            parent.log.add(
                    new ArchiveRecord.Split(parent.id, id, child.firstLsn, childId, child.range()));
            parent.rangeFrom.put(parent.lsn(), new KeyRange(range.from(), at));
            child.closedMicros = parent.closedMicros;
            child.maxMicros = parent.maxMicros;
            groups.add(child);
        }
    }

    ArchiveRecord.Watermark watermark(Group group, long closedMicros) {
        group.closedMicros = Math.max(group.closedMicros, closedMicros);
        return new ArchiveRecord.Watermark(
                group.id, id, group.lsn(), group.range(), closedMicros, 0);
    }

    /** Returns the pages and the end of a full copy. */
    List<ArchiveRecord> fullCopy(Group group, long copyId) {
        List<ItemVersion> items = List.copyOf(versions(group.range(), _ -> true).values());
        List<ArchiveRecord> records = new ArrayList<>();
        for (int from = 0; from < items.size(); from += 3) {
            List<ItemVersion> page = items.subList(from, Math.min(items.size(), from + 3));
            records.add(
                    new ArchiveRecord.FullCopyPage(
                            group.id, id, group.lsn(), copyId, records.size(), page));
        }
        records.add(
                new ArchiveRecord.FullCopyEnd(
                        group.id,
                        id,
                        group.lsn(),
                        copyId,
                        records.size(),
                        group.range(),
                        group.maxMicros));
        return records;
    }

    SortedMap<PlacementKey, Bytes> at(KeyRange range, long micros) {
        return items(versions(range, change -> change.version().timestampMicros() <= micros));
    }

    SortedMap<PlacementKey, Bytes> atLsn(KeyRange range, long lsn) {
        return items(versions(range, change -> change.lsn() <= lsn));
    }

    private SortedMap<PlacementKey, ItemVersion> versions(
            KeyRange range, Predicate<Change> counts) {
        SortedMap<PlacementKey, ItemVersion> versions = new TreeMap<>();
        changes.forEach((key, ofKey) ->
                ofKey.reversed().stream()
                        .filter(counts)
                        .findFirst()
                        .map(Change::version)
                        .filter(version -> version.item() != null && range.contains(key))
                        .ifPresent(version -> versions.put(key, version)));
        return versions;
    }

    private static SortedMap<PlacementKey, Bytes> items(Map<PlacementKey, ItemVersion> versions) {
        SortedMap<PlacementKey, Bytes> items = new TreeMap<>();
        versions.forEach((key, version) -> items.put(key, Objects.requireNonNull(version.item())));
        return items;
    }
}
