package dev.stator.consumers.globaltables;

import dev.stator.consumers.globaltables.SendMemory.Reservation;
import dev.stator.consumers.streams.Cursor;
import dev.stator.consumers.streams.ShardReader;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.globaltables.RemoteCall.ApplyWrites;
import dev.stator.protocol.items.ItemChange;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.replication.Invariants;
import dev.stator.router.operations.globaltables.ShardEndRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the writes of one stream shard to one remote region. It keeps reading while batches are in
 * flight. Its cursor passes only writes that the remote region has acknowledged.
 *
 * <pre>
 * WAITING   a long poll of zero bytes waits for the next record; it holds no memory
 * READING   it reserves memory, and reads a page into it
 * PAUSED    after a page, so that writes accumulate; or after a failure, which drops all batches
 * IDLE      enough batches are in flight, or the shard has ended
 * CLOSED
 * </pre>
 */
final class ShardSender {
    private static final int BATCHES_MAX = 4;
    private static final int PAGE_BYTES_MIN = 16 << 10;
    private static final int PAGE_BYTES_MAX = 512 << 10;
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /**
     * The pause after an empty long poll, which returns at once while a shard's children are not
     * yet listed.
     */
    private static final long EMPTY_PAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long REMOTE_DOWN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long NOTHING_PENDING = Long.MAX_VALUE;

    interface Owner {
        SendMemory.Quota memory();

        /** Notes that a batch is sent, and returns the round that it carries. */
        long roundToSend();

        void advance(Cursor cursor);

        void passWatermark(String shardId, StreamWatermark watermark);

        /** Reports that the stream cannot supply all writes. */
        void skip();
    }

    /**
     * @param isInside whether a read has shown that the shard does not end at this position
     */
    record Position(long lsn, boolean isInside) {}

    private enum State {
        WAITING,
        READING,
        PAUSED,
        IDLE,
        CLOSED
    }

    private record LogEnd(StreamWatermark watermark, long lsn) {}

    private static final class Batch {
        private final List<VersionedItem> writes;
        private final long fromLsn;
        private final long toLsn;
        private final long sinceMillis;
        private final @Nullable Reservation reservation;
        private boolean isSent;
        private boolean isAcknowledged;

        Batch(
                long fromLsn,
                ShardReader.Page page,
                long sinceMillis,
                @Nullable Reservation reservation) {
            this.writes = page.writes();
            this.fromLsn = fromLsn;
            this.toLsn = page.toLsn();
            this.sinceMillis = sinceMillis;
            this.reservation = reservation;
            isAcknowledged = writes.isEmpty();
        }
    }

    private final ReplicatorContext context;
    private final RemoteReplica remote;
    private final Owner owner;
    private final String shardId;
    private final ShardReader reader;
    private final RetryBackoff backoff;
    private final Deque<Batch> batches = new ArrayDeque<>();

    /** The oldest and the newest watermark that the cursor has yet to pass. */
    private final Deque<LogEnd> ends = new ArrayDeque<>(2);

    private State state = State.IDLE;

    /** Rises with each change of state, so that the outcome of an abandoned step is ignored. */
    private long generation;

    /** The batches hold the writes between these two. */
    private long acknowledgedLsn;

    private long readLsn;
    private long endLsn;

    /** Doubles while pages are full, and is reset after a failure. */
    private int pageBytes = PAGE_BYTES_MIN;

    /** The bytes to reserve for the next read; zero for a long poll. */
    private int nextBytes;

    private long pendingSinceMillis = NOTHING_PENDING;
    private boolean hasBacklog;
    private boolean hasRead;
    private boolean isChecked;

    ShardSender(
            ReplicatorContext context,
            RemoteReplica remote,
            Owner owner,
            Cursor cursor,
            ShardReader reader) {
        this.context = context;
        this.remote = remote;
        this.owner = owner;
        this.shardId = cursor.shardId();
        this.reader = reader;
        backoff = new RetryBackoff(context.port);
        acknowledgedLsn = cursor.lowestLsn();
        readLsn = acknowledgedLsn;
    }

    void close() {
        enter(State.CLOSED);
        dropBatches();
    }

    long latencyMillis() {
        return pendingSinceMillis == NOTHING_PENDING
                ? 0
                : Math.max(0, context.port.wallMillis() - pendingSinceMillis);
    }

