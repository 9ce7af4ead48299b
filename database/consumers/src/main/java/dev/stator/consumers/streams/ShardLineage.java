package dev.stator.consumers.streams;

import dev.stator.api.shapes.StreamDescription.Shard;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.router.operations.streams.StreamPositions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The shards that DescribeStream lists, with their parents. The cursors alone show what has been
 * consumed: a shard has a cursor from the end of its parent until its children have theirs, so its
 * ancestors are done.
 */
final class ShardLineage {
    private final SortedMap<String, Shard> shards = new TreeMap<>();
    private final Set<String> parents = new TreeSet<>();
    private final SortedMap<Long, NavigableMap<String, Shard>> byGroup = new TreeMap<>();

    void add(Shard shard) {
        shards.put(shard.shardId(), shard);
        byGroup.computeIfAbsent(groupOf(shard.shardId()), _ -> new TreeMap<>())
                .put(shard.shardId(), shard);
        shard.parentShardId().ifPresent(parents::add);
    }

    int size() {
        return shards.size();
    }

    boolean isEmpty() {
        return shards.isEmpty();
    }

    boolean has(String shardId) {
        return shards.containsKey(shardId);
    }

    private boolean hasChildren(String shardId) {
        return parents.contains(shardId);
    }

    List<Cursor> leaves() {
        return shards.values().stream()
                .filter(shard -> !hasChildren(shard.shardId()))
                .map(ShardLineage::startOf)
                .toList();
    }

    Set<String> ancestorsOf(Set<String> shardIds) {
        Set<String> ancestors = new TreeSet<>();
        for (String shardId : shardIds) {
            Optional<String> parent = parentOf(shardId);
            while (parent.isPresent() && ancestors.add(parent.get())) {
                parent = parentOf(parent.get());
            }
        }
        return ancestors;
    }

    /**
     * Returns the starts of the unread shards whose parent is done. If the parent is not listed,
     * any shard that is not listed may be an ancestor.
     */
    List<Cursor> next(Map<String, Cursor> cursors) {
        Set<String> done = ancestorsOf(cursors.keySet());
        cursors.values().stream().filter(Cursor::isAtEnd).map(Cursor::shardId).forEach(done::add);
        boolean areUnlistedDone =
                cursors.keySet().stream().allMatch(id -> has(id) || done.contains(id));
        return shards.values().stream()
                .filter(shard ->
                        !cursors.containsKey(shard.shardId()) && !done.contains(shard.shardId()))
                .filter(shard ->
                        shard.parentShardId()
                                .map(id -> has(id) ? done.contains(id) : areUnlistedDone)
                                .orElse(true))
                .map(ShardLineage::startOf)
                .toList();
    }

    /** Returns the start of the next listed shard of the same partition. */
    Optional<Cursor> successorOf(String shardId) {
        return Optional.ofNullable(byGroup.get(groupOf(shardId)))
                .map(sequence -> sequence.higherEntry(shardId))
                .map(next -> startOf(next.getValue()));
    }

    /** Returns the end of the last unlisted shard of each partition that has no cursor. */
    List<Cursor> unlistedWithout(Set<String> shardIds) {
        Set<Long> known = new TreeSet<>();
        shardIds.forEach(id -> known.add(groupOf(id)));
        List<Cursor> ends = new ArrayList<>();
        byGroup.forEach((group, sequence) -> {
            Shard oldest = sequence.firstEntry().getValue();
            oldest.parentShardId()
                    .filter(id -> groupOf(id) == group && !known.contains(group))
                    .ifPresent(id ->
                            ends.add(
                                    new Cursor(
                                            id, List.of(Cursor.END), startOf(oldest).lowestLsn())));
        });
        return ends;
    }

    /** Returns how many entries of closed shards lie ahead. A shard of unknown length has one. */
    long entriesAfter(Map<String, Cursor> cursors) {
        Set<String> done = ancestorsOf(cursors.keySet());
        Map<String, Cursor> ahead = new TreeMap<>(cursors);
        shards.forEach((id, shard) -> ahead.putIfAbsent(id, startOf(shard)));
        long entries = 0;
        for (Cursor cursor : ahead.values()) {
            String id = cursor.shardId();
            long endLsn =
                    successorOf(id)
                            .map(Cursor::lowestLsn)
                            .or(() ->
                                    Optional.ofNullable(shards.get(id))
                                            .flatMap(Shard::endingSequenceNumber)
                                            .map(StreamPositions::ofNumber))
                            .orElse(0L);
            if (!done.contains(id) && endLsn > cursor.lowestLsn()) {
                entries += endLsn < StreamBounds.UNKNOWN_END ? endLsn - cursor.lowestLsn() : 1;
            }
        }
        return entries;
    }

    private static long groupOf(String shardId) {
        return StreamPositions.shardName(shardId).groupId();
    }

    Optional<String> parentOf(String shardId) {
        return Optional.ofNullable(shards.get(shardId)).flatMap(Shard::parentShardId);
    }

    private static Cursor startOf(Shard shard) {
        return Cursor.at(
                shard.shardId(), StreamPositions.ofNumber(shard.startingSequenceNumber()) - 1);
    }
}
