package dev.stator.router.routing;

import dev.stator.model.capacity.ReadKind;
import dev.stator.model.capacity.WriteKind;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.replication.GroupId;
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import dev.stator.router.transactions.TransactionPort.Reply;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteOutcome.Vote;
import dev.stator.router.transactions.WriteTransaction;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Admits and meters one transaction. It is admitted as a whole, before the ledger is written. Each
 * action then pays for its last answer, so the client does not pay for the coordinator's retries.
 */
final class TransactionCapacity {
    private record ItemId(TableId table, PlacementKey key) {}

    private static final class MeteredAction {
        private final TableDescriptor table;
        private final PlacementKey key;
        private final ConsumedUnits minimum;

        /** Empty for a read and for a condition check. */
        private final Optional<Change> change;

        private ConsumedUnits consumedUnits = ConsumedUnits.FREE;
        private @Nullable PartitionResponse lastAnswer;
        private @Nullable ApiError throttled;

        MeteredAction(
                TableDescriptor table,
                PlacementKey key,
                ConsumedUnits minimum,
                Optional<Change> change) {
            this.change = change;
            this.table = table;
            this.key = key;
            this.minimum = minimum;
        }
    }

    private final RouterCore core;
    private final RequestCapacity capacity;
    private final CapacityReservation reservation;

    /** In the order of the request. */
    private final Map<ItemId, MeteredAction> actions = new LinkedHashMap<>();

    private TransactionCapacity(RouterCore core, RequestCapacity capacity) {
        this.core = core;
        this.capacity = capacity;
        this.reservation = capacity.newReservation();
    }

    static TransactionCapacity of(
            RouterCore core, RequestCapacity capacity, WriteTransaction transaction) {
        TransactionCapacity created = new TransactionCapacity(core, capacity);
        for (WriteTransaction.Write write : transaction.writes()) {
            ConsumedUnits minimum = ConsumedUnits.minimumOfPrepare(write.change());
            created.add(new MeteredAction(write.table(), write.key(), minimum, write.change()));
        }
        return created;
    }

    static TransactionCapacity of(
            RouterCore core, RequestCapacity capacity, ReadTransaction transaction) {
        TransactionCapacity created = new TransactionCapacity(core, capacity);
        ConsumedUnits minimum = ConsumedUnits.ofRead(0, ReadKind.TRANSACTIONAL);
        for (ReadTransaction.Read read : transaction.reads()) {
            created.add(new MeteredAction(read.table(), read.key(), minimum, Optional.empty()));
        }
        return created;
    }

    private void add(MeteredAction action) {
        actions.put(new ItemId(action.table.id(), action.key), action);
        if (!capacity.isExempt()) {
            reservation.add(
                    action.table, action.table.id(), action.minimum, action.change.isPresent());
        }
    }

    /**
     * @param refused gets the error of each action whose table lacks tokens, in their order
     */
    void admit(Runnable admitted, Consumer<List<Optional<ApiError>>> refused) {
        if (meetsCap()) {
            refused.accept(errors());
            return;
        }
        reservation.admit(
                admitted,
                share -> {
                    for (MeteredAction action : actions.values()) {
                        if (action.table.id().equals(share.table().id())) {
                            ApiError error =
                                    throttled(action, share.owner(), share.limit().cause());
                            action.throttled = share.isEnforced() ? error : null;
                        }
                    }
                    if (share.isEnforced()) {
                        refused.accept(errors());
                    }
                });
    }

    /** Throttles the actions whose partitions are in debt, and returns whether there are any. */
    private boolean meetsCap() {
        if (core.throttling().mode() != ThrottlingMode.PROVISIONED) {
            return false;
        }
        boolean meets = false;
        for (MeteredAction action : actions.values()) {
            Optional<GroupId> group =
                    core.metadataCache().cachedGroup(action.table.id(), action.key);
            if (group.isPresent()
                    && core.capped()
                            .isInDebt(group.get(), action.minimum.access(), core.nowNanos())) {
                action.throttled = throttled(action, action.table.id(), Limit.KEY_RANGE);
                meets = true;
            }
        }
        return meets;
    }

