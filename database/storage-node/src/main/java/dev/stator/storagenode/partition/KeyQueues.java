package dev.stator.storagenode.partition;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest.OnItem;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Indeterminate;
import dev.stator.protocol.items.PartitionResponse.Served;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.replication.Invariants;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link KeyQueue} for each key with a write in flight, and answers the callers that wait.
 *
 * <p>A caller waits either for its item to be read, or for a commit. Answers leave in the order of
 * the log. A change is answered when it is committed. A write that changes nothing, such as one
 * whose condition fails, is answered when the image on which it was evaluated is committed.
 *
 * <p>Every waiting caller is answered exactly once, at the latest when the leadership is lost.
 */
final class KeyQueues {
    private static final Indeterminate INDETERMINATE = new Indeterminate();

    private final PartitionHost host;
    private final CollectionSizes collections;
    private final SequencedMap<PlacementKey, KeyQueue> keys = new LinkedHashMap<>();

    /** Writes that wait for an item, and answers that depend on a pending write. */
    private int waitingCount;

    KeyQueues(PartitionHost host, CollectionSizes collections) {
        this.host = host;
        this.collections = collections;
    }

    boolean isEmpty() {
        return keys.isEmpty();
    }

    /** Returns null if nothing is in flight for the key. */
    @Nullable KeyQueue find(PlacementKey key) {
        return keys.get(key);
    }

    /** Returns whether no more writes may wait in this queue or, for null, in a new one. */
    boolean isFull(@Nullable KeyQueue queue) {
        return waitingCount >= PartitionLimits.WAITING_WRITES_MAX
                || (queue != null
                        && queue.waitingCount() >= PartitionLimits.WAITING_WRITES_PER_KEY_MAX);
    }

    KeyQueue open(PlacementKey key) {
        KeyQueue opened = new KeyQueue(key);
        keys.put(key, opened);
        return opened;
    }

    /** Lets a write wait until its item is read. */
    void await(KeyQueue queue, Caller caller, OnItem<?> request) {
        waitingCount++;
        queue.await(caller, request);
    }

    /** Removes and returns the write that has waited longest, or null if none waits. */
    KeyQueue.@Nullable WaitingWrite nextWaiting(KeyQueue queue) {
        KeyQueue.WaitingWrite next = queue.nextWaiting();
        if (next != null) {
            waitingCount--;
        }
        return next;
    }

    /** Removes the queue of a key that has no more writes in flight. */
    void close(KeyQueue queue) {
        keys.remove(queue.key());
        CollectionSizes.ItemCollection collection = queue.collection();
        if (collection != null) {
            collections.leave(collection);
        }
    }

    /** Refuses the writes that wait for an item which cannot be read. */
    void refuse(KeyQueue queue, PartitionResponse refusal) {
        if (!queue.abandoned()) {
            answerWaiting(queue, refusal);
            close(queue);
        }
    }

    /** Answers a write that changes nothing, as soon as what it has seen is committed. */
    void answerUnchanged(KeyQueue queue, Caller caller, Served unchanged) {
        CollectionSizes.ItemCollection collection = queue.collection();
        Served answer =
                collection != null && unchanged instanceof Written written
                        ? written.inCollectionOf(collection.bytes())
                        : unchanged;
        PendingWrite basis = collection == null ? queue.newest() : collection.newest();
        if (basis == null || basis.committed()) {
            host.answer(caller, answer);
        } else if (waitingCount >= PartitionLimits.WAITING_WRITES_MAX) {
            host.answer(caller, Refusals.TOO_MANY_WAITING);
        } else {
            waitingCount++;
            basis.addDependent(caller, answer);
            host.onLockWait(caller);
        }
    }

    /** Answers a committed write, and the writes that depend on it. */
    void committed(PendingWrite write) {
        answer(write);
        if (write.queue().newest() == write) {
            close(write.queue());
        }
    }

    private void answer(PendingWrite write) {
        List<PendingWrite.Answer> dependents = write.dependents();
        waitingCount -= dependents.size();
        answer(write.answer());
        for (int i = 0; i < dependents.size(); i++) {
            answer(dependents.get(i));
        }
        write.commit();
    }

    private void answer(PendingWrite.Answer answer) {
        host.answer(answer.caller(), answer.response());
    }

    /**
     * Answers all callers, because the leadership is lost.
     *
     * @param lost the proposed writes, whose outcome is unknown; the others have had no effect
     */
    void abandon(List<PendingWrite> lost) {
        List<KeyQueue> queues = new ArrayList<>(keys.values());
        keys.clear();
        collections.abandon();
        for (PendingWrite write : lost) {
            List<PendingWrite.Answer> dependents = write.dependents();
            waitingCount -= dependents.size();
            host.answer(write.answer().caller(), INDETERMINATE);
            for (PendingWrite.Answer dependent : dependents) {
                host.answer(dependent.caller(), Refusals.LEADERSHIP_LOST);
            }
        }

        for (KeyQueue queue : queues) {
            queue.abandon();
            answerWaiting(queue, Refusals.LEADERSHIP_LOST);
        }
        Invariants.check(waitingCount == 0, "a waiting caller was forgotten", waitingCount, 0);
    }

    private void answerWaiting(KeyQueue queue, PartitionResponse response) {
        KeyQueue.WaitingWrite next = nextWaiting(queue);
        while (next != null) {
            host.answer(next.caller(), response);
            next = nextWaiting(queue);
        }
    }
}