    long pendingRecords() {
        long lastLsn = Math.max(endLsn, readLsn == Cursor.END ? 0 : readLsn);
        return pendingSinceMillis == NOTHING_PENDING ? 0 : Math.max(1, lastLsn - acknowledgedLsn);
    }

    Optional<String> cause() {
        return backoff.lastingCause();
    }

    boolean hasEnded() {
        return acknowledgedLsn == Cursor.END;
    }

    boolean isChecked() {
        return isChecked;
    }

    Position position() {
        return new Position(readLsn, hasRead);
    }

    /**
     * Records the end that the partition's log had after a watermark. It counts only if this shard
     * was still open, since the writes before the watermark may otherwise be in its children.
     *
     * @param before the position before the end was asked for
     */
    void onLogEnd(StreamWatermark watermark, Position before, ShardEndRequest.Response end) {
        if (state == State.CLOSED || before.lsn() == Cursor.END) {
            isChecked = true;
            return;
        }
        if (end.lsn() < before.lsn()) {
            owner.skip(); // The log was restored from an older copy than the cursor.
            return;
        }
        isChecked = true;
        endLsn = end.lsn();
        if (!before.isInside() || end.openSinceLsn() > before.lsn()) {
            return;
        }
        if (ends.size() == 2) {
            ends.removeLast();
        }
        ends.add(new LogEnd(watermark, end.lsn()));
        passWatermarks();
        if (state == State.WAITING && readLsn < end.lsn()) {
            nextBytes = pageBytes; // Entries without a record do not end a long poll.
            enter(State.IDLE);
            read();
        }
    }

    void read() {
        int batchesMax = backoff.isFailing() ? 1 : BATCHES_MAX;
        if (state != State.IDLE || readLsn == Cursor.END || batches.size() >= batchesMax) {
            return;
        }
        if (nextBytes == 0) {
            read(enter(State.WAITING), new ShardReader.Read(readLsn, 1, hasRead, 0), null);
            return;
        }
        long expectedGeneration = enter(State.READING);
        ShardReader.Read read =
                new ShardReader.Read(readLsn, ApplyWrites.ITEMS_MAX, false, nextBytes);
        owner.memory()
                .reserve(nextBytes, reservation -> read(expectedGeneration, read, reservation));
    }

    private void read(
            long expectedGeneration, ShardReader.Read read, @Nullable Reservation reservation) {
        if (generation != expectedGeneration) {
            release(reservation);
            return;
        }
        reader.readWrites(
                read,
                page -> {
                    if (generation == expectedGeneration && page.trimmed() == 0) {
                        onPage(page, reservation);
                        return;
                    }
                    release(reservation);
                    if (generation == expectedGeneration) {
                        owner.skip();
                    }
                },
                error -> {
                    release(reservation);
                    if (generation == expectedGeneration) {
                        fail(error);
                    }
                });
    }

    private void onPage(ShardReader.Page page, @Nullable Reservation reservation) {
        checkFollows(page);
        long fromLsn = readLsn;
        boolean wasEmpty = hasRead && reservation == null && page.toLsn() == readLsn;
        hasRead = true;
        hasBacklog = page.withheldBytes() > 0 || page.changes().size() == ApplyWrites.ITEMS_MAX;
        if (reservation != null) {
            pageBytes = hasBacklog ? pageBytes * 2 : pageBytes - pageBytes / 8;
            pageBytes = Math.clamp(pageBytes, PAGE_BYTES_MIN, PAGE_BYTES_MAX);
        }
        boolean isActive = hasBacklog || !page.changes().isEmpty();
        nextBytes = isActive ? Math.max(pageBytes, page.withheldBytes()) : 0;
        readLsn = page.toLsn();
        long sinceMillis = context.port.wallMillis();
        if (!page.changes().isEmpty()) {
            sinceMillis =
                    Math.min(sinceMillis, page.changes().getFirst().timestampMicros() / 1_000);
        }
        batches.add(new Batch(fromLsn, page, sinceMillis, reservation));
        pause(hasBacklog ? 0 : wasEmpty ? EMPTY_PAGE_NANOS : LINGER_NANOS);
        if (reservation != null) {
            reservation.shrinkTo(batches.getLast().writes);
        }
        send();
    }

    private void checkFollows(ShardReader.Page page) {
        Invariants.check(page.toLsn() >= readLsn, "a read never goes back", readLsn, page.toLsn());
        long lastLsn = readLsn;
        for (ItemChange change : page.changes()) {
            Invariants.check(
                    change.lsn() > readLsn
                            && change.lsn() >= lastLsn
                            && change.lsn() <= page.toLsn(),
                    "the writes of a page lie within it, in order",
                    lastLsn,
                    change.lsn());
            lastLsn = change.lsn();
        }
    }

