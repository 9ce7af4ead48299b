package dev.stator.storagenode.shard.leadership;

import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import dev.stator.storagenode.shard.context.FullDisks;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Decides whether a shard may lead, and gives up its leaderships.
 *
 * <p>A shard is ineligible while its node may not lead, or once its store or WAL has been behind
 * for long. It then resigns in every group, unless it {@linkplain #waitsForSpace waits for disk
 * space}. A shard that is ineligible or stopping starts no election, and passes on a leadership
 * that is transferred to it.
 *
 * <p>Before a stop each leader takes no more writes, resigns once those in flight are committed,
 * and then follows the new leader. So no write has an unknown outcome unless links flap, and a
 * router that calls meanwhile is redirected.
 */
public final class ShardLeadership {
    /**
     * The most leadership transfers at a time. More groups would wait for each other without a
     * leader.
     */
    static final int GROUPS_MAX = 16;

    private final ShardContext shard;
    private final Collection<HostedReplica> replicas;
    private final Timing timing;
    private final FullDisks fullDisks;
    private final Deque<HostedReplica> waiting = new ArrayDeque<>();
    private final List<HostedReplica> inFlight = new ArrayList<>();

    /** The new leaders that do not serve yet. */
    private final SequencedSet<HostedReplica> newLeaders = new LinkedHashSet<>();

    private final LeadershipWithdrawal withdrawal = new LeadershipWithdrawal();
    private final LeadershipReturn returns;

    private boolean isStopping;
    private long progressNanos;

    /**
     * @param replicas a live view of the shard's replicas
     */
    public ShardLeadership(ShardContext shard, Collection<HostedReplica> replicas) {
        this.shard = shard;
        this.fullDisks = shard.fullDisks();
        this.replicas = replicas;
        this.timing = shard.timing();
        this.returns = new LeadershipReturn(shard.nowNanos());
    }

    /** Gives up every leadership at once. */
    public void resignAll() {
        for (HostedReplica replica : replicas) {
            replica.group().resign(shard.nowNanos());
            shard.wake(replica);
        }
    }

    private boolean isEligible() {
        return shard.port().mayLead() && behindNanos() < timing.stallNanos();
    }

    private long behindNanos() {
        return Math.max(
                shard.port().storeBehindNanos(),
                shard.backPressure().walFullNanos(shard.nowNanos()));
    }

    public boolean mayStartElection() {
        return !isStopping && isEligible() && shard.backPressure().walHasCapacity();
    }

    public void onTick() {
        NodeSpeeds speeds = shard.port().speeds();
        shard.leases().setSlowNodes(speeds.slow().keySet());
        returns.onTick(speeds, shard.nowNanos());
        if (fullDisks.onTick(shard.nowNanos())) {
            replicas.stream()
                    .filter(replica -> replica.leads() && isBetterLedElsewhere(replica))
                    .limit(GROUPS_MAX)
                    .toList()
                    .forEach(replica -> replica.transferLeadership(shard.nowNanos()));
        }
        if (shard.port().isWithdrawn()) {
            withdrawal.advance(replicas, _ -> true, shard.nowNanos());
        } else if (shard.leases().isFlapping(shard.nowNanos())) {
            withdrawal.advance(replicas, this::lacksStableQuorum, shard.nowNanos());
        } else if (isSlow()) {
            withdrawal.advance(replicas, this::hasFastSuccessor, shard.nowNanos());
        }
        if (!isEligible() && replicas.stream().anyMatch(HostedReplica::leads) && !waitsForSpace()) {
            resignAll();
        }
    }

    private boolean isSlow() {
        return shard.port().speeds().isSlow(shard.address().node());
    }

    private boolean hasFastSuccessor(HostedReplica replica) {
        return replica.group().hasFastSuccessor(shard.nowNanos());
    }

    private static NodeId preferredLeader(HostedReplica replica) {
        return replica.group().members().getFirst().node();
    }

    private boolean lacksStableQuorum(HostedReplica replica) {
        return !shard.leases().hasStableQuorum(replica.group().configuration(), shard.nowNanos());
    }

