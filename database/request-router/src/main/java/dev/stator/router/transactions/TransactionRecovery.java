package dev.stator.router.transactions;

import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.router.transactions.LedgerRecord.Participant;
import dev.stator.router.transactions.LedgerRecord.State;
import dev.stator.router.transactions.TransactionLedger.ChangeResult;
import dev.stator.router.transactions.TransactionPort.Reply;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Ends transactions whose coordinator does not (ATC'23, section 3.5): where somebody meets what
 * they have prepared, and where a walk over the ledger finds them.
 *
 * <p>The ledger decides. COMMITTED: the items are told to commit. BEGUN, for too long: CANCELED, by
 * the same conditional write by which the coordinator would commit, so that one of the two comes
 * too late. Nothing, another attempt, or CANCELED: what is prepared is given up. That nothing is
 * there can only be of a transaction that ended: the record is written before anything is prepared,
 * and removed after all items were told.
 */
final class TransactionRecovery {
    /** Transactions looked after at a time. At the bound those met later are met again. */
    private static final int RECOVERING_MAX = 256;

    /** Records of one step of the walk. */
    private static final int PAGE_RECORDS_MAX = 100;

    private static final int PAGE_BYTES_MAX = 1 << 20;

    /** From one step of the walk to the next, where nothing was to do. */
    private static final long SCAN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * How long a record of a transaction that was given up is kept: by then no prepare of it is
     * taken any more, since its timestamp is too old.
     */
    private static final long CANCELED_MILLIS = TimeUnit.SECONDS.toMillis(20);

    private final TransactionPort port;
    private final TransactionLedger ledger;
    private final TransactionClock clock;
    private final SequencedSet<TransactionId> recovering = new LinkedHashSet<>();
    private PlacementKey cursor;
    private boolean isScanning;
    private long nextScanNanos;
    private long idleAtNanos;
    private boolean begun;

    TransactionRecovery(
            TransactionPort port, TransactionLedger ledger, TransactionClock clock, long seed) {
        this.clock = clock;
        this.port = port;
        this.ledger = ledger;
        this.cursor = PlacementKey.atHash(seed);
    }

    /** Ends the transaction that has prepared an item. */
    void resolve(Participant item, TransactionIntent intent) {
        if (recovering.size() >= RECOVERING_MAX || !recovering.add(intent.id())) {
            return;
        }
        ledger.read(
                intent.ledgerKey(),
                found -> {
                    if (found == null) {
                        recovering.remove(intent.id());
                        return;
                    }
                    Runnable done = () -> recovering.remove(intent.id());
                    Optional<LedgerRecord> record =
                            found.filter(present -> present.attempt().equals(intent.id()));
                    if (record.isPresent()) {
                        end(record.get(), done);
                    } else {
                        abort(intent.id(), List.of(item), done);
                    }
                });
    }

    private void end(LedgerRecord record, Runnable done) {
        switch (record.state()) {
            case BEGUN -> cancel(record, done);
            case COMMITTED -> complete(record, _ -> done.run());
            case CANCELED, FINISHED -> abort(record.attempt(), record.items(), done);
        }
    }

    private void abort(TransactionId attempt, List<Participant> items, Runnable done) {
        abort(attempt, items, _ -> done.run());
    }

    /**
     * @param done is told whether all items have heard it
     */
    private void abort(TransactionId attempt, List<Participant> items, Consumer<Boolean> done) {
        new FinishPhase(port, attempt, false, done).start(items);
    }

    /**
     * Carries through what is decided, and notes it.
     *
     * @param done is told whether all items have heard it
     */
    void complete(LedgerRecord record, Consumer<Boolean> done) {
        new FinishPhase(
                        port,
                        record.attempt(),
                        true,
                        all -> {
                            if (all) {
                                // A clock that is behind must not age the token.
                                long endMillis =
                                        Math.max(port.wallMillis(), record.changedMillis());
                                LedgerRecord finished = record.finished(endMillis);
                                ledger.finish(finished, _ -> done.accept(true));
                            } else {
                                done.accept(false);
                            }
                        })
                .start(record.items());
    }

    /** Decides against a transaction, unless it is decided already. */
    void cancel(LedgerRecord record, Runnable done) {
        LedgerRecord canceled = record.canceled(port.wallMillis());
        ledger.decide(
                canceled,
                result -> {
                    switch (result) {
                        case ChangeResult.Done() -> abort(record.attempt(), record.items(), done);
                        case ChangeResult.ConditionFailed(Optional<LedgerRecord> present) ->
                                present.filter(other -> other.state() == State.COMMITTED)
                                        .ifPresentOrElse(
                                                committed -> complete(committed, _ -> done.run()),
                                                done);
                        case ChangeResult.Unreachable _ -> done.run();
                    }
                });
    }

    /** Time passed. */
    void tick() {
        if (!begun) {
            begun = true;
            nextScanNanos = port.nowNanos() + SCAN_INTERVAL_NANOS;
        }
        if (isScanning || port.nowNanos() - nextScanNanos < 0) {
            return;
        }
        isScanning = true;
        ledger.table().ifPresentOrElse(this::scanPage, () -> ledger.find(_ -> pauseScan()));
    }

    private void pauseScan() {
        isScanning = false;
        idleAtNanos = port.nowNanos();
        nextScanNanos = idleAtNanos + SCAN_INTERVAL_NANOS;
    }

    /** Transactions that are being looked after. */
    int recovering() {
        return recovering.size();
    }

    /** When the walk over the ledger last found nothing more to do; zero before. */
    long idleAtNanos() {
        return idleAtNanos;
    }

    private void scanPage(TableId table) {
        PartitionRequest.Range range =
                new PartitionRequest.Range(
                        new KeyRange(cursor, null),
                        true,
                        true,
                        Optional.empty(),
                        Optional.empty(),
                        new PageBounds(PAGE_RECORDS_MAX, PAGE_BYTES_MAX),
                        false,
                        List.of(LedgerRecord.KEY));
        port.callRange(
                table,
                range,
                (reply, continueAt) -> {
                    if (reply instanceof Reply.Served(PartitionResponse.Page page)) {
                        cursor = after(page, continueAt);
                        recoverDue(page.items());
                    } else {
                        pauseScan();
                    }
                });
    }

    private static PlacementKey after(
            PartitionResponse.Page page, Optional<PlacementKey> continueAt) {
        if (page.lastKey().isPresent() && page.lastKey().get().get(LedgerRecord.KEY) != null) {
            return PlacementKey.of(page.lastKey().get().get(LedgerRecord.KEY)).next();
        }
        return continueAt.orElse(PlacementKey.FIRST);
    }

    private void recoverDue(List<Item> items) {
        List<LedgerRecord> due = new ArrayList<>();
        for (Item item : items) {
            LedgerRecord record = LedgerRecord.of(item);
            if (isDue(record)) {
                due.add(record);
            }
        }
        if (due.isEmpty()) {
            pauseScan();
            return;
        }
        Countdown left = new Countdown(due.size());
        for (LedgerRecord record : due) {
            recover(
                    record,
                    () -> {
                        if (left.down()) {
                            isScanning = false; // There was something to do: go on at once.
                        }
                    });
        }
    }

    private static final class Countdown {
        private int left;

        Countdown(int left) {
            this.left = left;
        }

        boolean down() {
            return --left == 0;
        }
    }

    private boolean isDue(LedgerRecord record) {
        return switch (record.state()) {
            case BEGUN, COMMITTED -> clock.isUnchangedFor(record, WriteCoordinator.STALLED_MILLIS);
            case CANCELED -> clock.isUnchangedFor(record, CANCELED_MILLIS);
            case FINISHED -> record.changedMillis() < clock.tokenCutoffMillis();
        };
    }

    private void recover(LedgerRecord record, Runnable done) {
        switch (record.state()) {
            case BEGUN -> cancel(record, done);
            case COMMITTED -> complete(record, _ -> done.run());
            case CANCELED ->
                    abort(
                            record.attempt(),
                            record.items(),
                            (Boolean all) -> {
                                if (all) {
                                    ledger.remove(record, _ -> done.run());
                                } else {
                                    done.run();
                                }
                            });
            case FINISHED -> ledger.remove(record, _ -> done.run());
        }
    }
}
