package dev.stator.controlplane.autoadmin.reports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.memds.MemDs;
import dev.stator.protocol.scheduling.TaskQueue;
import dev.stator.replication.NodeId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FailureDetectorTest {
    private static final NodeId NODE = new NodeId(1, 1);

    private final TaskQueue taskQueue = new TaskQueue();
    private final FailureDetector failures = new FailureDetector(taskQueue);

    FailureDetectorTest() {
        taskQueue.begin(0);
        failures.monitor(Set.of(NODE));
    }

    @Test
    void anUnresponsiveNodeIsDownOnlyAfterItsMemDsHasStoppedDenyingTables() {
        taskQueue.begin(MemDs.LEASE_NANOS);
        assertThat(failures.isDown(NODE)).isFalse();

        taskQueue.begin(MemDs.LEASE_NANOS * 5 / 4);
        failures.monitor(Set.of(NODE));
        assertThat(failures.isDown(NODE)).isTrue();
    }

    @Test
    void aStoppedNodeIsDownUntilItAnswers() {
        assertThat(failures.stopped(NODE)).isTrue();
        assertThat(failures.stopped(NODE)).isFalse();
        assertThat(failures.isDown(NODE)).isTrue();
        assertThat(failures.hasAnsweredAfter(NODE, -1)).isFalse();

        failures.answered(NODE);

        assertThat(failures.isDown(NODE)).isFalse();
        assertThat(failures.hasAnsweredAfter(NODE, -1)).isTrue();
    }

    @Test
    void aRemovedNodeIsNotDown() {
        failures.stopped(NODE);

        failures.monitor(Set.of());

        assertThat(failures.isDown(NODE)).isFalse();
    }
}
