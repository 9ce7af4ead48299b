package dev.stator.controlplane.autoadmin.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.VectorSchema;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.messages.AdminMessage;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.protocol.tables.TableChange;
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
                new ImportExportSpec.Import(
                        new BucketPath("bucket", Optional.empty(), Optional.empty()),
                        ImportExportSpec.Format.ION,
                        ImportExportSpec.Compression.NONE,
                        Optional.empty(),
                        List.of(),
                        Optional.empty());
        var imported = new AdminRequest.StartImportExport(indexed, "local", Optional.empty(), spec);
        assertThat(Compatibility.isHeldBack(new AdminMessage.AdminCall(1, imported), 10, 9))
                .isTrue();
        assertThat(Compatibility.answerOfOlder(imported)).isEqualTo(refusal);
    }
}
