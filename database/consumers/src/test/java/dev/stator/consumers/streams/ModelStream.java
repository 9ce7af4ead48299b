package dev.stator.consumers.streams;

import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.ListStreamsResponse;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.api.shapes.StreamDescription;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.StreamViewType;
import dev.stator.protocol.items.ItemChange;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.protocol.streams.StreamName;
import dev.stator.protocol.streams.StreamShardName;
import dev.stator.router.operations.globaltables.ShardEndRequest;
import dev.stator.router.operations.streams.GetRecordsRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import dev.stator.router.operations.streams.StreamPositions;
import dev.stator.router.operations.streams.TestIterators;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The logs and shards of a table in memory. New shards are listed only when the test says so. */
public final class ModelStream {
    public static final StreamName NAME = new StreamName("global", "2026-01-01T00:00:00.000");
    private static final long OPEN = Long.MAX_VALUE;

    private final List<Log> logs = new ArrayList<>();
    private final List<Shard> shards = new ArrayList<>();
    private final Set<String> expired = new TreeSet<>();
    private int listed;

    /** The logs have their own copies, so that a write from a pass is not among these. */
    private final Set<VersionedItem> given = Collections.newSetFromMap(new IdentityHashMap<>());

    private static final class Log {
        final NavigableMap<Long, ItemChange> writes = new TreeMap<>();
        KeyRange range = KeyRange.ALL;
        long lsn = 1;
        long trimmedLsn;
    }

    private record Shard(StreamShardName name, Optional<String> parent, long since, long until) {
        String id() {
            return StreamPositions.shardId(name);
        }
    }

    public ModelStream(int partitions) {
        for (KeyRange range : KeyRange.splitEvenly(partitions)) {
            logs.add(new Log());
            logs.getLast().range = range;
            open(logs.size() - 1, Optional.empty());
        }
        list();
    }

    public ModelStream copy() {
        ModelStream copy = new ModelStream(0);
        for (Log log : logs) {
            Log other = new Log();
            other.writes.putAll(log.writes);
            other.range = log.range;
            other.lsn = log.lsn;
            other.trimmedLsn = log.trimmedLsn;
            copy.logs.add(other);
        }
        copy.shards.addAll(shards);
        copy.list();
        return copy;
    }

    public int partitionOf(PlacementKey key) {
        return logs.indexOf(
                logs.stream().filter(log -> log.range.contains(key)).findFirst().orElseThrow());
    }

    public KeyRange rangeOf(PlacementKey key) {
        return logs.get(partitionOf(key)).range;
    }

    public void log(VersionedItem write, boolean isLocal, long wallMillis) {
        Log log = logs.get(partitionOf(write.key()));
        log.lsn++;
        if (isLocal) {
            VersionedItem copy =
                    new VersionedItem(write.key(), write.version(), write.item(), write.round());
            log.writes.put(log.lsn, ItemChange.ofWrite(log.lsn, wallMillis * 1_000, copy));
        }
    }

    public long lastLsnOf(PlacementKey key) {
        return logs.get(partitionOf(key)).lsn;
    }

    /** Returns whether this very object was read from the stream. */
    public boolean hasGiven(VersionedItem write) {
        return given.contains(write);
    }

    public void trim() {
        logs.forEach(log -> log.trimmedLsn = log.lsn);
    }

    /** Ends the open shard of the key's partition, and splits that at the key if asked to. */
    public void endShard(PlacementKey key, boolean splits) {
        int group = partitionOf(key);
        Log log = logs.get(group);
        Shard old = openShard(group);
        shards.set(shards.indexOf(old), new Shard(old.name, old.parent, old.since, ++log.lsn));
        open(group, Optional.of(old.id()));
        if (splits && !key.equals(log.range.from())) {
            Log child = new Log();
            child.lsn = log.lsn;
            child.range = new KeyRange(key, log.range.to());
            log.range = new KeyRange(log.range.from(), key);
            logs.add(child);
            open(logs.size() - 1, Optional.of(old.id()));
        }
    }

    /** The shards that have ended leave the stream, and their successors are listed. */
    public void expireEndedShards() {
        shards.stream()
                .filter(shard -> shard.until != OPEN)
                .forEach(shard -> expired.add(shard.id()));
        list();
    }

    public void list() {
        listed = shards.size();
    }

