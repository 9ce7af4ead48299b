package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.Item;
import dev.stator.model.key.XxHash64;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.MemberDescriptor;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.PolicyRevisions;
import dev.stator.model.table.Restore;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.partitions.Members;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Auto-admin's record of one table.
 *
 * @param version rises with every change
 * @param unhosted the replicas that were not confirmed when the table became active; their nodes
 *     are still asked to host them. Any other replica exists or existed, and is never requested
 *     again, because a recreated acceptor would have forgotten its votes
 * @param onDemandSwitches the times, in milliseconds since 1970, at which the table was switched to
 *     on-demand within the last day
 * @param policy null if the table never had one
 * @param streams the current and former streams, the latest last; an ended one is forgotten after
 *     the retention period
 * @param ofNextStream what the stream of a restored table gets when it begins, after the load
 * @param isDefined whether all partitions know the table's current definition
 * @param splits the splits in progress
 * @param unknown the attributes that a newer version wrote; they are preserved
 */
public record TableRecord(
        TableDescriptor table,
        long version,
        List<GroupReplica> unhosted,
        List<Long> onDemandSwitches,
        @Nullable ResourcePolicy policy,
        List<StreamRecord> streams,
        StreamResource ofNextStream,
        boolean isDefined,
        List<PlannedSplit> splits,
        Item unknown) {
    /** How many streams a record keeps. Beyond that the oldest is forgotten early. */
    static final int MAX_STREAMS = 50;

    public TableRecord {
        unhosted = List.copyOf(unhosted);
        onDemandSwitches = List.copyOf(onDemandSwitches);
        streams = List.copyOf(streams);
        splits = List.copyOf(splits);
    }

    public static TableRecord created(TableDescriptor table, @Nullable ResourcePolicy policy) {
        TableRecord record =
                new TableRecord(
                        table,
                        1,
                        List.of(),
                        List.of(),
                        policy,
                        List.of(),
                        StreamResource.NONE,
                        true,
                        List.of(),
                        Item.EMPTY);
        return record.isIn(Restore.Phase.LOADING)
                ? record
                : record.withStreamAndExpiryBegun(table.identity().createdAtMillis());
    }

    private TableRecord withStreamAndExpiryBegun(long nowMillis) {
        TableSettings settings = table.settings();
        return settings.stream() == null && settings.timeToLive() == null
                ? this
                : redefined(nowMillis);
    }

    public TableId id() {
        return table.id();
    }

    public TableStatus status() {
        return table.status();
    }

    public TableRecord changed(TableDescriptor newTable) {
        return changed(newTable, onDemandSwitches);
    }

    public TableRecord changed(TableDescriptor newTable, List<Long> newOnDemandSwitches) {
        return new TableRecord(
                newTable,
                version + 1,
                unhosted,
                newOnDemandSwitches,
                policy,
                streams,
                ofNextStream,
                isDefined,
                splits,
                unknown);
    }

    public TableRecord hosted(TableDescriptor newTable, List<GroupReplica> newUnhosted) {
        return new TableRecord(
                newTable,
                version + 1,
                newUnhosted,
                onDemandSwitches,
                policy,
                streams,
                ofNextStream,
                isDefined,
                splits,
                unknown);
    }

    public TableRecord withPolicy(ResourcePolicy newPolicy) {
        return new TableRecord(
                table,
                version + 1,
                unhosted,
                onDemandSwitches,
                newPolicy,
                streams,
                ofNextStream,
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
                ofNextStream,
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
                newStreams.isEmpty() ? ofNextStream : StreamResource.NONE,
                defined,
                splits,
                unknown);
    }

    /** Returns the same version with its partitions and their stream shards removed or restored. */
    TableRecord withParts(TableDescriptor sameTable, List<StreamRecord> sameStreams) {
        return changed(sameTable).with(version, sameStreams, isDefined);
    }

    // ---- Policies

    /** Returns the table as routers receive it from feature level 10 on. */
    public TableDescriptor withPolicyRevisions() {
        StreamRecord latest = latestStream();
        StreamResource stream = latest == null ? StreamResource.NONE : latest.resource();
        if ((policy == null || !policy.isEvaluated())
                && streams.stream().allMatch(each -> each.resource().equals(StreamResource.NONE))) {
            return table;
        }
        byte[] tags = stream.tags().toString().getBytes(StandardCharsets.UTF_8);
        PolicyRevisions revisions =
                new PolicyRevisions(
                        version,
                        ResourcePolicy.revisionInEffect(policy),
                        ResourcePolicy.revisionInEffect(stream.policy()),
                        stream.tags().isEmpty() ? 0 : XxHash64.hash(tags, 0, tags.length) | 1);
        return table.withSettings(table.settings().withPolicies(revisions));
    }

    /** Names the table and the streams whose policies are not evaluated. */
    public List<String> ignoredPolicies() {
        String name = table.accountId() + "/" + table.name();
        List<String> names = new ArrayList<>();
        if (ResourcePolicy.isIgnored(policy)) {
            names.add(name);
        }
        streams.stream()
                .filter(stream -> ResourcePolicy.isIgnored(stream.resource().policy()))
                .forEach(stream -> names.add(name + "/stream/" + stream.label()));
        return names;
    }

    public AdminResponse.Access access() {
        return access(table.settings().tags(), policy);
    }

    public AdminResponse.Access access(StreamRecord stream) {
        return access(stream.resource().tags(), stream.resource().policy());
    }

    private AdminResponse.Access access(
            SequencedMap<String, String> tags, @Nullable ResourcePolicy ofResource) {
        return new AdminResponse.Access(
                Optional.of(withPolicyRevisions().header()),
                tags,
                ResourcePolicy.inEffect(ofResource));
    }

    // ---- Restores

    /** Returns whether a restore is filling the table, and is in this phase. */
    public boolean isIn(Restore.Phase phase) {
        Restore restore = table.settings().restore();
        return restore != null && restore.phase() == phase;
    }

    /** Returns this version, with the tags and the policy for the stream that is yet to begin. */
    public TableRecord withNextStream(StreamResource resource) {
        return new TableRecord(
                table,
                version,
                unhosted,
                onDemandSwitches,
                policy,
                streams,
                resource,
                isDefined,
                splits,
                unknown);
    }

    /** Returns the next version, with another state of the restore. */
    public TableRecord withRestore(Restore restore) {
        return changed(table.withSettings(table.settings().withRestore(restore)));
    }

    /** Returns the next version, after the loader has written all items. */
    public TableRecord loaded(long nowMillis) {
        Restore restore = Objects.requireNonNull(table.settings().restore());
        return withRestore(restore.in(Restore.Phase.INDEXING)).withStreamAndExpiryBegun(nowMillis);
    }

    /** Returns the next version, which deletes a table whose restore has failed. */
    public TableRecord abandoned() {
        TableSettings settings = table.settings().withRestore(null).withRecovery(null);
        return changed(
                        table.withSettings(streams.isEmpty() ? settings.withStream(null) : settings)
                                .withStatus(TableStatus.DELETING))
                .withStreamEnded();
    }

    /**
     * Returns the next version, which deletes the table and leaves nothing of it: no stream, no
     * system backup, and no replica that other regions are told about.
     */
    public TableRecord discarded() {
        TableSettings settings =
                table.settings()
                        .withDeletionProtection(false)
                        .withRecovery(null)
                        .withStream(null)
                        .withGlobal(null)
                        .withFormer(GlobalTable.FormerReplicas.NONE);
        return changed(table.withSettings(settings).withStatus(TableStatus.DELETING))
                .with(version + 1, List.of(), isDefined);
    }

    // ---- Streams

    /** Returns the table's current or last stream; null if it has none, or that is forgotten. */
    public @Nullable StreamRecord latestStream() {
        return streams.isEmpty() ? null : streams.getLast();
    }

    /** Returns the tags and the policy of the stream that is enabled, if there is one. */
    public StreamResource ofEnabledStream() {
        StreamRecord latest = latestStream();
        return latest != null && latest.settings().enabled() ? latest.resource() : ofNextStream;
    }

    /** Returns what the partitions must know. For a DELETING table the stream in it is disabled. */
    public TableDefinition definition() {
        if (isIn(Restore.Phase.LOADING)) {
            // Loaded items belong in no stream, and a partition refuses them after any delete.
            return TableDefinition.of(table.schema().withGlobalIndexes(List.of()));
        }
        StreamRecord latest = latestStream();
        return new TableDefinition(
                schemaOfPartitions(),
                latest == null ? table.settings().stream() : latest.settings(),
                table.settings().timeToLive(),
                TableDefinition.of(table).global());
    }

    /**
     * The partitions of a restored table learn of its global indexes after the load, and backfill
     * them.
     */
    private TableSchema schemaOfPartitions() {
        TableSchema schema = table.schema();
        if (!isIn(Restore.Phase.INDEXING)) {
            return schema;
        }
        SecondaryIndex.State backfilling = new SecondaryIndex.State(IndexStatus.CREATING, true);
        return schema.withGlobalIndexes(
                schema.globalIndexes().stream()
                        .map(index -> index.withState(backfilling))
                        .toList());
    }

    /** Returns this version with its streams matched to its settings, and marked as not defined. */
    public TableRecord redefined(long nowMillis) {
        TableSettings.Stream wanted = table.settings().stream();
        StreamRecord latest = latestStream();
        List<StreamRecord> changed = new ArrayList<>(streams);
        if (wanted != null && (latest == null || !latest.label().equals(wanted.label()))) {
            if (wanted.enabled()) {
                changed.add(StreamRecord.created(wanted, nowMillis).with(ofNextStream));
                if (changed.size() > MAX_STREAMS) {
                    changed.removeFirst();
                }
            }
        } else if (wanted != null && !wanted.enabled()) {
            changed.set(changed.size() - 1, changed.getLast().disabled());
        }
        return with(version, changed, false);
    }

    /**
     * Returns this version with its streams as the table's deletion leaves them at a feature level.
     */
    public TableRecord withStreamsOfDeleted(int level) {
        TableRecord ended = withStreamEnded();
        return level < FeatureLevel.STREAM_ENDS
                ? ended
                : ended.with(
                        ended.version,
                        ended.streams.stream().map(StreamRecord::withEnds).toList(),
                        ended.isDefined);
    }

    /** Returns this version with its stream disabled. */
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
     * Returns the next version, which notes that all partitions know the definition.
     *
     * @param bounds each partition's bounds of the latest stream
     */
    public TableRecord defined(List<StreamBounds> bounds, long nowMillis) {
        List<StreamRecord> changed = new ArrayList<>(streams);
        if (!changed.isEmpty()) {
            changed.set(changed.size() - 1, changed.getLast().confirmed(bounds, nowMillis));
        }
        return with(version + 1, changed, true);
    }

    /** Returns whether all partitions know that the latest stream has begun or ended. */
    public boolean isStreamConfirmed() {
        StreamRecord latest = latestStream();
        return latest == null || latest.isConfirmed();
    }

    /**
     * Returns the next version, with the last stream shards that partitions have reported.
     *
     * @return empty if the record has these shards already
     */
    public Optional<TableRecord> withShards(Map<GroupId, StreamBounds> reported, long nowMillis) {
        StreamRecord latest = latestStream();
        if (latest == null) {
            return Optional.empty();
        }
        // A split's parent is skipped, because a reader that finds one of its child shards must
        // find both.
        Map<GroupId, StreamBounds> unsplit = new TreeMap<>(reported);
        splits.forEach(split -> unsplit.remove(split.parent()));
        StreamRecord known = latest.with(unsplit, table, nowMillis);
        List<StreamRecord> changed = new ArrayList<>(streams);
        changed.set(changed.size() - 1, known);
        return known.equals(latest) ? Optional.empty() : Optional.of(withStreams(changed));
    }

    public TableRecord withStreams(List<StreamRecord> kept) {
        return with(version + 1, kept, isDefined);
    }

    /**
     * Returns the next version, with other members; empty if no member changes.
     *
     * @param of returns the members of each partition
     */
    public Optional<TableRecord> withMembers(
            Function<PartitionDescriptor, List<MemberDescriptor>> of) {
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
        // Partitions send changes to the index members that they know, so they must learn new ones.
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
                .map(partition -> {
                    List<MemberDescriptor> members = of.apply(partition);
                    return members.equals(partition.members())
                            ? partition
                            : new PartitionDescriptor(
                                    partition.partitionId(),
                                    partition.range(),
                                    partition.groupId(),
                                    members);
                })
                .toList();
    }

    // ---- Splits

    public TableRecord withSplits(List<PlannedSplit> planned) {
        return new TableRecord(
                table,
                version + 1,
                unhosted,
                onDemandSwitches,
                policy,
                streams,
                ofNextStream,
                isDefined,
                planned,
                unknown);
    }

    public TableRecord without(PlannedSplit over) {
        return withSplits(splits.stream().filter(split -> !split.equals(over)).toList());
    }

    /** Returns the record after the split was made at this LSN of the parent. */
    public TableRecord split(PlannedSplit split, long lsn, long nowMillis) {
        int position = split.indexIn(table.partitions());
        if (position >= 0) {
            return changed(table.withPartitions(split.applyTo(table.partitions())))
                    .with(
                            version,
                            streams.stream()
                                    .map(stream ->
                                            stream.split(position, split.parent(), lsn, nowMillis))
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
                                                split.applyTo(index.placement().partitions()))))
                        .toList();
        // The table's partitions must learn the index's new partition, to send it changes.
        return changed(table.withSchema(table.schema().withGlobalIndexes(indexes)))
                .with(version, streams, false)
                .without(split);
    }

    /** Returns the global index that is being created or deleted; there is at most one. */
    public Optional<SecondaryIndex.Global> changingIndex() {
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            IndexStatus status = index.state().status();
            if (status == IndexStatus.CREATING || status == IndexStatus.DELETING) {
                return Optional.of(index);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns whether a split in progress may have given the table a partition that the record
     * lacks.
     */
    public boolean mayLackPartition() {
        return splits.stream().anyMatch(split -> split.indexIn(table.partitions()) >= 0);
    }

    /** Returns every replica that the table has or is planned to have. */
    public SortedSet<GroupReplica> replicas() {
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
