package dev.stator.conformance.crash;

import static dev.stator.conformance.crash.RolloutRig.CURRENT;
import static dev.stator.conformance.crash.RolloutRig.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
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

        for (int i = 0; i < Integer.getInteger("stator.rollouts", 1); i++) {
            System.out.println(
                    rig.admin("operator", rig.rollout("delaying", "delaying")).expect(0));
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
