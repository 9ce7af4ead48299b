package dev.stator.core.node;

import dev.stator.core.partition.ItemCache;
import dev.stator.core.wire.Address;
import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.Message;
import dev.stator.replication.GroupId;
import dev.stator.replication.Leases;
import dev.stator.replication.Limits;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;

/**
 * What all parts of a shard share: its settings, the time of the current event, its port, and the
 * resources that its replicas compete for. It knows no replica. Only the shard's thread uses it.
 */
final class ShardContext {
    /**
     * The interval between ticks while work is under way: short enough to resend lost messages
     * soon, long enough to cost little.
     */
    static final long TICK_NANOS = 20_000_000L;

    /** A call id has the incarnation above this many bits, and a counter in them. */
    private static final int INCARNATION_SHIFT = 40;

    /** A larger cache would fill with the absent items of deleted tables. */
    private static final long SYSTEM_CACHE_BYTES = 128 << 10;

    private final ShardSetup setup;
    private final ShardPort port;
    private final Address address;
    private final Leases leases;
    private final PeerWatch peers;
    private final FullDisks fullDisks;
    private final ItemCache itemCache;
    private final ItemCache systemCache;
    private final Checkpoints checkpoints;
    private final LogBudget logs;
    private final Intake intake;
    private final LogTickets tickets;
    private final AwakeReplicas awake = new AwakeReplicas();
    private long lastCallId;
    private long nowNanos;

    ShardContext(ShardSetup setup, ShardPort port, long nowNanos) {
        this.setup = setup;
        this.port = port;
        this.nowNanos = nowNanos;
        this.lastCallId = setup.incarnation() << INCARNATION_SHIFT;
        this.address = new Address(setup.self(), Address.Role.STORAGE, setup.index());
        this.leases =
                new Leases(
                        setup.self(), setup.incarnation(), setup.nodes(), setup.timing(), nowNanos);
        this.peers = new PeerWatch(leases, setup.nodes());
        this.fullDisks = new FullDisks(port, address, leases, peers);
        this.itemCache = new ItemCache(setup.itemCacheBytes());
        this.systemCache = new ItemCache(Math.min(SYSTEM_CACHE_BYTES, setup.itemCacheBytes()));
        this.checkpoints = new Checkpoints(setup.limits().retainedBytes());
        this.logs = new LogBudget(setup.limits(), nowNanos);
        this.intake = new Intake(setup.limits(), port, logs);
        this.tickets = new LogTickets(port, intake);
    }

    /** Sets the time of the event that the shard is about to handle. */
    void beginEvent(long now) {
        nowNanos = now;
    }

    /** Returns the time of the current event, on the node's monotonic clock. */
    long nowNanos() {
        return nowNanos;
    }

    /** Returns an id that this shard has not used before, in any run of the node. */
    long newCallId() {
        return ++lastCallId;
    }

    void send(Address to, Message message) {
        port.send(new Envelope(address, to, message));
    }

    /** Returns the address of the same shard on a node. */
    Address storageOf(NodeId node) {
        return new Address(node, Address.Role.STORAGE, setup.index());
    }

    /** Makes sure that the replica gets a tick soon. */
    void wake(AwakeReplicas.Sleeper replica) {
        awake.add(replica);
    }

    ItemCache itemCache(GroupId group) {
        return group.equals(GroupId.SYSTEM) ? systemCache : itemCache;
    }

    void sweepItemCaches() {
        itemCache.sweep();
        systemCache.sweep();
    }

    Timing timing() {
        return setup.timing();
    }

    Limits limits() {
        return setup.limits();
    }

    long collectionBytesMax() {
        return setup.collectionBytesMax();
    }

    ShardPort port() {
        return port;
    }

    Address address() {
        return address;
    }

    Leases leases() {
        return leases;
    }

    PeerWatch peers() {
        return peers;
    }

    FullDisks fullDisks() {
        return fullDisks;
    }

    AwakeReplicas awake() {
        return awake;
    }

    Checkpoints checkpoints() {
        return checkpoints;
    }

    LogBudget logs() {
        return logs;
    }

    Intake intake() {
        return intake;
    }

    LogTickets tickets() {
        return tickets;
    }
}
