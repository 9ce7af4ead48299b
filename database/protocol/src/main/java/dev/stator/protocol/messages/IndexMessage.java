package dev.stator.protocol.messages;

import dev.stator.generator.Tag;
import dev.stator.generator.Tail;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * What keeps global secondary indexes: auto-admin tells the partitions of a table what indexes it
 * has, and their leaders tell the partitions of the indexes what changed.
 */
@Tag(13)
@To(Address.Role.STORAGE)
public sealed interface IndexMessage extends Message {
    long callId();

    GroupId group();

    /** The group whose replica takes it, where it is for a storage node. */
    default GroupId recipient() {
        return switch (this) {
            case ChangesApplied applied -> applied.source();
            case ChangesRefused refused -> refused.source();
            case EntriesListed listed -> listed.source();
            default -> group();
        };
    }

    /**
     * Auto-admin tells the leader of a partition what its table is like. Repeating it changes
     * nothing. Answered only where it was done.
     *
     * @param version of the table's record that says so
     */
    @Tag(value = 1, since = FeatureLevel.FIRST)
    record DefineTable(long callId, GroupId group, long version, TableDefinition definition)
            implements IndexMessage {}

    /**
     * Auto-admin asks the leader of a partition to end the present shard of the table's stream, and
     * begin another one. Repeating it changes nothing. Answered with {@link TableDefined}, and only
     * where it was done.
     *
     * @param sinceLsn where the shard begins that is to end
     */
    @Tag(value = 7, since = FeatureLevel.NODES_JOIN)
    record EndStreamShard(long callId, GroupId group, String label, long sinceLsn)
            implements IndexMessage {}

    /**
     * The partition knows the table as the record of this version says, or a later one.
     *
     * @param backfilled those of its indexes that hold all that was in the partition before
     * @param stream the last shard of the stream that the table has or had last
     */
    @Tag(
            value = {2, 6},
            since = FeatureLevel.FIRST)
    @To(Address.Role.ADMIN)
    record TableDefined(
            long callId,
            GroupId group,
            long version,
            List<TableId> backfilled,
            @Tail(since = FeatureLevel.STREAMS) Optional<StreamBounds> stream)
            implements IndexMessage {
        public TableDefined {
            backfilled = List.copyOf(backfilled);
        }
    }

    /**
     * The leader of a partition of a table tells the leader of a partition of an index what
     * changed.
     *
     * @param group the partition of the index
     * @param source the partition of the table
     * @param from where the index must be for this to follow
     * @param command to be put in the log as it is; empty to ask where the index is
     */
    @Tag(value = 3, since = FeatureLevel.FIRST)
    record ApplyChanges(
            long callId, GroupId group, GroupId source, FeedPosition from, Bytes command)
            implements IndexMessage {}

    /**
     * Where the partition of the index is with the source, committed: where the sender wanted to
     * have it, or where it must go on from.
     */
    @Tag(value = 4, since = FeatureLevel.FIRST)
    record ChangesApplied(long callId, GroupId group, GroupId source, FeedPosition position)
            implements IndexMessage {}

    /** The partition of the index cannot take or list anything here and now. */
    @Tag(value = 5, since = FeatureLevel.FIRST)
    record ChangesRefused(long callId, GroupId group, GroupId source, Optional<NodeId> leader)
            implements IndexMessage {}

    /**
     * The leader of a partition of a table asks another member for committed entries that it lacks.
     *
     * @param index that waits for them
     * @param afterLsn excluded
     * @param toLsn included
     */
    @Tag(value = 8, since = FeatureLevel.RECORDS_IN_LOG)
    record AskLog(long callId, GroupId group, TableId index, long afterLsn, long toLsn)
            implements IndexMessage {}

    /**
     * The first of the entries that were asked for, without a gap; none where the member lacks the
     * first one, and will not get it.
     */
    @Tag(value = 9, since = FeatureLevel.RECORDS_IN_LOG)
    record LogEntries(long callId, GroupId group, List<LogEntry> entries) implements IndexMessage {
        public LogEntries {
            entries = List.copyOf(entries);
        }
    }

    /**
     * During a repair the leader of a partition of a table asks a partition of an index which
     * entries it has. Answered with {@link EntriesListed} or {@link ChangesRefused}.
     *
     * @param keyNames the attributes that are wanted of each entry
     */
    @Tag(value = 10, since = FeatureLevel.RECORDS_IN_LOG)
    record ListEntries(
            long callId, GroupId group, GroupId source, KeyRange range, List<String> keyNames)
            implements IndexMessage {
        public ListEntries {
            keyNames = List.copyOf(keyNames);
        }
    }

    /**
     * The scrub of a partition of a table asks a partition of an index for whole entries. Answered
     * with {@link ChangesRefused}, or with {@link EntriesListed} of those that exist; {@code more}
     * then says that they were too large for one answer.
     */
    @Tag(value = 12, since = FeatureLevel.SCRUB)
    record FindEntries(long callId, GroupId group, GroupId source, List<PlacementKey> keys)
            implements IndexMessage {
        public FindEntries {
            keys = List.copyOf(keys);
        }
    }

    /**
     * The first entries of the range, in their order, as a consistent read finds them.
     *
     * @param more whether others may follow the last one
     */
    @Tag(value = 11, since = FeatureLevel.RECORDS_IN_LOG)
    record EntriesListed(long callId, GroupId group, GroupId source, List<Item> keys, boolean more)
            implements IndexMessage {
        public EntriesListed {
            keys = List.copyOf(keys);
        }
    }
}
