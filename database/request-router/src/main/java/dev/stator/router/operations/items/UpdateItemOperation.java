package dev.stator.router.operations.items;

import dev.stator.api.rules.IndexKeyRules;
import dev.stator.api.shapes.ItemUpdate;
import dev.stator.api.shapes.UpdateItemResponse;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.ExpressionContext;
import dev.stator.model.expression.ExpressionParser;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.expression.UpdateSize;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.router.operations.context.ItemAccess;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableLookup;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.expressions.Conditions;
import dev.stator.router.operations.expressions.ExpressionForm;
import dev.stator.router.operations.expressions.LegacyForms;
import dev.stator.router.operations.expressions.Placeholders;
import dev.stator.router.operations.expressions.ScalarKeys;
import java.util.List;
import java.util.Optional;

/** Changes an item, or creates it (API reference, UpdateItem). */
public final class UpdateItemOperation implements ItemAccess.Source {
    private final UpdateItemRequest request;
    private final OperationContext context;
    private final TableReference reference;
    private final UpdateExpression update;
    private final Optional<Condition> condition;

    private UpdateItemOperation(UpdateItemRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
        ParsedUpdate parsed = ItemWrite.parseRequest(() -> parse(request));
        update = parsed.update();
        condition = parsed.condition();
        reference = TableReference.parse(request.tableName());
    }

    private record ParsedUpdate(UpdateExpression update, Optional<Condition> condition) {}

    private static ParsedUpdate parse(UpdateItemRequest request) {
        new ExpressionForm()
                .legacy("AttributeUpdates", request.update().attributeUpdates())
                .legacy("Expected", request.condition().expected())
                .legacy("ConditionalOperator", request.condition().conditionalOperator())
                .expressionWithValues("UpdateExpression", request.update().expression())
                .expressionWithValues("ConditionExpression", request.condition().expression())
                .check(request.expressionAttributes());
        ExpressionContext placeholders = Placeholders.of(request.expressionAttributes());
        UpdateExpression update = compile(request.update(), placeholders);
        Optional<Condition> condition = Conditions.compile(request.condition(), placeholders);
        placeholders.refuseUnused();
        return new ParsedUpdate(update, condition);
    }

    private static UpdateExpression compile(ItemUpdate update, ExpressionContext placeholders) {
        return update.expression()
                .map(text -> ExpressionParser.parseUpdate(text, placeholders))
                .or(() -> LegacyForms.update(update))
                .orElse(UpdateExpression.EMPTY);
    }

    public static void start(UpdateItemRequest request, OperationContext context) {
        UpdateItemOperation operation = new UpdateItemOperation(request, context);
        ItemAccess.authorizeWrite(
                context,
                request.operation().action(),
                operation.reference,
                operation,
                request.condition().returnValuesOnFailure());
        TableLookup.find(context, operation.reference, operation::update);
    }

    @Override
    public ItemAccess access() {
        return new ItemAccess(List.of(request.key()), request.returns().consumedCapacity())
                .updating(update)
                .where(condition)
                .returning(request.returns().values());
    }

    private void update(TableDescriptor table) {
        table.key().validateKey(request.key());
        checkUpdateSize();
        KeyAttributes.of(table.key()).refuseInUpdate(update);
        IndexKeyRules.checkUpdate(table, update);
        ScalarKeys.check(table, update.paths());
        ScalarKeys.check(table, condition);
        new ItemWrite(context, reference, table, request.returns())
                .send(
                        request.key(),
                        new Change.Update(
                                request.key(), update, IndexKeyRules.written(table, update)),
                        condition,
                        request.condition().returnValuesOnFailure(),
                        result ->
                                context.answer(
                                        new UpdateItemResponse(
                                                attributes(result),
                                                result.consumedCapacity(),
                                                result.itemCollectionMetrics())));
    }

    private void checkUpdateSize() {
        if (update.origin() == UpdateExpression.Origin.EXPRESSION
                && UpdateSize.of(update) > ItemSize.MAX_ITEM_BYTES) {
            throw ApiException.validation(Messages.UPDATED_ITEM_TOO_LARGE);
        }
    }

    private Optional<Item> attributes(ItemWrite.Result result) {
        return switch (request.returns().values()) {
            case NONE -> Optional.empty();
            case ALL_OLD -> result.before();
            case ALL_NEW -> result.after();
            case UPDATED_OLD -> update.updated(result.before().orElse(null));
            case UPDATED_NEW -> update.updated(result.after().orElse(null));
        };
    }
}
