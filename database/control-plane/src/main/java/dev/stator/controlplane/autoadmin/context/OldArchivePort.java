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
    Survey survey(Query query);

    /**
     * Has these epochs checked from now on, and no others, and returns what is known of them. It
     * does not block.
     *
     * @param demand each change asks for a check of all objects at once
     */
    Map<EpochCheck.Id, EpochCheck> check(List<EpochCheck.Order> orders, long demand);

    /** The state of a query. */
    sealed interface Survey {}

    record Reading(String progress) implements Survey {}

    record Failed(String reason) implements Survey {}

    /** What can be restored, and what cannot: the tables, then the backups. */
    record Plan(Summary summary, List<Planned> entries) implements Survey {
        public Plan {
            entries = List.copyOf(entries);
        }
    }

    /** An entry of a plan, with the old cluster's record. */
    sealed interface Planned {
        Entry entry();
    }

    record OldTable(Entry entry, TableRecord record) implements Planned {}

    /**
     * @param backup as the new cluster stores it, if the entry is ready
     */
    record OldBackup(Entry entry, Backup backup) implements Planned {}
}
