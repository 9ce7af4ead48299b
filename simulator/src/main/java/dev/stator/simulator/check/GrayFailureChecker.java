package dev.stator.simulator.check;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeId;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.fault.GrayFailure;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks the cluster while one zone has a {@link GrayFailure}, and nothing else is wrong.
 *
 * <ul>
 *   <li>No group is without a serving leader for longer than {@link #FAILOVER_NANOS}.
 *   <li>From then on, no request fails at a router of a healthy zone. An earlier write may still
 *       end with an unknown outcome, and one of the first second may fail.
 *   <li>A leader that keeps its quorum loses its leadership only by a transfer, and does not
 *       transfer it to a zone that has no quorum.
 *   <li>A zone whose links all flap gives up its leaderships.
 *   <li>No group changes its leader again and again.
 * </ul>
 *
 * <p>The manual allows four exceptions. A write that is sent over a flapping link, or through a
 * relay that is being removed, may have an unknown outcome. A request may time out while it needs a
 * leader whose links all flap. A leader outbids a rival of its own election, and the outcome of its
 * pending writes is then unknown. Below the feature level of relays, a write over any broken link
 * may be lost, and a single broken link may fail any request. Each write with an unknown outcome
 * excuses one request that was pending at its router.
 */
public final class GrayFailureChecker {

    /** The failover time that the manual guarantees. */
    public static final long FAILOVER_NANOS = 4_000_000_000L;

    /** A write that is sent so soon after the failure's beginning may fail. */
    private static final long EARLY_NANOS = 1_000_000_000L;

    /** A router's clock may be 1 % off over the 5 s of a request. */
    private static final long DEADLINE_ERROR_NANOS = 60_000_000;

    /** The fewest calls over flapping links that excuse a request's timeout. */
    private static final int FLAPPING_CALLS_MIN = 4;

    private static final long POLL_NANOS = 100_000_000;
    private static final double NANOS_PER_SECOND = 1e9;

    /**
     * A rival whose pre-vote was answered before the election ended sends its Prepare within this
     * time.
     */
    private static final long RIVAL_NANOS = 500_000_000;

    /** Enough for a failover, a return to the preferred leader, and two drains. */
    private static final int CHANGES_MAX = 4;

    /** A cut or a pause between cuts of this length holds a heartbeat and its answer. */
    private static final long NOTICED_PHASE_MILLIS_MIN = 300;

    /** Two cuts with their pauses fit into the 10 s in which a link counts as flapping. */
    private static final long NOTICED_PERIOD_MILLIS_MAX = 4_000;

    /** Fewer members in the healthy zones belong to a group that is being created or dropped. */
    private static final int QUORUM = 2;

    private final SimulatedCluster cluster;
    private final GrayFailure failure;
    private final Violations violations;
    private final long beganNanos;
    private final boolean hasRelays;
    private final Map<GroupId, GroupLeaders> groups = new TreeMap<>();
    private final UnresolvedWrites writes = new UnresolvedWrites();

    /** When each machine was first seen outside the cluster. Never iterated. */
    private final Map<NodeId, Long> departureNanos = new HashMap<>();

    private final List<FlappingCall> flappingCalls = new ArrayList<>();

    /**
     * A call for a client to a leader whose links all flap. Its deadline identifies the request. It
     * need not leave its node: if the cuts have the period of the probes, the leader seems
     * unreachable.
     */
    private record FlappingCall(NodeId router, long deadlineNanos) {}

    /** What is known of the leaders of one group. */
    private static final class GroupLeaders {
        private Ballot served = Ballot.NONE;
        private long servedNanos;
        private long electedNanos;

        /** The highest ballot that was prepared in an election that the group needed. */
        private Ballot rival = Ballot.NONE;

        /** When its leader last began to outbid a rival. */
        private long outbidNanos;

        private Ballot transferred = Ballot.NONE;

        /** The leadership that was transferred to the faulty zone since the last poll. */
        private Ballot transferredToFaulty = Ballot.NONE;

        /** The nodes that have transferred the group's leadership. */
        private final Set<NodeId> formerLeaders = new TreeSet<>();

        private int changes;

        GroupLeaders(long nowNanos) {
            this.servedNanos = nowNanos;
        }
    }

    /** Must be created when the failure begins. */
    GrayFailureChecker(SimulatedCluster cluster, GrayFailure failure, Violations violations) {
        this.cluster = cluster;
        this.failure = failure;
        this.violations = violations;
        this.beganNanos = nowNanos();
        this.hasRelays = cluster.versions().isInForce(FeatureLevel.RELAYS);
        poll();
    }

    private long nowNanos() {
        return cluster.simulation().nowNanos();
    }

    private boolean lasts() {
        return nowNanos() - beganNanos < failure.lengthNanos();
    }

    private GroupLeaders group(GroupId id) {
        return groups.computeIfAbsent(id, _ -> new GroupLeaders(nowNanos()));
    }

    private void poll() {
        if (!lasts()) {
            return;
        }
        cluster.nonMembers().forEach(node -> departureNanos.putIfAbsent(node.id(), nowNanos()));
        Map<GroupId, Integer> healthyMembers = new HashMap<>();
        for (SimulatedNode node : cluster.nodes()) {
            List<ReplicaStatus> replicas = node.replicas();
            observed(replicas);
            for (ReplicaStatus replica : replicas) {
                if (!failure.isFaulty(node) && isMember(node, replica)) {
                    healthyMembers.merge(replica.group(), 1, Integer::sum);
                    checkSuccessor(node, replica.group());
                }
            }
        }
        groups.forEach((id, group) -> {
            group.transferredToFaulty = Ballot.NONE;
            if (healthyMembers.getOrDefault(id, 0) < QUORUM) {
                group.servedNanos = nowNanos();
            } else if (nowNanos() - group.servedNanos > FAILOVER_NANOS) {
                violated(
                        "every partition is to be served within 4 s, but group %s has had no leader that serves for longer"
                                .formatted(id));
            } else if (staysInFlappingZone(group)) {
                violated(
                        "a zone whose links flap is to give up its leaderships, but %s still leads group %s"
                                .formatted(cluster.node(group.served.owner()).name(), id));
            }
        });
        cluster.simulation().after(POLL_NANOS, this::poll);
    }

    /** A node tries to transfer a group only once in 30 s. */
    private boolean staysInFlappingZone(GroupLeaders group) {
        return isLedInFlappingZone(group)
                && failure.flap().filter(this::isNoticed).isPresent()
                && nowNanos() - group.electedNanos > FAILOVER_NANOS
                && !group.formerLeaders.contains(group.served.owner());
    }

    /** Returns whether the zone has seen two cuts end, and has had the time to act on them. */
    private boolean isNoticed(GrayFailure.Flap flap) {
        long periodMillis = flap.cutMillis() + flap.upMillis();
        return Math.min(flap.cutMillis(), flap.upMillis()) >= NOTICED_PHASE_MILLIS_MIN
                && periodMillis <= NOTICED_PERIOD_MILLIS_MAX
                && nowNanos() - beganNanos > 2 * periodMillis * 1_000_000 + FAILOVER_NANOS;
    }

    private static boolean isMember(SimulatedNode node, ReplicaStatus replica) {
        return !replica.stopped()
                && replica.configuration().all().stream()
                        .anyMatch(it -> it.node().equals(node.id()));
    }

    /** Checks only members. A leader that has left its group must step down for any successor. */
    private void checkSuccessor(SimulatedNode member, GroupId id) {
        Ballot transfer = group(id).transferredToFaulty;
        if (!transfer.equals(Ballot.NONE) && transfer.owner().equals(member.id())) {
            violated(
                    "leaderships are to stay in the healthy zones, but %s transfers group %s to the faulty zone"
                            .formatted(member.name(), id));
        }
    }

    /** These replicas may have begun to serve. */
    void observed(List<ReplicaStatus> replicas) {
        if (!lasts()) {
            return;
        }
        for (ReplicaStatus replica : replicas) {
            if (replica.serves()) {
                GroupLeaders group = group(replica.group());
                group.servedNanos = nowNanos();
                if (replica.leaderBallot().isAbove(group.served)) {
                    checkChange(replica.group(), group, replica.leaderBallot());
                    group.served = replica.leaderBallot();
                    group.electedNanos = nowNanos();
                }
            }
        }
    }

    private boolean isToStay(GroupLeaders group) {
        return !group.served.equals(Ballot.NONE)
                && !group.transferred.equals(group.served)
                && (failure.isOfOneLink() || !failure.isFaulty(cluster.node(group.served.owner())));
    }

    private static boolean outbids(GroupLeaders group, Ballot ballot) {
        return ballot.owner().equals(group.served.owner()) && group.rival.isAbove(group.served);
    }

    private void prepared(GroupLeaders group, Ballot ballot) {
        boolean isNeeded = !isToStay(group) || nowNanos() - group.electedNanos < RIVAL_NANOS;
        if (outbids(group, ballot)) {
            group.outbidNanos = nowNanos();
        } else if (isNeeded && ballot.isAbove(group.rival)) {
            group.rival = ballot;
        }
    }

    private void checkChange(GroupId id, GroupLeaders group, Ballot next) {
        if (group.served.equals(Ballot.NONE)) {
            return;
        }
        SimulatedNode former = cluster.node(group.served.owner());
        if (isToStay(group) && !outbids(group, next)) {
            violated(
                    "a leader with a quorum is to stay, but group %s, which %s led in ballot %s, has elected %s in ballot %s"
                            .formatted(
                                    id,
                                    former.name(),
                                    group.served,
                                    cluster.node(next.owner()).name(),
                                    next));
        } else if (++group.changes > CHANGES_MAX) {
            violated(
                    "leadership is to settle, but group %s has changed its leader %d times"
                            .formatted(id, group.changes));
        }
    }

    void sent(Envelope envelope) {
        if (!lasts()) {
            return;
        }
        SimulatedNode from = cluster.node(envelope.from().node());
        if (envelope.message()
                        instanceof
                        Message.Replication(GroupId id, GroupMessage.LeadershipTransfer transfer)
                && transfer.ballot().owner().equals(from.id())) {
            transferred(group(id), transfer);
        } else if (envelope.message()
                instanceof Message.Replication(GroupId id, GroupMessage.Prepare prepare)) {
            prepared(group(id), prepare.ballot());
        } else if (envelope.message() instanceof Message.PartitionCall call
                && call.tenant().isClient()
                && failure.separates(from, cluster.node(envelope.to().node()))
                && isLedInFlappingZone(groups.get(call.group()))) {
            long leftNanos = TimeUnit.MILLISECONDS.toNanos(call.tenant().timeLeftMillis());
            flappingCalls.add(new FlappingCall(from.id(), nowNanos() + leftNanos));
        }
    }

    /** A message leaves for this node, which is its receiver or a relay. */
    void routed(Envelope envelope, NodeId next) {
        SimulatedNode via = cluster.node(next);
        boolean usesFaultyLink =
                failure.separates(cluster.node(envelope.from().node()), via)
                        || failure.separates(via, cluster.node(envelope.to().node()));
        writes.routed(envelope, next, usesFaultyLink, nowNanos());
    }

    private boolean isLedInFlappingZone(@Nullable GroupLeaders group) {
        return !failure.isOfOneLink()
                && failure.flap().isPresent()
                && group != null
                && !group.served.equals(Ballot.NONE)
                && failure.isFaulty(cluster.node(group.served.owner()));
    }

    void routerReceived(Envelope envelope) {
        writes.routerReceived(envelope);
    }

    private void transferred(GroupLeaders group, GroupMessage.LeadershipTransfer transfer) {
        if (transfer.ballot().isAbove(group.transferred)) {
            group.transferred = transfer.ballot();
            group.formerLeaders.add(transfer.ballot().owner());
            if (isKnownToBeFaulty()
                    && !transfer.successors().isEmpty()
                    && failure.isFaulty(cluster.node(transfer.successors().getFirst()))) {
                group.transferredToFaulty = transfer.ballot();
            }
        }
    }

    /**
     * A leader cannot know of a link between two others. Short cuts may miss all heartbeats, and
     * after a long pause between two cuts the zone seems well.
     */
    private boolean isKnownToBeFaulty() {
        long leaseMillis = cluster.setup().timing().leaseNanos() / 1_000_000;
        return !failure.isOfOneLink()
                && nowNanos() - beganNanos >= FAILOVER_NANOS
                && failure.flap()
                        .map(it -> it.cutMillis() >= leaseMillis || isNoticed(it))
                        .orElse(true);
    }

    /** Checks a request that has failed because the service was unavailable. */
    void requestFailed(
            SimulatedNode router, Operation operation, long calledNanos, ApiError error) {
        boolean mayEndLate =
                error instanceof ApiError.InternalServerError
                        || (!operation.isReadOnly() && calledNanos - beganNanos < EARLY_NANOS);
        long dueNanos = mayEndLate ? calledNanos : nowNanos();
        if (!lasts()
                || dueNanos - beganNanos < FAILOVER_NANOS
                || failure.isFaulty(router)
                || isAllowed(router, operation, calledNanos, error)) {
            return;
        }
        violated(
                String.format(
                        Locale.ROOT,
                        "the healthy zones are to serve within 4 s, but %s, sent to %s after %.1f s, fails: %s",
                        operation.wireName(),
                        router.name(),
                        (calledNanos - beganNanos) / NANOS_PER_SECOND,
                        error.message()));
    }

    private boolean isAllowed(
            SimulatedNode router, Operation operation, long calledNanos, ApiError error) {
        if (failure.isOfOneLink() && !hasRelays) {
            return true;
        }
        if (error instanceof ApiError.InternalServerError) {
            return writes.take(router.id(), write -> excuses(write, calledNanos));
        }
        if (nowNanos() - calledNanos >= FAILOVER_NANOS && hasMetRepeatedFlaps(router)) {
            return true;
        }
        // A cluster's first transaction creates the ledger, and has done nothing if that is lost.
        return !hasRelays
                && operation == Operation.TRANSACT_WRITE_ITEMS
                && writes.take(
                        router.id(),
                        write ->
                                write.group().equals(GroupId.SYSTEM)
                                        && excuses(write, calledNanos));
    }

    /**
     * Returns whether the router's request whose deadline is now has made enough calls over
     * flapping links to excuse its timeout.
     */
    private boolean hasMetRepeatedFlaps(SimulatedNode router) {
        return flappingCalls.stream()
                        .filter(call -> call.router().equals(router.id()))
                        .filter(call ->
                                Math.abs(call.deadlineNanos() - nowNanos()) < DEADLINE_ERROR_NANOS)
                        .count()
                >= FLAPPING_CALLS_MIN;
    }

    private boolean excuses(UnresolvedWrites.RoutedWrite write, long calledNanos) {
        boolean mayBeLost =
                (write.usesFaultyLink() && (failure.flap().isPresent() || !hasRelays))
                        || write.relays().stream()
                                .anyMatch(relay -> leftAround(relay, write.sentNanos()));
        return write.sentNanos() >= calledNanos
                && (mayBeLost || group(write.group()).outbidNanos >= calledNanos);
    }

    /** Returns whether the node has left the cluster within a second of this time. */
    private boolean leftAround(NodeId node, long nanos) {
        Long left = departureNanos.get(node);
        return left != null && Math.abs(left - nanos) < EARLY_NANOS;
    }

    private void violated(String what) {
        violations.add(Property.GRAY_FAILURE, "while " + failure + ", " + what);
    }
}
