package dev.stator.router.transactions;

import static dev.stator.router.transactions.TransactedItems.EXISTS;
import static dev.stator.router.transactions.TransactedItems.MISSING;
import static dev.stator.router.transactions.TransactedItems.adds;
import static dev.stator.router.transactions.TransactedItems.change;
import static dev.stator.router.transactions.TransactedItems.checkOf;
import static dev.stator.router.transactions.TransactedItems.item;
import static dev.stator.router.transactions.TransactedItems.key;
import static dev.stator.router.transactions.TransactedItems.number;
import static dev.stator.router.transactions.TransactedItems.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.router.transactions.LedgerRecord.State;
import dev.stator.router.transactions.TransactedCluster.Coordinator;
import dev.stator.router.transactions.TransactionPort.Reply;
import dev.stator.router.transactions.WriteOutcome.Vote;
import dev.stator.router.transactions.WriteTransaction.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of transactions in which one thing goes wrong, or takes long. */
class InterruptedTransactionsTest {
    /** Where others look after a transaction, they do so within that. */
    private static final long RECOVERY_MILLIS = TimeUnit.SECONDS.toMillis(40);

    private final TransactedCluster cluster = new TransactedCluster(new Random(1), 0);
    private final Coordinator one = cluster.newCoordinator(0);
    private final Coordinator other = cluster.newCoordinator(0);

    /** Adds one to both items. */
    private final WriteTransaction addition = additionUnder(Optional.empty());

    private final WriteTransaction namedAddition =
            additionUnder(Optional.of(new Token("1", "token")));

    private static WriteTransaction additionUnder(Optional<Token> token) {
        var one = adds(Map.of("v", 1L));
        return new WriteTransaction(List.of(change("a", one), change("b", one)), token);
    }

    @BeforeEach
    void twoItems() {
        for (String name : List.of("a", "b")) {
            Change put = new Change.Put(item(name, 0));
            one.write(
                    new PartitionRequest.Write(
                            key(name), put, Optional.empty(), false, false, false),
                    reply -> assertThat(reply).isInstanceOf(Reply.Served.class));
        }
        passSeconds(1);
    }

    private void passSeconds(long seconds) {
        cluster.pass(TimeUnit.SECONDS.toMillis(seconds));
    }

    private static List<WriteOutcome> ask(Coordinator coordinator, WriteTransaction transaction) {
        List<WriteOutcome> outcomes = new ArrayList<>();
        coordinator.write(transaction, outcomes::add);
        return outcomes;
    }

    private static List<ReadOutcome> read(Coordinator coordinator, String... names) {
        List<ReadOutcome> outcomes = new ArrayList<>();
        var reads = java.util.stream.Stream.of(names).map(TransactedItems::readOf).toList();
        coordinator.read(new ReadTransaction(reads), outcomes::add);
        return outcomes;
    }

    /** What everybody reads now, of both items. */
    private List<Long> values() {
        List<Long> values = new ArrayList<>();
        for (String name : List.of("a", "b")) {
            other.call(
                    TransactedCluster.TABLE.id(),
                    key(name),
                    new PartitionRequest.Get(key(name), true, Optional.empty()),
                    reply -> {
                        var got = (PartitionResponse.Got) ((Reply.Served) reply).response();
                        values.add(number(got.item().orElseThrow(), "v"));
                    });
            passSeconds(1);
        }
        return values;
    }

    private static Predicate<PartitionRequest<?>> prepareOf(String name) {
        return request ->
                request instanceof PartitionRequest.Prepare prepare
                        && prepare.key().equals(key(name));
    }

    private static Predicate<PartitionRequest<?>> endOf(String name) {
        return request ->
                request instanceof PartitionRequest.Finish end && end.key().equals(key(name));
    }

    private static Predicate<PartitionRequest<?>> readingOf(String name) {
        return request ->
                request instanceof PartitionRequest.ReadVersion read
                        && read.key().equals(key(name));
    }

