package dev.stator.storagenode.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PacedStartTest extends ShardFixture {
    @Test
    void theEntriesOfTheLastRunWaitForAStoreThatIsBehind() {
        Ballot led = new Ballot(1, B);
        LogEntry entry = new LogEntry(1, led, LogEntry.Kind.BALLOT_START, new byte[0]);
        var log = new GroupRecord.Checkpoint(led, 0, Ballot.NONE, List.of(entry));
        var hosted = new ReplicaRecord.Hosted(replica(A, B, C), log);
        shard.logged().recover(GROUP, ReplicaRecordCodec.encode(hosted));
        shard.start(Map.of(), 0);
        effects.storeKeepsUp = false;
        var update = new GroupMessage.Accept(led, 1, led, List.of(), 1, 0, 1);
        deliver(B, new Message.Replication(GROUP, update));
        shard.onTick(0);
        assertThat(effects.batches).isEmpty();

        effects.storeKeepsUp = true;
        shard.onTick(shard.idleNanos(0));
        assertThat(effects.batches).hasSize(1);
    }
}
