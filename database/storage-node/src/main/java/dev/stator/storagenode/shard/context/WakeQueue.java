package dev.stator.storagenode.shard.context;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A queue of replicas in the order in which they were woken, each at most once. Each replica
 * carries its own link, because every message wakes one, and a hash table of thousands would miss
 * the processor's cache.
 */
public final class WakeQueue {
    /** The place of one replica, in one queue. */
    public static final class Link {
        private final TickScheduler.Tickable replica;
        private boolean isQueued;
        private @Nullable Link previous;
        private @Nullable Link next;

        /** The time of the replica's timer. Any other timer for it is ignored. */
        long timerNanos;

        boolean hasTimer;

        public Link(TickScheduler.Tickable replica) {
            this.replica = replica;
        }
    }

    private @Nullable Link first;
    private @Nullable Link last;
    private int size;

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** Appends a replica, unless it is queued already. */
    void add(TickScheduler.Tickable replica) {
        Link link = replica.link();
        if (link.isQueued) {
            return;
        }
        link.isQueued = true;
        link.previous = last;
        if (last == null) {
            first = link;
        } else {
            last.next = link;
        }
        last = link;
        size++;
    }

    void remove(TickScheduler.Tickable replica) {
        Link link = replica.link();
        if (!link.isQueued) {
            return;
        }
        if (link.previous == null) {
            first = link.next;
        } else {
            link.previous.next = link.next;
        }
        if (link.next == null) {
            last = link.previous;
        } else {
            link.next.previous = link.previous;
        }
        link.isQueued = false;
        link.previous = null;
        link.next = null;
        size--;
    }

    TickScheduler.Tickable removeFirst() {
        TickScheduler.Tickable replica = Objects.requireNonNull(first).replica;
        remove(replica);
        return replica;
    }
}
