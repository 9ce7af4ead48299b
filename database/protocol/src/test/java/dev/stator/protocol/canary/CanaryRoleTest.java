package dev.stator.protocol.canary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.messages.CanaryMessage;
import dev.stator.protocol.messages.CanaryMessage.CanaryEndpoint;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Six nodes: 0 and 3 in zone a, 1 and 4 in zone b, 2 and 5 in zone c. */
class CanaryRoleTest {
    private static final long SECOND = 1_000_000_000;
    private static final List<ClusterNode> NODES =
            IntStream.range(0, 6)
                    .mapToObj(i ->
                            new ClusterNode(new NodeId(0, i), "abc".substring(i % 3, i % 3 + 1)))
                    .toList();

    private final CanaryRole[] roles = new CanaryRole[NODES.size()];
    private final TreeMap<Long, List<Envelope>> inFlight = new TreeMap<>();
    private final Set<Integer> unresponsive = new HashSet<>();

    /** Whether the canary of the first node fails through the second. */
    private BiPredicate<Integer, Integer> fails = (_, _) -> false;

    private LongSupplier delaySeconds = () -> 0;
    private long now;
    private long runs;

    CanaryRoleTest() {
        IntStream.range(0, roles.length).forEach(this::start);
    }

    private void start(int node) {
        roles[node] =
                new CanaryRole(
                        NODES.get(node).node(), ++runs, CanaryTiming.DEFAULT, this::send, now);
        roles[node].setNodes(NODES, now);
        roles[node].open(new CanaryEndpoint("node " + node, "secret " + runs), true);
    }

    private void send(Envelope envelope) {
        long at = now + delaySeconds.getAsLong() * SECOND;
        inFlight.computeIfAbsent(at, _ -> new ArrayList<>()).add(envelope);
    }

    /** Returns the nodes that were withdrawn at any time. */
    private Set<Integer> run(int seconds) {
        Set<Integer> ever = new HashSet<>();
        for (int i = 0; i < seconds; i++) {
            now += SECOND;
            IntStream.range(0, roles.length)
                    .filter(n -> !unresponsive.contains(n))
                    .forEach(this::step);
            while (!inFlight.isEmpty() && inFlight.firstKey() <= now) {
                Map.Entry<Long, List<Envelope>> due = inFlight.pollFirstEntry();
                for (Envelope envelope : due.getValue()) {
                    int to = (int) envelope.to().node().low();
                    if (!unresponsive.contains(to)) {
                        roles[to].receive(
                                envelope.from().node(), (CanaryMessage) envelope.message(), now);
                    }
                }
            }
            ever.addAll(withdrawn());
        }
        return ever;
    }

    private void step(int node) {
        roles[node].onTick(now);
        if (now % (5 * SECOND) == 0) {
            for (CanaryRole.ProbeTarget target : roles[node].targets(now)) {
                int to = (int) target.node().node().low();
                boolean failed = unresponsive.contains(to) || fails.test(node, to);
                roles[node].onProbe(
                        target.node().node(), new CanaryProbe(now, now, failed ? "no" : ""));
            }
        }
    }

    private List<Integer> withdrawn() {
        return IntStream.range(0, roles.length)
                .filter(node -> roles[node].withdrawal(now).isPresent())
                .boxed()
                .toList();
    }

    private List<Integer> canaries() {
        return IntStream.range(0, roles.length)
                .filter(node -> !unresponsive.contains(node) && !roles[node].targets(now).isEmpty())
                .boxed()
                .toList();
    }

    @Test
    void eachZoneHasOneCanaryAlsoWhileItsFirstNodeIsUnresponsive() {
        run(20);
        assertThat(canaries()).containsExactly(0, 1, 2);
        assertThat(roles[1].targets(now)).hasSize(6);
        unresponsive.add(1);
        run(10);
        assertThat(canaries()).containsExactly(0, 2, 4);
        unresponsive.clear();
        run(3);
        assertThat(canaries()).containsExactly(0, 1, 2);
    }

    @Test
    void aFailingNodeWithdrawsUntilItHasPassedAgain() {
        run(20);
        fails = (from, to) -> to == 4 && from != 1;
        assertThat(run(14)).as("after two failed probes").isEmpty();
        run(4);
        assertThat(withdrawn()).containsExactly(4);
        assertThat(roles[4].withdrawal(now).orElseThrow().reason())
                .isEqualTo("it fails its canaries from zone a (no) and from zone c (no)");
        fails = (_, _) -> false;
        run(10);
        assertThat(withdrawn()).containsExactly(4);
        run(14);
        assertThat(withdrawn()).isEmpty();
    }

    @Test
    void oneCanaryAloneMovesNothing() {
        run(20);
        fails = (from, to) -> from == 0 && to == 4;
        assertThat(run(60)).isEmpty();
    }

    @Test
    void noNodeWithdrawsWhileAnotherZoneFailsOrIsUnresponsive() {
        run(20);
        fails = (_, to) -> to == 4 || to == 5;
        assertThat(run(60)).isEmpty();
        fails = (_, to) -> to == 4;
        unresponsive.add(5);
        assertThat(run(60)).isEmpty();
        unresponsive.clear();
        assertThat(run(30)).containsExactly(4);
    }

    @Test
    void aNodeThatWasNeverReachedStays() {
        fails = (_, to) -> to == 4;
        assertThat(run(60)).isEmpty();
    }

    @Test
    void aNodeDoesNotWithdrawForTheTimeThatItWasDown() {
        run(20);
        unresponsive.add(4);
        run(60);
        unresponsive.clear();
        assertThat(run(30)).isEmpty();
        fails = (_, to) -> to == 4;
        run(20);
        fails = (_, _) -> false;
        start(4);
        assertThat(run(30)).isEmpty();
    }

    @Test
    void aNodeThatStopsInGoodOrderIsNotProbed() {
        run(20);
        roles[4].close(now);
        unresponsive.add(4);
        run(1);
        assertThat(roles[0].targets(now)).hasSize(5);
    }

    /** Each canary has a view of its own, which changes often; messages are late; nodes restart. */
    @Test
    void atMostOneZoneIsWithdrawnWhateverTheCanariesSee() {
        long seed = Long.getLong("seed", 1);
        SplittableRandom random = new SplittableRandom(seed);
        delaySeconds = () -> random.nextInt(10) == 0 ? random.nextInt(25) : 0;
        int[] suspects = new int[roles.length];
        fails = (from, to) -> suspects[from] == to;
        int withWithdrawal = 0;
        for (int second = 0; second < 10_000; second++) {
            if (random.nextInt(15) == 0) {
                int suspect = random.nextInt(roles.length);
                IntStream.range(0, 3)
                        .filter(_ -> random.nextInt(4) > 0)
                        .forEach(n -> suspects[n] = suspect);
            }
            if (random.nextInt(40) == 0) {
                start(random.nextInt(roles.length));
            }
            Set<Integer> nodes = run(1);
            assertThat(nodes.stream().map(node -> node % 3).distinct().count())
                    .as("seed %d (-Dseed), second %d: %s", seed, second, nodes)
                    .isLessThanOrEqualTo(1);
            withWithdrawal += nodes.isEmpty() ? 0 : 1;
        }
        assertThat(withWithdrawal).isGreaterThan(300);
    }
}
