package dev.stator.controlplane.autoadmin.context;

import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.archive.ClusterRestore.Entry;
import dev.stator.protocol.archive.ClusterRestore.Query;
import dev.stator.protocol.archive.ClusterRestore.Summary;
import java.util.List;
import java.util.Map;

/**
 * The port from auto-admin to the threads that read earlier epochs and the archives of other
 * clusters.
 */
public interface OldArchivePort {
    /** Returns how far the query has come, and begins it if it is new. It does not block. */
    QueryState poll(Query query);

    /**
     * Sets the epochs that are checked from now on, and returns what is known of them. It does not
     * block.
     *
     * @param checkRequest a new value requests an immediate check of all objects
     */
    Map<EpochCheck.Id, EpochCheck> check(List<EpochCheck.Order> orders, long checkRequest);

    /** The state of a query. */
    sealed interface QueryState {}

    record Reading(String progress) implements QueryState {}

    record Failed(String reason) implements QueryState {}

    /** What can be restored, and what cannot: the tables, then the backups. */
    record Plan(Summary summary, List<PlanEntry> entries) implements QueryState {
        public Plan {
            entries = List.copyOf(entries);
        }
    }

    /** An entry of a plan, with the old cluster's record. */
    sealed interface PlanEntry {
        Entry entry();
    }

    record OldTable(Entry entry, TableRecord record) implements PlanEntry {}

    /**
     * A backup of the old cluster.
     *
     * @param backup the record that the new cluster stores, if the entry is ready
     */
    record OldBackup(Entry entry, Backup backup) implements PlanEntry {}
}
