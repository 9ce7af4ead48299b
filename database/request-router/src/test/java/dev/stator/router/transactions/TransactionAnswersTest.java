package dev.stator.router.transactions;

import static dev.stator.router.transactions.TransactedItems.MISSING;
import static dev.stator.router.transactions.TransactedItems.checkOf;
import static dev.stator.router.transactions.TransactedItems.key;
import static dev.stator.router.transactions.TransactedItems.readOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Bytes;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.router.transactions.LedgerRecord.Participant;
import dev.stator.router.transactions.LedgerRecord.State;
import dev.stator.router.transactions.TransactionPort.Reply;
import dev.stator.router.transactions.WriteOutcome.Vote;
import dev.stator.router.transactions.WriteTransaction.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whatever partitions answer, a client gets one outcome, and an ended transaction is no longer in
 * flight.
 */
class TransactionAnswersTest {
    private static final long NOW_MILLIS = 1_700_000_000_000L;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final ApiError ERROR = new ApiError.ServiceUnavailable("For a test.");
    private static final Reply REFUSED = served(new PartitionResponse.Refused(ERROR, 0));
    private static final Reply WRITTEN =
            served(new PartitionResponse.Written(Optional.empty(), Optional.empty(), 0, 0));

    private final Partitions partitions = new Partitions();
    private final Transactions transactions = new Transactions(partitions, 1);

    /** Answer at once; only who looks through the ledger waits. */
    private static final class Partitions extends ScriptedPort {
        private Function<PartitionRequest<?>, Reply> answers = TransactionAnswersTest::fine;
        private final List<RangeCallback> looks = new ArrayList<>();
        private long nanos;
        private long wallMillis;

        @Override
        public long wallMillis() {
            return wallMillis;
        }

        @Override
        public void call(
                TableId table,
                PlacementKey key,
                PartitionRequest<?> request,
                Consumer<Reply> then) {
            then.accept(answers.apply(request));
        }

        @Override
        public void callRange(TableId table, PartitionRequest.Range request, RangeCallback then) {
            looks.add(then);
        }

        @Override
        public void after(long nanos, Runnable task) {
            task.run();
        }

        @Override
        public long nowNanos() {
            return nanos;
        }
    }

    private static Reply served(PartitionResponse.Served response) {
        return new Reply.Served(response);
    }

    private static Reply fine(PartitionRequest<?> request) {
        return request instanceof PartitionRequest.Finish
                ? served(new PartitionResponse.Finished())
                : WRITTEN;
    }

    /** Of a condition that did not hold. */
    private static Reply otherwise(LedgerRecord present) {
        return served(new PartitionResponse.ConditionFailed(Optional.of(present.toItem()), 0));
    }

    /** Answers as usual, but to what is put into the ledger. */
    private void answerInLedger(Function<LedgerRecord, Reply> answer) {
        partitions.answers =
                request ->
                        request instanceof PartitionRequest.Write write
                                        && write.change() instanceof Change.Put(var item)
                                ? answer.apply(LedgerRecord.of(item))
                                : fine(request);
    }

    private List<ReadOutcome> read() {
        List<ReadOutcome> outcomes = new ArrayList<>();
        transactions.read(
                new ReadTransaction(List.of(readOf("a"))), partitions::call, outcomes::add);
        return outcomes;
    }

    private WriteOutcome write() {
        List<WriteOutcome> outcomes = new ArrayList<>();
        var token = Optional.of(new Token("1", "token"));
        transactions.write(
                new WriteTransaction(List.of(checkOf("a", MISSING)), token),
                partitions::call,
                outcomes::add);
        assertThat(outcomes).hasSize(1);
        assertThat(transactions.activity().open()).isZero();
        return outcomes.getFirst();
    }

    // ---- Reads

