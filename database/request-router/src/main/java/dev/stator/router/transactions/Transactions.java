package dev.stator.router.transactions;

import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionResponse.Conflict;
import dev.stator.protocol.items.TransactionId;
import java.util.function.Consumer;

/**
 * The transaction coordinator of one router (ATC'23, section 3). It runs two-phase commit with
 * timestamp ordering, and recovers the stalled transactions of other routers.
 *
 * <pre>
 * BEGIN    The ledger records the transaction and its items.
 * PREPARE  Each item stores an intent, if its condition holds, its timestamp is below the
 *          transaction's, and it has no other intent.
 * DECIDE   The ledger records COMMITTED if all items are prepared and recovery has not canceled
 *          the transaction. Otherwise it records CANCELED.
 * FINISH   Each item applies its intent with the transaction's timestamp, or discards it.
 * ANSWER   The client gets its answer once all items have acknowledged.
 * </pre>
 *
 * <p><b>Transactions are serializable</b> in timestamp order. Every write of an item has a higher
 * timestamp than the one before, and an intent blocks other writes until it is finished. All writes
 * of a transaction share one timestamp. An item that a condition only reads gets that timestamp
 * too.
 *
 * <p><b>Transactions are atomic</b>, because the ledger decides once for all items. An intent
 * survives leader changes until it gets that decision.
 *
 * <p>Timestamps come from the router's clock, which need not agree with others. If it is behind,
 * the transaction is retried with a later timestamp.
 *
 * <p>The TLA+ module Transactions in {@code spec} specifies the protocol. The class is pure, and
 * the router's thread owns it.
 */
public final class Transactions {
    /**
     * Bounds the transactions in flight, including those whose requests have timed out. Further
     * ones get ServiceUnavailable. It is twice a router's bound on requests, which one account may
     * fill.
     */
    private static final int OPEN_MAX = 8_192;

    private static final ApiError TOO_MANY =
            new ApiError.ServiceUnavailable(
                    "The server has too many transactions in flight. Nothing was done; try again.");

    private final TransactionPort port;
    private final TransactionLedger ledger;
    private final TransactionClock clock;
    private final TransactionRecovery recovery;
    private final long idsHigh;
    private long idsLow;
    private int open;

    /**
     * @param seed seeds the transaction ids; it must differ between routers and between
     *     incarnations
     */
    public Transactions(TransactionPort port, long seed) {
        this.port = port;
        this.ledger = new TransactionLedger(port);
        this.clock = new TransactionClock(port);
        this.recovery = new TransactionRecovery(port, ledger, clock, seed);
        this.idsHigh = seed;
    }

    /** Writes several items, all of them or none. */
    public void write(
            WriteTransaction transaction, TransactionCaller caller, Consumer<WriteOutcome> then) {
        if (open >= OPEN_MAX) {
            then.accept(new WriteOutcome.Failed(TOO_MANY, true));
            return;
        }
        open++;
        new WriteCoordinator(
                        this,
                        transaction,
                        caller,
                        outcome -> {
                            open--;
                            then.accept(outcome);
                        })
                .begin();
    }

    /** Reads several items as they are at one point in time. */
    public void read(
            ReadTransaction transaction, TransactionCaller caller, Consumer<ReadOutcome> then) {
        new ReadCoordinator(port, recovery, transaction, caller, then).start();
    }

    /**
     * Handles a request's conflict with an intent. If that transaction has stalled, it is
     * recovered.
     */
    public void onConflict(TableId table, PlacementKey key, Conflict conflict) {
        if (conflict.stalled()) {
            recovery.resolve(new LedgerRecord.Participant(table, key), conflict.with());
        }
    }

    /** Checks the clock, and advances recovery. */
    public void tick() {
        clock.checkForJump();
        recovery.tick();
    }

    /**
     * A snapshot of the coordinator's work.
     *
     * @param open the transactions in flight
     * @param recovering the stalled transactions that are being ended
     * @param idleAtNanos when the ledger scan last found nothing to do; normally every ten seconds
     */
    public record Activity(int open, int recovering, long idleAtNanos) {}

    public Activity activity() {
        return new Activity(open, recovery.recovering(), recovery.idleAtNanos());
    }

    TransactionPort port() {
        return port;
    }

    TransactionLedger ledger() {
        return ledger;
    }

    TransactionRecovery recovery() {
        return recovery;
    }

    TransactionId newId() {
        return new TransactionId(idsHigh, ++idsLow);
    }

    TransactionClock clock() {
        return clock;
    }
}
