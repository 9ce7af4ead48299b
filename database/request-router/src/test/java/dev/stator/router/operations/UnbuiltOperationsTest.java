package dev.stator.router.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.catalogue.Trait;
import dev.stator.api.shapes.UnbuiltResponse;
import dev.stator.model.error.ApiError;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class UnbuiltOperationsTest {
    private static final String ARN =
            "arn:aws:dynamodb:eu-stator-1:123456789012:table/" + Requests.HASH;

    /** What these answer is that there is nothing. */
    private static final Set<Operation> ANSWERING =
            EnumSet.of(
                    Operation.LIST_GLOBAL_TABLES, Operation.DESCRIBE_KINESIS_STREAMING_DESTINATION);

    private final FakeCluster cluster = Requests.clusterWithTables();

    private static UnbuiltRequest request(Operation operation) {
        return new UnbuiltRequest(operation, Optional.of(Requests.HASH), Optional.of(ARN));
    }

    static Stream<Operation> unbuilt() {
        return Arrays.stream(Operation.values()).filter(each -> each.has(Trait.UNBUILT));
    }

    @ParameterizedTest
    @MethodSource("unbuilt")
    void nothingIsEverSwitchedOn(Operation operation) {

        switch (cluster.end(request(operation))) {
            case FakeCluster.Ending.Answer(var response) -> {
                assertThat(ANSWERING).contains(operation);
                assertThat(response).isInstanceOf(UnbuiltResponse.class);
            }
            case FakeCluster.Ending.Failure(ApiError error) -> {
                assertThat(ANSWERING).doesNotContain(operation);
                assertThat(error.message()).isNotEmpty();
                assertThat(error).isNotInstanceOf(ApiError.UnknownOperation.class);
            }
        }
    }

    @Test
    void itIsSaidInTheWordsOfTheService() {
        assertThat(cluster.refuse(request(Operation.CREATE_GLOBAL_TABLE)).message())
                .startsWith(
                        "One or more parameter values were invalid: DynamoDB global tables version"
                                + " 2017.11.29 is not supported.");
        assertThat(cluster.refuse(request(Operation.DESCRIBE_GLOBAL_TABLE)))
                .isEqualTo(
                        new ApiError.GlobalTableNotFound(
                                "Global table with name: '" + ARN + "' does not exist."));
        assertThat(
                        cluster.refuse(request(Operation.DISABLE_KINESIS_STREAMING_DESTINATION))
                                .message())
                .isEqualTo(
                        "Table is not in a valid state to enable Kinesis Streaming Destination:"
                                + " KinesisStreamingDestination must be ACTIVE to perform DISABLE"
                                + " operation.");

        UnbuiltRequest autoScaling =
                new UnbuiltRequest(
                        Operation.DESCRIBE_TABLE_REPLICA_AUTO_SCALING,
                        Optional.of("Absent"),
                        Optional.empty());
        assertThat(cluster.refuse(autoScaling))
                .isEqualTo(
                        new ApiError.ResourceNotFound(
                                "Global table with name: 'Absent' does not exist."));
    }
}
