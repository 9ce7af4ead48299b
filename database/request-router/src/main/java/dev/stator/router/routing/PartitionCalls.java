package dev.stator.router.routing;

import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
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
import dev.stator.router.routing.RequestRun.Answer;
import dev.stator.router.transactions.Transactions;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends the authorized calls of one request to partitions: for an item, a range or a stream shard.
 * A call for an item or a range waits for its capacity first, and is charged when it ends. What a
 * call has read takes memory of the request before the operation gets it.
 */
final class PartitionCalls {
    private final RouterCore core;
    private final RequestRun run;
    private final RequestTolls tolls;
    private final Transactions transactions;

    /** Not null while an operation makes the calls of a batch. */
    private @Nullable WriteBatches batches;

    PartitionCalls(RouterCore core, RequestRun run, RequestTolls tolls, Transactions transactions) {
        this.core = core;
        this.run = run;
        this.tolls = tolls;
        this.transactions = transactions;
    }

    <R extends PartitionResponse.Served> void call(
            TableDescriptor table,
            PlacementKey key,
            PartitionRequest<R> asked,
            Answer<Outcome<R>> answer) {
        PartitionRequest<R> request = tolls.chargeable(table, asked);
        RequestTolls.Call toll = tolls.new Call(table, table.id(), key, request);
        RoutedCall.Receiver<R> receiver = new ItemReceiver<>(table, key, request, toll, answer);
        RoutedCall<R> call =
                new RoutedCall<>(
                        core, table.id(), new PartitionSelector.At(key), request, receiver);
        if (answer.awaits(call)) {
            admit(call, toll, receiver);
        }
    }

    void callRange(
            TableDescriptor table,
            TableId read,
            PartitionRequest.Range request,
            PageUnits before,
            Answer<RangeOutcome> answer) {
        RequestTolls.Call toll = tolls.new Call(table, read, request, before);
        if (request.range().isEmpty()) {
            toll.readNothing(answer);
            return;
        }
        PartitionSelector spot =
                request.forward()
                        ? new PartitionSelector.At(request.range().from())
                        : new PartitionSelector.Below(Optional.ofNullable(request.range().to()));

        RangeReceiver receiver = new RangeReceiver(table, request, toll, answer);
        RoutedCall<ToRange> call = new RoutedCall<>(core, read, spot, request, receiver);
        if (answer.awaits(call)) {
            admit(call, toll, receiver);
        }
    }

    void readStreamShard(
            PartitionDescriptor partition,
            PartitionRequest.ReadChanges request,
            ShardReadRules rules,
            Answer<Outcome<PartitionResponse.ToReadChanges>> answer) {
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
        if (answer.awaits(read)) {
            read.start();
        }
    }

    /** Gathers the calls that start meanwhile, so that writes to one partition travel together. */
    void together(Runnable calls) {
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
            RoutedCall<?> call, RequestTolls.Call toll, RoutedCall.Receiver<?> receiver) {
        if (toll.isLimited()) {
            toll.admit(() -> start(call), error -> receiver.failed(error, true));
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

    private final class ItemReceiver<R extends PartitionResponse.Served>
            implements RoutedCall.Receiver<R> {
        private final TableDescriptor table;
        private final PlacementKey key;
        private final boolean write;
        private final RequestTolls.Call toll;
        private final Answer<Outcome<R>> answer;

        ItemReceiver(
                TableDescriptor table,
                PlacementKey key,
                PartitionRequest<R> request,
                RequestTolls.Call toll,
                Answer<Outcome<R>> answer) {
            this.toll = toll;
            this.table = table;
            this.key = key;
            this.write = request instanceof PartitionRequest.Write;
            this.answer = answer;
        }

        @Override
        public void served(R response, PartitionRoute route) {
            ApiError throttled = toll.served(response);
            if (throttled != null) {
                failed(throttled, true);
                return;
            }
            if (response instanceof PartitionResponse.WithItems got
                    && !run.reserve(got.sizeBytes())) {
                failed(Overload.MEMORY.error(), true);
                return;
            }
            if (write) {
                run.notePossibleWrite();
            }

            if (response instanceof PartitionResponse.Conflict conflict) {
                transactions.met(table.id(), key, conflict);
            }
            answer.accept(new Outcome.Served<>(response));
        }

        @Override
        public void failed(ApiError error, boolean nothingDone) {
            toll.failed(error, nothingDone);
            if (!nothingDone) {
                run.notePossibleWrite();
            }

            answer.accept(new Outcome.Failed<>(error, nothingDone));
        }

        @Override
        public void overCap() {
            toll.overCap();
        }

        @Override
        public void gone() {
            toll.failed(Failures.NO_SUCH_TABLE, true);
            run.gone(table, () -> failed(Failures.NO_SUCH_TABLE, true));
        }
    }

    private final class RangeReceiver implements RoutedCall.Receiver<ToRange> {
        private final TableDescriptor table;
        private final PartitionRequest.Range request;
        private final RequestTolls.Call toll;
        private final Answer<RangeOutcome> answer;

        RangeReceiver(
                TableDescriptor table,
                PartitionRequest.Range request,
                RequestTolls.Call toll,
                Answer<RangeOutcome> answer) {
            this.toll = toll;
            this.table = table;
            this.request = request;
            this.answer = answer;
        }

        @Override
        public void served(ToRange response, PartitionRoute route) {
            ApiError throttled = toll.served(response);
            if (throttled != null) {
                failed(throttled, true);
                return;
            }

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
            toll.failed(error, nothingDone);

            answer.accept(new RangeOutcome.Failed(error));
        }

        @Override
        public void overCap() {
            toll.overCap();
        }

        @Override
        public void gone() {
            toll.failed(Failures.NO_SUCH_TABLE, true);
            run.gone(table, () -> failed(Failures.NO_SUCH_TABLE, true));
        }
    }
}
