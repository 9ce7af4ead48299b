package dev.stator.router.operations.globaltables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.Refusal;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionResponse.ChangesRead;
import dev.stator.protocol.items.PartitionResponse.StreamShardEnded;
import dev.stator.protocol.streams.StreamName;
import dev.stator.replication.GroupId;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.ShardReadRules;

/**
 * Asks a partition's leader where its log ends. Unlike an iterator of the latest position, it needs
 * no auto-admin, and shows whether a shard has ended just now.
 */
public record ShardEndRequest(StreamName stream, long groupId) implements ApiRequest {
    /**
     * @param openSinceLsn the position at which the partition's open shard begins
     */
    public record Response(long lsn, long openSinceLsn) implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.FIND_SHARD_END;
    }

    @Override
    public void start(OperationContext context) {
        context.authorize(IamResource.of(stream));
        context.findTable(
                stream.tableName(),
                table ->
                        context.findPartition(
                                table.orElseThrow(Refusal::noSuchTable),
                                new GroupId(groupId),
                                found -> ask(found.orElseThrow(Refusal::noSuchTable), context)));
    }

    private static void ask(PartitionDescriptor partition, OperationContext context) {
        context.readStreamShard(
                partition,
                ReadChanges.OF_END,
                ShardReadRules.EXACT,
                outcome -> {
                    switch (outcome) {
                        case Outcome.Served(ChangesRead end) ->
                                context.answer(new Response(end.readToLsn(), end.missingToLsn()));
                        case Outcome.Served(StreamShardEnded _) ->
                                throw new IllegalStateException("the end of a log has ended");
                        case Outcome.Failed(ApiError error, boolean _) -> context.fail(error);
                    }
                });
    }
}
