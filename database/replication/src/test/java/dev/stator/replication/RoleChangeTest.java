package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** While members change their roles, one of them can be elected and has the items. */
class RoleChangeTest extends OneMember {
    private static final List<Member> C_LOGS = List.of(storing(A), storing(B), logging(C));
    private static final List<Member> ONLY_C_STORES = List.of(logging(A), logging(B), storing(C));
    private static final List<Member> ONLY_A_STORES = List.of(storing(A), logging(B), logging(C));

    private static Member logging(NodeId node) {
        return new Member(node, Member.Role.LOG);
    }

    private static GroupMessage.Accepted flushed(Ballot ballot, long lsn, long flushedLsn) {
        return new GroupMessage.Accepted(ballot, lsn, lsn, flushedLsn, 0);
    }

    /** The member has the first two entries and their items, and grants a lease. */
    private void grantedBy(NodeId node, Ballot ballot) {
        renewedBy(node, 1);
        member.receive(node, new GroupMessage.Accepted(ballot, 2, 2, 2, 1));
    }

    /** A leads, and has cut two entries that it and B have flushed. */
    private Ballot leadAndCut(List<Member> members) {
        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        member.group.startFrom(0, Ballot.NONE, Configuration.first(members));
        Ballot ballot = lead();
        member.group.propose(new byte[1]);
        member.receive(B, confirmed(ballot, 1));
        member.receive(B, flushed(ballot, 2, 2));
        member.group.onFlushed(2);
        member.group.forceTruncation(now);
        assertThat(member.group.baseLsn()).isEqualTo(2);
        return ballot;
    }

    /** A new member is looked at twice before it counts as caught up. */
    private void ask(List<Member> wanted) {
        member.group.changeMembers(wanted, now);
        member.group.changeMembers(wanted, now);
        member.group.onPersisted(member.records, now);
    }

    @Test
    void membersOfWhomNoneCouldLeadAreRefused() {
        Ballot ballot = leadAndCut(MEMBERS);
        member.receive(C, confirmed(ballot, 2));
        List<Member> wanted = List.of(logging(B), logging(C), new Member(A, Member.Role.ABSENT));

        ask(wanted);

        assertThat(member.group.changeMembers(wanted, now)).isFalse();
        assertThat(member.group.configuration()).isEqualTo(FIRST);
    }

    /** The successors may not have received that configuration. */
    @Test
    void aStorageMemberMayLeadUntilTheJointConfigurationEnds() {
        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        member.group.startFrom(
                0, Ballot.NONE, new Configuration(0, Ballot.NONE, C_LOGS, ONLY_C_STORES));

        assertThat(lead().owner()).isEqualTo(A);
    }

    /** The change may be given up. */
    @Test
    void aStorageMemberKeepsItsItemsWhenItIsToBecomeALogReplica() {
        Ballot ballot = leadAndCut(MEMBERS);
        ask(C_LOGS);
        assertThat(member.group.configuration()).isEqualTo(FIRST);

        member.receive(C, new GroupMessage.Behind(ballot, 1, 0));

        assertThat(member.takeSent(C, GroupMessage.LogStart.class)).isEmpty();
    }

    /** Only a leader sends snapshots, so the stores of absent members do not help it. */
    @Test
    void theLogIsKeptForTheOnlyMemberThatMayLead() {
        NodeId d = new NodeId(0, 4);
        List<Member> members =
                List.of(
                        storing(A),
                        logging(B),
                        new Member(C, Member.Role.ABSENT),
                        new Member(d, Member.Role.ABSENT));
        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        member.group.startFrom(0, Ballot.NONE, Configuration.first(members));
        Ballot ballot = lead();
        member.receive(B, confirmed(ballot, 1));
        member.receive(C, flushed(ballot, 1, 1));
        member.receive(d, flushed(ballot, 1, 1));
        member.group.forceTruncation(now);
        member.group.propose(new byte[1]);
        member.sent.clear();

        member.group.flush(now);

        assertThat(member.takeSent(B, GroupMessage.Accept.class).getLast().truncateLsn()).isZero();
    }

