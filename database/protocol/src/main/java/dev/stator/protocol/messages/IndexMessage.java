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
 * A message that maintains global secondary indexes. Auto-admin sends a table's definition to its
 * partitions, and their leaders send changes to the partitions of the indexes.
 */
@Tag(13)
@To(Address.Role.STORAGE)
public sealed interface IndexMessage extends Message {
    long callId();

    GroupId group();

    /** Returns the group whose replica receives the message at a storage node. */
    default GroupId recipient() {
        return switch (this) {
            case ChangesApplied applied -> applied.source();
            case ChangesRefused refused -> refused.source();
            case EntriesListed listed -> listed.source();
            default -> group();
        };
    }

    /**
     * Auto-admin sends a table's definition to the leader of a partition. It is idempotent, and is
     * answered only on success.
     *
     * @param version the version of the table record
     */
    @Tag(value = 1, since = FeatureLevel.FIRST)
    record DefineTable(long callId, GroupId group, long version, TableDefinition definition)
            implements IndexMessage {}

    /**
     * Auto-admin asks the leader of a partition to end the present shard of the table's stream, and
     * begin another one. It is idempotent. Answered with {@link TableDefined}, and only on success.
     *
     * @param sinceLsn where the shard begins that is to end
     */
    @Tag(value = 7, since = FeatureLevel.NODES_JOIN)
    record EndStreamShard(long callId, GroupId group, String label, long sinceLsn)
            implements IndexMessage {}

    /**
     * The partition has this version of the table record, or a later one.
     *
     * @param backfilled the indexes whose backfill from this partition is complete
     * @param stream the last shard of the table's current or last stream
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
     * Carries changes from the leader of a table's partition to the leader of an index's partition.
     *
     * @param group the index's partition
     * @param source the table's partition
     * @param from the position that the index must have for the changes to apply
     * @param command is appended to the log unchanged; empty to ask for the index's position
     */
    @Tag(value = 3, since = FeatureLevel.FIRST)
    record ApplyChanges(
            long callId, GroupId group, GroupId source, FeedPosition from, Bytes command)
            implements IndexMessage {}

    /**
     * Reports the index's committed position in the source's feed. If the sender expected another
     * one, it must continue from here.
     */
    @Tag(value = 4, since = FeatureLevel.FIRST)
    record ChangesApplied(long callId, GroupId group, GroupId source, FeedPosition position)
            implements IndexMessage {}

    /** This replica of the index cannot apply or list entries now. */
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
