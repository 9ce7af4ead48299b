package dev.stator.conformance.clients;

import static dev.stator.conformance.clients.Regions.EAST;
import static dev.stator.conformance.clients.Regions.WEST;
import static dev.stator.conformance.clients.Regions.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.server.config.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.ReplicaDescription;
import software.amazon.awssdk.services.dynamodb.model.ReplicaStatus;
import software.amazon.awssdk.services.dynamodb.model.ReplicationGroupUpdate;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;
import software.amazon.awssdk.services.dynamodb.model.UpdateTableRequest;

/** The replicas and settings of global tables, through the SDK and the operator's command. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GlobalSettingsTest {
    private static final String DELETED = "deleted";

    private static final String SHARED = "shared";

    private final Regions regions;

    GlobalSettingsTest(@TempDir Path directory) throws Exception {
        regions = new Regions(directory, Settings.NONE, EAST, WEST);
    }

    @BeforeAll
    void createTables() {
        for (String table : List.of(DELETED, SHARED)) {
            create(table);
        }
        for (String table : List.of(DELETED, SHARED)) {
            awaitReplica(table);
        }
    }

    private void create(String table) {
        regions.in(EAST)
                .createTable(request ->
                        request.tableName(table)
                                .attributeDefinitions(
                                        AttributeDefinition.builder()
                                                .attributeName("k")
                                                .attributeType("S")
                                                .build())
                                .keySchema(
                                        KeySchemaElement.builder()
                                                .attributeName("k")
                                                .keyType("HASH")
                                                .build())
                                .provisionedThroughput(units ->
                                        units.readCapacityUnits(5L).writeCapacityUnits(5L)));
        awaitActive(EAST, table);
        ReplicationGroupUpdate create =
                ReplicationGroupUpdate.builder()
                        .create(replica ->
                                replica.regionName(WEST)
                                        .provisionedThroughputOverride(
                                                reads -> reads.readCapacityUnits(20L)))
                        .build();
        assertThatThrownBy(() ->
                        update(
                                EAST,
                                table,
                                it -> it.replicaUpdates(create).multiRegionConsistency("STRONG")))
                .hasMessageContaining("whose zones are regions");
        TableDescription answer =
                update(
                        EAST,
                        table,
                        it -> it.replicaUpdates(create).multiRegionConsistency("EVENTUAL"));
        assertThat(answer.tableStatus()).isEqualTo(TableStatus.UPDATING);
        assertThat(answer.globalTableVersion()).isEqualTo("2019.11.21");
        assertThat(answer.hasReplicas()).isTrue();
        assertThat(answer.replicas()).isEmpty();
    }

    private void awaitReplica(String table) {
        awaitActive(EAST, table);
        assertThat(regions.describe(WEST, table).tableStatus()).isEqualTo(TableStatus.ACTIVE);
    }

    private void awaitActive(String region, String table) {
        eventually()
                .until(() -> regions.describe(region, table).tableStatus() == TableStatus.ACTIVE);
    }

    @AfterAll
    void stop() {
        regions.close();
    }

    private TableDescription update(
            String region, String table, Consumer<UpdateTableRequest.Builder> change) {
        return regions.in(region)
                .updateTable(request -> change.accept(request.tableName(table)))
                .tableDescription();
    }

    private void put(String region, String table) {
        regions.in(region)
                .putItem(request ->
                        request.tableName(table).item(Map.of("k", AttributeValue.fromS(region))));
    }

    @Test
    void aSharedSettingSpreadsAndOverwritesAnOverride() {
        ReplicaDescription west = regions.describe(EAST, SHARED).replicas().getFirst();
        assertThat(west.regionName()).isEqualTo(WEST);
        assertThat(west.replicaStatus()).isEqualTo(ReplicaStatus.ACTIVE);
        assertThat(west.provisionedThroughputOverride().readCapacityUnits()).isEqualTo(20);
        assertThat(regions.describe(WEST, SHARED).provisionedThroughput().readCapacityUnits())
                .isEqualTo(20);

        TableDescription answer =
                update(
                        WEST,
                        SHARED,
                        it ->
                                it.provisionedThroughput(units ->
                                        units.readCapacityUnits(7L).writeCapacityUnits(8L)));

        for (TableDescription table : List.of(answer, regions.describe(EAST, SHARED))) {
            assertThat(table.provisionedThroughput().readCapacityUnits()).isEqualTo(7);
            assertThat(table.replicas().getFirst().provisionedThroughputOverride()).isNull();
        }
    }

    @Test
    void theFirstReplicaIsDeletedAfterItsLastWriteHasArrived() {
        put(EAST, DELETED);
        assertThat(
                        regions.in(EAST)
                                .deleteTable(request -> request.tableName(DELETED))
                                .tableDescription()
                                .tableStatus())
                .isEqualTo(TableStatus.DELETING);

        eventually().until(() -> !regions.in(EAST).listTables().tableNames().contains(DELETED));

        assertThat(regions.items(WEST, DELETED)).hasSize(1);
        TableDescription regional = regions.describe(WEST, DELETED);
        assertThat(regional.hasReplicas()).isFalse();
        assertThat(regional.globalTableVersion()).isNull();
        assertThat(regional.streamSpecification().streamEnabled()).isTrue();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aLostRegionIsRemovedAndKeepsItsItemsWhenItReturns() {
        put(EAST, SHARED);
        eventually()
                .until(() ->
                        regions.admin(WEST, "remove-region", EAST)
                                .contains("/shared: its writes have arrived up to 20"));
        regions.admin(EAST, "pause-replication");
        assertThatThrownBy(() -> regions.in(WEST).deleteTable(it -> it.tableName(SHARED)))
                .hasMessageContaining("Region us-east-1 is unreachable");

        assertThat(regions.admin(WEST, "remove-region", EAST, "--yes"))
                .contains("us-east-1 is removed");
        assertThat(regions.describe(WEST, SHARED).hasReplicas()).isFalse();
        assertThat(regions.admin(WEST, "remove-region", EAST, "--json"))
                .contains("\"Replicas\":[]");
        assertThat(regions.admin(WEST, "remove-region", "us-esat-1", "--yes"))
                .contains("not one of the other regions: [us-east-1]");
        regions.admin(EAST, "resume-replication");

        eventually().until(() -> !regions.describe(EAST, SHARED).hasReplicas());
        assertThat(regions.items(EAST, SHARED)).hasSize(1);
    }
}
