package dev.stator.core.autoadmin;

import dev.stator.core.metadata.Members;
import dev.stator.core.wire.StreamBounds;
import dev.stator.model.Item;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.MemberDescriptor;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What auto-admin keeps of a table.
 *
 * @param version rises with every change
 * @param unhosted replicas that were not known to exist when the table became active; their nodes
 *     are asked on. A replica that is not named here exists or existed, and is never asked for
 *     again: an acceptor made anew could forget what it voted for
 * @param onDemandSwitches when the table was switched to on-demand, milliseconds since 1970; of the
 *     last day at most
 * @param policy null where the table never had one
 * @param streams that it has and had, the latest last; one that ended is forgotten after a while
 * @param isDefined whether all partitions know the latest stream, and when items expire
 * @param splits that are under way
 * @param unknown attributes of the item that a newer version wrote, which are kept
 */
record TableRecord(
        TableDescriptor table,
        long version,
        List<GroupReplica> unhosted,
        List<Long> onDemandSwitches,
        @Nullable ResourcePolicy policy,
        List<StreamRecord> streams,
        boolean isDefined,
        List<PlannedSplit> splits,
        Item unknown) {
    /** Beyond that the oldest stream is forgotten early. */
    static final int MAX_STREAMS = 50;

    TableRecord {
        unhosted = List.copyOf(unhosted);
        onDemandSwitches = List.copyOf(onDemandSwitches);
        streams = List.copyOf(streams);
        splits = List.copyOf(splits);
    }

    static TableRecord created(TableDescriptor table, @Nullable ResourcePolicy policy) {
        TableRecord record =
                new TableRecord(
                        table,
                        1,
                        List.of(),
                        List.of(),
                        policy,
                        List.of(),
                        true,
                        List.of(),
                        Item.EMPTY);
        TableSettings settings = table.settings();
        return settings.stream() == null && settings.timeToLive() == null
                ? record
                : record.redefined(table.identity().createdAtMillis());
    }

    TableId id() {
        return table.id();
    }

    TableStatus status() {
        return table.status();
    }

    TableRecord changed(TableDescriptor newTable) {
        return changed(newTable, onDemandSwitches);
    }

    TableRecord changed(TableDescriptor newTable, List<Long> newOnDemandSwitches) {
        return new TableRecord(
                newTable,
                version + 1,
                unhosted,
                newOnDemandSwitches,
                policy,
                streams,
                isDefined,
                splits,
                unknown);
    }

    TableRecord hosted(TableDescriptor newTable, List<GroupReplica> newUnhosted) {
        return new TableRecord(
                newTable,
                version + 1,
                newUnhosted,
                onDemandSwitches,
                policy,
                streams,
                isDefined,
                splits,
                unknown);
    }

    TableRecord withPolicy(ResourcePolicy newPolicy) {
        return new TableRecord(
                table,
                version + 1,
                unhosted,
                onDemandSwitches,
                newPolicy,
                streams,
                isDefined,
                splits,
                unknown);
    }

    TableRecord withUnknown(Item attributes) {
        return new TableRecord(
                table,
                version,
                unhosted,
                onDemandSwitches,
                policy,
                streams,
                isDefined,
                splits,
                attributes);
    }

    private TableRecord with(long newVersion, List<StreamRecord> newStreams, boolean defined) {
        return new TableRecord(
                table,
                newVersion,
                unhosted,
                onDemandSwitches,
                policy,
                newStreams,
                defined,
                splits,
                unknown);
    }

    /** The same version, with its partitions and their shards taken out or put back. */
    TableRecord withParts(TableDescriptor sameTable, List<StreamRecord> sameStreams) {
        return changed(sameTable).with(version, sameStreams, isDefined);
    }

    // ---- Streams

    /** The stream that the table has, or had last; null where there is none, or it is forgotten. */
    @Nullable StreamRecord latestStream() {
        return streams.isEmpty() ? null : streams.getLast();
    }

    /** What the partitions are to know: of a table that is DELETING, that its stream ended. */
    TableDefinition definition() {
        StreamRecord latest = latestStream();
        return new TableDefinition(
                table.schema(),
                latest == null ? table.settings().stream() : latest.settings(),
                table.settings().timeToLive());
    }

    /** The same, as part of a change of its settings that partitions are to be told of. */
    TableRecord redefined(long nowMillis) {
        TableSettings.Stream wanted = table.settings().stream();
        StreamRecord latest = latestStream();
        List<StreamRecord> changed = new ArrayList<>(streams);
        if (wanted != null && (latest == null || !latest.label().equals(wanted.label()))) {
            if (wanted.enabled()) {
                changed.add(StreamRecord.created(wanted, nowMillis));
                if (changed.size() > MAX_STREAMS) {
                    changed.removeFirst();
                }
            }
        } else if (wanted != null && !wanted.enabled()) {
            changed.set(changed.size() - 1, changed.getLast().disabled());
        }
        return with(version, changed, false);
    }

    /** The same without an enabled stream, as part of the deletion of the table. */
    TableRecord withStreamEnded() {
        StreamRecord latest = latestStream();
        if (latest == null || !latest.settings().enabled()) {
            return this;
        }
        List<StreamRecord> changed = new ArrayList<>(streams);
        changed.set(changed.size() - 1, latest.disabled());
        return with(version, changed, isDefined);
    }

    /**
     * All partitions know the table as it is.
     *
     * @param bounds of the latest stream, as each partition answered
     */
    TableRecord defined(List<StreamBounds> bounds, long nowMillis) {
        List<StreamRecord> changed = new ArrayList<>(streams);
        if (!changed.isEmpty()) {
            changed.set(changed.size() - 1, changed.getLast().settled(bounds, nowMillis));
        }
        return with(version + 1, changed, true);
    }

    /** Whether no partition has still to learn that a stream began or ended. */
    boolean isStreamSettled() {
        StreamRecord latest = latestStream();
        return latest == null || latest.isSettled();
    }

    /**
     * The same where partitions have told of the last shards of the stream.
     *
     * @return empty where they are those that the record has
     */
    Optional<TableRecord> withShards(Map<GroupId, StreamBounds> told, long nowMillis) {
        StreamRecord latest = latestStream();
        if (latest == null) {
            return Optional.empty();
        }
        // Who finds one shard that goes on from a split must find both.
        Map<GroupId, StreamBounds> unsplit = new TreeMap<>(told);
        splits.forEach(split -> unsplit.remove(split.parent()));
        StreamRecord known = latest.with(unsplit, table, nowMillis);
        List<StreamRecord> changed = new ArrayList<>(streams);
        changed.set(changed.size() - 1, known);
        return known.equals(latest) ? Optional.empty() : Optional.of(withStreams(changed));
    }

    TableRecord withStreams(List<StreamRecord> kept) {
        return with(version + 1, kept, isDefined);
    }

    /**
     * The same with other members of its groups.
     *
     * @param of each partition; empty where they are those that the record has
     */
    Optional<TableRecord> withMembers(Function<PartitionDescriptor, List<MemberDescriptor>> of) {
        TableDescriptor changed =
                table.withPartitions(withMembers(table.partitions(), of))
                        .withSchema(
                                table.schema()
                                        .withGlobalIndexes(
                                                table.schema().globalIndexes().stream()
                                                        .map(index -> withMembers(index, of))
                                                        .toList()));
        if (changed.equals(table)) {
            return Optional.empty();
        }
        // Partitions send changes to the members of indexes that they know.
        boolean known = isDefined && changed.schema().equals(table.schema());
        return Optional.of(changed(changed).with(version + 1, streams, known));
    }

    private static SecondaryIndex.Global withMembers(
            SecondaryIndex.Global index, Function<PartitionDescriptor, List<MemberDescriptor>> of) {
        SecondaryIndex.Placement placement = index.placement();
        return index.withPlacement(
                new SecondaryIndex.Placement(
                        placement.id(), withMembers(placement.partitions(), of)));
    }

    private static List<PartitionDescriptor> withMembers(
            List<PartitionDescriptor> partitions,
            Function<PartitionDescriptor, List<MemberDescriptor>> of) {
        return partitions.stream()
                .map(partition ->
                        new PartitionDescriptor(
                                partition.partitionId(),
                                partition.range(),
                                partition.groupId(),
                                of.apply(partition)))
                .toList();
    }

    // ---- Splits

    TableRecord withSplits(List<PlannedSplit> planned) {
        return new TableRecord(
                table,
                version + 1,
                unhosted,
                onDemandSwitches,
                policy,
                streams,
                isDefined,
                planned,
                unknown);
    }

    TableRecord without(PlannedSplit over) {
        return withSplits(splits.stream().filter(split -> !split.equals(over)).toList());
    }

    /** The split was made at an LSN of the parent. */
    TableRecord split(PlannedSplit split, long lsn, long nowMillis) {
        int place = split.placeIn(table.partitions());
        if (place >= 0) {
            return changed(table.withPartitions(split.madeIn(table.partitions())))
                    .with(
                            version,
                            streams.stream()
                                    .map(stream ->
                                            stream.split(place, split.parent(), lsn, nowMillis))
                                    .toList(),
                            isDefined)
                    .without(split);
        }
        List<SecondaryIndex.Global> indexes =
                table.schema().globalIndexes().stream()
                        .map(index ->
                                index.withPlacement(
                                        new SecondaryIndex.Placement(
                                                index.placement().id(),
                                                split.madeIn(index.placement().partitions()))))
                        .toList();
        // The table's partitions send changes to those of the index that they know.
        return changed(table.withSchema(table.schema().withGlobalIndexes(indexes)))
                .with(version, streams, false)
                .without(split);
    }

    /** Returns the global index that is being created or deleted; there is at most one. */
    Optional<SecondaryIndex.Global> changingIndex() {
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            IndexStatus status = index.state().status();
            if (status == IndexStatus.CREATING || status == IndexStatus.DELETING) {
                return Optional.of(index);
            }
        }
        return Optional.empty();
    }

    /** Whether the table itself may have a partition that the record lacks. */
    boolean mayLackPartition() {
        return splits.stream().anyMatch(split -> split.placeIn(table.partitions()) >= 0);
    }

    /** Every replica that the table has, or is to have. */
    SortedSet<GroupReplica> replicas() {
        SortedSet<GroupReplica> replicas = new TreeSet<>();
        for (PartitionDescriptor partition : table.allPartitions()) {
            for (Member member : Members.of(partition)) {
                replicas.add(new GroupReplica(new GroupId(partition.groupId()), member.node()));
                for (PlannedSplit split : splits) {
                    if (split.parent().value() == partition.groupId()) {
                        replicas.add(new GroupReplica(split.child(), member.node()));
                    }
                }
            }
        }
        return replicas;
    }
}
