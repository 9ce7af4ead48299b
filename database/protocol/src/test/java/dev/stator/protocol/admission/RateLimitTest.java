package dev.stator.protocol.admission;

import static dev.stator.model.error.ThrottlingReason.Access.READ;
import static dev.stator.model.error.ThrottlingReason.Access.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.Throughput;
import dev.stator.model.table.ThroughputChanges;
import dev.stator.model.table.ThroughputLimits;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RateLimitTest {
    private static final Throttling ON =
            Throttling.of(ThrottlingMode.PROVISIONED, ThrottlingSetting.DEFAULT);
    private static final TableDescriptor PROVISIONED = SampleTables.wanted("orders");
    private static final TableDescriptor ON_DEMAND =
            PROVISIONED.withSettings(TableSettings.of(TableSettings.Billing.onDemand(0)));

    private static TableDescriptor tagged(String value) {
        return PROVISIONED.withSettings(
                PROVISIONED
                        .settings()
                        .withTags(new LinkedHashMap<>(Map.of(ThrottlingTag.KEY, value))));
    }

    @Test
    void aProvisionHasABurst() {
        assertThat(RateLimit.of(ON, PROVISIONED, Throughput.provisioned(7, 5), WRITE))
                .isEqualTo(new RateLimit(5, 300, Limit.PROVISIONED_THROUGHPUT));
    }

    @Test
    void onDemandTheLeastOfWarmthMaximumAndQuotaApplies() {
        assertThat(RateLimit.of(ON, ON_DEMAND, Throughput.onDemand(), READ))
                .isEqualTo(new RateLimit(12_000, 0, Limit.KEY_RANGE));
        assertThat(
                        RateLimit.of(
                                ON,
                                ON_DEMAND,
                                Throughput.onDemand().warmedTo(WRITE, 50_000),
                                WRITE))
                .isEqualTo(new RateLimit(40_000, 0, Limit.ACCOUNT));

        Throughput limited =
                new Throughput(
                        ProvisionedThroughput.NONE,
                        ThroughputChanges.NONE,
                        new ThroughputLimits(100L, 9_000L),
                        Throughput.WARM_ON_DEMAND);
        assertThat(RateLimit.of(ON, ON_DEMAND, limited, READ))
                .isEqualTo(new RateLimit(100, 300, Limit.MAX_ON_DEMAND));
        assertThat(RateLimit.of(ON, ON_DEMAND, limited, WRITE))
                .isEqualTo(new RateLimit(4_000, 0, Limit.KEY_RANGE));
    }

    @Test
    void aTagMakesATableStricterAndNeverExemptsIt() {
        assertThat(Throttling.OFF.modeOf(PROVISIONED)).isEqualTo(ThrottlingMode.OFF);
        assertThat(Throttling.OFF.modeOf(tagged("report"))).isEqualTo(ThrottlingMode.REPORT);
        assertThat(Throttling.OFF.modeOf(tagged("always"))).isEqualTo(ThrottlingMode.PROVISIONED);
        assertThat(ON.modeOf(tagged("report"))).isEqualTo(ThrottlingMode.PROVISIONED);
        assertThat(ON.modeOf(tagged("off"))).isEqualTo(ThrottlingMode.PROVISIONED);
    }

    @Test
    void nothingThrottlesBeforeTheFeatureLevel() {
        assertThat(ON.atLevel(8).modeOf(tagged("always"))).isEqualTo(ThrottlingMode.OFF);
    }
}
