package dev.stator.storagenode.shard.split;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.SplitMessage.SplitDecided;
import dev.stator.protocol.messages.SplitMessage.SplitPartition;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.replication.ReplicationGroup;
import dev.stator.storagenode.partition.SplitProposer;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds auto-admin's requests for splits, and drives each leader's {@code SplitProposer} until the
 * log has decided.
 */
public final class SplitRequests {
    /**
     * The most entries that a member may lack. With more, the drain would hold writes back and then
     * time out.
     */
    private static final long LAG_ENTRIES_MAX = 2_048;

    /** The most bytes of change records that an index may lack, for the same reason. */
    private static final long LAG_BYTES_MAX = 1L << 20;

    private final ShardContext shard;
    private final SplitApplier splits;
    private final Map<HostedReplica, PendingSplit> requests = new LinkedHashMap<>();

    public SplitRequests(ShardContext shard, SplitApplier splits) {
        this.shard = shard;
        this.splits = splits;
    }

    public void add(HostedReplica replica, Address from, SplitPartition order) {
        PendingSplit present = requests.get(replica);
        if (present == null || present.order.child().equals(order.child())) {
            requests.put(replica, new PendingSplit(replica, from, order));
        }
    }

    /** Advances every request. It is called between events. */
    public void advance() {
        if (!requests.isEmpty()) {
            requests.values().removeIf(PendingSplit::advance);
        }
    }

    private final class PendingSplit implements SplitProposer.GroupView {
        private final HostedReplica replica;
        private final Address from;
        private final SplitPartition order;

        PendingSplit(HostedReplica replica, Address from, SplitPartition order) {
            this.replica = replica;
            this.from = from;
            this.order = order;
        }

        /** Returns whether the request is finished. */
        boolean advance() {
            if (!replica.isUsable() || !replica.leads()) {
                return true;
            }
            Optional<SplitDecided> decided =
                    replica.partition().splitProposer().advance(order, this, shard.nowNanos());
            decided.ifPresent(answer -> shard.send(from, answer));
            return decided.isPresent();
        }

        @Override
        public Optional<String> obstacle() {
            return splits.awaitsSecondStore(replica)
                    ? Optional.of("its last split is not in two stores yet")
                    : lacking(LAG_ENTRIES_MAX, LAG_BYTES_MAX);
        }

        @Override
        public Optional<String> undrained() {
            return replica.partition().committedLsn() < replica.group().lastLsn()
                    ? Optional.of("writes are under way")
                    : lacking(0, 0).or(this::unanswered);
        }

        private Optional<String> unanswered() {
            return replica.indexes().knowsPositions()
                    ? Optional.empty()
                    : Optional.of("an index does not answer");
        }

        private Optional<String> lacking(long entriesMax, long bytesMax) {
            ReplicationGroup group = replica.group();
            Map<NodeId, Long> missing = group.missingEntries();
            if (!group.configuration().successors().isEmpty()
                    || missing.size() != members().size() - 1
                    || members().stream().anyMatch(member -> member.role() != Member.Role.STORAGE)
                    || missing.keySet().stream().anyMatch(group::needsSnapshot)) {
                return Optional.of("its members change, or one lacks its items");
            }
            if (missing.values().stream().anyMatch(entries -> entries > entriesMax)) {
                return Optional.of("a member lags");
            }
            if (replica.indexes().unappliedBytes() > bytesMax) {
                return Optional.of("an index lags");
            }
            return replica.indexes().isRepairing()
                    ? Optional.of("an index is being repaired")
                    : Optional.empty();
        }

        @Override
        public List<Member> members() {
            return replica.group().configuration().members();
        }

        @Override
        public long roundTripNanos() {
            return shard.timing().roundTripNanos();
        }

        @Override
        public long nextLsn() {
            return replica.group().lastLsn() + 1;
        }
    }
}
