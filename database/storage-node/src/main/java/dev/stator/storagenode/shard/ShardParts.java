package dev.stator.storagenode.shard;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.hosting.HostedReplicas;
import dev.stator.storagenode.shard.leadership.HandOver;
import dev.stator.storagenode.shard.port.SpoolPort;
import dev.stator.storagenode.shard.replica.Backlogs;
import dev.stator.storagenode.shard.replica.HostedReplica;
import dev.stator.storagenode.shard.replica.ReplicaHost;
import dev.stator.storagenode.shard.replica.ReplicaStorage;
import dev.stator.storagenode.shard.report.Reports;
import dev.stator.storagenode.shard.scrub.Scrubber;
import dev.stator.storagenode.shard.snapshot.Snapshots;
import dev.stator.storagenode.shard.split.KeyOwnership;
import dev.stator.storagenode.shard.split.SplitApplier;
import dev.stator.storagenode.shard.split.SplitHost;
import dev.stator.storagenode.shard.split.SplitRequests;
import dev.stator.storagenode.shard.spool.Bases;
import dev.stator.storagenode.shard.streamrepair.RecordHealer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Creates the parts of a shard, and routes the calls that go from a lower package to a higher one.
 * It also keeps the work that must wait until the current events are handled.
 */
final class ShardParts implements ReplicaHost, SplitHost {
    final ShardContext shard;
    final Reports reports;
    final KeyOwnership ownership;
    final SplitApplier splits;
    final SplitRequests splitRequests;
    final Snapshots snapshots;
    final HostedReplicas replicas;
    final HandOver handOver;
    final RecordHealer healer;
    final @Nullable Scrubber scrubber;
    final @Nullable Bases bases;
    private final Backlogs backlogs;

    private final SequencedSet<ReplicaStorage> defective = new LinkedHashSet<>();
    private final Map<HostedReplica, ReplicaRecord.Removal> removed = new LinkedHashMap<>();
    private final List<HostedReplica> unflushed = new ArrayList<>();

    ShardParts(ShardContext shard) {
        this.shard = shard;
        this.reports = new Reports(shard);
        this.backlogs = new Backlogs(shard, reports::sizeBytes);
        this.ownership = new KeyOwnership(shard.port(), this);
        this.splits = new SplitApplier(shard, ownership, this);
        this.splitRequests = new SplitRequests(shard, splits);
        this.snapshots = Snapshots.create(shard, ownership, splits);
        this.replicas =
                new HostedReplicas(
                        shard, this, ownership, snapshots.receiver(), reports.sender().routes());
        this.handOver = new HandOver(shard, replicas.all());
        this.healer = new RecordHealer(shard, replicas);
        SpoolPort spool = shard.spool();
        this.bases = spool == null ? null : new Bases(shard, spool, replicas.byGroup());
        this.scrubber =
                shard.port()
                        .scrub()
                        .map(port ->
                                new Scrubber(shard, port, snapshots.repairs(), replicas.byGroup()))
                        .orElse(null);
    }

    /** Does the work that has waited for the end of the current events. */
    void flush() {
        defective.forEach(ReplicaStorage::settleDefect);
        defective.clear();
        removed.forEach((replica, left) -> {
            replica.stop(); // The tombstone has its last promise, so it must make no other.
            replicas.drop(replica.id(), Optional.of(left), () -> {});
        });
        removed.clear();
        splits.advance();
        splitRequests.advance();
        healer.advance();
        if (scrubber != null) {
            scrubber.advance();
        }
        if (bases != null && replicas.isStarted()) {
            bases.advance();
        }
        for (HostedReplica replica : unflushed) {
            shard.wake(replica);
            replica.flush();
        }
        unflushed.clear();
        shard.parkedReads().flush();
        reports.tellNews(replicas.byGroup());
    }

    // ---- ReplicaHost

    @Override
    public Backlogs backlogs() {
        return backlogs;
    }

    @Override
    public void flushLater(HostedReplica replica) {
        unflushed.add(replica);
    }

    @Override
    public void onDefect(ReplicaStorage storage) {
        defective.add(storage);
    }

    @Override
    public void removed(HostedReplica replica, ReplicaRecord.Removal left) {
        removed.put(replica, left);
    }

    @Override
    public void joined(HostedReplica replica) {
        replicas.joined(replica);
        healer.examine(replica);
    }

    @Override
    public void logged(GroupId group) {
        ownership.logged(group);
    }

    @Override
    public void leadershipChanged(HostedReplica replica, Ballot ballot, boolean leads) {
        handOver.leadershipChanged(replica, leads);
        if (replica.id().equals(GroupId.SYSTEM)) {
            shard.port().systemLeadership(leads, ballot.round());
        }
        reports.leadershipChanged(replica, ballot, leads);
    }

    @Override
    public void found(SplitFinding finding) {
        reports.found(finding);
    }

    @Override
    public void onCall() {

        snapshots.pace().onTraffic(shard.nowNanos());
    }

    @Override
    public void onProposed(GroupId group, long lsn) {
        snapshots.pace().onProposed(group, lsn, shard.nowNanos());
    }

    @Override
    public void onTaken(HostedReplica replica, long lsn, StoreBatch batch) {
        snapshots.repairs().onTaken(replica, batch);
        if (scrubber != null) {
            scrubber.onTaken(replica, lsn, batch);
        }
        snapshots.pace().onCommitted(replica.id(), lsn, shard.nowNanos());
    }

    @Override
    public boolean holdsBack(HostedReplica replica, LogEntry entry) {
        return splits.holdsBack(replica, entry);
    }

    @Override
    public void forgetSplits(HostedReplica replica) {
        splits.forget(replica);
    }

    @Override
    public void snapshotNeeded(HostedReplica replica, NodeId follower) {
        snapshots.sender().offer(replica, follower);
    }

    @Override
    public void forgetSnapshot(GroupId group) {
        snapshots.receiver().forget(group);
    }

    @Override
    public void markVoid(GroupId group) {
        ownership.markVoid(group);
    }

    @Override
    public void damaged(HostedReplica replica, String detail) {
        snapshots.repairs().met(replica, detail);
    }

    @Override
    public boolean isDamaged(HostedReplica replica) {
        return snapshots.repairs().isDamaged(replica);
    }

    @Override
    public void retryLater(Runnable again) {
        snapshots.repairs().retryLater(again);
    }

    // ---- SplitHost

    @Override
    public Optional<HostedReplica> member(GroupId group) {
        return replicas.member(group);
    }

    @Override
    public void hostChild(ReplicaDescriptor child, long lsn) {
        replicas.hostChild(child, lsn);
    }

    @Override
    public void wasSplit(HostedReplica parent) {
        reports.wasSplit(parent);
    }

    @Override
    public void giveUpOrphans(ReplicaDescriptor deleted) {
        snapshots.receiver().giveUpOrphans(deleted);
    }

    @Override
    public void giveUpPart(HostedReplica replica, PlacementKey key) {
        snapshots.receiver().giveUpPart(replica, key);
    }
}
