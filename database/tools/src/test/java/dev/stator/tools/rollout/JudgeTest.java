package dev.stator.tools.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Node a has just been restarted. Before, each node had 1,000 requests a second. */
class JudgeTest {
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final Behaviour USUAL = new Behaviour(5_000, 0, 0, 0.3, 1.5);

    private record Behaviour(
            long requests, long failed, long failedTests, double readMillis, double writeMillis) {
        Behaviour times(double factor) {
            return new Behaviour(
                    requests, failed, failedTests, factor * readMillis, factor * writeMillis);
        }

        Behaviour failing(long ofClients, long ofTests) {
            return new Behaviour(requests, ofClients, ofTests, readMillis, writeMillis);
        }

        Behaviour busier() {
            return new Behaviour(3 * requests, failed, failedTests, readMillis, writeMillis);
        }
    }

    private double wayMillis;
    private double usualFailedShare;
    private Behaviour earlier = USUAL;

    private Interval interval(Behaviour changed, Behaviour others) {
        Map<String, Interval.OfNode> nodes = new TreeMap<>();
        for (String name : NODES) {
            Behaviour it = name.equals("a") ? changed : others;
            nodes.put(
                    name,
                    new Interval.OfNode(
                            new Interval.Counts(500, it.failedTests),
                            new Interval.Counts(it.requests, it.failed),
                            250,
                            Map.of(
                                    Measure.TEST_READS,
                                    wayMillis + it.readMillis,
                                    Measure.TEST_WRITES,
                                    wayMillis + it.writeMillis),
                            ""));
        }
        return new Interval(5, wayMillis + 0.2, nodes);
    }

    private Judge judge(int intervals, Behaviour changed, Behaviour others) {
        Figures before = Figures.of(List.of(interval(earlier, USUAL)), NODES);
        Progress progress =
                Progress.NONE
                        .with(new Progress.Usual(3_000, usualFailedShare))
                        .withBuilds(Map.of("a", "old"))
                        .restarting(
                                "a",
                                new NodeBaseline(
                                        before, Set.copyOf(NODES), true, Map.of("Query", 0.25)))
                        .watching("new");
        // Another command may go on with the stored progress.
        Progress stored = Progress.parse(progress.toJson()).orElseThrow();
        assertThat(stored).isEqualTo(progress);
        Judge judge = new Judge(stored, 2);
        for (int i = 0; i < intervals; i++) {
            judge.add(interval(changed, others));
        }
        return judge;
    }

    @Test
    void aNodeThatWorksAsBeforeHasNoSymptom() {
        Judge judge = judge(6, USUAL.times(1.5), USUAL);

        assertThat(judge.errors()).isEmpty();
        assertThat(judge.slowness()).isEmpty();
        assertThat(judge.hasFailures()).isFalse();
    }

    @Test
    void oneFailedTestWriteInAHundredIsTheNodesFault() {
        assertThat(judge(3, USUAL.failing(0, 2), USUAL).errors())
                .contains(
                        new Judge.Symptom(
                                "6 of 1500 test requests at a have failed, and 0 of 3000 at the unchanged nodes",
                                Optional.of("a"),
                                false));
    }

    @Test
    void failuresThatOnlyClientsGetCountToo() {
        assertThat(judge(3, USUAL.failing(10, 0), USUAL).errors().orElseThrow().node())
                .contains("a");
        assertThat(judge(3, USUAL.failing(10, 0), USUAL.failing(10, 0)).errors())
                .contains(
                        new Judge.Symptom(
                                "90 of 45000 clients' requests in the cluster have failed",
                                Optional.empty(),
                                false));
    }

    @Test
    void failuresThatClientsGotBeforeDoNotCount() {
        usualFailedShare = 0.002;

        assertThat(judge(12, USUAL.failing(10, 0), USUAL).errors()).isEmpty();
    }

    @Test
    void oneIncidentOnlyProlongsTheWatchAndIsThenForgotten() {
        Judge judge = judge(2, USUAL.failing(300, 30), USUAL);

        assertThat(judge.errors()).isEmpty();
        assertThat(judge.hasFailures()).isTrue();
        for (int i = 0; i < Judge.ERROR_INTERVALS; i++) {
            judge.add(interval(USUAL, USUAL));
        }
        assertThat(judge.hasFailures()).isFalse();
    }