    private void open(int group, Optional<String> parent) {
        StreamShardName name = new StreamShardName(shards.size() + 1, group + 1);
        shards.add(new Shard(name, parent, logs.get(group).lsn, OPEN));
    }

    private Shard openShard(int group) {
        return shards.stream()
                .filter(shard -> shard.name.groupId() == group + 1 && shard.until == OPEN)
                .findFirst()
                .orElseThrow();
    }

    private Shard find(StreamShardName name) {
        return shards.stream()
                .filter(shard -> shard.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new ApiException(new ApiError.ResourceNotFound("no shard")));
    }

    private Log logOf(Shard shard) {
        return logs.get((int) shard.name.groupId() - 1);
    }

    private boolean isKnownToHaveEnded(Shard shard) {
        return shards.subList(0, listed).stream()
                .anyMatch(child -> child.parent.equals(Optional.of(shard.id())));
    }

    public DescribeStreamResponse describe() {
        List<StreamDescription.Shard> all = new ArrayList<>();
        for (Shard shard : shards.subList(0, listed)) {
            if (expired.contains(shard.id())) {
                continue;
            }
            String first = "1%020d".formatted(shard.since + 1);
            all.add(new StreamDescription.Shard(shard.id(), shard.parent, first, Optional.empty()));
        }
        return new DescribeStreamResponse(
                new StreamDescription(
                        new ListStreamsResponse.Stream("arn", NAME.tableName(), NAME.label()),
                        new StreamDescription.Settings(
                                StreamDescription.Status.ENABLED, StreamViewType.KEYS_ONLY, 0),
                        List.of(),
                        all,
                        Optional.empty()));
    }

    public GetShardIteratorResponse iterator(GetShardIteratorRequest request) {
        Shard shard = find(StreamPositions.shardName(request.shardId()));
        long endLsn = isKnownToHaveEnded(shard) ? shard.until : shard.until - 1;
        long lsn =
                request.shardIteratorType() == ShardIteratorType.LATEST
                        ? Math.min(endLsn, logOf(shard).lsn)
                        : shard.since;
        return new GetShardIteratorResponse(TestIterators.at(NAME, shard.name, lsn));
    }

    public ShardEndRequest.Response end(ShardEndRequest request) {
        if (request.groupId() > logs.size()) {
            throw new ApiException(new ApiError.ResourceNotFound("no partition"));
        }
        Shard open = openShard((int) request.groupId() - 1);
        return new ShardEndRequest.Response(logOf(open).lsn, open.since);
    }

    /** Returns whether a read that may wait would. */
    public boolean isQuiet(GetRecordsRequest request) {
        Shard shard = find(TestIterators.shardOf(request.shardIterator()));
        long after = StreamPositions.ofIterator(request.shardIterator());
        return shard.until == OPEN && logOf(shard).writes.higherKey(after) == null;
    }

    public GetRecordsResponse read(GetRecordsRequest request) {
        Shard shard = find(TestIterators.shardOf(request.shardIterator()));
        Log log = logOf(shard);
        long after = StreamPositions.ofIterator(request.shardIterator());
        if (after < Math.min(log.trimmedLsn, shard.until)) {
            if (!TestIterators.skipsTrimmed(request.shardIterator())) {
                throw new ApiException(new ApiError.TrimmedDataAccess("trimmed"));
            }
            after = log.trimmedLsn;
        }
        long to = isKnownToHaveEnded(shard) ? shard.until : shard.until - 1;
        to = Math.max(after, Math.min(to, log.lsn));
        List<ItemChange> page = new ArrayList<>();
        int bytes = 0;
        int withheld = 0;
        for (ItemChange change : log.writes.subMap(after, false, to, true).values()) {
            int size = change.write().orElseThrow().sizeBytes();
            bytes += size;
            if (bytes > request.bytesMax() || page.size() == request.limit()) {
                withheld = bytes > request.bytesMax() ? size : 0;
                to = change.lsn() - 1;
                break;
            }
            page.add(change);
            given.add(change.write().orElseThrow());
        }
        Optional<String> next =
                to >= shard.until
                        ? Optional.empty()
                        : Optional.of(TestIterators.at(NAME, shard.name, to));
        return new GetRecordsResponse(List.of(), next, withheld, page);
    }
}
