package dev.stator.router.routing;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.capacity.PageUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.ToRange;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionSelector;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.OperationContext.RangeOutcome;
import dev.stator.router.operations.context.ShardReadRules;
import dev.stator.router.routing.RequestRun.Completion;
import dev.stator.router.transactions.Transactions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the authorized calls of one request to partitions: for an item, a range or a stream shard.
 * A call for an item or a range waits for its capacity first, and is charged when it ends. Memory
 * is reserved for its result before the operation gets that.
 */
final class PartitionCalls {
    private static final Set<Operation> ON_ONE_KEY =
            Set.of(
                    Operation.GET_ITEM,
                    Operation.PUT_ITEM,
                    Operation.UPDATE_ITEM,
                    Operation.DELETE_ITEM,
                    Operation.QUERY);

    private final RouterCore core;
    private final RequestRun run;
    private final RequestCapacity capacity;
    private final Transactions transactions;

    /** Not null while an operation makes the calls of a batch. */
    private @Nullable WriteBatches batches;

    PartitionCalls(
            RouterCore core, RequestRun run, RequestCapacity capacity, Transactions transactions) {
        this.core = core;
        this.run = run;
        this.capacity = capacity;
        this.transactions = transactions;
    }

    <R extends PartitionResponse.Served> void call(
            TableDescriptor table,
            PlacementKey key,
            PartitionRequest<R> requested,
            Completion<Outcome<R>> answer) {
        PartitionRequest<R> request = capacity.chargeable(table, requested);
        RequestCapacity.CallCapacity callCapacity =
                capacity.new CallCapacity(table, table.id(), key, request);
        RoutedCall.Receiver<R> receiver =
                new ItemReceiver<>(table, key, request, callCapacity, answer);
        RoutedCall<R> call =
                new RoutedCall<>(
                        core, table.id(), new PartitionSelector.At(key), request, receiver);
        if (answer.register(call)) {
            admit(call, callCapacity, receiver);
        }
    }

    void callRange(
            TableDescriptor table,
            TableId read,
            PartitionRequest.Range request,
            PageUnits before,
            Completion<RangeOutcome> answer) {
        RequestCapacity.CallCapacity callCapacity =
                capacity.new CallCapacity(table, read, request, before);
        if (request.range().isEmpty()) {
            callCapacity.readNothing(answer);
            return;
        }
        PartitionSelector selector =
                request.forward()
                        ? new PartitionSelector.At(request.range().from())
                        : new PartitionSelector.Below(Optional.ofNullable(request.range().to()));

        RangeReceiver receiver = new RangeReceiver(table, read, request, callCapacity, answer);
        RoutedCall<ToRange> call = new RoutedCall<>(core, read, selector, request, receiver);
        if (answer.register(call)) {
            admit(call, callCapacity, receiver);
        }
    }

    void readStreamShard(
            PartitionDescriptor partition,
            PartitionRequest.ReadChanges request,
            ShardReadRules rules,
            Completion<Outcome<PartitionResponse.ToReadChanges>> answer) {
        StreamShardRead.Receiver receiver =
                new StreamShardRead.Receiver() {
                    @Override
                    public void answered(
                            PartitionResponse.ToReadChanges answered, long waitedNanos) {
                        run.noteParked(waitedNanos);
                        if (answered instanceof PartitionResponse.ChangesRead page
                                && !run.reserve(page.sizeBytes())) {
                            failed(Overload.MEMORY.error());
                            return;
                        }

                        answer.accept(new Outcome.Served<>(answered));
                    }

                    @Override
                    public void failed(ApiError error) {
                        answer.accept(new Outcome.Failed<>(error, true));
                    }
                };
        StreamShardRead read =
                new StreamShardRead(
                        core, run.arrival().client(), partition, request, rules, receiver);
        if (answer.register(read)) {
            read.start();
        }
    }

    /** Gathers the calls that start meanwhile, so that writes to one partition travel together. */
    void batchCalls(Runnable calls) {
        WriteBatches gathered = new WriteBatches(core, run.arrival().client());
        batches = gathered;
        try {
            calls.run();
        } finally {
            batches = null;
        }
        gathered.send();
    }

    /** Starts the call once it has its tokens. */
    private void admit(
            RoutedCall<?> call,
            RequestCapacity.CallCapacity callCapacity,
            RoutedCall.Receiver<?> receiver) {
        if (callCapacity.isLimited()) {
            callCapacity.admit(() -> start(call), error -> receiver.failed(error, true));
        } else {
            start(call);
        }
    }

    private void start(RoutedCall<?> call) {
        if (batches == null) {
            call.startForClient(run.arrival().client());
        } else {
            batches.add(call);
        }
    }

