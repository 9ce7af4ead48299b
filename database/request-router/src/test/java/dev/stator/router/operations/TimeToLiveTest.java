package dev.stator.router.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.TimeToLiveStatus;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.tables.DescribeTimeToLiveRequest;
import dev.stator.router.operations.tables.UpdateTimeToLiveRequest;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TimeToLiveTest {
    private final FakeCluster cluster = Requests.clusterWithTables();

    private static UpdateTimeToLiveRequest set(boolean enabled, String attribute) {
        return new UpdateTimeToLiveRequest(Requests.HASH, enabled, attribute);
    }

    private DescribeTimeToLiveRequest.Response described() {
        return cluster.run(
                new DescribeTimeToLiveRequest(Requests.HASH),
                DescribeTimeToLiveRequest.Response.class);
    }

    @Test
    void aChangeIsInEffectWhenItIsAnswered() {
        DescribeTimeToLiveRequest.Response disabled =
                new DescribeTimeToLiveRequest.Response(TimeToLiveStatus.DISABLED, Optional.empty());
        assertThat(described()).isEqualTo(disabled);

        assertThat(cluster.run(set(true, "expires"), UpdateTimeToLiveRequest.Response.class))
                .isEqualTo(new UpdateTimeToLiveRequest.Response(true, "expires"));
        assertThat(described())
                .isEqualTo(
                        new DescribeTimeToLiveRequest.Response(
                                TimeToLiveStatus.ENABLED, Optional.of("expires")));

        cluster.run(set(false, "expires"), UpdateTimeToLiveRequest.Response.class);
        assertThat(described()).isEqualTo(disabled);
        cluster.run(set(true, "other"), UpdateTimeToLiveRequest.Response.class);
    }

    @Test
    void whatChangesNothingIsRefused() {
        assertThat(cluster.refuse(set(false, "expires")))
                .isEqualTo(new ApiError.Validation("TimeToLive is already disabled"));
        cluster.end(set(true, "expires"));
        assertThat(cluster.refuse(set(true, "expires")))
                .isEqualTo(new ApiError.Validation("TimeToLive is already enabled"));
    }

    @Test
    void itemsExpireByOneAttribute() {
        cluster.end(set(true, "expires"));

        for (boolean enabled : new boolean[] {true, false}) {
            assertThat(cluster.refuse(set(enabled, "Expires")))
                    .isEqualTo(
                            new ApiError.Validation(
                                    "TimeToLive is active on a different AttributeName: current"
                                            + " AttributeName is expires"));
        }
    }

    @Test
    void aMissingTableIsNotFound() {
        assertThat(cluster.refuse(new UpdateTimeToLiveRequest("none", true, "expires")))
                .isInstanceOf(ApiError.ResourceNotFound.class);
    }
}
