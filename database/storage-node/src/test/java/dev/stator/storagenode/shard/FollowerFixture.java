package dev.stator.storagenode.shard;

import dev.stator.protocol.messages.Message;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.replication.NodeMessage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;

/** A follows B, which has the whole log cut as soon as it is committed. */
public abstract class FollowerFixture extends ShardFixture {
    public static final Ballot LED = new Ballot(3, B);

    public long nowNanos;
    private long lastLsn;

    @BeforeEach
    void follow() {
        effects.backlogHasSpace = true;
        shard.start(Map.of(), 0);
        shard.host(replica(B, A, C));
    }

    /** One more entry is committed and flushed. */
    public LogEntry commit(byte[] command) {
        LogEntry entry = new LogEntry(++lastLsn, LED, LogEntry.Kind.COMMAND, command);
        Ballot previous = lastLsn == 1 ? Ballot.NONE : LED;
        answer(
                new GroupMessage.Accept(
                        LED, lastLsn - 1, previous, List.of(entry), lastLsn, lastLsn, 1),
                nowNanos);
        shard.onLogSynced(effects.records, nowNanos);
        shard.onStoreApplied(GROUP, lastLsn, nowNanos);
        shard.onStoreFlushed(Map.of(GROUP.value(), lastLsn), nowNanos);
        return entry;
    }

    public void hear(NodeId... nodes) {
        for (NodeId node : nodes) {
            deliver(node, new Message.BetweenNodes(new NodeMessage.Heartbeat(1, 1, 0, List.of())));
        }
    }

    public long baseLsn() {
        return shard.status(nowNanos).getFirst().baseLsn();
    }
}
