package dev.stator.router.operations.items;

import dev.stator.api.shapes.GetItemResponse;
import dev.stator.model.Item;
import dev.stator.model.capacity.ReadKind;
import dev.stator.model.error.ApiError;
import dev.stator.model.expression.Projection;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.router.operations.capacity.CapacityReport;
import dev.stator.router.operations.context.ItemAccess;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.TableLookup;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.expressions.Projections;
import dev.stator.router.operations.expressions.ScalarKeys;
import java.util.List;
import java.util.Optional;

/** Reads one item (API reference, GetItem). */
public final class GetItemOperation implements ItemAccess.Source {
    private final GetItemRequest request;
    private final OperationContext context;
    private final TableReference reference;
    private final Optional<Projection> projection;

    private GetItemOperation(GetItemRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
        Projections.checkForm(request.projection(), request.expressionAttributes());
        projection = Projections.compile(request.projection(), request.expressionAttributes());
        reference = TableReference.parse(request.tableName());
    }

    public static void start(GetItemRequest request, OperationContext context) {
        GetItemOperation operation = new GetItemOperation(request, context);
        context.authorize(request.operation().action(), operation.reference, operation);
        TableLookup.find(context, operation.reference, operation::get);
    }

    @Override
    public ItemAccess access() {
        return new ItemAccess(List.of(request.key()), request.returnConsumedCapacity())
                .reading(Optional.empty(), projection);
    }

    private void get(TableDescriptor table) {
        table.key().validateKey(request.key());
        projection.ifPresent(present -> ScalarKeys.check(table, present.paths()));
        PartitionRequest.Get get =
                new PartitionRequest.Get(
                        table.key().placementKey(request.key()),
                        request.consistentRead(),
                        projection);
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
                                answer(item, sizeBytes);
                        case Outcome.Served(PartitionResponse.Refused(ApiError error, int _)) ->
                                context.fail(error);
                        case Outcome.Failed(ApiError error, boolean ignored) -> context.fail(error);
                    }
                });
    }

    private void answer(Optional<Item> item, int sizeBytes) {
        context.answer(
                new GetItemResponse(
                        item,
                        CapacityReport.of(
                                request.returnConsumedCapacity(),
                                CapacityReport.ofRead(
                                        reference,
                                        sizeBytes,
                                        ReadKind.of(request.consistentRead())))));
    }
}
