package dev.stator.conformance.crash;

import static dev.stator.conformance.crash.RolloutRig.CURRENT;
import static dev.stator.conformance.crash.RolloutRig.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import dev.stator.model.table.RolloutTable;
import java.nio.file.Path;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/**
 * The hold, the lock and the way back of a rollout. {@link RolloutUnderLoadTest} has whole ones.
 */
@Tag("alone")
class RolloutTest {
    private final RolloutRig rig;

    RolloutTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        rig = new RolloutRig(directory);
    }

    @AfterEach
    void stop() throws Exception {
        rig.stop();
    }

    @Test
    void onTheReleaseOneOperatorRollsOutAndABuildThatDoesNotStartIsTakenBack() throws Exception {
        rig.start(RELEASE);
        Writers writers = rig.startWriters();
        String[] rollout =
                rig.rollout(rig.define(BadBuild.DOES_NOT_START), RELEASE, "--timeout=30");
        assertThat(rig.admin("operator", rig.rollout(CURRENT, RELEASE, "--dry-run")).expect(0))
                .contains("nothing holds it", "hold feature level 10", "restart alpha in zone a");
        assertThat(rig.admin("application", rollout).expect(1)).contains("AccessDenied");

        Process first = rig.adminUntil("measuring alpha", rollout);
        assertThat(rig.admin("operator", rollout).expect(1)).contains("another command runs");
        assertThat(rig.admin("colleague", rollout).expect(1)).contains("--take-over");
        assertThat(rig.admin("stranger", rollout).expect(1)).contains("account 123456789012 has");
        assertThat(rig.admin("operator", "nodes").expect(0)).contains("held by a rollout");
        try (DynamoDbClient client = rig.client("application").build()) {
            assertDenied(() -> client.scan(it -> it.tableName(RolloutTable.NAME)));
            assertDenied(() -> client.deleteTable(it -> it.tableName(RolloutTable.NAME)));
        }
        await().atMost(Duration.ofMinutes(3)).until(() -> !rig.restarts.isEmpty());
        first.destroyForcibly().waitFor();

        assertThat(
                        rig.admin(
                                        "colleague",
                                        rig.rollout(
                                                BadBuild.DOES_NOT_START.name(),
                                                RELEASE,
                                                "--timeout=60",
                                                "--take-over"))
                                .expect(3))
                .contains("rolled back: alpha is not back after 60 s", "no feature level is held");
        assertThat(rig.restarts)
                .containsExactly("alpha DOES_NOT_START", "alpha DOES_NOT_START", "alpha release");
        rig.assertNothingIsLost(writers);
    }

    private static void assertDenied(ThrowableAssert.ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        DynamoDbException.class,
                        error ->
                                assertThat(error.awsErrorDetails().errorCode())
                                        .isEqualTo("AccessDeniedException"));
    }

    @Test
    void theHoldSurvivesRestartsAndFinishingRaisesTheLevel() throws Exception {
        rig.define("held", "featureLevel: 10\nshutdownDelay: 3");
        rig.start("held");
        try (DynamoDbClient client = rig.client("application").build()) {
            assertDenied(() -> new KeyedTable(RolloutTable.NAME, "p").create(client));
        }
        rig.adminUntil("measuring alpha", rig.rollout(CURRENT, "held")).destroyForcibly().waitFor();
        Writers writers = rig.startWriters();
        for (String name : ThreeProcesses.NAMES) {
            assertThat(rig.admin("operator", "finish-upgrade").expect(1))
                    .contains("featureLevel in the configuration of " + name);
            rig.restart(name, CURRENT);
            rig.awaitHealth();
            writers.awaitMore(100, ThreeProcesses.NAMES);
        }
        // RolloutUnderLoadTest, which runs alone, allows no failure at all.
        assertThat(writers.lastRefusal()).isEmpty();

        assertThat(rig.admin("operator", "nodes").expect(0))
                .contains(
                        "offers level 11: alpha, beta, gamma",
                        "the cluster has feature level 10, held by a rollout");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(rig.metrics("alpha"))
                                .containsPattern("stator_build_info.*highest_level=\"11\"")
                                .containsPattern("stator_feature_level_offered.* 11")
                                .containsPattern("stator_feature_level_held.*rollout.* 1")
                                .containsPattern("stator_feature_level_held.*configuration.* 0"));
        assertThat(rig.admin("operator", "health").output()).contains("is not finished");
        assertThat(rig.admin("operator", "finish-upgrade").expect(1))
                .contains("the rollout is not complete");
        assertThat(rig.cluster.recordedLevel("alpha")).isEqualTo(10);
        assertThat(rig.admin("operator", "finish-upgrade", "--abandon").expect(0))
                .contains("This ends the way back");

        assertThat(rig.cluster.recordedLevel("alpha")).isEqualTo(11);
        rig.assertNothingIsLost(writers);
    }
}
