package dev.stator.router.transactions;

import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionResponse.Conflict;
import dev.stator.protocol.items.TransactionId;
import java.util.function.Consumer;

/**
 * The transaction coordinator of one router (ATC'23, section 3): carries transactions through, and
 * ends those of others that have come to a standstill.
 *
 * <pre>
 * BEGIN    the ledger notes the transaction and its items
 * PREPARE  every item: its condition holds, its timestamp is below the transaction's, and no other
 *          transaction has prepared it; it is kept for this one from then on
 * DECIDE   the ledger notes COMMITTED, if all items are prepared and nobody has canceled it; or
 *          CANCELED
 * FINISH   every item is told: changes take place, with the transaction's timestamp; or are given up
 * ANSWER   the client, when every item was told
 * </pre>
 *
 * <p><b>Why it is serializable</b>, in the order of timestamps. A write of an item has a higher
 * timestamp than all before it, whoever makes it, and what is prepared keeps others away until it
 * has taken place; so the writes to each item are in the order of timestamps, and those of one
 * transaction have one timestamp. What a transaction has read in its conditions it also writes, if
 * only with a new timestamp. <b>Why it is atomic</b>: all or none of its items are told to commit,
 * as the ledger has decided once. What was prepared stays so, through changes of leaders, until it
 * is told.
 *
 * <p>Timestamps are of the router's clock and need not agree with other clocks: where they are
 * behind, the transaction is tried again with a later one.
 *
 * <p>Specified in TLA+: module Transactions in the directory {@code spec}.
 *
 * <p>Single owner: the router's thread. Pure.
 */
public final class Transactions {
    /**
     * Transactions under way, those included whose clients were told that it took too long. At the
     * bound: ServiceUnavailable. It is twice a router's bound on requests, which one account may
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
     * @param seed of identifiers; another one in each router, and in each run of the process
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
            WriteTransaction transaction, TransactionCaller client, Consumer<WriteOutcome> then) {
        if (open >= OPEN_MAX) {
            then.accept(new WriteOutcome.Failed(TOO_MANY, true));
            return;
        }
        open++;
        new WriteCoordinator(
                        this,
                        transaction,
                        client,
                        outcome -> {
                            open--;
                            then.accept(outcome);
                        })
                .begin();
    }

    /** Reads several items as they are at one moment. */
    public void read(
            ReadTransaction transaction, TransactionCaller client, Consumer<ReadOutcome> then) {
        new ReadCoordinator(port, recovery, transaction, client, then).start();
    }

    /** Somebody met an item that a transaction has prepared. */
    public void onConflict(TableId table, PlacementKey key, Conflict conflict) {
        if (conflict.stalled()) {
            recovery.resolve(new LedgerRecord.Participant(table, key), conflict.with());
        }
    }

    /** Time passed. */
    public void tick() {
        clock.checkForJump();
        recovery.tick();
    }

    /**
     * What a coordinator is about.
     *
     * @param open transactions under way
     * @param recovering transactions of others that are being ended
     * @param idleAtNanos when the walk over the ledger last found nothing more to do; every ten
     *     seconds, where nothing is wrong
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
