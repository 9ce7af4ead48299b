package dev.stator.core.partition;

import static dev.stator.core.partition.Requests.item;
import static dev.stator.core.partition.Requests.key;
import static dev.stator.core.partition.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.format.ClockState;
import dev.stator.core.format.CommandCodec;
import dev.stator.core.format.Dating;
import dev.stator.core.format.Dating.Doubt;
import dev.stator.core.wire.PartitionRequest;
import dev.stator.core.wire.PartitionRequest.Finish;
import dev.stator.core.wire.PartitionRequest.Prepare;
import dev.stator.core.wire.TransactionId;
import dev.stator.core.wire.TransactionMark;
import dev.stator.model.codec.BinaryReader;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a leader's entries and marks tell the archive about its clock. */
class DatingTest {
    private static final long SECOND = 1_000_000;
    private static final long HOUR = 3_600 * SECOND;
    private static final long START = 100 * HOUR;
    private static final TransactionId ID = new TransactionId(1, 1);

    private final LeaderFixture leader = new LeaderFixture();
    private final ScriptedHost host = leader.host;
    private long rightMicros = START;
    private ClockDispute dispute = ClockDispute.NONE;

    @BeforeEach
    void setClock() {
        pass(0, 0);
        start(0, ClockState.NONE);
    }

    private void start(long settleLagMicros, ClockState past) {
        host.clockJumps =
                new ClockJumps(
                        () -> host.wallClockMillis * 1000,
                        () -> rightMicros,
                        () -> dispute,
                        settleLagMicros,
                        past);
    }

    private void pass(long micros, long aheadMicros) {
        rightMicros += micros;
        host.wallClockMillis = (rightMicros + aheadMicros) / 1000;
    }

    private Dating datingOf(PartitionRequest<?> request) {
        leader.call(request);
        BinaryReader reader = new BinaryReader(leader.log.getLast().payload());
        var _ = CommandCodec.read(reader);
        return CommandCodec.readDating(reader);
    }

    private static Prepare prepare(long micros) {
        return new Prepare(
                key("t"),
                new TransactionMark(ID, "id", micros),
                Optional.of(new PartitionRequest.Change.Put(item("t", 2))),
                Optional.empty(),
                false,
                false);
    }

    @Test
    void onlyALiftedWriteCarriesTheClockAfterAJump() {
        assertThat(datingOf(put("a", 1))).isEqualTo(Dating.NONE);
        pass(SECOND, HOUR);
        assertThat(datingOf(put("a", 2)).doubt())
                .isEqualTo(new Doubt(rightMicros, rightMicros + HOUR, true));
        pass(SECOND, 0);
        assertThat(datingOf(put("a", 3))).isEqualTo(new Dating(rightMicros, Doubt.NONE));
        assertThat(datingOf(put("b", 1))).isEqualTo(Dating.NONE);
    }

    @Test
    void aLiftedWriteHoldsTheSettledTimeBelowItsDating() {
        pass(0, HOUR);
        leader.call(put("a", 1));
        pass(SECOND, 0);
        leader.send(put("a", 2));
        host.completeReads();
        pass(SECOND, 0);
        assertThat(leader.partition.settle(rightMicros)).hasValue(START + SECOND - 1);
    }

    @Test
    void aShortJumpIsDoubtedForAMinuteAndAgainWhenItIsTakenBack() {
        pass(SECOND, 5 * SECOND);
        assertThat(datingOf(put("a", 1)).doubt())
                .isEqualTo(new Doubt(START + SECOND, START + 6 * SECOND, false));
        pass(2 * HOUR, 5 * SECOND);
        assertThat(datingOf(put("a", 2))).isEqualTo(Dating.NONE);
        long stamped = rightMicros + 5 * SECOND;
        pass(30 * SECOND, 0);
        for (int mark = 0; mark < 4; mark++) {
            assertThat(leader.partition.datingOfMark(rightMicros).doubt())
                    .isEqualTo(new Doubt(START + SECOND, stamped + 1, false));
            pass(30 * SECOND, 0);
        }
        assertThat(leader.partition.datingOfMark(rightMicros))
                .isEqualTo(new Dating(rightMicros, Doubt.NONE));
    }