    @Test
    void aNodeThatIsFiveTimesSlowerIsFoundAlsoFromFarAway() {
        assertThat(judge(3, USUAL.times(5), USUAL).slowness().orElseThrow().text())
                .startsWith("the median of test reads at a is 1.50 ms, and was 0.30 ms");
        wayMillis = 30;
        assertThat(judge(3, USUAL.times(5), USUAL).slowness().orElseThrow().node()).contains("a");
    }

    @Test
    void aSlowerMachineIsComparedWithItself() {
        earlier = USUAL.times(4);

        assertThat(judge(3, earlier, USUAL).slowness()).isEmpty();
    }

    @Test
    void moreTrafficThatSlowsAllNodesIsNoSymptom() {
        Behaviour busy = USUAL.busier().times(6);

        assertThat(judge(3, busy, busy).slowness()).isEmpty();
    }

    @Test
    void symptomsUnderMoreTrafficSaySo() {
        Behaviour overloaded = USUAL.busier().failing(500, 20);

        assertThat(judge(3, overloaded, overloaded).errors().orElseThrow().hasMoreTraffic())
                .isTrue();
        assertThat(
                        judge(3, USUAL.busier().times(5), USUAL)
                                .slowness()
                                .orElseThrow()
                                .hasMoreTraffic())
                .isTrue();
    }

    @Test
    void aSlowFollowerShowsInTheWritesOfAllNodes() {
        Behaviour waiting = new Behaviour(5_000, 0, 0, 0.3, 7.5);

        assertThat(judge(3, waiting, waiting).slowness().orElseThrow().text())
                .contains("test writes at the other nodes");
        assertThat(judge(3, waiting.busier(), waiting.busier()).slowness()).isEmpty();
    }

    @Test
    void oneSlowSliceDoesNotCount() {
        Judge judge = judge(2, USUAL, USUAL);
        judge.add(interval(USUAL.times(50), USUAL));

        assertThat(judge.slowness()).isEmpty();
    }

    @Test
    void aLateFailureProlongsTheWatch() {
        Judge judge = judge(30, USUAL, USUAL);
        assertThat(judge.isInDoubt()).isFalse();

        judge.add(interval(USUAL.failing(0, 1), USUAL));

        assertThat(judge.isInDoubt()).isTrue();
        for (int i = 0; i < 8; i++) {
            judge.add(interval(USUAL, USUAL));
        }
        assertThat(judge.isInDoubt()).isFalse();
    }

    @Test
    void theRetriesThatABuildCausesAreNotMoreTraffic() {
        Behaviour retried = new Behaviour(50_000, 50_000, 0, 0.3, 1.5);

        assertThat(judge(3, retried, retried).errors().orElseThrow().hasMoreTraffic()).isFalse();
    }

    @Test
    void aBaselineFromABusyMomentHidesNoSlowNode() {
        assertThat(judge(3, USUAL.times(1.5), USUAL.times(0.3)).slowness()).isPresent();
        assertThat(judge(3, USUAL.times(0.4), USUAL.times(0.3)).slowness()).isEmpty();
    }

    @Test
    void atTheTimeLimitNoSingleMomentDecides() {
        Judge slow = judge(6, USUAL.times(5), USUAL);
        Judge good = judge(6, USUAL, USUAL);

        for (int i = 0; i < 2; i++) {
            slow.add(interval(USUAL, USUAL));
            good.add(interval(USUAL.times(5), USUAL));
        }

        assertThat(slow.slowness()).isEmpty();
        assertThat(slow.lastingSlowness()).isPresent();
        assertThat(good.slowness()).isPresent();
        assertThat(good.lastingSlowness()).isEmpty();
    }

    @Test
    void aFewRequestsThatHangShowInTheMean() {
        NodeBaseline baseline =
                new NodeBaseline(
                        Figures.of(List.of(timed(0)), NODES),
                        Set.copyOf(NODES),
                        true,
                        Map.of("Query", 0.25));
        Judge judge = new Judge(Progress.NONE.restarting("a", baseline), 2);

        judge.add(timed(0));
        assertThat(judge.slowness()).isEmpty();
        judge.add(timed(4));
        judge.add(timed(4));

        assertThat(judge.slowness().orElseThrow().text())
                .startsWith("the mean of test requests at a");
    }

    /** Of 200 writes at node a, some take a second. */
    private static Interval timed(int hanging) {
        TestResults results = new TestResults(Set.of("a"));
        for (String node : NODES) {
            for (int i = 0; i < 200; i++) {
                results.timed(
                        node, node.equals("a") && i < hanging ? 1_000_000_000 : 1_500_000, 300_000);
            }
        }
        return results.take(5, Map.of());
    }
}
