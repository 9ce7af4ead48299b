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
import dev.stator.storagenode.shard.leadership.ShardLeadership;
import dev.stator.storagenode.shard.port.SpoolPort;
import dev.stator.storagenode.shard.replica.Backlogs;
import dev.stator.storagenode.shard.replica.HostedReplica;
import dev.stator.storagenode.shard.replica.ReplicaHost;
import dev.stator.storagenode.shard.replica.ReplicaStorage;
import dev.stator.storagenode.shard.report.ShardReporter;
import dev.stator.storagenode.shard.scrub.Scrubber;
import dev.stator.storagenode.shard.snapshot.Snapshots;
import dev.stator.storagenode.shard.split.KeyOwnership;
import dev.stator.storagenode.shard.split.SplitApplier;
import dev.stator.storagenode.shard.split.SplitHost;
import dev.stator.storagenode.shard.split.SplitRequests;
import dev.stator.storagenode.shard.spool.FullCopies;
import dev.stator.storagenode.shard.streamrepair.StreamRepairer;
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
    final ShardReporter reports;
    final KeyOwnership ownership;
    final SplitApplier splits;
    final SplitRequests splitRequests;
    final Snapshots snapshots;
    final HostedReplicas replicas;
    final ShardLeadership leadership;
    final StreamRepairer streamRepairer;
    final @Nullable Scrubber scrubber;
    final @Nullable FullCopies fullCopies;
    private final Backlogs backlogs;

    private final SequencedSet<ReplicaStorage> defective = new LinkedHashSet<>();
    private final Map<HostedReplica, ReplicaRecord.Removal> removed = new LinkedHashMap<>();
    private final List<HostedReplica> unflushed = new ArrayList<>();

    ShardParts(ShardContext shard) {
        this.shard = shard;
        this.reports = new ShardReporter(shard);
        this.backlogs = new Backlogs(shard, reports::sizeBytes);
        this.ownership = new KeyOwnership(shard.port(), this);
        this.splits = new SplitApplier(shard, ownership, this);
        this.splitRequests = new SplitRequests(shard, splits);
        this.snapshots = Snapshots.create(shard, ownership, splits);
        this.replicas =
                new HostedReplicas(
                        shard, this, ownership, snapshots.receiver(), reports.sender().routes());
        this.leadership = new ShardLeadership(shard, replicas.all());
        this.streamRepairer = new StreamRepairer(shard, replicas);
        SpoolPort spool = shard.spool();
        this.fullCopies = spool == null ? null : new FullCopies(shard, spool, replicas.byGroup());
        this.scrubber =
                shard.port()
                        .scrub()
                        .map(port ->
                                new Scrubber(shard, port, snapshots.repairs(), replicas.byGroup()))
                        .orElse(null);
    }

    /** Does the work that has waited for the end of the current events. */
    void flush() {
        defective.forEach(ReplicaStorage::stopIfDefective);
        defective.clear();
        removed.forEach((replica, removal) -> {
            replica.stop(); // The tombstone has its last promise, so it must make no other.
            replicas.drop(replica.id(), Optional.of(removal), () -> {});
        });
        removed.clear();
        splits.advance();
        splitRequests.advance();
        streamRepairer.advance();
        if (scrubber != null) {
            scrubber.advance();
        }
        if (fullCopies != null && replicas.isStarted()) {
            fullCopies.advance();
        }
        for (HostedReplica replica : unflushed) {
            shard.wake(replica);
            replica.flush();
        }
        unflushed.clear();
        shard.timers().onAppended(shard.walWrites().appended());
        shard.parkedReads().flush();
        reports.sendUpdates(replicas.byGroup());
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
    public void removed(HostedReplica replica, ReplicaRecord.Removal removal) {
        removed.put(replica, removal);
    }

    @Override
    public void joined(HostedReplica replica) {
        replicas.joined(replica);
        streamRepairer.examine(replica);
    }

    @Override
    public void logged(GroupId group) {
        ownership.logged(group);
    }

    @Override
    public void leadershipChanged(HostedReplica replica, Ballot ballot, boolean leads) {
        leadership.leadershipChanged(replica, leads);
        if (replica.id().equals(GroupId.SYSTEM)) {
            shard.port().systemLeadership(leads, ballot.round());
        }
        reports.leadershipChanged(replica, ballot, leads);
    }

    @Override
    public void onSplitFinding(SplitFinding finding) {
        reports.onSplitFinding(finding);
    }

    @Override
    public void onCall() {

        snapshots.pacer().onTraffic(shard.nowNanos());
    }

    @Override
    public void onProposed(GroupId group, long lsn) {
        snapshots.pacer().onProposed(group, lsn, shard.nowNanos());
    }

    @Override
    public void onBatch(HostedReplica replica, long lsn, StoreBatch batch) {
        snapshots.repairs().onBatch(replica, batch);
        if (scrubber != null) {
            scrubber.onBatch(replica, lsn, batch);
        }
        snapshots.pacer().onCommitted(replica.id(), lsn, shard.nowNanos());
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
    public void markNoStore(GroupId group) {
        ownership.markNoStore(group);
    }

    @Override
    public void damaged(HostedReplica replica, String detail) {
        snapshots.repairs().onReadFailed(replica, detail);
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
    public void abandonOrphans(ReplicaDescriptor deleted) {
        snapshots.receiver().abandonOrphans(deleted);
    }

    @Override
    public void abandonPartialSnapshot(HostedReplica replica, PlacementKey key) {
        snapshots.receiver().abandonPartialSnapshot(replica, key);
    }
}
