package dev.stator.protocol.archive;

import dev.stator.generator.Signed;
import dev.stator.generator.Tag;
import dev.stator.model.table.OldEpoch;
import java.util.List;
import java.util.Optional;

/** The messages between {@code stator admin restore-cluster} and auto-admin. */
public final class ClusterRestore {
    /** The most entries of one page. */
    public static final int PAGE_ENTRIES_MAX = 500;

    /** The most tables that a query chooses, and the most entries that a request begins. */
    public static final int NAMES_MAX = 1_000;

    private ClusterRestore() {}

    /**
     * Selects an archive, and what to restore from it.
     *
     * @param invocation a random number of each command; a new one causes the archive to be read
     *     again
     * @param cluster empty for the only other cluster at the location
     * @param epoch empty for the one that was written last
     * @param atMillis empty for the latest intact point in time
     * @param tables each a name or ACCOUNT/NAME; empty for all tables
     * @param checks whether every object is read before the plan is built
     */
    public record Query(
            @Signed long invocation,
            String location,
            Optional<String> cluster,
            @Signed Optional<Long> epoch,
            @Signed Optional<Long> atMillis,
            List<String> tables,
            boolean checks) {

        public Query {
            tables = List.copyOf(tables);
        }
    }

    /** An answer to a query. */
    public sealed interface Answer {}

    /** The plan is not ready yet. */
    @Tag(0)
    public record Reading(String progress) implements Answer {}

    /**
     * Some consecutive entries of a plan.
     *
     * @param total how many entries the plan has
     */
    @Tag(1)
    public record Page(Summary summary, int total, List<Entry> entries) implements Answer {
        public Page {
            entries = List.copyOf(entries);
        }
    }

    /**
     * What a plan says about the whole archive.
     *
     * @param atMillis the point in time that is restored
     * @param writtenMillis when the old cluster published its last manifest
     * @param damage what is wrong with the archive, in sentences
     * @param notes what else an operator should know
     */
    public record Summary(
            OldEpoch old,
            @Signed long atMillis,
            @Signed long writtenMillis,
            List<String> damage,
            List<String> notes) {

        public Summary {
            damage = List.copyOf(damage);
            notes = List.copyOf(notes);
        }
    }

    /**
     * A table or a backup of the old cluster.
     *
     * @param key names the entry in a request that begins it
     * @param backupName empty for a table
     * @param latestMillis a table's latest point in time in the archive, or a backup's point in
     *     time; 0 for none
     * @param detail the reason for the state, if it needs one
     */
    public record Entry(
            String key,
            String accountId,
            String tableName,
            Optional<String> backupName,
            @Signed long latestMillis,
            State state,
            String detail) {

        public Entry in(State other, String why) {
            return new Entry(key, accountId, tableName, backupName, latestMillis, other, why);
        }
    }

    /** The state of an entry. The archive decides the first three, the new cluster the others. */
    public enum State {
        /** It can be restored, and has not begun. */
        @Tag(0)
        READY,
        /** The table was not open to clients at the restored time. */
        @Tag(1)
        LEFT_OUT,
        /** The archive cannot restore it. */
        @Tag(2)
        LOST,
        /** The new cluster has another table of that name. */
        @Tag(3)
        TAKEN,
        @Tag(4)
        RUNNING,
        /** The last attempt has failed. It can be begun again. */
        @Tag(5)
        FAILED,
        @Tag(6)
        DONE
    }
}
