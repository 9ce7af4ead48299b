package dev.stator.controlplane.autoadmin.reports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.memds.MemDs;
import dev.stator.protocol.scheduling.Agenda;
import dev.stator.replication.NodeId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FailureDetectorTest {
    private static final NodeId NODE = new NodeId(1, 1);

    private final Agenda agenda = new Agenda();
    private final FailureDetector failures = new FailureDetector(agenda);

    FailureDetectorTest() {
        agenda.begin(0);
        failures.watch(Set.of(NODE));
    }

    @Test
    void aSilentNodeIsAwayOnlyAfterItsMemDsHasStoppedDenyingTables() {
        agenda.begin(MemDs.DENIAL_NANOS);
        assertThat(failures.isAway(NODE)).isFalse();

        agenda.begin(MemDs.DENIAL_NANOS * 5 / 4);
        failures.watch(Set.of(NODE));
        assertThat(failures.isAway(NODE)).isTrue();
    }

    @Test
    void aStoppedNodeIsAwayUntilItAnswers() {
        assertThat(failures.stopped(NODE)).isTrue();
        assertThat(failures.stopped(NODE)).isFalse();
        assertThat(failures.isAway(NODE)).isTrue();
        assertThat(failures.hasAnsweredAfter(NODE, -1)).isFalse();

        failures.answered(NODE);

        assertThat(failures.isAway(NODE)).isFalse();
        assertThat(failures.hasAnsweredAfter(NODE, -1)).isTrue();
    }

    @Test
    void aRemovedNodeIsNotAway() {
        failures.stopped(NODE);

        failures.watch(Set.of());

        assertThat(failures.isAway(NODE)).isFalse();
    }
}
