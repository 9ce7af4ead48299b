package dev.stator.server.monitoring.availability;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the application reports that arrive at one event loop. That loop owns it. */
public final class ApplicationReports {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationReports.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Measurements measurements;
    private long warnAtNanos = System.nanoTime();

    public ApplicationReports(Measurements measurements) {
        this.measurements = measurements;
    }

    /**
     * Counts a report. A malformed one is logged, and does not fail the request that carries it.
     */
    public void accept(String account, String header) {
        try {
            ApplicationReport.parse(header).countInto(measurements, account);
        } catch (IllegalArgumentException malformed) {
            if (System.nanoTime() - warnAtNanos >= 0) {
                warnAtNanos = System.nanoTime() + WARNING_INTERVAL_NANOS;
                LOG.warn(
                        "a header X-Stator-Report of account {} is ignored: {}",
                        account,
                        malformed.getMessage());
            }
        }
    }
}
