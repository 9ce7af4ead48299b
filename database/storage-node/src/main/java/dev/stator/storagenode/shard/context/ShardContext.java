package dev.stator.storagenode.shard.context;

import dev.stator.protocol.clock.ClockJumps;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.GroupId;
import dev.stator.replication.Leases;
import dev.stator.replication.Limits;
import dev.stator.replication.LogPages;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.storagenode.partition.ItemCache;
import dev.stator.storagenode.shard.log.BackPressure;
import dev.stator.storagenode.shard.log.Checkpoints;
import dev.stator.storagenode.shard.log.LogBudget;
import dev.stator.storagenode.shard.log.WalWrites;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.ShardSetup;
import dev.stator.storagenode.shard.port.SpoolPort;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What all parts of a shard share: its settings, the time of the current event, its port, and the
 * resources that its replicas compete for. It knows no replica. Only the shard's thread uses it.
 */
public final class ShardContext {
    /**
     * The interval between ticks while work is in flight: short enough to resend lost messages
     * soon, long enough to cost little.
     */
    public static final long TICK_NANOS = 20_000_000L;

    /** A call id has the incarnation above this many bits, and a counter in them. */
    private static final int INCARNATION_SHIFT = 40;

    /** A larger cache would fill with the absent items of deleted tables. */
    private static final long SYSTEM_CACHE_BYTES = 128 << 10;

    private final ShardSetup setup;
    private final ShardPort port;
    private final @Nullable SpoolPort spool;
    private final @Nullable ClockJumps clockJumps;
    private final Address address;
    private final Leases leases;
    private final PeerMonitor peers;
    private final FullDisks fullDisks;
    private final ItemCache itemCache;
    private final ItemCache systemCache;
    private final Checkpoints checkpoints;
    private final LogBudget logs;
    private final LogPages pages;
    private final BackPressure backPressure;
    private final WalWrites walWrites;
    private final TickScheduler scheduler = new TickScheduler();
    private final CallRate calls;
    private final ParkedReads parkedReads;
    private final CallTimers timers;
    private final SpareCapacity spareCapacity;
    private long lastCallId;
    private long nowNanos;

    public ShardContext(ShardSetup setup, ShardPort port, long nowNanos) {
        this.setup = setup;
        this.port = port;
        this.spool = port.spool().orElse(null);
        this.clockJumps =
                spool == null
                        ? null
                        : new ClockJumps(
                                () -> TimeUnit.MILLISECONDS.toMicros(port.wallClockMillis()),
                                spool::monotonicMicros,
                                () -> TimeUnit.MILLISECONDS.toMicros(port.disputedMillis()));
        this.nowNanos = nowNanos;
        this.lastCallId = setup.incarnation() << INCARNATION_SHIFT;
        this.address = new Address(setup.self(), Address.Role.STORAGE, setup.index());
        this.leases =
                new Leases(
                        setup.self(), setup.incarnation(), setup.nodes(), setup.timing(), nowNanos);
        this.peers = new PeerMonitor(leases, setup.nodes());
        this.fullDisks = new FullDisks(port, address, leases, peers);
        this.itemCache = new ItemCache(setup.itemCacheBytes());
        this.systemCache = new ItemCache(Math.min(SYSTEM_CACHE_BYTES, setup.itemCacheBytes()));
        this.checkpoints = new Checkpoints(setup.limits().retainedBytes());
        this.logs = new LogBudget(setup.limits(), nowNanos);
        this.pages = new LogPages(setup.limits(), nowNanos);
        this.backPressure = new BackPressure(setup.limits(), port, logs);
        this.walWrites = new WalWrites(port, backPressure);
        this.calls = new CallRate(nowNanos);
        this.parkedReads = new ParkedReads(nowNanos);
        this.timers = new CallTimers(port, address);
        this.spareCapacity = new SpareCapacity(port, address);
    }

    /** Sets the time of the event that the shard is about to handle. */
    public void beginEvent(long now) {
        nowNanos = now;
    }

    public LogPages pages() {
        return pages;
    }

    public ParkedReads parkedReads() {
        return parkedReads;
    }

    public CallTimers timers() {
        return timers;
    }

    public SpareCapacity spareCapacity() {
        return spareCapacity;
    }

    public CallRate calls() {
        return calls;
    }

    /** Returns the time of the current event, on the node's monotonic clock. */
    public long nowNanos() {
        return nowNanos;
    }

    /** Returns an id that this shard has not used before, in any incarnation of the node. */
    public long newCallId() {
        return ++lastCallId;
    }

    public void send(Address to, Message message) {
        port.send(new Envelope(address, to, message));
    }

    /** Returns the address of the same shard on a node. */
    public Address storageOf(NodeId node) {
        return new Address(node, Address.Role.STORAGE, setup.index());
    }

    /** Makes sure that the replica gets a tick soon. */
    public void wake(TickScheduler.Tickable replica) {
        scheduler.wake(replica);
    }

    public ItemCache itemCache(GroupId group) {
        return group.equals(GroupId.SYSTEM) ? systemCache : itemCache;
    }

    public void cleanUpItemCaches() {
        itemCache.cleanUp();
        systemCache.cleanUp();
    }

    public Timing timing() {
        return setup.timing();
    }

    public Limits limits() {
        return setup.limits();
    }

    public long collectionBytesMax() {
        return setup.collectionBytesMax();
    }

    public ShardPort port() {
        return port;
    }

    /** Returns null if the node has no archive. */
    public @Nullable SpoolPort spool() {
        return spool;
    }

    public boolean isArchived(long tableId) {
        return spool != null && spool.sink().isArchived(tableId);
    }

    /** Returns null without an archive, and while the feature level allows no time records. */
    public @Nullable ClockJumps clockJumps() {
        return port.featureLevel() >= FeatureLevel.TIME_RECORDS ? clockJumps : null;
    }

    public long wallClockMicros() {
        return TimeUnit.MILLISECONDS.toMicros(port.wallClockMillis());
    }

    public Address address() {
        return address;
    }

    public Leases leases() {
        return leases;
    }

    public PeerMonitor peers() {
        return peers;
    }

    public FullDisks fullDisks() {
        return fullDisks;
    }

    public TickScheduler scheduler() {
        return scheduler;
    }

    public Checkpoints checkpoints() {
        return checkpoints;
    }

    public LogBudget logs() {
        return logs;
    }

    public BackPressure backPressure() {
        return backPressure;
    }

    public WalWrites walWrites() {
        return walWrites;
    }
}
