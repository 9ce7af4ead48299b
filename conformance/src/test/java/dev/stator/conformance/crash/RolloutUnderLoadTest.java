package dev.stator.conformance.crash;

import static dev.stator.conformance.crash.RolloutRig.CURRENT;
import static dev.stator.conformance.crash.RolloutRig.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Whole rollouts, while clients write. {@code -Dstator.rollouts} repeats that of a good build. */
@Tag("soak")
class RolloutUnderLoadTest {
    private final RolloutRig rig;

    RolloutUnderLoadTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        rig = new RolloutRig(directory);
    }

    @AfterEach
    void stop() throws Exception {
        rig.stop();
    }

    @Test
    void aGoodBuildIsRolledOutAlthoughTheCommandIsKilledAndCanBeTakenBack() throws Exception {
        rig.start(RELEASE);
        Writers writers = rig.startWriters();
        rig.adminUntil("watching beta", rig.rollout(CURRENT, RELEASE)).destroyForcibly().waitFor();
        assertThat(rig.admin("operator", rig.rollout(CURRENT, RELEASE)).expect(0))
                .contains("feature level 10 is held");

        assertThat(rig.admin("operator", rig.rollout(CURRENT, RELEASE, "--back")).expect(0))
                .contains("no feature level is held");

        assertThat(rig.restarts)
                .containsExactly(
                        "alpha current",
                        "beta current",
                        "gamma current",
                        "gamma release",
                        "beta release",
                        "alpha release");
        rig.assertNothingIsLost(writers);
    }

    @Test
    void aClientWithoutRetriesGetsNoErrorAndNoGoodBuildIsRolledBack() throws Exception {
        rig.define("delaying", "shutdownDelay: 4");
        rig.start("delaying");
        Writers writers = rig.startWriters();

        assertThat(rig.admin("operator", rig.rollout("delaying", "delaying")).expect(4))
                .contains("which all nodes had before", "--same-build");
        assertThat(rig.restarts).containsExactly("alpha delaying");
        for (int i = 0; i < Integer.getInteger("stator.rollouts", 1); i++) {
            System.out.println(
                    rig.admin("operator", rig.rollout("delaying", "delaying", "--same-build"))
                            .expect(0));
        }

        assertThat(writers.lastFailure()).isEmpty();
        assertThat(rig.admin("operator", "nodes").expect(0)).contains("nothing holds it");
        rig.assertNothingIsLost(writers);
    }

    @Test
    void aBuildThatFailsOneWriteInAHundredIsTakenBack() throws Exception {
        assertThat(rollOut(BadBuild.FAILS_WRITES))
                .containsPattern("rolled back: .* at alpha have failed");
    }

    @Test
    void aBuildThatIsFiveTimesSlowerIsTakenBack() throws Exception {
        assertThat(rollOut(BadBuild.IS_SLOW))
                .containsPattern("rolled back: the median of test .* at alpha");
    }

    @Test
    void aBuildThatStallsOneResponseInFiftyIsTakenBack() throws Exception {
        assertThat(rollOut(BadBuild.STALLS)).containsPattern("rolled back: .* at alpha is .* ms");
    }

    @Test
    void aNodeThatGotTheBuildOutOfTurnIsTakenBackToo() throws Exception {
        rig.start(RELEASE);
        Writers writers = rig.startWriters();
        String[] rollout = rig.rollout(CURRENT, RELEASE, "--timeout=60");
        int newCommand = List.of(rollout).indexOf("--new-command") + 1;
        rollout[newCommand] = "STATOR_NODE=beta " + rollout[newCommand];

        assertThat(rig.admin("operator", rollout).expect(3))
                .contains("configuration too: beta", "its process has not been restarted");

        assertThat(rig.restarts).containsExactly("beta current", "alpha release", "beta release");
        rig.assertNothingIsLost(writers);
    }

    @Test
    void whileAnUnchangedNodeIsDownItGoesNeitherOnNorBack() throws Exception {
        rig.start(RELEASE);
        Writers writers = rig.startWriters();
        rig.adminUntil("watching alpha", rig.rollout(CURRENT, RELEASE)).destroyForcibly().waitFor();
        rig.cluster.kill("beta");

        assertThat(rig.admin("operator", rig.rollout(CURRENT, RELEASE, "--timeout=20")).expect(4))
                .containsPattern("stopped: .*beta");
        String[] back = rig.rollout(CURRENT, RELEASE, "--timeout=20", "--back");
        assertThat(rig.admin("operator", back).expect(4)).contains("would risk a quorum");
        assertThat(rig.restarts).containsExactly("alpha current");
        rig.cluster.kill("alpha");
        assertThat(rig.admin("operator", back).expect(1)).contains("no quorum", "(alpha, beta)");

        rig.restart("alpha", RELEASE);
        rig.restart("beta", RELEASE);
        rig.awaitHealth();
        assertThat(rig.admin("operator", rig.rollout(CURRENT, RELEASE, "--back")).expect(0))
                .contains("no feature level is held");
        rig.assertNothingIsLost(writers);
    }

    @Test
    void aNodeThatHadPassedGetsAnotherTurnIfItHasRestartedMeanwhile() throws Exception {
        rig.define("changed", "shutdownDelay: 1");
        rig.start(CURRENT);
        String[] rollout = rig.rollout("changed", CURRENT, "--same-build");
        rig.adminUntil("measuring beta", rollout).destroyForcibly().waitFor();
        rig.restart("alpha", CURRENT);
        rig.awaitHealth();

        Process second = rig.adminUntil("watching alpha", rollout);

        assertThat(rig.restarts).containsExactly("alpha changed", "alpha changed");
        second.destroyForcibly().waitFor();
    }

    @Test
    void twoChangedNodesThatStopAreTakenBackWithoutAQuorum() throws Exception {
        rig.start(RELEASE);
        Writers writers = rig.startWriters();
        Process command = rig.adminUntil("watching beta", rig.rollout(CURRENT, RELEASE));

        rig.cluster.kill("alpha", "beta");

        assertThat(command.waitFor(Duration.ofMinutes(5))).isTrue();
        assertThat(command.exitValue()).isEqualTo(3);
        assertThat(rig.restarts.subList(2, rig.restarts.size()))
                .containsExactlyInAnyOrder("beta release", "alpha release");
        rig.assertNothingIsLost(writers);
    }

    @Test
    void aConfigurationThatLocksTheApplicationOutIsTakenBack() throws Exception {
        rig.start(CURRENT);
        Writers writers = rig.startWriters();
        String bad = rig.defineWithout("application");

        assertThat(rig.admin("operator", rig.rollout(bad, CURRENT, "--same-build")).expect(3))
                .contains("rolled back: the changed nodes have refused or throttled");

        assertThat(rig.restarts).containsExactly("alpha " + bad, "alpha current");
        rig.assertNothingIsLost(writers);
    }

    @Test
    void aNodeThatGotABadConfigurationOutOfTurnExcusesNoRefusalsAndIsTakenBack() throws Exception {
        rig.start(CURRENT);
        Writers writers = rig.startWriters();
        String bad = rig.defineWithout("application");
        String[] rollout = rig.rollout(bad, CURRENT, "--same-build");
        rig.adminUntil("watching alpha", rollout).destroyForcibly().waitFor();
        rig.restart("beta", bad);
        rig.awaitHealth();

        assertThat(rig.admin("operator", rollout).expect(3))
                .contains("rolled back: the changed nodes have refused or throttled");

        assertThat(rig.restarts).endsWith("alpha current", "beta current");
        rig.assertNothingIsLost(writers);
    }

    private String rollOut(BadBuild bad) throws Exception {
        rig.start(RELEASE);
        Writers writers = rig.startWriters();

        String output =
                rig.admin("operator", rig.rollout(rig.define(bad), RELEASE, "--warm-up=75"))
                        .expect(3);

        System.out.println(output);
        assertThat(rig.restarts).containsExactly("alpha " + bad, "alpha release");
        rig.assertNothingIsLost(writers);
        return output;
    }
}