    private static boolean isDecision(PartitionRequest<?> request) {
        return request instanceof PartitionRequest.Write write
                && write.change() instanceof Change.Put(var item)
                && item.get(LedgerRecord.KEY) != null
                && LedgerRecord.of(item).state() != State.BEGUN;
    }

    private static State stateIn(PartitionRequest<?> request) {
        var put = (Change.Put) ((PartitionRequest.Write) request).change();
        return LedgerRecord.of(put.item()).state();
    }

    private static Class<?>[] kinds(WriteOutcome outcome) {
        return ((WriteOutcome.Canceled) outcome)
                .answers().stream().map(Object::getClass).toArray(Class<?>[]::new);
    }

    // ---- Tokens

    @Test
    void aTokenCountsForTenMinutes() {
        var first = ask(one, namedAddition);
        passSeconds(9 * 60);
        var again = ask(other, namedAddition);
        passSeconds(1);
        assertThat(first.getFirst()).isInstanceOf(WriteOutcome.Committed.class);
        assertThat(again.getFirst()).isInstanceOf(WriteOutcome.AlreadyCommitted.class);
        assertThat(values()).containsExactly(1L, 1L);
        passSeconds(2 * 60);
        var retried = ask(other, namedAddition);
        passSeconds(1);
        assertThat(retried.getFirst()).isInstanceOf(WriteOutcome.Committed.class);
        assertThat(values()).containsExactly(2L, 2L);
    }

    @Test
    void aTokenCountsThoughARouterWhoseClockIsBehindHasCarriedItsTransactionThrough() {
        cluster.keepBack(endOf("b"));
        ask(one, namedAddition);
        passSeconds(1);
        one.die();
        cluster.keepBackNothing();
        var second = ask(cluster.newCoordinator(-TimeUnit.HOURS.toMillis(1)), namedAddition);
        passSeconds(1);
        var third = ask(other, namedAddition);
        passSeconds(1);
        assertThat(second.getFirst()).isInstanceOf(WriteOutcome.AlreadyCommitted.class);
        assertThat(third.getFirst()).isInstanceOf(WriteOutcome.AlreadyCommitted.class);
        assertThat(values()).containsExactly(1L, 1L);
    }

    @Test
    void aSecondRequestUnderATokenLeavesTheFirstOneAlone() {
        cluster.keepBack(prepareOf("b"));
        var first = ask(one, namedAddition);
        passSeconds(3);
        var second = ask(other, namedAddition);
        passSeconds(1);
        cluster.letArrive();
        passSeconds(1);
        assertThat(second).containsExactly(new WriteOutcome.InProgress());
        assertThat(first.getFirst()).isInstanceOf(WriteOutcome.Committed.class);
    }

    /** As clients do by themselves, at once. */
    @Test
    void whatWasGivenUpMayBeAskedForAgainUnderItsToken() {
        cluster.keepBack(prepareOf("b"));
        var first = ask(one, namedAddition);
        passSeconds(9);
        assertThat(first.getFirst()).isInstanceOf(WriteOutcome.Failed.class);
        List<Runnable> late = cluster.keepBackNothing();
        var again = ask(other, namedAddition);
        passSeconds(1);
        assertThat(again.getFirst()).isInstanceOf(WriteOutcome.Committed.class);
        late.forEach(Runnable::run);
        var repeated = ask(one, namedAddition);
        cluster.pass(RECOVERY_MILLIS);
        assertThat(repeated.getFirst()).isInstanceOf(WriteOutcome.AlreadyCommitted.class);
        assertThat(cluster.preparedItems()).isZero();
        assertThat(values()).containsExactly(1L, 1L);
    }

