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
import dev.stator.router.transactions.WriteOutcome.Answer;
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
final class TransactionToll {
    private record Spot(TableId table, PlacementKey key) {}

    private static final class Action {
        private final TableDescriptor table;
        private final PlacementKey key;
        private final ConsumedUnits least;

        /** Empty for a read and for a condition check. */
        private final Optional<Change> change;

        private ConsumedUnits charge = ConsumedUnits.FREE;
        private @Nullable PartitionResponse lastAnswer;
        private @Nullable ApiError throttled;

        Action(
                TableDescriptor table,
                PlacementKey key,
                ConsumedUnits least,
                Optional<Change> change) {
            this.change = change;
            this.table = table;
            this.key = key;
            this.least = least;
        }
    }

    private final RouterCore core;
    private final RequestTolls tolls;
    private final Toll toll;

    /** In the order of the request. */
    private final Map<Spot, Action> actions = new LinkedHashMap<>();

    private TransactionToll(RouterCore core, RequestTolls tolls) {
        this.core = core;
        this.tolls = tolls;
        this.toll = tolls.newToll();
    }

    static TransactionToll of(RouterCore core, RequestTolls tolls, WriteTransaction transaction) {
        TransactionToll toll = new TransactionToll(core, tolls);
        for (WriteTransaction.Write write : transaction.writes()) {
            ConsumedUnits least = ConsumedUnits.leastOfPrepare(write.change());
            toll.add(new Action(write.table(), write.key(), least, write.change()));
        }
        return toll;
    }

    static TransactionToll of(RouterCore core, RequestTolls tolls, ReadTransaction transaction) {
        TransactionToll toll = new TransactionToll(core, tolls);
        ConsumedUnits least = ConsumedUnits.ofRead(0, ReadKind.TRANSACTIONAL);
        for (ReadTransaction.Read read : transaction.reads()) {
            toll.add(new Action(read.table(), read.key(), least, Optional.empty()));
        }
        return toll;
    }

    private void add(Action action) {
        actions.put(new Spot(action.table.id(), action.key), action);
        if (!tolls.isExempt()) {
            toll.add(action.table, action.table.id(), action.least, action.change.isPresent());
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
        toll.admit(
                admitted,
                part -> {
                    for (Action action : actions.values()) {
                        if (action.table.id().equals(part.table().id())) {
                            ApiError error = throttled(action, part.owner(), part.limit().cause());
                            action.throttled = part.isEnforced() ? error : null;
                        }
                    }
                    if (part.isEnforced()) {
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
        for (Action action : actions.values()) {
            Optional<GroupId> group = core.directory().cachedGroup(action.table.id(), action.key);
            if (group.isPresent()
                    && core.capped()
                            .isInDebt(group.get(), action.least.access(), core.nowNanos())) {
                action.throttled = throttled(action, action.table.id(), Limit.KEY_RANGE);
                meets = true;
            }
        }
        return meets;
    }

    /** Counts an action as one that its partition would have throttled. */
    void overCap(TableId table, PlacementKey key) {
        Action action = actions.get(new Spot(table, key));
        if (action != null) {
            core.meter().throttled(action.table, table, key, action.least, Limit.KEY_RANGE);
        }
    }

    private ApiError throttled(Action action, TableId limited, Limit limit) {
        return tolls.throttled(action.table, limited, action.key, action.least, limit);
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
                        .map(error -> error.<Answer>map(Answer.Refused::new))
                        .map(refused -> refused.orElseGet(Answer.Fine::new))
                        .toList());
    }

    /** Notes the reply for an action. */
    void note(TableId table, PlacementKey key, Reply reply) {
        Action action = actions.get(new Spot(table, key));
        if (reply instanceof Reply.Failed failed && failed.error().equals(Overload.NODE.error())) {
            toll.crowded();
        }
        if (action == null || !(reply instanceof Reply.Served(var response))) {
            return;
        }
        action.lastAnswer = response;
        action.charge =
                response instanceof PartitionResponse.GotVersion got
                        ? ConsumedUnits.ofRead(got.sizeBytes(), ReadKind.TRANSACTIONAL)
                        : ConsumedUnits.ofWrite(response, WriteKind.TRANSACTIONAL);
    }

    /** Settles the toll, and returns the outcome for the operation. */
    WriteOutcome ended(WriteOutcome outcome) {
        if (outcome instanceof WriteOutcome.Repeated(var sizes) && sizes.size() == actions.size()) {
            int item = 0;
            for (Action action : actions.values()) {
                WriteOutcome.Sizes of = sizes.get(item++);
                action.charge = ConsumedUnits.ofRetry(of.beforeBytes(), of.afterBytes());
            }
        }
        if (outcome instanceof WriteOutcome.Canceled(var answers)) {
            countReasons(answers);
        }
        settle();
        return outcome;
    }

    /** Settles the toll, and returns the outcome for the operation. */
    ReadOutcome ended(ReadOutcome outcome) {
        if (outcome instanceof ReadOutcome.Canceled(var conflicts)) {
            countReasons(
                    conflicts.stream()
                            .<Answer>map(met -> met ? new Answer.Conflict() : new Answer.Fine())
                            .toList());
        }
        settle();
        return outcome;
    }

    private void countReasons(List<Answer> answers) {
        Iterator<Answer> next = answers.iterator();
        for (Action action : actions.values()) {
            Answer answer = next.next();
            if (answer instanceof Answer.ConditionFailed) {
                core.meter().failedCondition(action.table);
            } else if (answer instanceof Answer.Conflict) {
                core.meter().conflict(action.table);
            }
        }
    }

    private void settle() {
        boolean isFree = true;
        for (Action action : actions.values()) {
            if (!action.charge.isFree()) {
                isFree = false;
                core.meter().consumed(action.table, action.table.id(), action.key, action.charge);
                toll.charge(action.table, action.table.id(), action.charge);
            }
            if (action.change.isPresent()
                    && action.lastAnswer instanceof PartitionResponse.Written written) {
                core.meter().wroteIndexes(action.table, action.change.get(), written);
            }
        }
        if (isFree) {
            toll.refund();
        } else {
            toll.settle();
        }
    }
}
