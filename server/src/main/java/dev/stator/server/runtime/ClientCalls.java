package dev.stator.server.runtime;

import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.Message;
import dev.stator.core.wire.Message.PartitionCall;
import dev.stator.core.wire.PartitionResponse;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Decides what becomes of the calls of clients that have waited for a shard. Owned by its loop.
 *
 * <p>A call is refused for overload where it has waited longer than {@link #WAIT_NANOS_MAX} in a
 * standing queue: one whose calls have all waited that long, for {@link #STANDING_NANOS}. The queue
 * that a pause leaves is worked off sooner, and nothing of it is refused.
 *
 * <p>A call that has spent half of its time waiting is not begun either. It would likely end after
 * its deadline, with an outcome that the client cannot know. Its router retries if there is time.
 */
final class ClientCalls {
    /** Above what routers aim at: they refuse whole requests, a node only parts of a batch. */
    static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    static final long STANDING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A queue stands until a call has waited less than this. */
    private static final long DRAINED_NANOS = WAIT_NANOS_MAX / 2;

    private static final PartitionResponse OVERLOADED = new PartitionResponse.Overloaded();
    private static final PartitionResponse TOO_LATE =
            new PartitionResponse.Unavailable("the call waited too long for the node");

    private final Consumer<Envelope> shard;
    private final Consumer<Envelope> sender;
    private boolean isLong;
    private long longSinceNanos;
    private long takenAtNanos;
    private volatile long refused;

    ClientCalls(Consumer<Envelope> shard, Consumer<Envelope> sender) {
        this.shard = shard;
        this.sender = sender;
    }

    /** Gives the call to the shard with the time that it has left, or answers it. */
    void take(Envelope envelope, PartitionCall call, long arrivedNanos, long nowNanos) {
        long waitedNanos = nowNanos - arrivedNanos;
        long waitedMillis = TimeUnit.NANOSECONDS.toMillis(waitedNanos);
        if (isStanding(waitedNanos, nowNanos) && waitedNanos > WAIT_NANOS_MAX) {
            refuse(envelope, call, OVERLOADED);
        } else if (waitedMillis * 2 > call.timeLeftMillis()) {
            refuse(envelope, call, TOO_LATE);
        } else if (waitedMillis == 0) {
            shard.accept(envelope);
        } else {
            PartitionCall later = call.withTimeLeft(call.timeLeftMillis() - (int) waitedMillis);
            shard.accept(new Envelope(envelope.from(), envelope.to(), later));
        }
    }

    private boolean isStanding(long waitedNanos, long nowNanos) {
        // A call that arrived after the queue was last seen tells of another queue.
        if (waitedNanos < DRAINED_NANOS || nowNanos - waitedNanos - takenAtNanos > 0) {
            isLong = false;
        }
        takenAtNanos = nowNanos;
        if (!isLong && waitedNanos > WAIT_NANOS_MAX) {
            isLong = true;
            longSinceNanos = nowNanos;
        }
        return isLong && nowNanos - longSinceNanos >= STANDING_NANOS;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the loop writes it.
    private void refuse(Envelope envelope, PartitionCall call, PartitionResponse answer) {
        refused++;
        sender.accept(
                new Envelope(
                        envelope.to(),
                        envelope.from(),
                        new Message.PartitionAnswer(call.callId(), answer)));
    }

    /** Returns how many calls were refused or dropped for their waiting time; by any thread. */
    long refused() {
        return refused;
    }
}