    static List<Reply> failures() {
        return List.of(REFUSED, new Reply.Failed(ERROR, true), new Reply.Gone());
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aReadOfWhatCannotBeReadFails(Reply failure) {
        partitions.answers = _ -> failure;
        assertThat(read()).singleElement().isInstanceOf(ReadOutcome.Failed.class);
    }

    @Test
    void aReadOfWhatChangesAllTheTimeIsCanceled() {
        long[] version = {0};
        partitions.answers =
                _ -> {
                    version[0]++;
                    return served(
                            new PartitionResponse.GotVersion(
                                    Optional.empty(), true, 0, version[0]));
                };
        assertThat(read()).containsExactly(new ReadOutcome.Canceled(List.of(true)));
    }

    // ---- Writes

    @Test
    void withoutTheLedgerNothingIsDone() {
        answerInLedger(_ -> REFUSED);
        assertThat(write()).isEqualTo(new WriteOutcome.Failed(ERROR, true));
    }

    @Test
    void whatIsPreparedAfterItsClientHasLeftIsCanceled() {
        List<LedgerRecord.State> states = new ArrayList<>();
        answerInLedger(record -> {
            states.add(record.state());
            return WRITTEN;
        });
        TransactionCaller leaving =
                new TransactionCaller() {
                    private boolean hasLeft;

                    @Override
                    public void call(
                            TableId table,
                            PlacementKey key,
                            PartitionRequest<?> request,
                            Consumer<Reply> then) {
                        hasLeft = true;
                        partitions.call(table, key, request, then);
                    }

                    @Override
                    public boolean waits() {
                        return !hasLeft;
                    }
                };
        List<WriteOutcome> outcomes = new ArrayList<>();
        transactions.write(
                new WriteTransaction(List.of(checkOf("a", MISSING)), Optional.empty()),
                leaving,
                outcomes::add);
        assertThat(states).containsExactly(LedgerRecord.State.BEGUN, LedgerRecord.State.CANCELED);
        assertThat(outcomes).singleElement().isInstanceOf(WriteOutcome.Failed.class);
    }

    /** Whose clock is far ahead would else keep it busy for ever. */
    @Test
    void whatIsAlwaysTooEarlyIsGivenUp() {
        partitions.answers =
                request ->
                        request instanceof PartitionRequest.Prepare prepare
                                ? served(
                                        new PartitionResponse.TimestampRejected(
                                                prepare.intent().timestampMicros()))
                                : fine(request);
        assertThat(write()).isEqualTo(canceledByOthers());
    }

    /** Leaders take timestamps within 10 s of this time that are above that of their item. */
    private void answerAt(long nowMillis, long itemMillis) {
        partitions.answers =
                request -> {
                    if (request instanceof PartitionRequest.Prepare prepare) {
                        long micros = prepare.intent().timestampMicros();
                        if (micros <= itemMillis * 1_000) {
                            return served(
                                    new PartitionResponse.TimestampRejected(itemMillis * 1_000));
                        } else if (Math.abs(micros / 1_000 - nowMillis) > 10_000) {
                            return served(new PartitionResponse.TimestampRejected(0));
                        }
                    }
                    return fine(request);
                };
    }

    @Test
    void anItemFromTheFutureHarmsNoOtherTransaction() {
        partitions.wallMillis = NOW_MILLIS;
        answerAt(NOW_MILLIS, NOW_MILLIS + HOUR_MILLIS);
        assertThat(write()).isInstanceOf(WriteOutcome.Failed.class);
        answerAt(NOW_MILLIS, 1);
        assertThat(write()).isInstanceOf(WriteOutcome.Committed.class);
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR_MILLIS, -HOUR_MILLIS})
    void aRouterWhoseClockIsWrongSaysSoAndWorksOnceItIsRight(long offMillis) {
        answerAt(NOW_MILLIS, 1);
        partitions.wallMillis = NOW_MILLIS + offMillis;
        assertThat(write())
                .isInstanceOfSatisfying(
                        WriteOutcome.Failed.class,
                        failed -> assertThat(failed.error().message()).contains("wall clock"));
        partitions.wallMillis = NOW_MILLIS;
        assertThat(write()).isInstanceOf(WriteOutcome.Committed.class);
    }

    @Test
    void aPartitionThatTakesNoTransactionIsNamedWithItsTable() {
        partitions.answers =
                request -> request instanceof PartitionRequest.Prepare ? REFUSED : fine(request);
        assertThat(write())
                .isInstanceOfSatisfying(
                        WriteOutcome.Failed.class,
                        failed ->
                                assertThat(failed.error().message())
                                        .matches("Table '.+': For a test."));
    }

    @Test
    void noTokenExpiresByAJumpOfTheClock() {
        partitions.wallMillis = NOW_MILLIS;
        TransactionClock clock = transactions.clock();
        assertThat(clock.tokenCutoffMillis()).isEqualTo(NOW_MILLIS - TransactionClock.TOKEN_MILLIS);
        partitions.wallMillis += HOUR_MILLIS;
        assertThat(clock.tokenCutoffMillis()).isZero();
        partitions.wallMillis += TransactionClock.TOKEN_MILLIS + 1;
        partitions.nanos += (TransactionClock.TOKEN_MILLIS + 1) * 1_000_000;
        assertThat(clock.tokenCutoffMillis()).isEqualTo(NOW_MILLIS + HOUR_MILLIS + 1);
    }

    @Test
    void aClockThatIsSetBackDuringThePreparesDoesNotDateTheDecision() {
        partitions.wallMillis = NOW_MILLIS;
        List<LedgerRecord> records = new ArrayList<>();
        answerInLedger(record -> {
            records.add(record);
            return WRITTEN;
        });
        var usual = partitions.answers;
        partitions.answers =
                request -> {
                    if (request instanceof PartitionRequest.Prepare) {
                        partitions.wallMillis = NOW_MILLIS - HOUR_MILLIS;
                    }
                    return usual.apply(request);
                };
        assertThat(write()).isInstanceOf(WriteOutcome.Committed.class);
        assertThat(records).hasSize(3).allMatch(record -> record.changedMillis() == NOW_MILLIS);
    }

