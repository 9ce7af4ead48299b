package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.server.config.Credential;
import dev.stator.server.config.Settings;
import dev.stator.server.recover.DirectoryVerification;
import dev.stator.server.recover.ProgressReporter;
import dev.stator.server.recover.Recovery;
import dev.stator.server.recover.RecoveryReport;
import dev.stator.server.recover.TargetCluster;
import dev.stator.server.recover.VerifyState;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.SearchSchemaElement;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.VectorIndex;

/**
 * Recovers the directories of {@link ReleasedDirectoryTest}: half of their items are in the WAL
 * alone.
 */
class RecoverTest {
    private static final ProgressReporter SILENT = new ProgressReporter(_ -> {});

    @TempDir private Path root;
    private final List<String> lines = new ArrayList<>();

    private Path unpacked(String format) throws IOException {
        ReleasedDirectoryTest.unpack("/released/" + format + ".zip", root.resolve(format));
        return root.resolve(format);
    }

    private boolean recover(
            List<Path> directories, Optional<Path> output, Optional<TargetCluster> target)
            throws Exception {
        Recovery.RecoveryPlan plan =
                new Recovery.RecoveryPlan(directories, List.of(), List.of(), output, root, target);
        return new Recovery(plan, new RecoveryReport(lines::add), SILENT).run();
    }

