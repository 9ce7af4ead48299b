package dev.stator.core.consumer;

import dev.stator.core.operations.api.StreamDescription.Shard;
import dev.stator.core.operations.streams.StreamPositions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The shards that DescribeStream lists. Cursors stand for all that has been consumed: a shard has
 * one from the end of its parent until its children have theirs, so its ancestors are done.
 */
final class Lineage {
    private final SortedMap<String, Shard> shards = new TreeMap<>();
    private final Set<String> parents = new TreeSet<>();

    void add(Shard shard) {
        shards.put(shard.shardId(), shard);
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

    boolean hasChildren(String shardId) {
        return parents.contains(shardId);
    }

    List<Cursor> leaves() {
        return shards.values().stream()
                .filter(shard -> !hasChildren(shard.shardId()))
                .map(Lineage::startOf)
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

    /** Returns the starts of the unread shards whose parent is done, or is not listed. */
    List<Cursor> next(Map<String, Cursor> cursors) {
        Set<String> done = ancestorsOf(cursors.keySet());
        cursors.values().stream().filter(Cursor::isAtEnd).map(Cursor::shardId).forEach(done::add);
        return shards.values().stream()
                .filter(shard ->
                        !cursors.containsKey(shard.shardId()) && !done.contains(shard.shardId()))
                .filter(shard ->
                        shard.parentShardId().map(id -> done.contains(id) || !has(id)).orElse(true))
                .map(Lineage::startOf)
                .toList();
    }

    /** Returns where the oldest listed shard of each partition starts, by the partition's group. */
    Map<Long, Long> oldestLsns() {
        Map<Long, Long> lsns = new TreeMap<>();
        shards.forEach((id, shard) ->
                lsns.putIfAbsent(
                        StreamPositions.shardName(id).groupId(), startOf(shard).lowestLsn()));
        return lsns;
    }

    private Optional<String> parentOf(String shardId) {
        return Optional.ofNullable(shards.get(shardId)).flatMap(Shard::parentShardId);
    }

    private static Cursor startOf(Shard shard) {
        return Cursor.at(
                shard.shardId(), StreamPositions.ofNumber(shard.startingSequenceNumber()) - 1);
    }
}
