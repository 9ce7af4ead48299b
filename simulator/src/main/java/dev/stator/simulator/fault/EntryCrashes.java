package dev.stator.simulator.fault;

import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.storageengine.disk.SimulatedDisk;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Crashes a node while it enters its cluster. That takes a few messages and syncs, which a crash at
 * a random time would hardly ever meet.
 */
public final class EntryCrashes {
    private static final long DELAY_NANOS_MAX = 1_000_000_000L;
    private static final int DELAY_HALVINGS_MAX = 12;

    /** A disk replacement writes this many files before its node runs. */
    private static final int FILES_MAX = 6;

    private EntryCrashes() {}

    /**
     * Aims at a node that has just been started: between two messages, or within a write.
     *
     * @param active whether faults still come
     */
    public static void aimAt(SimulatedNode node, SplittableRandom random, BooleanSupplier active) {
        if (random.nextBoolean()) {
            SimulatedDisk.Fault[] faults = SimulatedDisk.Fault.values();
            node.launcher()
                    .crashInWrite(faults[random.nextInt(faults.length)], random.nextInt(FILES_MAX));
            return;
        }
        SimulatedNode.Crash kind =
                random.nextBoolean() ? SimulatedNode.Crash.POWER : SimulatedNode.Crash.PROCESS;
        node.simulation()
                .after(
                        random.nextLong(DELAY_NANOS_MAX >> random.nextInt(DELAY_HALVINGS_MAX)),
                        () -> {
                            if (active.getAsBoolean() && node.isEntering()) {
                                node.crash(kind);
                            }
                        });
    }
}
