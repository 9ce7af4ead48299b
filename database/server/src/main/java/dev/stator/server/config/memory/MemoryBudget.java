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
 * <p>Queues and caches have shares of the heap, in 64ths, except for a few that are noted below.
 * The shares add up to three quarters of the heap; the collector works in the rest. A share stops
 * growing at a size beyond which it would only add latency to its queue.
 *
 * @param totalBytes the limit of the process's resident memory
 * @param heapBytes the maximum heap size
 * @param nodes the number of nodes in the process, which divide the per-node shares among them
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

    /** The heap's share of the budget. It must match {@code bin/programs}. */
    static final int HEAP_PERCENT = 40;

    /** Caps a budget that is derived from the heap size, so that the machine keeps some memory. */
    private static final int MACHINE_PERCENT_MAX = 75;

    /**
     * The memory for compiled code, classes, stacks, libraries, and the buffers of logs and
     * compactions.
     */
    private static final long RUNTIME_BYTES = 176 * MIB;

    /**
     * The garbage collector's tables take up to this many 64ths of the heap's size, off the heap.
     */
    private static final int COLLECTOR_PARTS = 4;

    /**
     * The usable 64ths of a block cache's memory. The allocator loses up to an eighth to
     * fragmentation.
     */
    private static final int CACHE_USED_PARTS = 56;

    /** A memtable grows beyond its minimum size up to its store's memory divided by this number. */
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

    /** Returns the heap of one cluster. The regions of one process divide the heap equally. */
    private long clusterHeapBytes() {
        return heapBytes / Math.ceilDiv(nodes, NODES_OF_A_CLUSTER);
    }

    /**
     * Returns the budget of this process.
     *
     * @throws IllegalArgumentException if {@code STATOR_MEMORY} is invalid
     */
    public static MemoryBudget ofProcess(int nodes) {
        long machineBytes =
                ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                        .getTotalMemorySize();
        String setting = System.getenv(EnvironmentVariable.STATOR_MEMORY.name());
        return of(setting, Runtime.getRuntime().maxMemory(), machineBytes, nodes);
    }

    /**
     * Computes a budget. Without a setting, it is derived from the heap size and {@link
     * #HEAP_PERCENT}.
     */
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

    /** Returns the share for client requests in flight, and for their responses. */
    public long requestBytes() {
        return share(
                heapBytes, 12 - (hasFunctions ? 4 : 0) - (hasRemoteRegions ? 3 : 0), 512 * MIB);
    }

    /**
     * Returns the share for the records and calls of triggers, which is taken from that of
     * requests. A process without functions only measures the lag of its mappings, and gets a small
     * amount outside the shares.
     */
    public long triggerBytes() {
        return hasFunctions ? share(clusterHeapBytes(), 4, 256 * MIB) : 2 * MIB;
    }

    /**
     * Returns the share for writes in flight to remote regions, which is also taken from that of
     * requests.
     */
    public long replicationBytes() {
        return hasRemoteRegions ? share(clusterHeapBytes(), 3, 256 * MIB) : 2 * MIB;
    }

    /** Returns the share for messages that wait to be sent to other processes. */
    public long outgoingBytes() {
        return share(heapBytes, 3, 256 * MIB);
    }

    /**
     * Returns the share for the archiver's sorting and merging. The other nodes use it for the
     * parts that the archiver gives them.
     */
    public long archiverBytes() {
        return share(clusterHeapBytes(), 4, 64 * MIB);
    }

    /** Returns the share for what the running restores have read and not yet written. */
    public long restoreBytes() {
        return share(clusterHeapBytes(), 2, 64 * MIB);
    }

    /**
     * Returns how many jobs of each kind run at once. An export holds about 10 MiB and an import up
     * to 17, outside the shares.
     */
    public int jobSlots() {
        return Math.clamp(clusterHeapBytes() / (96 * MIB), 2, 8);
    }

    /**
     * Returns the size limit of the default archive of a process that keeps its data in memory.
     * Like that data, it is outside the shares. A full archive and the spools together take a
     * quarter of the heap.
     */
    public long archiveBytes() {
        return share(clusterHeapBytes(), 6, 4096 * MIB);
    }

    /** Returns the memory for the recent requests. It is outside the shares. */
    public long requestLogBytes() {
        return share(heapBytes, 2, 16 * MIB);
    }

    /**
     * Bounds the old items of stale reads, and again those of paused indexes. They are outside the
     * shares.
     */
    public long oldVersionBytes() {
        return share(heapBytes, 1, 64 * MIB);
    }

    /** Returns the memory for the states that tests have saved. It is outside the shares. */
    public long savedStateBytes() {
        return heapBytes / PARTS * 8;
    }

    /** Returns the memory for the last day of the tables' metrics. It is outside the shares. */
    public long tableHistoryBytes() {
        return share(clusterHeapBytes(), 1, 10 * MIB);
    }

    /**
     * Returns the memory for the quantized vectors of searches. It is outside the shares, and is
     * released under memory pressure.
     */
    public long vectorCacheBytes() {
        return clusterHeapBytes() / PARTS * 8;
    }

    // ---- The heap of each node

    /** Returns the share for the log object that is being uploaded. */
    public long spoolBytes() {
        return share(heapBytes / nodes, 2, 16 * MIB);
    }

    /** Returns the share for the spool files of a node that keeps its data in memory. */
    public long spoolFilesBytes() {
        return share(heapBytes / nodes, 3, 64 * MIB);
    }

    /** Returns the share for what the scrub reads of the archive at a time. */
    public long scrubArchiveBytes() {
        return share(heapBytes / nodes, 1, 8 * MIB);
    }

    /** Returns the share for recently written or read items. */
    public long itemCacheBytes() {
        return share(heapBytes / nodes, 4, 64 * MIB);
    }

    /** Returns the share for messages from other processes that wait for the shards. */
    public long incomingBytes() {
        return share(heapBytes / nodes, 2, 64 * MIB);
    }

    /** Returns the share for messages from other processes that wait for MemDS and auto-admin. */
    public long controlIncomingBytes() {
        return share(heapBytes / nodes, 1, 64 * MIB);
    }

    /** Returns the share for results of store reads that wait for the shards. */
    public long readBytes() {
        return share(heapBytes / nodes, 2, 64 * MIB);
    }

    /** Returns the share for batches that wait for the store. */
    public long unwrittenBytes() {
        return share(entryHeapBytes(), 4, 128 * MIB);
    }

    /**
     * Returns the growth of all logs that triggers a flush of the store. The logs hold twice as
     * much during the flush.
     */
    public long unflushedBytes() {
        return share(entryHeapBytes(), 5, 96 * MIB);
    }

    /**
     * Returns the growth of a single log that also triggers a flush. A longer log would slow its
     * writers down during a snapshot, and might never be short enough for a checkpoint.
     */
    public long groupUnflushedBytes() {
        return replicationLimits(1).catchUpBytes() / 16 * 7;
    }

    /**
     * Returns the size of a WAL segment. A start replays a few segments, and cannot truncate the
     * logs of log replicas meanwhile.
     */
    public int walSegmentBytes() {
        return (int) share(clusterHeapBytes(), 2, 64 * MIB);
    }

    /** Bounds what a shard's logs keep for members that lag, and what waits for the WAL. */
    public Limits replicationLimits(int shards) {
        return Limits.DEFAULT.within(entryHeapBytes() / shards);
    }

    /**
     * Returns the heap size from which the bounds of a node's log entries are derived. The three
     * nodes of one process each have more than a third: they also use the shares of messages, which
     * they do not send.
     */
    private long entryHeapBytes() {
        return nodes == 1 ? heapBytes : clusterHeapBytes() / 9 * 4;
    }

    private static long share(long ofBytes, int parts, long bytesMax) {
        return Math.min(ofBytes / PARTS * parts, bytesMax);
    }

    // ---- Off the heap

    /**
     * Returns the size of each of the two memtables of a store. One holds all that lies between two
     * flushes, unless that leaves too little for the block cache.
     */
    public long memtableBytes() {
        long availableBytes = (totalBytes - bytesBesideStores()) / nodes / MEMTABLE_DIVISOR;
        return Math.clamp(availableBytes, unflushedBytes() * 2 / 3, unflushedBytes() / 4 * 5);
    }

    /** Returns the size of each store's block cache. */
    public long blockCacheBytes() {
        long restBytes = (totalBytes - bytesBesideCaches()) / PARTS * CACHE_USED_PARTS;
        return Math.max(restBytes / nodes, BLOCK_CACHE_BYTES_MIN);
    }

    private long bytesBesideCaches() {
        return bytesBesideStores() + nodes * 2L * memtableBytes();
    }

    /**
     * Returns all memory except that of the stores. It includes the responses that wait off the
     * heap, up to the share of requests.
     */
    private long bytesBesideStores() {
        return heapBytes + heapBytes / PARTS * COLLECTOR_PARTS + RUNTIME_BYTES + requestBytes();
    }

    /** Returns the memory that the process uses when all shares are full. */
    public long neededBytes() {
        return bytesBesideCaches() + nodes * blockCacheBytes() / CACHE_USED_PARTS * PARTS;
    }

    /** Returns a warning if the heap leaves too little of the budget for everything else. */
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
