package dev.stator.storagenode.shard.context;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.GroupId;
import dev.stator.replication.Leases;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.replication.ReplicationGroup;
import dev.stator.storagenode.shard.port.ShardPort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tracks which nodes have a full disk. A full node notifies the others every second.
 *
 * <p>A leader takes writes only while it and a quorum have free space: a write that no quorum
 * stores would cost it its leadership, and the group its reads. A full leader transfers its
 * leadership if the others are a quorum with free space. The system group is exempt, so that tables
 * can be deleted.
 */
public final class FullDisks {
    static final long REPORT_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A node counts as full for this long after its last message. */
    static final long REPORT_VALID_NANOS = 3 * REPORT_EVERY_NANOS;

    /** Replicas grow alike, so a leader first waits to see whether the others fill up too. */
    static final long TRANSFER_AFTER_NANOS = 2 * REPORT_EVERY_NANOS;

    private final ShardPort port;
    private final Address address;
    private final Leases leases;
    private final PeerMonitor peers;

    /** The time of each full node's last message. The order of this map has no effect. */
    private final Map<NodeId, Long> reportedAtNanos = new HashMap<>();

    private boolean wasFull;
    private long fullSinceNanos;
    private long nextReportNanos;

    FullDisks(ShardPort port, Address address, Leases leases, PeerMonitor peers) {
        this.port = port;
        this.address = address;
        this.leases = leases;
        this.peers = peers;
    }

    public void onReport(NodeId node, boolean isFull, long now) {
        if (isFull) {
            reportedAtNanos.put(node, now);
        } else {
            reportedAtNanos.remove(node);
        }
    }

    /**
     * Returns whether it is time to transfer the leadership of the groups that are better led
     * elsewhere.
     */
    public boolean onTick(long now) {
        if (!reportedAtNanos.isEmpty()) {
            reportedAtNanos.values().removeIf(atNanos -> now - atNanos >= REPORT_VALID_NANOS);
        }
        boolean isFull = port.diskIsFull();
        if (isFull == wasFull && (!isFull || now - nextReportNanos < 0)) {
            return false;
        }
        if (!wasFull) {
            fullSinceNanos = now;
        }
        wasFull = isFull;
        nextReportNanos = now + REPORT_EVERY_NANOS;
        report(isFull);
        return isFull && now - fullSinceNanos >= TRANSFER_AFTER_NANOS;
    }

    private void report(boolean isFull) {
        if (!mayReport()) {
            return;
        }
        for (NodeId node : peers.nodes()) {
            if (!node.equals(address.node())) {
                Message message = new Message.DiskFull(isFull);
                port.send(
                        new Envelope(
                                address,
                                new Address(node, address.role(), address.instance()),
                                message));
            }
        }
    }

    private boolean mayReport() {
        return port.featureLevel() >= FeatureLevel.FULL_DISKS;
    }

    /** Returns whether the group's leader must refuse writes that need space. */
    public boolean lacksSpace(ReplicationGroup group, long now) {
        return (port.diskIsFull() || lacksQuorum(group, now)) && !group.id().equals(GroupId.SYSTEM);
    }

    /**
     * Returns whether the full disk of another member leaves this group without a quorum that has
     * space.
     */
    public boolean lacksQuorum(ReplicationGroup group, long now) {
        return !reportedAtNanos.isEmpty()
                && hasFullMember(group)
                && !hasQuorumWithSpace(group, now);
    }

    /** Returns whether this node is full, and the group could take writes under another leader. */
    public boolean isBetterLedElsewhere(ReplicationGroup group, long now) {
        return port.diskIsFull()
                && mayReport()
                && !group.id().equals(GroupId.SYSTEM)
                && hasQuorumWithSpace(group, now);
    }

    private boolean hasFullMember(ReplicationGroup group) {
        return group.members().stream().map(Member::node).anyMatch(reportedAtNanos::containsKey);
    }

    private boolean hasQuorumWithSpace(ReplicationGroup group, long now) {
        List<Member> members = group.members();
        return members.stream().map(Member::node).filter(node -> hasSpace(node, now)).count()
                > members.size() / 2;
    }

    private boolean hasSpace(NodeId node, long now) {
        return node.equals(address.node())
                ? !port.diskIsFull()
                : !reportedAtNanos.containsKey(node) && leases.reachableIncarnation(node, now) != 0;
    }
}
