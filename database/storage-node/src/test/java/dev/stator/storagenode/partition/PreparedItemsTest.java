package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.EXISTS;
import static dev.stator.storagenode.partition.Requests.NOT_EXISTS;
import static dev.stator.storagenode.partition.Requests.add;
import static dev.stator.storagenode.partition.Requests.all;
import static dev.stator.storagenode.partition.Requests.delete;
import static dev.stator.storagenode.partition.Requests.get;
import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.key;
import static dev.stator.storagenode.partition.Requests.keyItem;
import static dev.stator.storagenode.partition.Requests.put;
import static dev.stator.storagenode.partition.Requests.putIf;
import static dev.stator.storagenode.partition.Requests.vIs;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.expression.Condition;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.PartitionState.ChangeRecords;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionRequest.ReadVersion;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.ConditionFailed;
import dev.stator.protocol.items.PartitionResponse.Conflict;
import dev.stator.protocol.items.PartitionResponse.Finished;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.GotVersion;
import dev.stator.protocol.items.PartitionResponse.Indeterminate;
import dev.stator.protocol.items.PartitionResponse.Page;
import dev.stator.protocol.items.PartitionResponse.Refused;
import dev.stator.protocol.items.PartitionResponse.TimestampRejected;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.partition.ScriptedHost.TestCaller;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What transactions prepare of single items, and how it ends. */
class PreparedItemsTest {
    private static final TransactionId ONE = new TransactionId(1, 1);
    private static final TransactionId OTHER = new TransactionId(1, 2);

    /** The end of the millisecond in which everything here happens. */
    private static final long MICROS = 1_000_999;

    private final LeaderFixture leader = new LeaderFixture();
    private final ScriptedHost host = leader.host;

    private static TransactionIntent intent(TransactionId id, long timestampMicros) {
        return new TransactionIntent(id, "id/" + id, timestampMicros);
    }

    private static Prepare prepare(TransactionId id, long micros, String pk, Change change) {
        return new Prepare(
                key(pk), intent(id, micros), Optional.of(change), Optional.empty(), true, true);
    }

    private static Prepare preparePut(String pk, long v) {
        return prepare(ONE, MICROS, pk, new Change.Put(item(pk, v)));
    }

    private static Prepare check(TransactionId id, long micros, String pk, Condition condition) {
        return new Prepare(
                key(pk), intent(id, micros), Optional.empty(), Optional.of(condition), true, true);
    }

    private static Finish commit(String pk) {
        return new Finish(key(pk), ONE, true);
    }

    private static Finish cancel(String pk) {
        return new Finish(key(pk), ONE, false);
    }

    private PartitionResponse version(String pk) {
        return leader.call(new ReadVersion(key(pk), Optional.empty()));
    }

    private Optional<Long> valueOf(String pk) {
        return leader.call(get(pk, true)) instanceof Got(var found, var _)
                ? found.map(each -> each.equals(item(pk, 1)) ? 1L : 2L)
                : Optional.empty();
    }

    @Test
    void whatIsPreparedTakesPlaceWithTheCommit() {
        leader.call(put("a", 1));
        assertThat(leader.call(preparePut("a", 2))).isInstanceOf(Written.class);
        assertThat(valueOf("a")).contains(1L);
        assertThat(leader.call(commit("a"))).isEqualTo(new Finished());
        assertThat(valueOf("a")).contains(2L);
        assertThat(version("a"))
                .isInstanceOfSatisfying(
                        GotVersion.class, got -> assertThat(got.versionMicros()).isEqualTo(MICROS));
    }

    @Test
    void whatIsCanceledLeavesNoTrace() {
        leader.call(put("a", 1));
        int rows = host.store.size();
        leader.call(preparePut("a", 2));
        leader.call(preparePut("b", 2));
        assertThat(host.store).hasSize(rows + 2);
        assertThat(leader.call(cancel("a"))).isEqualTo(new Finished());
        assertThat(leader.call(cancel("b"))).isEqualTo(new Finished());
        assertThat(host.store).hasSize(rows);
        assertThat(valueOf("a")).contains(1L);
        assertThat(leader.call(put("a", 2))).isInstanceOf(Written.class);
    }

