package dev.stator.consumers.globaltables;

import dev.stator.model.admin.ReplicationCall.Lag;
import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.admin.ReplicationCall.ReplicatedTable;
import dev.stator.model.admin.ReplicationCall.State;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.globaltables.InboundLinks;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.globaltables.ReplicaProgress.ToRemote;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Builds the status of a table's replication for operators. */
final class StatusReports {
    private static final int OVERDUE_ROUNDS = 3;
    private static final long SLACK_MILLIS = 6_000;

    private record Condition(State state, Optional<String> cause) {}

    private StatusReports() {}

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
                if (!other.id().equals(link.remote.id())) {
                    Optional<ToRemote> sent = link.remote.progress().toRemote(other.id());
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
    private static long verifiedFor(String requesterId, LocalReplica replica, ToRemote sent) {
        return sent.epoch() == replica.epoch ? sent.verifiedFor(requesterId) : 0;
    }

    private static PeerRegion of(LocalReplica replica, Link link) {
        ReplicaProgress remoteProgress = link.remote.progress();
        Condition condition = conditionOf(replica, link);
        return new PeerRegion(
                link.remote.region,
                condition.state(),
                condition.cause(),
                link.latencyMillis(),
                link.pendingRecords(),
                arrival(link.progress()).filter(_ -> condition.state() != State.REFUSED),
                link.remote.arrivals.upToMillis().map(Instant::ofEpochMilli),
                link.remote.round(),
                // A pass shows only that the remote region has this region's items.
                link.saved().verified().filter(_ -> condition.state() != State.REFUSED),
                link.progress().findings(),
                remoteProgress.remotes().stream().mapToLong(ToRemote::findings).sum(),
                link.saved().findings(),
                Lag.NONE);
    }

    /**
     * The normal delay includes two watermark periods: only the second watermark may be known to
     * follow a poll.
     */
    static InboundLinks inboundLinksOf(LocalReplica replica) {
        return new InboundLinks(
                replica.remotes.values().stream()
                        .map(remote ->
                                new InboundLinks.InboundLink(
                                        remote.region,
                                        remote.arrivals.isRecovering(),
                                        2 * remote.idleWatermarkMillis()
                                                + 3 * replica.context.idlePollMillis
                                                + SLACK_MILLIS))
                        .toList());
    }

    private static Optional<Instant> arrival(ToRemote progress) {
        return Optional.of(progress.arrivedUpToMillis())
                .filter(millis -> millis != 0)
                .map(Instant::ofEpochMilli);
    }

    private static Condition conditionOf(LocalReplica replica, Link link) {
        RemoteReplica remote = link.remote;
        long round = replica.global().round();
        if (remote.failure().isPresent()) {
            return new Condition(
                    remote.isDenied() ? State.FAILING : State.UNREACHABLE, remote.failure());
        }
        boolean isActive =
                replica.global()
                        .replicaIn(remote.region)
                        .filter(it -> it.status() == GlobalTable.Status.ACTIVE)
                        .isPresent();
        if (remote.description().orElse(null) instanceof RemoteAnswer.Missing) {
            return new Condition(
                    isActive ? State.MISSING : State.STARTING,
                    Optional.of("The region answers, but has no such replica"));
        }
        if (link.handshake.isDuplicate()) {
            return new Condition(
                    State.REFUSED,
                    Optional.of(
                            "Region %s knows another cluster as %s, so this one is a copy. Take 'peers' out of its configuration"
                                    .formatted(remote.region, replica.global().region())));
        }
        if (!remote.isReachable()) {
            return new Condition(State.STARTING, Optional.empty());
        }
        if (remote.isFencedFrom(round)) {
            long theirs = remote.round().orElseThrow();
            String cause =
                    "The table is in round %d here and in round %d there, so region %s was restored from old copies. Remove that region, fetch the writes that only it has with 'stator admin reconcile', and add it again"
                            .formatted(
                                    round,
                                    theirs,
                                    theirs < round ? remote.region : replica.global().region());
            return new Condition(State.REFUSED, Optional.of(cause));
        }
        if (!remote.isAdmitted()) {
            Optional<String> cause = link.handshake.cause();
            return new Condition(cause.isPresent() ? State.FAILING : State.STARTING, cause);
        }
        return new Condition(link.cause().isPresent() ? State.FAILING : link.phase(), link.cause());
    }
}
