package dev.stator.router.routing;

import dev.stator.model.ItemSize;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse.BatchAnswered;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionSelector;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Batches one client's writes by partition, as far as the routes are cached. A write that its batch
 * does not complete is retried alone. A write that may return an item is always sent alone, since
 * the size of its answer is unknown.
 */
final class WriteBatches {
    /** The maximum total size of the writes in a batch of more than one. */
    static final int BYTES_MAX = 256 << 10;

    private final RouterCore core;
    private final WaitingClient client;
    private final SequencedMap<GroupId, Batch> batches = new LinkedHashMap<>();

    WriteBatches(RouterCore core, WaitingClient client) {
        this.core = core;
        this.client = client;
    }

    /** Takes a call that has not begun. It begins at once or with {@link #send}. */
    void add(RoutedCall<?> call) {
        if (!(call.request() instanceof PartitionRequest.Write write)
                || write.wantsItem()
                || core.featureLevel() < FeatureLevel.WRITE_BATCHES) {
            call.startForClient(client);
            return;
        }
        TableId table = call.table();
        Optional<GroupId> group = core.metadataCache().cachedGroup(table, write.key());
        if (group.isEmpty()) {
            call.startForClient(client);
            return;
        }
        int bytes = write.key().bytes().size() + sizeOf(write.change());
        Batch batch = batches.get(group.get());
        if (batch == null || batch.bytes + bytes > BYTES_MAX) {
            Optional.ofNullable(batch).ifPresent(Batch::send);
            batch = new Batch(table);
            batches.put(group.get(), batch);
        }
        batch.calls.add(call);
        batch.writes.add(write);
        batch.bytes += bytes;
    }

    private static int sizeOf(Change change) {
        return switch (change) {
            case Change.Put(var item) -> ItemSize.of(item);
            case Change.Load(var item) -> ItemSize.of(item);
            case Change.Replicated replicated -> replicated.write().sizeBytes();
            case Change.Delete _, Change.Purge _ -> 0;
            case Change.Update _ -> BYTES_MAX;
        };
    }

    void send() {
        batches.values().forEach(Batch::send);
        batches.clear();
    }

    private final class Batch implements RoutedCall.Receiver<BatchAnswered> {
        private final TableId table;
        private final List<RoutedCall<?>> calls = new ArrayList<>();
        private final List<PartitionRequest.Write> writes = new ArrayList<>();
        private int bytes;

        Batch(TableId table) {
            this.table = table;
        }

        void send() {
            if (calls.size() == 1) {
                calls.getFirst().startForClient(client);
                return;
            }
            PartitionSelector first = new PartitionSelector.At(writes.getFirst().key());
            var batch =
                    new RoutedCall<>(
                            core, table, first, new PartitionRequest.WriteBatch(writes), this);
            calls.forEach(call -> call.joinBatch(batch));
            batch.startForClient(client);
        }

        @Override
        public void served(BatchAnswered response, PartitionRoute route) {
            if (response.answers().size() != calls.size()) {
                failed(RouterErrors.INTERNAL, false);
                return;
            }
            for (int i = 0; i < calls.size(); i++) {
                calls.get(i).answeredInBatch(response.answers().get(i), route, client);
            }
        }

        @Override
        public void failed(ApiError error, boolean nothingDone) {
            calls.forEach(call -> call.fail(error, nothingDone));
        }

        @Override
        public void noSpareCapacity() {
            calls.forEach(call -> call.receiver().noSpareCapacity());
        }

        @Override
        public void tableDeleted() {
            calls.forEach(call -> call.found(Optional.empty()));
        }
    }
}