    @Test
    void laterMarksDoNotProlongTheGapThatTheFirstHasEnded() {
        pass(0, HOUR);
        leader.call(put("a", 1));
        pass(100 * SECOND, 0);
        long firstMicros = rightMicros;
        assertThat(leader.partition.datingOfMark(rightMicros).doubt())
                .isEqualTo(new Doubt(START, START + HOUR + 1, false));
        pass(30 * SECOND, 0);
        assertThat(leader.partition.datingOfMark(rightMicros).doubt())
                .isEqualTo(new Doubt(START, firstMicros - 1, false));
    }

    @Test
    void aNewLeaderDoubtsTheWritesOfItsPredecessors() {
        pass(10 * SECOND, -3 * SECOND);
        leader.partition.stopLeading();
        leader.lead();
        pass(10 * SECOND, -3 * SECOND);
        assertThat(leader.partition.datingOfMark(START).doubt())
                .isEqualTo(new Doubt(START - 3 * SECOND, START + 10 * SECOND, false));
    }

    @ParameterizedTest
    @ValueSource(longs = {-22, -18})
    void aSecondStepOfACorrectionKeepsTheDoubtOfTheFirst(long seconds) {
        pass(100 * SECOND, 0);
        leader.call(put("a", 1));
        pass(0, -20 * SECOND);
        leader.call(put("b", 1));
        pass(SECOND, seconds * SECOND);
        Doubt doubt = leader.partition.datingOfMark(START).doubt();
        assertThat(doubt.fromMicros()).isLessThanOrEqualTo(START - 20 * SECOND);
        assertThat(doubt.toMicros()).isEqualTo(START + 100 * SECOND);
    }

    @Test
    void aClockThatIsSetBackMayHaveBeenAheadSinceTheStart() {
        pass(10 * SECOND, 0);
        leader.call(put("a", 1));
        pass(10 * SECOND, -3 * SECOND);
        assertThat(leader.partition.datingOfMark(START).doubt())
                .isEqualTo(new Doubt(START - 3 * SECOND, START + 10 * SECOND + 1, false));
    }

