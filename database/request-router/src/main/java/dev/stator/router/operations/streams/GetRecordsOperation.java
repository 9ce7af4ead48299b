package dev.stator.router.operations.streams;

import dev.stator.api.rules.Refusal;
import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.StreamRecord;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.items.ItemChange;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionResponse.ChangesRead;
import dev.stator.protocol.items.PartitionResponse.StreamShardEnded;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.protocol.streams.StreamDescriptor;
import dev.stator.protocol.streams.StreamShardChoice;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.ShardReadRules;
import dev.stator.router.operations.context.ShardReadRules.MissingTail;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Reads records of a shard (API reference, GetRecords).
 *
 * <p>Readers poll constantly, so a table's current stream is served from the routing metadata
 * alone. The control plane is asked only if a shard has ended, the stream is disabled, or its table
 * is deleted.
 */
public final class GetRecordsOperation {

    private final GetRecordsRequest request;
    private final OperationContext context;
    private StreamShardIterator iterator;

    /** Whether the partition knows that the shard has ended. */
    private boolean hasEnded;

    private GetRecordsOperation(GetRecordsRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
        iterator = StreamShardIterator.decode(request.shardIterator());
        context.authorize(IamResource.of(iterator.stream()));
    }

    /** The partition to read, and the settings needed to build its records. */
    private record ShardSource(
            PartitionDescriptor partition,
            KeySchema key,
            StreamViewType viewType,
            long untilLsn,
            MissingTail missingTail) {}

    public static void start(GetRecordsRequest request, OperationContext context) {
        GetRecordsOperation operation = new GetRecordsOperation(request, context);
        if (request.limit() > GetRecordsRequest.MAX_LIMIT) {
            throw Refusal.invalid(
                    "Limit should be less than or equal to " + GetRecordsRequest.MAX_LIMIT);
        }
        operation.iterator.checkAge(context.arrivedAtMillis());
        context.findTable(operation.iterator.stream().tableName(), operation::found);
    }

    private void found(Optional<TableDescriptor> table) {
        TableSettings.Stream stream = table.map(found -> found.settings().stream()).orElse(null);
        if (stream == null
                || !stream.enabled()
                || !stream.label().equals(iterator.stream().label())) {
            askControlPlane();
            return;
        }
        KeySchema key = table.orElseThrow().key();
        long untilLsn = iterator.position().untilLsn();
        context.findPartition(
                table.orElseThrow(),
                new GroupId(iterator.position().groupId()),
                found ->
                        found.ifPresentOrElse(
                                partition ->
                                        read(
                                                new ShardSource(
                                                        partition,
                                                        key,
                                                        stream.viewType(),
                                                        untilLsn,
                                                        MissingTail.PENDING)),
                                this::askControlPlane));
    }

    private void askControlPlane() {
        StreamLookup.find(
                context,
                iterator.stream(),
                new StreamShardChoice.OfGroup(iterator.position().groupId()),
                StreamLookup.NO_SUCH_STREAM,
                this::readStream);
    }

    private void readStream(StreamLookup.FoundStream found) {
        StreamDescriptor stream = found.stream();
        StreamDescriptor.Part part =
                stream.find(iterator.position().groupId())
                        .orElseThrow(() ->
                                new ApiException(
                                        new ApiError.ResourceNotFound(
                                                StreamLookup.NO_SUCH_STREAM)));
        long until =
                Math.min(
                        iterator.position().untilLsn(),
                        part.shards().endAfter(iterator.position().afterLsn()));
        if (hasEnded && until == StreamBounds.OPEN) {
            // Report the shard's end only once the control plane lists its successor, which the
            // reader needs next.
            answer(List.of(), List.of(), iterator.position().afterLsn(), 0);
            return;
        }
        if (until != part.shards().untilLsn()) {
            iterator = iterator.endingAt(until);
        }
        read(
                new ShardSource(
                        part.partition(),
                        stream.table().key(),
                        stream.stream().viewType(),
                        until,
                        found.missingTail()));
    }

