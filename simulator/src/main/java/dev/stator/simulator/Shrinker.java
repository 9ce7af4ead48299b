package dev.stator.simulator;

import dev.stator.simulator.engine.Trace;

/**
 * Shrinks a failing history to the shortest prefix of its faults, and of their time, that still
 * fails. Faults have their own random stream, so the first ones stay the same when later ones are
 * left out.
 */
final class Shrinker {
    /** Shrinking runs at most this many histories. */
    private static final int RUNS_MAX = 120;

    private final long seed;
    private RunOptions shortest;
    private int runsLeft = RUNS_MAX;

    Shrinker(long seed, RunOptions failing) {
        this.seed = seed;
        this.shortest = failing;
    }

    /**
     * Returns the options of the shortest failing history that was found.
     *
     * @param faultCount the number of faults in the original history
     */
    RunOptions run(long faultCount) {
        shrinkFaults(faultCount);
        shrinkSeconds();
        return shortest;
    }

    /**
     * Counts up from zero, since a history that fails with few faults may pass with more, and then
     * fail again.
     */
    private void shrinkFaults(long faultCount) {
        for (long most = 0; most < faultCount && runsLeft > 0; most++) {
            if (fails(shortest.withFaultsMax(most))) {
                shortest = shortest.withFaultsMax(most);
                return;
            }
        }
    }

    private void shrinkSeconds() {
        for (int seconds = shortest.faultSeconds() / 2; seconds > 0 && runsLeft > 0; seconds /= 2) {
            int fewer = shortest.faultSeconds() - seconds;
            if (fewer > 0 && fails(shortest.withFaultSeconds(fewer))) {
                shortest = shortest.withFaultSeconds(fewer);
            }
        }
    }

    private boolean fails(RunOptions options) {
        runsLeft--;
        return !SimulationRun.verdictOf(seed, options, new Trace(0, line -> {})).passed();
    }
}
