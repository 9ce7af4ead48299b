package dev.stator.protocol.admission;

import dev.stator.protocol.admission.Allowance.Subject;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.TokenMessage;
import dev.stator.protocol.messages.TokenMessage.AskTokens;
import dev.stator.protocol.messages.TokenMessage.BucketId;
import dev.stator.protocol.messages.TokenMessage.Claim;
import dev.stator.protocol.messages.TokenMessage.Grant;
import dev.stator.protocol.messages.TokenMessage.GrantTokens;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.scheduling.Agenda;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjDoubleConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A router's side of global admission control: it has the router's {@link Allowance}s, and carries
 * their claims to the GAC nodes. The claims of one turn of the agenda share one message a node.
 *
 * <p>A claim goes to the first node of its table's {@linkplain GacRing ring} that is no suspect. A
 * node that leaves a message unanswered becomes a suspect. Claims that pass it by send it a probe,
 * a message without claims, and any answer clears it. So requests wait for a dead node only once,
 * and a router soon returns to a node that was only slow.
 */
public final class Allowances {
    /** How often an allowance in use renews its tokens. */
    public static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How long a GAC node may take before the next one is asked. */
    static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The mean time between two claims of an allowance that runs low. */
    static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** An allowance is kept for so long after its bucket could have filled. */
    static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** At the bound the least recently used allowance is dropped, and its tokens count as spent. */
    static final int ALLOWANCES_MAX = 50_000;

    private static final int LOOK_UPS_MAX = 1_024;
    private static final int UNUSED_SEED_BITS = 24;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** A message that waits for its answer. */
    private record Ask(NodeId node, List<Allowance> allowances, List<Claim> claims) {}

    private final Address self;
    private final Agenda agenda;
    private final Consumer<Envelope> send;
    private final ObjDoubleConsumer<Subject> told;
    private final Consumer<Allowance> lookUp;
    private final SequencedMap<BucketId, Allowance> allowances =
            new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Long, Ask> asks = new LinkedHashMap<>();
    private final Set<NodeId> suspects = new LinkedHashSet<>();

    /** The suspects whose probe is under way. */
    private final Set<NodeId> probed = new LinkedHashSet<>();

    private List<Allowance> due = new ArrayList<>();
    private GacRing ring = new GacRing(List.of());
    private long lastCallId;
    private long roundTripNanos;
    private boolean isRefreshing;

    /**
     * @param told gets the units that a bucket holds, each time that GAC tells them
     * @param lookUp gets each idle allowance with every refresh, to find its present limit
     * @param seed differs between runs, so that a late answer to an earlier run is not taken
     */
    public Allowances(
            Address self,
            Agenda agenda,
            Consumer<Envelope> send,
            ObjDoubleConsumer<Subject> told,
            Consumer<Allowance> lookUp,
            long seed) {
        this.lookUp = lookUp;
        this.self = self;
        this.told = told;
        this.agenda = agenda;
        this.send = send;
        this.lastCallId = seed >>> UNUSED_SEED_BITS;
    }

    /** The cluster has these nodes from now on. */
    public void become(List<ClusterNode> nodes) {
        ring = new GacRing(nodes);
        suspects.removeIf(node -> !ring.has(node));
    }

    /**
     * Returns the allowance for a bucket, which has this limit from now on.
     *
     * @param ageMillis of the table
     */
    public Allowance of(Subject subject, long ageMillis) {
        Allowance allowance = allowances.get(subject.bucket());
        if (allowance != null) {
            allowance.become(subject, agenda.nowNanos());
            return allowance;
        }
        allowance = new Allowance(subject, ageMillis, agenda.nowNanos(), this::claimSoon);
        allowances.put(subject.bucket(), allowance);
        if (allowances.size() > ALLOWANCES_MAX) {
            allowances.pollFirstEntry();
        }
        if (!isRefreshing) {
            isRefreshing = true;
            agenda.after(REFRESH_NANOS, this::refresh);
        }
        return allowance;
    }

