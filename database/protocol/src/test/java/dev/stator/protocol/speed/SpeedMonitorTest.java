package dev.stator.protocol.speed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.SpeedMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.Slowness;
import dev.stator.protocol.speed.SpeedMonitor.Sample;
import dev.stator.replication.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Three monitors in three zones, whose figures and links a test sets. */
class SpeedMonitorTest {
    private static final long MILLI = 1_000_000;
    private static final long TICK = SpeedMonitor.TICK_MILLIS * MILLI;
    private static final Sample USUAL = new Sample(MILLI, MILLI / 10, MILLI, 2 * MILLI, MILLI / 10);
    private static final Sample SLOW_DISK =
            new Sample(MILLI, MILLI / 10, 10 * MILLI, 2 * MILLI, MILLI / 10);
    private static final NodeId FIRST = new NodeId(0, 1);

    private final List<NodeId> nodes =
            new ArrayList<>(List.of(FIRST, new NodeId(0, 2), new NodeId(0, 3)));
    private final Map<NodeId, SpeedMonitor> monitors = new TreeMap<>();
    private final Map<NodeId, Sample> samples = new HashMap<>();
    private final Deque<Envelope> network = new ArrayDeque<>();
    private long roundTripOfFirst = MILLI;
    private long nowNanos;

    private void start(long zoneRoundTrip, boolean maySlow) {
        for (NodeId node : nodes) {
            var monitor =
                    new SpeedMonitor(
                            new SpeedMonitor.Setup(node, zoneRoundTrip, maySlow),
                            network::add,
                            nowNanos);
            monitor.setNodes(
                    nodes.stream()
                            .map(each -> new ClusterNode(each, "zone" + each.low()))
                            .toList());
            monitors.put(node, monitor);
        }
    }

    private void startWarm() {
        start(0, true);
        run(30);
    }

    private void run(int seconds) {
        for (long end = nowNanos + seconds * 1_000L * MILLI; nowNanos < end; ) {
            tick();
        }
    }

    private void tick() {
        nowNanos += TICK;
        monitors.forEach(
                (node, monitor) -> monitor.tick(samples.getOrDefault(node, USUAL), nowNanos));
        for (Envelope next = network.poll(); next != null; next = network.poll()) {
            boolean isOfFirst = next.from().node().equals(FIRST) || next.to().node().equals(FIRST);
            SpeedMonitor receiver = monitors.get(next.to().node());
            if (receiver != null) {
                receiver.receive(
                        next.from().node(),
                        (SpeedMessage) next.message(),
                        nowNanos + (isOfFirst ? roundTripOfFirst : MILLI));
            }
        }
    }

    private NodeSpeeds seenByOther() {
        return Objects.requireNonNull(monitors.get(nodes.getLast())).speeds();
    }

    private int returnPercent() {
        return seenByOther().returnPercents().getOrDefault(FIRST, 100);
    }

    private void assertOnlyFirstIsSlow(Slowness.Cause cause) {
        assertThat(monitors.values())
                .allSatisfy(monitor -> {
                    assertThat(monitor.speeds().slow()).containsOnlyKeys(FIRST);
                    assertThat(monitor.speeds().slow().values())
                            .extracting(Slowness::cause)
                            .containsExactly(cause);
                });
    }

    @Test
    void allNodesNameASlowDiskWithinSeconds() {
        startWarm();
        samples.put(FIRST, SLOW_DISK);
        run(5);

        assertOnlyFirstIsSlow(Slowness.Cause.DISK);
        assertThat(seenByOther().slow().values())
                .extracting(Slowness::description)
                .containsExactly(
                        "its disk is slow: a sync takes 10.0 ms, against 1.0 ms on the other nodes");
    }

    @Test
    void aStarvedProcessorIsTheCauseOfTheSyncsAndRoundTripsThatItDelays() {
        startWarm();
        samples.put(FIRST, new Sample(40 * MILLI, 40 * MILLI, 40 * MILLI, 90 * MILLI, 40 * MILLI));
        roundTripOfFirst = 40 * MILLI;
        run(5);

        assertOnlyFirstIsSlow(Slowness.Cause.PROCESSOR);
    }

    @Test
    void distanceWithinTheZoneRoundTripIsNoSlowness() {
        start(30 * MILLI, true);
        roundTripOfFirst = 30 * MILLI;
        run(30);
        assertThat(seenByOther().slow()).isEmpty();

        roundTripOfFirst = 40 * MILLI;
        run(5);
        assertOnlyFirstIsSlow(Slowness.Cause.NETWORK);
    }

    @Test
    void nobodyIsSlowWhereTwoOfThreeAre() {
        startWarm();
        samples.put(FIRST, SLOW_DISK);
        run(1);
        samples.put(nodes.get(1), SLOW_DISK);

        for (int second = 0; second < 20; second++) {
            run(1);
            assertThat(seenByOther().slow()).isEmpty();
        }
    }

    @Test
    void nobodyIsSlowWhereTwoOfFourAre() {
        nodes.add(new NodeId(0, 4));
        startWarm();
        samples.put(FIRST, SLOW_DISK);
        samples.put(nodes.get(1), SLOW_DISK);
        run(20);

        assertThat(seenByOther().slow()).isEmpty();
    }

