package dev.stator.simulator.workload;

import dev.stator.api.shapes.GetItemResponse;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.TransactGetItemsResponse;
import dev.stator.model.Item;
import dev.stator.model.error.CancellationReason;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.ItemOperation;
import dev.stator.model.history.ItemOutcome;
import dev.stator.model.history.ObservedItem;
import dev.stator.model.history.Transaction;
import dev.stator.model.history.Transaction.Completion;
import dev.stator.simulator.engine.RareEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A client of transactions. It moves amounts between {@link Accounts}, changes some on condition
 * that others are unchanged, and reads all of them atomically. It also reads and writes single
 * ones. It retries a transaction with an unknown outcome if that has a token.
 */
final class TransactionClient {
    private static final long THINK_NANOS_MAX = 60_000_000;
    private static final long RETRY_NANOS_MAX = 700_000_000;
    private static final int ATTEMPTS_MAX = 12;
    private static final int AMOUNT_MAX = 1_000;
    private static final int PARTS_MAX = 4;

    private final Workload workload;
    private final Accounts accounts;
    private final SplittableRandom random;
    private final Connection connection;
    private boolean busy;

    TransactionClient(Workload workload, Accounts accounts, int number) {
        this.workload = workload;
        this.accounts = accounts;
        this.random = workload.cluster().simulation().split();
        this.connection = new Connection(workload, random, number);
    }

    boolean isBusy() {
        return busy;
    }

    void start() {
        busy = false;
        workload.cluster().simulation().after(random.nextLong(THINK_NANOS_MAX), this::act);
    }

    private void act() {
        if (!workload.isRunning()) {
            return;
        }
        busy = true;
        int choice = random.nextInt(100);
        if (choice < 35) {
            transfer();
        } else if (choice < 50) {
            swap();
        } else if (choice < 70) {
            readAll();
        } else if (choice < 85) {
            writeOne();
        } else {
            readOne();
        }
    }

    private long now() {
        return workload.cluster().simulation().nowNanos();
    }

    // ---- Write transactions

    /** A request that was sent and may be sent again. */
    private final class WriteTransaction {
        private final String kind;
        private final List<ApiCalls.Write> writes;
        private final SequencedMap<ItemKey, Long> reads = new LinkedHashMap<>();
        private final List<ApiCalls.ItemCheck> checks = new ArrayList<>();
        private final Optional<String> token;
        private final long calledNanos = now();
        private int attempts;
        private boolean mayBeDone;

        WriteTransaction(String kind, List<ApiCalls.Write> writes) {
            this.kind = kind;
            this.writes = writes;
            long number = workload.newNumber();
            token = random.nextInt(3) == 0 ? Optional.empty() : Optional.of("token" + number);
        }

        void send() {
            attempts++;
            connection.send(kind, ApiCalls.transaction(writes, checks, token), this::answered);
        }

        private void answered(Connection.Result result) {
            switch (result) {
                case Connection.Result.Served _ -> {
                    if (mayBeDone) {
                        happened(RareEvent.TRANSACTION_REPEATED);
                    }
                    end(Completion.DONE, List.of());
                }
                case Connection.Result.Canceled(List<CancellationReason> reasons) ->
                        end(mayBeDone ? Completion.UNKNOWN : Completion.NOT_DONE, reasons);
                case Connection.Result.NothingDone(),
                        Connection.Result.ConditionFailed(),
                        Connection.Result.Refused _ ->
                        retryOrEnd();
                case Connection.Result.Unknown() -> {
                    mayBeDone = true;
                    retryOrEnd();
                }
            }
        }

        private void retryOrEnd() {
            if (!mayBeDone) {
                end(Completion.NOT_DONE, List.of());
            } else if (token.isPresent() && attempts < ATTEMPTS_MAX && workload.tokensHold()) {
                workload.cluster().simulation().after(random.nextLong(RETRY_NANOS_MAX), this::send);
            } else {
                end(Completion.UNKNOWN, List.of());
            }
        }