    private static List<String> filesOf(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.map(Path::toFile)
                    .map(it -> it + " " + it.length() + " " + it.lastModified())
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "2", "3", "4", "5", "6", "7", "8"})
    void twoZonesOfEachReleaseHaveEveryItemAndStayAsTheyAre(String level) throws Exception {
        Path old = unpacked("format-" + level);
        List<String> before = filesOf(old);
        Path output = root.resolve("output");
        recover(
                List.of(old.resolve("zone-a"), old.resolve("zone-c")),
                Optional.of(output),
                Optional.empty());

        assertThat(lines.getLast())
                .isEqualTo("recovered 1 table with 40 items: every acknowledged write is there");
        assertThat(output.resolve("123456789012/released/schema.json"))
                .content()
                .contains("by-local", "by-global");
        assertThat(filesOf(old)).isEqualTo(before);
    }

    @Test
    void theReportWarnsOfWritesThatOnlyThisReplicaOfAGlobalTableMayHave() throws Exception {
        Path data = root.resolve("data");
        try (Regions regions = new Regions(data, Settings.NONE, Regions.EAST, Regions.WEST)) {
            new CopiedTable(regions.in(Regions.EAST), "orders").create("NEW_AND_OLD_IMAGES");
            regions.addReplica("orders", Regions.EAST, Regions.WEST);
        }

        recover(
                List.of(data.resolve("region-" + Regions.EAST)),
                Optional.of(root.resolve("output")),
                Optional.empty());

        assertThat(lines).anyMatch(line -> line.contains("it was a global table"));
    }

    @Test
    void oneZoneBringsItemsAndSettingsIntoAnotherClusterAndOverwritesNothing() throws Exception {
        Path zone = unpacked("format-8-1df0cc7d").resolve("zone-b");
        try (Stator stator = Stator.start(root.resolve("new"));
                DynamoDbClient client = stator.client()) {
            Optional<TargetCluster> target =
                    Optional.of(
                            new TargetCluster(
                                    tools(),
                                    List.of("--endpoint=" + stator.endpoint()),
                                    List.of(),
                                    false));
            assertThat(recover(List.of(zone), Optional.empty(), target)).as("%s", lines).isTrue();

            assertThat(lines.getLast()).contains("40 items: they may be stale");
            assertThat(lines)
                    .anyMatch(line -> line.startsWith("  The newest item was written at 20"));
            assertThat(root.toFile().list()).noneMatch(name -> name.startsWith("stator-recover"));
            List<Map<String, AttributeValue>> written =
                    IntStream.range(0, 40).mapToObj(ReleasedDirectoryTest::item).toList();
            assertThat(ReleasedDirectoryTest.read(client, "")).isEqualTo(written);
            assertThat(ReleasedDirectoryTest.read(client, "by-local")).isEqualTo(written);
            assertThat(ReleasedDirectoryTest.read(client, "by-global")).hasSize(30);
            TableDescription table = client.describeTable(it -> it.tableName("released")).table();
            assertThat(table.streamSpecification().streamEnabled()).isTrue();
            assertThat(
                            client.describeTimeToLive(it -> it.tableName("released"))
                                    .timeToLiveDescription()
                                    .attributeName())
                    .isEqualTo("expires");
            assertThat(client.listTagsOfResource(it -> it.resourceArn(table.tableArn())).tags())
                    .hasSize(1);

            assertThat(recover(List.of(zone), Optional.empty(), target)).isFalse();
            assertThat(lines.getLast()).contains("the table released exists, and stays as it is");
            assertThatThrownBy(
                            () -> recover(List.of(root.resolve("new")), Optional.empty(), target))
                    .isInstanceOfSatisfying(
                            StartException.class,
                            e ->
                                    assertThat(e.failure())
                                            .isInstanceOf(StartFailure.DirectoryInUse.class));
        }
    }

    @Test
    void aRecoveredTableHasItsVectorIndex() throws Exception {
        AttributeValue one = AttributeValue.fromN("1");
        try (Stator stator = Stator.start(root.resolve("old"));
                DynamoDbClient client = stator.client()) {
            client.createTable(table ->
                    table.tableName("points")
                            .billingMode("PAY_PER_REQUEST")
                            .keySchema(
                                    KeySchemaElement.builder()
                                            .attributeName("id")
                                            .keyType("HASH")
                                            .build())
                            .attributeDefinitions(
                                    Stream.of("id", "kind")
                                            .map(name ->
                                                    AttributeDefinition.builder()
                                                            .attributeName(name)
                                                            .attributeType("N")
                                                            .build())
                                            .toList())
                            .vectorIndexes(byKind()));
            client.waiter().waitUntilTableExists(it -> it.tableName("points"));
            client.putItem(it ->
                    it.tableName("points")
                            .item(
                                    Map.of(
                                            "id",
                                            one,
                                            "kind",
                                            one,
                                            "v",
                                            AttributeValue.fromL(List.of(one)))));
        }
        try (Stator stator = Stator.start(root.resolve("new"));
                DynamoDbClient client = stator.client()) {
            var target =
                    new TargetCluster(
                            tools(), List.of("--endpoint=" + stator.endpoint()), List.of(), false);
            assertThat(recover(List.of(root.resolve("old")), Optional.empty(), Optional.of(target)))
                    .as("%s", lines)
                    .isTrue();

            var found =
                    client.searchVectors(it ->
                            it.tableName("points")
                                    .indexName("near")
                                    .topK(1)
                                    .searchVector(AttributeValue.fromN("4"))
                                    .searchConditionExpression("kind = :k")
                                    .expressionAttributeValues(Map.of(":k", one)));
            assertThat(found.searchResults().getFirst().score()).isEqualTo(3);
        }
    }

    @Test
    void aTableWhoseDeletionWaitsIsWrittenOut() throws Exception {
        Path old = unpacked("format-8-1df0cc7d");
        try (Stator stator = Stator.start(old);
                DynamoDbClient client = stator.client()) {
            Files.writeString(old.resolve("archive"), "no directory");
            client.updateContinuousBackups(it ->
                    it.tableName("released")
                            .pointInTimeRecoverySpecification(
                                    recovery -> recovery.pointInTimeRecoveryEnabled(true)));
            client.deleteTable(it -> it.tableName("released"));
        }
        try (Stator stator = Stator.start(root.resolve("new"));
                DynamoDbClient client = stator.client()) {
            var keys = List.of(new Credential("other", "secret", "999999999999"));
            var target =
                    new TargetCluster(
                            tools(), List.of("--endpoint=" + stator.endpoint()), keys, false);
            recover(List.of(old), Optional.empty(), Optional.of(target));

            assertThat(lines).anyMatch(line -> line.contains("/released: 40 items"));
            assertThat(lines).anyMatch(line -> line.contains("it was being deleted, and is not"));
            assertThat(root.toFile().list()).anyMatch(name -> name.startsWith("stator-recover"));
            assertThat(client.listTables().tableNames()).isEmpty();
        }
    }

    private static VectorIndex byKind() {
        return VectorIndex.builder()
                .indexName("near")
                .vectorAttribute(it -> it.attributeName("v"))
                .dimensions(1L)
                .distanceFunction("EUCLIDEAN")
                .projection(it -> it.projectionType("ALL"))
                .searchSchema(
                        SearchSchemaElement.builder()
                                .attributeName("kind")
                                .searchSchemaElementType("HASH")
                                .build())
                .build();
    }

    private static List<String> tools() {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty(
                        "surefire.test.class.path", System.getProperty("java.class.path")),
                "dev.stator.tools.cli.Main");
    }

    @Test
    void wrongPlacesAreRefused() throws Exception {
        Path one = unpacked("format-7");
        Path other = unpacked("format-8");
        Optional<Path> output = Optional.of(root.resolve("output"));
        assertThatThrownBy(() -> recover(List.of(one, other), output, Optional.empty()))
                .hasMessageContaining("belong to different clusters");
        assertThatThrownBy(() -> recover(List.of(root), output, Optional.empty()))
                .hasMessageContaining("is no data directory");
        assertThatThrownBy(() ->
                        recover(List.of(one), Optional.of(one.resolve("out")), Optional.empty()))
                .hasMessageContaining("would be written in the data directory");
    }

    private boolean verify(Path directory, Consumer<String> out) throws Exception {
        VerifyState.FileOptions state =
                new VerifyState.FileOptions(Optional.empty(), root.resolve("state"), false);
        return DirectoryVerification.run(
                List.of(directory), state, new RecoveryReport(out), SILENT);
    }

    @Test
    void anInterruptedVerifyGoesOnToTheSameReport() throws Exception {
        Path old = unpacked("format-8");
        List<String> before = filesOf(old);
        assertThatThrownBy(() ->
                        verify(
                                old,
                                line -> {
                                    if (line.contains("/released: ")) {
                                        throw new IllegalStateException("interrupted");
                                    }
                                }))
                .hasMessage("interrupted");
        assertThat(root.resolve("state")).isNotEmptyDirectory();

        assertThat(verify(old, lines::add)).isTrue();

        assertThat(lines.getLast())
                .startsWith("intact; restorable are 1 table with 40 items: every");
        assertThat(root.resolve("state")).isEmptyDirectory();
        assertThat(filesOf(old)).isEqualTo(before);
    }

    @Test
    void verifyNamesALostStoreAndWhatIsStillRestorable() throws Exception {
        Path old = unpacked("format-8");
        assertThat(verify(old, lines::add)).isTrue();

        Files.writeString(old.resolve("zone-b/store/CURRENT"), "nothing");
        assertThat(verify(old, lines::add)).isFalse();
        assertThat(lines).anyMatch(line -> line.startsWith("  damaged: store: "));
        assertThat(lines.getLast())
                .isEqualTo(
                        "damaged; restorable are 1 table with 40 items: every acknowledged write is there");
    }
}
