package dev.stator.router.operations.globaltables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;
import java.util.Optional;

/** Reads one page of this region's items and tombstones, strongly consistent and in key order. */
public record ReadItemsRequest(String tableName, String replicaId, KeyRange range)
        implements ApiRequest {
    /**
     * A page fits one ApplyWrites, and ends where its partition ends.
     *
     * @param next the page has all keys of the range below this one; empty at the range's end
     */
    public record ItemsPage(List<VersionedItem> items, Optional<PlacementKey> next)
            implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.READ_ITEMS;
    }

    @Override
    public void start(OperationContext context) {
        ReplicaData.find(
                context,
                tableName,
                global -> global.own().id().equals(replicaId),
                table ->
                        ReplicaData.read(
                                context,
                                table,
                                range,
                                page -> context.answer(new ItemsPage(page.items(), page.next()))));
    }
}
