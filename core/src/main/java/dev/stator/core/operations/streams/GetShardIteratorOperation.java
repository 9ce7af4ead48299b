package dev.stator.core.operations.streams;

import dev.stator.core.operations.api.GetShardIteratorRequest;
import dev.stator.core.operations.api.GetShardIteratorResponse;
import dev.stator.core.operations.api.ShardIteratorType;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.operations.context.OperationContext.Outcome;
import dev.stator.core.operations.context.Refusal;
import dev.stator.core.wire.PartitionRequest.ReadChanges;
import dev.stator.core.wire.PartitionResponse.ChangesRead;
import dev.stator.core.wire.PartitionResponse.ShardEnded;
import dev.stator.core.wire.ShardChoice;
import dev.stator.core.wire.StreamBounds;
import dev.stator.core.wire.StreamDescriptor;
import dev.stator.core.wire.StreamName;
import dev.stator.core.wire.StreamShard;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import java.util.OptionalLong;

/**
 * Finds a place in a shard (API reference, GetShardIterator). The order of the checks is that of
 * the service.
 */
public final class GetShardIteratorOperation {
    /** How far a time may be ahead of the clock. */
    private static final long AHEAD_MILLIS_MAX = 1_000;

    private final GetShardIteratorRequest request;
    private final OperationContext context;
    private final StreamName name;

    private GetShardIteratorOperation(GetShardIteratorRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
        name = StreamArns.parse(request.streamArn(), context);
    }

    public static void start(GetShardIteratorRequest request, OperationContext context) {
        GetShardIteratorOperation operation = new GetShardIteratorOperation(request, context);
        operation.checkMembers();
        ShardChoice choice =
                ShardIds.parse(request.shardId())
                        .<ShardChoice>map(shard -> new ShardChoice.OfGroup(shard.groupId()))
                        .orElse(ShardChoice.NONE);
        StreamLookup.find(
                context, operation.name, choice, StreamLookup.NO_SUCH_STREAM, operation::findShard);
    }

    private void checkMembers() {
        boolean hasNumber = request.sequenceNumber().isPresent();
        if (request.shardIteratorType() == ShardIteratorType.AT_TIMESTAMP) {
            checkTimestamp(hasNumber);
            return;
        }
        if (isAtNumber() && !hasNumber) {
            throw Refusal.invalid("SequenceNumber cannot be null");
        }
        if (request.timestampMillis().isPresent()) {
            throw Refusal.invalid("Timestamp should not be passed for this iterator type");
        }
    }

    private void checkTimestamp(boolean hasNumber) {
        long millis = request.timestampMillis().orElse(0);
        if (millis <= 0) {
            throw Refusal.invalid(
                    "Valid timestamp must be provided when the iterator type is AT_TIMESTAMP");
        }
        if (hasNumber) {
            throw numberNotWanted();
        }
        if (millis > context.arrivedAtMillis() + AHEAD_MILLIS_MAX) {
            throw Refusal.invalid(
                    "Timestamp parameter cannot be greater than the current timestamp");
        }
    }

    private boolean isAtNumber() {
        return request.shardIteratorType() == ShardIteratorType.AT_SEQUENCE_NUMBER
                || request.shardIteratorType() == ShardIteratorType.AFTER_SEQUENCE_NUMBER;
    }

    private static ApiException numberNotWanted() {
        return Refusal.invalid("SequenceNumber should not be passed for this iterator type");
    }

    private void findShard(StreamDescriptor stream) {
        StreamShard shard =
                ShardIds.find(stream, request.shardId())
                        .orElseThrow(() ->
                                new ApiException(
                                        new ApiError.ResourceNotFound(
                                                Messages.RESOURCE_NOT_FOUND
                                                        + ": Shard does not exist")));
        if (request.sequenceNumber().isPresent() && !isAtNumber()) {
            throw numberNotWanted();
        }
        long since = shard.sinceLsn();
        switch (request.shardIteratorType()) {
            case TRIM_HORIZON ->
                    answer(shard, since, shard.parent().isEmpty() ? 0 : ShardIterator.SUCCESSOR);
            case AT_TIMESTAMP -> answer(shard, since, request.timestampMillis().orElseThrow());
            case AT_SEQUENCE_NUMBER -> answer(shard, numbered(shard) - 1, ShardIterator.EXACT);
            case AFTER_SEQUENCE_NUMBER -> answer(shard, numbered(shard), ShardIterator.EXACT);
            case LATEST -> findEnd(stream, shard);
        }
    }

    /** The LSN that the request names. */
    private long numbered(StreamShard shard) {
        OptionalLong lsn = SequenceNumbers.lsn(request.sequenceNumber().orElseThrow());
        if (lsn.isEmpty()
                || lsn.getAsLong() <= shard.sinceLsn()
                || lsn.getAsLong() > shard.untilLsn()
                || lsn.getAsLong() == StreamBounds.OPEN) {
            throw ApiException.validation("Invalid SequenceNumber for the shard");
        }
        return lsn.getAsLong();
    }

    private void findEnd(StreamDescriptor stream, StreamShard shard) {
        if (!shard.isOpen()) {
            answer(shard, shard.untilLsn(), ShardIterator.EXACT);
            return;
        }
        context.readShard(
                stream.find(shard.name().groupId()).orElseThrow().partition(),
                ReadChanges.OF_END,
                true,
                outcome -> {
                    switch (outcome) {
                        case Outcome.Served(ChangesRead page) ->
                                answer(shard, endIn(shard, page), ShardIterator.EXACT);
                        case Outcome.Served(ShardEnded _) ->
                                throw new IllegalStateException("the end of a log has ended");
                        case Outcome.Failed(ApiError error, boolean _) -> context.fail(error);
                    }
                });
    }

    /** The end of the log, or of the shard where that has ended just now. */
    private static long endIn(StreamShard shard, ChangesRead end) {
        return end.missingToLsn() > shard.sinceLsn()
                ? end.missingToLsn() - 1
                : Math.max(end.readToLsn(), shard.sinceLsn());
    }

    private void answer(StreamShard shard, long afterLsn, long sinceMillis) {
        ShardIterator.Place place =
                new ShardIterator.Place(
                        shard.name().groupId(),
                        afterLsn,
                        shard.isLast() ? StreamBounds.OPEN : shard.untilLsn());
        ShardIterator iterator =
                new ShardIterator(name, place, sinceMillis, context.arrivedAtMillis());
        context.answer(new GetShardIteratorResponse(iterator.encode()));
    }
}
