package dev.stator.router.routing;

import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionSelector;
import dev.stator.router.transactions.TransactionPort;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a router's transactions. They belong to no request: a transaction continues after
 * its client's request has timed out. Each has a deadline of its own, unless it is made for the
 * client.
 */
final class RoutedTransactions implements TransactionPort {
    private final RouterCore core;
    private final long deadlineNanos;
    private final WallClock clock;

    /** The request that is told the times of the calls, if any. */
    private final @Nullable CallOwner owner;

    /** The last reading of the wall clock. */
    private static final class WallClock {
        private long millis;
        private long atNanos;
    }

    RoutedTransactions(RouterCore core, int deadlineMillis) {
        this(core, TimeUnit.MILLISECONDS.toNanos(deadlineMillis), new WallClock(), null);
    }

    private RoutedTransactions(
            RouterCore core, long deadlineNanos, WallClock clock, @Nullable CallOwner owner) {
        this.core = core;
        this.deadlineNanos = deadlineNanos;
        this.clock = clock;
        this.owner = owner;
    }

    /** Returns a view whose calls report their times to a request. */
    RoutedTransactions timedFor(CallOwner request) {
        return new RoutedTransactions(core, deadlineNanos, clock, request);
    }

    /** Records the current time of the wall clock. */
    void setWallClock(long nowMillis) {
        clock.millis = nowMillis;
        clock.atNanos = core.nowNanos();
    }

    @Override
    public long wallMillis() {
        return clock.millis + TimeUnit.NANOSECONDS.toMillis(core.nowNanos() - clock.atNanos);
    }

    @Override
    public long nowNanos() {
        return core.nowNanos();
    }

    @Override
    public void after(long nanos, Runnable task) {
        core.taskQueue().after(nanos, task);
    }

    @Override
    public void call(
            TableId table, PlacementKey key, PartitionRequest<?> request, Consumer<Reply> then) {
        start(table, new PartitionSelector.At(key), request, (reply, _) -> then.accept(reply));
    }

    WriteBatches batchesOf(WaitingClient client) {
        return new WriteBatches(core, client);
    }

    /** Takes the reply to a call for a client. */
    interface ClientReceiver extends Consumer<Reply> {
        /** See {@link RoutedCall.Receiver#overCap}. */
        default void overCap() {}

        /** See {@link RoutedCall.Receiver#noSpareCapacity}. */
        default void noSpareCapacity() {}
    }

    /** Makes a call that is of no use once the client's deadline has passed. */
    <R extends PartitionResponse.Served> void callForClient(
            TableId table,
            PlacementKey key,
            PartitionRequest<R> request,
            WaitingClient client,
            ClientReceiver then) {
        forClient(table, key, request, client, then).startForClient(client);
    }

    /** Returns such a call, which the caller starts. */
    <R extends PartitionResponse.Served> RoutedCall<R> forClient(
            TableId table,
            PlacementKey key,
            PartitionRequest<R> request,
            WaitingClient client,
            ClientReceiver then) {
        ReplyReceiver<R> receiver =
                new ReplyReceiver<>((reply, _) -> then.accept(reply)) {
                    @Override
                    public void overCap() {
                        then.overCap();
                    }

                    @Override
                    public void noSpareCapacity() {
                        then.noSpareCapacity();
                    }
                };
        RoutedCall<R> call =
                new RoutedCall<>(core, table, new PartitionSelector.At(key), request, receiver);
        receiver.expiry.call = call;
        core.taskQueue().after(client.deadlineNanos() - core.nowNanos(), receiver.expiry);
        return call;
    }

    @Override
    public void callRange(TableId table, PartitionRequest.Range request, RangeCallback then) {
        start(
                table,
                new PartitionSelector.At(request.range().from()),
                request,
                (reply, route) ->
                        then.accept(
                                reply,
                                route.flatMap(served -> Optional.ofNullable(served.range().to()))));
    }

    private <R extends PartitionResponse.Served> void start(
            TableId table,
            PartitionSelector selector,
            PartitionRequest<R> request,
            BiConsumer<Reply, Optional<PartitionRoute>> then) {
        ReplyReceiver<R> receiver = new ReplyReceiver<>(then);
        RoutedCall<R> call = new RoutedCall<>(core, table, selector, request, receiver);
        receiver.expiry.call = call;
        call.timeFor(owner);
        call.start();
        core.taskQueue().after(deadlineNanos, receiver.expiry);
    }

    /**
     * Expires a call at its deadline. The reference is cleared when the call ends, or the task
     * queue would retain its items until then.
     */
    private static final class Expiry implements Runnable {
        private @Nullable PendingCall call;

        @Override
        public void run() {
            if (call != null) {
                call.expire();
            }
        }
    }

    @Override
    public void findTable(
            String accountId, String tableName, Consumer<Optional<TableDescriptor>> then) {
        TableSearch search =
                new TableSearch(
                        core,
                        accountId,
                        tableName,
                        found -> core.taskQueue().next(() -> then.accept(found)),
                        () -> then.accept(Optional.empty()));
        search.start();
        core.taskQueue().after(deadlineNanos, search::expire);
    }

    @Override
    public void callAdmin(AdminRequest request, Consumer<AdminResponse> then) {
        ControlPlaneCall call =
                new ControlPlaneCall(
                        core,
                        request,
                        response -> core.taskQueue().next(() -> then.accept(response)));
        call.start();
        core.taskQueue().after(deadlineNanos, call::expire);
    }

    private class ReplyReceiver<R extends PartitionResponse.Served>
            implements RoutedCall.Receiver<R> {
        private final BiConsumer<Reply, Optional<PartitionRoute>> then;
        private final Expiry expiry = new Expiry();

        ReplyReceiver(BiConsumer<Reply, Optional<PartitionRoute>> then) {
            this.then = then;
        }

        @Override
        public void served(R response, PartitionRoute route) {
            deliver(new Reply.Served(response), Optional.of(route));
        }

        @Override
        public void failed(ApiError error, boolean nothingDone) {
            deliver(new Reply.Failed(error, nothingDone), Optional.empty());
        }

        @Override
        public void tableDeleted() {
            deliver(new Reply.Gone(), Optional.empty());
        }

        private void deliver(Reply reply, Optional<PartitionRoute> route) {
            expiry.call = null;
            core.taskQueue().next(() -> then.accept(reply, route));
        }
    }
}
