package dev.stator.router.transactions;

import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiError;
import dev.stator.model.expression.Comparator;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.Operand;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SystemAccount;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.router.transactions.LedgerRecord.State;
import dev.stator.router.transactions.TransactionPort.Reply;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The ledger: an ordinary table of the system account, with a record for each transaction (ATC'23,
 * section 3.5). A cluster's first transaction creates it.
 *
 * <p>Every change of a record is conditional and idempotent, so one with an unknown outcome is
 * retried.
 */
public final class TransactionLedger {
    public static final String ACCOUNT = SystemAccount.ID;

    public static final String TABLE = "transactions";

    /** The number of retries after which the ledger counts as unreachable. */
    private static final int RETRIES_MAX = 50;

    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How often a call has failed, and whether another try is of use. */
    private record RetryState(int failures, BooleanSupplier isWanted) {}

    private final TransactionPort port;
    private final KnownTable table;

    /** The ledger's table, which all views of one router's ledger share. */
    private static final class KnownTable {
        private @Nullable TableId id;
    }

    /** The result of a change of a record. */
    sealed interface ChangeResult {
        record Done() implements ChangeResult {}

        /**
         * The condition did not hold.
         *
         * @param present the record as it is; empty where there is none
         */
        record ConditionFailed(Optional<LedgerRecord> present) implements ChangeResult {}

        record Unreachable(ApiError error) implements ChangeResult {}
    }

    TransactionLedger(TransactionPort port) {
        this(port, new KnownTable());
    }

    private TransactionLedger(TransactionPort port, KnownTable table) {
        this.port = port;
        this.table = table;
    }

    /** Returns a view of this ledger whose calls go through another port. */
    TransactionLedger through(TransactionPort other) {
        return new TransactionLedger(other, table);
    }

    /** The ledger's table, if it is known here. */
    Optional<TableId> table() {
        return Optional.ofNullable(table.id);
    }

    /** Looks for the table without creating it. */
    void find(Consumer<Optional<TableId>> then) {
        port.findTable(
                ACCOUNT,
                TABLE,
                found -> {
                    found.filter(present -> present.status() == TableStatus.ACTIVE)
                            .ifPresent(present -> table.id = present.id());
                    then.accept(table());
                });
    }

    /**
     * Writes a BEGUN record, unless its key holds another transaction that has not expired.
     *
     * @param isWanted whether a retry is still useful; a transaction that waits holds its items
     */
    void begin(
            LedgerRecord record,
            long tokenCutoffMillis,
            BooleanSupplier isWanted,
            Consumer<ChangeResult> then) {
        Condition notOwn = new Condition.Not(isOf(record));
        Condition free =
                new Condition.Or(
                        List.of(
                                new Condition.AttributeNotExists(path(LedgerRecord.KEY)),
                                new Condition.And(
                                        List.of(
                                                is(State.FINISHED),
                                                changedBefore(tokenCutoffMillis),
                                                notOwn)),
                                new Condition.And(List.of(isOf(record), is(State.BEGUN)))));
        change(record.key(), new Change.Put(record.toItem()), free, isWanted, then);
    }

    /**
     * Copies a canceled transaction's record to a key of its own. Recovery can then still find its
     * items, and {@link #beginAfter} may reuse the token.
     */
    void copyToOwnKey(LedgerRecord canceled, Consumer<ChangeResult> then) {
        Condition own =
                new Condition.Or(
                        List.of(
                                new Condition.AttributeNotExists(path(LedgerRecord.KEY)),
                                isOf(canceled)));
        put(canceled.underOwnKey(), own, then);
    }

    /**
     * Replaces a canceled transaction's record with a BEGUN one. Call {@link #copyToOwnKey} first.
     */
    void beginAfter(LedgerRecord canceled, LedgerRecord record, Consumer<ChangeResult> then) {
        Condition free =
                new Condition.Or(
                        List.of(
                                new Condition.And(List.of(isOf(canceled), is(State.CANCELED))),
                                new Condition.And(List.of(isOf(record), is(State.BEGUN)))));
        put(record, free, then);
    }

    /** Writes the decision. Writing the same decision again also succeeds. */
    void decide(LedgerRecord record, Consumer<ChangeResult> then) {
        Condition undecided =
                new Condition.And(
                        List.of(
                                isOf(record),
                                new Condition.Or(List.of(is(State.BEGUN), is(record.state())))));
        put(record, undecided, then);
    }

    /** Records that all items of a committed transaction are finished. */
    void finish(LedgerRecord record, Consumer<ChangeResult> then) {
        Condition committed = new Condition.Or(List.of(is(State.COMMITTED), is(State.FINISHED)));
        put(record, new Condition.And(List.of(isOf(record), committed)), then);
    }

    /** Removes a record, if it is still as it was. */
    void remove(LedgerRecord record, Consumer<ChangeResult> then) {
        Condition same = new Condition.And(List.of(isOf(record), is(record.state())));
        change(record.key(), new Change.Delete(), same, () -> true, then);
    }

