package dev.stator.storagenode.shard.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.ChangesRead;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.ShardEffects;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A former member is asked for the changes above 3, of a shard that ends at 20. */
class AbsentReplicasTest {
    private final ShardEffects effects = new ShardEffects();
    private final List<PartitionResponse> answers = new ArrayList<>();

    private void ask(boolean ofAnyNode) {
        var read = new ReadChanges(3, 20, new PageBounds(10, 1_000), ofAnyNode);
        new AbsentReplicas(effects)
                .handle(new PartitionCall(1, new GroupId(7), read), answers::add);
    }

    /** A reader would stay with it, and never see what the leader has. */
    @Test
    void itDoesNotAnswerForTheLeader() {
        ask(false);
        assertThat(answers).containsExactly(new PartitionResponse.NotHere());
    }

    @Test
    void anEntryBehindTheEndShowsThatTheShardHasNoMore() {
        effects.changeLog.add(
                new LogEntry(25, Ballot.NONE, LogEntry.Kind.BALLOT_START, new byte[0]));
        ask(true);
        effects.logReads.getFirst().accept(0);
        assertThat(answers).containsExactly(new ChangesRead(List.of(), 20, 0));
    }

    @Test
    void itSaysWhereItLacksTheVeryNextEntry() {
        ask(true);
        effects.logReads.getFirst().accept(4);
        assertThat(answers).containsExactly(new ChangesRead(List.of(), 3, 4));
    }
}
