package dev.stator.replication;

import java.util.List;

/**
 * What a replica writes to its node's WAL. Read back in order, the records make up a {@link
 * RecoveredReplica}.
 */
public sealed interface GroupRecord {

    /** The replica has promised the ballot. */
    record Promised(Ballot ballot) implements GroupRecord {}

    /**
     * Appends entries to the replica's log. They replace all entries from the first one's LSN on.
     */
    record Appended(List<LogEntry> entries) implements GroupRecord {}

    /** The replica's complete state, which supersedes all earlier records. */
    record Checkpoint(Ballot promised, long baseLsn, Ballot baseBallot, List<LogEntry> entries)
            implements GroupRecord {}
}