    @Test
    void aStallOfASecondIsNoSlowness() {
        startWarm();
        samples.put(
                FIRST, new Sample(900 * MILLI, 900 * MILLI, 900 * MILLI, 900 * MILLI, 900 * MILLI));
        run(1);
        samples.clear();
        run(3);

        assertThat(seenByOther()).isEqualTo(NodeSpeeds.ALL_FAST);
    }

    /** Stalls the first node once a second. */
    private void stall(int times, long nanos) {
        for (int i = 0; i < times; i++) {
            samples.put(FIRST, new Sample(nanos / 10, nanos / 10, MILLI, 2 * MILLI, nanos));
            tick();
            samples.clear();
            tick();
            tick();
            tick();
        }
    }

    @Test
    void stallsThatComeAgainAndAgainAreASlowProcessor() {
        startWarm();
        stall(6, 300 * MILLI);
        assertOnlyFirstIsSlow(Slowness.Cause.PROCESSOR);

        run(25);
        assertThat(seenByOther().slow()).isEmpty();
    }

    @Test
    void aNetworkThatIsSlowForASecondInThreeIsSlow() {
        startWarm();
        for (int i = 0; i < 6; i++) {
            roundTripOfFirst = 100 * MILLI;
            run(1);
            roundTripOfFirst = MILLI;
            run(2);
        }

        assertOnlyFirstIsSlow(Slowness.Cause.NETWORK);
    }

    @Test
    void aDiskThatIsSlowForASecondInThreeIsSlow() {
        startWarm();
        for (int i = 0; i < 6; i++) {
            samples.put(FIRST, new Sample(MILLI, MILLI / 10, 100 * MILLI, 2 * MILLI, MILLI));
            run(1);
            samples.clear();
            run(2);
        }

        assertOnlyFirstIsSlow(Slowness.Cause.DISK);
    }

    @Test
    void theStallsOfAStartDoNotCountLater() {
        start(0, true);
        stall(9, 300 * MILLI);
        run(6);

        assertThat(seenByOther().slow()).isEmpty();
    }

    @Test
    void theCollectionsOfABusyNodeAreNoSlowness() {
        startWarm();
        stall(30, 40 * MILLI);

        assertThat(seenByOther()).isEqualTo(NodeSpeeds.ALL_FAST);
    }

    @Test
    void aNodeThatIsMeantToBeSlowerIsNotAvoided() {
        start(0, false);
        samples.put(FIRST, SLOW_DISK);
        run(30);

        assertThat(seenByOther()).isEqualTo(NodeSpeeds.ALL_FAST);
    }

    @Test
    void aNodeIsNotJudgedWhileItStarts() {
        start(0, true);
        samples.put(FIRST, SLOW_DISK);
        run(10);
        assertThat(seenByOther().slow()).isEmpty();

        run(3);
        assertOnlyFirstIsSlow(Slowness.Cause.DISK);
    }

    @Test
    void besideASilentNodeASlowOneStaysSlowUntilItIsWell() {
        startWarm();
        samples.put(FIRST, SLOW_DISK);
        run(5);
        monitors.remove(nodes.get(1));
        run(60);
        assertOnlyFirstIsSlow(Slowness.Cause.DISK);

        samples.clear();
        run(15);
        assertThat(seenByOther().slow()).isEmpty();
    }

    @Test
    void aNodeIsNotSlowOnceTheOnlyOtherOneIsAsSlow() {
        startWarm();
        samples.put(FIRST, SLOW_DISK);
        run(5);
        monitors.remove(nodes.get(1));
        samples.put(nodes.getLast(), SLOW_DISK);
        run(20);

        assertThat(seenByOther().slow()).isEmpty();
    }

    @Test
    void theVerdictOfASilentNodeEnds() {
        startWarm();
        samples.put(FIRST, SLOW_DISK);
        run(5);
        monitors.remove(FIRST);
        run(6);

        assertThat(seenByOther().slow()).isEmpty();
    }

    @Test
    void aNodeThatRelapsesIsAvoidedForLonger() {
        startWarm();
        for (int holdSeconds : new int[] {10, 40, 160}) {
            samples.put(FIRST, SLOW_DISK);
            run(5);
            samples.clear();
            run(holdSeconds);
            assertThat(seenByOther().isSlow(FIRST)).isTrue();
            run(3);
            assertThat(seenByOther().isSlow(FIRST)).isFalse();
        }
    }

    @Test
    void aColdNodeDoublesItsShareWhileItsLatencyHolds() {
        start(0, true);
        List<Integer> percents = new ArrayList<>();
        run(1);
        for (int step = 0; step < 6; step++) {
            run(4);
            percents.add(returnPercent());
        }

        assertThat(percents).containsExactly(0, 6, 12, 25, 50, 100);
    }

    @Test
    void aColdNodeWhoseLatencyDoesNotHoldGetsAllWithinSeventySeconds() {
        start(0, true);
        samples.put(FIRST, new Sample(MILLI, MILLI / 10, MILLI, 50 * MILLI, MILLI / 10));
        run(30);
        assertThat(returnPercent()).isEqualTo(12);

        run(40);
        assertThat(returnPercent()).isEqualTo(100);
    }

    @Test
    void aColdNodeOfAnIdleClusterGetsAllAtOnce() {
        nodes.forEach(
                node -> samples.put(node, new Sample(MILLI, MILLI / 10, MILLI, 0, MILLI / 10)));
        start(0, true);
        run(9);

        assertThat(returnPercent()).isEqualTo(100);
    }
}
