package dev.stator.server.endpoint.http;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/** Detects whether this process is short of processor time. Any thread may call it. */
final class ProcessorLoad {
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * The load that counts as saturated, as a fraction of the machine or of the container's limit.
     */
    private static final double SATURATED = 0.9;

    /**
     * A process that uses less than this fraction of one processor is scheduled promptly even on a
     * busy machine.
     */
    private static final double OWN_PROCESSORS_MIN = 0.15;

    /**
     * The only instance. The JVM measures the load since the last call by any caller, so two
     * instances would disturb each other.
     */
    static final ProcessorLoad OF_PROCESS = new ProcessorLoad();

    private final OperatingSystemMXBean system =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private long sampledAtNanos = System.nanoTime() - SAMPLE_NANOS;
    private long usedNanos;
    private boolean isSaturated;

    private ProcessorLoad() {}

    /** Returns false if the platform does not report its load. */
    synchronized boolean isSaturated(long nowNanos) {
        long passedNanos = nowNanos - sampledAtNanos;
        if (passedNanos >= SAMPLE_NANOS) {
            long used = system.getProcessCpuTime();
            isSaturated =
                    system.getCpuLoad() >= SATURATED
                            && (double) (used - usedNanos) / passedNanos >= OWN_PROCESSORS_MIN;
            usedNanos = used;
            sampledAtNanos = nowNanos;
        }
        return isSaturated;
    }
}
