package dev.stator.storagenode.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.messages.SnapshotMessage.SnapshotChunk;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A change log that ends before its store has a gap, also after a crash. */
class ChangeLogEndTest extends ShardFixture {
    private static final Ballot LED_BY_B = new Ballot(1, B);

    /** The replica's checkpoint says that the change log reaches LSN 9. */
    private void startWithChangeLogEndingAt(long keptLsn) {
        var cut = new GroupRecord.Checkpoint(LED_BY_B, 12, LED_BY_B, List.of());
        var records = PartitionState.ChangeRecords.NONE.withOwnRows();
        var state = new PartitionState(LED_BY_B, 0, records, Optional.empty(), SplitHistory.NONE);
        Map<Long, StorePosition> positions =
                Map.of(GROUP.value(), new StorePosition(12, state.encode()));
        shard.logged()
                .filesEndAt(positions, keptLsn == 0 ? Map.of() : Map.of(GROUP.value(), keptLsn));
        shard.logged()
                .recover(
                        GROUP,
                        ReplicaRecordCodec.encode(
                                new ReplicaRecord.Hosted(replica(A, B, C), cut, 9)));
        shard.start(positions, 0);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 8})
    void aChangeLogThatEndsBeforeItsCheckpointSaysHasAGap(long keptLsn) {
        startWithChangeLogEndingAt(keptLsn);
        assertThat(effects.logBegins).containsExactly(9L);
        assertThat(shard.status(0)).as("before the gap is durable").isEmpty();
    }

    /** A log replica's own log reaches the snapshot, so a start would not find the gap. */
    @Test
    void theGapOfASnapshotIsDurableBeforeTheStoreGetsItsEnd() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        PartitionState.ChangeRecords records = PartitionState.ChangeRecords.NONE.withOwnRows();
        byte[] state =
                new PartitionState(LED_BY_B, 0, records, Optional.empty(), SplitHistory.NONE)
                        .encode();

        deliver(B, new SnapshotChunk(GROUP, 1, 0, 20, state, List.of(), true));

        assertThat(effects.logBegins).containsExactly(20L);
        assertThat(effects.batches).map(StoreBatch::appliedLsn).doesNotContain(20L);
        effects.logFlushes.getLast().run();
        assertThat(effects.batches).map(StoreBatch::appliedLsn).contains(20L);
    }

    @Test
    void entriesWithoutRecordsAfterTheEndOfTheChangeLogAreNoGap() {
        startWithChangeLogEndingAt(9);
        assertThat(effects.logBegins).isEmpty();
        assertThat(shard.status(0)).hasSize(1);
    }
}
