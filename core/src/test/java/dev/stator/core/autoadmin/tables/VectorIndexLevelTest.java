package dev.stator.core.autoadmin.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.autoadmin.SmallWorld;
import dev.stator.core.metadata.SampleTables;
import dev.stator.core.transfer.BucketPath;
import dev.stator.core.transfer.TransferSpec;
import dev.stator.core.wire.AdminMessage;
import dev.stator.core.wire.AdminRequest;
import dev.stator.core.wire.AdminResponse;
import dev.stator.core.wire.Compatibility;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.TableChange;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.VectorSchema;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class VectorIndexLevelTest {
    @Test
    void noVectorIndexIsStoredBeforeAllNodesKnowThem() {
        var all = new IndexProjection(ProjectionType.ALL, List.of());
        var vector = new VectorSchema("v", 1, DistanceFunction.COSINE, List.of());
        TableDescriptor other = SampleTables.wanted("other");
        var index = SecondaryIndex.Global.ofVectors("near", other.key(), all, vector);
        TableDescriptor indexed =
                other.withSchema(other.schema().withGlobalIndexes(List.of(index)));
        var add = new TableChange.AddVectorIndex("near", all, vector);
        var withMore =
                new TableChange.IndexAndMore(add, new TableChange.IndexLimits(new TreeMap<>()));
        SmallWorld world = new SmallWorld(1);
        world.offeredLevel = FeatureLevel.VECTOR_INDEXES - 1;
        world.lead(SampleTables.NODE_A);
        world.run(500);
        world.ask(new AdminRequest.CreateTable(SampleTables.wanted("plain")));

        var refusal = new AdminResponse.Failed(FeatureLevel.notYet(FeatureLevel.VECTOR_INDEXES));
        for (AdminRequest request :
                List.of(
                        new AdminRequest.CreateTable(indexed),
                        new AdminRequest.UpdateTable(SampleTables.ACCOUNT, "plain", add),
                        new AdminRequest.UpdateTable(SampleTables.ACCOUNT, "plain", withMore))) {
            assertThat(world.ask(request)).isEqualTo(refusal);
            assertThat(Compatibility.answerOfOlder(request)).isEqualTo(refusal);
        }
        var spec =
                new TransferSpec.Import(
                        new BucketPath("bucket", Optional.empty(), Optional.empty()),
                        TransferSpec.Format.ION,
                        TransferSpec.Compression.NONE,
                        Optional.empty(),
                        List.of(),
                        Optional.empty());
        var imported = new AdminRequest.StartTransfer(indexed, "local", Optional.empty(), spec);
        assertThat(Compatibility.isHeldBack(new AdminMessage.AdminCall(1, imported), 10, 9))
                .isTrue();
        assertThat(Compatibility.answerOfOlder(imported)).isEqualTo(refusal);
    }
}