    /** If A were lost, B would need a snapshot, and nobody could lead to send it. */
    @Test
    void anAbsentMembersStoreLetsNoStorageMemberBeLeftBehind() {
        NodeId d = new NodeId(0, 4);
        List<Member> members =
                List.of(storing(A), storing(B), logging(C), new Member(d, Member.Role.ABSENT));
        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        member.group.startFrom(0, Ballot.NONE, Configuration.first(members));
        Ballot ballot = lead();
        now += 2 * TIMING.leaseNanos(); // B is unresponsive.
        member.leases.link(d).onContact(1, now);
        member.receive(C, confirmed(ballot, 1));
        member.receive(d, flushed(ballot, 1, 1));
        member.group.onFlushed(1);

        member.group.forceTruncation(now);
        assertThat(member.group.baseLsn()).isZero();
        assertThat(member.group.retainedLog())
                .as("it counts for the bound")
                .isNotEqualTo(RetainedLog.NONE);

        member.receive(B, flushed(ballot, 1, 1));
        member.group.forceTruncation(now);
        assertThat(member.group.baseLsn()).isEqualTo(1);
    }

    /** Another leader may not have that configuration, and count on the items. */
    @Test
    void aStorageMemberKeepsItsItemsUntilTheJointConfigurationEnds() {
        Ballot ballot = leadAndCut(MEMBERS);
        member.receive(C, confirmed(ballot, 2));
        ask(C_LOGS);
        assertThat(member.group.configuration().isJoint()).isTrue();

        member.receive(C, new GroupMessage.Behind(ballot, GroupMessage.Behind.NO_LOG, 0));

        assertThat(member.takeSent(C, GroupMessage.LogStart.class)).isEmpty();
    }

    @Test
    void aLeaderGoesOnlyWhenASuccessorKnowsThatItMayLead() {
        Ballot ballot = leadAndCut(MEMBERS);
        grantedBy(C, ballot);
        ask(ONLY_C_STORES);
        member.receive(B, confirmed(ballot, 3));
        assertThat(member.group.committedLsn()).isEqualTo(3);
        assertThat(member.group.configuration().isJoint()).isTrue();

        member.receive(C, flushed(ballot, 3, 2));
        member.group.onTick(now, true);
        assertThat(member.group.configuration().members()).isEqualTo(ONLY_C_STORES);

        member.group.onPersisted(member.records, now);
        member.receive(B, confirmed(ballot, 4));
        assertThat(member.group.committedLsn()).isEqualTo(3);
        member.receive(C, flushed(ballot, 4, 2));
        assertThat(member.group.leads()).as("as a log replica").isFalse();
    }

    /** A has the only items beside C's, and has proposed the joint configuration, as entry 3. */
    private Ballot handItemsToC() {
        Ballot ballot = leadAndCut(ONLY_A_STORES);
        grantedBy(C, ballot);
        ask(ONLY_C_STORES);
        assertThat(member.group.configuration().successors()).isEqualTo(ONLY_C_STORES);
        return ballot;
    }

    /** Its StoreEmpty may be lost. */
    @Test
    void aSuccessorThatReportsNoItemsAnyMoreEndsNoJointConfiguration() {
        Ballot ballot = handItemsToC();

        member.receive(C, flushed(ballot, 3, 0));
        assertThat(member.group.committedLsn()).isEqualTo(3);
        assertThat(member.group.configuration().isJoint()).isTrue();

        member.receive(C, flushed(ballot, 3, 3));
        member.group.onTick(now, true);
        assertThat(member.group.configuration().members()).isEqualTo(ONLY_C_STORES);
    }

    @Test
    void aLeaderKeepsItsItemsIfItsSuccessorConfirmsTheLastConfigurationWithoutAny() {
        Ballot ballot = handItemsToC();
        member.receive(C, flushed(ballot, 3, 2));
        assertThat(member.group.configuration().members()).isEqualTo(ONLY_C_STORES);

        member.receive(C, flushed(ballot, 4, 0));

        assertThat(member.group.committedLsn()).isEqualTo(3);
    }

