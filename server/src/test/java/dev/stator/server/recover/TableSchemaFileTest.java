package dev.stator.server.recover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.autoadmin.records.ResourcePolicy;
import dev.stator.core.autoadmin.records.TableRecord;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import java.util.List;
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
                        TableSettings.of(TableSettings.Billing.onDemand(0)),
                        List.of());
        TableRecord record = TableRecord.created(table, new ResourcePolicy("{}", 1, isEvaluated));

        JsonNode file = new JsonMapper().readTree(TableSchemaFile.of(record));

        assertThat(file.path("Table").has("ResourcePolicy")).isEqualTo(isEvaluated);
        assertThat(file.has(TableSchemaFile.IGNORED_POLICY)).isEqualTo(!isEvaluated);
    }
}
