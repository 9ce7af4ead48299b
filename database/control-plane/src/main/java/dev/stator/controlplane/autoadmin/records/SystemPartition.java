package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.scheduling.TaskQueue;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Calls this node's replica of the system group. Only the leader serves calls, so a deposed
 * auto-admin can neither read nor write. Each call names its term, and a replica that leads in
 * another term refuses it.
 */
public final class SystemPartition {
    /** A call that is not answered within this time counts as lost, with an unknown outcome. */
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The pause before a call that the system group did not serve is retried. */
    static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private record Call(long deadlineNanos, Consumer<PartitionResponse> then) {}

    private final Address self;
    private final TaskQueue taskQueue;
    private final LongSupplier callIds;
    private final Consumer<Envelope> send;

    /** The calls in flight, in the order of their deadlines. */
    private final Map<Long, Call> calls = new LinkedHashMap<>();

    private boolean inDoubt;

    public SystemPartition(
            Address self, TaskQueue taskQueue, LongSupplier callIds, Consumer<Envelope> send) {
        this.self = self;
        this.taskQueue = taskQueue;
        this.callIds = callIds;
        this.send = send;
    }

    /** The outcome of a call that is not answered in time is {@code Indeterminate}. */
    public void call(PartitionRequest<?> request, Consumer<PartitionResponse> then) {
        call(self.node(), request, then);
    }

    /** Sends the call to the given node, for requests that a node answers without a replica. */
    public void call(NodeId node, PartitionRequest<?> request, Consumer<PartitionResponse> then) {
        long callId = callIds.getAsLong();
        calls.put(callId, new Call(taskQueue.nowNanos() + TIMEOUT_NANOS, then));
        send.accept(
                new Envelope(
                        self,
                        Address.storage(node),
                        new PartitionCall(callId, GroupId.SYSTEM, request)));
    }

    /** Reads an item, and retries until the read is served. */
    void get(PlacementKey key, Consumer<Optional<Item>> then) {
        read(
                new PartitionRequest.Get(key, true, Optional.empty()),
                response -> {
                    if (!(response instanceof PartitionResponse.Got(Optional<Item> item, int _))) {
                        throw new IllegalStateException("to a get: " + response);
                    }
                    then.accept(item);
                });
    }

    /** Reads all items of a range page by page, and retries each page until it is served. */
    void scan(
            KeyRange range,
            PartitionRequest.PageBounds bounds,
            Consumer<Item> each,
            Runnable then) {
        PartitionRequest.Range page =
                new PartitionRequest.Range(
                        range,
                        true,
                        true,
                        Optional.empty(),
                        Optional.empty(),
                        bounds,
                        false,
                        SystemItems.KEY_NAMES);
        read(
                page,
                response -> {
                    if (!(response instanceof PartitionResponse.Page loaded)) {
                        throw new IllegalStateException("to a range read: " + response);
                    }
                    Optional<Item> last = loaded.lastKey();
                    if (last.isPresent()) { // The next page is read while this one is decoded.

                        PlacementKey key = SystemItems.keyOf(last.get());
                        scan(new KeyRange(key.next(), range.to()), bounds, each, then);
                    }
                    loaded.items().forEach(each);
                    if (last.isEmpty()) {
                        then.run();
                    }
                });
    }

    private void read(PartitionRequest<?> request, Consumer<PartitionResponse.Served> then) {
        call(
                request,
                response -> {
                    if (response instanceof PartitionResponse.Served served) {
                        then.accept(served);
                    } else {
                        taskQueue.after(RETRY_NANOS, () -> read(request, then));
                    }
                });
    }

    /** Returns whether this auto-admin seems to have lost the leadership. */
    boolean isInDoubt() {
        return inDoubt;
    }

    void setInDoubt(boolean isInDoubt) {
        inDoubt = isInDoubt;
    }

    public void answered(long callId, PartitionResponse response) {
        Call call = calls.remove(callId);
        if (call != null) {
            call.then.accept(response);
        }
    }

    public void expire() {
        while (!calls.isEmpty()) {
            Map.Entry<Long, Call> oldest = calls.entrySet().iterator().next();
            if (oldest.getValue().deadlineNanos - taskQueue.nowNanos() > 0) {
                return;
            }
            answered(oldest.getKey(), new PartitionResponse.Indeterminate());
        }
    }
}
