package dev.stator.server.network.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.NodeId;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WallClocksTest {
    private static final NodeId A = new NodeId(0, 1);
    private static final NodeId B = new NodeId(0, 2);

    private long wallMillis = 1_700_000_000_000L;
    private long nanos;
    private final WallClocks clocks = new WallClocks(() -> wallMillis, () -> nanos);

    /** The other node's clock is so much ahead. */
    private void hear(NodeId node, long aheadMillis) {
        hear(node, aheadMillis, 0);
    }

    /** A word in each direction, both so long on their way. */
    private void hear(NodeId node, long aheadMillis, long delayMillis) {
        WallClocks other = new WallClocks(() -> wallMillis + aheadMillis, () -> nanos);
        byte[] its = other.readingFor(B);
        byte[] own = clocks.readingFor(node);
        wallMillis += delayMillis;
        nanos += TimeUnit.MILLISECONDS.toNanos(delayMillis);
        clocks.onReading(node, its);
        clocks.onAnswer(node, other.onReading(new NodeId(0, 3), own));
    }

    @Test
    void aClockIsWrongThatIsFarFromMostOthers() {
        hear(A, 501);
        assertThat(clocks.isRight()).as("it may be the other one").isTrue();
        hear(B, 700);
        assertThat(clocks.isRight()).isFalse();
        assertThat(clocks.offMillis()).isEqualTo(-501);

        wallMillis += 600; // It is set.
        for (int i = 0; i < 5; i++) {
            hear(A, -99);
            hear(B, 100);
        }
        assertThat(clocks.isRight()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {3_600_000, -3_600_000})
    void theTimeOfTheOthersIsAgreedUntilTheFirstWordsAfterACorrection(long errorMillis) {
        long rightMillis = wallMillis;
        wallMillis += errorMillis;
        for (int i = 0; i < 5; i++) {
            hear(A, -errorMillis);
            hear(B, -errorMillis);
            assertThat(clocks.agreedMillis()).isEqualTo(rightMillis);
        }

        wallMillis = rightMillis;
        hear(A, 0);
        hear(B, 0);
        assertThat(clocks.agreedMillis()).isEqualTo(rightMillis);
    }

    @Test
    void aClockThatIsNearlyRightKeepsItsOwnTime() {
        hear(A, 250);
        hear(B, 250);

        assertThat(clocks.agreedMillis()).isEqualTo(wallMillis);
    }

    @ParameterizedTest
    @ValueSource(longs = {3_600_000, -3_600_000, 300})
    void aJumpOfThisClockAloneMovesNoLeadersTimeFromLevelElevenOn(long errorMillis) {
        long rightMillis = wallMillis;
        hear(A, 0);
        hear(B, 0);

        wallMillis += errorMillis;

        assertThat(clocks.leaderMillis(11)).isEqualTo(rightMillis);
        assertThat(clocks.disputedMillis(11)).isZero();
        assertThat(clocks.leaderMillis(10)).isEqualTo(wallMillis);
        assertThat(clocks.disputedMillis(10)).isEqualTo(errorMillis == 300 ? 0 : -errorMillis);
    }

    @Test
    void aNodeThatHearsNobodyReturnsToItsOwnClock() {
        hear(A, 9_000);
        hear(B, 9_000);
        nanos += TimeUnit.SECONDS.toNanos(15);

        assertThat(clocks.agreedMillis()).isEqualTo(wallMillis);
    }

    @Test
    void oneWrongClockOfThreeMakesNoOtherWrong() {
        hear(A, -86_400_000);
        hear(B, 3);
        assertThat(clocks.offMillis()).isZero();
        assertThat(clocks.isRight()).isTrue();
    }

    @Test
    void aClockIsDisputedUntilMostClocksConfirmIt() {
        hear(A, 500);
        assertThat(clocks.disputedMillis(11)).isZero();
        hear(A, -2_000);
        assertThat(clocks.isRight()).isTrue();
        assertThat(clocks.disputedMillis(11)).isEqualTo(-2_000);

        hear(B, 0);
        assertThat(clocks.disputedMillis(11)).isZero();
    }

    @Test
    void noDelayMakesARightClockWrong() {
        for (int i = 0; i < 10; i++) {
            hear(A, 0, 3_000);
            hear(B, 0, 3_000);
            assertThat(clocks.disputedMillis(11)).isZero();
            assertThat(clocks.offMillis()).isZero();
        }
    }

    @Test
    void aClockThatJumpsAheadIsWrongWithTheNextWordsAndStaysSoWhereOthersAreLate() {
        hear(A, 0);
        hear(B, 0);
        hear(A, -800, 100);
        hear(B, -800, 100);
        assertThat(clocks.offMillis()).isEqualTo(700);
        hear(A, -800, 3_000);
        hear(B, -800, 3_000);
        assertThat(clocks.offMillis()).isEqualTo(700);
    }

    @Test
    void ofNodesThatNeverAnswerTheBestOfFiveWordsCounts() {
        for (long lateMillis : new long[] {3_000, 900, 3_000, 3_000, 3_000}) {
            assertThat(clocks.isRight()).isTrue();
            byte[] word = ByteBuffer.allocate(8).putLong(wallMillis - lateMillis).array();
            clocks.onReading(A, word);
            clocks.onReading(B, word);
        }
        assertThat(clocks.offMillis()).isEqualTo(900);
    }

    @Test
    void whoSaysNothingAnyMoreDoesNotCount() {
        hear(A, 0);
        hear(B, 9_000);
        nanos += TimeUnit.SECONDS.toNanos(20);
        hear(A, 30_000);
        assertThat(clocks.isRight()).isTrue();
    }

    @Test
    void aWrongClockStaysWrongBesideOneOtherUntilTheyAgree() {
        hear(A, -9_000);
        hear(B, -9_000);
        assertThat(clocks.mayLead()).isFalse();

        nanos += TimeUnit.SECONDS.toNanos(20);
        wallMillis += 20_000;
        hear(A, -9_000);
        assertThat(clocks.offMillis()).isEqualTo(9_000);
        assertThat(clocks.leaderMillis(11)).isEqualTo(wallMillis - 9_000);
        assertThat(clocks.disputedMillis(11)).isEqualTo(9_000);
        assertThat(clocks.disputedMillis(10)).isEqualTo(-9_000);
        assertThat(clocks.mayLead()).isTrue();

        clocks.onReading(B, new WallClocks(() -> wallMillis - 9_000, () -> nanos).readingFor(A));
        assertThat(clocks.offMillis()).as("B is back, and has not answered").isEqualTo(9_000);

        wallMillis -= 9_000;
        hear(A, 0);
        nanos += TimeUnit.SECONDS.toNanos(20);
        hear(A, 60_000);
        assertThat(clocks.agreedMillis()).as("now it may be the other one").isEqualTo(wallMillis);
    }

    @Test
    void aClockThatIsSetNoLongerFollowsTheOnlyOtherOne() {
        hear(A, -9_000);
        hear(B, -9_000);
        nanos += TimeUnit.SECONDS.toNanos(20);
        wallMillis += 20_000;
        hear(A, -60_000);
        assertThat(clocks.isRight()).isFalse();

        wallMillis -= 9_000;
        hear(A, -51_000);

        assertThat(clocks.agreedMillis()).isEqualTo(wallMillis);
    }

    @Test
    void answersAloneKeepAFastClockWrong() {
        WallClocks other = new WallClocks(() -> wallMillis - 9_000, () -> nanos);
        clocks.onAnswer(A, other.onReading(B, clocks.readingFor(A)));
        for (int i = 0; i < 3; i++) {
            clocks.onAnswer(B, other.onReading(A, clocks.readingFor(B)));
            assertThat(clocks.offMillis()).isEqualTo(9_000);
        }
    }

    @Test
    void anEarlierVersionSaysNothing() {
        clocks.onReading(A, new byte[0]);
        clocks.onReading(B, new byte[0]);
        assertThat(clocks.offMillis()).isZero();
    }
}
