package dev.stator.storagenode.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.Timing;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What keeps the work of a shard independent of its idle replicas. */
class ManyReplicasTest extends ShardFixture {
    @Test
    void aFlushWakesOnlyTheReplicasThatItAdvances() {
        shard.start(Map.of(), 0);
        shard.host(replica(B, A, C));
        shard.onTick(0);
        shard.onStoreFlushed(Map.of(GROUP.value(), 0L), 0);
        assertThat(context().scheduler().idleNanos(0)).isPositive();
        shard.onStoreFlushed(Map.of(GROUP.value(), 1L), 0);
        assertThat(context().scheduler().idleNanos(0)).isZero();
    }

    @Test
    void aGroupThatAClientWaitsForStartsItsElectionOutOfTurn() {
        shard.start(Map.of(), 0);
        GroupId last = new GroupId(400);
        for (int id = 2; id <= last.value(); id++) {
            shard.host(
                    new ReplicaDescriptor(
                            new GroupId(id), id, KeyRange.ALL, replica(B, A, C).members()));
        }
        long now = Timing.DEFAULT.leaseNanos() / 2;
        shard.onTick(now);
        assertThat(replicas().member(last).orElseThrow().isCandidate()).isFalse();
        var get = new PartitionRequest.Get(PlacementKey.FIRST, true, Optional.empty());
        shard.onMessage(
                new Envelope(
                        new Address(A, Address.Role.ROUTER, 0),
                        Address.storage(A),
                        new Message.PartitionCall(1, last, get)),
                now);
        assertThat(replicas().member(last).orElseThrow().isCandidate()).isTrue();
    }

    @Test
    void soDoesTheSystemGroup() {
        shard.start(Map.of(), 0);
        for (int id = 400; id >= GroupId.SYSTEM.value(); id--) {
            shard.host(
                    new ReplicaDescriptor(
                            new GroupId(id), id, KeyRange.ALL, replica(B, A, C).members()));
        }
        shard.onTick(Timing.DEFAULT.leaseNanos() / 2);
        shard.onTick(Timing.DEFAULT.leaseNanos() / 2);
        assertThat(replicas().member(GroupId.SYSTEM).orElseThrow().isCandidate()).isTrue();
    }
}
