package dev.stator.router.operations.items;

import dev.stator.api.shapes.DeleteItemResponse;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.model.expression.Condition;
import dev.stator.model.table.TableDescriptor;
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

/** Deletes an item (API reference, DeleteItem). A missing item is not an error. */
public final class DeleteItemOperation implements ItemAccess.Source, Consumer<TableDescriptor> {
    private final DeleteItemRequest request;
    private final OperationContext context;
    private final Optional<Condition> condition;
    private final TableReference reference;

    private DeleteItemOperation(DeleteItemRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
        condition = ItemWrite.parseRequest(() -> condition(request));
        reference = TableReference.parse(request.tableName());
    }

    public static void start(DeleteItemRequest request, OperationContext context) {
        DeleteItemOperation operation = new DeleteItemOperation(request, context);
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
        return new ItemAccess(List.of(request.key()), request.returns().consumedCapacity())
                .where(condition)
                .returning(request.returns().values());
    }

    private static Optional<Condition> condition(DeleteItemRequest request) {
        Conditions.checkForm(request.condition(), request.expressionAttributes());
        ItemWrite.checkReturnsOldOnly(request.returns());
        return Conditions.compile(request.condition(), request.expressionAttributes());
    }

    @Override
    public void accept(TableDescriptor table) {
        table.key().validateKey(request.key());
        ScalarKeys.check(table, condition);
        new ItemWrite(context, reference, table, request.returns())
                .send(
                        request.key(),
                        new Change.Delete(),
                        condition,
                        request.condition().returnValuesOnFailure(),
                        result ->
                                context.answer(
                                        new DeleteItemResponse(
                                                request.returns().values() == ReturnValue.ALL_OLD
                                                        ? result.before()
                                                        : Optional.empty(),
                                                result.consumedCapacity(),
                                                result.itemCollectionMetrics())));
    }
}
