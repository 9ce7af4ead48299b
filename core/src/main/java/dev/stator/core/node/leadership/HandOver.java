package dev.stator.core.node.leadership;

import dev.stator.core.node.context.FullDisks;
import dev.stator.core.node.context.ShardContext;
import dev.stator.core.node.replica.HostedReplica;
import dev.stator.core.partition.PartitionHost.Urgency;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.Timing;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Whether a shard is to lead, and how it gives up its leaderships.
 *
 * <p>A shard is unfit while its node may not lead, and once its store or WAL has been behind for
 * long. It then resigns everywhere. One that is unfit or about to stop campaigns nowhere, and
 * passes on what is handed to it.
 *
 * <p>Before a stop each leader takes no more writes, resigns when those under way are committed,
 * and its replica then follows another one. So no outcome stays unknown, and whoever asks here in
 * between is told where to go.
 */
public final class HandOver {
    /** Groups that are handed over at a time: more would wait for each other without a leader. */
    static final int GROUPS_MAX = 16;

    private final ShardContext shard;
    private final Collection<HostedReplica> replicas;
    private final Timing timing;
    private final FullDisks fullDisks;
    private final Deque<HostedReplica> waiting = new ArrayDeque<>();
    private final List<HostedReplica> underWay = new ArrayList<>();

    /** Leaders that do not serve yet. */
    private final SequencedSet<HostedReplica> beginning = new LinkedHashSet<>();

    private boolean isStopping;
    private long progressNanos;

    /**
     * @param replicas of the shard, as they come and go
     */
    public HandOver(ShardContext shard, Collection<HostedReplica> replicas) {
        this.shard = shard;
        this.fullDisks = shard.fullDisks();
        this.replicas = replicas;
        this.timing = shard.timing();
    }

    /** Gives up every leadership at once. */
    public void resignAll() {
        for (HostedReplica replica : replicas) {
            replica.group().resign(shard.nowNanos());
            shard.wake(replica);
        }
    }

    private boolean isFit() {
        return shard.port().mayLead() && behindNanos() < timing.stallNanos();
    }

    private long behindNanos() {
        return Math.max(
                shard.port().storeBehindNanos(), shard.intake().walFullNanos(shard.nowNanos()));
    }

    public boolean mayCampaign() {
        return !isStopping && isFit() && shard.intake().walHasRoom();
    }

    public void onTick() {
        if (fullDisks.onTick(shard.nowNanos())) {
            replicas.stream()
                    .filter(replica -> replica.leads() && isBetterLedElsewhere(replica))
                    .limit(GROUPS_MAX)
                    .toList()
                    .forEach(replica -> replica.handOver(shard.nowNanos()));
        }
        if (!isFit() && replicas.stream().anyMatch(HostedReplica::leads) && !waitsForRoom()) {
            resignAll();
        }
    }

    private boolean isBetterLedElsewhere(HostedReplica replica) {
        return fullDisks.isBetterLedElsewhere(replica.group(), shard.nowNanos());
    }

    /** Where a quorum is full no successor could begin, and this leader still serves reads. */
    private boolean waitsForRoom() {
        return shard.port().mayLead()
                && shard.port().diskIsFull()
                && replicas.stream()
                        .anyMatch(each ->
                                each.leads()
                                        && fullDisks.lacksQuorum(each.group(), shard.nowNanos()));
    }

    public void leadershipChanged(HostedReplica replica, boolean leads) {
        if (!leads) {
            beginning.remove(replica);
            shard.port().serves(replica.id(), false);
        } else if (!replica.partition().serves()) { // Else only its members have changed.
            beginning.add(replica);
        }
    }

    /** The replica's store has applied more, which is what a new leader waits for last. */
    public void onApplied(HostedReplica replica) {
        if (!beginning.isEmpty() && beginning.contains(replica) && replica.partition().serves()) {
            beginning.remove(replica);
            shard.port().serves(replica.id(), true);
        }
    }

    /**
     * Takes the shard's turn where it is named as the first successor. A damaged replica passes it
     * on, unless only the leader that has resigned would be left.
     *
     * @return whether the replica is to campaign now
     */
    public boolean succeeds(HostedReplica replica, GroupMessage.HandedOver handedOver) {
        boolean passesOn = replica.storage().isDamaged() && handedOver.successors().size() > 2;
        boolean wantsToLead =
                mayCampaign()
                        && behindNanos() < timing.leaseNanos()
                        && !passesOn
                        && !isBetterLedElsewhere(replica);
        boolean succeeds =
                handedOver.isFor(shard.address().node())
                        && replica.group().succeed(handedOver, wantsToLead, shard.nowNanos());
        if (succeeds) {
            shard.port().hastenStore(Urgency.NOW); // A leader serves once its store has everything.
        }
        return succeeds;
    }

    /**
     * Goes on with the hand-over before a stop; to be called until it is done.
     *
     * @return whether others lead all groups, or have taken none for a lease
     */
    public boolean advance() {
        long nowNanos = shard.nowNanos();
        if (underWay.removeIf(this::isSettled) || !isStopping) {
            isStopping = true;
            progressNanos = nowNanos;
        }
        if (waiting.isEmpty() && underWay.isEmpty()) {
            replicas.stream().filter(HostedReplica::leads).forEach(waiting::add);
            // An election that is under way may need this node's vote.
            replicas.stream()
                    .filter(each -> !each.leads() && !isSettled(each))
                    .forEach(waiting::add);
        }
        while (underWay.size() < GROUPS_MAX && !waiting.isEmpty()) {
            underWay.add(waiting.remove());
        }
        underWay.forEach(replica -> replica.handOver(nowNanos));
        return underWay.isEmpty() || nowNanos - progressNanos >= timing.leaseNanos();
    }

    private boolean isSettled(HostedReplica replica) {
        return replica.stopped()
                || (!replica.leads() && replica.group().hearsLeader(shard.nowNanos()));
    }
}
