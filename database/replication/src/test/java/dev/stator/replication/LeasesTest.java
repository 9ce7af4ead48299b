package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.NodeMessage.GroupBallot;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits of a lease, to the nanosecond and to the group: what histories seldom come to. */
class LeasesTest {
    private static final NodeId LEADER = new NodeId(0, 1);
    private static final NodeId FOLLOWER = new NodeId(0, 2);
    private static final Timing TIMING = Timing.DEFAULT;
    private static final long LEASE = TIMING.leaseNanos();
    private static final long RELIED_ON = TIMING.leaderLeaseNanos();
    private static final long STARTED = 50_000_000_000L;
    private static final int NAMED_MAX = PeerLink.GROUPS_PER_MESSAGE_MAX;

    private static final Leases.GroupListener NO_LISTENER =
            new Leases.GroupListener() {
                @Override
                public void steppedDown(GroupBallot group) {}

                @Override
                public void withdrawn(NodeId follower, GroupBallot group) {}
            };

    private long now = STARTED;

    private static Leases leases(NodeId self, long incarnation) {
        return new Leases(self, incarnation, List.of(LEADER, FOLLOWER), TIMING, STARTED);
    }

    /** The leader's next heartbeat to the follower, sent now. */
    private NodeMessage.Heartbeat heartbeat(Leases leader) {
        List<NodeMessage> sent = new ArrayList<>();
        leader.onTick(now, (_, message) -> sent.add(message));
        return (NodeMessage.Heartbeat) sent.getLast();
    }

    /** What the follower answers to a heartbeat that arrives now. */
    private NodeMessage.HeartbeatAnswer answer(Leases follower, NodeMessage.Heartbeat heartbeat) {
        List<NodeMessage> sent = new ArrayList<>();
        follower.onMessage(LEADER, heartbeat, now, (_, message) -> sent.add(message), NO_LISTENER);
        return (NodeMessage.HeartbeatAnswer) sent.getLast();
    }

    /** Whether the leader may rely on a run of the follower at this time. */
    private static boolean holdsGrant(Leases leader, long run, long when) {
        return leader.link(FOLLOWER).holdsLease(run, when);
    }

    private void take(Leases leader, NodeMessage.HeartbeatAnswer answer) {
        leader.onMessage(FOLLOWER, answer, now, (_, _) -> {}, NO_LISTENER);
    }

    /** Both send a heartbeat, and that of the leader arrives. */
    private NodeMessage.HeartbeatAnswer beat(Leases leader, Leases follower) {
        now += TIMING.heartbeatNanos();
        var _ = heartbeat(follower);
        return answer(follower, heartbeat(leader));
    }

    @Test
    void aNodeThatGetsNoAnswersIsNotHeardAndGetsNoGrant() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        for (int lost = 0; lost <= PeerLink.MISSED_MAX; lost++) {
            assertThat(beat(leader, follower).renews()).isTrue();
            assertThat(follower.isReachable(LEADER, now)).isTrue();
        }
        NodeMessage.HeartbeatAnswer refused = beat(leader, follower);

