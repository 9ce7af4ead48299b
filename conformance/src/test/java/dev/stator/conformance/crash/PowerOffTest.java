package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.tools.poweroff.PowerOffPlan;
import dev.stator.tools.poweroff.PowerOffResult;
import dev.stator.tools.poweroff.PowerOffRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short run of {@code stator poweroff-test}. */
class PowerOffTest {
    private static final long SEED = Long.getLong("stator.seed", 1);

    /** The seed decides whether a cut takes the power of one node, of two or of all. */
    private static final int CUTS = 2;

    /** Begins with a cut of all three, after which nothing is left of a log without syncs. */
    private static final long SEED_OF_ALL = 19;

    private static final List<String> PROGRAM =
            Stream.concat(
                            ThreeProcesses.JAVA.stream(),
                            Stream.of(
                                    "-cp", ThreeProcesses.CLASS_PATH, "dev.stator.server.cli.Main"))
                    .toList();

    private final List<String> events = new ArrayList<>();

    private PowerOffResult run(Path directory, long seed, boolean syncsLog) throws Exception {
        return PowerOffRun.run(
                new PowerOffPlan(PROGRAM, directory, seed, CUTS, syncsLog), events::add);
    }

    @Test
    void nothingIsWrongHoweverManyNodesLoseTheirPower(@TempDir Path directory) throws Exception {
        PowerOffResult result = run(directory, SEED, true);
        assertThat(result.finding()).as("seed %d: %s", SEED, events).isEmpty();
        assertThat(result.cuts()).isEqualTo(CUTS);
        assertThat(result.calls()).isGreaterThan(100);
    }

    @Test
    void aSyncThatIsLeftOutIsFound(@TempDir Path directory) throws Exception {
        PowerOffResult result = run(directory, SEED_OF_ALL, false);
        assertThat(result.finding()).as("%s", events).isNotEmpty();
    }
}
