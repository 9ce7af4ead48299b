package dev.stator.router.operations.streams;

import dev.stator.api.rules.Refusal;
import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionResponse.ChangesRead;
import dev.stator.protocol.items.PartitionResponse.StreamShardEnded;
import dev.stator.protocol.items.PartitionResponse.ToReadChanges;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.protocol.streams.StreamName;
import dev.stator.protocol.streams.StreamShard;
import dev.stator.protocol.streams.StreamShardChoice;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.ShardReadRules;
import dev.stator.router.operations.context.ShardReadRules.MissingTail;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Finds a position in a shard (API reference, GetShardIterator). The order of the checks is that of
 * DynamoDB.
 */
public final class GetShardIteratorOperation {
    /** How far a time may be ahead of the clock. */
    private static final long AHEAD_MILLIS_MAX = 1_000;

    private static final PageBounds ONE_CHANGE = new PageBounds(1, 1);

    /** Pages without a record, after which TRIM_HORIZON stops looking for the first one. */
    private static final int HORIZON_READS_MAX = 4;

    private final GetShardIteratorRequest request;
    private final OperationContext context;
    private final StreamName name;

    private GetShardIteratorOperation(GetShardIteratorRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
        name = StreamArns.parse(request.streamArn(), context);
        context.authorize(IamResource.of(name));
    }

    /** The shard that the request names. */
    private record TargetShard(
            StreamShard shard,
            PartitionDescriptor partition,
            SequenceNumbers numbers,
            MissingTail missingTail) {}

