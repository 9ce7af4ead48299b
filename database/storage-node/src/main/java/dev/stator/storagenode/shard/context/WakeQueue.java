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
        private final AwakeReplicas.Sleeper replica;
        private boolean isQueued;
        private @Nullable Link before;
        private @Nullable Link after;

        /** The time of the replica's alarm. Any other alarm for it is ignored. */
        long alarmNanos;

        boolean hasAlarm;

        public Link(AwakeReplicas.Sleeper replica) {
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
    void add(AwakeReplicas.Sleeper replica) {
        Link link = replica.link();
        if (link.isQueued) {
            return;
        }
        link.isQueued = true;
        link.before = last;
        if (last == null) {
            first = link;
        } else {
            last.after = link;
        }
        last = link;
        size++;
    }

    void remove(AwakeReplicas.Sleeper replica) {
        Link link = replica.link();
        if (!link.isQueued) {
            return;
        }
        if (link.before == null) {
            first = link.after;
        } else {
            link.before.after = link.after;
        }
        if (link.after == null) {
            last = link.before;
        } else {
            link.after.before = link.before;
        }
        link.isQueued = false;
        link.before = null;
        link.after = null;
        size--;
    }

    AwakeReplicas.Sleeper removeFirst() {
        AwakeReplicas.Sleeper replica = Objects.requireNonNull(first).replica;
        remove(replica);
        return replica;
    }
}
