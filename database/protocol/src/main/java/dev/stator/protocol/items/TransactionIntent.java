package dev.stator.protocol.items;

/**
 * Marks an item that a transaction has prepared (ATC'23, section 3.3).
 *
 * @param ledgerKey the partition key of the ledger record that holds the transaction's outcome
 * @param timestampMicros the timestamp of all the transaction's writes, since 1970
 */
public record TransactionIntent(TransactionId id, String ledgerKey, long timestampMicros) {}
