package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a leader keeps of its log while C lags; A and B have flushed all that is committed. */
class LogRetentionTest extends OneMember {
    private static final int RETAINED = 1_000;
    private static final int CATCH_UP = 10_000;

    private Ballot ballot = Ballot.NONE;

    @BeforeEach
    void leadAgain() {
        member =
                new MemberA(
                        new Limits(
                                16, 1 << 20, 100, 1 << 20, RETAINED, CATCH_UP, 1 << 20, 1 << 10));
        ballot = lead();
    }

    /** An entry of so many bytes, which A and B have in their stores, too. */
    private boolean write(int bytes) {
        if (member.group.propose(new byte[bytes]).isEmpty()) {
            return false;
        }
        member.group.flush(now);
        member.group.onPersisted(member.records, now);
        long last = member.group.lastLsn();
        member.group.onFlushed(last);
        member.receive(B, new GroupMessage.Accepted(ballot, last, last, last, 0));
        member.group.onTick(now, true);
        return true;
    }

    private void receiveFromC(long lsn, long flushedLsn) {
        member.receive(C, new GroupMessage.Accepted(ballot, lsn, lsn, flushedLsn, 0));
        member.group.onTick(now, true);
    }

    @Test
    void aMemberThatLagsHoldsTheCutBackUntilTheLogIsLarge() {
        write(RETAINED / 2);
        assertThat(member.group.baseLsn()).isZero();
        write(RETAINED);
        assertThat(member.group.baseLsn()).isEqualTo(3);
        write(1);
        assertThat(member.group.baseLsn()).as("it needs a snapshot anyhow").isEqualTo(4);
    }

    @Test
    void whereTheNodeHasNoSpaceForSoManyLogsAShortOneGoesToo() {
        write(RETAINED / 2);
        member.group.forceTruncation(now);
        assertThat(member.group.baseLsn()).isEqualTo(2);
    }

    @Test
    void theLogAboveASnapshotStaysUntilTheMemberHasCaughtUp() {
        write(RETAINED);
        long snapshot = member.group.baseLsn();
        member.group.snapshotBegins(C, snapshot);
        write(RETAINED);
        member.group.forceTruncation(now);
        assertThat(member.group.baseLsn()).as("on its way").isEqualTo(snapshot);

        member.group.snapshotEnds(C);
        renewedBy(C, 1);
        write(RETAINED);
        assertThat(member.group.baseLsn()).as("it has arrived").isEqualTo(snapshot);
        receiveFromC(snapshot + 1, snapshot);
        assertThat(member.group.baseLsn()).as("the member catches up").isEqualTo(snapshot + 1);
        receiveFromC(member.group.lastLsn(), snapshot);
        assertThat(member.group.baseLsn()).as("it has").isEqualTo(member.group.lastLsn());
    }

    /** It has the entries, and nothing yet of what they stand on. */
    @Test
    void theLogAboveASnapshotStaysThoughTheMemberHasIt() {
        write(RETAINED);
        long snapshot = member.group.baseLsn();
        member.receive(C, new GroupMessage.StoreEmpty(ballot));
        assertThat(member.group.snapshotNotBelow(C)).isEqualTo(snapshot);
        member.group.snapshotBegins(C, snapshot);
        write(RETAINED);
        receiveFromC(member.group.lastLsn(), 0);
        assertThat(member.group.baseLsn()).as("on its way").isEqualTo(snapshot);
        member.group.snapshotEnds(C);
        receiveFromC(member.group.lastLsn(), snapshot);
        assertThat(member.group.baseLsn()).as("installed").isEqualTo(member.group.lastLsn());
    }

    @Test
    void aMemberThatBecomesUnresponsiveAfterItsSnapshotHoldsBackNoMoreThanAnyOther() {
        write(RETAINED);
        member.group.snapshotBegins(C, member.group.baseLsn());
        write(RETAINED);
        member.group.snapshotEnds(C);
        now += TIMING.stallNanos() - 1;
        member.group.onTick(now, true);
        assertThat(member.group.baseLsn()).isLessThan(member.group.lastLsn());
        now++;
        member.group.onTick(now, true);
        assertThat(member.group.baseLsn()).isEqualTo(member.group.lastLsn());
    }

    /** No time was noted for such a snapshot, so the wait depended on what the clock shows. */
    @Test
    void theWaitIsAsLongAfterASnapshotThatEndsBeforeTheNextTick() {
        write(RETAINED);
        member.group.snapshotBegins(C, member.group.baseLsn());
        member.group.snapshotEnds(C);
        write(2 * RETAINED);
        assertThat(member.group.baseLsn()).isLessThan(member.group.lastLsn());
        now += TIMING.stallNanos();
        member.group.onTick(now, true);
        assertThat(member.group.baseLsn()).isEqualTo(member.group.lastLsn());
    }