    /** Nobody else could give the successor its items, and this leader could not come back. */
    @Test
    void aLeaderThatGoesStaysWhileItsOnlySuccessorAwaitsItems() {
        Ballot ballot = handItemsToC();
        member.receive(C, flushed(ballot, 3, 2));
        member.group.onPersisted(member.records, now);
        member.receive(C, new GroupMessage.StoreEmpty(ballot));
        member.receive(C, new GroupMessage.Accepted(ballot, 4, 3, 0, 1));

        for (long end = now + 2 * TIMING.stallNanos(); now < end; ) {
            renewedBy(C, 1);
            member.group.onTick(now, true);
        }
        assertThat(member.group.leads()).isTrue();

        member.receive(C, flushed(ballot, 4, 3));
        assertThat(member.group.committedLsn()).isEqualTo(4);
    }

    @Test
    void aNewLeaderWaitsUntilItsSuccessorHasReportedItems() {
        member = new MemberA(false, 0, List.of(), Limits.DEFAULT);
        member.group.startFrom(
                0, Ballot.NONE, new Configuration(0, Ballot.NONE, ONLY_A_STORES, ONLY_C_STORES));
        Ballot ballot = lead();

        member.receive(C, flushed(ballot, 1, 0));
        member.group.onTick(now, true);

        assertThat(member.group.committedLsn()).isEqualTo(1);
        assertThat(member.group.configuration().isJoint()).isTrue();
    }

    /** A snapshot empties the store first. */
    @Test
    void aSuccessorThatIsSentASnapshotEndsNoJointConfiguration() {
        Ballot ballot = handItemsToC();
        member.group.snapshotBegins(C, 2);

        member.receive(C, flushed(ballot, 3, 2));

        assertThat(member.group.committedLsn()).isEqualTo(3);
        assertThat(member.group.configuration().isJoint()).isTrue();
    }

    /**
     * Log replicas would commit a joint configuration that only the unresponsive member could end.
     */
    @Test
    void noChangeBeginsWhileItsOnlyStorageMemberIsUnresponsive() {
        NodeId d = new NodeId(0, 4);
        Ballot ballot = leadAndCut(C_LOGS);
        List<Member> wanted =
                List.of(logging(d), storing(B), logging(C), new Member(A, Member.Role.ABSENT));
        ask(wanted);
        grantedBy(C, ballot);
        grantedBy(d, ballot);

        ask(wanted);
        assertThat(member.group.configuration().isJoint()).isFalse();

        grantedBy(B, ballot);
        ask(wanted);
        assertThat(member.group.configuration().successors()).isEqualTo(wanted);
    }

    /** B and C confirm and flush an entry, while A's WAL syncs nothing. */
    private void othersFlush(Ballot ballot, long lsn) {
        member.group.flush(now);
        member.group.onMessage(B, flushed(ballot, lsn, lsn), now);
        member.group.onMessage(C, flushed(ballot, lsn, lsn), now);
        member.group.onTick(now, true);
    }

    /** After a crash it could not adopt the others' logs, and nobody else may lead. */
    @Test
    void aLeaderThatStaysEndsNoJointConfigurationWhileItsWalEndsBelowTheCut() {
        Ballot ballot = leadAndCut(MEMBERS);
        member.receive(C, flushed(ballot, 2, 2));
        member.group.changeMembers(ONLY_A_STORES, now);
        member.group.changeMembers(ONLY_A_STORES, now);
        long recordsWithJoint = member.records;
        member.group.propose(new byte[1]);
        othersFlush(ballot, 4);
        assertThat(member.group.committedLsn()).isEqualTo(4);

        member.group.onPersisted(recordsWithJoint, now);
        member.group.onTick(now, true);
        assertThat(member.group.configuration().isJoint()).isTrue();

        member.group.onPersisted(member.records, now);
        member.group.onTick(now, true);
        assertThat(member.group.configuration().members()).isEqualTo(ONLY_A_STORES);
    }

