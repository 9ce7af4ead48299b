package dev.stator.router.transactions;

import dev.stator.model.Bytes;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.Messages;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.router.transactions.LedgerRecord.Participant;
import dev.stator.router.transactions.LedgerRecord.State;
import dev.stator.router.transactions.TransactionLedger.ChangeResult;
import dev.stator.router.transactions.TransactionPort.Reply;
import dev.stator.router.transactions.WriteOutcome.ItemSizes;
import dev.stator.router.transactions.WriteOutcome.Vote;
import dev.stator.router.transactions.WriteTransaction.Token;
import dev.stator.router.transactions.WriteTransaction.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one write transaction. {@link Transactions} describes the protocol.
 *
 * <pre>
 * BEGINNING ──► PREPARING ──all──► COMMITTING ──recorded──► FINISHING ──► ended
 *   ▲  │            │ not all          │ canceled by recovery
 *   │  ▼            ▼                  │
 *   │ ended      CANCELING ◄───────────┘
 *   └───────────────┴── timestamp rejected: retry under a new id
 * </pre>
 */
final class WriteCoordinator {
    /** How often a transaction is tried with a later timestamp. */
    private static final int ATTEMPTS_MAX = 8;

    /**
     * A transaction whose record is unchanged for this long has stalled, and any router may recover
     * it.
     */
    static final long STALLED_MILLIS = TimeUnit.SECONDS.toMillis(5);

    private static final ApiError OUTCOME_UNKNOWN =
            new ApiError.InternalServerError(
                    "The outcome of the transaction is not known: it may have been done, or may"
                            + " still be done. It is all or nothing.");
    private static final ApiError CLOCKS_DIFFER =
            new ApiError.ServiceUnavailable(
                    "The wall clock of this node is more than 10 s off that of a partition's leader. Nothing was done; correct the clock, or ask another node.");
    private static final ApiError GIVEN_UP =
            new ApiError.ServiceUnavailable(
                    "The transaction was not prepared in time. Nothing was done; try again.");
    private static final ApiError NO_SUCH_TABLE =
            new ApiError.ResourceNotFound(Messages.RESOURCE_NOT_FOUND);

    private final Transactions transactions;
    private final TransactionPort port;
    private final TransactionLedger ledger;
    private final WriteTransaction transaction;
    private final TransactionCaller caller;
    private final Consumer<WriteOutcome> then;
    private final Bytes fingerprint;
    private final List<Participant> items = new ArrayList<>();

    private @Nullable LedgerRecord record;
    private long aboveMicros;
    private long timestampMicros;
    private int attempts;

    /** The replies to the prepares, in the order of the items. */
    private final List<@Nullable Reply> replies = new ArrayList<>();

    private int pending;

    WriteCoordinator(
            Transactions transactions,
            WriteTransaction transaction,
            TransactionCaller caller,
            Consumer<WriteOutcome> then) {
        this.transactions = transactions;
        this.port = caller.timed(transactions.port());
        this.ledger = transactions.ledger().through(port);
        this.transaction = transaction;
        this.caller = caller;
        this.then = then;
        this.fingerprint = Fingerprint.of(transaction);
        for (Write write : transaction.writes()) {
            items.add(new Participant(write.table().id(), write.key()));
        }
    }

    private LedgerRecord record() {
        LedgerRecord begun = record;
        if (begun == null) {
            throw new IllegalStateException("the transaction has not begun");
        }
        return begun;
    }

    void begin() {
        LedgerRecord fresh = newRecord();
        ledger.begin(fresh, transactions.clock().tokenCutoffMillis(), caller::waits, this::begun);
    }

    private LedgerRecord newRecord() {
        attempts++;
        var attempt = transactions.newId();
        String key =
                transaction
                        .token()
                        .map(WriteCoordinator::keyOf)
                        .orElseGet(() -> LedgerRecord.ownKey(attempt));
        LedgerRecord fresh =
                new LedgerRecord(
                        key,
                        attempt,
                        State.BEGUN,
                        port.wallMillis(),
                        fingerprint,
                        items,
                        List.of());
        record = fresh;
        return fresh;
    }

    /** Reuses the token of a canceled transaction, which may still have intents. */
    private void beginAfter(LedgerRecord canceled) {
        if (attempts >= ATTEMPTS_MAX) {
            then.accept(new WriteOutcome.InProgress());
            return;
        }
        ledger.copyToOwnKey(
                canceled,
                result -> {
                    if (result instanceof ChangeResult.Done) {
                        ledger.beginAfter(canceled, newRecord(), this::begun);
                    } else {
                        then.accept(new WriteOutcome.InProgress());
                    }
                });
    }

    private static String keyOf(Token token) {
        return LedgerRecord.tokenPrefix(token.accountId()) + token.text();
    }

    private void begun(ChangeResult result) {
        switch (result) {
            case ChangeResult.Done() -> prepare();
            case ChangeResult.Unreachable(ApiError error) ->
                    then.accept(new WriteOutcome.Failed(error, true));
            case ChangeResult.ConditionFailed(Optional<LedgerRecord> present) ->
                    present.ifPresentOrElse(this::onTokenInUse, this::retry);
        }
    }

