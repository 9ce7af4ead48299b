package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.records.GroupReplica;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.protocol.messages.IndexMessage.TableDefined;

/**
 * The steps that make the cluster match a table's record. A workflow begins from the stored record
 * and keeps no state that cannot be found again. The next auto-admin begins it again, so every step
 * may run more than once.
 */
interface Workflow {
    /** Takes the steps that are possible. It is called after each answer and with every tick. */
    void advance();

    /** Returns whether this workflow still fits the table's current record. */
    boolean isFor(TableRecord record);

    /**
     * Returns the record to publish to MemDS: the stored one, or the one that it is about to
     * become.
     */
    default TableRecord toPublish(TableRecord record) {
        return record;
    }

    /** Called when a node confirms that it hosts the replica. */
    default void hosted(GroupReplica replica) {}

    /** Called when a partition of the table confirms a definition. */
    default void defined(TableDefined answer) {}

    /** Called when a node confirms that it has dropped the replica. */
    default void dropped(GroupReplica replica) {}
}
