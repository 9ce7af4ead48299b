package dev.stator.server.roles.runtime;

import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.StorageShard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Reads a value from each replica of a shard, one slice per task of its loop. One task for 100,000
 * replicas could outlast the shard's leases. So the result is not a consistent snapshot.
 */
public final class ReplicaWalk<T> {
    static final int SLICE_GROUPS = 512;

    private final Executor loop;
    private final StorageShard shard;
    private final Function<List<GroupId>, List<T>> read;
    private final List<T> found = new ArrayList<>();
    private final CompletableFuture<List<T>> result = new CompletableFuture<>();
    private volatile GroupId next = new GroupId(0);

    /** Begins the walk. Any thread may do so. */
    ReplicaWalk(Executor loop, StorageShard shard, Function<List<GroupId>, List<T>> read) {
        this.loop = loop;
        this.shard = shard;
        this.read = read;
        loop.execute(this::step);
    }

    private void step() {
        List<GroupId> slice = shard.groupsFrom(next, SLICE_GROUPS + 1);
        found.addAll(read.apply(slice.subList(0, Math.min(slice.size(), SLICE_GROUPS))));
        if (slice.size() <= SLICE_GROUPS) {
            result.complete(found);
        } else if (!result.isCancelled()) {
            next = slice.getLast();
            loop.execute(this::step);
        }
    }

    CompletableFuture<List<T>> result() {
        return result;
    }

    /**
     * Waits for the result.
     *
     * @throws TimeoutException if the shard has read no slice for that long, which ends the walk
     */
    public List<T> await(long stalledMillisMax)
            throws InterruptedException, ExecutionException, TimeoutException {
        while (true) {
            GroupId before = next;
            try {
                return result.get(stalledMillisMax, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (next.equals(before)) {
                    result.cancel(false);
                    throw e;
                }
            }
        }
    }
}
