package dev.stator.storagenode.shard.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.TableDefinition;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.scrub.ScrubPass;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.storagenode.shard.ServingFixture;
import org.junit.jupiter.api.Test;

class IndexComparisonTest extends ServingFixture {
    @Test
    void anIndexIsNotTakenForDeletedWhileNewMetadataIsInFlight() {
        var table = SampleTables.indexed(SampleTables.active("t", 1, 1), 2, 1);
        var definition = TableDefinition.of(table.schema());
        deliver(B, new IndexMessage.DefineTable(1, GROUP, 1, definition));
        holdAll(B, C);
        PassProgress progress =
                new PassProgress(context(), _ -> {}, ScrubState.NONE.begin(1, false));
        var indexes =
                new IndexComparison(context(), replicas().member(GROUP).orElseThrow(), progress);
        assertThat(indexes.moveToNextIndex()).isTrue();
        ScrubPass.Cursor first = progress.cursor();

        deliver(B, new IndexMessage.DefineTable(2, GROUP, 2, definition));
        for (int attempt = 1; attempt < ReplicaComparison.ATTEMPTS_MAX; attempt++) {
            indexes.begin();
            assertThat(progress.cursor()).isEqualTo(first);
            assertThat(progress.isPaused()).isTrue();
        }
        indexes.begin();

        assertThat(progress.cursor().key()).isEqualTo(Digester.END);
        assertThat(progress.pass().coverage().missedIndexes()).isOne();
    }
}