    private void put(LedgerRecord record, Condition condition, Consumer<ChangeResult> then) {
        change(record.key(), new Change.Put(record.toItem()), condition, () -> true, then);
    }

    private void change(
            String key,
            Change change,
            Condition condition,
            BooleanSupplier isWanted,
            Consumer<ChangeResult> then) {
        PartitionRequest.Write write =
                new PartitionRequest.Write(
                        LedgerRecord.placement(key),
                        change,
                        Optional.of(condition),
                        false,
                        false,
                        true);
        call(new RetryState(0, isWanted), write, reply -> then.accept(result(reply)));
    }

    private static ChangeResult result(Reply reply) {
        return switch (reply) {
            case Reply.Served(PartitionResponse.Written _) -> new ChangeResult.Done();
            case Reply.Served(PartitionResponse.ConditionFailed(var item, var _)) ->
                    new ChangeResult.ConditionFailed(item.map(LedgerRecord::of));
            case Reply.Served(PartitionResponse.Refused(ApiError error, var _)) ->
                    new ChangeResult.Unreachable(error);
            case Reply.Failed(ApiError error, var _) -> new ChangeResult.Unreachable(error);
            case Reply.Served(var other) ->
                    throw new IllegalStateException("of the ledger: " + other);
            case Reply.Gone() -> throw new IllegalStateException("asked again where it is gone");
        };
    }

    /** Reads a record with strong consistency. The callback gets null if the read fails. */
    void read(String key, Consumer<@Nullable Optional<LedgerRecord>> then) {
        PartitionRequest.Get get =
                new PartitionRequest.Get(LedgerRecord.placement(key), true, Optional.empty());
        call(
                new RetryState(0, () -> true),
                get,
                reply ->
                        then.accept(
                                reply instanceof Reply.Served(PartitionResponse.Got got)
                                        ? got.item().map(LedgerRecord::of)
                                        : null));
    }

    private void call(RetryState retryState, PartitionRequest<?> request, Consumer<Reply> then) {
        TableId known = table.id;
        if (known == null) {
            createTable(retryState, request, then);
            return;
        }
        PartitionRequest.OnItem<?> write =
                request instanceof PartitionRequest.OnItem<?> onItem ? onItem : null;
        var key = write == null ? ((PartitionRequest.Get) request).key() : write.key();
        port.call(
                known,
                key,
                request,
                reply -> {
                    switch (reply) {
                        case Reply.Served _ -> then.accept(reply);
                        case Reply.Failed _ -> retryOrFail(reply, retryState, request, then);
                        case Reply.Gone() -> {
                            table.id = null;
                            retryOrFail(
                                    new Reply.Failed(UNREACHABLE, true), retryState, request, then);
                        }
                    }
                });
    }

    private static final ApiError UNREACHABLE =
            new ApiError.ServiceUnavailable(
                    "The ledger of transactions cannot be reached. Nothing was done; try again.");

    private void retryOrFail(
            Reply failure,
            RetryState retryState,
            PartitionRequest<?> request,
            Consumer<Reply> then) {
        if (retryState.failures() >= RETRIES_MAX || !retryState.isWanted().getAsBoolean()) {
            then.accept(failure);
        } else {
            port.after(
                    WAIT_NANOS,
                    () ->
                            call(
                                    new RetryState(
                                            retryState.failures() + 1, retryState.isWanted()),
                                    request,
                                    then));
        }
    }

    private void createTable(
            RetryState retryState, PartitionRequest<?> request, Consumer<Reply> then) {
        find(found -> {
            if (found.isPresent()) {
                call(retryState, request, then);
                return;
            }
            port.callAdmin(
                    new AdminRequest.CreateTable(wanted()),
                    (AdminResponse _) -> // The table may exist already, so the answer is ignored.
                    retryOrFail(new Reply.Failed(UNREACHABLE, true), retryState, request, then));
        });
    }

    private TableDescriptor wanted() {
        long now = port.wallMillis();
        return new TableDescriptor(
                new TableIdentity(ACCOUNT, TABLE, TableId.NONE, now),
                TableStatus.CREATING,
                TableSchema.of(KeySchema.of(new KeyAttribute(LedgerRecord.KEY, ScalarType.S))),
                TableSettings.of(TableSettings.Billing.onDemand(now)),
                List.of());
    }

    private static DocumentPath path(String attribute) {
        return DocumentPath.of(attribute);
    }

    private static Condition compare(Comparator comparator, String name, AttributeValue value) {
        return new Condition.Comparison(
                comparator, new Operand.Path(path(name)), new Operand.Constant(value));
    }

    private static Condition is(State state) {
        return compare(Comparator.EQ, LedgerRecord.STATE, LedgerRecord.value(state));
    }

    private static Condition isOf(LedgerRecord record) {
        return compare(Comparator.EQ, LedgerRecord.ATTEMPT, LedgerRecord.value(record.attempt()));
    }

    private static Condition changedBefore(long millis) {
        return compare(Comparator.LT, LedgerRecord.CHANGED, LedgerRecord.value(millis));
    }
}