    private void refresh() {
        long now = agenda.nowNanos();
        allowances.values().removeIf(allowance -> allowance.isForgettable(now));
        allowances.values().forEach(allowance -> allowance.refresh(now));
        allowances.sequencedValues().reversed().stream()
                .filter(it -> it.isIdle(now))
                .limit(LOOK_UPS_MAX)
                .forEach(lookUp);
        isRefreshing = !allowances.isEmpty();
        if (isRefreshing) {
            agenda.after(REFRESH_NANOS, this::refresh);
        }
    }

    private void claimSoon(Allowance allowance) {
        if (due.isEmpty()) {
            agenda.next(this::sendClaims);
        }
        due.add(allowance);
    }

    private void sendClaims() {
        List<Allowance> claiming = due;
        due = new ArrayList<>();
        Map<NodeId, List<Allowance>> byNode = new LinkedHashMap<>();
        for (Allowance allowance : claiming) {
            List<NodeId> nodes = ring.nodesFor(allowance.subject().bucket().owner());
            if (nodes.isEmpty()) {
                allowance.unanswered(allowance.newClaim(agenda.nowNanos()), agenda.nowNanos());
            } else {
                byNode.computeIfAbsent(choose(nodes), _ -> new ArrayList<>()).add(allowance);
            }
        }
        byNode.forEach((node, all) -> {
            for (int from = 0; from < all.size(); from += TokenMessage.CLAIMS_MAX) {
                ask(node, all.subList(from, Math.min(all.size(), from + TokenMessage.CLAIMS_MAX)));
            }
        });
    }

    /** Returns the first node that is no suspect, or else the first of all. Probes the suspects. */
    private NodeId choose(List<NodeId> nodes) {
        for (NodeId node : nodes) {
            if (!suspects.contains(node)) {
                return node;
            }
            if (probed.add(node)) {
                ask(node, List.of());
            }
        }
        return nodes.getFirst();
    }

    private void ask(NodeId node, List<Allowance> claiming) {
        long callId = ++lastCallId;
        List<Claim> claims = new ArrayList<>();
        claiming.forEach(allowance -> claims.add(allowance.newClaim(agenda.nowNanos())));
        asks.put(callId, new Ask(node, claiming, claims));
        send.accept(new Envelope(self, Address.memDs(node), new AskTokens(callId, claims)));
        agenda.after(ANSWER_NANOS + roundTripNanos, () -> lost(callId));
    }

    /** GAC nodes may be in zones that are this far away. */
    public void expectRoundTrip(long nanos) {
        roundTripNanos = nanos;
    }

    /** Takes an answer. One that comes too late only shows that the node is there. */
    public void receive(NodeId from, GrantTokens answer) {
        suspects.remove(from);
        Ask ask = asks.get(answer.callId());
        if (ask == null
                || !ask.node().equals(from)
                || ask.claims().size() != answer.grants().size()) {
            return;
        }
        end(answer.callId());
        // The pauses differ, so that no router always asks just before the others.
        long pauseNanos =
                PAUSE_NANOS / 2 + Math.floorMod((answer.callId() * GOLDEN_RATIO) >> 8, PAUSE_NANOS);
        for (int i = 0; i < ask.claims().size(); i++) {
            Allowance allowance = ask.allowances().get(i);
            Grant grant = answer.grants().get(i);
            allowance.granted(from, ask.claims().get(i), grant, agenda.nowNanos(), pauseNanos);
            told.accept(allowance.subject(), grant.balanceUnits());
        }
    }

    /** The message with this identifier will not be answered, unless it has been. */
    public void lost(long callId) {
        Ask ask = end(callId);
        if (ask == null) {
            return;
        }
        if (ring.has(ask.node())) {
            suspects.add(ask.node());
        }
        for (int i = 0; i < ask.claims().size(); i++) {
            ask.allowances().get(i).unanswered(ask.claims().get(i), agenda.nowNanos());
        }
    }

    private @Nullable Ask end(long callId) {
        Ask ask = asks.remove(callId);
        if (ask != null && ask.claims().isEmpty()) {
            probed.remove(ask.node());
        }
        return ask;
    }

    /** Nothing that was sent to the node will be answered. */
    public void disconnected(NodeId node) {
        asks.entrySet().stream()
                .filter(ask -> ask.getValue().node().equals(node))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::lost);
    }
}