    private boolean isBetterLedElsewhere(HostedReplica replica) {
        return fullDisks.isBetterLedElsewhere(replica.group(), shard.nowNanos());
    }

    /**
     * Returns whether this disk is full, and a group led here has no quorum with free space. No
     * successor could begin then, and this leader still serves reads.
     */
    private boolean waitsForSpace() {
        return shard.port().mayLead()
                && shard.port().diskIsFull()
                && replicas.stream()
                        .anyMatch(each ->
                                each.leads()
                                        && fullDisks.lacksQuorum(each.group(), shard.nowNanos()));
    }

    public void leadershipChanged(HostedReplica replica, boolean leads) {
        // A transfer of the system group would move auto-admin.
        if (leads
                && !preferredLeader(replica).equals(shard.address().node())
                && !replica.id().equals(GroupId.SYSTEM)) {
            returns.add(LeadershipReturn.led(replica));
        } else {
            returns.remove(replica.id());
        }
        if (!leads) {
            newLeaders.remove(replica);
            shard.port().servingChanged(replica.id(), false);
        } else if (!replica.partition()
                .serves()) { // A leader that serves has only changed members.
            newLeaders.add(replica);
        }
    }

    /**
     * Reports a new leader as serving once its store has caught up, which is the last thing that it
     * waits for.
     */
    public void onApplied(HostedReplica replica) {
        if (!newLeaders.isEmpty() && newLeaders.contains(replica) && replica.partition().serves()) {
            newLeaders.remove(replica);
            shard.port().servingChanged(replica.id(), true);
        }
    }

    /**
     * Accepts or passes on a leadership for which this node is the first successor. A replica that
     * is damaged, or whose node has withdrawn or is slow, passes it on, unless only the resigned
     * leader would be left.
     *
     * @return whether the replica should start an election at once
     */
    public boolean onTransfer(HostedReplica replica, GroupMessage.LeadershipTransfer transfer) {
        if (transfer.ballot().owner().equals(preferredLeader(replica))) {
            returns.onResigned(replica.id(), shard.nowNanos());
        }
        boolean passesOn =
                (replica.storage().isDamaged() || shard.port().isWithdrawn() || isSlow())
                        && transfer.successors().size() > 2;
        boolean wantsToLead =
                mayStartElection()
                        && behindNanos() < timing.leaseNanos()
                        && !passesOn
                        && !isBetterLedElsewhere(replica);
        boolean takesOver =
                transfer.isFor(shard.address().node())
                        && replica.group().takeOver(transfer, wantsToLead, shard.nowNanos());
        if (takesOver) {
            shard.port()
                    .expediteStore(Urgency.NOW); // A leader serves once its store has everything.
        }
        return takesOver;
    }

    /**
     * Advances the leadership transfers before a stop. Call it until it returns true.
     *
     * @return whether other nodes lead all groups, or have taken none for the time of a lease
     */
    public boolean advance() {
        long nowNanos = shard.nowNanos();
        if (inFlight.removeIf(this::isTransferred) || !isStopping) {
            isStopping = true;
            progressNanos = nowNanos;
        }
        if (waiting.isEmpty() && inFlight.isEmpty()) {
            replicas.stream().filter(HostedReplica::leads).forEach(waiting::add);
            // An election in progress may need this node's vote.
            replicas.stream()
                    .filter(each -> !each.leads() && !isTransferred(each))
                    .forEach(waiting::add);
        }
        while (inFlight.size() < GROUPS_MAX && !waiting.isEmpty()) {
            inFlight.add(waiting.remove());
        }
        inFlight.forEach(replica -> replica.transferLeadership(nowNanos));
        return inFlight.isEmpty() || nowNanos - progressNanos >= timing.leaseNanos();
    }

    private boolean isTransferred(HostedReplica replica) {
        return replica.stopped()
                || (!replica.leads() && replica.group().reachesLeader(shard.nowNanos()));
    }
}
