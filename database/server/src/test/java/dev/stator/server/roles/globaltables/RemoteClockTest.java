package dev.stator.server.roles.globaltables;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The call takes 8 s, from 100,000 to 108,000 by the own wall clock. */
class RemoteClockTest {
    private static RemoteClock answerAt(long peerMillis) {
        return new RemoteClock(peerMillis, 1_000, 9_000);
    }

    @ParameterizedTest
    @CsvSource({"97500,-2500", "100000,0", "104000,0", "108000,0", "109200,1200"})
    void onlyATimeOutsideTheCallIsAnOffset(long peerMillis, long offsetMillis) {
        assertThat(answerAt(peerMillis).offsetMillis(108_000, 9_000)).hasValue(offsetMillis);
        assertThat(answerAt(peerMillis).offsetMillis(128_000, 29_000)).hasValue(offsetMillis);
    }

    @Test
    void aCorrectionOfTheOwnClockEndsTheOffsetWithoutAnotherCall() {
        assertThat(answerAt(500_000).offsetMillis(108_000, 9_000)).hasValue(392_000);
        assertThat(answerAt(500_000).offsetMillis(505_000, 10_000)).hasValue(0);
    }

    @Test
    void anOldAnswerSaysNothing() {
        assertThat(answerAt(0).offsetMillis(168_000, 69_000)).isPresent();
        assertThat(answerAt(0).offsetMillis(168_001, 69_001)).isEmpty();
    }
}