    /**
     * Tells the requester of the route as it is now, since the call may have found a new leader.
     */
    private void reportRoute(
            TableDescriptor table, TableId read, PlacementKey key, PartitionRequest<?> request) {
        Consumer<UsedRoute> listener = run.arrival().requester().routeListener();
        if (listener == null || !ON_ONE_KEY.contains(run.operation())) {
            return;
        }
        List<KeyAttribute> partitionKey =
                table.schema().globalSecondaryIndexes().stream()
                        .filter(index -> index.placement().id().equals(read))
                        .findFirst()
                        .map(index -> index.keySchema().partitionKey())
                        .orElse(List.of(table.key().partitionKey()));
        if (partitionKey.size() == 1) {
            String name = partitionKey.getFirst().name();
            core.metadataCache()
                    .cachedRoute(read, key)
                    .ifPresent(route ->
                            listener.accept(new UsedRoute(name, route, request.needsLeader())));
        }
    }

    private final class ItemReceiver<R extends PartitionResponse.Served>
            implements RoutedCall.Receiver<R> {
        private final TableDescriptor table;
        private final PlacementKey key;
        private final PartitionRequest<R> request;
        private final RequestCapacity.CallCapacity callCapacity;
        private final Completion<Outcome<R>> answer;

        ItemReceiver(
                TableDescriptor table,
                PlacementKey key,
                PartitionRequest<R> request,
                RequestCapacity.CallCapacity callCapacity,
                Completion<Outcome<R>> answer) {
            this.callCapacity = callCapacity;
            this.table = table;
            this.key = key;
            this.request = request;
            this.answer = answer;
        }

        @Override
        public void served(R response, PartitionRoute route) {
            ApiError throttled = callCapacity.served(response);
            if (throttled != null) {
                failed(throttled, true);
                return;
            }
            if (response instanceof PartitionResponse.WithItems got
                    && !run.reserve(got.sizeBytes())) {
                failed(Overload.MEMORY.error(), true);
                return;
            }
            reportRoute(table, table.id(), key, request);
            if (request instanceof PartitionRequest.Write) {
                run.notePossibleWrite();
            }

            if (response instanceof PartitionResponse.Conflict conflict) {
                transactions.onConflict(table.id(), key, conflict);
            }
            answer.accept(new Outcome.Served<>(response));
        }

        @Override
        public void failed(ApiError error, boolean nothingDone) {
            callCapacity.failed(error, nothingDone);
            if (!nothingDone) {
                run.notePossibleWrite();
            }

            answer.accept(new Outcome.Failed<>(error, nothingDone));
        }

        @Override
        public void overCap() {
            callCapacity.overCap();
        }

        @Override
        public void noSpareCapacity() {
            callCapacity.withholdBurst();
        }

        @Override
        public void tableDeleted() {
            callCapacity.failed(RouterErrors.NO_SUCH_TABLE, true);
            run.onTableDeleted(table, () -> failed(RouterErrors.NO_SUCH_TABLE, true));
        }
    }

    private final class RangeReceiver implements RoutedCall.Receiver<ToRange> {
        private final TableDescriptor table;
        private final TableId read;
        private final PartitionRequest.Range request;
        private final RequestCapacity.CallCapacity callCapacity;
        private final Completion<RangeOutcome> answer;

        RangeReceiver(
                TableDescriptor table,
                TableId read,
                PartitionRequest.Range request,
                RequestCapacity.CallCapacity callCapacity,
                Completion<RangeOutcome> answer) {
            this.callCapacity = callCapacity;
            this.table = table;
            this.read = read;
            this.request = request;
            this.answer = answer;
        }

        @Override
        public void served(ToRange response, PartitionRoute route) {
            ApiError throttled = callCapacity.served(response);
            if (throttled != null) {
                failed(throttled, true);
                return;
            }

            reportRoute(table, read, request.range().from(), request);
            answer.accept(
                    switch (response) {
                        case PartitionResponse.Page page ->
                                page.items().isEmpty()
                                                || page.ranking().isPresent()
                                                || run.reserve(page.evaluatedBytes())
                                        ? new RangeOutcome.Served(
                                                page, request.continueAt(route.range()))
                                        : new RangeOutcome.Failed(Overload.MEMORY.error());
                        case PartitionResponse.Refused(ApiError error, int _) ->
                                new RangeOutcome.Failed(error);
                    });
        }

        @Override
        public void failed(ApiError error, boolean nothingDone) {
            callCapacity.failed(error, nothingDone);

            answer.accept(new RangeOutcome.Failed(error));
        }

        @Override
        public void overCap() {
            callCapacity.overCap();
        }

        @Override
        public void noSpareCapacity() {
            callCapacity.withholdBurst();
        }

        @Override
        public void tableDeleted() {
            callCapacity.failed(RouterErrors.NO_SUCH_TABLE, true);
            run.onTableDeleted(table, () -> failed(RouterErrors.NO_SUCH_TABLE, true));
        }
    }
}
