package dev.stator.spec;

import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Set;

/** Something that a replica does, as module RolesTrace reads it: by these very names. */
sealed interface RoleStep {
    NodeId replica();

    /**
     * It has won an election.
     *
     * @param lsn of the ballot's first entry
     * @param voters who has promised the ballot by then
     */
    record Led(NodeId replica, Ballot ballot, long lsn, Set<NodeId> voters) implements RoleStep {}

    /** A leader is asked for these members. */
    record Asked(NodeId replica, List<Member> members) implements RoleStep {}

    /** A leader proposes a command. */
    record Proposed(NodeId replica, long lsn) implements RoleStep {}

    /** A leader proposes a configuration. */
    record Configured(NodeId replica, Configuration configuration) implements RoleStep {}

    /** A follower writes the entries of its leader up to an LSN. */
    record Appended(NodeId replica, Ballot ballot, long lsn) implements RoleStep {}

    /** A follower tells its leader what it holds, and what its store has flushed. */
    record Confirmed(NodeId replica, Ballot ballot, long lsn, long flushedLsn)
            implements RoleStep {}

    /** A leader has committed up to an LSN. */
    record Committed(NodeId replica, long lsn) implements RoleStep {}

    /** The store is on disk up to an LSN. */
    record Flushed(NodeId replica, long lsn) implements RoleStep {}

    /** A leader tells a follower that logs may be cut up to an LSN. */
    record AllowedCut(NodeId replica, long lsn) implements RoleStep {}

    /** The log begins above an LSN. */
    record Cut(NodeId replica, long lsn) implements RoleStep {}

    /** A leader tells a log replica where its log goes on. */
    record SentLogStart(NodeId replica, NodeId to, long lsn) implements RoleStep {}

    /** A log replica goes on from there. */
    record StartedLog(NodeId replica, Ballot ballot, long lsn) implements RoleStep {}

    /** A snapshot is complete in the store. */
    record Installed(NodeId replica, Ballot ballot, long lsn) implements RoleStep {}

    /** The replica had items, and has none any more. */
    record LostItems(NodeId replica) implements RoleStep {}

    /** The replica is dropped, since its node is no member at an LSN. */
    record Forgot(NodeId replica, long lsn) implements RoleStep {}
}
