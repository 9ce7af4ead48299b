package dev.stator.model.table;

/** The account of a cluster's own canaries. Its table is no part of what users list or restore. */
public final class CanaryAccount {
    /** Not the form of an account's number, so that no client can have it. */
    public static final String ID = "canary";

    private CanaryAccount() {}

    public static boolean owns(TableDescriptor table) {
        return table.accountId().equals(ID);
    }
}