    private void read(ShardSource source) {
        StreamShardIterator.Position position = iterator.position();
        if (position.afterLsn() >= source.untilLsn()) {
            context.answer(new GetRecordsResponse(List.of(), Optional.empty()));
            return;
        }
        context.readStreamShard(
                source.partition(),
                new ReadChanges(
                        position.afterLsn(),
                        source.untilLsn(),
                        new PageBounds(entriesMax(), bytesMax()),
                        false,
                        request.waitMillis(),
                        request.isStrict(),
                        request.ofWrites()),
                new ShardReadRules(
                        iterator.awaitsUnresponsive() && !request.ofWrites(), source.missingTail()),
                outcome -> {
                    switch (outcome) {
                        case Outcome.Served(ChangesRead page) -> answer(page, source);
                        case Outcome.Served(StreamShardEnded _) -> {
                            hasEnded = true;
                            askControlPlane();
                        }
                        case Outcome.Failed(ApiError error, boolean _) -> context.fail(error);
                    }
                });
    }

    /**
     * Returns at least 1. A limit of zero would find nothing at a node that does not get the read
     * as strict.
     */
    private int bytesMax() {
        return request.isStrict() ? Math.max(1, request.bytesMax()) : GetRecordsRequest.MAX_BYTES;
    }

    /**
     * Returns how many entries to read. Records before the iterator's timestamp are skipped, and do
     * not count towards the request's limit.
     */
    private int entriesMax() {
        return iterator.sinceMillis() > 0 ? GetRecordsRequest.MAX_LIMIT : request.limit();
    }

    private void answer(ChangesRead page, ShardSource source) {
        long afterLsn = iterator.position().afterLsn();
        if (page.missingToLsn() > afterLsn && iterator.isExact()) {
            throw StreamShardIterator.trimmed();
        }
        Invariants.check(
                page.changes().isEmpty()
                        || (page.changes().getFirst().lsn() > afterLsn
                                && page.changes().getLast().lsn() <= page.readToLsn()),
                "an iterator moves only past the records of its page",
                afterLsn,
                page.readToLsn());
        if (page.isEmpty() && Math.max(page.readToLsn(), page.missingToLsn()) <= afterLsn) {
            iterator = iterator.caughtUp();
        }
        StreamRecords shard =
                new StreamRecords(
                        context.region(),
                        iterator.position().groupId(),
                        source.key(),
                        source.viewType());
        long readTo = Math.max(page.readToLsn(), page.missingToLsn());
        List<StreamRecord> records = new ArrayList<>();
        List<ItemChange> writes = new ArrayList<>();
        long bytes = 0;
        for (ItemChange change : page.changes()) {
            if (request.ofWrites()) {
                if (bytes >= RemoteCall.ApplyWrites.BYTES_MAX) {
                    readTo = change.lsn() - 1;
                    break;
                }
                bytes += change.write().orElseThrow().sizeBytes();
                writes.add(change);
                continue;
            }
            if (records.isEmpty() && isTooOld(change)) {
                continue;
            }
            iterator = iterator.fromRecordAt(change.timestampMicros());
            StreamRecord record = shard.of(change, iterator.numbers());
            bytes += record.change().sizeBytes();
            boolean isFull =
                    bytes > GetRecordsRequest.MAX_BYTES || records.size() == request.limit();
            if (isFull && !records.isEmpty()) {
                readTo = change.lsn() - 1;
                break;
            }
            records.add(record);
        }
        if (readTo >= source.untilLsn()) {
            context.answer(new GetRecordsResponse(records, Optional.empty(), 0, writes));
        } else {
            answer(records, writes, readTo, page.withheldBytes());
        }
    }

    /** Answers with a next iterator, since the shard may have more records. */
    private void answer(
            List<StreamRecord> records,
            List<ItemChange> writes,
            long readToLsn,
            int withheldBytes) {
        StreamShardIterator next =
                iterator.next(readToLsn, !records.isEmpty(), context.arrivedAtMillis());
        context.answer(
                new GetRecordsResponse(records, Optional.of(next.encode()), withheldBytes, writes));
    }

    private boolean isTooOld(ItemChange change) {
        return TimeUnit.MICROSECONDS.toMillis(change.timestampMicros()) < iterator.sinceMillis();
    }
}
