package dev.stator.router.operations.streams;

import dev.stator.api.rules.Refusal;
import dev.stator.api.rules.TableDescriptions;
import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.StreamDescription;
import dev.stator.api.shapes.StreamDescription.Shard;
import dev.stator.api.shapes.StreamDescription.Status;
import dev.stator.model.error.Messages;
import dev.stator.protocol.streams.StreamDescriptor;
import dev.stator.protocol.streams.StreamName;
import dev.stator.protocol.streams.StreamShard;
import dev.stator.protocol.streams.StreamShardChoice;
import dev.stator.protocol.streams.StreamShardName;
import dev.stator.protocol.streams.StreamShardSequence;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Describes a stream and a page of its shards (API reference, DescribeStream). */
public final class DescribeStreamOperation {
    private final DescribeStreamRequest request;
    private final OperationContext context;
    private final StreamName name;

    private DescribeStreamOperation(DescribeStreamRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
        name = StreamArns.parse(request.streamArn(), context);
        context.authorize(IamResource.of(name));
    }

    public static void start(DescribeStreamRequest request, OperationContext context) {
        if (request.limit() > DescribeStreamRequest.MAX_LIMIT) {
            throw Refusal.invalid(
                    "Limit cannot be greater than the maximum: " + DescribeStreamRequest.MAX_LIMIT);
        }
        DescribeStreamOperation operation = new DescribeStreamOperation(request, context);
        StreamLookup.find(
                context,
                operation.name,
                operation.choice(),
                Messages.RESOURCE_NOT_FOUND + ": Stream: " + request.streamArn() + " not found",
                operation::answer);
    }

    /** Selects one shard more than the limit, to detect a further page. */
    private StreamShardChoice choice() {
        Optional<StreamShardName> parent = request.childrenOf().flatMap(StreamShardIds::parse);
        return request.childrenOf().isPresent() && parent.isEmpty()
                ? StreamShardChoice.NONE
                : new StreamShardChoice.First(
                        request.limit() + 1,
                        request.exclusiveStartShardId().flatMap(StreamShardIds::floor),
                        parent);
    }

    private void answer(StreamLookup.FoundStream found) {
        StreamDescriptor stream = found.stream();
        List<Shard> shards = new ArrayList<>();
        Optional<String> last = Optional.empty();
        for (Shard shard : wanted(found)) {
            if (shards.size() == request.limit()) {
                last = Optional.of(shards.getLast().shardId());
                break;
            }
            shards.add(shard);
        }
        context.answer(
                new DescribeStreamResponse(
                        new StreamDescription(
                                ListStreamsOperation.described(name, context),
                                new StreamDescription.Settings(
                                        status(stream),
                                        stream.stream().viewType(),
                                        stream.createdAtMillis()),
                                TableDescriptions.keySchema(stream.table().key()),
                                shards,
                                last)));
    }

    private List<Shard> wanted(StreamLookup.FoundStream found) {
        List<Shard> wanted = new ArrayList<>();
        String after = request.exclusiveStartShardId().orElse("");
        List<StreamShard> shards = StreamShardIds.ordered(found.stream());
        Map<StreamShardName, StreamShard> successors = new TreeMap<>(StreamShardName.ORDER);
        shards.forEach(shard -> shard.parent().ifPresent(parent -> successors.put(parent, shard)));
        for (StreamShard shard : shards) {
            StreamShard next = successors.get(shard.name());
            // A shard must not end above the start of its successor. So it ends with a plain number
            // if the successor starts with one.
            boolean endsPlain =
                    next != null && next.name().openedAtMillis() < found.namedSinceMillis();
            Shard described =
                    described(
                            shard,
                            endsPlain
                                    ? SequenceNumbers.plainOf(shard.name().groupId())
                                    : found.numbersOf(shard));
            boolean isWanted =
                    request.childrenOf().isEmpty()
                            || request.childrenOf().equals(described.parentShardId());
            if (isWanted && described.shardId().compareTo(after) > 0) {
                wanted.add(described);
            }
        }
        return wanted;
    }

    private static Shard described(StreamShard shard, SequenceNumbers numbers) {
        return new Shard(
                StreamShardIds.of(shard.name()),
                shard.parent().map(StreamShardIds::of),
                numbers.of(shard.firstLsn()),
                shard.isOpen()
                        ? Optional.empty()
                        : Optional.of(numbers.highestOf(shard.lastLsn())));
    }

    /**
     * Returns the status, which is ENABLING or DISABLING until all partitions have applied the
     * change.
     */
    private static Status status(StreamDescriptor stream) {
        if (stream.stream().enabled()) {
            return stream.bounds().isEmpty() ? Status.ENABLING : Status.ENABLED;
        }
        return stream.bounds().stream().anyMatch(StreamShardSequence::isOpen)
                ? Status.DISABLING
                : Status.DISABLED;
    }
}
