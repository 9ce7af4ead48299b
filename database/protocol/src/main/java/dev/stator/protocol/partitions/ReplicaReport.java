package dev.stator.protocol.partitions;

import dev.stator.generator.Tag;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import java.util.List;
import java.util.Optional;

/**
 * The current state of a replica, as its node reports it.
 *
 * @param leaderBallot in which the replica leads or follows; NONE where it knows no leader
 * @param leading present where the replica leads and holds a lease
 */
public record ReplicaReport(
        GroupId group, Content content, Ballot leaderBallot, Optional<Leading> leading) {

    /** The state of a replica's items. */
    public enum Content {
        @Tag(0)
        INTACT,
        /** It has none: it waits for a snapshot, or is a log replica. */
        @Tag(1)
        INCOMPLETE,
        @Tag(2)
        DAMAGED,
        /** It takes no part in its group. */
        @Tag(3)
        STOPPED,
        /** It has its items, and is fetching stream records from other nodes. */
        @Tag(value = 4, since = FeatureLevel.STREAM_REPAIRS)
        LACKS_RECORDS
    }

    /** What a leader knows of its group. The members include the leader. */
    public record Leading(long committedLsn, long lastLsn, List<MemberLag> members) {
        public Leading {
            members = List.copyOf(members);
        }
    }

    /** A member, and how many entries of the leader's log it has not confirmed. */
    public record MemberLag(Member member, long missingEntries) {}
}
