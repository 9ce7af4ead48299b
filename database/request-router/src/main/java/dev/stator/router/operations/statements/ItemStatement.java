package dev.stator.router.operations.statements;

import dev.stator.api.rules.IndexKeyRules;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.ReturnValuesOnConditionCheckFailure;
import dev.stator.api.shapes.StatementText;
import dev.stator.api.shapes.WriteReturns;
import dev.stator.model.Item;
import dev.stator.model.capacity.ReadKind;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.partiql.BoundStatement;
import dev.stator.model.partiql.Columns;
import dev.stator.model.partiql.KeyEqualities;
import dev.stator.model.partiql.Statement.Returning;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.validation.ValueRules;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.router.operations.capacity.CapacityReport;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.TableLookup;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.expressions.ScalarKeys;
import dev.stator.router.operations.items.ItemWrite;
import dev.stator.router.operations.transactions.BoundWrite;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** A statement about one item of a table, ready to be run. */
final class ItemStatement {
    /** The error of an INSERT whose item already exists. */
    static final ApiError DUPLICATE =
            new ApiError.DuplicateItem("Duplicate primary key exists in table");

    private final TableReference reference;
    private final TableDescriptor table;
    private final Item key;
    private final ItemAction action;
    private double failedUnits;

    private ItemStatement(
            TableReference reference, TableDescriptor table, Item key, ItemAction action) {
        this.reference = reference;
        this.table = table;
        this.key = key;
        this.action = action;
    }

    /** What is done with the item. */
    private sealed interface ItemAction {
        record Read(Optional<Columns> columns) implements ItemAction {}

        /**
         * A write.
         *
         * @param updated the update whose paths RETURNING MODIFIED selects
         */
        record Write(
                Change change,
                Optional<Condition> condition,
                ReturnValue returned,
                Optional<UpdateExpression> updated)
                implements ItemAction {}

        /**
         * An error that DynamoDB raises only on execution, so a batch reports it with the table's
         * name.
         */
        record Refused(ApiError reason) implements ItemAction {}
    }

    /** The request's options for running the statement. */
    record RunOptions(
            boolean consistentRead,
            ReturnValuesOnConditionCheckFailure onFailure,
            ReturnConsumedCapacity returnConsumedCapacity) {
        static RunOptions of(StatementText text, ReturnConsumedCapacity returnConsumedCapacity) {
            return new RunOptions(
                    text.consistentRead(), text.returnValuesOnFailure(), returnConsumedCapacity);
        }
    }

    Item key() {
        return key;
    }

    TableDescriptor table() {
        return table;
    }

    TableReference reference() {
        return reference;
    }

    /** Returns the write units that it has consumed if it has failed on its item, else zero. */
    double failedUnits() {
        return failedUnits;
    }

    /** Returns a statement that reads the item with this key. */
    static ItemStatement read(
            TableReference reference, TableDescriptor table, Item key, Optional<Columns> columns) {
        return new ItemStatement(reference, table, key, new ItemAction.Read(columns));
    }

    /** Returns a statement that fails when it is run. */
    static ItemStatement refused(
            TableReference reference, TableDescriptor table, ApiException reason) {
        return new ItemStatement(
                reference, table, Item.EMPTY, new ItemAction.Refused(reason.error()));
    }

    /** Returns whether the statement will fail when it is run. It then has no key. */
    boolean isRefused() {
        return action instanceof ItemAction.Refused;
    }

    /**
     * Looks up a write's table, and resolves the statement against it. Errors end the operation.
     */
    static void ofWrite(
            BoundStatement statement, OperationContext context, Consumer<ItemStatement> then) {
        if (statement instanceof BoundStatement.Insert(var _, Item item)) {
            ValueRules.checkSize(item);
        }
        TableReference reference = TableReference.parse(statement.source().table());
        TableLookup.find(
                context, reference, table -> then.accept(ofWrite(statement, reference, table)));
    }

