package dev.stator.router.operations.items;

import dev.stator.api.rules.IndexKeyRules;
import dev.stator.api.shapes.PutItemResponse;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.validation.ValueRules;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.router.operations.context.ItemAccess;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableLookup;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.expressions.Conditions;
import dev.stator.router.operations.expressions.ScalarKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Creates an item or replaces it as a whole (API reference, PutItem). */
public final class PutItemOperation implements ItemAccess.Source, Consumer<TableDescriptor> {
    private final PutItemRequest request;
    private final OperationContext context;
    private final Optional<Condition> condition;
    private final TableReference reference;

    private PutItemOperation(PutItemRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
        condition = ItemWrite.parseRequest(() -> condition(request));
        ValueRules.checkSize(request.item());
        reference = TableReference.parse(request.tableName());
    }

    public static void start(PutItemRequest request, OperationContext context) {
        PutItemOperation operation = new PutItemOperation(request, context);
        ItemAccess.authorizeWrite(
                context,
                request.operation().action(),
                operation.reference,
                operation,
                request.condition().returnValuesOnFailure());
        TableLookup.find(context, operation.reference, operation);
    }

    @Override
    public ItemAccess access() {
        return new ItemAccess(List.of(request.item()), request.returns().consumedCapacity())
                .where(condition)
                .returning(request.returns().values());
    }

    private static Optional<Condition> condition(PutItemRequest request) {
        Conditions.checkForm(request.condition(), request.expressionAttributes());
        ItemWrite.checkReturnsOldOnly(request.returns());
        return Conditions.compile(request.condition(), request.expressionAttributes());
    }

    @Override
    public void accept(TableDescriptor table) {
        Item item = request.item();
        table.key().validateItem(item);
        IndexKeyRules.checkItem(table, item);
        ScalarKeys.check(table, condition);
        new ItemWrite(context, reference, table, request.returns())
                .send(
                        item,
                        new Change.Put(item),
                        condition,
                        request.condition().returnValuesOnFailure(),
                        result ->
                                context.answer(
                                        new PutItemResponse(
                                                request.returns().values() == ReturnValue.ALL_OLD
                                                        ? result.before()
                                                        : Optional.empty(),
                                                result.consumedCapacity(),
                                                result.itemCollectionMetrics())));
    }
}