        /**
         * @param reasons those of a cancellation, else none
         */
        private void end(Completion completion, List<CancellationReason> reasons) {
            SequencedMap<ItemKey, Long> versions = new LinkedHashMap<>();
            for (int i = 0; i < writes.size(); i++) {
                ApiCalls.Write write = writes.get(i);
                versions.put(write.key(), write.id());
                CancellationReason reason = reasons.isEmpty() ? null : reasons.get(i);
                ItemOutcome outcome = outcome(completion, reason);
                if (outcome != null) {
                    record(write.key(), write.id(), write.call(), outcome, calledNanos);
                }
                if (completion == Completion.DONE) {
                    workload.written(write);
                    sawOwn(write);
                }
            }
            if (completion == Completion.UNKNOWN) {
                accounts.outcomeUnknown();
            }
            transaction(kind, reads, versions, completion);
            start();
        }

        private static @Nullable ItemOutcome outcome(
                Completion completion, @Nullable CancellationReason reason) {
            return switch (completion) {
                case DONE -> new ItemOutcome.Written(Optional.empty(), Optional.empty());
                case UNKNOWN -> new ItemOutcome.Unknown();
                case NOT_DONE ->
                        reason != null
                                        && reason.code()
                                                == CancellationReason.Code.CONDITIONAL_CHECK_FAILED
                                ? new ItemOutcome.ConditionFailed()
                                : null;
            };
        }
    }

    private void happened(RareEvent event) {
        workload.cluster().simulation().happened(event);
    }

    private void transaction(
            String kind,
            SequencedMap<ItemKey, Long> reads,
            SequencedMap<ItemKey, Long> writes,
            Completion completion) {
        workload.checkers()
                .serializability()
                .ended(new Transaction(kind, reads, writes, completion));
    }

    private void sawOwn(ApiCalls.Write write) {
        write.call().token().ifPresent(token -> accounts.saw(write.key(), token, write.id()));
    }

    private ApiCalls.Write writeOf(ItemKey key, OptionalLong added, Guard guard) {
        OptionalLong token = OptionalLong.of(workload.newToken());
        return workload.newWrite(key, new ItemCall.Update(token, added, guard));
    }

    /** Moves amounts between accounts, so that their sum stays zero. */
    private void transfer() {
        List<ItemKey> keys = accounts.some(2 + random.nextInt(PARTS_MAX - 1), random);
        List<ApiCalls.Write> writes = new ArrayList<>();
        long sum = 0;
        for (ItemKey key : keys) {
            boolean isLast = writes.size() == keys.size() - 1;
            long added = isLast ? -sum : 1L + random.nextInt(AMOUNT_MAX);
            sum += added;
            writes.add(writeOf(key, OptionalLong.of(added), Guard.NONE));
        }
        new WriteTransaction("transfer", writes).send();
    }

    /** Changes some items if they and others are as they were last seen. */
    private void swap() {
        List<ItemKey> keys = accounts.some(2 + random.nextInt(PARTS_MAX - 1), random);
        int changed = 1 + random.nextInt(keys.size() - 1);
        List<ApiCalls.Write> writes = new ArrayList<>();
        for (ItemKey key : keys.subList(0, changed)) {
            writes.add(writeOf(key, OptionalLong.empty(), accounts.lastSeen(key).guard()));
        }
        WriteTransaction transaction = new WriteTransaction("swap", writes);
        for (ItemKey key : keys) {
            transaction.reads.put(key, accounts.lastSeen(key).version());
        }
        for (ItemKey key : keys.subList(changed, keys.size())) {
            Guard guard = accounts.lastSeen(key).guard();
            workload.checkers().prefix().checking(key, guard);
            transaction.checks.add(new ApiCalls.ItemCheck(key, guard));
        }
        transaction.send();
    }

    // ---- Reads

    private void readAll() {
        List<ItemKey> keys = accounts.current();
        long calledNanos = now();
        connection.send(
                "read all",
                ApiCalls.readTransaction(keys),
                result -> {
                    if (result
                            instanceof
                            Connection.Result.Served(TransactGetItemsResponse response)) {
                        sawAll(keys, response.responses(), calledNanos);
                    }
                    start();
                });
    }

