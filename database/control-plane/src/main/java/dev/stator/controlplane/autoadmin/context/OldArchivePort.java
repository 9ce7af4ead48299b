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
     * Has these epochs checked from now on, and no others, and returns what is known of them. It
     * does not block.
     *
     * @param checkRequest each change asks for a check of all objects at once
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
     * @param backup as the new cluster stores it, if the entry is ready
     */
    record OldBackup(Entry entry, Backup backup) implements PlanEntry {}
}
