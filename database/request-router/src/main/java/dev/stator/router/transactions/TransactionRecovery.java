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
 * Ends transactions whose coordinator has stalled or died (ATC'23, section 3.5). It finds them when
 * a request meets one of their intents, and by scanning the ledger. The ledger's record decides:
 *
 * <ul>
 *   <li>COMMITTED: the items are committed.
 *   <li>BEGUN for too long: the transaction is canceled. This uses the same conditional write as
 *       the coordinator's commit, so only one of the two succeeds.
 *   <li>CANCELED, another attempt, or no record: the intents are aborted.
 * </ul>
 *
 * <p>Invariant: a record is written before any item is prepared, and removed only after all items
 * have the decision. So a missing record means that the transaction has ended.
 */
final class TransactionRecovery {
    /**
     * Bounds the concurrent recoveries that conflicts with intents start. Further transactions are
     * skipped until they are found again.
     */
    private static final int RECOVERING_MAX = 256;

    /** The maximum number of records in one page of the scan. */
    private static final int PAGE_RECORDS_MAX = 100;

    private static final int PAGE_BYTES_MAX = 1 << 20;

    /** The pause after a page on which no record was due. */
    private static final long SCAN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * How long a canceled transaction's record is kept. After this time, partitions refuse its
     * prepares because their timestamp is too old.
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
     * Aborts the items' intents.
     *
     * @param done receives whether all items have acknowledged that
     */
    private void abort(TransactionId attempt, List<Participant> items, Consumer<Boolean> done) {
        new FinishPhase(port, attempt, false, done).start(items);
    }

    /**
     * Commits the items of a committed transaction, and records it as FINISHED.
     *
     * @param done receives whether all items have acknowledged the commit
     */
    void complete(LedgerRecord record, Consumer<Boolean> done) {
        new FinishPhase(
                        port,
                        record.attempt(),
                        true,
                        all -> {
                            if (all) {
                                // A clock that is behind must not expire the token early.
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

    /** Cancels a transaction, unless it is already decided. */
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

    /** Scans the next page of the ledger, if that is due. */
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

    /**
     * Returns the number of recoveries in flight that conflicts have started. Those of the scan are
     * not counted.
     */
    int recovering() {
        return recovering.size();
    }

    /** Returns when the scan last found nothing to do; zero until then. */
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
                            isScanning = false; // Records were due, so skip the pause.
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
