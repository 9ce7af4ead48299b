package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.key;
import static dev.stator.storagenode.partition.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.codec.BinaryReader;
import dev.stator.protocol.clock.ClockJumps;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.format.TimeRecord.UncertainInterval;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a leader's entries and watermarks report to the archive about its clock. */
class TimeRecordTest {
    private static final long SECOND = 1_000_000;
    private static final long HOUR = 3_600 * SECOND;
    private static final long START = 100 * HOUR;
    private static final TransactionId ID = new TransactionId(1, 1);

    private final LeaderFixture leader = new LeaderFixture();
    private final ScriptedHost host = leader.host;
    private long rightMicros = START;
    private long disputedMicros;
    private final ClockJumps jumps =
            new ClockJumps(
                    () -> host.wallClockMillis * 1000, () -> rightMicros, () -> disputedMicros);

    @BeforeEach
    void setClock() {
        pass(0, 0);
        host.clockJumps = jumps;
        assertThat(uncertaintyOfWatermark()).isEqualTo(UncertainInterval.NONE);
    }

    private UncertainInterval uncertaintyOfWatermark() {
        return leader.partition.timeRecordOfWatermark().uncertainty();
    }

    private void pass(long micros, long aheadMicros) {
        rightMicros += micros;
        host.wallClockMillis = (rightMicros + aheadMicros) / 1000;
    }

    private TimeRecord timeRecordOf(PartitionRequest<?> request) {
        leader.call(request);
        BinaryReader reader = new BinaryReader(leader.log.getLast().payload());
        var _ = CommandCodec.read(reader);
        return CommandCodec.readTimeRecord(reader);
    }

    private static Prepare prepare(long micros) {
        return new Prepare(
                key("t"),
                new TransactionIntent(ID, "id", micros),
                Optional.of(new PartitionRequest.Change.Put(item("t", 2))),
                Optional.empty(),
                false,
                false);
    }

    @Test
    void onlyALiftedWriteCarriesTheClockAfterAJump() {
        assertThat(timeRecordOf(put("a", 1))).isEqualTo(TimeRecord.NONE);
        pass(SECOND, HOUR);
        assertThat(timeRecordOf(put("a", 2)).uncertainty())
                .isEqualTo(new UncertainInterval(rightMicros, rightMicros + HOUR, true));
        pass(SECOND, 0);
        assertThat(timeRecordOf(put("a", 3)))
                .isEqualTo(
                        new TimeRecord(
                                rightMicros,
                                new UncertainInterval(START + SECOND, rightMicros, true)));
        pass(300 * SECOND, 0);
        assertThat(timeRecordOf(put("b", 1))).isEqualTo(TimeRecord.NONE);
    }

    @Test
    void aLiftedWriteHoldsTheClosedTimestampBelowItsTimeRecord() {
        pass(0, HOUR);
        leader.call(put("a", 1));
        pass(SECOND, 0);
        leader.send(put("a", 2));
        host.completeReads();
        pass(SECOND, 0);
        assertThat(leader.partition.closeTimestamp(rightMicros)).hasValue(START + SECOND - 1);
    }

    @Test
    void aJumpAheadMakesTheSkippedTimeUncertainForFiveMinutes() {
        pass(SECOND, 5 * SECOND);
        UncertainInterval skipped =
                new UncertainInterval(START + SECOND, START + 6 * SECOND, false);
        assertThat(timeRecordOf(put("a", 1)).uncertainty()).isEqualTo(skipped);
        pass(299 * SECOND, 5 * SECOND);
        assertThat(uncertaintyOfWatermark()).isEqualTo(skipped);

        pass(SECOND, 5 * SECOND);

        assertThat(timeRecordOf(put("b", 1))).isEqualTo(TimeRecord.NONE);
    }

    @ParameterizedTest
    @ValueSource(longs = {-120 * SECOND, 5 * SECOND})
    void aCorrectionWhileNothingIsLedCountsFromWhenItHappened(long aheadMicros) {
        pass(SECOND, aheadMicros);
        assertThat(uncertaintyOfWatermark()).isNotEqualTo(UncertainInterval.NONE);
        pass(2 * SECOND, 0);
        jumps.onTick();
        long endMicros = rightMicros + Math.max(0, aheadMicros);

        pass(200 * SECOND, 0);
        jumps.onTick();

        assertThat(uncertaintyOfWatermark().toMicros()).isEqualTo(endMicros);
        pass(299 * SECOND, 0);
        assertThat(uncertaintyOfWatermark().toMicros())
                .as("told for five minutes")
                .isEqualTo(endMicros);
    }

