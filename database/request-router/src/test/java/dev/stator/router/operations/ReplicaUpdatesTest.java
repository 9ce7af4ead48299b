package dev.stator.router.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.CreateTableResponse;
import dev.stator.api.shapes.ReplicaUpdate;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.ReplicaOverrides;
import dev.stator.router.operations.tables.UpdateTableRequest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What UpdateTable answers to who asks for replicas in other regions. */
class ReplicaUpdatesTest {
    private static final String LOCAL = FakeCluster.REGION;

    private final FakeCluster cluster = new FakeCluster();

    @BeforeEach
    void createTable() {
        cluster.run(
                Requests.createTable("abc", "pk:S")
                        .keySchema(Requests.schema("pk"))
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .build(),
                CreateTableResponse.class);
    }

    private static ReplicaUpdate create(String region) {
        return new ReplicaUpdate(ReplicaUpdate.Kind.CREATE, region);
    }

    private static ReplicaUpdate change(String region, boolean changes) {
        return new ReplicaUpdate(
                ReplicaUpdate.Kind.UPDATE,
                region,
                ReplicaOverrides.NONE.withKmsKeyId(changes ? "key" : null));
    }

    private static ReplicaUpdate delete(String region) {
        return new ReplicaUpdate(ReplicaUpdate.Kind.DELETE, region);
    }

    private static UpdateTableRequest update(
            String table, Optional<BillingMode> mode, ReplicaUpdate... updates) {
        return new UpdateTableRequest(
                table,
                Optional.empty(),
                mode,
                ThroughputSettings.NONE,
                Optional.empty(),
                TableOptions.NONE,
                List.of(updates),
                List.of(),
                Optional.empty());
    }

    static List<Arguments> refused() {
        String local =
                "Cannot add or delete the local region through ReplicaUpdates. Use CreateTable,"
                        + " DeleteTable, or UpdateTable as required.";
        String absent =
                "Update global table operation failed because one or more replicas were not part of"
                        + " the global table. Please retry the request without these replicas: ";
        String nothing =
                "There are no actions specified in the Replica Update Action of the request.";
        return List.of(
                Arguments.of(List.of(create(LOCAL)), local),
                Arguments.of(List.of(delete(LOCAL)), local),
                Arguments.of(List.of(delete("eu-west-1")), absent + "[eu-west-1]."),
                Arguments.of(List.of(change("eu-west-1", true)), absent + "[eu-west-1]."),
                Arguments.of(List.of(change("eu-west-1", false)), nothing),
                Arguments.of(
                        List.of(create("a"), delete("b")),
                        "Update table operation with more than one type of replica actions not"
                                + " allowed."),
                Arguments.of(
                        List.of(create("a"), create("b")),
                        "Update table operation with more than one create or delete replica actions"
                                + " not allowed"));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void whatIsWrongWithThemIsSaid(List<ReplicaUpdate> updates, String message) {
        assertThat(
                        cluster.refuse(
                                update(
                                        "abc",
                                        Optional.empty(),
                                        updates.toArray(ReplicaUpdate[]::new))))
                .isEqualTo(new ApiError.Validation(message));
    }

    @Test
    void noneIsMadeWithoutOtherRegions() {
        assertThat(cluster.refuse(update("abc", Optional.empty(), create("eu-west-1"))).message())
                .contains("ReplicaUpdates");
        assertThat(cluster.refuse(update("gone", Optional.empty(), create("eu-west-1"))))
                .isInstanceOf(ApiError.ResourceNotFound.class);
    }

    @Test
    void theyAreAskedForAlone() {
        assertThat(
                        cluster.refuse(
                                        update(
                                                "abc",
                                                Optional.of(BillingMode.PAY_PER_REQUEST),
                                                create("eu-west-1")))
                                .message())
                .endsWith(
                        "Requests that modify replicas or witnesses must not also modify other fields");
    }
}