    private static ItemStatement ofWrite(
            BoundStatement statement, TableReference reference, TableDescriptor table) {
        if (statement.source().index().isPresent()) {
            throw ApiException.validation("This operation is not supported on an index");
        }
        if (statement instanceof BoundStatement.Insert insert) {
            insert.checkKey(KeyAttributes.of(table.key()));
        }
        Optional<KeyEqualities> where =
                split(
                        statement,
                        clause -> {
                            KeyAttributes key = KeyAttributes.of(table.key());
                            KeyEqualities equalities = KeyEqualities.of(clause, key);
                            equalities.checkTypes(key);
                            return equalities;
                        });
        try {
            return bind(statement, where, reference, table);
        } catch (ApiException refused) {
            return refused(reference, table, refused);
        }
    }

    /**
     * Resolves a write of a transaction. There, any kind of invalid key cancels the transaction.
     */
    static ItemStatement inTransaction(
            BoundStatement statement, TableReference reference, TableDescriptor table) {
        Optional<KeyEqualities> where =
                split(
                        statement,
                        clause -> {
                            KeyAttributes key = KeyAttributes.of(table.key());
                            if (KeyEqualities.hasKeyTypeMismatch(clause, key)) {
                                throw StatementsInTransactions.keyMismatch();
                            }
                            return KeyEqualities.ofWrite(clause, key)
                                    .orElseThrow(StatementsInTransactions::keyMismatch);
                        });
        return bind(statement, where, reference, table);
    }

    /** Splits the WHERE clause into the key and the remaining condition; empty for an INSERT. */
    private static Optional<KeyEqualities> split(
            BoundStatement statement, Function<Optional<Condition>, KeyEqualities> split) {
        return switch (statement) {
            case BoundStatement.Insert _ -> Optional.empty();
            case BoundStatement.Update update -> Optional.of(split.apply(update.where()));
            case BoundStatement.Delete delete -> Optional.of(split.apply(delete.where()));
            case BoundStatement.Select _, BoundStatement.Exists _ -> throw noWrite(statement);
        };
    }

    private static ItemStatement bind(
            BoundStatement statement,
            Optional<KeyEqualities> where,
            TableReference reference,
            TableDescriptor table) {
        return switch (statement) {
            case BoundStatement.Insert insert -> insert(insert, reference, table);
            case BoundStatement.Update update ->
                    update(update, where.orElseThrow(), reference, table);
            case BoundStatement.Delete delete ->
                    delete(delete, where.orElseThrow(), reference, table);
            case BoundStatement.Select _, BoundStatement.Exists _ -> throw noWrite(statement);
        };
    }

    private static IllegalArgumentException noWrite(BoundStatement statement) {
        return new IllegalArgumentException("no write: " + statement);
    }

    private static ItemStatement insert(
            BoundStatement.Insert insert, TableReference reference, TableDescriptor table) {
        Item item = insert.item();
        table.key().validateItem(item);
        IndexKeyRules.checkItem(table, item);
        Condition isNew = new Condition.AttributeNotExists(anyKey(table));
        return new ItemStatement(
                reference,
                table,
                table.key().keyOf(item),
                new ItemAction.Write(
                        new Change.Put(item),
                        Optional.of(isNew),
                        ReturnValue.NONE,
                        Optional.empty()));
    }

    /** Builds an UPDATE, which requires that the item exists. */
    private static ItemStatement update(
            BoundStatement.Update statement,
            KeyEqualities where,
            TableReference reference,
            TableDescriptor table) {
        UpdateExpression update = statement.update();
        table.key().validateKey(where.key());
        KeyAttributes.of(table.key()).refuseInStatement(update);
        ScalarKeys.checkStatement(table, where.condition());
        IndexKeyRules.checkUpdate(table, update);
        ScalarKeys.check(table, update.paths());
        Condition exists = new Condition.AttributeExists(anyKey(table));
        return new ItemStatement(
                reference,
                table,
                where.key(),
                new ItemAction.Write(
                        new Change.Update(
                                where.key(), update, IndexKeyRules.written(table, update)),
                        where.condition()
                                .<Condition>map(rest -> new Condition.And(List.of(exists, rest)))
                                .or(() -> Optional.of(exists)),
                        returned(statement.returning()),
                        Optional.of(update)));
    }