        assertThat(refused.renews()).isFalse();
        assertThat(leader.link(FOLLOWER).hasMoreToSend(refused)).isFalse();
        assertThat(follower.grants(LEADER, 1, now + LEASE - TIMING.heartbeatNanos())).isFalse();
        for (int beats = 0; beats < PeerLink.ONE_WAY_HEARTBEATS_MIN; beats++) {
            assertThat(follower.isReachable(LEADER, now)).isFalse();
            take(leader, beat(leader, follower));
        }
        assertThat(follower.isReachable(LEADER, now)).isTrue();
        assertThat(holdsGrant(leader, 1, now)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"3, true", "4, false"})
    void answersCountWhileTheyLeaveSomethingOfTheLease(int heartbeatsLate, boolean isHeard) {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        List<NodeMessage.HeartbeatAnswer> inFlight = new ArrayList<>();
        for (int beats = 0; beats < 30; beats++) {
            inFlight.add(beat(leader, follower));
            if (inFlight.size() > heartbeatsLate) {
                take(leader, inFlight.removeFirst());
            }
        }

        assertThat(follower.isReachable(LEADER, now)).isEqualTo(isHeard);
    }

    @Test
    void aLinkFlapsWhileItHasLostHeartbeatsTwiceWithinTenSeconds() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        var _ = beat(leader, follower); // Before the first answer, a loss does not count.
        take(leader, beat(leader, follower));
        var _ = beat(leader, follower);
        var _ = beat(leader, follower);
        take(leader, beat(leader, follower));
        long firstBreak = now;
        assertThat(leader.isFlapping(FOLLOWER, now)).isFalse();

        var _ = beat(leader, follower);
        take(leader, beat(leader, follower));

        assertThat(leader.isFlapping(FOLLOWER, firstBreak + PeerLink.FLAP_NANOS - 1)).isTrue();
        assertThat(leader.isFlapping(FOLLOWER, firstBreak + PeerLink.FLAP_NANOS)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, 20, false", "2, 5, false", "2, 6, true"})
    void aLinkFlapsIfItStallsTwiceForALease(int stalls, int heartbeats, boolean flaps) {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        take(leader, beat(leader, follower));
        for (int i = 0; i < stalls; i++) {
            Stream.generate(() -> beat(leader, follower))
                    .limit(heartbeats)
                    .toList()
                    .forEach(held -> take(leader, held));
        }

        assertThat(leader.isFlapping(FOLLOWER, now)).isEqualTo(flaps);
    }

    @Test
    void restartsOfAPeerAreNoFlap() {
        Leases leader = leases(LEADER, 1);
        for (int run = 1; run <= 4; run++) {
            Leases follower = leases(FOLLOWER, run);
            var _ = beat(leader, follower);
            take(leader, beat(leader, follower));
        }

        assertThat(leader.isFlapping(FOLLOWER, now)).isFalse();
    }

    @Test
    void aLinkThatIsCutInBothDirectionsIsNotOneWay() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        var _ = answer(follower, heartbeat(leader));
        for (int beats = 0; beats < 30; beats++) {
            now += TIMING.heartbeatNanos();
            var _ = heartbeat(follower);
        }

        assertThat(answer(follower, heartbeat(leader)).renews()).isTrue();
    }

    /** Of who was cut off nobody knows at first what it lacks. */
    @Test
    void messagesMustHaveGoneBothWaysForAWhileWithoutABreak() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        long since = now;
        while (now - since < 2 * LEASE) {
            take(leader, answer(follower, heartbeat(leader)));
            assertThat(leader.isConnected(FOLLOWER, 1, now)).isFalse();
            now += TIMING.heartbeatNanos();
        }
        take(leader, answer(follower, heartbeat(leader)));
        assertThat(leader.isConnected(FOLLOWER, 1, now)).isTrue();
        now += LEASE;
        assertThat(leader.isConnected(FOLLOWER, 1, now)).isFalse();
        take(leader, answer(follower, heartbeat(leader)));
        assertThat(leader.isConnected(FOLLOWER, 1, now)).as("after a break").isFalse();
    }

    @Test
    void aLinkThatFlapsIsNoExchangeThoughItsLeaseHolds() {
        Leases follower = leases(FOLLOWER, 1);
        Leases leader = leases(LEADER, 1);
        for (long since = now; now - since <= 3 * LEASE; ) {
            take(leader, beat(leader, follower));
        }
        var _ = beat(leader, follower);
        take(leader, beat(leader, follower));
        assertThat(leader.isConnected(FOLLOWER, 1, now)).as("after one loss").isTrue();
        for (long since = now; now - since < PeerLink.FLAP_NANOS / 2; ) {
            take(leader, beat(leader, follower));
        }

        var _ = beat(leader, follower);
        take(leader, beat(leader, follower));
        for (long since = now; now - since < PeerLink.FLAP_NANOS; ) {
            assertThat(leader.isConnected(FOLLOWER, 1, now)).as("after two").isFalse();
            take(leader, beat(leader, follower));
        }
        assertThat(leader.isConnected(FOLLOWER, 1, now)).isTrue();
    }

    /** A break is a break, however old the heartbeats are that are answered in the end. */
    @Test
    void answersThatWereHeldUpTogetherAreNoExchange() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        List<NodeMessage.HeartbeatAnswer> heldUp = new ArrayList<>();
        long since = now;
        while (now - since < 2 * LEASE) {
            heldUp.add(answer(follower, heartbeat(leader)));
            now += TIMING.heartbeatNanos();
        }
        heldUp.forEach(answer -> take(leader, answer));
        assertThat(leader.isConnected(FOLLOWER, 1, now)).isFalse();
        assertThat(holdsGrant(leader, 1, now)).isTrue();
    }

    @Test
    void aNodeWaitsForOneWholeLeaseAfterARestart() {
        Leases restarted = leases(FOLLOWER, 2);
        assertThat(restarted.isInRestartWait(STARTED)).isTrue();
        assertThat(restarted.isInRestartWait(STARTED + LEASE - 1)).isTrue();
        assertThat(restarted.isInRestartWait(STARTED + LEASE)).isFalse();
    }

    @Test
    void aLeaderReliesOnALeaseFromWhenItAskedForIt() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        NodeMessage.Heartbeat heartbeat = heartbeat(leader);
        long asked = now;
        now += 300_000_000;
        NodeMessage.HeartbeatAnswer answer = answer(follower, heartbeat);
        now += 300_000_000;
        take(leader, answer);
        assertThat(holdsGrant(leader, 1, asked + RELIED_ON - 1)).isTrue();
        assertThat(holdsGrant(leader, 1, asked + RELIED_ON)).isFalse();
    }

    @Test
    void aGrantBindsForALeaseFromWhenItIsGiven() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        NodeMessage.Heartbeat heartbeat = heartbeat(leader);
        now += 300_000_000;
        answer(follower, heartbeat);
        assertThat(follower.grants(LEADER, 1, now + LEASE - 1)).isTrue();
        assertThat(follower.grants(LEADER, 1, now + LEASE)).isFalse();
    }

    @Test
    void aLeaderReliesOnLessThanWhatBindsItsFollowerWhateverTheRatesOfTheirClocks() {
        double drift = TIMING.driftPpm() / 1e6;
        assertThat(RELIED_ON / (1 - drift)).isLessThanOrEqualTo(LEASE / (1 + drift));
        assertThat(RELIED_ON / (1 - drift)).isGreaterThan(LEASE / (1 + drift) * 0.999);
    }

    @Test
    void everyHeartbeatRenewsTheGrantAtBothEnds() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        take(leader, answer(follower, heartbeat(leader)));
        now += TIMING.heartbeatNanos();
        take(leader, answer(follower, heartbeat(leader)));
        assertThat(follower.grants(LEADER, 1, now + LEASE - 1)).isTrue();
        assertThat(holdsGrant(leader, 1, now + RELIED_ON - 1)).isTrue();
    }

    @Test
    void anAnswerThatWasOvertakenDoesNotShortenTheLease() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        NodeMessage.HeartbeatAnswer late = answer(follower, heartbeat(leader));
        now += TIMING.heartbeatNanos();
        take(leader, answer(follower, heartbeat(leader)));
        take(leader, late);
        assertThat(holdsGrant(leader, 1, now + RELIED_ON - 1)).isTrue();
    }

    @Test
    void aLateAnswerOfAnEarlierRunIsNoWordOfTheLaterOne() {
        Leases leader = leases(LEADER, 1);
        NodeMessage.HeartbeatAnswer late = answer(leases(FOLLOWER, 1), heartbeat(leader));
        NodeMessage.Heartbeat ofLaterRun = new NodeMessage.Heartbeat(2, 1, 0, List.of());
        leader.onMessage(FOLLOWER, ofLaterRun, now, (_, _) -> {}, NO_LISTENER);
        take(leader, late);
        assertThat(holdsGrant(leader, 2, now)).isFalse();
    }

    @Test
    void aStepDownIsResentUntilItIsAcknowledged() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        GroupBallot group = new GroupBallot(new GroupId(7), new Ballot(1, LEADER));
        leader.stepDown(group.group(), group.ballot());
        NodeMessage.Heartbeat first = heartbeat(leader);
        now += TIMING.heartbeatNanos();
        assertThat(heartbeat(leader).steppedDown()).containsExactly(group);
        take(leader, answer(follower, first));
        now += TIMING.heartbeatNanos();
        assertThat(heartbeat(leader).steppedDown()).isEmpty();
    }

    @Test
    void anAnswerToAnEarlierRunRenewsNothing() {
        Leases follower = leases(FOLLOWER, 1);
        NodeMessage.HeartbeatAnswer late = answer(follower, heartbeat(leases(LEADER, 1)));
        Leases leader = leases(LEADER, 2);
        heartbeat(leader);
        take(leader, late);
        assertThat(holdsGrant(leader, 1, now)).isFalse();
    }

    @Test
    void anAnswerOfAnEarlierRunRenewsNothing() {
        Leases leader = leases(LEADER, 1);
        NodeMessage.Heartbeat heartbeat = heartbeat(leader);
        NodeMessage.HeartbeatAnswer late = answer(leases(FOLLOWER, 1), heartbeat);
        now += LEASE;
        take(leader, answer(leases(FOLLOWER, 2), heartbeat));
        take(leader, late);
        assertThat(holdsGrant(leader, 1, now)).isFalse();
        assertThat(leader.reachableIncarnation(FOLLOWER, now)).isEqualTo(2);
    }

    @Test
    void aNewRunOfAFollowerHasGrantedNothing() {
        Leases leader = leases(LEADER, 1);
        take(leader, answer(leases(FOLLOWER, 1), heartbeat(leader)));
        assertThat(holdsGrant(leader, 1, now)).isTrue();
        NodeMessage.Heartbeat ofANewRun = new NodeMessage.Heartbeat(2, 1, 0, List.of());
        leader.onMessage(FOLLOWER, ofANewRun, now, (_, _) -> {}, NO_LISTENER);
        assertThat(holdsGrant(leader, 2, now)).isFalse();
    }

    /** The place where its sending time was kept is that of a later heartbeat by now. */
    @Test
    void anAnswerThatIsOlderThanWhatIsRememberedRenewsNothing() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        NodeMessage.HeartbeatAnswer late = answer(follower, heartbeat(leader));
        now += LEASE;
        for (int i = 0; i < 100; i++) {
            now += TIMING.heartbeatNanos();
            heartbeat(leader);
            take(leader, late);
            assertThat(holdsGrant(leader, 1, now)).as("heartbeat %d", i).isFalse();
        }
    }

    @Test
    void whatWasWithdrawnIsNamedUntilTheLeaderHasSeenIt() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        answer(follower, heartbeat(leader));
        follower.withdraw(LEADER, new GroupId(5), ballot(5));
        now += TIMING.heartbeatNanos();
        NodeMessage.HeartbeatAnswer lost = answer(follower, heartbeat(leader));
        now += TIMING.heartbeatNanos();
        NodeMessage.HeartbeatAnswer taken = answer(follower, heartbeat(leader));
        take(leader, taken);
        now += TIMING.heartbeatNanos();
        NodeMessage.HeartbeatAnswer after = answer(follower, heartbeat(leader));
        assertThat(lost.withdrawn()).containsExactly(group(5));
        assertThat(taken.withdrawn()).containsExactly(group(5));
        assertThat(after.withdrawn()).isEmpty();
        assertThat(after.renews()).isTrue();
    }

    /** Else the leader would rely on a group that promises others. */
    @Test
    void whatOnlyAnAnswerThatWasLostHasNamedIsNamedAgain() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        take(leader, answer(follower, heartbeat(leader)));
        follower.withdraw(LEADER, new GroupId(5), ballot(5));
        now += TIMING.heartbeatNanos();
        answer(follower, heartbeat(leader)); // Lost.
        now += TIMING.heartbeatNanos();
        assertThat(answer(follower, heartbeat(leader)).withdrawn()).containsExactly(group(5));
    }

    /** More than one message names; so that no group is believed to be granted that is not. */
    @Test
    void anAnswerThatCannotNameAllThatWasWithdrawnRenewsNothing() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        take(leader, answer(follower, heartbeat(leader)));
        now += LEASE;
        for (int i = 1; i <= 2 * NAMED_MAX + 1; i++) {
            follower.withdraw(LEADER, new GroupId(i), ballot(i));
        }
        SequencedSet<GroupBallot> named = new LinkedHashSet<>();
        for (int round = 0; round < 2; round++) {
            NodeMessage.HeartbeatAnswer answer = answer(follower, heartbeat(leader));
            assertThat(answer.withdrawn()).hasSize(NAMED_MAX);
            assertThat(answer.renews()).isFalse();
            named.addAll(answer.withdrawn());
            take(leader, answer);
            assertThat(holdsGrant(leader, 1, now)).isFalse();
            assertThat(follower.grants(LEADER, 1, now)).isFalse();
            now += TIMING.heartbeatNanos();
        }
        NodeMessage.HeartbeatAnswer last = answer(follower, heartbeat(leader));
        named.addAll(last.withdrawn());
        take(leader, last);
        assertThat(last.renews()).isTrue();
        assertThat(named).hasSize(2 * NAMED_MAX + 1);
        assertThat(holdsGrant(leader, 1, now)).isTrue();
    }

    /** A group that no answer has named yet is not taken for seen. */
    @Test
    void whatNoAnswerHasNamedIsNotForgotten() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        take(leader, answer(follower, heartbeat(leader)));
        now += TIMING.heartbeatNanos();
        NodeMessage.Heartbeat seenSoFar = heartbeat(leader);
        follower.withdraw(LEADER, new GroupId(5), ballot(5));
        assertThat(answer(follower, seenSoFar).withdrawn()).containsExactly(group(5));
    }

    private static Ballot ballot(long round) {
        return new Ballot(round, LEADER);
    }

    private static GroupBallot group(long number) {
        return new GroupBallot(new GroupId(number), ballot(number));
    }

    /** A leader that needs it would serve nothing until the next heartbeat is due. */
    @Test
    void aNodeThatHasJustStartedIsAskedForItsGrantAtOnce() {
        Leases leader = leases(LEADER, 1);
        heartbeat(leader);
        assertThat(leader.idleNanos(now)).isPositive();
        Leases restarted = leases(FOLLOWER, 2);
        restarted.onTick(
                now, (_, word) -> leader.onMessage(FOLLOWER, word, now, (_, _) -> {}, NO_LISTENER));
        assertThat(leader.idleNanos(now)).isZero();
        take(leader, answer(restarted, heartbeat(leader)));
        assertThat(holdsGrant(leader, 2, now)).isTrue();
        assertThat(leader.idleNanos(now)).as("once").isPositive();
    }

    @Test
    void theFirstHeartbeatLeavesAtOnceWhateverTheClockShows() {
        now = -1_000 * LEASE;
        assertThat(heartbeat(leases(LEADER, 1)).sequence()).isEqualTo(1);
    }

    /** Until then it may not have heard that it was taken out of the cluster. */
    @Test
    void aNodeThatTheClusterHasNoMoreIsSentNothingOnceItIsUnresponsive() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        take(leader, answer(follower, heartbeat(leader)));
        leader.setNodes(List.of(LEADER));
        now += TIMING.heartbeatNanos();
        take(leader, answer(follower, heartbeat(leader)));
        assertThat(holdsGrant(leader, 1, now)).as("it is still heard").isTrue();

        now += LEASE;
        List<NodeMessage> sent = new ArrayList<>();
        leader.onTick(now, (_, message) -> sent.add(message));
        assertThat(sent).isEmpty();
        assertThat(leader.idleNanos(now)).isEqualTo(TIMING.heartbeatNanos());

        leader.stepDown(new GroupId(5), ballot(5));
        leader.setNodes(List.of(LEADER, FOLLOWER));
        assertThat(heartbeat(leader).steppedDown()).as("what gathered meanwhile").isEmpty();
    }

    /** An idle process of several nodes is woken once for all of them. */
    @Test
    void nodesOfOneClockSendTheirHeartbeatsTogether() {
        Leases first = leases(LEADER, 1);
        Leases second = leases(FOLLOWER, 1);
        now += 3;
        first.onTick(now, (_, _) -> {});
        now += TIMING.heartbeatNanos() / 3;
        second.onTick(now, (_, _) -> {});
        assertThat(first.idleNanos(now))
                .isEqualTo(second.idleNanos(now))
                .isBetween(1L, TIMING.heartbeatNanos());
    }

    /** Delivers an answer and all that follows from it at this moment. Returns the heartbeats. */
    private int exchange(Leases leader, Leases follower, NodeMessage.HeartbeatAnswer answer) {
        List<NodeMessage> sent = new ArrayList<>();
        leader.onMessage(FOLLOWER, answer, now, (_, message) -> sent.add(message), NO_LISTENER);
        return sent.isEmpty()
                ? 0
                : 1
                        + exchange(
                                leader,
                                follower,
                                answer(follower, (NodeMessage.Heartbeat) sent.getFirst()));
    }

    @Test
    void manyWithdrawalsDelayALeaseByRoundTripsOnly() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        for (int i = 1; i <= 10 * NAMED_MAX; i++) {
            follower.withdraw(LEADER, new GroupId(i), ballot(i));
        }
        NodeMessage.HeartbeatAnswer first = answer(follower, heartbeat(leader));
        assertThat(exchange(leader, follower, first)).isEqualTo(9);
        assertThat(holdsGrant(leader, 1, now)).isTrue();
        assertThat(exchange(leader, follower, first)).as("a late answer").isZero();
    }

    @Test
    void manyStepDownsAreSentWithoutPauses() {
        Leases leader = leases(LEADER, 1);
        Leases follower = leases(FOLLOWER, 1);
        for (int i = 1; i <= 10 * NAMED_MAX; i++) {
            leader.stepDown(new GroupId(i), ballot(i));
        }
        assertThat(exchange(leader, follower, answer(follower, heartbeat(leader)))).isEqualTo(8);
    }

    @Test
    void lateAnswersOfANodeThatIsHeardShowCongestion() {
        Leases leader = leases(LEADER, 1);
        take(leader, answer(leases(FOLLOWER, 1), heartbeat(leader)));
        now += TIMING.heartbeatNanos();
        heartbeat(leader);
        assertThat(leader.isCongested(now)).isFalse();
        now += TIMING.heartbeatNanos();
        heartbeat(leader);
        assertThat(leader.isCongested(now)).isTrue();
        assertThat(leader.isCongested(now + LEASE)).as("it is down").isFalse();
    }
}
