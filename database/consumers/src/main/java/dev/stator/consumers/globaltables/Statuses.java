package dev.stator.consumers.globaltables;

import dev.stator.model.admin.ReplicationCall.Lag;
import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.admin.ReplicationCall.ReplicatedTable;
import dev.stator.model.admin.ReplicationCall.State;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.globaltables.PeerAnswer;
import dev.stator.protocol.globaltables.Receipts;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.globaltables.ReplicaProgress.ToPeer;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Tells operators how a table's replication stands. */
final class Statuses {
    private static final int OVERDUE_ROUNDS = 3;
    private static final long SLACK_MILLIS = 6_000;

    private record Condition(State state, Optional<String> cause) {}

    private Statuses() {}

    static ReplicatedTable of(LocalReplica replica, Collection<Link> links, Instant roundBegan) {
        return new ReplicatedTable(
                replica.table().accountId(),
                replica.table().name(),
                replica.global().region(),
                replica.global().round(),
                roundBegan,
                replica.roundAgeMillis() >= OVERDUE_ROUNDS * replica.context.roundMillis,
                verifiedFor(replica.id, replica, links),
                links.stream()
                        .map(link -> of(replica, link))
                        .sorted(Comparator.comparing(PeerRegion::region))
                        .toList());
    }

    /** Returns the last request of a replica for which each region has verified every other. */
    static long verifiedFor(String requesterId, LocalReplica replica, Collection<Link> links) {
        long request = replica.requests().getOrDefault(requesterId, 0L);
        long least = links.isEmpty() ? 0 : Long.MAX_VALUE;
        for (Link link : links) {
            least = Math.min(least, verifiedFor(requesterId, replica, link.progress()));
            for (GlobalTable.Replica other : replica.global().replicas()) {
                if (!other.id().equals(link.peer.id())) {
                    Optional<ToPeer> sent = link.peer.heard().toPeer(other.id());
                    long verified =
                            sent.map(it -> verifiedFor(requesterId, replica, it)).orElse(0L);
                    // A higher number is that of a request which a restore has lost.
                    least = Math.min(least, verified > request ? 0 : verified);
                }
            }
        }
        return least;
    }

    /** A region that is still being caught up may have lost what was verified. */
    private static long verifiedFor(String requesterId, LocalReplica replica, ToPeer sent) {
        return sent.epoch() == replica.epoch ? sent.verifiedFor(requesterId) : 0;
    }

    private static PeerRegion of(LocalReplica replica, Link link) {
        ReplicaProgress heard = link.peer.heard();
        Condition condition = conditionOf(replica, link);
        return new PeerRegion(
                link.peer.region,
                condition.state(),
                condition.cause(),
                link.latencyMillis(),
                link.pendingRecords(),
                arrival(link.progress()).filter(_ -> condition.state() != State.REFUSED),
                link.peer.arrivals.upToMillis().map(Instant::ofEpochMilli),
                link.peer.round(),
                // A pass shows only that the peer has this region's items.
                link.saved().verified().filter(_ -> condition.state() != State.REFUSED),
                link.progress().findings(),
                heard.peers().stream().mapToLong(ToPeer::findings).sum(),
                link.saved().findings(),
                Lag.NONE);
    }

    /** Two marks of the peer can pass until one is known to follow a poll. */
    static Receipts receiptsOf(LocalReplica replica) {
        return new Receipts(
                replica.peers.values().stream()
                        .map(peer ->
                                new Receipts.Receipt(
                                        peer.region,
                                        peer.arrivals.isRecovering(),
                                        2 * peer.idleMarkMillis()
                                                + 3 * replica.context.idlePollMillis
                                                + SLACK_MILLIS))
                        .toList());
    }

    private static Optional<Instant> arrival(ToPeer progress) {
        return Optional.of(progress.arrivedUpToMillis())
                .filter(millis -> millis != 0)
                .map(Instant::ofEpochMilli);
    }

    private static Condition conditionOf(LocalReplica replica, Link link) {
        PeerWatch peer = link.peer;
        long round = replica.global().round();
        if (peer.failure().isPresent()) {
            return new Condition(
                    peer.isDenied() ? State.FAILING : State.UNREACHABLE, peer.failure());
        }
        boolean isActive =
                replica.global()
                        .replicaIn(peer.region)
                        .filter(it -> it.status() == GlobalTable.Status.ACTIVE)
                        .isPresent();
        if (peer.description().orElse(null) instanceof PeerAnswer.Missing) {
            return new Condition(
                    isActive ? State.MISSING : State.STARTING,
                    Optional.of("The region answers, but has no such replica"));
        }
        if (link.introduction.isDuplicate()) {
            return new Condition(
                    State.REFUSED,
                    Optional.of(
                            "Region %s knows another cluster as %s, so this one is a copy. Take 'peers' out of its configuration"
                                    .formatted(peer.region, replica.global().region())));
        }
        if (!peer.answers()) {
            return new Condition(State.STARTING, Optional.empty());
        }
        if (peer.isFencedFrom(round)) {
            long theirs = peer.round().orElseThrow();
            String cause =
                    "The table is in round %d here and in round %d there, so region %s was restored from old copies. Remove that region, fetch the writes that only it has with 'stator admin reconcile', and add it again"
                            .formatted(
                                    round,
                                    theirs,
                                    theirs < round ? peer.region : replica.global().region());
            return new Condition(State.REFUSED, Optional.of(cause));
        }
        if (!peer.isAdmitted()) {
            Optional<String> cause = link.introduction.cause();
            return new Condition(cause.isPresent() ? State.FAILING : State.STARTING, cause);
        }
        return new Condition(link.cause().isPresent() ? State.FAILING : link.phase(), link.cause());
    }
}
