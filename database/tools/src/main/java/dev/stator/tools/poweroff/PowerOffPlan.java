package dev.stator.tools.poweroff;

import java.nio.file.Path;
import java.util.List;

/**
 * The parameters of a power-off test.
 *
 * @param program the command that {@code node --config FILE --name NAME} is added to
 * @param directory of the nodes' data and logs; there must be none of an earlier run
 * @param seed of the faults and of the load; their interleaving is not deterministic
 * @param cuts how often the power is cut, of one node, of two or of all
 * @param syncsLog false for a cluster that leaves a sync out, which the run is to find
 * @param roundTripMillis between any two nodes, which are configured for it
 */
public record PowerOffPlan(
        List<String> program,
        Path directory,
        long seed,
        int cuts,
        boolean syncsLog,
        int roundTripMillis) {
    public PowerOffPlan {
        program = List.copyOf(program);
    }
}
