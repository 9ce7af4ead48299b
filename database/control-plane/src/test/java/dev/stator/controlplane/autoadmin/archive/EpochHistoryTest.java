package dev.stator.controlplane.autoadmin.archive;

import static java.util.concurrent.TimeUnit.DAYS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.tables.SampleTables;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EpochHistoryTest {
    private static final long TODAY_MILLIS = DAYS.toMillis(100);

    @ParameterizedTest
    @CsvSource({"10, 65", "90, 90", "465, 65"})
    void recoveryThatWasEnabledByAClockFarAheadPromisesItsWholePeriod(long since, long promised) {
        TableDescriptor plain = SampleTables.active("orders", 1, 1);
        PointInTimeRecovery recovery = new PointInTimeRecovery(35, DAYS.toMillis(since));
        TableDescriptor table = plain.withSettings(plain.settings().withRecovery(recovery));

        assertThat(EpochHistory.promisedMicros(table, TODAY_MILLIS, TODAY_MILLIS))
                .isEqualTo(DAYS.toMicros(promised));
    }
}