    /** Handles an existing transaction with the client's token. */
    private void onTokenInUse(LedgerRecord other) {
        if (!other.fingerprint().equals(fingerprint)) {
            then.accept(new WriteOutcome.TokenMismatch());
            return;
        }
        if (other.state() == State.FINISHED) {
            then.accept(new WriteOutcome.AlreadyCommitted(other.sizes()));
        } else if (other.state() == State.CANCELED) {
            beginAfter(other);
        } else if (!transactions.clock().isUnchangedFor(other, STALLED_MILLIS)) {
            then.accept(new WriteOutcome.InProgress());
        } else if (other.state() == State.COMMITTED) {
            transactions
                    .recovery()
                    .complete(
                            other,
                            all ->
                                    then.accept(
                                            all
                                                    ? new WriteOutcome.AlreadyCommitted(
                                                            other.sizes())
                                                    : new WriteOutcome.InProgress()));
        } else {
            transactions.recovery().cancel(other, this::retry);
        }
    }

    private void retry() {
        if (attempts < ATTEMPTS_MAX) {
            begin();
        } else {
            then.accept(new WriteOutcome.InProgress());
        }
    }

    private void prepare() {
        LedgerRecord begun = record();
        timestampMicros = transactions.clock().newTimestampMicros(aboveMicros);
        TransactionIntent intent =
                new TransactionIntent(begun.attempt(), begun.key(), timestampMicros);
        replies.clear();
        pending = items.size();
        for (int i = 0; i < items.size(); i++) {
            replies.add(null);
        }
        for (int i = 0; i < items.size(); i++) {
            Write write = transaction.writes().get(i);
            int item = i;
            caller.call(
                    write.table().id(),
                    write.key(),
                    new PartitionRequest.Prepare(
                            write.key(),
                            intent,
                            write.change(),
                            write.condition(),
                            write.images(),
                            write.itemOnFailure()),
                    reply -> prepared(item, reply));
        }
    }

    private void prepared(int item, Reply reply) {
        replies.set(item, reply);
        if (reply instanceof Reply.Served(PartitionResponse.Conflict conflict)) {
            Participant participant = items.get(item);
            transactions.onConflict(participant.table(), participant.key(), conflict);
        }
        if (--pending > 0) {
            return;
        }
        boolean all =
                replies.stream()
                        .allMatch(
                                each -> each instanceof Reply.Served(PartitionResponse.Written _));
        if (all && caller.waits()) {
            commit();
        } else if (all) {
            cancel(new WriteOutcome.Failed(GIVEN_UP, true));
        } else {
            cancel(outcomeOfRefusal());
        }
    }

    private void commit() {
        List<ItemSizes> sizes = new ArrayList<>();
        List<Written> writes = new ArrayList<>();
        for (Reply reply : replies) {
            if (reply instanceof Reply.Served(PartitionResponse.Written written)) {
                sizes.add(new ItemSizes(written.beforeSizeBytes(), written.afterSizeBytes()));
                writes.add(written);
            }
        }
        LedgerRecord committed = record().committed(sizes, endMillis());
        record = committed;
        ledger.decide(committed, result -> decided(result, committed, writes));
    }

    private void decided(ChangeResult result, LedgerRecord committed, List<Written> writes) {
        Optional<LedgerRecord> own =
                result instanceof ChangeResult.ConditionFailed(Optional<LedgerRecord> present)
                        ? present.filter(record -> record.attempt().equals(committed.attempt()))
                        : Optional.empty();
        boolean isRecorded =
                result instanceof ChangeResult.Done
                        || own.filter(record ->
                                        record.state() == State.COMMITTED
                                                || record.state() == State.FINISHED)
                                .isPresent();
        if (isRecorded) {
            finish(committed, writes); // Recovery may have finished it already, which is harmless.
        } else if (own.filter(record -> record.state() == State.CANCELED).isPresent()) {
            cancel(new WriteOutcome.Canceled(conflicts()));
        } else {
            then.accept(new WriteOutcome.Failed(OUTCOME_UNKNOWN, false));
        }
    }

    /** Returns a conflict for every item, as for a slow transaction that recovery has canceled. */
    private List<Vote> conflicts() {
        List<Vote> answers = new ArrayList<>();
        items.forEach(_ -> answers.add(new Vote.Conflict()));
        return answers;
    }

    private void finish(LedgerRecord committed, List<Written> writes) {
        new FinishPhase(
                        port,
                        committed.attempt(),
                        true,
                        all -> {
                            if (all) {
                                then.accept(new WriteOutcome.Committed(writes));
                                closeRecord(committed.finished(endMillis()));
                            } else {
                                then.accept(new WriteOutcome.Failed(OUTCOME_UNKNOWN, false));
                            }
                        })
                .start(items);
    }

