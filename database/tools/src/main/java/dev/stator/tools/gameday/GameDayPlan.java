package dev.stator.tools.gameday;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/**
 * The parameters of a game day.
 *
 * @param program the command that {@code node --config FILE --name NAME} is added to
 * @param directory of the nodes' data and logs; there must be none of an earlier run
 * @param scenarios each at most once. Those that need regions are moved to the end
 * @param holdSeconds for how long each fault lasts at least. It also caps the warm-up and the pause
 *     after a fault
 */
public record GameDayPlan(
        List<String> program, Path directory, List<Scenario> scenarios, int holdSeconds) {
    public GameDayPlan {
        program = List.copyOf(program);
        scenarios =
                scenarios.stream().sorted(Comparator.comparing(Scenario::needsRegions)).toList();
    }
}
