package dev.stator.consumers.globaltables;

import dev.stator.consumers.streams.Cursor;
import dev.stator.consumers.streams.ShardReader;
import dev.stator.consumers.streams.StreamFollower;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.streams.StreamName;
import dev.stator.replication.Invariants;
import dev.stator.router.operations.context.FanOut;
import dev.stator.router.operations.globaltables.ShardEndRequest;
import dev.stator.router.operations.streams.StreamPositions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Sends the writes of this region to one remote region, by following the table's stream.
 *
 * <p>It sets {@linkplain StreamWatermark watermarks} to learn how far the remote region has come.
 * The cursors always cover all keys, each shard passes watermarks by itself, and a new shard begins
 * with the watermark that its parent has passed. So the earliest of their watermarks is exact,
 * whatever splits and rollovers happen.
 */
final class StreamSender implements StreamFollower.Sink, ShardSender.Owner {
    private static final long BUSY_WATERMARK_MILLIS = 1_000;

    private static final long WATERMARK_MILLIS_PER_SHARD = 5;

    private final LocalReplica replica;
    private final RemoteReplica remote;
    private final LongSupplier round;
    private final Runnable skipped;
    private final StreamName stream;
    private final StreamFollower follower;
    private final SendMemory.Quota memory;
    private final RetryBackoff listings;
    private final SortedMap<String, ShardSender> shards = new TreeMap<>();

    /** The shard of each partition that was opened last, by its group. */
    private final Map<Long, String> lastShardsByGroup = new TreeMap<>();

    /** The last watermark that each cursor has passed. */
    private final SortedMap<String, StreamWatermark> passedByShard = new TreeMap<>();

    private StreamWatermark passed = StreamWatermark.NONE;
    private StreamWatermark last = StreamWatermark.NONE;
    private long watermarkNanos;
    private boolean isWatermarkRequested = true;
    private boolean isSettingWatermark;
    private boolean hasSentSinceWatermark;
    private boolean isChecked;
    private boolean isClosed;

    /**
     * @param saved none to begin at the latest position
     * @param round supplies the round that the writes carry
     * @param skipped is run, and must close the sender, if the stream cannot give all writes
     */
    StreamSender(
            LocalReplica replica,
            RemoteReplica remote,
            List<Cursor> saved,
            LongSupplier round,
            Runnable skipped) {
        this.replica = replica;
        this.remote = remote;
        this.round = round;
        this.skipped = skipped;
        stream = replica.stream();
        follower = new StreamFollower(replica.source(), this, saved, true);
        memory = replica.context.streamMemory.openStream(remote.region);
        listings = new RetryBackoff(replica.context.port);
        watermarkNanos = replica.context.longAgoNanos();
        follower.start();
    }

    void close() {
        isClosed = true;
        follower.close();
        shards.values().forEach(ShardSender::close);
    }

    List<Cursor> cursors() {
        return follower.cursors();
    }

    /**
     * Returns whether all cursors have been found, and none is beyond the end of its log. From then
     * on each new write lies ahead of them, so a pass may begin.
     */
    boolean isChecked() {
        return isChecked;
    }

    /** Returns whether writes have recently been sent or are waiting. */
    boolean isBusy() {
        return hasSentSinceWatermark || passed.number() < last.number();
    }

    /** Returns the number of a watermark that will be set soon. */
    long requestWatermark() {
        isWatermarkRequested = true;
        return last.number() + 1;
    }

    /** Returns the last watermark that all cursors had passed at the last tick. */
    StreamWatermark passed() {
        return passed;
    }

    long latencyMillis() {
        return shards.values().stream().mapToLong(ShardSender::latencyMillis).max().orElse(0);
    }

    long pendingRecords() {
        return shards.values().stream().mapToLong(ShardSender::pendingRecords).sum();
    }

    Optional<String> cause() {
        return listings.lastingCause()
                .or(() -> shards.values().stream().flatMap(it -> it.cause().stream()).findFirst());
    }

