package dev.stator.model.table;

/** The account of the cluster's own tables: the ledger of transactions, and that of triggers. */
public final class SystemAccount {
    /** Not the form of an account's number, so that no client can have it. */
    public static final String ID = "stator";

    /** Holds the event source mappings, and how far each has read. */
    public static final String TRIGGERS_TABLE = "triggers";

    private SystemAccount() {}

    public static boolean isTriggersTable(TableDescriptor table) {
        return table.accountId().equals(ID) && table.name().equals(TRIGGERS_TABLE);
    }
}
