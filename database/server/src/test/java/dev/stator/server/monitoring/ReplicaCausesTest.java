package dev.stator.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.AlarmRegistry;
import dev.stator.protocol.alarms.Condition;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 0 leads partitions that have members on five other nodes, and reads them every 10 s. */
class ReplicaCausesTest {
    private static final int NODES = 6;
    private static final NodeList ALL =
            new NodeList(
                    1,
                    IntStream.range(0, NODES)
                            .mapToObj(i -> new ClusterNode(id(i), "n" + i, "n" + i, "", false))
                            .toList());

    private record Scene(IntPredicate isDown, List<ReplicaStatus> replicas) {}

    private static NodeId id(int node) {
        return new NodeId(7, node);
    }

    private static ReplicaStatus replica(
            int group, boolean serves, boolean whole, IntPredicate lags) {
        return replica(group, true, Ballot.NONE, serves, whole, lags);
    }

    @SuppressWarnings("NullAway") // The alarms read none of the parts that are null.
    private static ReplicaStatus replica(
            int group,
            boolean leads,
            Ballot ballot,
            boolean serves,
            boolean whole,
            IntPredicate lags) {
        List<Member> members =
                IntStream.range(0, NODES)
                        .mapToObj(i ->
                                new Member(
                                        id(i),
                                        i > 0 && lags.test(i)
                                                ? Member.Role.ABSENT
                                                : Member.Role.STORAGE))
                        .toList();
        return new ReplicaStatus(
                new GroupId(group),
                leads,
                serves,
                ballot,
                0,
                0,
                0,
                Configuration.first(members),
                false,
                whole,
                false,
                false,
                new LinkedHashMap<>(),
                null,
                0,
                new LinkedHashMap<>(),
                null,
                null);
    }

    private static List<Condition> read(List<ReplicaStatus> replicas, Reachability reachability) {
        Scrape all = new Scrape();
        all.add(Metric.NODES_UNHEARD, reachability.names(false).size(), "n0");
        all.add(
                Metric.REPLICAS_LEADERLESS,
                replicas.stream().filter(it -> !it.serves()).count(),
                "n0");
        all.add(
                Metric.REPLICAS_INCOMPLETE,
                replicas.stream().filter(it -> !it.hasItems()).count(),
                "n0");
        all.add(
                Metric.MEMBERS_ABSENT,
                replicas.stream()
                        .flatMap(it -> it.configuration().members().stream())
                        .filter(reachability::isDown)
                        .count(),
                "n0");
        return new ReplicaCauses("n0", id(0), replicas, reachability).addTo(MetricAlarms.of(all));
    }

    @Test
    void aLeaderThatAnswersThroughARelayIsALeader() {
        ReplicaStatus follower = replica(1, false, new Ballot(1, id(1)), false, true, _ -> false);
        Predicate<NodeId> isLeader = id(1)::equals;

        assertThat(new Reachability(() -> ALL, isLeader.negate(), isLeader).hasLeader(follower))
                .isTrue();
        assertThat(new Reachability(() -> ALL, isLeader.negate(), _ -> false).hasLeader(follower))
                .isFalse();
        assertThat(new Reachability(() -> ALL, id(0)::equals, isLeader).hasLeader(follower))
                .as("without a quorum")
                .isFalse();
    }

    /** The member that hears all may have no replica, and then nobody else would tell. */
    @Test
    void aReplicaThatKnowsNoLeaderLacksOneBesideABrokenLink() {
        ReplicaStatus restarted = replica(1, false, Ballot.NONE, false, true, _ -> false);
        Predicate<NodeId> isRelayed = id(1)::equals;

        assertThat(new Reachability(() -> ALL, isRelayed.negate(), isRelayed).hasLeader(restarted))
                .isFalse();
    }

    /** Returns the alarms that fire within ten minutes. */
    private static Set<String> fired(IntFunction<Scene> scenes) {
        AlarmRegistry book = new AlarmRegistry();
        Set<String> fired = new LinkedHashSet<>();
        List<Condition> reading = List.of();
        for (int second = 0; second < 600; second++) {
            Scene scene = scenes.apply(second);
            Reachability reachability =
                    new Reachability(
                            () -> ALL, node -> !scene.isDown.test((int) node.low()), _ -> false);
            if (second % 10 == 0) {
                reading = read(scene.replicas, reachability);
            }
            List<Condition> all = new ArrayList<>(reading);
            reachability
                    .names(false)
                    .forEach(node -> all.add(new Condition(AlarmKind.NODE_UNREACHABLE, node, "")));
            book.update(all, 0, second * 1_000L).forEach(alarm -> fired.add(alarm.name()));
        }
        return fired;
    }

    /** Each node is down, and then catches up. The partition has no leader after each stop. */
    private static Scene rollingRestart(int second, int down, int pause, int catchUp) {
        IntFunction<Integer> sinceStop =
                node -> node == 0 ? -1 : second - (node - 1) * (down + pause);
        boolean serves =
                IntStream.range(1, NODES)
                        .map(sinceStop::apply)
                        .noneMatch(since -> since >= 0 && since < down);
        return new Scene(
                node -> sinceStop.apply(node) >= 0 && sinceStop.apply(node) < down,
                List.of(
                        replica(
                                2,
                                serves,
                                true,
                                node ->
                                        sinceStop.apply(node) >= 0
                                                && sinceStop.apply(node) < down + catchUp)));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 19, 29})
    void aRollingRestartFiresNoAlarm(int down) {
        for (int start = 20; start < 30; start++) {
            for (int pause : List.of(10, 20, 45)) {
                for (int catchUp : List.of(5, 25, 50)) {
                    int first = start;
                    assertThat(
                                    fired(second ->
                                            rollingRestart(second - first, down, pause, catchUp)))
                            .as("start %d, pause %d, catch-up %d", start, pause, catchUp)
                            .isEmpty();
                }
            }
        }
    }

    @Test
    void repeatedSplitsFireNoAlarm() {
        assertThat(
                        fired(second -> {
                            boolean isNew = second % 50 < 40;
                            return new Scene(
                                    _ -> false,
                                    List.of(
                                            replica(
                                                    2 + second / 50,
                                                    !isNew,
                                                    !isNew,
                                                    node -> isNew && node == 1)));
                        }))
                .isEmpty();
    }

    @Test
    void aPartitionThatKeepsFailingFires() {
        assertThat(
                        fired(second -> {
                            boolean isWell = second % 50 >= 40;
                            return new Scene(
                                    _ -> false, List.of(replica(2, isWell, isWell, _ -> false)));
                        }))
                .containsExactlyInAnyOrder("NoLeader", "ReplicasMissing");
    }

    @Test
    void aReplicaThatIsDownAndBehindInTurnFires() {
        assertThat(
                        fired(second ->
                                new Scene(
                                        node -> node == 1 && second % 30 < 10,
                                        List.of(
                                                replica(
                                                        2,
                                                        true,
                                                        true,
                                                        node -> node == 1 && second % 30 < 20)))))
                .containsExactly("ReplicasMissing");
    }

    @Test
    void aLostNodeThatReturnsAndCatchesUpFiresOnlyNodeUnheard() {
        assertThat(
                        fired(second ->
                                new Scene(
                                        node -> node == 1 && second >= 30 && second < 200,
                                        List.of(
                                                replica(
                                                        2,
                                                        true,
                                                        true,
                                                        node ->
                                                                node == 1
                                                                        && second >= 30
                                                                        && second < 250)))))
                .containsExactly("NodeUnheard");
    }
}
