package dev.stator.tools.gameday;

/**
 * The bounds that a scenario has to keep. Besides, no acknowledged write may be lost.
 *
 * @param detectSeconds from the fault until Stator reports it
 * @param disruptionSeconds in which calls fail or are slow, in sum
 * @param recoverSeconds from the end of the fault until the cluster is healthy
 * @param successPercent of the calls, after their retries
 */
record Objectives(
        int detectSeconds, int disruptionSeconds, int recoverSeconds, double successPercent) {}
