package dev.stator.server.network.rpc;

import dev.stator.replication.GroupId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.Arrays;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Queues the messages for one node, so that a large message delays neither heartbeats nor other
 * groups. There are three queues: urgent messages, short ones that fit one frame, and long ones,
 * which are sent part by part between the others.
 *
 * <p>The invariant is that the messages of one group keep their order. A short message joins the
 * long queue while its group has a message there. A long message waits until all earlier short
 * messages are sent.
 *
 * <p>Any thread may add messages, but those of one group must come from one thread. A single thread
 * removes them.
 */
final class Outbox {
    /**
     * The separate limit for urgent messages. If bulk traffic could crowd out heartbeats, all
     * groups between two nodes would lose their leases.
     */
    static final int URGENT_BYTES_MAX = 1 << 20;

    /** The bytes of short messages after which one write buffer is full. */
    private static final int BATCH_BYTES = 64 << 10;

    private final SendBudget budget;
    private final Queue<byte[]> urgentMessages = new ConcurrentLinkedQueue<>();
    private final AtomicLong urgentBytes = new AtomicLong();

    private final ShortMessages shortMessages = new ShortMessages();
    private final Queue<LongMessage> longMessages = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();

    /**
     * The number of short messages ever added. It is incremented first, so it covers every queued
     * message.
     */
    private final AtomicLong shortAdded = new AtomicLong();

    /** The number of each group's messages in the long queue, including the one being sent. */
    private final Map<GroupId, Integer> groupsInLong = new ConcurrentHashMap<>();

    // Owned by the thread that removes messages.
    private long shortRemoved;
    private @Nullable LongMessage sending;
    private int sendingOffset;

    /**
     * A message in the long queue.
     *
     * @param group the group whose order it keeps
     * @param shortBefore how many short messages were added before it
     */
    @SuppressWarnings("ArrayRecordComponent") // Moved, never compared.
    private record LongMessage(byte[] content, @Nullable GroupId group, long shortBefore) {}

    Outbox(SendBudget budget) {
        this.budget = budget;
    }

    /**
     * Queues a copy of the first bytes of an array.
     *
     * @return false if a limit rejects the message
     */
    boolean add(byte[] content, int length, SendOrder order) {
        boolean fitsFrame = length <= RpcFrames.CONTENT_BYTES_MAX;
        if (order instanceof SendOrder.Urgent && fitsFrame) {
            boolean isAccepted = reserveUrgent(length);
            if (isAccepted) {
                urgentMessages.add(Arrays.copyOf(content, length));
            }
            return isAccepted;
        }
        if (length > RpcFrames.MESSAGE_BYTES_MAX || !budget.tryAcquire(length, bytes.get())) {
            return false;
        }
        bytes.addAndGet(length);
        GroupId group = order instanceof SendOrder.InGroup(GroupId of) ? of : null;
        if (fitsFrame && (group == null || !holdsBack(group))) {
            shortAdded.incrementAndGet();
            shortMessages.add(content, length);
        } else {
            if (group != null) {
                groupsInLong.merge(group, 1, Integer::sum);
            }
            longMessages.add(
                    new LongMessage(Arrays.copyOf(content, length), group, shortAdded.get()));
        }
        return true;
    }

    /** Whether a short message of the group would have to wait for a long one. */
    boolean holdsBack(GroupId group) {
        return groupsInLong.containsKey(group);
    }

    private boolean reserveUrgent(int length) {
        if (urgentBytes.addAndGet(length) <= URGENT_BYTES_MAX) {
            return true;
        }
        releaseUrgent(length);
        return false;
    }

    private void releaseUrgent(int length) {
        urgentBytes.addAndGet(-length);
    }

    private void release(int length) {
        bytes.addAndGet(-length);
        budget.release(length);
    }

    long queuedBytes() {
        return bytes.get() + urgentBytes.get();
    }

    /**
     * Returns a buffer with urgent and short messages and one part of a long message, or null if
     * there is nothing to send.
     */
    @Nullable ByteBuf nextBatch(ByteBufAllocator allocator) {
        ByteBuf batch = allocator.buffer();
        takeUrgent(batch);
        shortRemoved += shortMessages.moveTo(batch, BATCH_BYTES, this::release);
        LongMessage current = sending == null ? nextLong() : sending;
        if (current != null) {
            takePart(current, batch);
        }
        if (batch.isReadable()) {
            return batch;
        }
        batch.release();
        return null;
    }

    private void takeUrgent(ByteBuf batch) {
        for (byte[] content = urgentMessages.peek();
                content != null && batch.readableBytes() < BATCH_BYTES;
                content = urgentMessages.peek()) {
            RpcFrames.append(batch, RpcFrames.WHOLE, content);
            urgentMessages.remove();
            releaseUrgent(content.length);
        }
    }

    private @Nullable LongMessage nextLong() {
        LongMessage next = longMessages.peek();
        if (next == null || next.shortBefore > shortRemoved) {
            return null;
        }
        return longMessages.poll();
    }

    private void takePart(LongMessage current, ByteBuf batch) {
        byte[] content = current.content;
        int length = Math.min(content.length - sendingOffset, RpcFrames.CONTENT_BYTES_MAX);
        boolean last = sendingOffset + length == content.length;
        RpcFrames.append(
                batch, last ? RpcFrames.LAST_PART : RpcFrames.PART, content, sendingOffset, length);
        release(length);
        sending = last ? null : current;
        sendingOffset = last ? 0 : sendingOffset + length;
        if (last) {
            onLongRemoved(current);
        }
    }

    private void onLongRemoved(LongMessage message) {
        if (message.group != null) {
            groupsInLong.computeIfPresent(
                    message.group, (_, count) -> count == 1 ? null : Integer.valueOf(count - 1));
        }
    }

    /** Drops all queued messages, and returns their number. */
    int clear() {
        int dropped = 0;
        LongMessage current = sending == null ? longMessages.poll() : sending;
        while (current != null) {
            release(current.content.length - sendingOffset);
            sendingOffset = 0;
            onLongRemoved(current);
            dropped++;
            current = longMessages.poll();
        }
        sending = null;
        int shortOnes = shortMessages.clear(this::release);
        shortRemoved += shortOnes;
        return dropped + shortOnes + clearUrgent();
    }

    private int clearUrgent() {
        int dropped = 0;
        for (byte[] content = urgentMessages.poll();
                content != null;
                content = urgentMessages.poll()) {
            releaseUrgent(content.length);
            dropped++;
        }
        return dropped;
    }
}
