package dev.stator.model.table;

/**
 * The account of the cluster's own tables: the ledger of transactions, and that of stream
 * consumers.
 */
public final class SystemAccount {
    /** This is not a valid account number, so no client can have it. */
    public static final String ID = "stator";

    /**
     * Holds the event source mappings, and how far they and global tables have read their streams.
     */
    public static final String CONSUMERS_TABLE = "consumers";

    private SystemAccount() {}

    public static boolean isConsumersTable(TableDescriptor table) {
        return table.accountId().equals(ID) && table.name().equals(CONSUMERS_TABLE);
    }
}