    /** Builds a DELETE, which ignores its condition if the item is missing. */
    private static ItemStatement delete(
            BoundStatement.Delete statement,
            KeyEqualities where,
            TableReference reference,
            TableDescriptor table) {
        table.key().validateKey(where.key());
        ScalarKeys.checkStatement(table, where.condition());
        Condition isMissing = new Condition.AttributeNotExists(anyKey(table));
        return new ItemStatement(
                reference,
                table,
                where.key(),
                new ItemAction.Write(
                        new Change.Delete(),
                        where.condition().map(rest -> new Condition.Or(List.of(isMissing, rest))),
                        returned(statement.returning()),
                        Optional.empty()));
    }

    private static DocumentPath anyKey(TableDescriptor table) {
        return DocumentPath.of(table.key().partitionKey().name());
    }

    static ReturnValue returned(Optional<Returning> returning) {
        if (returning.isEmpty()) {
            return ReturnValue.NONE;
        }
        return switch (returning.get()) {
            case ALL_OLD -> ReturnValue.ALL_OLD;
            case ALL_NEW -> ReturnValue.ALL_NEW;
            case MODIFIED_OLD -> ReturnValue.UPDATED_OLD;
            case MODIFIED_NEW -> ReturnValue.UPDATED_NEW;
        };
    }

    /** Converts this write into an action of a transaction. */
    BoundWrite bound(boolean itemOnFailure) {
        if (!(action instanceof ItemAction.Write write)) {
            throw new IllegalStateException("no write");
        }
        return new BoundWrite(
                reference,
                table,
                key,
                Optional.of(write.change()),
                write.condition(),
                itemOnFailure);
    }

    /** Runs it; errors end the operation. */
    void run(OperationContext context, RunOptions options, Consumer<StatementResult> then) {
        switch (action) {
            case ItemAction.Read read -> read(read, context, options, then);
            case ItemAction.Write write -> write(write, context, options, then);
            case ItemAction.Refused(ApiError reason) -> context.fail(reason);
        }
    }

    private void read(
            ItemAction.Read read,
            OperationContext context,
            RunOptions options,
            Consumer<StatementResult> then) {
        PartitionRequest.Get get =
                new PartitionRequest.Get(
                        table.key().placementKey(key),
                        options.consistentRead(),
                        read.columns().map(Columns::projection));
        context.call(
                table,
                get.key(),
                get,
                outcome -> {
                    switch (outcome) {
                        case Outcome.Served(
                                        PartitionResponse.Got(
                                                Optional<Item> item,
                                                int sizeBytes)) ->
                                then.accept(
                                        StatementResult.of(
                                                item.map(found -> row(read, found)),
                                                CapacityReport.of(
                                                        options.returnConsumedCapacity(),
                                                        CapacityReport.ofRead(
                                                                reference,
                                                                sizeBytes,
                                                                ReadKind.of(
                                                                        options
                                                                                .consistentRead())))));
                        case Outcome.Served(PartitionResponse.Refused(ApiError error, int _)) ->
                                context.fail(error);
                        case Outcome.Failed(ApiError error, boolean ignored) -> context.fail(error);
                    }
                });
    }

    private static Item row(ItemAction.Read read, Item found) {
        return read.columns().map(columns -> columns.of(found)).orElse(found);
    }

    private void write(
            ItemAction.Write write,
            OperationContext context,
            RunOptions options,
            Consumer<StatementResult> then) {
        WriteReturns returns =
                new WriteReturns(
                        write.returned(),
                        options.returnConsumedCapacity(),
                        ReturnItemCollectionMetrics.NONE);
        ItemWrite itemWrite =
                new ItemWrite(context, reference, table, returns)
                        .chargingFailure(consumedUnits -> failedUnits = consumedUnits.units());
        if (write.change() instanceof Change.Put) {
            itemWrite.failingWith(DUPLICATE);
        }
        itemWrite.send(
                key,
                write.change(),
                write.condition(),
                options.onFailure(),
                result ->
                        then.accept(
                                StatementResult.of(
                                        returned(write, result), result.consumedCapacity())));
    }

    private static Optional<Item> returned(ItemAction.Write write, ItemWrite.Result result) {
        return switch (write.returned()) {
            case NONE -> Optional.empty();
            case ALL_OLD -> result.before();
            case ALL_NEW -> result.after();
            case UPDATED_OLD ->
                    write.updated().flatMap(u -> u.updated(result.before().orElse(null)));
            case UPDATED_NEW ->
                    write.updated().flatMap(u -> u.updated(result.after().orElse(null)));
        };
    }
}
