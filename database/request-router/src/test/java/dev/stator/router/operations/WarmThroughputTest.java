package dev.stator.router.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.rules.TableDescriptions;
import dev.stator.api.shapes.BillingModeSummary;
import dev.stator.api.shapes.CreateTableResponse;
import dev.stator.api.shapes.GlobalSecondaryIndexUpdate;
import dev.stator.api.shapes.TableDescription;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.api.shapes.UpdateTableResponse;
import dev.stator.api.shapes.WarmThroughput;
import dev.stator.api.shapes.WarmThroughputDescription;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.tables.TableChange;
import dev.stator.protocol.tables.TableContents;
import dev.stator.router.operations.tables.CreateTableRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.router.operations.tables.UpdateTableRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WarmThroughputTest {
    private final FakeCluster cluster = new FakeCluster();

    @BeforeEach
    void createTable() {
        CreateTableRequest request =
                Requests.createTable("abc", "pk:S", "x:S")
                        .keySchema(Requests.schema("pk"))
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .globalSecondaryIndexes(
                                List.of(
                                        Requests.globalIndex(
                                                "byX", Requests.schema("x"), Requests.all())))
                        .build();
        cluster.run(request, CreateTableResponse.class);
    }

    private static ThroughputSettings warm(OptionalLong read, OptionalLong write) {
        return new ThroughputSettings(
                Optional.empty(), Optional.empty(), Optional.of(new WarmThroughput(read, write)));
    }

    private static UpdateTableRequest update(
            ThroughputSettings table,
            Optional<BillingMode> mode,
            GlobalSecondaryIndexUpdate... indexes) {
        return new UpdateTableRequest(
                "abc",
                Optional.empty(),
                mode,
                table,
                indexes.length == 0 ? Optional.empty() : Optional.of(List.of(indexes)),
                TableOptions.NONE,
                List.of(),
                List.of(),
                Optional.empty());
    }

    private TableDescription describe() {
        return cluster.run(new DescribeTableRequest("abc"), DescribeTableRequest.Response.class)
                .table();
    }

    @Test
    void itRisesForTheTableAndForItsIndexes() {
        ThroughputSettings reads = warm(OptionalLong.of(20_000), OptionalLong.empty());
        ThroughputSettings writes = warm(OptionalLong.empty(), OptionalLong.of(5_000));
        GlobalSecondaryIndexUpdate index =
                new GlobalSecondaryIndexUpdate(
                        Optional.empty(),
                        Optional.of(new GlobalSecondaryIndexUpdate.Update("byX", writes)),
                        Optional.empty());

        cluster.run(update(reads, Optional.empty(), index), UpdateTableResponse.class);

        assertThat(describe().warmThroughput())
                .contains(new WarmThroughputDescription(20_000, 4_000, TableStatus.ACTIVE));
        assertThat(describe().globalSecondaryIndexes().getFirst().warmThroughput())
                .contains(new WarmThroughputDescription(12_000, 5_000, TableStatus.ACTIVE));
    }

    @Test
    void itIsNeverLowered() {
        String colder =
                "One or more parameter values were invalid: Requested WriteUnitsPerSecond for"
                        + " WarmThroughput for table is lower than current WarmThroughput,"
                        + " decreasing WarmThroughput is not supported";
        for (long units : new long[] {3_999, 0, -1}) {
            ThroughputSettings writes = warm(OptionalLong.empty(), OptionalLong.of(units));
            assertThat(cluster.refuse(update(writes, Optional.empty())))
                    .isEqualTo(ApiException.validation(colder).error());
        }
    }

    @Test
    void itIsChangedAlone() {
        ThroughputSettings reads = warm(OptionalLong.of(20_000), OptionalLong.empty());
        assertThat(
                        cluster.refuse(update(reads, Optional.of(BillingMode.PAY_PER_REQUEST)))
                                .message())
                .isEqualTo(
                        "One or more parameter values were invalid: WarmThroughput must be the only"
                                + " operation in the request");
    }

    @Test
    void nothingAskedForIsNoChange() {
        assertThat(
                        cluster.refuse(
                                        update(
                                                warm(OptionalLong.empty(), OptionalLong.empty()),
                                                Optional.empty()))
                                .message())
                .startsWith("At least one of ProvisionedThroughput, BillingMode,");
    }

    @Test
    void itIsDescribedOnceItsTableOrIndexExists() {
        TableDescriptor active = cluster.descriptor("abc");

        TableDescription updating = describe(active.withStatus(TableStatus.UPDATING));
        assertThat(updating.warmThroughput())
                .contains(new WarmThroughputDescription(12_000, 4_000, TableStatus.ACTIVE));
        assertThat(updating.globalSecondaryIndexes().getFirst().warmThroughput())
                .contains(new WarmThroughputDescription(12_000, 4_000, TableStatus.ACTIVE));

        TableDescription creating = describe(active.withStatus(TableStatus.CREATING));
        assertThat(creating.warmThroughput()).isEmpty();
        assertThat(creating.globalSecondaryIndexes().getFirst().warmThroughput()).isEmpty();
        assertThat(creating.billingModeSummary())
                .contains(
                        new BillingModeSummary(BillingMode.PAY_PER_REQUEST, OptionalLong.empty()));
    }

    @Test
    void aRequestedValueIsDescribedDuringCreation() {
        cluster.run(
                update(warm(OptionalLong.of(20_000), OptionalLong.empty()), Optional.empty()),
                UpdateTableResponse.class);

        TableDescription creating =
                describe(cluster.descriptor("abc").withStatus(TableStatus.CREATING));

        assertThat(creating.warmThroughput())
                .contains(
                        new WarmThroughputDescription(
                                OptionalLong.of(20_000),
                                OptionalLong.empty(),
                                TableStatus.UPDATING));
    }

    private static TableDescription describe(TableDescriptor table) {
        return new TableDescriptions("eu-stator-1", 0, "eu-stator-1")
                .describe(table, TableContents.NONE);
    }

    @Test
    void theAnswerSaysThatItChanges() {
        SequencedMap<String, ProvisionedThroughput> indexes = new LinkedHashMap<>();
        indexes.put("byX", new ProvisionedThroughput(0, 5_000));
        TableDescription described =
                new TableDescriptions("eu-stator-1", 0, "eu-stator-1")
                        .describeWarming(
                                cluster.descriptor("abc"),
                                TableContents.NONE,
                                new TableChange.WarmCapacity(ProvisionedThroughput.NONE, indexes));
        assertThat(described.warmThroughput().orElseThrow().status()).isEqualTo(TableStatus.ACTIVE);
        assertThat(described.globalSecondaryIndexes().getFirst().warmThroughput())
                .contains(new WarmThroughputDescription(12_000, 4_000, TableStatus.UPDATING));
    }
}
