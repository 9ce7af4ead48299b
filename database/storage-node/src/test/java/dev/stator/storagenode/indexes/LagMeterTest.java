package dev.stator.storagenode.indexes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.storagenode.indexes.FeedSender.Lag;
import org.junit.jupiter.api.Test;

class LagMeterTest {
    private final LagMeter meter = new LagMeter();

    @Test
    void whatTheIndexLacksIsAsOldAsItsOldestRecordOrOlder() {
        meter.update(100, 0, 10);
        meter.update(200, 0, 20);
        assertThat(meter.read(200, 0, 25)).isEqualTo(new Lag(200, 15));
        meter.update(200, 100, 30);
        assertThat(meter.read(200, 100, 30)).isEqualTo(new Lag(100, 20));
        meter.update(200, 200, 40);
        assertThat(meter.read(200, 200, 50)).isEqualTo(Lag.NONE);
    }
}
