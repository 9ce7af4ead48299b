package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.NOT_EXISTS;
import static dev.stator.storagenode.partition.Requests.delete;
import static dev.stator.storagenode.partition.Requests.get;
import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.put;
import static dev.stator.storagenode.partition.Requests.putIf;
import static dev.stator.storagenode.partition.Requests.vIs;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.protocol.items.PartitionResponse.ConditionFailed;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.Indeterminate;
import dev.stator.protocol.items.PartitionResponse.NotHere;
import dev.stator.protocol.items.PartitionResponse.NotLeader;
import dev.stator.protocol.items.PartitionResponse.Unavailable;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.partition.ScriptedHost.TestCaller;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests which replica serves requests, and what happens when a leader is deposed. */
class PartitionLeadershipTest extends PartitionFixture {
    @Test
    void aFollowerNamesTheLeader() {
        LeaderFixture fixture = new LeaderFixture();
        fixture.partition.stopLeading();
        fixture.host.leader = Optional.of(LeaderFixture.SELF);
        NotLeader answer = new NotLeader(Optional.of(LeaderFixture.SELF));
        assertThat(fixture.call(put("a", 1))).isEqualTo(answer);
        assertThat(fixture.call(get("a", true))).isEqualTo(answer);
        assertThat(fixture.call(Requests.all())).isEqualTo(answer);
        assertThat(fixture.call(get("a", false))).isEqualTo(new Got(Optional.empty(), 0));
    }

    @Test
    void nothingConsistentIsAnsweredWithoutALease() {
        host.serves = false;
        assertThat(leader.call(put("a", 1))).isEqualTo(Refusals.NO_LEASE);
        assertThat(leader.call(get("a", true))).isEqualTo(Refusals.NO_LEASE);
        assertThat(leader.call(Requests.all())).isEqualTo(Refusals.NO_LEASE);
    }

    @Test
    void aWriteIsNotEvaluatedWhenTheLeaseRanOutDuringTheRead() {
        TestCaller write = leader.send(put("a", 1));
        int entries = leader.log.size();
        host.serves = false;
        host.completeReads();
        assertThat(leader.answer(write)).isEqualTo(Refusals.NO_LEASE);
        assertThat(leader.log).hasSize(entries);
        host.serves = true;
        assertThat(leader.call(put("a", 1))).isInstanceOf(Written.class);
    }

    @Test
    void nothingIsEvaluatedBeforeTheBallotsFirstEntryIsApplied() {
        leader.partition.stopLeading();
        LogEntry start = leader.append(LogEntry.Kind.BALLOT_START, new byte[0]);
        leader.partition.startLeading(start.lsn());
        assertThat(leader.answer(leader.send(put("a", 1)))).isEqualTo(Refusals.NO_LEASE);
        host.store(leader.partition.apply(start));
        assertThat(leader.answer(leader.send(get("a", true)))).isEqualTo(Refusals.NO_LEASE);
        leader.partition.applied(start.lsn());
        assertThat(leader.call(put("a", 1))).isInstanceOf(Written.class);
    }

    @Test
    void anEventualReadNeedsAReplicaThatHearsItsLeader() {
        host.servesEventually = false;
        assertThat(leader.call(get("a", false))).isEqualTo(Unavailable.TOO_FAR_BEHIND);
    }

    @Test
    void keysOfOtherPartitionsAreNotHere() {
        KeyRange low = KeyRange.segment(0, 2);
        KeyRange high = KeyRange.segment(1, 2);
        LeaderFixture fixture = new LeaderFixture(low);
        String outside = pkIn(high);
        assertThat(fixture.call(put(outside, 1))).isEqualTo(new NotHere());
        assertThat(fixture.call(get(outside, true))).isEqualTo(new NotHere());
        assertThat(fixture.call(Requests.page(high, true, 1, 1))).isEqualTo(new NotHere());
        assertThat(fixture.call(put(pkIn(low), 1))).isInstanceOf(Written.class);
    }

    @Test
    void aProposalThatIsNotTakenLeavesNothingBehind() {
        leader.call(put("a", 1));
        var log = host.log;
        host.log = command -> OptionalLong.empty();
        TestCaller write = leader.send(delete("a"));
        TestCaller queued = leader.send(put("a", 2));
        host.completeReads();
        assertThat(leader.answer(write)).isEqualTo(Refusals.NOT_PROPOSED);
        assertThat(leader.answer(queued)).isEqualTo(Refusals.NOT_PROPOSED);
        host.log = log;
        assertThat(leader.call(putIf("a", 3, vIs(1)))).isInstanceOf(Written.class);
    }

