package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.EXISTS;
import static dev.stator.storagenode.partition.Requests.delete;
import static dev.stator.storagenode.partition.Requests.get;
import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.key;
import static dev.stator.storagenode.partition.Requests.put;
import static dev.stator.storagenode.partition.Requests.putIf;
import static dev.stator.storagenode.partition.Requests.vIs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.expression.Condition;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.Damage;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.replication.Ballot;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.partition.ScriptedHost.TestCaller;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how a partition handles damaged items and violated invariants. */
class PartitionFaultsTest extends PartitionFixture {
    @Test
    void aDamagedItemIsReportedAndNeverAnswered() {
        damage("a", new byte[] {1, 2, 3});
        damage("b", Damage.withWrongAttributes());
        assertThat(leader.call(get("a", true))).isEqualTo(Refusals.UNDECODABLE);
        assertThat(leader.call(get("b", false))).isEqualTo(Refusals.UNDECODABLE);
        assertThat(leader.call(Requests.all())).isEqualTo(Refusals.UNDECODABLE);
        assertThat(leader.call(put("a", 1))).isEqualTo(Refusals.UNDECODABLE);
        assertThat(leader.call(putIf("b", 1, EXISTS))).isEqualTo(Refusals.UNDECODABLE);
        assertThat(host.corruptions).hasSize(5);
        host.store.clear();
        assertThat(leader.call(put("a", 1))).isInstanceOf(Written.class);
    }

    @Test
    void allThatWaitForADamagedItemAreAnswered() {
        damage("a", new byte[] {1, 2, 3});
        TestCaller first = leader.send(put("a", 1));
        TestCaller second = leader.send(delete("a"));
        host.completeReads();
        assertThat(leader.answer(first)).isEqualTo(Refusals.UNDECODABLE);
        assertThat(leader.answer(second)).isEqualTo(Refusals.UNDECODABLE);
        assertThat(host.corruptions).hasSize(2);
    }

    @Test
    void callersAreAnsweredWhereTheStoreItselfFindsDamage() {
        TestCaller get = leader.send(get("a", true));
        TestCaller write = leader.send(put("b", 1));
        TestCaller next = leader.send(delete("b"));
        TestCaller range = leader.send(Requests.all());
        host.reads.removeFirst().damaged().run();
        host.reads.removeFirst().damaged().run();
        host.scans.getFirst().fail();
        assertThat(List.of(get, write, next, range))
                .allSatisfy(
                        caller -> assertThat(leader.answer(caller)).isEqualTo(Refusals.DAMAGED));
    }

    @Test
    void aWriteIsAnsweredOnceWhereTheLeadershipEndsBeforeTheStoreFindsDamage() {
        TestCaller write = leader.send(put("a", 1));
        leader.partition.close();
        host.reads.removeFirst().damaged().run();
        assertThat(leader.answer(write)).isEqualTo(Refusals.LEADERSHIP_LOST);
    }

    @Test
    void anExpressionThatCannotBeEvaluatedFailsItsRequestOnly() {
        Condition endless = EXISTS;
        for (int depth = 0; depth < 1_000_000; depth++) {
            endless = new Condition.Not(endless); // No parser lets so many through.
        }
        leader.call(put("a", 1));
        assertThat(leader.call(putIf("a", 2, endless))).isEqualTo(Refusals.EVALUATION_FAILED);
        assertThat(leader.call(Requests.filtered(endless))).isEqualTo(Refusals.EVALUATION_FAILED);
        assertThat(host.evaluationsFailed).isEqualTo(2);
        assertThat(leader.call(putIf("a", 3, vIs(1)))).isInstanceOf(Written.class);
    }

    private void damage(String pk, byte[] value) {
        host.store.put(StoreKey.of(LeaderFixture.TABLE_ID, key(pk)), value);
    }

    @Test
    void anEntryThatCannotBeAppliedLeavesTheReplicaAsItWas() {
        LogEntry unknown =
                new LogEntry(
                        2,
                        new Ballot(9, LeaderFixture.SELF),
                        LogEntry.Kind.COMMAND,
                        new byte[] {2});
        leader.partition.stopLeading();
        assertThatThrownBy(() -> leader.partition.apply(unknown))
                .isInstanceOf(UnappliableEntryException.class)
                .hasMessageContaining("unknown version of a command: 2");
        assertThat(leader.partition.appliedLsn()).isEqualTo(1);
        leader.lead();
        assertThat(leader.call(put("a", 1))).isInstanceOf(Written.class);
    }

    @Test
    void aChangeOfAnotherPartitionIsABug() {
        LeaderFixture fixture = new LeaderFixture(KeyRange.segment(0, 2));
        fixture.partition.stopLeading();
        Change change = new Change.Delete(key(pkIn(KeyRange.segment(1, 2))), 1);
        fixture.append(
                LogEntry.Kind.COMMAND, CommandCodec.encode(new Command.Changes(List.of(change))));
        assertThatThrownBy(fixture::applyAll).hasCauseInstanceOf(Invariants.Violation.class);
    }

    @Test
    void entriesOutOfOrderAreABug() {
        LogEntry later =
                new LogEntry(
                        3,
                        new Ballot(9, LeaderFixture.SELF),
                        LogEntry.Kind.BALLOT_START,
                        new byte[0]);
        assertThatThrownBy(() -> leader.partition.apply(later))
                .hasCauseInstanceOf(Invariants.Violation.class)
                .hasMessageContaining("entries out of order");
        assertThatThrownBy(() -> leader.partition.applied(2))
                .isInstanceOf(Invariants.Violation.class);
    }

    @Test
    void aFallingBallotIsABug() {
        LogEntry older = new LogEntry(2, Ballot.NONE, LogEntry.Kind.BALLOT_START, new byte[0]);
        assertThatThrownBy(() -> leader.partition.apply(older))
                .hasCauseInstanceOf(Invariants.Violation.class)
                .hasMessageContaining("ballots never fall");
    }

    @Test
    void anotherCommandThanWasProposedIsABug() {
        leader.send(put("a", 1));
        host.completeReads();
        leader.log.removeLast();
        putByAnotherLeader(item("a", 2));
        assertThatThrownBy(leader::applyAll)
                .isInstanceOf(Invariants.Violation.class)
                .hasMessageContaining("another command is committed");
    }

    @Test
    void aCommandThatTheLeaderDidNotProposeIsABug() {
        putByAnotherLeader(item("a", 2));
        assertThatThrownBy(leader::applyAll)
                .isInstanceOf(Invariants.Violation.class)
                .hasMessageContaining("did not propose");
    }

    @Test
    void aCommandOfSeveralChangesIsOneBatch() {
        leader.call(put("a", 1));
        leader.partition.stopLeading();
        StoredItem stored = StoredItem.of(item("b", 2), 9_000_000, SIZE);
        Command command =
                new Command.Changes(
                        List.of(new Change.Put(key("b"), stored), new Change.Delete(key("a"), 8)));
        leader.append(LogEntry.Kind.COMMAND, CommandCodec.encode(command));
        leader.applyAll();
        assertThat(host.store).hasSize(1);
        assertThat(leader.call(get("b", false)))
                .isEqualTo(new Got(Optional.of(item("b", 2)), SIZE));
        assertThat(PartitionState.decode(host.state).maxDeleteMicros()).isEqualTo(8);
    }
}
