package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.tools.gameday.GameDay;
import dev.stator.tools.gameday.GameDayPlan;
import dev.stator.tools.gameday.GameDayResult;
import dev.stator.tools.gameday.HtmlReport;
import dev.stator.tools.gameday.ObjectiveCheck;
import dev.stator.tools.gameday.Scenario;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A short run of {@code stator gameday}. The machine may be busy, so no time is judged. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs loopback addresses besides 127.0.0.1")
class GameDayTest implements GameDay.Listener {
    private final List<String> lines = new ArrayList<>();
    private String report = "";

    @Override
    public void log(String line) {
        lines.add(line);
    }

    @Override
    public void show(GameDayResult soFar) {
        report = HtmlReport.of(soFar);
    }

    @Test
    @Tag("soak")
    void theWritesOfALostRegionArriveAfterItsReturn(@TempDir Path directory) throws Exception {
        GameDayPlan plan =
                new GameDayPlan(
                        ServerProgram.current(List.of()),
                        directory,
                        List.of(Scenario.REGION_LOST),
                        1);

        List<ObjectiveCheck> checks = GameDay.run(plan, this).results().getFirst().checks();

        assertThat(checks).as("%s", lines).map(ObjectiveCheck::measured).doesNotContain("never");
        assertThat(checks)
                .as("%s", lines)
                .filteredOn(ObjectiveCheck::isMet)
                .map(ObjectiveCheck::subject)
                .contains("lost writes", "the regions converge", "the fault took effect");
        assertThat(report)
                .containsPattern("arrived after the return: [1-9][0-9]* \\(item-")
                .contains("the clients change to eu-west-1", "the clients change to us-east-1");
    }

    /** Six nodes need most of two slow processors, as their clients never slow down. */
    @Test
    @Tag("alone")
    void aLostZoneIsDetectedAndComesBackWithoutALostWrite(@TempDir Path directory)
            throws Exception {
        GameDayPlan plan =
                new GameDayPlan(
                        ServerProgram.current(List.of()),
                        directory,
                        List.of(Scenario.ZONE_LOST),
                        1);

        List<ObjectiveCheck> checks = GameDay.run(plan, this).results().getFirst().checks();

        assertThat(checks).as("%s", lines).map(ObjectiveCheck::measured).doesNotContain("never");
        assertThat(checks)
                .as("%s", lines)
                .filteredOn(ObjectiveCheck::isMet)
                .map(ObjectiveCheck::subject)
                .contains("lost writes", "the fault took effect");
        assertThat(report)
                .contains(
                        "power cut of",
                        "the control plane has moved to",
                        "detected: ",
                        "the cluster is healthy",
                        "<polyline");
    }
}