    /** Two stores must have what is cut. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatAMemberHadFlushedBeforeItsStoreWasLostDoesNotCount(boolean withTheLog) {
        member.receive(C, confirmed(ballot, 1));
        member.receive(B, new GroupMessage.Accepted(ballot, 1, 1, 1, 0));
        member.receive(
                B,
                withTheLog
                        ? new GroupMessage.LogLost(ballot, 9)
                        : new GroupMessage.StoreEmpty(ballot));
        member.group.onFlushed(1);
        member.group.forceTruncation(now);
        assertThat(member.group.baseLsn()).isZero();
    }

    /** Who exchanges members goes by that. */
    @Test
    void aLeaderKnowsWhatEachMemberLacks() {
        write(100);
        assertThat(member.group.missingEntries()).isEqualTo(Map.of(B, 0L, C, 2L));
    }

    /** What was sent to it last may be gone. */
    @Test
    void aMemberThatLagsIsAskedFromWhereTheLogBeginsNow() {
        renewedBy(C, 1);
        now += TIMING.retransmitNanos();
        write(2 * RETAINED);
        assertThat(member.group.baseLsn()).isEqualTo(2);
        assertThat(member.takeSent(C, GroupMessage.Accept.class).getLast().previousLsn())
                .isEqualTo(2);
    }

    /** For what is kept writers are slowed down, and other groups of the node cut theirs. */
    @Test
    void nothingIsKeptForAMemberThatHasCaughtUp() {
        renewedBy(C, 1);
        renewedBy(B, 1);
        write(RETAINED);
        member.group.snapshotBegins(C, member.group.baseLsn());
        write(100);
        assertThat(member.group.retainedLog().forSnapshotBytes()).isPositive();
        member.group.snapshotEnds(C);
        receiveFromC(member.group.lastLsn(), member.group.lastLsn());
        write(100); // C lacks that, as any member may.
        assertThat(member.group.logSizeBytes()).isPositive();
        assertThat(member.group.retainedLog()).isEqualTo(RetainedLog.NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"steady", "flickering", "silent"})
    void aSnapshotSlowsWritersOnlyOverASteadyLink(String link) {
        write(RETAINED);
        long snapshot = member.group.baseLsn();
        member.group.snapshotBegins(C, snapshot);
        for (int answers = 0; answers < 3 && !link.equals("silent"); answers++) {
            if (link.equals("flickering")) {
                var _ = nextHeartbeatTo(C); // It is lost.
            }
            renewedBy(C, 1);
        }
        renewedBy(B, 1);

        int written = 0;
        while (written < CATCH_UP / RETAINED && write(RETAINED)) {
            written++;
        }

        assertThat(written).isEqualTo(CATCH_UP / RETAINED / (link.equals("steady") ? 2 : 1));
        assertThat(member.group.baseLsn()).isEqualTo(snapshot);
        assertThat(member.group.retainedLog().forSnapshotBytes())
                .isEqualTo(member.group.logSizeBytes());
    }

    @Test
    void writersAreSlowedDownWhereTheLogOfAMemberThatCatchesUpIsLong() {
        renewedBy(C, 1);
        write(RETAINED);
        member.group.snapshotBegins(C, member.group.baseLsn());
        int atOnce = 0;
        while (write(RETAINED)) {
            atOnce++;
        }
        assertThat(atOnce).isEqualTo(CATCH_UP / 2 / RETAINED);

        int later = 0;
        long end = now + TimeUnit.MINUTES.toNanos(10);
        while (now < end) {
            now += TIMING.heartbeatNanos();
            member.group.onTick(now, true);
            later += write(100) ? 1 : 0;
        }
        assertThat(later).as("of some 40 that there is room for").isBetween(20, 40);

        member.group.snapshotEnds(C);
        receiveFromC(member.group.lastLsn(), 0);
        assertThat(write(1)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLogWaitsForASnapshotToGoOnButNeitherLongNorAtAnySize(boolean grows) {
        member.receive(C, new GroupMessage.StoreEmpty(ballot));
        write(2 * RETAINED);
        assertThat(member.group.baseLsn()).isZero();

        now += grows ? 0 : TimeUnit.SECONDS.toNanos(30);
        write(grows ? CATCH_UP : 1);

        assertThat(member.group.baseLsn()).isEqualTo(3);
    }
}