    @Test
    void aNodeOfAClusterDoubtsThePastOnlyIfItGoesOnLeading() {
        start(60 * SECOND, ClockState.NONE);
        leader.call(put("a", 1));
        pass(10 * SECOND, -3 * SECOND);
        assertThat(leader.partition.datingOfMark(START).doubt()).isEqualTo(Doubt.NONE);
        pass(15 * SECOND, -3 * SECOND);
        assertThat(leader.partition.datingOfMark(START).doubt().isEmpty()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(longs = {2 * SECOND, -2 * SECOND})
    void aLeaderDoubtsTheMomentsBetweenItsClockAndThatOfTheOnlyOtherNode(long offMicros) {
        dispute = dispute.goesOn(offMicros, START);
        long other = START - offMicros;
        assertThat(datingOf(put("a", 1)).doubt())
                .isEqualTo(new Doubt(Math.min(START, other), Math.max(START, other), false));
        dispute = ClockDispute.NONE;
        assertThat(datingOf(put("b", 1))).isEqualTo(Dating.NONE);
    }

    @Test
    void aComparisonFromBeforeAJumpBackDoubtsNothing() {
        start(60 * SECOND, ClockState.NONE);
        pass(SECOND, 600 * SECOND);
        leader.call(put("a", 1));
        dispute = dispute.goesOn(600 * SECOND, START);
        pass(SECOND, 0);
        assertThat(datingOf(put("b", 1))).isEqualTo(Dating.NONE);
    }

    @Test
    void aJumpAheadIsDoubtedAlsoIfItUndoesAnEarlierJump() {
        start(60 * SECOND, ClockState.NONE);
        pass(SECOND, -3 * SECOND);
        leader.call(put("a", 1));
        pass(600 * SECOND, 0);
        assertThat(datingOf(put("b", 1)).doubt())
                .isEqualTo(new Doubt(rightMicros - 3 * SECOND, rightMicros, false));
    }

    /** The clock of this node ends so far ahead of that of the test, as do the others. */
    private Doubt doubtAfterADisputeOfTenMinutes(long firstAheadMicros, long lastAheadMicros) {
        start(60 * SECOND, ClockState.NONE);
        pass(10 * SECOND, firstAheadMicros);
        leader.call(put("a", 1));
        leader.partition.stopLeading();
        dispute = dispute.goesOn(-3 * SECOND, rightMicros + firstAheadMicros);
        pass(600 * SECOND, lastAheadMicros);
        dispute = dispute.endedAt(rightMicros + lastAheadMicros);
        leader.lead();
        pass(30 * SECOND, lastAheadMicros);
        return leader.partition.datingOfMark(START).doubt();
    }

    @Test
    void aNodeDoubtsTheTimeInWhichTheOthersWereAheadOnceTheyAreSetBack() {
        assertThat(doubtAfterADisputeOfTenMinutes(0, 0))
                .isEqualTo(new Doubt(START + 10 * SECOND, START + 618 * SECOND, false));
    }

    @Test
    void aDisputeOfDaysCostsAnHour() {
        dispute = dispute.goesOn(-3 * SECOND, START - 50 * HOUR).endedAt(START);
        leader.partition.stopLeading();
        leader.lead();
        assertThat(leader.partition.datingOfMark(START).doubt())
                .isEqualTo(new Doubt(START - HOUR, START + 3 * SECOND, false));
    }

    @Test
    void aNodeThatWasCorrectedFirstTellsOfItOnceTheOthersHaveFollowed() {
        assertThat(doubtAfterADisputeOfTenMinutes(-3 * SECOND, -3 * SECOND))
                .isEqualTo(new Doubt(START - 3 * SECOND, START + 615 * SECOND, false));
    }

    @Test
    void aNodeThatWasBehindAloneDoubtsNoWriteOfTheOthers() {
        assertThat(doubtAfterADisputeOfTenMinutes(0, 3 * SECOND)).isEqualTo(Doubt.NONE);
    }

    private void restart(long downMicros, long aheadMicros, UnaryOperator<ClockState> kept) {
        ClockState past = kept.apply(Objects.requireNonNull(host.clockJumps).state());
        leader.partition.stopLeading();
        pass(downMicros, aheadMicros);
        start(0, past);
    }

    @ParameterizedTest
    @ValueSource(longs = {8 * SECOND, 2 * HOUR})
    void aClockThatIsSetBackBetweenTwoRunsMayHaveBeenAheadInTheFirst(long micros) {
        pass(3 * HOUR, 0);
        restart(5 * HOUR, -micros, past -> past);
        pass(5 * 60 * SECOND, -micros);
        leader.lead();
        assertThat(leader.partition.datingOfMark(START).doubt())
                .isEqualTo(
                        new Doubt(
                                START + 2 * HOUR - micros, START + 3 * HOUR + 120 * SECOND, false));
    }

    @Test
    void aStartFarInThePastDoubtsNoMomentOfTheEarlierRun() {
        pass(3 * HOUR, 0);
        restart(HOUR, -50 * HOUR, past -> past);
        leader.lead();
        assertThat(leader.partition.datingOfMark(START).doubt()).isEqualTo(Doubt.NONE);
    }

    @Test
    void aCorrectionIsToldAfterARebootUnlessThereWasTimeBefore() {
        pass(10 * SECOND, -3 * SECOND);
        restart(HOUR, -3 * SECOND, ClockState::afterReboot);
        leader.lead();
        assertThat(leader.partition.datingOfMark(START).doubt())
                .isEqualTo(new Doubt(START - 3 * SECOND, START + 10 * SECOND, false));
        pass(120 * SECOND, -3 * SECOND);
        restart(SECOND, -3 * SECOND, past -> past);
        leader.lead();
        assertThat(leader.partition.datingOfMark(START).doubt()).isEqualTo(Doubt.NONE);
    }

    @Test
    void aTransactionThatIsAheadKeepsItsTimestampAndDoubtsTheMomentsBefore() {
        Dating dating = new Dating(START + 5 * SECOND, new Doubt(START, START + 5 * SECOND, false));
        assertThat(datingOf(prepare(dating.micros()))).isEqualTo(dating);
        assertThat(datingOf(new Finish(key("t"), ID, true))).isEqualTo(dating);
    }

    @Test
    void noMarkComesBeforeATransactionOfTheJumpHasEnded() {
        pass(0, HOUR);
        leader.call(prepare(START + HOUR));
        pass(SECOND, 0);
        assertThat(leader.partition.settle(rightMicros)).isEmpty();
        leader.call(new Finish(key("t"), ID, true));
        assertThat(leader.partition.settle(rightMicros)).hasValue(rightMicros);
    }
}
