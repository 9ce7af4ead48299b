package dev.stator.server.roles.runtime;

import dev.stator.protocol.admission.ClientCalls;
import dev.stator.protocol.admission.ClientCalls.Arrival;
import dev.stator.protocol.messages.Envelope;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Brings the calls of clients from any thread to a shard's {@link ClientCalls}, and runs them from
 * there. Except for {@link #offer} and the counters, the shard's loop owns it.
 */
final class ShardCalls implements EventLoop.CallSource {
    private final Queue<Arrival> inbox = new ConcurrentLinkedQueue<>();

    /** The memory of the calls in the inbox and in the queue. */
    private final AtomicLong bytes = new AtomicLong();

    private final long bytesMax;
    private final ClientCalls queue;
    private final Consumer<Envelope> shard;
    private volatile long refused;
    private long queuedNanos;

    /**
     * @param bytesMax bounds all waiting calls. The queue refuses earlier, and by account, so that
     *     the inbox has capacity for all accounts while the loop runs
     */
    ShardCalls(long bytesMax, Consumer<Envelope> shard, Consumer<Envelope> sender) {
        this.bytesMax = bytesMax;
        this.queue = new ClientCalls(bytesMax / 4 * 3, sender);
        this.shard = shard;
    }

    /**
     * Queues a call, or returns false if the bound is reached. The last accepted call may exceed
     * the bound.
     */
    boolean offer(Arrival arrival) {
        if (arrival.memoryBytes() > 0) {
            if (bytes.get() >= bytesMax) {
                return false;
            }
            bytes.addAndGet(arrival.memoryBytes());
        }
        inbox.add(arrival);
        return true;
    }

    @Override
    public boolean hasWork() {
        return queue.hasWork() || !inbox.isEmpty();
    }

    @Override
    public void run() {
        long heldBytes = queue.waitingBytes();
        for (Arrival arrival = inbox.poll(); arrival != null; arrival = inbox.poll()) {
            heldBytes += arrival.memoryBytes();
            queue.add(arrival);
        }
        long nowNanos = System.nanoTime();
        Envelope call = queue.next(nowNanos);
        if (heldBytes != queue.waitingBytes()) {
            bytes.addAndGet(queue.waitingBytes() - heldBytes);
        }
        if (call == null) {
            refused = queue.refused();
            return;
        }
        queuedNanos = Math.max(0, queue.lastWaitNanos());
        shard.accept(call);
        queuedNanos = 0;
        if (queue.measures()) {
            queue.took(System.nanoTime() - nowNanos);
        }
    }

    /** Returns how long the call that is being begun has waited; zero during any other event. */
    long queuedNanos() {
        return queuedNanos;
    }

    /** See {@link ClientCalls#onSend}. */
    void onSend(Envelope envelope) {
        queue.onSend(envelope);
    }

    void onTick() {
        queue.onTick(System.nanoTime());
    }

    long bytes() {
        return bytes.get();
    }

    /** See {@link ClientCalls#refused}. */
    long refused() {
        return refused;
    }
}