    /**
     * @param isUrgent whether a verification or a change of replicas waits for the progress, even
     *     if the table is idle
     */
    void tick(boolean isUrgent) {
        passed =
                passedByShard.values().stream()
                        .reduce(StreamWatermark::earlier)
                        .orElse(StreamWatermark.NONE);
        long periodMillis =
                isUrgent || isBusy() ? BUSY_WATERMARK_MILLIS : remote.idleWatermarkMillis();
        long dueMillis =
                (isWatermarkRequested ? 0 : periodMillis)
                        + shards.size() * WATERMARK_MILLIS_PER_SHARD;
        if (!isSettingWatermark
                && !passedByShard.isEmpty()
                && replica.context.millisSince(watermarkNanos) >= dueMillis) {
            setWatermark();
        }
    }

    private void setWatermark() {
        StreamWatermark watermark =
                new StreamWatermark(
                        last.number() + 1,
                        replica.context.port.wallMillis(),
                        replica.saved.saves());
        last = watermark;
        watermarkNanos = replica.context.port.nowNanos();
        isSettingWatermark = true;
        isWatermarkRequested = false;
        hasSentSinceWatermark = false;
        List<String> ids = List.copyOf(shards.keySet());
        FanOut.run(
                ids.size(),
                (index, done) -> findEnd(ids.get(index), watermark, done),
                () -> {
                    isSettingWatermark = false;
                    isChecked |= shards.values().stream().allMatch(ShardSender::isChecked);
                });
    }

    private void findEnd(String shardId, StreamWatermark watermark, Runnable done) {
        ShardSender shard = shards.get(shardId);
        if (shard == null || isClosed) {
            done.run();
            return;
        }
        ShardSender.Position before = shard.position();
        replica.run(
                new ShardEndRequest(stream, StreamPositions.shardName(shardId).groupId()),
                response -> {
                    shard.onLogEnd(watermark, before, (ShardEndRequest.Response) response);
                    done.run();
                },
                _ -> done.run());
    }

    @Override
    public void open(Cursor cursor, ShardReader reader) {
        if (!isClosed) {
            checkMayOpen(cursor.shardId());
            ShardSender shard = new ShardSender(replica.context, remote, this, cursor, reader);
            shards.put(cursor.shardId(), shard);
            shard.read();
        }
    }

    private void checkMayOpen(String id) {
        String before = lastShardsByGroup.put(StreamPositions.shardName(id).groupId(), id);
        ShardSender parent = before == null ? null : shards.get(before);
        Invariants.check(
                parent == null || parent.hasEnded(),
                "a shard opens after its partition's last one has ended",
                String.valueOf(before),
                id);
    }

    @Override
    public void listed() {
        listings.succeeded();
        Set<String> ids = new TreeSet<>();
        cursors().forEach(cursor -> ids.add(cursor.shardId()));
        StreamWatermark ofParents =
                passedByShard.entrySet().stream()
                        .filter(each -> !ids.contains(each.getKey()))
                        .map(Map.Entry::getValue)
                        .reduce(StreamWatermark::earlier)
                        .orElse(StreamWatermark.NONE);
        passedByShard.keySet().retainAll(ids);
        shards.forEach((id, shard) ->
                Invariants.check(
                        ids.contains(id) || shard.hasEnded() || isClosed,
                        "a shard loses its cursor only after its end",
                        id,
                        shard.position()));
        shards.keySet().retainAll(ids);
        lastShardsByGroup.values().retainAll(ids);
        ids.forEach(id -> passedByShard.putIfAbsent(id, ofParents));
    }

    @Override
    public void lost(String shardId, long records) {
        skip();
    }

    @Override
    public void ended() {
        skip();
    }

    @Override
    public void failed(ApiError error) {
        listings.failed(error);
    }

    @Override
    public SendMemory.Quota memory() {
        return memory;
    }

    @Override
    public long roundToSend() {
        hasSentSinceWatermark = true;
        return round.getAsLong();
    }

    @Override
    public void advance(Cursor cursor) {
        follower.advance(cursor);
    }

    @Override
    public void passWatermark(String shardId, StreamWatermark watermark) {
        StreamWatermark before = passedByShard.getOrDefault(shardId, StreamWatermark.NONE);
        Invariants.check(
                before.number() <= watermark.number() && watermark.number() <= last.number(),
                "a cursor passes the watermarks in their order",
                before,
                watermark);
        passedByShard.replace(shardId, watermark);
    }

    @Override
    public void skip() {
        if (!isClosed) {
            skipped.run();
        }
    }
}
