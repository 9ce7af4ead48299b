package dev.stator.router.operations.streams;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.Messages;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.streams.StreamDescriptor;
import dev.stator.protocol.streams.StreamName;
import dev.stator.protocol.streams.StreamShard;
import dev.stator.protocol.streams.StreamShardChoice;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.ShardReadRules.MissingTail;
import java.util.function.Consumer;

/** Asks the control plane about one stream. */
final class StreamLookup {
    /** The message of GetRecords and GetShardIterator. DescribeStream has its own. */
    static final String NO_SUCH_STREAM = Messages.RESOURCE_NOT_FOUND + ": Stream does not exist";

    private StreamLookup() {}

    /**
     * A stream.
     *
     * @param namedSinceMillis as in {@link SequenceNumbers}
     * @param hasEnds whether its table is deleted, and the replicas log where they end
     */
    record FoundStream(StreamDescriptor stream, long namedSinceMillis, boolean hasEnds) {
        MissingTail missingTail() {
            if (hasEnds) {
                return MissingTail.LOST;
            }
            return stream.table().status() == TableStatus.DELETING
                    ? MissingTail.EMPTY
                    : MissingTail.PENDING;
        }

        SequenceNumbers numbersOf(StreamShard shard) {
            return new SequenceNumbers(shard.name(), namedSinceMillis);
        }
    }

    /**
     * Continues with the stream, which has the chosen shards at least; any error ends the
     * operation.
     *
     * @param notFound the error message for a missing stream
     */
    static void find(
            OperationContext context,
            StreamName stream,
            StreamShardChoice choice,
            String notFound,
            Consumer<FoundStream> then) {
        Consumer<AdminResponse> answered = answered(context, notFound, then);
        context.callAdmin(
                new AdminRequest.DescribeStreamShards(context.accountId(), stream, choice),
                response -> {
                    if (response.equals(Compatibility.WHOLE_STREAMS_ONLY)) {
                        context.callAdmin(
                                new AdminRequest.DescribeStream(context.accountId(), stream),
                                answered);
                    } else {
                        answered.accept(response);
                    }
                });
    }

    private static Consumer<AdminResponse> answered(
            OperationContext context, String notFound, Consumer<FoundStream> then) {
        return response -> {
            switch (response) {
                case AdminResponse.Stream(StreamDescriptor found) ->
                        then.accept(new FoundStream(found, SequenceNumbers.NEVER, false));
                case AdminResponse.NamedStream(StreamDescriptor found, long sinceMillis) ->
                        then.accept(new FoundStream(found, sinceMillis, false));
                case AdminResponse.StreamWithEnds(StreamDescriptor found, long sinceMillis) ->
                        then.accept(new FoundStream(found, sinceMillis, true));
                case AdminResponse.Failed(ApiError.ResourceNotFound _) ->
                        context.fail(new ApiError.ResourceNotFound(notFound));
                case AdminResponse.Failed(ApiError error) -> context.fail(error);
                default -> ControlPlane.unexpected(context, response);
            }
        };
    }
}
