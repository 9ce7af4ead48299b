package dev.stator.storagenode.shard.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.ReplicasHeld;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RouteReporterTest {
    private static final NodeId NODE_A = new NodeId(1, 1);
    private static final NodeId NODE_B = new NodeId(2, 2);

    private static final int MANY = RouteReporter.PAGE_GROUPS + 10;

    private final RouteReporter reporter = new RouteReporter();

    @Test
    void updatesAreReportedOnceAndPagesForEver() {
        reporter.addLed(route(5, NODE_A, 1));
        assertThat(reporter.takeUpdates()).contains(new PushRoutes(List.of(route(5, NODE_A, 1))));
        assertThat(reporter.takeUpdates()).isEmpty();
        reporter.addLed(route(5, NODE_A, 1));
        assertThat(reporter.takeUpdates()).as("nothing changed").isEmpty();
        assertThat(reporter.nextRoutes().routes()).containsExactly(route(5, NODE_A, 1));
        assertThat(reporter.nextRoutes().routes()).containsExactly(route(5, NODE_A, 1));
        reporter.addLed(route(5, NODE_A, 2));
        assertThat(reporter.takeUpdates()).isPresent();
    }

    @Test
    void whatIsNotLedAnyMoreIsNotReported() {
        reporter.addLed(route(5, NODE_A, 1));
        reporter.addLed(route(6, NODE_B, 1));
        reporter.removeLed(new GroupId(5));
        reporter.removeReplica(new GroupId(6));
        assertThat(reporter.takeUpdates()).isEmpty();
        assertThat(reporter.nextRoutes().routes()).isEmpty();
    }

    @Test
    void slicesGoRoundAllThatIsLed() {
        LongStream.rangeClosed(1, MANY).forEach(group -> reporter.addLed(route(group, NODE_A, 1)));
        List<GroupRoute> reported = new ArrayList<>(reporter.nextRoutes().routes());
        assertThat(reported).hasSize(RouteReporter.PAGE_GROUPS);
        reported.addAll(reporter.nextRoutes().routes());
        assertThat(reported).hasSize(MANY).doesNotHaveDuplicates();
        assertThat(reporter.nextRoutes().routes().getFirst()).isEqualTo(reported.getFirst());
    }

    @Test
    void slicesOfReplicasCoverAllGroupsThereCanBe() {
        LongStream.rangeClosed(1, MANY).forEach(group -> reporter.addReplica(new GroupId(group)));
        ReplicasHeld first = reporter.nextReplicas();
        ReplicasHeld second = reporter.nextReplicas();
        assertThat(first.groups()).hasSize(RouteReporter.PAGE_GROUPS);
        assertThat(second.groups()).hasSize(MANY - RouteReporter.PAGE_GROUPS);
        assertThat(reporter.nextReplicas()).isEqualTo(first);
    }

    /**
     * A receiver forgets a route after five minutes without a report, so all must be reported by
     * then.
     */
    @Test
    void aGreatManyGroupsAreReportedInThreeMinutes() {
        int many = 100_000;
        LongStream.rangeClosed(1, many).forEach(group -> reporter.addLed(route(group, NODE_A, 1)));
        int reported = 0;
        for (int i = 0; i < 180; i++) {
            reported += reporter.nextRoutes().routes().size();
        }
        assertThat(reported).isGreaterThanOrEqualTo(many);
    }

    private static GroupRoute route(long group, NodeId leader, long round) {
        return new GroupRoute(
                new GroupId(group),
                leader,
                List.of(new Member(leader, Member.Role.STORAGE)),
                round);
    }
}