    /** After a crash it would need the votes of former members, who forget their replicas. */
    @Test
    void aLeaderThatStaysCommitsTheLastConfigurationOnlyAfterItsOwnSync() {
        Ballot ballot = leadAndCut(MEMBERS);
        member.receive(C, flushed(ballot, 2, 2));
        ask(ONLY_A_STORES);
        othersFlush(ballot, 3);
        assertThat(member.group.configuration().members()).isEqualTo(ONLY_A_STORES);

        othersFlush(ballot, 4);
        assertThat(member.group.committedLsn()).isEqualTo(3);

        member.group.onPersisted(member.records, now);
        assertThat(member.group.committedLsn()).isEqualTo(4);
    }

    /** A log replica that was to get the items has cut its log at its snapshot. */
    @Test
    void aCandidateAdoptsALogThatIsCutAboveItsStoreIfItsOwnIsAPrefix() {
        Ballot led = new Ballot(1, C);
        member.receive(C, accept(led, 0, Ballot.NONE, 0, led, led, led));
        member.group.onSteppedDown(led, now);
        Ballot ballot = startElection();
        member.group.onPersisted(member.records, now);

        member.receive(B, new GroupMessage.Promise(ballot, 4, led, 2));

        assertThat(member.takeSent(B, GroupMessage.Fetch.class))
                .containsExactly(new GroupMessage.Fetch(ballot, 3));
    }

    @Test
    void aCandidateAdoptsNoSuchLogThatEndsInAnotherBallot() {
        Ballot led = new Ballot(1, C);
        member.receive(C, accept(led, 0, Ballot.NONE, 0, led, led, led));
        member.group.onSteppedDown(led, now);
        Ballot ballot = startElection();
        member.group.onPersisted(member.records, now);

        member.receive(B, new GroupMessage.Promise(ballot, 4, new Ballot(1, new NodeId(0, 4)), 2));

        assertThat(member.takeSent(B, GroupMessage.Fetch.class)).isEmpty();
        assertThat(member.group.isCandidate()).isFalse();
    }

    @Test
    void aLeaderThatGoesCutsNothing() {
        Ballot ballot = leadAndCut(MEMBERS);
        grantedBy(C, ballot);
        ask(List.of(new Member(B, Member.Role.ABSENT), storing(C)));
        member.receive(C, flushed(ballot, 3, 2));
        assertThat(member.group.configuration().isJoint()).isFalse();

        member.group.onFlushed(3);
        member.receive(B, flushed(ballot, 3, 3));
        member.group.forceTruncation(now);

        assertThat(member.group.baseLsn()).isEqualTo(2);
    }

    @Test
    void aReportThatCrossesTheStartOfALogPromotesNobody() {
        Ballot ballot = leadAndCut(C_LOGS);
        member.receive(C, new GroupMessage.Behind(ballot, 2, 1));
        assertThat(member.takeSent(C, GroupMessage.LogStart.class)).hasSize(1);
        member.receive(C, flushed(ballot, 1, 1));
        ask(MEMBERS);
        member.receive(C, flushed(ballot, 2, 0));
        ask(MEMBERS);
        assertThat(member.group.configuration().isJoint()).isFalse();
        assertThat(member.group.needsSnapshot(C)).isTrue();

        member.receive(C, flushed(ballot, 2, 2));
        ask(MEMBERS);
        assertThat(member.group.configuration().isJoint()).isTrue();
    }

    @Test
    void aLogReplicaThatHasLostItsItemsIsNotPromoted() {
        Ballot ballot = leadAndCut(C_LOGS);
        member.receive(C, flushed(ballot, 2, 2));
        member.receive(C, flushed(ballot, 2, 0));

        ask(MEMBERS);

        assertThat(member.group.configuration().isJoint()).isFalse();
    }
}
