package dev.stator.storagenode.shard.report;

import dev.stator.model.table.MemberDescriptor;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.messages.MetadataMessage.CommittedSplit;
import dev.stator.protocol.messages.MetadataMessage.GroupContents;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.OwnedPartition;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.protocol.partitions.Members;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Reports a shard's groups to MemDS and auto-admin: changes at once, and one page of everything
 * each second.
 */
public final class ShardReporter {
    private static final long REPORT_NANOS = 1_000_000_000L;

    /** The most findings reported per second. The hottest partitions come first. */
    private static final int FINDINGS_MAX = 256;

    private final ShardContext shard;
    private final ReportSender sender;
    private final RouteReporter routes;
    private final ItemCountScan itemCounts;

    private final Map<GroupId, SplitFinding> findings = new TreeMap<>();
    private long nextNanos;

    public ShardReporter(ShardContext shard) {
        this.shard = shard;
        this.sender =
                new ReportSender(shard.address().node(), shard.peers().storageNodes(), shard::send);
        this.routes = sender.routes();
        this.nextNanos = shard.nowNanos();
        this.itemCounts =
                new ItemCountScan(
                        (range, collector, done, damaged) ->
                                shard.port()
                                        .scanStore(
                                                new ShardPort.StoreScan(range, true, collector),
                                                done,
                                                damaged),
                        () -> shard.port().splitLimits().sizeBytes(),
                        shard.nowNanos());
    }

    public ReportSender sender() {
        return sender;
    }

    public void leadershipChanged(HostedReplica replica, Ballot ballot, boolean leads) {
        if (leads) {
            routes.addLed(
                    new GroupRoute(
                            replica.id(),
                            shard.address().node(),
                            replica.group().configuration().members(),
                            ballot.round()));
        } else {
            routes.removeLed(replica.id());
            itemCounts.forget(replica.id());
        }
    }

    /** Returns the size of a group's items at the last count, if this shard has counted them. */
    public OptionalLong sizeBytes(GroupId group) {
        return itemCounts.sizeBytes(group);
    }

    public void onSplitFinding(SplitFinding finding) {
        if (!finding.group().equals(GroupId.SYSTEM)) {
            findings.put(finding.group(), finding);
        }
    }

    /**
     * Discards the count and the heat of a parent, which include its child's, and reports the
     * split.
     */
    public void wasSplit(HostedReplica replica) {
        replica.storage().resetHeat();
        findings.remove(replica.id());
        itemCounts.forget(replica.id());
        routes.reportAgain(replica.id());
    }

    /** Reports the leaderships gained and the splits applied since the last call. */
    public void sendUpdates(Map<GroupId, HostedReplica> replicas) {
        if (sender.hasUpdates()) {
            sender.sendUpdates(new ReplicaSource(replicas));
        }
    }

    public void onTick(NavigableMap<GroupId, HostedReplica> replicas, long nowNanos) {
        itemCounts.onTick(replicas, CountedReplica::new, nowNanos);
        if (nowNanos - nextNanos >= 0) {
            nextNanos = nowNanos + REPORT_NANOS;
            sender.sendPage(new ReplicaSource(replicas));
            sendFindings();
        }
    }

    private void sendFindings() {
        List<SplitFinding> reported = new ArrayList<>(itemCounts.oversized());
        findings.values().stream()
                .sorted(Comparator.comparingLong(SplitFinding::load).reversed())
                .limit(FINDINGS_MAX)
                .forEach(reported::add);
        findings.clear();
        if (!reported.isEmpty() && shard.port().featureLevel() >= FeatureLevel.SPLITS) {
            sender.sendToAdmins(new SplitMessage.FindingsReported(reported));
        }
    }

    private final class ReplicaSource implements ReportSender.Source {
        private final Map<GroupId, HostedReplica> byGroup;

        ReplicaSource(Map<GroupId, HostedReplica> byGroup) {
            this.byGroup = byGroup;
        }

        @Override
        public Optional<CommittedSplit> lastSplit(GroupId group) {
            HostedReplica parent = byGroup.get(group);
            return parent == null || shard.port().featureLevel() < FeatureLevel.SPLITS_ANNOUNCED
                    ? Optional.empty()
                    : parent.partition()
                            .committed()
                            .splits()
                            .last()
                            .map(split -> committedSplit(parent, split));
        }

        @Override
        public SequencedMap<NodeId, Long> missingEntries(GroupId group) {
            HostedReplica replica = byGroup.get(group);
            return replica == null
                    ? Collections.emptySortedMap()
                    : replica.group().missingEntries();
        }

        @Override
        public Optional<GroupContents> contents(GroupId group) {
            return itemCounts.contents(group);
        }
    }

    private static CommittedSplit committedSplit(HostedReplica parent, SplitHistory.Split split) {
        long child = split.child().value();
        List<MemberDescriptor> members =
                parent.group().configuration().members().stream().map(Members::describe).toList();
        return new CommittedSplit(
                parent.id(),
                new OwnedPartition(
                        new TableId(parent.descriptor().tableId()),
                        new PartitionDescriptor(child, split.range(), child, members)));
    }
}