    /** What comes late for the first is given up, though the token names another by then. */
    @Test
    void whatIsPreparedLateForASetAsideTransactionIsGivenUp() {
        cluster.keepBack(prepareOf("b"));
        ask(one, namedAddition);
        passSeconds(9);
        cluster.keepBack(prepareOf("a"));
        ask(other, namedAddition);
        passSeconds(1);
        cluster.letArrive();
        cluster.keepBackNothing();
        cluster.pass(2 * RECOVERY_MILLIS);
        assertThat(cluster.preparedItems()).isZero();
    }

    /** Then as a whole, and once, however long that takes. */
    @Test
    void whatWasDecidedIsDoneWhenItsItemsCanBeReached() {
        cluster.keepBack(endOf("b"));
        var first = ask(one, namedAddition);
        passSeconds(11 * 60);
        var again = ask(other, namedAddition);
        passSeconds(5 * 60);
        assertThat(values()).containsExactly(1L, 0L);
        assertThat(first.getFirst())
                .isInstanceOfSatisfying(
                        WriteOutcome.Failed.class,
                        failed -> assertThat(failed.nothingDone()).isFalse());
        assertThat(again).containsExactly(new WriteOutcome.InProgress());
        cluster.keepBackNothing();
        cluster.pass(2 * RECOVERY_MILLIS);
        assertThat(values()).containsExactly(1L, 1L);
        var late = ask(other, namedAddition);
        passSeconds(1);
        assertThat(late.getFirst()).isInstanceOf(WriteOutcome.AlreadyCommitted.class);
    }

    @Test
    void aRetryReportsTheSameItems() {
        var transaction =
                new WriteTransaction(
                        List.of(
                                write("c", Optional.of(new Change.Put(item("c", 1))), MISSING),
                                write("a", Optional.of(new Change.Delete()), EXISTS),
                                checkOf("none", MISSING)),
                        Optional.of(new Token("1", "sizes")));
        var first = ask(one, transaction);
        passSeconds(1);
        var again = ask(other, transaction);
        passSeconds(1);
        var written = ((WriteOutcome.Committed) first.getFirst()).writes();
        assertThat(written.get(0).beforeSizeBytes()).isZero();
        assertThat(written.get(1).afterSizeBytes()).isZero();
        assertThat(again)
                .containsExactly(
                        new WriteOutcome.AlreadyCommitted(
                                written.stream()
                                        .map(each ->
                                                new WriteOutcome.ItemSizes(
                                                        each.beforeSizeBytes(),
                                                        each.afterSizeBytes()))
                                        .toList()));
    }

    // ---- Others

    @Test
    void aTransactionThatTakesSecondsIsLeftAlone() {
        passSeconds(17);
        cluster.keepBack(prepareOf("b"));
        var first = ask(one, addition);
        passSeconds(1);
        var reader = read(other, "a", "none");
        var writer =
                ask(other, new WriteTransaction(List.of(checkOf("a", EXISTS)), Optional.empty()));
        passSeconds(3);
        cluster.letArrive();
        passSeconds(1);
        assertThat(reader).containsExactly(new ReadOutcome.Canceled(List.of(true, false)));
        assertThat(kinds(writer.getFirst())).containsExactly(Vote.Conflict.class);
        assertThat(first.getFirst()).isInstanceOf(WriteOutcome.Committed.class);
    }

