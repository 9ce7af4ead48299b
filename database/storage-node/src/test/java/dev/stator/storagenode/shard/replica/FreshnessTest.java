package dev.stator.storagenode.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.Ballot;
import dev.stator.replication.NodeId;
import org.junit.jupiter.api.Test;

class FreshnessTest {
    private static final Ballot FIRST = new Ballot(1, new NodeId(1, 1));
    private static final Ballot SECOND = new Ballot(2, new NodeId(2, 2));
    private static final long BOUND = 100;

    private final Freshness freshness = new Freshness();

    @Test
    void aReplicaThatHasHeardNothingIsNotFresh() {
        assertThat(freshness.within(BOUND, 0)).isFalse();
        assertThat(freshness.hasAllOf(FIRST)).isFalse();
        assertThat(freshness.hasAllOf(Ballot.NONE)).isFalse();
    }

    /** The replica holds all up to this entry. */
    private void holds(long lsn, Ballot ballot) {
        freshness.committed(lsn, ballot);
        freshness.applied(lsn);
    }

    @Test
    void aReplicaThatCameBackIsNotFreshBeforeItHasCaughtUp() {
        holds(10, FIRST);
        freshness.onCommitNotice(FIRST, 50, true, 1_000);
        freshness.applied(49);
        assertThat(freshness.within(BOUND, 1_010)).isFalse();
        assertThat(freshness.hasAllOf(FIRST)).isFalse();
        freshness.applied(50);
        assertThat(freshness.within(BOUND, 1_010)).isTrue();
        assertThat(freshness.hasAllOf(FIRST)).isTrue();
    }

    /** It restarted and knows no more to be committed than its own store holds. */
    @Test
    void aNewLeadersWordCountsOnceTheEntryThatItsBallotBeginsWithIsApplied() {
        holds(10, FIRST);
        freshness.onCommitNotice(SECOND, 10, true, 1_000);
        assertThat(freshness.within(BOUND, 1_000)).isFalse();
        assertThat(freshness.hasAllOf(SECOND)).isFalse();
        holds(50, FIRST);
        assertThat(freshness.within(BOUND, 1_000)).isFalse();
        holds(51, SECOND);
        assertThat(freshness.within(BOUND, 1_000)).isTrue();
        assertThat(freshness.hasAllOf(SECOND)).isTrue();
    }

    @Test
    void thatEntryCountsWhenItIsAppliedAndNotWhenItIsKnown() {
        holds(10, FIRST);
        freshness.committed(11, SECOND);
        freshness.onCommitNotice(SECOND, 10, true, 1_000);
        assertThat(freshness.within(BOUND, 1_000)).isFalse();
        assertThat(freshness.hasAllOf(SECOND)).isFalse();
        freshness.applied(11);
        assertThat(freshness.within(BOUND, 1_000)).isTrue();
    }

    @Test
    void aWordCountsFromWhenItCame() {
        holds(10, FIRST);
        freshness.onCommitNotice(FIRST, 50, true, 1_000);
        freshness.applied(60);
        assertThat(freshness.within(BOUND, 1_099)).isTrue();
        assertThat(freshness.within(BOUND, 1_100)).isFalse();
    }

    @Test
    void underLoadOneWordAfterTheOtherIsAwaited() {
        holds(49, FIRST);
        freshness.onCommitNotice(FIRST, 50, true, 1_000);
        freshness.onCommitNotice(FIRST, 80, true, 1_020);
        freshness.applied(50);
        assertThat(freshness.hasAllOf(FIRST)).as("the second word is not applied").isFalse();
        freshness.onCommitNotice(FIRST, 110, true, 1_040);
        assertThat(freshness.within(BOUND, 1_099)).isTrue();
        freshness.applied(110);
        assertThat(freshness.within(BOUND, 1_139)).isTrue();
        assertThat(freshness.within(BOUND, 1_140)).isFalse();
    }

    @Test
    void theWordOfAnEarlierLeaderSaysNothingOfThePresentOne() {
        holds(50, FIRST);
        freshness.onCommitNotice(FIRST, 50, true, 1_000);
        assertThat(freshness.hasAllOf(SECOND)).isFalse();
        freshness.onCommitNotice(SECOND, 50, true, 1_001);
        holds(51, SECOND);
        freshness.onCommitNotice(SECOND, 51, true, 1_002);
        assertThat(freshness.hasAllOf(SECOND)).isTrue();
    }

    @Test
    void whatWasOnceFreshDoesNotBecomeOlder() {
        freshness.renew(1_000);
        freshness.renew(900);
        assertThat(freshness.within(BOUND, 1_099)).isTrue();
    }

    /** It may have been in flight since before a restart. */
    @Test
    void aWordOfALeaderThatIsNotHeardTellsOnlyWhatIsMissing() {
        freshness.committed(50, FIRST);
        freshness.applied(50);
        freshness.onCommitNotice(FIRST, 50, false, 1_000);
        assertThat(freshness.within(1_000, 1_000)).isFalse();
        assertThat(freshness.hasAllOf(FIRST)).isFalse();
        freshness.onCommitNotice(FIRST, 50, true, 1_000);
        assertThat(freshness.hasAllOf(FIRST)).isTrue();
        freshness.onCommitNotice(FIRST, 51, false, 1_000);
        assertThat(freshness.hasAllOf(FIRST)).isFalse();
    }
}