    /**
     * The leaders have checked the timestamp, so a clock that is behind cannot expire the token
     * early.
     */
    private long endMillis() {
        return Math.max(port.wallMillis(), TimeUnit.MICROSECONDS.toMillis(timestampMicros));
    }

    /**
     * Marks the record FINISHED if a client may retry with its token. Otherwise it removes the
     * record.
     */
    private void closeRecord(LedgerRecord finished) {
        if (transaction.token().isPresent()) {
            ledger.finish(finished, _ -> {});
        } else {
            ledger.remove(finished.committed(finished.sizes(), finished.changedMillis()), _ -> {});
        }
    }

    /**
     * Cancels the transaction. Only this coordinator could commit it, so the items are aborted
     * whatever the ledger answers. A prepare with an unknown outcome may still arrive; recovery
     * then resolves its intent from the ledger.
     */
    private void cancel(@Nullable WriteOutcome outcome) {
        LedgerRecord canceled = record().canceled(port.wallMillis());
        record = canceled;
        ledger.decide(
                canceled,
                _ ->
                        new FinishPhase(
                                        port,
                                        canceled.attempt(),
                                        false,
                                        all -> canceled(canceled, outcome, all))
                                .start(mayBePrepared()));
    }

    private List<Participant> mayBePrepared() {
        List<Participant> prepared = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            boolean refused =
                    replies.get(i) instanceof Reply.Served(PartitionResponse.Served response)
                            && !(response instanceof PartitionResponse.Written);
            if (!refused) {
                prepared.add(items.get(i));
            }
        }
        return prepared;
    }

    /**
     * Removes the record if no intent can remain or still arrive. Otherwise it stays, because
     * recovery needs its list of items. A retry with the same token moves it to its own key.
     */
    private void canceled(LedgerRecord canceled, @Nullable WriteOutcome outcome, boolean all) {
        boolean certain =
                replies.stream()
                        .noneMatch(reply ->
                                reply instanceof Reply.Failed failed && !failed.nothingDone());
        if (!certain || !all) {
            then.accept(outcome == null ? new WriteOutcome.Canceled(conflicts()) : outcome);
        } else if (outcome == null) {
            ledger.remove(canceled, _ -> begin());
        } else {
            ledger.remove(canceled, _ -> then.accept(outcome));
        }
    }

    /**
     * Returns the outcome after a failed prepare, or null to retry with a later timestamp. It
     * retries even if another item has refused, because the real answer of an item that rejected
     * the timestamp is unknown.
     */
    private @Nullable WriteOutcome outcomeOfRefusal() {
        List<Vote> answers = new ArrayList<>();
        boolean isTimestampRejected = false;
        for (Reply reply : replies) {
            switch (reply) {
                case Reply.Failed(ApiError error, var _) -> {
                    return new WriteOutcome.Failed(error, true);
                }
                case Reply.Gone() -> {
                    return new WriteOutcome.Failed(NO_SUCH_TABLE, true);
                }
                case Reply.Served(PartitionResponse.TimestampRejected(long notAboveMicros)) -> {
                    if (notAboveMicros == 0 && attempts >= ATTEMPTS_MAX) {
                        return new WriteOutcome.Failed(CLOCKS_DIFFER, true);
                    }
                    isTimestampRejected = true;
                    aboveMicros = Math.max(aboveMicros, notAboveMicros);
                    answers.add(new Vote.Conflict());
                }
                case Reply.Served(
                                PartitionResponse.Refused(
                                        ApiError.ServiceUnavailable error,
                                        var _)) -> {
                    String table = transaction.writes().get(answers.size()).table().name();
                    return new WriteOutcome.Failed(
                            new ApiError.ServiceUnavailable(
                                    "Table '" + table + "': " + error.message()),
                            true);
                }
                case Reply.Served(var response) -> answers.add(voteOf(response));
                case null -> throw new IllegalStateException("a prepare without an answer");
            }
        }
        return isTimestampRejected && attempts < ATTEMPTS_MAX
                ? null
                : new WriteOutcome.Canceled(answers);
    }

    private static Vote voteOf(PartitionResponse.Served response) {
        return switch (response) {
            case PartitionResponse.Written _ -> new Vote.Accepted();
            case PartitionResponse.ConditionFailed(var item, var _) ->
                    new Vote.ConditionFailed(item);
            case PartitionResponse.Refused(ApiError error, var _) -> new Vote.Refused(error);
            case PartitionResponse.Conflict _ -> new Vote.Conflict();
            case PartitionResponse.TimestampRejected _,
                    PartitionResponse.Finished _,
                    PartitionResponse.BatchAnswered _,
                    PartitionResponse.Got _,
                    PartitionResponse.GotVersion _,
                    PartitionResponse.ChangesRead _,
                    PartitionResponse.KeptChanges _,
                    PartitionResponse.ItemsRead _,
                    PartitionResponse.StreamShardEnded _,
                    PartitionResponse.Page _ ->
                    throw new IllegalStateException("to a prepare: " + response);
        };
    }
}
