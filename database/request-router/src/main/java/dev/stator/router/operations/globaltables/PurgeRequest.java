package dev.stator.router.operations.globaltables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.protocol.items.KeyVersion;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;

/**
 * Removes tombstones of this region. Each partition checks that its key still has that tombstone,
 * and that it is old enough; any other stays.
 */
public record PurgeRequest(String tableName, String replicaId, List<KeyVersion> tombstones)
        implements ApiRequest {
    public record Purged(int count) implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.PURGE_TOMBSTONES;
    }

    @Override
    public void start(OperationContext context) {
        List<Write> writes =
                tombstones.stream()
                        .map(each ->
                                ReplicaData.writeOf(each.key(), new Change.Purge(each.version())))
                        .toList();
        ReplicaData.find(
                context,
                tableName,
                global -> global.own().id().equals(replicaId),
                table ->
                        ReplicaData.write(
                                context,
                                table,
                                writes,
                                count -> context.answer(new Purged(count))));
    }
}
