package dev.stator.controlplane.autoadmin.context;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.encoding.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JobQuotaTest {
    private final List<String> unfinished = new ArrayList<>();

    private int beginAll(Optional<String> asker, int level) {
        int before = unfinished.size();
        while (JobQuota.RESTORES.refusal(unfinished, asker, level).isEmpty()) {
            unfinished.add(asker.orElse("0"));
        }
        return unfinished.size() - before;
    }

    @Test
    void greedyAccountsLeaveCapacityForOthersAndForTheOperator() {
        List<Integer> begun = new ArrayList<>();
        for (int account = 0; account < 40; account++) {
            begun.add(beginAll(Optional.of("" + account), FeatureLevel.JOB_BOUNDS));
        }

        assertThat(begun).startsWith(50, 50, 50, 50, 2, 2).endsWith(0);
        assertThat(beginAll(Optional.empty(), FeatureLevel.JOB_BOUNDS)).isEqualTo(50);
    }

    @Test
    void duringAnUpgradeAllShareOneQuota() {
        assertThat(beginAll(Optional.empty(), FeatureLevel.JOB_BOUNDS - 1)).isEqualTo(50);
    }
}
