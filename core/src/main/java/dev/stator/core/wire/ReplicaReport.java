package dev.stator.core.wire;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import java.util.List;
import java.util.Optional;

/**
 * What a node says of one of its replicas at the moment when it is asked.
 *
 * @param leaderBallot in which the replica leads or follows; NONE where it knows no leader
 * @param leading present where the replica leads and holds a lease
 */
public record ReplicaReport(
        GroupId group, Content content, Ballot leaderBallot, Optional<Leading> leading) {
    /** A group, a content, a ballot, and no leadership. */
    static final int BYTES_MIN = 4 + Fields.NODE_BYTES;

    private static final EnumCode<Content> CONTENTS =
            EnumCode.of(
                    List.of(Content.WHOLE, Content.INCOMPLETE, Content.DAMAGED, Content.STOPPED));

    /** What a replica has of its items. */
    public enum Content {
        WHOLE,
        /** It has none: it waits for a snapshot, or is a log replica. */
        INCOMPLETE,
        DAMAGED,
        /** It takes no part in its group. */
        STOPPED
    }

    /** What a leader knows of its group. The members include the leader. */
    public record Leading(long committedLsn, long lastLsn, List<MemberLag> members) {
        public Leading {
            members = List.copyOf(members);
        }
    }

    /** A member, and how many entries of the leader's log it has not confirmed. */
    public record MemberLag(Member member, long missingEntries) {}

    static void write(BinaryWriter writer, ReplicaReport report) {
        Fields.writeGroup(writer, report.group);
        CONTENTS.write(writer, report.content);
        Fields.writeBallot(writer, report.leaderBallot);
        Fields.writeOptional(writer, report.leading, ReplicaReport::writeLeading);
    }

    private static void writeLeading(BinaryWriter writer, Leading leading) {
        writer.writeVarint(leading.committedLsn());
        writer.writeVarint(leading.lastLsn());
        Fields.writeList(
                writer,
                leading.members(),
                (to, lag) -> {
                    Fields.writeMember(to, lag.member());
                    to.writeVarint(lag.missingEntries());
                });
    }

    static ReplicaReport read(BinaryReader reader) {
        return new ReplicaReport(
                Fields.readGroup(reader),
                CONTENTS.read(reader),
                Fields.readBallot(reader),
                Fields.readOptional(reader, ReplicaReport::readLeading));
    }

    private static Leading readLeading(BinaryReader reader) {
        return new Leading(
                reader.readVarint(),
                reader.readVarint(),
                Fields.readList(
                        reader,
                        Fields.MEMBER_BYTES + 1,
                        from -> new MemberLag(Fields.readMember(from), from.readVarint())));
    }
}