    @Test
    void aPreparedItemThatIsNotThereIsInNoRange() {
        leader.call(preparePut("a", 1));
        assertThat(leader.call(all()))
                .isInstanceOfSatisfying(
                        Page.class, page -> assertThat(page.evaluatedCount()).isZero());
    }

    @Test
    void writesOfOthersAndReadsOfTransactionsAreRefusedMeanwhile() {
        leader.call(put("a", 1));
        leader.call(preparePut("a", 2));
        Conflict conflict = new Conflict(intent(ONE, MICROS), false);
        assertThat(leader.call(put("a", 2))).isEqualTo(conflict);
        assertThat(leader.call(delete("a"))).isEqualTo(conflict);
        assertThat(leader.call(check(OTHER, MICROS + 1, "a", EXISTS))).isEqualTo(conflict);
        assertThat(version("a")).isEqualTo(conflict);
        assertThat(leader.call(put("b", 1))).isInstanceOf(Written.class);
        host.wallClockMillis += PartitionLimits.STALLED_MILLIS;
        assertThat(leader.call(put("a", 2))).isEqualTo(new Conflict(intent(ONE, MICROS), true));
    }

    /**
     * What it would see is not yet what the transaction has made, which others may show already.
     */
    @Test
    void readsOfTransactionsAreRefusedUntilACommitHasTakenPlace() {
        leader.call(put("a", 1));
        leader.call(preparePut("a", 2));
        leader.send(commit("a"));
        var reader = leader.send(new ReadVersion(key("a"), Optional.empty()));
        host.completeReads();
        assertThat(leader.answer(reader)).isEqualTo(new Conflict(intent(ONE, MICROS), false));
    }

    /** Nor does the end of what prepared it count as that of the commit. */
    @Test
    void aCommitThatIsInFlightKeepsReadsOfTransactionsAway() {
        leader.call(put("a", 1));
        leader.send(preparePut("a", 2));
        leader.send(commit("a"));
        host.completeReads();
        leader.applyNext();
        var reader = leader.send(new ReadVersion(key("a"), Optional.empty()));
        assertThat(leader.answer(reader)).isEqualTo(new Conflict(intent(ONE, MICROS), false));
        leader.applyNext();
        assertThat(version("a")).isInstanceOf(GotVersion.class);
    }

    /** Else a transaction that reads twice would not notice it. */
    @Test
    void anItemThatCameAndWentWhileItWasReadIsNotTakenForOneThatNeverWas() {
        var reader = leader.send(new ReadVersion(key("a"), Optional.empty()));
        leader.send(put("a", 1));
        host.completeRead(1);
        leader.send(delete("a"));
        leader.applyAll();
        host.completeRead(0);
        assertThat(leader.answer(reader)).isNotNull().isNotInstanceOf(GotVersion.class);
    }

    /** Whose clock may be ahead: the order of timestamps is that of transactions. */
    @Test
    void whatFollowsADeleteOfAnEarlierLeaderIsLaterThanThat() {
        leader.call(put("a", 1));
        leader.partition.stopLeading();
        long later = 5 * MICROS;
        var delete = new Command.Changes(List.of(new Command.Change.Delete(key("a"), later)));
        leader.append(LogEntry.Kind.COMMAND, CommandCodec.encode(delete));
        leader.lead();
        leader.call(put("a", 2));
        assertThat(version("a"))
                .isInstanceOfSatisfying(
                        GotVersion.class,
                        got -> assertThat(got.versionMicros()).isGreaterThan(later));
    }

    @Test
    void whatIsTooLongToBePreparedIsRefused() {
        var longKey =
                PlacementKey.of(
                        new AttributeValue.S("k".repeat(PartitionLimits.PREPARE_BYTES_MAX)));
        Optional<Change> put = Optional.of(new Change.Put(item("a", 1)));
        var prepare = new Prepare(longKey, intent(ONE, MICROS), put, Optional.empty(), true, true);
        int entries = leader.log.size();
        assertThat(leader.call(prepare)).isInstanceOf(Refused.class);
        assertThat(leader.log).hasSize(entries);
    }

    @Test
    void whatFollowsADeleteOfATransactionIsLaterThanThat() {
        leader.call(put("a", 1));
        leader.call(prepare(ONE, MICROS, "a", new Change.Delete()));
        leader.send(commit("a"));
        leader.send(put("a", 2));
        host.completeReads();
        leader.applyAll();
        assertThat(version("a"))
                .isInstanceOfSatisfying(
                        GotVersion.class,
                        got -> assertThat(got.versionMicros()).isGreaterThan(MICROS));
    }

