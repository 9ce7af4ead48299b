package dev.stator.storagenode.shard;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeId;
import dev.stator.replication.NodeMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;

/** A shard that leads a group of three, and serves it. */
public abstract class ServingFixture extends ShardFixture {
    public Ballot led = Ballot.NONE;

    /** Nothing is in flight, and the clock stands still from then on. */
    @BeforeEach
    void serve() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        shard.onTick(0);
        var answer = new NodeMessage.HeartbeatAnswer(1, 1, 1, 1, true, List.of());
        deliver(B, new Message.BetweenNodes(answer));
        led = lead();
        holdAll(B, C);
    }

    public long lastLsn() {
        return shard.status(0).getFirst().lastLsn();
    }

    /** The disk, the store and these members have all that is proposed. */
    public void holdAll(NodeId... members) {
        shard.flush(0);
        shard.onLogSynced(effects.records, 0);
        long lsn = lastLsn();
        for (NodeId member : members) {
            var accepted = new GroupMessage.Accepted(led, lsn, lsn, lsn, 1);
            deliver(member, new Message.Replication(GROUP, accepted));
        }
        shard.onStoreApplied(GROUP, lsn, 0);
        shard.flush(0);
    }

    public void put() {
        var name = new AttributeValue.S("a");
        var change = new PartitionRequest.Change.Put(Item.of(Map.of("pk", name, "color", name)));
        var write =
                new PartitionRequest.Write(
                        PlacementKey.of(name), change, Optional.empty(), false, false, false);
        deliver(B, new Message.PartitionCall(1, GROUP, write));
        effects.reads.getLast().accept(null);
    }
}
