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
 * Sends the writes of this region to one peer, by following the table's stream.
 *
 * <p>It sets {@linkplain Mark marks} to learn how far the peer has come. The cursors always cover
 * all keys, each shard passes marks by itself, and a new shard begins with the mark that its parent
 * has passed. So the earliest of their marks is exact, whatever splits and rollovers happen.
 */
final class Sender implements StreamFollower.Sink, ShardSender.Owner {
    private static final long BUSY_MARK_MILLIS = 1_000;

    private static final long MARK_MILLIS_PER_SHARD = 5;

    private final LocalReplica replica;
    private final PeerWatch peer;
    private final LongSupplier round;
    private final Runnable skipped;
    private final StreamName stream;
    private final StreamFollower follower;
    private final SendMemory.Account memory;
    private final Retries listings;
    private final SortedMap<String, ShardSender> shards = new TreeMap<>();

    /** The shard of each partition that was opened last, by its group. */
    private final Map<Long, String> lastShardsByGroup = new TreeMap<>();

    /** The last mark that each cursor has passed. */
    private final SortedMap<String, Mark> passedByShard = new TreeMap<>();

    private Mark passed = Mark.NONE;
    private Mark last = Mark.NONE;
    private long markedNanos;
    private boolean isMarkWanted = true;
    private boolean isMarking;
    private boolean hasSentSinceMark;
    private boolean isChecked;
    private boolean isClosed;

    /**
     * @param saved none to begin at the latest position
     * @param round tells the round that the writes carry
     * @param skipped is run, and must close the sender, if the stream cannot give all writes
     */
    Sender(
            LocalReplica replica,
            PeerWatch peer,
            List<Cursor> saved,
            LongSupplier round,
            Runnable skipped) {
        this.replica = replica;
        this.peer = peer;
        this.round = round;
        this.skipped = skipped;
        stream = replica.stream();
        follower = new StreamFollower(replica.source(), this, saved, true);
        memory = replica.context.streamMemory.openStream(peer.region);
        listings = new Retries(replica.context.port);
        markedNanos = replica.context.longAgoNanos();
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

    /** Returns whether writes have lately been sent or are waiting. */
    boolean isBusy() {
        return hasSentSinceMark || passed.number() < last.number();
    }

    /** Returns the number of a mark that will be set soon. */
    long wantMark() {
        isMarkWanted = true;
        return last.number() + 1;
    }

    /** Returns the last mark that all cursors had passed at the last tick. */
    Mark passed() {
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
     * @param isUrgent whether somebody waits for the progress, even if the table is idle
     */
    void tick(boolean isUrgent) {
        passed = passedByShard.values().stream().reduce(Mark::earlier).orElse(Mark.NONE);
        long periodMillis = isUrgent || isBusy() ? BUSY_MARK_MILLIS : peer.idleMarkMillis();
        long dueMillis = (isMarkWanted ? 0 : periodMillis) + shards.size() * MARK_MILLIS_PER_SHARD;
        if (!isMarking
                && !passedByShard.isEmpty()
                && replica.context.millisSince(markedNanos) >= dueMillis) {
            mark();
        }
    }

    private void mark() {
        Mark mark =
                new Mark(
                        last.number() + 1,
                        replica.context.port.wallMillis(),
                        replica.saved.saves());
        last = mark;
        markedNanos = replica.context.port.nowNanos();
        isMarking = true;
        isMarkWanted = false;
        hasSentSinceMark = false;
        List<String> ids = List.copyOf(shards.keySet());
        FanOut.run(
                ids.size(),
                (index, done) -> findEnd(ids.get(index), mark, done),
                () -> {
                    isMarking = false;
                    isChecked |= shards.values().stream().allMatch(ShardSender::isChecked);
                });
    }

    private void findEnd(String shardId, Mark mark, Runnable done) {
        ShardSender shard = shards.get(shardId);
        if (shard == null || isClosed) {
            done.run();
            return;
        }
        ShardSender.Position before = shard.position();
        replica.run(
                new ShardEndRequest(stream, StreamPositions.shardName(shardId).groupId()),
                response -> {
                    shard.takeEnd(mark, before, (ShardEndRequest.Response) response);
                    done.run();
                },
                _ -> done.run());
    }

    @Override
    public void open(Cursor cursor, ShardReader reader) {
        if (!isClosed) {
            checkMayOpen(cursor.shardId());
            ShardSender shard = new ShardSender(replica.context, peer, this, cursor, reader);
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
        Mark ofParents =
                passedByShard.entrySet().stream()
                        .filter(each -> !ids.contains(each.getKey()))
                        .map(Map.Entry::getValue)
                        .reduce(Mark::earlier)
                        .orElse(Mark.NONE);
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
    public SendMemory.Account memory() {
        return memory;
    }

    @Override
    public long roundToSend() {
        hasSentSinceMark = true;
        return round.getAsLong();
    }

    @Override
    public void advance(Cursor cursor) {
        follower.advance(cursor);
    }

    @Override
    public void pass(String shardId, Mark mark) {
        Mark before = passedByShard.getOrDefault(shardId, Mark.NONE);
        Invariants.check(
                before.number() <= mark.number() && mark.number() <= last.number(),
                "a cursor passes the marks in their order",
                before,
                mark);
        passedByShard.replace(shardId, mark);
    }

    @Override
    public void skip() {
        if (!isClosed) {
            skipped.run();
        }
    }
}