    @Test
    void whoLosesItsLeadershipWhileItReadsItsRowsReadsThemAgain() {
        leader.call(preparePut("a", 2));
        for (int i = 0; i < 2; i++) {
            leader.partition.stopLeading();
            leader.lead();
        }
        host.completeScans();
        assertThat(leader.call(put("a", 1))).isEqualTo(new Conflict(intent(ONE, MICROS), false));
    }

    @Test
    void rowsThatWereReadInAnEarlierTermDoNotCount() {
        leader.call(preparePut("a", 2));
        leader.partition.stopLeading();
        leader.lead();
        host.scans.getFirst().step();
        leader.partition.stopLeading();
        leader.lead();
        while (host.scans.size() > 1) {
            host.scans.getFirst().step();
        }
        var early = leader.send(put("a", 1));
        assertThat(leader.answer(early)).isNotNull().isNotInstanceOf(Conflict.class);
    }

    @Test
    void anEndIsOfItsOwnTransactionAlone() {
        leader.call(put("a", 1));
        leader.call(preparePut("a", 2));
        assertThat(leader.call(new Finish(key("a"), OTHER, true))).isEqualTo(new Finished());
        assertThat(leader.call(new Finish(key("a"), OTHER, false))).isEqualTo(new Finished());
        assertThat(version("a")).isInstanceOf(Conflict.class);
        leader.call(commit("a"));
        leader.call(put("a", 1));
        assertThat(leader.call(commit("a"))).isEqualTo(new Finished());
        assertThat(valueOf("a")).contains(1L);
    }

    @Test
    void aConditionThatDoesNotHoldPreparesNothing() {
        leader.call(put("a", 1));
        assertThat(leader.call(check(ONE, MICROS, "a", NOT_EXISTS)))
                .isInstanceOfSatisfying(
                        ConditionFailed.class,
                        failed -> assertThat(failed.item()).contains(item("a", 1)));
        assertThat(leader.call(put("a", 2))).isInstanceOf(Written.class);
    }

    @Test
    void aConditionIsNotReportedAsFailedOnWhatMayBeLost() {
        TestCaller write = leader.send(put("a", 1));
        TestCaller check = leader.send(check(ONE, MICROS + 1_000, "a", NOT_EXISTS));
        host.completeReads();
        assertThat(host.answers).doesNotContainKeys(write, check);
        leader.applyAll();
        assertThat(leader.answer(check)).isInstanceOf(ConditionFailed.class);
    }

    @Test
    void aPartitionHoldsSoManyPreparedItemsAtMost() {
        for (int i = 0; i < PartitionLimits.PREPARED_ITEMS_MAX; i++) {
            leader.call(check(ONE, MICROS, "a" + i, NOT_EXISTS));
        }
        assertThat(leader.call(check(ONE, MICROS, "b", NOT_EXISTS)))
                .isEqualTo(Refusals.TOO_MANY_PREPARED);
        leader.call(cancel("a0"));
        assertThat(leader.call(check(ONE, MICROS, "b", NOT_EXISTS))).isInstanceOf(Written.class);
    }

    /** Else nobody could write to it once they have caught up. */
    @Test
    void whatIsPreparedCanBeEndedWhileIndexesAreTooFarBehind() {
        leader.call(put("a", 1));
        leader.call(preparePut("a", 2));
        PartitionState before = PartitionState.decode(host.state);
        ChangeRecords records = before.records().plus(1, (int) PartitionLimits.RECORD_BYTES_MAX);
        host.state =
                new PartitionState(
                                before.appliedBallot(),
                                before.maxDeleteMicros(),
                                records,
                                Optional.empty(),
                                SplitHistory.NONE)
                        .encode();
        takeOver();
        assertThat(leader.call(put("b", 1))).isEqualTo(Refusals.INDEXES_TOO_FAR_BEHIND);
        assertThat(leader.call(preparePut("b", 1))).isEqualTo(Refusals.INDEXES_TOO_FAR_BEHIND);
        assertThat(leader.call(commit("a"))).isEqualTo(new Finished());
        assertThat(valueOf("a")).contains(2L);
    }