    private void sawAll(List<ItemKey> keys, List<Optional<Item>> items, long calledNanos) {
        SequencedMap<ItemKey, Long> reads = new LinkedHashMap<>();
        long sum = 0;
        for (int i = 0; i < keys.size(); i++) {
            ItemKey key = keys.get(i);
            items.get(i).ifPresent(item -> workload.checkers().origin().seen(key, item));
            ObservedItem observed = ObservedItem.of(items.get(i));
            saw(key, observed, calledNanos);
            reads.put(key, observed.writeId());
            sum += observed.image().count().orElse(0);
        }
        if (workload.checkers().guarantees().readsAreCurrent(calledNanos)) {
            workload.checkers().serializability().sum(keys, sum);
            transaction("read all", reads, new LinkedHashMap<>(), Completion.DONE);
        }
    }

    private void saw(ItemKey key, ObservedItem observed, long calledNanos) {
        workload.sawConsistently(key, observed, calledNanos);
        observed.image().token().ifPresent(token -> accounts.saw(key, token, observed.writeId()));
        record(
                key,
                workload.newNumber(),
                new ItemCall.Read(),
                new ItemOutcome.Seen(observed.image()),
                calledNanos);
    }

    // ---- Single items

    private void writeOne() {
        ItemKey key = accounts.some(1, random).getFirst();
        ApiCalls.Write write = writeOf(key, OptionalLong.empty(), Guard.NONE);
        long calledNanos = now();
        connection.send(
                "write one",
                ApiCalls.write(write, ReturnValue.NONE, 0),
                result -> {
                    switch (result) {
                        case Connection.Result.Served _ -> {
                            ended(write, Completion.DONE, calledNanos);
                            workload.written(write);
                            sawOwn(write);
                        }
                        case Connection.Result.Unknown() -> {
                            accounts.outcomeUnknown();
                            ended(write, Completion.UNKNOWN, calledNanos);
                        }
                        case Connection.Result.NothingDone(),
                                Connection.Result.ConditionFailed(),
                                Connection.Result.Canceled _,
                                Connection.Result.Refused _ ->
                                ended(write, Completion.NOT_DONE, calledNanos);
                    }
                    start();
                });
    }

    private void ended(ApiCalls.Write write, Completion completion, long calledNanos) {
        ItemOutcome outcome = WriteTransaction.outcome(completion, null);
        if (outcome != null) {
            record(write.key(), write.id(), write.call(), outcome, calledNanos);
        }
        SequencedMap<ItemKey, Long> versions = new LinkedHashMap<>();
        versions.put(write.key(), write.id());
        transaction("write one", new LinkedHashMap<>(), versions, completion);
    }

    private void readOne() {
        ItemKey key = accounts.some(1, random).getFirst();
        long calledNanos = now();
        connection.send(
                "read one",
                ApiCalls.get(key, workload.consistencyAsked()),
                result -> {
                    if (result instanceof Connection.Result.Served(GetItemResponse response)) {
                        response.item()
                                .ifPresent(item -> workload.checkers().origin().seen(key, item));
                        ObservedItem observed = ObservedItem.of(response.item());
                        saw(key, observed, calledNanos);
                        if (workload.checkers().guarantees().readsAreCurrent(calledNanos)) {
                            SequencedMap<ItemKey, Long> reads = new LinkedHashMap<>();
                            reads.put(key, observed.writeId());
                            transaction("read one", reads, new LinkedHashMap<>(), Completion.DONE);
                        }
                    }
                    start();
                });
    }

    private void record(
            ItemKey key, long number, ItemCall call, ItemOutcome outcome, long calledNanos) {
        boolean known = !(outcome instanceof ItemOutcome.Unknown);
        workload.checkers()
                .history()
                .add(
                        key,
                        new ItemOperation(
                                number,
                                call,
                                outcome,
                                calledNanos,
                                known ? now() : ItemOperation.NEVER));
    }
}