    public static void start(GetShardIteratorRequest request, OperationContext context) {
        GetShardIteratorOperation operation = new GetShardIteratorOperation(request, context);
        operation.checkMembers();
        StreamShardChoice choice =
                StreamShardIds.parse(request.shardId())
                        .<StreamShardChoice>map(
                                shard -> new StreamShardChoice.OfGroup(shard.groupId()))
                        .orElse(StreamShardChoice.NONE);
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

    private void findShard(StreamLookup.FoundStream found) {
        StreamShard shard =
                StreamShardIds.find(found.stream(), request.shardId())
                        .orElseThrow(() ->
                                new ApiException(
                                        new ApiError.ResourceNotFound(
                                                Messages.RESOURCE_NOT_FOUND
                                                        + ": Shard does not exist")));
        if (request.sequenceNumber().isPresent() && !isAtNumber()) {
            throw numberNotWanted();
        }
        TargetShard target =
                new TargetShard(
                        shard,
                        found.stream().find(shard.name().groupId()).orElseThrow().partition(),
                        found.numbersOf(shard),
                        found.missingTail());
        long since = shard.sinceLsn();
        switch (request.shardIteratorType()) {
            case TRIM_HORIZON -> findHorizon(target, since, HORIZON_READS_MAX);
            case AT_TIMESTAMP -> answer(target, since, request.timestampMillis().orElseThrow());
            case AT_SEQUENCE_NUMBER, AFTER_SEQUENCE_NUMBER -> findNumber(target);
            case LATEST -> findEnd(target, lsn -> answer(target, lsn, StreamShardIterator.EXACT));
        }
    }

    /**
     * Checks whether the shard still has its first record. If so, or if it has had none, the reader
     * is notified of any later loss. Otherwise it begins with the oldest record that is left when
     * it reads.
     */
    private void findHorizon(TargetShard target, long afterLsn, int readsLeft) {
        StreamShard shard = target.shard();
        long lenient = shard.parent().isEmpty() ? 0 : StreamShardIterator.SUCCESSOR;
        if (afterLsn >= shard.untilLsn() || readsLeft == 0) {
            answer(target, shard.sinceLsn(), readsLeft == 0 ? lenient : StreamShardIterator.EXACT);
            return;
        }
        read(
                target,
                new ReadChanges(afterLsn, shard.untilLsn(), ONE_CHANGE, false),
                false,
                response -> {
                    if (!(response instanceof ChangesRead page) || page.missingToLsn() > afterLsn) {
                        answer(target, shard.sinceLsn(), lenient);
                    } else if (page.isEmpty() && page.readToLsn() > afterLsn) {
                        findHorizon(target, page.readToLsn(), readsLeft - 1);
                    } else {
                        answer(target, shard.sinceLsn(), StreamShardIterator.EXACT);
                    }
                });
    }

    /**
     * Checks that the shard can still be read from the sequence number. The Kinesis Client Library
     * moves to the oldest record only if this operation reports its checkpoint as trimmed. After
     * the same error from GetRecords, it requests the same position again.
     */
    private void findNumber(TargetShard target) {
        StreamShard shard = target.shard();
        long lsn = target.numbers().lsn(request.sequenceNumber().orElseThrow()).orElse(0);
        if (lsn < shard.firstLsn() || lsn > shard.lastLsn() || lsn == StreamBounds.OPEN) {
            throw invalidNumber();
        }
        long after =
                request.shardIteratorType() == ShardIteratorType.AT_SEQUENCE_NUMBER ? lsn - 1 : lsn;
        Runnable accept = () -> answer(target, after, StreamShardIterator.EXACT);
        if (after >= shard.untilLsn()) {
            accept.run();
            return;
        }
        read(
                target,
                new ReadChanges(after, shard.untilLsn(), ONE_CHANGE, false),
                true,
                response -> {
                    switch (response) {
                        case ChangesRead page when page.missingToLsn() > after ->
                                throw StreamShardIterator.trimmed();
                        case ChangesRead page
                                when shard.isOpen()
                                        && page.readToLsn() <= after
                                        && lsn > shard.firstLsn() ->
                                checkReached(target, lsn, accept);
                        case ChangesRead _, StreamShardEnded _ -> accept.run();
                    }
                });
    }

    /**
     * Refuses a number that the shard has not reached: its reader would skip the records up to it.
     */
    private void checkReached(TargetShard target, long lsn, Runnable accept) {
        findEnd(
                target,
                end -> {
                    if (lsn > end) {
                        throw invalidNumber();
                    }
                    accept.run();
                });
    }

    private static ApiException invalidNumber() {
        return ApiException.validation("Invalid SequenceNumber for the shard");
    }

    private void findEnd(TargetShard target, LongConsumer then) {
        if (!target.shard().isOpen()) {
            then.accept(target.shard().untilLsn());
            return;
        }
        read(
                target,
                ReadChanges.OF_END,
                true,
                response -> {
                    switch (response) {
                        case ChangesRead page -> then.accept(endIn(target.shard(), page));
                        case StreamShardEnded _ ->
                                throw new IllegalStateException("the end of a log has ended");
                    }
                });
    }

    private void read(
            TargetShard target,
            ReadChanges read,
            boolean awaitsUnresponsive,
            Consumer<ToReadChanges> then) {
        context.readStreamShard(
                target.partition(),
                read,
                new ShardReadRules(awaitsUnresponsive, target.missingTail()),
                outcome -> {
                    switch (outcome) {
                        case Outcome.Served(ToReadChanges response) -> then.accept(response);
                        case Outcome.Failed(ApiError error, boolean _) -> context.fail(error);
                    }
                });
    }

    /** Returns the end of the log, or the end of the shard if that has just closed. */
    private static long endIn(StreamShard shard, ChangesRead end) {
        return end.missingToLsn() > shard.sinceLsn()
                ? end.missingToLsn() - 1
                : Math.max(end.readToLsn(), shard.sinceLsn());
    }

    private void answer(TargetShard target, long afterLsn, long sinceMillis) {
        StreamShard shard = target.shard();
        StreamShardIterator.Position position =
                new StreamShardIterator.Position(
                        shard.name().groupId(),
                        afterLsn,
                        shard.isLast() ? StreamBounds.OPEN : shard.untilLsn());
        SequenceNumbers numbers =
                request.sequenceNumber().map(target.numbers()::from).orElse(target.numbers());
        StreamShardIterator iterator =
                new StreamShardIterator(
                        name, position, numbers, sinceMillis, context.arrivedAtMillis());
        context.answer(new GetShardIteratorResponse(iterator.encode()));
    }
}