    @Test
    void aCommittedTransactionThatIsDatedAheadIsCarriedThrough() {
        answerInLedger(record ->
                record.state() == State.BEGUN
                        ? otherwise(record.committed(List.of(), HOUR_MILLIS))
                        : WRITTEN);
        assertThat(write()).isInstanceOf(WriteOutcome.AlreadyCommitted.class);
    }

    private static WriteOutcome canceledByOthers() {
        return new WriteOutcome.Canceled(List.of(new Vote.Conflict()));
    }

    @Test
    void whoIsCanceledBeforeItsDecisionSaysSo() {
        answerInLedger(record ->
                record.state() == State.COMMITTED ? otherwise(record.canceled(0)) : WRITTEN);
        assertThat(write()).isEqualTo(canceledByOthers());
    }

    /** It was canceled, and its client has asked again: the changes would be made twice. */
    @Test
    void theDecisionOfAnotherAttemptUnderItsTokenCommitsNothing() {
        answerInLedger(record -> {
            var other =
                    new LedgerRecord(
                            record.key(),
                            new TransactionId(9, 9),
                            record.state(),
                            0,
                            record.fingerprint(),
                            record.items(),
                            record.sizes());
            return record.state() == State.COMMITTED ? otherwise(other) : WRITTEN;
        });
        List<PartitionRequest<?>> asked = new ArrayList<>();
        var inLedger = partitions.answers;
        partitions.answers =
                request -> {
                    asked.add(request);
                    return inLedger.apply(request);
                };

        assertThat(write())
                .isInstanceOfSatisfying(
                        WriteOutcome.Failed.class,
                        failed -> assertThat(failed.nothingDone()).isFalse());
        assertThat(asked)
                .noneMatch(
                        request -> request instanceof PartitionRequest.Finish end && end.commit());
    }

    /** The record is gone whenever it is to be looked at. */
    @Test
    void aTokenThatOthersTakeAndLeaveAllTheTimeIsInUse() {
        answerInLedger(_ -> served(new PartitionResponse.ConditionFailed(Optional.empty(), 0)));
        assertThat(write()).isEqualTo(new WriteOutcome.InProgress());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTokenThatCannotBeTakenFromACanceledTransactionIsInUse(boolean setAside) {
        answerInLedger(record -> {
            if (record.state() == State.BEGUN) {
                return otherwise(record.canceled(0));
            }
            return setAside ? WRITTEN : REFUSED;
        });
        assertThat(write()).isEqualTo(new WriteOutcome.InProgress());
    }

    // ---- Those of others

    /** Also where it is decided only just before the one who meets it would cancel it. */
    @ParameterizedTest
    @EnumSource(names = {"BEGUN", "COMMITTED"})
    void whatIsCommittedIsCarriedThroughByWhoMeetsIt(State found) {
        var attempt = new TransactionId(9, 9);
        var item = new Participant(TransactedCluster.TABLE.id(), key("a"));
        var begun =
                new LedgerRecord(
                        "id/9", attempt, State.BEGUN, 0, Bytes.EMPTY, List.of(item), List.of());
        LedgerRecord committed = begun.committed(List.of(), 0);
        List<Boolean> ends = new ArrayList<>();
        answerInLedger(record -> record.state() == State.CANCELED ? otherwise(committed) : WRITTEN);
        var inLedger = partitions.answers;
        partitions.answers =
                request -> {
                    if (request instanceof PartitionRequest.Finish finish) {
                        ends.add(finish.commit());
                    }
                    var record = found == State.BEGUN ? begun : committed;
                    return request instanceof PartitionRequest.Get
                            ? served(new PartitionResponse.Got(Optional.of(record.toItem()), 0))
                            : inLedger.apply(request);
                };
        var intent = new TransactionIntent(attempt, "id/9", 1);
        transactions.onConflict(
                item.table(), item.key(), new PartitionResponse.Conflict(intent, true));
        assertThat(ends).containsExactly(true);
        assertThat(transactions.activity().recovering()).isZero();
    }

    private int looksAfter(long seconds) {
        partitions.nanos += TimeUnit.SECONDS.toNanos(seconds);
        transactions.tick();
        return partitions.looks.size();
    }

    @Test
    void theLedgerIsLookedThroughByOneStepAtATimeAndWithRests() {
        write(); // Since then the ledger is known.
        assertThat(looksAfter(0)).isZero();
        assertThat(looksAfter(10)).isEqualTo(1);
        assertThat(looksAfter(10)).as("the first one is not done").isEqualTo(1);
        partitions
                .looks
                .getFirst()
                .accept(
                        served(new PartitionResponse.Page(List.of(), 0, 0, 0, Optional.empty())),
                        Optional.empty());
        assertThat(looksAfter(9)).isEqualTo(1);
        assertThat(looksAfter(1)).isEqualTo(2);
    }
}
