package dev.stator.server.endpoint.http;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/** Tells whether this process is short of processors. For any thread. */
final class ProcessorLoad {
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Of the machine, or of the container's limit. */
    private static final double SATURATED = 0.9;

    /** A process that uses less of one processor gets its turn beside others at once. */
    private static final double OWN_PROCESSORS_MIN = 0.15;

    /** The platform measures since the last call of anybody, so there is one for the process. */
    static final ProcessorLoad OF_PROCESS = new ProcessorLoad();

    private final OperatingSystemMXBean system =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private long sampledAtNanos = System.nanoTime() - SAMPLE_NANOS;
    private long usedNanos;
    private boolean isSaturated;

    private ProcessorLoad() {}

    /** Returns false where the platform does not tell. */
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