    /** Advances the cursor, and sends each batch that has no key of an earlier one. */
    private void send() {
        long beforeLsn = acknowledgedLsn;
        while (!batches.isEmpty() && batches.getFirst().isAcknowledged) {
            Batch batch = batches.remove();
            Invariants.check(
                    batch.fromLsn == acknowledgedLsn && (batch.isSent || batch.writes.isEmpty()),
                    "a cursor passes only writes that the region has acknowledged, without a gap",
                    acknowledgedLsn,
                    batch.fromLsn);
            acknowledgedLsn = batch.toLsn;
        }
        Invariants.check(
                acknowledgedLsn != Cursor.END || batches.isEmpty(),
                "a shard ends when no batch is in flight",
                beforeLsn,
                batches.size());
        if (acknowledgedLsn > beforeLsn) {
            owner.advance(Cursor.at(shardId, acknowledgedLsn));
            passWatermarks();
        }
        if (!batches.isEmpty()) {
            pendingSinceMillis = batches.getFirst().sinceMillis;
        } else if (hasBacklog) {
            pendingSinceMillis = Math.min(pendingSinceMillis, context.port.wallMillis());
        } else {
            pendingSinceMillis = NOTHING_PENDING;
            backoff.succeeded();
        }
        for (Batch batch : List.copyOf(batches)) {
            if (!batch.isSent
                    && !batch.isAcknowledged
                    && batches.contains(batch)
                    && !mustWait(batch)) {
                send(batch);
            }
        }
    }

    /**
     * A write that overtook an earlier one of its key would keep that one out of the remote stream.
     */
    private boolean mustWait(Batch batch) {
        Set<PlacementKey> earlier = new HashSet<>();
        batches.stream()
                .takeWhile(each -> each != batch)
                .filter(each -> !each.isAcknowledged)
                .forEach(each -> each.writes.forEach(write -> earlier.add(write.key())));
        return batch.writes.stream().anyMatch(write -> earlier.contains(write.key()));
    }

    private void send(Batch batch) {
        batch.isSent = true;
        remote.send(
                owner.roundToSend(),
                batch.writes,
                false,
                _ -> {
                    batch.isAcknowledged = true;
                    if (batches.peekFirst() == batch) {
                        backoff.succeeded();
                    }
                    answered(batch, this::send);
                    read();
                },
                error -> answered(batch, () -> fail(error)));
    }

    private void answered(Batch batch, Runnable unlessDropped) {
        if (batches.contains(batch)) {
            unlessDropped.run();
        }
        release(batch.reservation);
    }

    private void passWatermarks() {
        while (!ends.isEmpty() && ends.getFirst().lsn() <= acknowledgedLsn) {
            owner.passWatermark(shardId, ends.remove().watermark());
        }
    }

    private void fail(ApiError error) {
        readLsn = acknowledgedLsn;
        pageBytes = PAGE_BYTES_MIN;
        nextBytes = pageBytes;
        pendingSinceMillis = Math.min(pendingSinceMillis, context.port.wallMillis());
        boolean isSending = !batches.isEmpty();
        long expectedGeneration = enter(State.PAUSED);
        dropBatches();
        context.port.after(backoff.failed(error), () -> resume(expectedGeneration, isSending));
    }

    private void pause(long nanos) {
        long expectedGeneration = enter(State.PAUSED);
        context.port.after(nanos, () -> resume(expectedGeneration, false));
    }

    private void resume(long expectedGeneration, boolean needsRemote) {
        if (generation != expectedGeneration) {
            return;
        }
        if (needsRemote && !remote.isReady()) {
            context.port.after(REMOTE_DOWN_NANOS, () -> resume(expectedGeneration, true));
        } else {
            enter(State.IDLE);
            read();
        }
    }

    /** A batch that is in flight keeps its memory until it is answered. */
    private void dropBatches() {
        List<Batch> unsent = batches.stream().filter(batch -> !batch.isSent).toList();
        batches.clear();
        unsent.forEach(batch -> release(batch.reservation));
    }

    private long enter(State next) {
        state = next;
        return ++generation;
    }

    private static void release(@Nullable Reservation reservation) {
        if (reservation != null) {
            reservation.release();
        }
    }
}
