package dev.stator.controlplane.autoadmin.splits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HeatHistoryTest {
    private static final GroupId GROUP = new GroupId(7);
    private static final NodeId NODE = new NodeId(1, 1);
    private static final int QUARTER_HOUR = 900;
    private static final int DAY = 86_400;

    private final HeatHistory history = new HeatHistory(0);

    /** Samples at that second, with the same reads in each of the groups from..to. */
    private void sample(long second, long reads, long from, long to) {
        SplitFindings findings = new SplitFindings();
        for (long group = from; group <= to; group++) {
            findings.add(
                    NODE,
                    new SplitFinding(
                            new GroupId(group), reads, 1, SplitVerdict.CALM, Optional.empty()),
                    0);
        }
        history.sample(TimeUnit.SECONDS.toNanos(second), findings, _ -> true);
    }

    private void sample(long second, long reads) {
        sample(second, reads, GROUP.value(), GROUP.value());
    }

    @Test
    void eachStepKeepsItsHighestRateAndMissedStepsAreEmpty() {
        assertThat(history.window(DAY).reads(GROUP)).isEmpty();
        sample(10, 5);
        sample(20, 1_000_000);
        sample(50, 3);
        assertThat(history.window(QUARTER_HOUR).reads(GROUP))
                .containsExactly(5, HeatHistory.RATE_MAX, 0, 0, 3);
        assertThat(history.window(QUARTER_HOUR).writes(GROUP)).containsExactly(1, 1, 0, 0, 1);
        assertThat(history.window(DAY).reads(GROUP)).containsExactly(HeatHistory.RATE_MAX);
    }

    @Test
    void oldStepsLeaveTheFineRingAndStayInTheCoarseOne() {
        sample(10, 500);
        sample(1_000, 2);
        HeatHistory.HeatWindow fine = history.window(QUARTER_HOUR);
        assertThat(fine.reads(GROUP)).hasSize(HeatHistory.STEPS).endsWith(2).doesNotContain(500);
        assertThat(fine.fromNanos()).isEqualTo(TimeUnit.SECONDS.toNanos(100));
        assertThat(history.window(DAY).reads(GROUP)).containsExactly(500, 2);
    }

    @Test
    void aFullHistoryGivesUpIdlePartitionsForBusyOnes() {
        sample(10, 5, 1, HeatHistory.GROUPS_MAX + 1);
        GroupId late = new GroupId(HeatHistory.GROUPS_MAX + 1);
        assertThat(history.window(DAY).peak(late)).isZero();
        sample(20, 5, late.value(), late.value());
        assertThat(history.window(DAY).peak(late)).isPositive();
        assertThat(history.window(DAY).peak(GROUP)).isZero();
    }
}
