package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A and B have written ten entries and cut them; C has the first two. */
class BacklogSenderTest extends OneMember {
    private Ballot ballot = Ballot.NONE;

    @BeforeEach
    void leaveCBehind() {
        member.hasBacklog = true;
        ballot = lead();
        write(9);
        member.sent.clear();
    }

    private void write(int entries) {
        for (int i = 0; i < entries; i++) {
            member.group.propose(new byte[1]);
        }
        member.group.flush(now);
        member.group.onPersisted(member.records, now);
        long last = member.group.lastLsn();
        member.group.onFlushed(last);
        member.receive(B, new GroupMessage.Accepted(ballot, last, last, last, 0));
        member.group.forceTruncation(now);
    }

    private BacklogSender sender() {
        return member.group.backlogs().orElseThrow();
    }

    /** Answers the read that is wanted, and returns what C is sent. */
    private List<GroupMessage.Accept> read(long previousLsn, long lastLsn) {
        List<LogEntry> run = new ArrayList<>();
        for (long lsn = previousLsn; lsn <= lastLsn; lsn++) {
            run.add(new LogEntry(lsn, ballot, LogEntry.Kind.COMMAND, new byte[1]));
        }
        member.sent.clear();
        sender().onRead(C, sender().wantedBy(C).orElseThrow(), run, now);
        return member.takeSent(C, GroupMessage.Accept.class);
    }

    private void asksFrom(long lsn) {
        member.receive(C, new GroupMessage.Behind(ballot, lsn, 0));
    }

    @Test
    void theNextMessageIsReadWhenTheLastIsConfirmed() {
        asksFrom(3);

        assertThat(read(2, 6)).singleElement().matches(sent -> sent.previousLsn() == 2);
        write(1);
        assertThat(sender().wantedBy(C)).isEmpty();
        member.receive(C, confirmed(ballot, 6));

        assertThat(sender().wantedBy(C)).contains(new BacklogRange(6, 11, 1 << 20));
        assertThat(member.snapshotsNeeded).isZero();
    }

    @Test
    void behindTheFilesTheLogGoesOn() {
        asksFrom(3);
        read(2, 10);
        member.receive(C, confirmed(ballot, 10));

        member.group.propose(new byte[1]);
        member.group.flush(now);

        assertThat(member.takeSent(C, GroupMessage.Accept.class).getLast().entries())
                .extracting(LogEntry::lsn)
                .containsExactly(11L);
    }

    @Test
    void aMemberWhoseEntriesAreGoneGetsASnapshot() {
        asksFrom(3);

        assertThat(read(2, 1)).isEmpty();
        assertThat(member.snapshotsNeeded).isPositive();
        assertThat(member.group.neededAboveLsn(now)).isEqualTo(10);
    }

    @Test
    void filesThatBeginLaterAreTriedOnce() {
        asksFrom(3);
        assertThat(read(5, 8)).singleElement().matches(sent -> sent.previousLsn() == 5);

        asksFrom(3);
        assertThat(read(5, 8)).isEmpty();
        assertThat(member.snapshotsNeeded).isPositive();
    }

    @Test
    void whatWasReadForAnEarlierQuestionIsNotSent() {
        asksFrom(3);
        BacklogRange earlier = sender().wantedBy(C).orElseThrow();
        asksFrom(7);

        sender().onRead(C, earlier, List.of(), now);

        assertThat(sender().wantedBy(C).orElseThrow().afterLsn()).isEqualTo(6);
        assertThat(member.snapshotsNeeded).isZero();
    }

    @Test
    void aMemberWithoutItemsIsSentNoFiles() {
        member.receive(C, new GroupMessage.StoreEmpty(ballot));
        asksFrom(3);

        assertThat(sender().wantedBy(C)).isEmpty();
    }

    @Test
    void aMemberThatDoesNotGainOnTheLogGetsASnapshot() {
        asksFrom(3);
        read(2, 4);
        write(3);

        now += 7 * TIMING.stallNanos();
        member.receive(C, confirmed(ballot, 4));

        assertThat(member.snapshotsNeeded).isPositive();
    }

    @Test
    void aMemberThatGainsOnTheLogGoesOn() {
        asksFrom(3);
        read(2, 6);
        write(3);

        now += 7 * TIMING.stallNanos();
        member.receive(C, confirmed(ballot, 6));

        assertThat(sender().wantedBy(C)).isPresent();
    }

    @Test
    void whatAMemberLackedBeforeItCaughtUpSaysNothingOfItsNextAbsence() {
        asksFrom(3);
        read(2, 10);
        member.receive(C, confirmed(ballot, 10));
        write(20);

        now += 7 * TIMING.stallNanos();
        asksFrom(11);

        assertThat(sender().wantedBy(C)).isPresent();
    }

    @Test
    void norDoesWhatItLackedLongAgo() {
        asksFrom(3);
        read(2, 4);
        write(20);

        now += 12 * TIMING.stallNanos();
        asksFrom(5);

        assertThat(sender().wantedBy(C)).isPresent();
    }

    @Test
    void aReadThatTakesLongIsAwaited() {
        asksFrom(3);
        BacklogRange wanted = sender().wantedBy(C).orElseThrow();

        tickWhileCIsHeard();

        assertThat(member.takeSent(C, GroupMessage.Accept.class)).isEmpty();
        assertThat(sender().wantedBy(C)).contains(wanted);
    }

    @Test
    void aMessageThatWasLostIsReadAgainOnceTheMemberSaysSo() {
        asksFrom(3);
        read(2, 6);

        tickWhileCIsHeard();
        assertThat(member.takeSent(C, GroupMessage.Accept.class))
                .singleElement()
                .matches(question -> question.previousLsn() == 10);
        asksFrom(3);

        assertThat(read(2, 6)).singleElement().matches(sent -> sent.previousLsn() == 2);
    }

    private void tickWhileCIsHeard() {
        now += TIMING.retransmitNanos();
        PeerLink link = member.leases.link(C);
        link.onContact(link.peerIncarnation(), now);
        member.group.onTick(now, true);
    }

    @Test
    void aMemberThatLosesItsItemsDuringAReadIsNotSentIt() {
        asksFrom(3);
        member.group.onMessage(C, new GroupMessage.StoreEmpty(ballot), now);

        assertThat(read(2, 6)).isEmpty();
    }

    @Test
    void withoutFilesNothingIsRead() {
        member.hasBacklog = false;
        asksFrom(3);

        assertThat(sender().wantedBy(C)).isEmpty();
        assertThat(member.snapshotsNeeded).isPositive();
    }
}