    @Test
    void timestampsOfAnItemOnlyRise() {
        leader.call(put("a", 1));
        long ofPut = ((GotVersion) version("a")).versionMicros();
        Change change = new Change.Update(keyItem("a"), add("v", 1));
        assertThat(leader.call(prepare(ONE, ofPut, "a", change)))
                .isEqualTo(new TimestampRejected(ofPut));
        leader.call(prepare(ONE, ofPut + 1, "a", change));
        leader.call(commit("a"));
        assertThat(leader.call(prepare(ONE, ofPut + 1, "a", change)))
                .as("a second copy that comes late")
                .isEqualTo(new TimestampRejected(ofPut + 1));
        leader.call(put("a", 1));
        assertThat(((GotVersion) version("a")).versionMicros()).isGreaterThan(ofPut + 1);
    }

    @Test
    void whatWasOnlyCheckedGetsTheTimestampToo() {
        leader.call(put("a", 1));
        leader.call(check(ONE, MICROS, "a", EXISTS));
        leader.call(commit("a"));
        assertThat(valueOf("a")).contains(1L);
        assertThat(leader.call(check(OTHER, MICROS, "a", EXISTS)))
                .isEqualTo(new TimestampRejected(MICROS));
    }

    @Test
    void aCheckThatNothingIsThereHoldsForEarlierTimestampsAndEveryLeader() {
        leader.call(check(ONE, MICROS, "a", NOT_EXISTS));
        leader.call(commit("a"));
        Change change = new Change.Put(item("a", 1));
        assertThat(leader.call(prepare(OTHER, MICROS, "a", change)))
                .isEqualTo(new TimestampRejected(MICROS));
        takeOver();
        assertThat(leader.call(prepare(OTHER, MICROS, "a", change)))
                .isEqualTo(new TimestampRejected(MICROS));
        leader.call(put("a", 1));
        assertThat(((GotVersion) version("a")).versionMicros()).isGreaterThan(MICROS);
    }

    @Test
    void aDeletedItemIsNotMadeAgainByAnOlderTransaction() {
        leader.call(put("a", 1));
        leader.call(prepare(ONE, MICROS, "a", new Change.Delete()));
        leader.call(commit("a"));
        assertThat(valueOf("a")).isEmpty();
        assertThat(leader.call(prepare(OTHER, MICROS, "a", new Change.Put(item("a", 1)))))
                .isEqualTo(new TimestampRejected(MICROS));
    }

    @Test
    void aTimestampFarFromTheClockIsRefused() {
        long nowMicros = host.wallClockMillis * 1_000;
        long skewMicros = PartitionLimits.PREPARE_SKEW_MILLIS * 1_000;
        Change change = new Change.Put(item("a", 1));
        assertThat(leader.call(prepare(ONE, nowMicros + skewMicros + 1, "a", change)))
                .isEqualTo(new TimestampRejected(0));
        assertThat(leader.call(prepare(ONE, nowMicros + skewMicros, "a", change)))
                .isInstanceOf(Written.class);
    }

    @Test
    void aPartitionThatAClockHasLeftAheadSaysSoUntilTheTimeHasCome() {
        long hourMillis = 3_600_000;
        Change change = new Change.Put(item("b", 1));
        host.wallClockMillis += hourMillis;
        long aheadMicros = host.wallClockMillis * 1_000;
        leader.call(put("a", 1));
        leader.call(prepare(ONE, aheadMicros + 9, "a", new Change.Delete()));
        leader.call(commit("a"));
        host.wallClockMillis -= hourMillis;

        assertThat(leader.call(prepare(OTHER, host.wallClockMillis * 1_000, "b", change)))
                .isInstanceOfSatisfying(
                        PartitionResponse.Refused.class,
                        refused ->
                                assertThat(refused.error().message())
                                        .containsPattern(
                                                "Partition \\d+ has timestamps that are 3600 s ahead"));
        assertThat(leader.call(put("c", 1))).isInstanceOf(Written.class);

        host.wallClockMillis += hourMillis;
        assertThat(leader.call(prepare(OTHER, aheadMicros + 99, "b", change)))
                .isInstanceOf(Written.class);
    }