    @Test
    void everyWaitingWriteIsAnsweredWhenLeadershipIsLost() {
        TestCaller committed = leader.send(put("a", 1));
        TestCaller committedDependent = leader.send(putIf("a", 2, NOT_EXISTS));
        TestCaller proposed = leader.send(put("b", 1));
        host.completeReads();
        TestCaller dependent = leader.send(putIf("b", 2, NOT_EXISTS));
        TestCaller reading = leader.send(put("c", 1));
        TestCaller queued = leader.send(put("c", 2));
        leader.partition.apply(leader.log.get((int) host.storedLsn));
        leader.partition.stopLeading();
        assertThat(leader.answer(committed)).isInstanceOf(Written.class);
        assertThat(leader.answer(committedDependent)).isInstanceOf(ConditionFailed.class);
        assertThat(leader.answer(proposed)).isEqualTo(new Indeterminate());
        assertThat(leader.answer(dependent)).isEqualTo(Refusals.LEADERSHIP_LOST);
        assertThat(leader.answer(reading)).isEqualTo(Refusals.LEADERSHIP_LOST);
        assertThat(leader.answer(queued)).isEqualTo(Refusals.LEADERSHIP_LOST);
        int entries = leader.log.size();
        host.completeReads();
        assertThat(leader.log).hasSize(entries);
    }

    @Test
    void whatWasReadBeforeLeadershipWasLostIsNotUsedAfterwards() {
        leader.call(put("a", 1));
        host.viewsAtCall = true;
        leader.send(put("a", 5));
        leader.partition.stopLeading();
        putByAnotherLeader(item("a", 2));
        leader.lead();
        TestCaller write = leader.send(putIf("a", 3, vIs(2)));
        host.completeReads();
        leader.applyAll();
        assertThat(leader.answer(write)).isInstanceOf(Written.class);
    }

    @Test
    void aReadOfAnEarlierLeadershipDoesNotDisturbTheNext() {
        leader.send(put("a", 1));
        leader.partition.stopLeading();
        leader.lead();
        TestCaller first = leader.send(putIf("a", 2, NOT_EXISTS));
        host.completeRead(0);
        TestCaller second = leader.send(putIf("a", 3, NOT_EXISTS));
        assertThat(host.reads).hasSize(1);
        host.completeReads();
        leader.applyAll();
        assertThat(leader.answer(first)).isInstanceOf(Written.class);
        assertThat(leader.answer(second)).isInstanceOf(ConditionFailed.class);
    }

    @Test
    void theLsnsOfWhatWasLostAreUsedAgain() {
        leader.send(put("a", 1));
        leader.send(put("b", 1));
        host.completeReads();
        leader.partition.stopLeading();
        leader.log.removeLast();
        leader.log.removeLast();
        leader.lead();
        assertThat(leader.call(putIf("a", 2, NOT_EXISTS))).isInstanceOf(Written.class);
    }

    @Test
    void whatWasProposedMayBeCommittedByTheNextLeader() {
        TestCaller write = leader.send(put("a", 1));
        host.completeReads();
        leader.partition.stopLeading();
        assertThat(leader.answer(write)).isEqualTo(new Indeterminate());
        leader.applyAll();
        leader.lead();
        assertThat(leader.call(get("a", true))).isEqualTo(new Got(Optional.of(item("a", 1)), SIZE));
    }

    @Test
    void aReadThatWasLetThroughIsAnsweredByALeaderOfYesterday() {
        leader.call(put("a", 1));
        TestCaller read = leader.send(get("a", true));
        leader.partition.stopLeading();
        host.completeReads();
        assertThat(leader.answer(read)).isEqualTo(new Got(Optional.of(item("a", 1)), SIZE));
    }

    @Test
    void aClosedPartitionAnswersNothingFromItsStore() {
        leader.call(put("a", 1));
        TestCaller get = leader.send(get("a", false));
        TestCaller range = leader.send(Requests.all());
        TestCaller write = leader.send(put("b", 1));
        leader.partition.close();
        host.store.clear();
        assertThat(leader.answer(write)).isEqualTo(Refusals.LEADERSHIP_LOST);
        host.completeReads();
        host.completeScans();
        assertThat(leader.answer(get)).isEqualTo(Refusals.CLOSED);
        assertThat(leader.answer(range)).isEqualTo(Refusals.CLOSED);
        assertThat(leader.call(get("a", false))).isEqualTo(Refusals.CLOSED);
    }
}
