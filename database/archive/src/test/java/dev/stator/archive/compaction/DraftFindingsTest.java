package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.manifest.Finding;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DraftFindingsTest {
    @Test
    void theLastDamageOutlastsFindingsThatAreNoDamage() {
        Finding damage = new Finding(Kind.OBJECT_ALTERED, 1, Optional.empty(), 0, "", false);
        DraftFindings findings = new DraftFindings(List.of(damage));
        for (int i = 0; i < ArchiveStatus.FINDINGS_MAX; i++) {
            findings.add(new Finding(Kind.TOO_LARGE, 2 + i, Optional.empty(), 0, "", true));
        }
        assertThat(findings.all()).hasSize(ArchiveStatus.FINDINGS_MAX);
        assertThat(findings.lastDamage()).contains(damage);
    }
}
