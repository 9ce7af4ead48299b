package dev.stator.consumers.globaltables;

import dev.stator.consumers.streams.Leases;
import dev.stator.model.Item;
import dev.stator.model.admin.ReplicationCall.State;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.globaltables.GlobalTableState;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.messages.DerivedCodec;
import dev.stator.router.operations.context.FanOut;
import dev.stator.router.operations.globaltables.ProgressStore;
import dev.stator.router.operations.tables.GlobalChanges;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Moves a table away from a process that alone cannot reach a remote region. The holder offers its
 * lease, and goes on working. Another process claims the lease only if it keeps reaching more of
 * the table's regions than the holder does, so a remote region that is down for all moves nothing.
 *
 * <p>It probes one offered table at a time.
 */
final class Takeovers {
    /** How long the holder's polls of a remote region must fail before it offers its lease. */
    static final long OFFER_MILLIS = 20_000;

    /** Gives the holder the time to notice a region that has returned. */
    private static final long CONFIRM_MILLIS = 5_000;

    private static final long PAUSE_MILLIS = 2_000;

    private final ReplicatorContext context;
    private final Leases leases;

    /**
     * Since when all probes have reached more regions than the holder, by the id of this region's
     * replica.
     */
    private final Map<String, Long> betterSinceNanos = new TreeMap<>();

    private final Set<String> confirmed = new TreeSet<>();
    private String lastId = "";
    private long pausedNanos;
    private boolean isProbing;

    Takeovers(ReplicatorContext context, Leases leases) {
        this.context = context;
        this.leases = leases;
        pausedNanos = context.longAgoNanos();
    }

    boolean mayClaim(String id) {
        return !leases.isOffered(id) || confirmed.contains(id);
    }

    void tick(SortedMap<String, GlobalTableState> tables) {
        betterSinceNanos.keySet().removeIf(id -> !leases.isOffered(id));
        confirmed.retainAll(betterSinceNanos.keySet());
        if (isProbing || context.millisSince(pausedNanos) < PAUSE_MILLIS) {
            return;
        }
        List<String> offered = tables.keySet().stream().filter(leases::isOffered).toList();
        if (offered.isEmpty()) {
            pausedNanos = context.port.nowNanos();
            return;
        }
        lastId =
                offered.stream()
                        .filter(id -> id.compareTo(lastId) > 0)
                        .findFirst()
                        .orElse(offered.getFirst());
        GlobalTableState listed = Objects.requireNonNull(tables.get(lastId));
        isProbing = true;
        context.table.get(
                ProgressStore.replicaKey(lastId),
                item -> probe(listed, item.map(Takeovers::reachedByHolder).orElse(0L)),
                _ -> probed(false));
    }

    private static long reachedByHolder(Item stored) {
        return ProgressStore.decode(stored, DerivedCodec::readReplicaState).stream()
                .flatMap(state -> state.status().peers().stream())
                .filter(remote -> remote.state() != State.UNREACHABLE)
                .count();
    }

    private void probe(GlobalTableState listed, long reachedByHolder) {
        List<GlobalTable.Replica> remotes = LocalReplica.globalOf(listed).remotes();
        Set<String> reached = new TreeSet<>();
        FanOut.run(
                remotes.size(),
                (index, done) -> {
                    GlobalTable.Replica remote = remotes.get(index);
                    context.remoteRegions.call(
                            remote.region(),
                            new RemoteCall.DescribeReplica(
                                    GlobalChanges.target(listed.table(), remote)),
                            _ -> {
                                reached.add(remote.id());
                                done.run();
                            },
                            _ -> done.run());
                },
                () -> probed(reached.size() > reachedByHolder));
    }

    private void probed(boolean reachesMore) {
        isProbing = false;
        if (!reachesMore) {
            betterSinceNanos.remove(lastId);
            pausedNanos = context.port.nowNanos();
            return;
        }
        long sinceNanos = betterSinceNanos.computeIfAbsent(lastId, _ -> context.port.nowNanos());
        if (context.millisSince(sinceNanos) >= CONFIRM_MILLIS) {
            confirmed.add(lastId);
        }
    }
}
