package dev.stator.controlplane.autoadmin.reports;

import static dev.stator.protocol.tables.SampleTables.MEMBERS;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.partitions.GroupRanges;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.stream.LongStream;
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
        assertThat(reports.find(other.group())).contains(other);
    }

    @Test
    void endedGroupsAreForgottenInBothGenerations() {
        for (long id = 2; id < 10_000; id++) {
            reports.put(new GroupRoute(new GroupId(id), NODE_A, MEMBERS, 1), 0);
        }
        for (long id = 2; id < 10_000; id += 2) {
            reports.put(
                    new GroupRoute(new GroupId(id), NODE_A, MEMBERS, 1),
                    KnownReports.GENERATION_NANOS);
        }
        reports.forget(new GroupRanges(List.of(new GroupRanges.Range(4, 9_997))));

        assertThat(
                        LongStream.range(0, 10_001)
                                .filter(id -> reports.find(new GroupId(id)).isPresent()))
                .containsExactly(2L, 3L, 9_998L, 9_999L);
    }
}
