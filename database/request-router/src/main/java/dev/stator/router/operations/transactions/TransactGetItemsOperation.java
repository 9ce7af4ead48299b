package dev.stator.router.operations.transactions;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.TransactGetItem;
import dev.stator.api.shapes.TransactGetItemsResponse;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.Projection;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.context.ItemAccess;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.expressions.Projections;
import dev.stator.router.operations.expressions.ScalarKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads items of any tables as they were at one point in time (API reference, TransactGetItems).
 * The order of the checks is that of {@link TransactWriteItemsOperation}.
 */
public final class TransactGetItemsOperation {
    private final TransactGetItemsRequest request;
    private final OperationContext context;
    private final List<Element> elements = new ArrayList<>();

    private TransactGetItemsOperation(TransactGetItemsRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
    }

    /** A read that was checked as far as it can be without its table. */
    private record Element(
            TransactGetItem item,
            TableReference reference,
            Optional<Projection> projection,
            ReturnConsumedCapacity capacity)
            implements ItemAccess.Source {
        @Override
        public ItemAccess access() {
            return new ItemAccess(List.of(item.key()), capacity)
                    .reading(Optional.empty(), projection);
        }
    }

    public static void start(TransactGetItemsRequest request, OperationContext context) {
        TransactGetItemsOperation operation = new TransactGetItemsOperation(request, context);
        for (TransactGetItem item : request.transactItems()) {
            operation.elements.add(operation.check(item));
        }
        for (Element element : operation.elements) {
            context.authorize(Operation.GET_ITEM.action(), element.reference(), element);
        }
        TransactedTables.find(
                context,
                operation.elements.stream().map(Element::reference).toList(),
                operation::bind);
    }

    private Element check(TransactGetItem item) {
        Projections.checkForm(item.projection(), item.expressionAttributes());
        Optional<Projection> projection =
                Projections.compile(item.projection(), item.expressionAttributes());
        if (item.malformed().isPresent()) {
            throw ApiException.validation(item.malformed().get());
        }
        return new Element(
                item,
                TableReference.parse(item.tableName()),
                projection,
                request.returnConsumedCapacity());
    }

    private void bind(List<TableDescriptor> tables) {
        BoundActions<BoundRead> bound = new BoundActions<>();
        for (int i = 0; i < elements.size(); i++) {
            tables.get(i).key().refuseEmpty(elements.get(i).item().key());
        }
        for (int i = 0; i < elements.size(); i++) {
            Element element = elements.get(i);
            TableDescriptor table = tables.get(i);
            bound.add(table, () -> bind(element, table), BoundRead::placementKey);
        }
        bound.check();
        TransactedReads.run(
                context,
                bound.actions(),
                request.returnConsumedCapacity(),
                done ->
                        context.answer(
                                new TransactGetItemsResponse(
                                        done.consumedCapacity(), withAttributes(done.items()))));
    }

    /** Reports an item whose projection is empty as missing. */
    private static List<Optional<Item>> withAttributes(List<Optional<Item>> items) {
        return items.stream().map(read -> read.filter(item -> !item.isEmpty())).toList();
    }

    private static BoundRead bind(Element element, TableDescriptor table) {
        table.key().validateKey(element.item().key());
        element.projection().ifPresent(kept -> ScalarKeys.check(table, kept.paths()));
        return new BoundRead(
                element.reference(), table, element.item().key(), element.projection());
    }
}
