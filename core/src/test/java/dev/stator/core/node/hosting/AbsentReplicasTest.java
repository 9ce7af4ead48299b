package dev.stator.core.node.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.node.ShardEffects;
import dev.stator.core.wire.Message.PartitionCall;
import dev.stator.core.wire.PartitionRequest.PageBounds;
import dev.stator.core.wire.PartitionRequest.ReadChanges;
import dev.stator.core.wire.PartitionResponse;
import dev.stator.core.wire.PartitionResponse.ChangesRead;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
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