    @ParameterizedTest
    @ValueSource(longs = {-HOUR, -3 * SECOND, HOUR})
    void aWrongClockWhileNothingIsLedChangesNoUncertainty(long offMicros) {
        pass(SECOND, 5 * SECOND);
        UncertainInterval before = uncertaintyOfWatermark();
        pass(SECOND, offMicros);
        jumps.onTick();
        pass(SECOND, 5 * SECOND);
        jumps.onTick();
        assertThat(uncertaintyOfWatermark()).isEqualTo(before).isNotEqualTo(UncertainInterval.NONE);
    }

    @Test
    void aFirstJumpMakesTheTimeOfTheEntryThatFindsItUncertain() {
        pass(SECOND, 5 * SECOND);
        jumps.onTick();
        pass(100 * SECOND, 5 * SECOND);
        assertThat(timeRecordOf(put("a", 1)).uncertainty())
                .isEqualTo(new UncertainInterval(rightMicros, rightMicros + 5 * SECOND, false));
    }

    @Test
    void aJumpThatIsUndoneMakesNoEarlierTimeUncertain() {
        pass(SECOND, 5 * SECOND);
        leader.call(put("a", 1));
        pass(100 * SECOND, 0);

        assertThat(uncertaintyOfWatermark())
                .isEqualTo(new UncertainInterval(START + SECOND, START + 106 * SECOND, false));
    }

    @Test
    void aClockThatIsSetBackInStepsMayHaveBeenAheadForAnHour() {
        pass(10 * SECOND, -3 * SECOND);
        assertThat(uncertaintyOfWatermark())
                .isEqualTo(
                        new UncertainInterval(
                                START + 7 * SECOND - HOUR, START + 10 * SECOND, false));
        pass(SECOND, -8 * SECOND);
        assertThat(uncertaintyOfWatermark())
                .isEqualTo(
                        new UncertainInterval(
                                START + 3 * SECOND - HOUR, START + 10 * SECOND, false));
    }

    @Test
    void aLongJumpBackIsLeftToTheArchiveAndItsEndSkipsNothingThatALogHas() {
        pass(SECOND, -HOUR);
        assertThat(uncertaintyOfWatermark()).isEqualTo(UncertainInterval.NONE);
        pass(SECOND, 0);
        assertThat(uncertaintyOfWatermark())
                .isEqualTo(new UncertainInterval(rightMicros - HOUR, rightMicros, true));
    }

    @Test
    void aCorrectionLongAfterTheLastLeadershipLeavesNoUncertainty() {
        pass(HOUR, -3 * SECOND);

        assertThat(uncertaintyOfWatermark()).isEqualTo(UncertainInterval.NONE);
    }

    @Test
    void whatAClockDoesWhileNothingIsLedLeavesNoUncertainty() {
        leader.partition.stopLeading();
        pass(SECOND, -3 * SECOND);
        pass(SECOND, 0);
        leader.lead();

        assertThat(uncertaintyOfWatermark()).isEqualTo(UncertainInterval.NONE);
    }

    @ParameterizedTest
    @ValueSource(longs = {2 * SECOND, -2 * SECOND, HOUR, -HOUR})
    void theTimesBetweenALeadersClockAndThatOfHalfTheNodesAreUncertain(long offMicros) {
        disputedMicros = offMicros;
        pass(SECOND, 0);
        assertThat(timeRecordOf(put("a", 1)).uncertainty())
                .isEqualTo(UncertainInterval.between(rightMicros, rightMicros + offMicros));

        disputedMicros = 0;
        pass(SECOND, 0);
        assertThat(timeRecordOf(put("b", 1))).isEqualTo(TimeRecord.NONE);
    }

    @Test
    void aTransactionThatIsAheadKeepsItsTimestampAndMakesEarlierTimesUncertain() {
        TimeRecord timeRecord =
                new TimeRecord(
                        START + 5 * SECOND,
                        new UncertainInterval(START, START + 5 * SECOND, false));
        assertThat(timeRecordOf(prepare(timeRecord.micros()))).isEqualTo(timeRecord);
        assertThat(timeRecordOf(new Finish(key("t"), ID, true))).isEqualTo(timeRecord);
    }

    @Test
    void noWatermarkComesBeforeATransactionOfTheJumpHasEnded() {
        pass(0, HOUR);
        leader.call(prepare(START + HOUR));
        pass(SECOND, 0);
        assertThat(leader.partition.closeTimestamp(rightMicros)).isEmpty();
        leader.call(new Finish(key("t"), ID, true));
        assertThat(leader.partition.closeTimestamp(rightMicros)).hasValue(rightMicros);
    }
}
