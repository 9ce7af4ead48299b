package dev.stator.storagenode.shard.report;

import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.SequencedMap;

/** Presents a replica to the item count scan. */
record CountedReplica(HostedReplica replica) implements ItemCountScan.Countable {
    @Override
    public GroupId id() {
        return replica.id();
    }

    @Override
    public boolean countable() {
        return replica.isUsable() && replica.partition().serves() && !id().equals(GroupId.SYSTEM);
    }

    @Override
    public long ballotRound() {
        return replica.group().leaderBallot().round();
    }

    @Override
    public long appliedLsn() {
        return Math.min(
                replica.partition().appliedLsn(), replica.partition().committed().changedLsn());
    }

    @Override
    public StoreRange items() {
        return StoreKey.itemsOf(
                replica.descriptor().tableId(), replica.partition().descriptor().range());
    }

    @Override
    public SequencedMap<String, StoreRange> localIndexes() {
        return StoreKey.localIndexesOf(replica.partition().descriptor());
    }

    @Override
    public void damaged(String detail) {
        replica.storage().damaged(detail);
    }

    @Override
    public void corrupt(byte[] key, String detail) {
        replica.storage().corrupt(key, detail);
    }
}
