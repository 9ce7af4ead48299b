package dev.stator.simulator.cluster;

import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.Message;
import dev.stator.simulator.engine.Simulation;

/**
 * The feature level that all nodes offer, and the one that they know to be in force. Both are the
 * highest unless a history begins with older nodes.
 */
public final class Versions {
    /** The lowest at which clients and operators of the simulation can do their work. */
    public static final int OLDEST = FeatureLevel.NODES_JOIN;

    private int offered = FeatureLevel.HIGHEST;
    private int told = FeatureLevel.HIGHEST;

    Versions() {}

    /**
     * To be called before any node starts: all are of the oldest level, and get the next one after
     * each step.
     */
    public void climb(Simulation simulation, long stepNanos) {
        offered = OLDEST;
        told = OLDEST;
        for (int step = 1; OLDEST + step <= FeatureLevel.HIGHEST; step++) {
            simulation.after(
                    step * stepNanos,
                    () -> {
                        offered++;
                        simulation.note("all nodes offer feature level " + offered);
                    });
        }
    }

    public int offered() {
        return offered;
    }

    /** In force, as auto-admin has said. */
    int told() {
        return told;
    }

    void tell(int level) {
        told = Math.max(told, level);
    }

    /** As the transport of the server decides it. */
    boolean isUnderstood(Message message) {
        return offered == FeatureLevel.HIGHEST || FeatureLevel.of(message) <= offered;
    }
}
