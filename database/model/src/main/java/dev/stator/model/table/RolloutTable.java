package dev.stator.model.table;

/**
 * The table in which {@code stator admin rollout} keeps its progress. The feature level does not
 * rise while any account has it. It is an ordinary table, so earlier releases store it too.
 */
public final class RolloutTable {
    /** Only an operator may create a table of this name. */
    public static final String NAME = "stator-rollout";

    private RolloutTable() {}
}
