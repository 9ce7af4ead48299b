package dev.stator.server.recover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.records.ResourcePolicy;
import dev.stator.controlplane.autoadmin.records.StreamResource;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class TableSchemaFileTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAPolicyThatWasInForceIsPartOfTheRequest(boolean isEvaluated) {
        TableDescriptor table =
                new TableDescriptor(
                        new TableIdentity("123456789012", "songs", new TableId(1), 0),
                        TableStatus.ACTIVE,
                        TableSchema.of(KeySchema.of(new KeyAttribute("p", ScalarType.S))),
                        TableSettings.of(TableSettings.Billing.onDemand(0))
                                .withStream(
                                        new TableSettings.Stream(
                                                true, StreamViewType.KEYS_ONLY, "label")),
                        List.of());
        ResourcePolicy policy = new ResourcePolicy("{}", 1, isEvaluated);
        TableRecord created = TableRecord.created(table, policy);
        var resource = new StreamResource(new TreeMap<>(Map.of("team", "a")), policy);
        TableRecord record =
                created.withStreams(List.of(created.streams().getFirst().with(resource)));

        JsonNode file = new JsonMapper().readTree(TableSchemaFile.of(record));

        assertThat(file.path("Table").has("ResourcePolicy")).isEqualTo(isEvaluated);
        assertThat(file.has(TableSchemaFile.IGNORED_POLICY)).isEqualTo(!isEvaluated);
        JsonNode stream = file.path("Table").path("Stream");
        assertThat(stream.propertyNames())
                .containsExactly(
                        "StreamLabel",
                        "Tags",
                        isEvaluated ? "ResourcePolicy" : TableSchemaFile.IGNORED_POLICY);
    }
}