    /** What the ledger has forgotten must not come any more. */
    @Test
    void aPrepareOfLongAgoIsRefused() {
        host.wallClockMillis += 2 * PartitionLimits.PREPARE_SKEW_MILLIS;
        long oldestMicros = (host.wallClockMillis - PartitionLimits.PREPARE_SKEW_MILLIS) * 1_000;
        Change change = new Change.Put(item("a", 1));
        assertThat(leader.call(prepare(ONE, oldestMicros - 1, "a", change)))
                .isEqualTo(new TimestampRejected(0));
        assertThat(leader.call(prepare(ONE, oldestMicros, "a", change)))
                .isInstanceOf(Written.class);
    }

    /** Clocks are not compared: its router's may be far behind. */
    @Test
    void aTransactionIsStalledAfterSecondsOfTheLeadersClock() {
        host.wallClockMillis += PartitionLimits.STALLED_MILLIS + 1_000;
        leader.call(preparePut("a", 2));
        assertThat(leader.call(put("a", 1))).isEqualTo(new Conflict(intent(ONE, MICROS), false));
        host.wallClockMillis += PartitionLimits.STALLED_MILLIS - 1;
        assertThat(leader.call(put("a", 1))).isEqualTo(new Conflict(intent(ONE, MICROS), false));
        host.wallClockMillis += 1;
        assertThat(leader.call(put("a", 1))).isEqualTo(new Conflict(intent(ONE, MICROS), true));
    }

    @Test
    void aNewLeaderKnowsWhatIsPrepared() {
        leader.call(put("a", 1));
        leader.call(preparePut("a", 2));
        takeOver();
        assertThat(leader.call(put("a", 1))).isInstanceOf(Conflict.class);
        assertThat(version("a")).isInstanceOf(Conflict.class);
        leader.call(commit("a"));
        assertThat(valueOf("a")).contains(2L);
    }

    @Test
    void nothingIsEvaluatedBeforeANewLeaderKnowsWhatIsPrepared() {
        leader.call(preparePut("a", 2));
        leader.partition.stopLeading();
        leader.lead();
        TestCaller write = leader.send(put("a", 1));
        TestCaller end = leader.send(commit("a"));
        TestCaller read = leader.send(new ReadVersion(key("a"), Optional.empty()));
        assertThat(leader.answer(write)).isEqualTo(Refusals.NO_LEASE);
        assertThat(leader.answer(end)).isEqualTo(Refusals.NO_LEASE);
        assertThat(leader.answer(read)).isEqualTo(Refusals.NO_LEASE);
    }

    private void takeOver() {
        leader.partition.stopLeading();
        leader.partition = leader.over(new ItemCache(0));
        leader.lead();
        host.completeScans();
    }

    @Test
    void noAnswerLeavesBeforeItIsCommitted() {
        TestCaller first = leader.send(preparePut("a", 1));
        TestCaller conflicting = leader.send(put("a", 2));
        TestCaller end = leader.send(commit("a"));
        TestCaller again = leader.send(commit("a"));
        host.completeReads();
        assertThat(host.answers).doesNotContainKeys(first, conflicting, end, again);
        leader.applyNext();
        assertThat(leader.answer(first)).isInstanceOf(Written.class);
        assertThat(leader.answer(conflicting)).isInstanceOf(Conflict.class);
        assertThat(host.answers).doesNotContainKeys(end, again);
        leader.applyNext();
        assertThat(leader.answer(end)).isEqualTo(new Finished());
        assertThat(leader.answer(again)).isEqualTo(new Finished());
    }

    @Test
    void aWriteIsEvaluatedOnWhatACommitInFlightMakes() {
        leader.call(put("a", 1));
        leader.call(preparePut("a", 2));
        leader.send(commit("a"));
        TestCaller write = leader.send(putIf("a", 3, vIs(2)));
        TestCaller read = leader.send(new ReadVersion(key("a"), Optional.empty()));
        host.completeReads();
        assertThat(leader.answer(read)).isInstanceOf(Conflict.class);
        assertThat(leader.answer(write)).isNull();
        leader.applyAll();
        assertThat(leader.answer(write)).isInstanceOf(Written.class);
    }

    @Test
    void whatIsPreparedByALeaderThatIsReplacedIsUnknown() {
        TestCaller prepared = leader.send(preparePut("a", 1));
        host.completeReads();
        leader.partition.stopLeading();
        assertThat(leader.answer(prepared)).isEqualTo(new Indeterminate());
    }
}
