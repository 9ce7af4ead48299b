package dev.stator.router.operations.statements;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.ReturnValuesOnConditionCheckFailure;
import dev.stator.api.shapes.StatementText;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.partiql.BoundStatement;
import dev.stator.model.partiql.Columns;
import dev.stator.model.partiql.KeyEqualities;
import dev.stator.model.partiql.ReadPlan;
import dev.stator.model.partiql.Statement.Returning;
import dev.stator.model.policy.ConditionKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.ItemAccess;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Denial;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.context.TableReference;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The action and the condition keys of a statement (developer guide, "IAM security policies with
 * PartiQL"). Its keys are found by the code that plans it, so a policy sees what will be read.
 *
 * <p>As in DynamoDB, each statement of a batch or transaction is authorized alone, and so is each
 * partition key of a SELECT.
 *
 * @param position of the statement in its request
 * @param partition narrows a SELECT to one of its partition keys
 * @param isOfFailure whether this is the right to get the item back if the condition fails
 */
record StatementAccess(
        BoundStatement statement,
        Operation operation,
        int position,
        Optional<Item> partition,
        boolean isOfFailure)
        implements RequestKeys {

    static void authorize(
            BoundStatement statement, StatementText text, int position, OperationContext context) {
        IamResource source =
                TableReference.parse(statement.source().table())
                        .orIndex(statement.source().index());
        IamAction action =
                switch (statement) {
                    case BoundStatement.Select _, BoundStatement.Exists _ ->
                            IamAction.PARTIQL_SELECT;
                    case BoundStatement.Insert _ -> IamAction.PARTIQL_INSERT;
                    case BoundStatement.Update _ -> IamAction.PARTIQL_UPDATE;
                    case BoundStatement.Delete _ -> IamAction.PARTIQL_DELETE;
                };
        Operation operation = context.operation();
        context.authorize(
                action,
                source,
                new StatementAccess(statement, operation, position, Optional.empty(), false));
        if (text.returnValuesOnFailure() == ReturnValuesOnConditionCheckFailure.ALL_OLD
                && (statement instanceof BoundStatement.Update
                        || statement instanceof BoundStatement.Delete)) {
            context.authorize(
                    action,
                    source,
                    new StatementAccess(statement, operation, position, Optional.empty(), true));
        }
    }

    /** Returns the first denial of each statement, by its position. */
    static Map<Integer, ApiError> byPosition(List<Denial> denials) {
        Map<Integer, ApiError> errors = new TreeMap<>();
        for (Denial denial : denials) {
            errors.putIfAbsent(((StatementAccess) denial.part()).position(), denial.error());
        }
        return errors;
    }

    /** Returns the denials of a SELECT, by the value of the partition key. */
    static Map<AttributeValue, ApiError> byPartition(List<Denial> denials) {
        Map<AttributeValue, ApiError> errors = new LinkedHashMap<>();
        for (Denial denial : denials) {
            Item key = ((StatementAccess) denial.part()).partition().orElseThrow();
            key.attributes().values().forEach(value -> errors.put(value, denial.error()));
        }
        return errors;
    }

    @Override
    public List<StatementAccess> parts(@Nullable TableDescriptor table) {
        List<Item> keys = items(table);
        // A statement with more keys is refused, regardless of its caller.
        if (keys.size() > 1 && keys.size() <= ReadPlan.READS_MAX) {
            return keys.stream()
                    .map(key ->
                            new StatementAccess(
                                    statement, operation, position, Optional.of(key), false))
                    .toList();
        }
        return operation == Operation.EXECUTE_STATEMENT ? List.of() : List.of(this);
    }

    @Override
    public @Nullable List<String> valuesOf(
            ConditionKey key, String tag, @Nullable TableDescriptor table) {
        return switch (key) {
            case FULL_TABLE_SCAN -> operation == Operation.EXECUTE_STATEMENT ? scans(table) : null;
            case RETURN_VALUES ->
                    statement instanceof BoundStatement.Insert
                            ? List.of(ReturnValue.NONE.name())
                            : stated(key, tag, table);
            case ATTRIBUTES -> {
                Set<String> names =
                        new LinkedHashSet<>(table == null ? List.of() : table.key().names());
                names.addAll(Objects.requireNonNullElse(stated(key, tag, table), List.of()));
                yield List.copyOf(names);
            }
            default -> stated(key, tag, table);
        };
    }

    /**
     * Returns the keys that released versions give a statement: all its partition keys together,
     * only the attributes that it names, FullTableScan in every operation, no ReturnValues for an
     * INSERT and no EnclosingOperation in a batch.
     */
    @Override
    public RequestKeys forDenies() {
        return (key, tag, table) ->
                switch (key) {
                    case FULL_TABLE_SCAN -> scans(table);
                    case ENCLOSING_OPERATION ->
                            operation == Operation.BATCH_EXECUTE_STATEMENT ? List.of() : null;
                    default -> stated(key, tag, table);
                };
    }

    private @Nullable List<String> scans(@Nullable TableDescriptor table) {
        return switch (statement) {
            case BoundStatement.Select _ ->
                    table == null ? null : List.of(String.valueOf(items(table).isEmpty()));
            case BoundStatement.Exists _ -> List.of("false");
            default -> null;
        };
    }

    /** Returns the values that follow from the statement's clauses. */
    private @Nullable List<String> stated(
            ConditionKey key, String tag, @Nullable TableDescriptor table) {
        ItemAccess access = new ItemAccess(items(table), null);
        return (switch (statement) {
                    case BoundStatement.Select select -> reading(access, select);
                    case BoundStatement.Exists(var select) -> reading(access, select);
                    case BoundStatement.Insert _ -> access;
                    case BoundStatement.Update update ->
                            access.updating(update.update())
                                    .where(update.where())
                                    .returning(returned(update.returning()));
                    case BoundStatement.Delete delete ->
                            access.where(delete.where()).returning(returned(delete.returning()));
                })
                .valuesOf(key, tag, table);
    }

    private ReturnValue returned(Optional<Returning> returning) {
        return isOfFailure ? ReturnValue.ALL_OLD : ItemStatement.returned(returning);
    }

    private static ItemAccess reading(ItemAccess access, BoundStatement.Select select) {
        return access.reading(select.source().index(), select.columns().map(Columns::projection))
                .where(select.where())
                .naming(select.orderBy().stream().map(BoundStatement.Ordering::attribute).toList());
    }

    /** Returns the keys that the statement names, or its item; none for a scan. */
    private List<Item> items(@Nullable TableDescriptor table) {
        if (partition.isPresent()) {
            return List.of(partition.get());
        }
        Optional<KeyAttributes> key = ItemAccess.keyOf(table, statement.source().index());
        try {
            return switch (statement) {
                case BoundStatement.Insert insert -> List.of(insert.item());
                case BoundStatement.Select select ->
                        key.flatMap(it ->
                                        select.where()
                                                .map(where -> ReadPlan.partitionKeys(where, it)))
                                .orElse(List.of());
                case BoundStatement.Exists(var select) -> keyIn(select.where(), key);
                case BoundStatement.Update update -> keyIn(update.where(), key);
                case BoundStatement.Delete delete -> keyIn(delete.where(), key);
            };
        } catch (ApiException _) {
            return List.of(); // The operation refuses the statement for the same reason.
        }
    }

    private static List<Item> keyIn(Optional<Condition> where, Optional<KeyAttributes> key) {
        return key.flatMap(it -> KeyEqualities.ofCheck(where, it)).map(KeyEqualities::key).stream()
                .toList();
    }
}
