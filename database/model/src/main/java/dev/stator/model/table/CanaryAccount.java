package dev.stator.model.table;

/** The account of a cluster's own canaries. Its table is no part of what users list or restore. */
public final class CanaryAccount {
    /** This is not a valid account number, so no client can have it. */
    public static final String ID = "canary";

    /** What lists of groups call the table. No table of a client can have this name. */
    public static final String TABLE_IN_LISTS = "(canaries)";

    private CanaryAccount() {}

    public static boolean owns(TableDescriptor table) {
        return table.accountId().equals(ID);
    }
}