    /** Counts an action as one that its partition would have throttled. */
    void overCap(TableId table, PlacementKey key) {
        MeteredAction action = actions.get(new ItemId(table, key));
        if (action != null) {
            core.meter().throttled(action.table, table, key, action.minimum, Limit.KEY_RANGE);
        }
    }

    private ApiError throttled(MeteredAction action, TableId limited, Limit limit) {
        return capacity.throttled(action.table, limited, action.key, action.minimum, limit);
    }

    private List<Optional<ApiError>> errors() {
        return actions.values().stream()
                .map(action -> Optional.ofNullable(action.throttled))
                .toList();
    }

    /** Returns the outcome of a write that was not admitted. */
    static WriteOutcome canceled(List<Optional<ApiError>> errors) {
        return new WriteOutcome.Canceled(
                errors.stream()
                        .map(error -> error.<Vote>map(Vote.Refused::new))
                        .map(refused -> refused.orElseGet(Vote.Accepted::new))
                        .toList());
    }

    void withholdBurst() {
        reservation.onOverload();
    }

    /** Records the reply for an action. */
    void onReply(TableId table, PlacementKey key, Reply reply) {
        MeteredAction action = actions.get(new ItemId(table, key));
        if (reply instanceof Reply.Failed failed && failed.error().equals(Overload.NODE.error())) {
            reservation.onOverload();
        }
        if (action == null || !(reply instanceof Reply.Served(var response))) {
            return;
        }
        action.lastAnswer = response;
        action.consumedUnits =
                response instanceof PartitionResponse.GotVersion got
                        ? ConsumedUnits.ofRead(got.sizeBytes(), ReadKind.TRANSACTIONAL)
                        : ConsumedUnits.ofWrite(response, WriteKind.TRANSACTIONAL);
    }

    /** Settles the reservation, and returns the outcome for the operation. */
    WriteOutcome ended(WriteOutcome outcome) {
        if (outcome instanceof WriteOutcome.AlreadyCommitted(var sizes)
                && sizes.size() == actions.size()) {
            int item = 0;
            for (MeteredAction action : actions.values()) {
                WriteOutcome.ItemSizes of = sizes.get(item++);
                action.consumedUnits = ConsumedUnits.ofRetry(of.beforeBytes(), of.afterBytes());
            }
        }
        if (outcome instanceof WriteOutcome.Canceled(var votes)) {
            countReasons(votes);
        }
        settle();
        return outcome;
    }

    /** Settles the reservation, and returns the outcome for the operation. */
    ReadOutcome ended(ReadOutcome outcome) {
        if (outcome instanceof ReadOutcome.Canceled(var conflicts)) {
            countReasons(
                    conflicts.stream()
                            .<Vote>map(met -> met ? new Vote.Conflict() : new Vote.Accepted())
                            .toList());
        }
        settle();
        return outcome;
    }

    private void countReasons(List<Vote> votes) {
        Iterator<Vote> next = votes.iterator();
        for (MeteredAction action : actions.values()) {
            Vote vote = next.next();
            if (vote instanceof Vote.ConditionFailed) {
                core.meter().failedCondition(action.table);
            } else if (vote instanceof Vote.Conflict) {
                core.meter().conflict(action.table);
            }
        }
    }

    private void settle() {
        boolean isFree = true;
        for (MeteredAction action : actions.values()) {
            if (!action.consumedUnits.isFree()) {
                isFree = false;
                capacity.consumed(
                        action.table, action.table.id(), action.key, action.consumedUnits);
                reservation.charge(action.table, action.table.id(), action.consumedUnits);
            }
            if (action.change.isPresent()
                    && action.lastAnswer instanceof PartitionResponse.Written written) {
                core.meter().wroteIndexes(action.table, action.change.get(), written);
            }
        }
        if (isFree) {
            reservation.refund();
        } else {
            reservation.settle();
        }
    }
}
