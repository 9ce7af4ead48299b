package dev.stator.server.roles.archive;

import dev.stator.protocol.admission.Pacer;
import dev.stator.storageengine.background.BackgroundWork;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/**
 * Steps of background work that yield to the clients of their node, by a {@link Pacer}. A step
 * costs the processor time of its thread, so waiting for an object store causes no pause. The
 * stepping thread owns it.
 */
public final class PacedStep implements StepThread.BlockingStep {
    /** How often the load is checked during a pause. */
    private static final long LOAD_POLL_MILLIS = 250;

    /** Below this load the pauses would be shorter than a tenth of the steps. */
    private static final double LOAD_MIN = 0.1;

    private final StepThread.BlockingStep step;
    private final Pacer pacer;
    private final DoubleSupplier clientLoad;
    private long externalCostNanos;

    /**
     * @param clientLoad how busy clients keep the node, from 0 to 1
     */
    public PacedStep(StepThread.BlockingStep step, Pacer pacer, DoubleSupplier clientLoad) {
        this.step = step;
        this.pacer = pacer;
        this.clientLoad = clientLoad;
    }

    /** Charges the running step for work that it causes on other threads and nodes. */
    public void addCost(long costNanos) {
        externalCostNanos += costNanos;
    }

    @Override
    public long run() throws IOException {
        double load = clientLoad.getAsDouble();
        long pauseNanos = pacer.pauseNanos(load, System.nanoTime());
        BackgroundWork.setYielding(load > 0);
        if (load < LOAD_MIN) {
            return step.run();
        }
        // A pause below a millisecond is added to the next one.
        long pauseMillis = TimeUnit.NANOSECONDS.toMillis(pauseNanos);
        if (pauseMillis > 0) {
            return Math.min(pauseMillis, LOAD_POLL_MILLIS);
        }
        externalCostNanos = 0;
        long beganNanos = processorNanos();
        try {
            return step.run();
        } finally {
            pacer.spent(processorNanos() - beganNanos + externalCostNanos, System.nanoTime());
        }
    }

    /** Returns the processor time of the calling thread. */
    public static long processorNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
