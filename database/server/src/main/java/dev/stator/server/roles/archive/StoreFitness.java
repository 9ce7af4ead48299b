package dev.stator.server.roles.archive;

import dev.stator.protocol.archive.ArchiveStatus.Finding;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes the archive's store until it has passed once. An unfit store is still used, since to stop
 * would lose changes for certain. The archiver's thread owns this.
 */
final class StoreFitness {
    private static final Logger LOG = LoggerFactory.getLogger(StoreFitness.class);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** This many failed probes in a row are a finding too. */
    private static final int FAILURES_MAX = 4;

    private final StoreProbe probe;
    private final UUID cluster;
    private String folder = "";
    private Optional<Finding> finding = Optional.empty();
    private boolean hasPassed;
    private long failures;
    private long dueNanos;

    StoreFitness(StoreProbe probe, UUID cluster) {
        this.probe = probe;
        this.cluster = cluster;
    }

    Optional<Finding> finding() {
        return finding;
    }

    void probeIfDue(long nowNanos) {
        if (folder.isEmpty()) {
            folder = cluster + "/probe/" + UUID.randomUUID() + "/";
        } else if (hasPassed || nowNanos - dueNanos < 0) {
            return;
        }
        try {
            List<String> faults = probe.faults(folder);
            failures = 0;
            hasPassed = faults.isEmpty();
            setFinding(String.join("; ", faults));
        } catch (IOException e) {
            if (++failures >= FAILURES_MAX && finding.isEmpty()) {
                setFinding(
                        "the check of conditional writes, start-after, ranges and deletes fails: "
                                + e.getMessage());
            }
        }
        dueNanos = nowNanos + (finding.isEmpty() ? RETRY_NANOS : RECHECK_NANOS);
    }

    private void setFinding(String detail) {
        if (detail.isEmpty()) {
            finding = Optional.empty();
        } else if (finding.isEmpty() || !finding.get().detail().equals(detail)) {
            LOG.warn("the archive's store is not fit: {}", detail);
            finding =
                    Optional.of(
                            new Finding(
                                    Finding.Kind.STORE_UNFIT,
                                    System.currentTimeMillis(),
                                    Optional.empty(),
                                    detail,
                                    true));
        }
    }
}
