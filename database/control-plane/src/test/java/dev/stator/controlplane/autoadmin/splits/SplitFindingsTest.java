package dev.stator.controlplane.autoadmin.splits;

import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.replication.GroupId;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SplitFindingsTest {
    private final SplitFindings findings = new SplitFindings();

    private static SplitFinding reads(long group, long reads) {
        return new SplitFinding(new GroupId(group), reads, 0, SplitVerdict.CALM, Optional.empty());
    }

    @Test
    void onlyTheHottestReplicasAreKept() {
        for (int group = 2; group < SplitFindings.REPLICAS_MAX + 2; group++) {
            findings.add(NODE_A, reads(group, 100), 0);
        }
        findings.add(NODE_A, reads(7, 50), 0);
        findings.add(NODE_A, reads(100_000, 10), 0);
        findings.add(NODE_A, reads(100_001, 60), 0);

        assertThat(findings.groups().size()).isEqualTo(SplitFindings.REPLICAS_MAX);
        assertThat(findings.of(new GroupId(7)).load()).isZero();
        assertThat(findings.of(new GroupId(100_000)).load()).isZero();
        assertThat(findings.of(new GroupId(100_001)).load()).isEqualTo(60);
    }

    @Test
    void eachReplicasLatestFindingExpiresByItself() {
        findings.add(NODE_A, reads(7, 1), 0);
        findings.add(NODE_B, reads(7, 20), 0);
        findings.add(NODE_A, reads(7, 300), 1);
        findings.takeWanted(SplitFindings.FRESH_NANOS);
        assertThat(findings.of(new GroupId(7)).load()).isEqualTo(300);
        findings.takeWanted(SplitFindings.FRESH_NANOS + 1);
        assertThat(findings.groups()).isEmpty();
    }

    @Test
    void bothHalvesOfASplitCountAsHotUntilTheyCanHaveReported() {
        GroupId parent = new GroupId(7);
        GroupId child = new GroupId(8);
        findings.add(NODE_A, reads(7, 5_000), 0);
        findings.add(NODE_A, reads(9, 9_000), 0);
        findings.onSplit(parent, child, 0);
        assertThat(findings.expectedLoad(parent)).isGreaterThan(9_000);
        assertThat(findings.expectedLoad(child)).isGreaterThan(9_000);

        findings.add(NODE_A, reads(8, 2_500), 1);
        findings.takeWanted(SplitFindings.FRESH_NANOS);
        assertThat(findings.expectedLoad(parent)).isZero();
        assertThat(findings.expectedLoad(child)).isEqualTo(2_500);
    }

    @Test
    void requestsForSplitsAreBounded() {
        Optional<PlacementKey> key = Optional.of(PlacementKey.atHash(1));
        for (int group = 2; group < SplitFindings.WANTED_MAX + 3; group++) {
            findings.add(
                    NODE_A,
                    new SplitFinding(new GroupId(group), 0, 0, SplitVerdict.SPLIT_FOR_SIZE, key),
                    0);
        }
        assertThat(findings.takeWanted(0).size()).isEqualTo(SplitFindings.WANTED_MAX);
    }
}