    /** Nor does a look through the ledger end it, which happens every ten seconds. */
    @Test
    void whatHasJustBegunIsNotTakenForAbandoned() {
        passSeconds(17);
        cluster.keepBack(request -> request instanceof PartitionRequest.Prepare);
        List<List<WriteOutcome>> outcomes = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            outcomes.add(
                    ask(
                            one,
                            new WriteTransaction(
                                    List.of(checkOf("c" + i, MISSING)), Optional.empty())));
        }
        passSeconds(4);
        cluster.letArrive();
        passSeconds(1);
        assertThat(outcomes)
                .allMatch(outcome -> outcome.getFirst() instanceof WriteOutcome.Committed);
    }

    /** As a late copy of a message may leave it behind. */
    private void prepareForNobody(String name) {
        prepareUnder("id/nobody", name);
    }

    private void prepareUnder(String ledgerKey, String name) {
        var intent =
                new TransactionIntent(
                        new TransactionId(9, 9),
                        ledgerKey,
                        TimeUnit.MILLISECONDS.toMicros(one.wallMillis()) + 999);
        one.call(
                TransactedCluster.TABLE.id(),
                key(name),
                new PartitionRequest.Prepare(
                        key(name), intent, Optional.empty(), Optional.empty(), false, false),
                _ -> {});
        passSeconds(1);
        assertThat(cluster.preparedItems()).isOne();
    }

    @Test
    void whatNoRecordNamesIsGivenUpWhenAWriteMeetsIt() {
        prepareForNobody("b");
        passSeconds(5);
        var first = ask(one, addition);
        passSeconds(1);
        var second = ask(one, addition);
        passSeconds(1);
        assertThat(kinds(first.getFirst()))
                .containsExactly(Vote.Accepted.class, Vote.Conflict.class);
        assertThat(second.getFirst()).isInstanceOf(WriteOutcome.Committed.class);
    }

    @Test
    void whatNoRecordNamesIsGivenUpWhenAReadMeetsItAndAgainIfItComesAgain() {
        for (int i = 0; i < 2; i++) {
            prepareForNobody("b");
            passSeconds(5);
            var reader = read(one, "a", "b");
            passSeconds(3);
            assertThat(reader.getFirst()).isInstanceOf(ReadOutcome.Succeeded.class);
        }
    }

    /** Only its own attempt's record says how it ends. */
    @Test
    void whatAnotherAttemptHasLeftIsGivenUp() {
        ask(one, namedAddition);
        passSeconds(1);
        prepareUnder("token/1/token", "c");
        passSeconds(5);
        var reader = read(one, "c");
        passSeconds(3);
        assertThat(reader.getFirst()).isInstanceOf(ReadOutcome.Succeeded.class);
    }

    @Test
    void whatCouldNotBeLookedUpIsLookedUpAgain() {
        prepareForNobody("b");
        passSeconds(5);
        cluster.keepBack(request ->
                request instanceof PartitionRequest.Get get
                        && get.key().equals(LedgerRecord.placement("id/nobody")));
        read(one, "b");
        passSeconds(6 * 60);
        assertThat(cluster.preparedItems()).isOne();
        cluster.keepBackNothing();
        var reader = read(one, "b");
        passSeconds(3);
        assertThat(reader.getFirst()).isInstanceOf(ReadOutcome.Succeeded.class);
    }

    @Test
    void aReadInWhoseMidstAnItemChangesIsDoneWhenNoneDoes() {
        cluster.keepBack(readingOf("b"));
        var reader = read(one, "a", "b");
        passSeconds(1);
        ask(other, new WriteTransaction(List.of(addition.writes().getFirst()), Optional.empty()));
        passSeconds(1);
        cluster.letArrive();
        passSeconds(1);
        var read = (ReadOutcome.Succeeded) reader.getFirst();
        assertThat(number(read.items().getFirst().item().orElseThrow(), "v")).isOne();
    }

    /** Between the two it may have been there all the while. */
    @Test
    void anItemThatCameAndWentBetweenTwoReadingsHasChanged() {
        cluster.keepBack(readingOf("b"));
        var reader = read(one, "c", "b");
        passSeconds(1);
        for (Change change : List.of(new Change.Put(item("c", 1)), new Change.Delete())) {
            one.write(
                    new PartitionRequest.Write(
                            key("c"), change, Optional.empty(), false, false, false),
                    _ -> {});
            passSeconds(1);
        }
        List<Runnable> arrivals = cluster.keepBackNothing();
        int[] readings = new int[1];
        cluster.keepBack(request -> {
            readings[0] += readingOf("c").test(request) ? 1 : 0;
            return false;
        });
        arrivals.forEach(Runnable::run);
        passSeconds(1);
        assertThat(reader.getFirst()).isInstanceOf(ReadOutcome.Succeeded.class);
        assertThat(readings[0]).as("the second, and one more").isEqualTo(2);
    }

    // ---- Prepares

    @Test
    void everyItemHasItsOwnReason() {
        prepareForNobody("c");
        var writes =
                List.of(
                        checkOf("a", EXISTS),
                        checkOf("b", MISSING),
                        checkOf("c", MISSING),
                        write("d", Optional.of(new Change.Put(item("d", 1))), MISSING));
        var outcomes = ask(one, new WriteTransaction(writes, Optional.empty()));
        passSeconds(1);
        assertThat(kinds(outcomes.getFirst()))
                .containsExactly(
                        Vote.Accepted.class,
                        Vote.ConditionFailed.class,
                        Vote.Conflict.class,
                        Vote.Accepted.class);
    }

    /** However many items are later than its clock, each by another time. */
    @Test
    void aRouterWhoseClockIsBehindTriesAgainWithALaterTimestamp() {
        List<WriteTransaction.Write> writes = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            var write = write("c" + i, Optional.of(new Change.Put(item("c" + i, i))), MISSING);
            ask(one, new WriteTransaction(List.of(write), Optional.empty()));
            cluster.pass(100);
            writes.addFirst(checkOf("c" + i, EXISTS));
        }
        var outcomes =
                ask(cluster.newCoordinator(-3_000), new WriteTransaction(writes, Optional.empty()));
        passSeconds(1);
        assertThat(outcomes.getFirst()).isInstanceOf(WriteOutcome.Committed.class);
    }

    @Test
    void aRouterWhoseClockIsBehindTellsReasonsAsOthersDo() {
        var outcomes =
                ask(
                        cluster.newCoordinator(-3_000),
                        new WriteTransaction(
                                List.of(checkOf("a", EXISTS), checkOf("b", MISSING)),
                                Optional.empty()));
        passSeconds(1);
        assertThat(kinds(outcomes.getFirst()))
                .containsExactly(Vote.Accepted.class, Vote.ConditionFailed.class);
    }

    /** It may come while its timestamp is not too old; whenever the ledger is looked through. */
    @ParameterizedTest
    @ValueSource(longs = {0, 3, 6, 9})
    void whatIsPreparedTooLateIsGivenUpThoughNobodyMeetsIt(long seconds) {
        passSeconds(20 + seconds);
        cluster.keepBack(prepareOf("b"));
        var outcomes = ask(one, addition);
        passSeconds(9);
        assertThat(outcomes).hasSize(1);
        cluster.letArrive();
        passSeconds(1);
        assertThat(cluster.preparedItems()).isOne();
        cluster.pass(RECOVERY_MILLIS);
        assertThat(cluster.preparedItems()).isZero();
        assertThat(cluster.ledgerRecords()).isZero();
        assertThat(values()).containsExactly(0L, 0L);
    }

    @Test
    void whatIsGivenUpIsGivenUpWhenItsItemsCanBeReached() {
        cluster.keepBack(endOf("a"));
        ask(
                one,
                new WriteTransaction(
                        List.of(checkOf("a", EXISTS), checkOf("b", MISSING)), Optional.empty()));
        passSeconds(3 * 60);
        assertThat(cluster.preparedItems()).isOne();
        cluster.keepBackNothing();
        cluster.pass(2 * RECOVERY_MILLIS);
        assertThat(cluster.preparedItems()).isZero();
    }

    @Test
    void anItemThatIsUnavailableForSecondsIsWaitedFor() {
        cluster.keepBack(endOf("b"));
        var outcomes = ask(one, addition);
        passSeconds(4);
        cluster.keepBackNothing();
        passSeconds(3);
        assertThat(outcomes.getFirst()).isInstanceOf(WriteOutcome.Committed.class);
    }

    @Test
    void aTransactionEndsThoughItsTableIsDeleted() {
        cluster.keepBack(endOf("b"));
        var outcomes = ask(one, addition);
        passSeconds(1);
        cluster.deleteTable();
        cluster.keepBackNothing();
        passSeconds(6);
        assertThat(outcomes.getFirst()).isInstanceOf(WriteOutcome.Committed.class);
        assertThat(cluster.ledgerRecords()).isZero();
    }

    // ---- The ledger

    @Test
    void whatHasEndedLeavesNoRecord() {
        var done = ask(one, addition);
        var refused =
                ask(other, new WriteTransaction(List.of(checkOf("c", EXISTS)), Optional.empty()));
        passSeconds(2);
        assertThat(done.getFirst()).isInstanceOf(WriteOutcome.Committed.class);
        assertThat(refused.getFirst()).isInstanceOf(WriteOutcome.Canceled.class);
        assertThat(cluster.ledgerRecords()).isZero();
    }

    @Test
    void aLedgerThatIsUnavailableForSecondsIsWaitedFor() {
        cluster.keepBack(InterruptedTransactionsTest::isDecision);
        var outcomes = ask(one, addition);
        passSeconds(4);
        cluster.keepBackNothing();
        passSeconds(8);
        assertThat(outcomes.getFirst()).isInstanceOf(WriteOutcome.Committed.class);
    }

    /** It was noted, others have carried it through, and its coordinator hears of that only now. */
    @Test
    void whoFindsItsTransactionFinishedByOthersSaysSo() {
        cluster.keepBack(
                request -> isDecision(request) && stateIn(request).equals(State.COMMITTED));
        var outcomes = ask(one, addition);
        cluster.pass(5_050);
        cluster.keepBackNothing().getFirst().run();
        cluster.keepBack(
                request -> isDecision(request) && stateIn(request).equals(State.COMMITTED));
        passSeconds(30);
        assertThat(values()).containsExactly(1L, 1L);
        assertThat(outcomes).isEmpty();
        cluster.keepBackNothing();
        passSeconds(6);
        assertThat(outcomes.getFirst()).isInstanceOf(WriteOutcome.Committed.class);
    }

    /** Nobody says or does anything that a late decision would belie. */
    @Test
    void whatMayBeDecidedIsNotGivenUp() {
        cluster.keepBack(InterruptedTransactionsTest::isDecision);
        var outcomes = ask(one, addition);
        passSeconds(10 * 60);
        assertThat(outcomes.getFirst())
                .isInstanceOfSatisfying(
                        WriteOutcome.Failed.class,
                        failed -> assertThat(failed.nothingDone()).isFalse());
        cluster.keepBackNothing().getFirst().run();
        cluster.pass(2 * RECOVERY_MILLIS);
        assertThat(values()).containsExactly(1L, 1L);
    }

    /** Also those of which none of the first hundred is to be looked after. */
    @Test
    void theWholeLedgerIsLookedThrough() {
        for (int i = 0; i < 300; i++) {
            var token = new Token("1", "done" + i);
            ask(
                    one,
                    new WriteTransaction(
                            List.of(checkOf("none" + i, MISSING)), Optional.of(token)));
        }
        passSeconds(9);
        assertThat(cluster.ledgerRecords()).isEqualTo(300);
        Coordinator dying = cluster.newCoordinator(0);
        cluster.keepBack(InterruptedTransactionsTest::isDecision);
        for (int i = 0; i < 20; i++) {
            ask(
                    dying,
                    new WriteTransaction(List.of(checkOf("open" + i, MISSING)), Optional.empty()));
        }
        passSeconds(1);
        dying.die();
        cluster.keepBackNothing();
        assertThat(cluster.preparedItems()).isEqualTo(20);
        cluster.pass(3 * RECOVERY_MILLIS);
        assertThat(cluster.preparedItems()).isZero();
        assertThat(cluster.ledgerRecords()).isEqualTo(300);
    }
}
