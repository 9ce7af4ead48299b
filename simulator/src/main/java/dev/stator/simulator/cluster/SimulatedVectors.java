package dev.stator.simulator.cluster;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.store.StoreRange;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.storageengine.store.SharedVectorCache;
import dev.stator.storagenode.vector.VectorBlock;
import dev.stator.storagenode.vector.VectorCache;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/** The vector cache of a shard and the size of its searches' pages, as the seed chooses them. */
final class SimulatedVectors implements VectorCache {
    private static final long PAGE_NANOS_MAX = 60_000_000;
    private static final List<Integer> CAPACITY_BYTES = List.of(0, 4 << 10, 32 << 10, 1 << 20);

    private final Simulation simulation;
    private final PlantedBug bug;
    private final SplittableRandom random;
    private final VectorCache cache;

    SimulatedVectors(
            Simulation simulation,
            PlantedBug bug,
            LongSupplier clockNanos,
            SplittableRandom random) {
        this.simulation = simulation;
        this.bug = bug;
        this.random = random;
        this.cache =
                SharedVectorCache.deterministic(
                        CAPACITY_BYTES.get(random.nextInt(CAPACITY_BYTES.size())), clockNanos);
    }

    /** Shortens some pages, since no simulated index fills one. */
    Message paged(Message.PartitionCall call, PartitionRequest.Range search) {
        var bounds =
                new PartitionRequest.PageBounds(1 + random.nextInt(10), search.bounds().maxBytes());
        return random.nextBoolean()
                ? call
                : new Message.PartitionCall(
                        call.callId(),
                        call.group(),
                        search.of(search.range(), bounds),
                        call.tenant());
    }

    /** Some pages take so long that writes are committed while their blocks are built. */
    long pageNanos() {
        return random.nextInt(3) == 0 ? random.nextLong(PAGE_NANOS_MAX) : 0;
    }

    @Override
    public List<VectorBlock> find(
            Object owner, StoreRange range, PartitionRequest.PageBounds page) {
        List<VectorBlock> found = cache.find(owner, range, page);
        if (!found.isEmpty()) {
            simulation.happened(RareEvent.CACHED_VECTORS_SEARCHED);
        }
        return found;
    }

    @Override
    public long availableBytes() {
        return cache.availableBytes();
    }

    @Override
    public void keep(Object owner, VectorBlock block) {
        cache.keep(owner, block);
    }

    @Override
    public void drop(Object owner, StoreRange range) {
        if (bug != PlantedBug.KEEP_STALE_VECTORS) {
            cache.drop(owner, range);
        }
    }
}
