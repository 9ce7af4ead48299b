package dev.stator.core.autoadmin.reports;

import static dev.stator.core.metadata.SampleTables.MEMBERS;
import static dev.stator.core.metadata.SampleTables.NODE_A;
import static dev.stator.core.metadata.SampleTables.NODE_B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.wire.MetadataMessage.GroupRoute;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import org.junit.jupiter.api.Test;

class KnownReportsTest {
    private static final GroupId GROUP = new GroupId(7);

    private final KnownReports<GroupRoute> reports = KnownReports.ofRoutes();

    private static GroupRoute route(NodeId leader, long ballotRound) {
        return new GroupRoute(GROUP, leader, MEMBERS, ballotRound);
    }

    @Test
    void aLateWordOfAnEarlierLeaderChangesNothing() {
        reports.put(route(NODE_B, 2), 0);
        reports.put(route(NODE_A, 1), 1);
        assertThat(reports.find(GROUP)).contains(route(NODE_B, 2));
        reports.put(route(NODE_A, 3), 2);
        assertThat(reports.find(GROUP)).contains(route(NODE_A, 3));
    }

    @Test
    void whatIsNotRepeatedIsForgotten() {
        GroupRoute other = new GroupRoute(new GroupId(8), NODE_A, MEMBERS, 1);
        reports.put(route(NODE_B, 2), 0);
        reports.put(other, KnownReports.GENERATION_NANOS);
        assertThat(reports.find(GROUP)).isPresent();
        reports.put(other, 2 * KnownReports.GENERATION_NANOS);
        assertThat(reports.find(GROUP)).isEmpty();
    }
}
