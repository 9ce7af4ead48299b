package dev.stator.protocol.messages;

import dev.stator.generator.Tag;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import java.util.List;

/** The messages by which a replica gets the stream records that its node's change log lacks. */
@Tag(73)
public sealed interface StreamRepairMessage extends Message {
    /**
     * An entry of a change log.
     *
     * @param writtenMillis when a replica applied it, since 1970; it expires by this time
     */
    record TimedEntry(LogEntry entry, long writtenMillis) {}

    /**
     * A replica asks a node for its first entries above one LSN and up to another.
     *
     * @param sinceMillis entries that were written earlier are not wanted
     */
    @Tag(value = 1, since = FeatureLevel.STREAM_REPAIRS)
    @To(Address.Role.STORAGE)
    record RecordsWanted(long callId, GroupId group, long afterLsn, long toLsn, long sinceMillis)
            implements StreamRepairMessage, ToGroup {}

    /**
     * Answers {@link RecordsWanted}.
     *
     * @param afterLsn no record is missing between this LSN and the last of the entries
     * @param readToLsn the node has nothing else up to here. If this is the LSN after which entries
     *     were wanted, the node does not know yet
     */
    @Tag(value = 2, since = FeatureLevel.STREAM_REPAIRS)
    @To(Address.Role.STORAGE)
    record RecordsFound(
            long callId, GroupId group, long afterLsn, List<TimedEntry> entries, long readToLsn)
            implements StreamRepairMessage, ToGroup {
        public RecordsFound {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Auto-admin asks a shard whether any of its replicas may still need records of a node.
     *
     * @param group only selects the shard
     */
    @Tag(value = 3, since = FeatureLevel.STREAM_REPAIRS)
    @To(Address.Role.STORAGE)
    record AskNeed(long callId, GroupId group, NodeId node)
            implements StreamRepairMessage, ToGroup {}

    /** Answers {@link AskNeed}. */
    @Tag(value = 4, since = FeatureLevel.STREAM_REPAIRS)
    @To(Address.Role.ADMIN)
    record NeedReported(long callId, boolean isNeeded) implements StreamRepairMessage {}
}
