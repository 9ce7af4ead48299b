package dev.stator.server.config.memory;

import com.sun.management.OperatingSystemMXBean;
import dev.stator.replication.Limits;
import dev.stator.server.config.EnvironmentVariable;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The memory of a process, and what each of its parts may take.
 *
 * <p>The launcher gives the heap two fifths of the budget, unless the user has sized it. The
 * collector, the virtual machine, the buffers of sockets and the memtables take what they need for
 * such a heap. The block caches get the rest.
 *
 * <p>Every queue and cache in the heap has a share of it, in 64ths. The shares add up to three
 * quarters of the heap; the collector works in the rest. A share stops growing at a size beyond
 * which it would only make its queue late.
 *
 * @param totalBytes that the process may have resident
 * @param heapBytes the most that the heap grows to
 * @param nodes of the process, which divide the shares of a node among them
 * @param hasFunctions whether the process delivers records to functions
 * @param hasRemoteRegions whether the process replicates tables to other regions
 */
public record MemoryBudget(
        long totalBytes,
        long heapBytes,
        int nodes,
        boolean hasFunctions,
        boolean hasRemoteRegions) {
    private static final long MIB = 1L << 20;
    private static final int PARTS = 64;
    private static final int NODES_OF_A_CLUSTER = 3;

    /** As {@code bin/programs} has it. */
    static final int HEAP_PERCENT = 40;

    /** A budget that follows from the size of the heap leaves the rest of the machine alone. */
    private static final int MACHINE_PERCENT_MAX = 75;

    /** Compiled code, classes, stacks, libraries, and the buffers of logs and compactions. */
    private static final long RUNTIME_BYTES = 176 * MIB;

    /** The collector's tables take up to so many 64ths of the heap's size, beside the heap. */
    private static final int COLLECTOR_PARTS = 4;

    /** The allocator loses up to an eighth of a block cache between its blocks. */
    private static final int CACHE_USED_PARTS = 56;

    /** A memtable grows beyond its least size up to this part of the memory of its store. */
    private static final int MEMTABLE_DIVISOR = 10;

    private static final long BLOCK_CACHE_BYTES_MIN = 8 * MIB;

    public MemoryBudget(long totalBytes, long heapBytes, int nodes) {
        this(totalBytes, heapBytes, nodes, false, false);
    }

    public MemoryBudget withFunctions(boolean has) {
        return new MemoryBudget(totalBytes, heapBytes, nodes, has, hasRemoteRegions);
    }

    public MemoryBudget withRemoteRegions(boolean has) {
        return new MemoryBudget(totalBytes, heapBytes, nodes, hasFunctions, has);
    }

    /** The regions of one process divide the shares of a cluster among them. */
    private long clusterHeapBytes() {
        return heapBytes / Math.ceilDiv(nodes, NODES_OF_A_CLUSTER);
    }

    /**
     * The budget of this process.
     *
     * @throws IllegalArgumentException where {@code STATOR_MEMORY} is no budget
     */
    public static MemoryBudget ofProcess(int nodes) {
        long machineBytes =
                ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                        .getTotalMemorySize();
        String setting = System.getenv(EnvironmentVariable.STATOR_MEMORY.name());
        return of(setting, Runtime.getRuntime().maxMemory(), machineBytes, nodes);
    }

    /** Without a setting, the budget is the one of which the heap is the usual part. */
    static MemoryBudget of(@Nullable String setting, long heapBytes, long machineBytes, int nodes) {
        long totalBytes =
                setting == null || setting.isEmpty()
                        ? Math.min(
                                heapBytes / HEAP_PERCENT * 100,
                                machineBytes / 100 * MACHINE_PERCENT_MAX)
                        : MemorySetting.bytes(setting, machineBytes);
        return new MemoryBudget(totalBytes, heapBytes, nodes);
    }

    // ---- The heap of the process

    /** For the requests of clients that are not answered yet, and for their answers. */
    public long requestBytes() {
        return share(
                heapBytes, 12 - (hasFunctions ? 4 : 0) - (hasRemoteRegions ? 3 : 0), 512 * MIB);
    }

    /**
     * For the records and calls of triggers. It is taken from the share of requests. A process
     * without functions only looks at how far its mappings are behind, beside the shares.
     */
    public long triggerBytes() {
        return hasFunctions ? share(clusterHeapBytes(), 4, 256 * MIB) : 2 * MIB;
    }

    /** For the writes on their way to other regions. It is taken from the share of requests too. */
    public long replicationBytes() {
        return hasRemoteRegions ? share(clusterHeapBytes(), 3, 256 * MIB) : 2 * MIB;
    }

    /** For the messages that wait to be sent to other processes. */
    public long outgoingBytes() {
        return share(heapBytes, 3, 256 * MIB);
    }

    /** For what the archivist sorts and merges. One node of a cluster runs it. */
    public long archiverBytes() {
        return share(clusterHeapBytes(), 4, 64 * MIB);
    }

    /** For what the running restores have read and not yet written. */
    public long restoreBytes() {
        return share(clusterHeapBytes(), 2, 64 * MIB);
    }

    /**
     * Returns how many jobs of each kind run at once. An export holds about 10 MiB and an import up
     * to 17, beside the shares.
     */
    public int jobSlots() {
        return Math.clamp(clusterHeapBytes() / (96 * MIB), 2, 8);
    }

    /**
     * The size of the default archive of a process that keeps its data in memory. Like that data,
     * it lies beside the shares. When it is full, it takes a quarter of the heap with the spools.
     */
    public long archiveBytes() {
        return share(clusterHeapBytes(), 6, 4096 * MIB);
    }

    /** For the last day of the tables' metrics. It lies beside the shares. */
    public long tableHistoryBytes() {
        return share(clusterHeapBytes(), 1, 10 * MIB);
    }

    /** For the rounded vectors of searches. They lie beside the shares, and yield to all else. */
    public long vectorCacheBytes() {
        return clusterHeapBytes() / PARTS * 8;
    }

    // ---- The heap of each node

    /** For the log object that is being uploaded. */
    public long spoolBytes() {
        return share(heapBytes / nodes, 2, 16 * MIB);
    }

    /** For the files of the spool of a node that keeps its data in memory. */
    public long spoolFilesBytes() {
        return share(heapBytes / nodes, 3, 64 * MIB);
    }

    /** For what the scrub reads of the archive at a time. */
    public long scrubArchiveBytes() {
        return share(heapBytes / nodes, 1, 8 * MIB);
    }

    /** For the items that were lately written or read. */
    public long itemCacheBytes() {
        return share(heapBytes / nodes, 4, 64 * MIB);
    }

    /** For the messages of other processes that wait for the shards. */
    public long incomingBytes() {
        return share(heapBytes / nodes, 2, 64 * MIB);
    }

    /** For the messages of other processes that wait for MemDS and auto-admin. */
    public long controlIncomingBytes() {
        return share(heapBytes / nodes, 1, 64 * MIB);
    }

    /** For what was read from the store and waits for the shards. */
    public long readBytes() {
        return share(heapBytes / nodes, 2, 64 * MIB);
    }

    /** For the batches that wait for the store. */
    public long unwrittenBytes() {
        return share(entryHeapBytes(), 4, 128 * MIB);
    }

    /**
     * The store is flushed when the logs have grown by this much. They hold twice as much while it
     * is flushed.
     */
    public long unflushedBytes() {
        return share(entryHeapBytes(), 5, 96 * MIB);
    }

    /**
     * The store is also flushed when one log has grown by this much. A longer one would slow its
     * writers down during a snapshot, and might never be short enough for a checkpoint.
     */
    public long groupUnflushedBytes() {
        return replicationLimits(1).catchUpBytes() / 16 * 7;
    }

    /**
     * Of each segment of the WAL. A start replays a handful of them, and cannot cut the logs of log
     * replicas meanwhile.
     */
    public int walSegmentBytes() {
        return (int) share(clusterHeapBytes(), 2, 64 * MIB);
    }

    /** Bounds what a shard's logs keep for members that lag, and what waits for the WAL. */
    public Limits replicationLimits(int shards) {
        return Limits.DEFAULT.within(entryHeapBytes() / shards);
    }

    /**
     * The heap by which a node's log entries are bounded. The three nodes of one process each have
     * more than a third: they also use the shares of messages, which they do not send.
     */
    private long entryHeapBytes() {
        return nodes == 1 ? heapBytes : clusterHeapBytes() / 9 * 4;
    }

    private static long share(long ofBytes, int parts, long bytesMax) {
        return Math.min(ofBytes / PARTS * parts, bytesMax);
    }

    // ---- Beside the heap

    /**
     * Returns the size of each of the two memtables of a store. One holds all that lies between two
     * flushes, unless that leaves too little for the block cache.
     */
    public long memtableBytes() {
        long availableBytes = (totalBytes - bytesBesideStores()) / nodes / MEMTABLE_DIVISOR;
        return Math.clamp(availableBytes, unflushedBytes() * 2 / 3, unflushedBytes() / 4 * 5);
    }

    /** Of each store. */
    public long blockCacheBytes() {
        long restBytes = (totalBytes - bytesBesideCaches()) / PARTS * CACHE_USED_PARTS;
        return Math.max(restBytes / nodes, BLOCK_CACHE_BYTES_MIN);
    }

    private long bytesBesideCaches() {
        return bytesBesideStores() + nodes * 2L * memtableBytes();
    }

    /** Answers wait for their clients beside the heap, within the share of requests. */
    private long bytesBesideStores() {
        return heapBytes + heapBytes / PARTS * COLLECTOR_PARTS + RUNTIME_BYTES + requestBytes();
    }

    /** What the process takes where all shares are full. */
    public long neededBytes() {
        return bytesBesideCaches() + nodes * blockCacheBytes() / CACHE_USED_PARTS * PARTS;
    }

    /** Says so where the heap leaves too little of the budget for all else. */
    public Optional<String> shortfall() {
        return neededBytes() <= totalBytes + totalBytes / 10
                ? Optional.empty()
                : Optional.of(
                        ("with a heap of %d MiB the process may take %d MiB, and its memory budget"
                                        + " is %d MiB: lower -Xmx, or raise %s")
                                .formatted(
                                        heapBytes / MIB,
                                        neededBytes() / MIB,
                                        totalBytes / MIB,
                                        EnvironmentVariable.STATOR_MEMORY));
    }
}
