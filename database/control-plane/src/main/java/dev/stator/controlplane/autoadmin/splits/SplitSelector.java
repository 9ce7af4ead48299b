package dev.stator.controlplane.autoadmin.splits;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.GroupReplica;
import dev.stator.controlplane.autoadmin.records.PlannedSplit;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.InitialPartitions;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.Restore;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Selects the partitions to split, the keys at which to split them, and the children's leaders. */
final class SplitSelector {
    /** A wanted split, before its child has an identifier. */
    record SplitRequest(TableId table, GroupId parent, PlacementKey key, String reason) {}

    private static final String HEAT = "its heat";

    /** The most partitions of all indexes of a table. One log entry has to name them all. */
    static final int INDEX_PARTITIONS_MAX = 1_024;

    /**
     * Limits the splits for hot keys, each of which leaves a range boundary that is at least as
     * long as a hash.
     */
    static final int LONG_BOUNDS_MAX = 128;

    private final AdminContext context;

    SplitSelector(AdminContext context) {
        this.context = context;
    }

    Optional<SplitRequest> of(SplitFinding finding) {
        boolean isolates = finding.verdict() == SplitVerdict.HOT_KEY;
        String reason = finding.verdict() == SplitVerdict.SPLIT_FOR_SIZE ? "its size" : HEAT;
        return context.tables()
                .tableOf(finding.group())
                .filter(table -> !isolates || longBounds(table, finding.group()) < LONG_BOUNDS_MAX)
                .flatMap(table ->
                        finding.key()
                                .map(key -> new SplitRequest(table, finding.group(), key, reason)));
    }

    private long longBounds(TableId table, GroupId group) {
        return context.tables().find(table).stream()
                .flatMap(record -> record.table().partitionsByOwner().values().stream())
                .filter(all -> all.stream().anyMatch(it -> it.groupId() == group.value()))
                .flatMap(List::stream)
                .filter(it -> it.range().from().bytes().size() >= PlacementKey.HASH_BYTES)
                .count();
    }

    /**
     * Returns splits for a table or index with fewer partitions than a new one of its throughput.
     */
    List<SplitRequest> splitsForThroughput(TableRecord record) {
        TableSettings.Billing billing = record.table().settings().billing();
        List<SplitRequest> requests =
                new ArrayList<>(widest(record, record.table().partitions(), billing));
        for (SecondaryIndex.Global index : record.table().schema().globalIndexes()) {
            requests.addAll(
                    widest(
                            record,
                            index.placement().partitions(),
                            new TableSettings.Billing(
                                    billing.mode(),
                                    index.throughput(),
                                    billing.onDemandSinceMillis())));
        }
        return requests;
    }

    private List<SplitRequest> widest(
            TableRecord record,
            List<PartitionDescriptor> partitions,
            TableSettings.Billing billing) {
        int wanted =
                context.savesPartitions()
                        ? InitialPartitions.fewest(billing)
                        : InitialPartitions.count(billing);
        int lacking = wanted - partitions.size();
        if (lacking <= 0
                || record.splits().stream().anyMatch(split -> split.indexIn(partitions) >= 0)) {
            return List.of();
        }
        long widest = partitions.stream().mapToLong(SplitSelector::halfWidth).max().orElse(0);
        return partitions.stream()
                .filter(partition -> halfWidth(partition) > widest / 4 * 3)
                .limit(lacking)
                .map(partition ->
                        new SplitRequest(
                                record.id(),
                                new GroupId(partition.groupId()),
                                PlacementKey.atHash(
                                        partition.range().from().hash() + halfWidth(partition)),
                                "the throughput that it is to serve"))
                .toList();
    }

    /** Returns half the width of the partition's range of hashes. */
    private static long halfWidth(PartitionDescriptor partition) {
        PlacementKey to = partition.range().to();
        return ((to == null ? -1 : to.hash()) - partition.range().from().hash()) >>> 1;
    }

    /** Returns the plan for a request; empty if the state of the table or group forbids a split. */
    Optional<PlannedSplit> plan(SplitRequest request, TableRecord record, GroupId child) {
        List<PartitionDescriptor> partitions = record.table().allPartitions();
        boolean isStable =
                record.status() == TableStatus.ACTIVE
                        && record.isDefined()
                        && record.changingIndex().isEmpty()
                        && !record.isIn(Restore.Phase.INDEXING)
                        && record.splits().stream()
                                .noneMatch(split -> split.parent().equals(request.parent()))
                        && partitions.size() + record.splits().size()
                                < context.host().partitionsMax();
        List<PartitionDescriptor> own = record.table().partitions();
        boolean isWithinLimit =
                partitions.size() - own.size() + record.splits().size() < INDEX_PARTITIONS_MAX
                        || own.stream()
                                .anyMatch(partition ->
                                        partition.groupId() == request.parent().value());
        boolean divides =
                partitions.stream()
                        .anyMatch(partition ->
                                partition.groupId() == request.parent().value()
                                        && partition.range().contains(request.key())
                                        && !partition.range().from().equals(request.key()));
        return context.routes()
                .find(request.parent())
                .filter(route ->
                        isStable
                                && isWithinLimit
                                && divides
                                && route.members().stream()
                                        .allMatch(member -> isAvailable(member, route, record)))
                .map(route ->
                        new PlannedSplit(
                                request.parent(),
                                child,
                                request.key(),
                                childLeader(route, record, request.reason().equals(HEAT)),
                                request.reason()));
    }

    private boolean isAvailable(Member member, GroupRoute route, TableRecord record) {
        return member.role() == Member.Role.STORAGE
                && !context.failures().isDown(member.node())
                && !record.unhosted().contains(new GroupReplica(route.group(), member.node()));
    }

    /**
     * Returns the member that leads the fewest of the table's partitions; a tie goes against the
     * parent's leader. A slow member comes last. So does the leader of a hot parent, and the member
     * to which that leadership will return, since both halves would otherwise heat one node.
     */
    private NodeId childLeader(GroupRoute parent, TableRecord record, boolean isHot) {
        Map<NodeId, Integer> leads = new HashMap<>();
        for (PartitionDescriptor partition : record.table().allPartitions()) {
            context.routes()
                    .find(new GroupId(partition.groupId()))
                    .ifPresent(route -> leads.merge(route.leader(), 1, Integer::sum));
        }
        record.splits().forEach(split -> leads.merge(split.preferredLeader(), 1, Integer::sum));
        return parent.members().stream()
                .map(Member::node)
                .min(
                        Comparator.<NodeId, Boolean>comparing(
                                        node -> isHot && node.equals(parent.leader()))
                                .thenComparing(context.host().speeds()::isSlow)
                                .thenComparing(node ->
                                        isHot && node.equals(parent.members().getFirst().node()))
                                .thenComparingInt(node -> leads.getOrDefault(node, 0))
                                .thenComparing(parent.leader()::equals))
                .orElseThrow();
    }
}
