package dev.stator.server.monitoring;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Logs the loss of a quorum, repeats the warning each minute, and describes the recovery. */
final class QuorumLog {
    static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final String RECOVERY_HINT =
            ". If their disks are lost for good, keep this directory: 'stator recover' reads its tables";

    private final String subject;
    private final Consumer<String> warn;
    private OptionalLong lostAtNanos = OptionalLong.empty();
    private long warnedAtNanos;

    /** The nodes that were not heard at some time of the present outage. */
    private final Set<String> unheard = new TreeSet<>();

    /**
     * @param subject what has or lacks the quorum, such as "the control plane"
     */
    QuorumLog(String subject, Consumer<String> warn) {
        this.subject = subject;
        this.warn = warn;
    }

    /**
     * Records that there is no quorum at present.
     *
     * @param detail the text that follows "no quorum: "
     * @param unheardNow the names of the nodes that are not heard
     */
    void lost(String detail, List<String> unheardNow, long nowNanos) {
        unheard.addAll(unheardNow);
        if (lostAtNanos.isEmpty() || nowNanos - warnedAtNanos >= REPEAT_NANOS) {
            lostAtNanos = OptionalLong.of(lostAtNanos.orElse(nowNanos));
            warnedAtNanos = nowNanos;
            warn.accept("no quorum: " + detail + RECOVERY_HINT);
        }
    }

    /** Records that there is a quorum. Returns a description of the outage, if this ends one. */
    Optional<String> held(long nowNanos) {
        if (lostAtNanos.isEmpty()) {
            return Optional.empty();
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(nowNanos - lostAtNanos.getAsLong());
        lostAtNanos = OptionalLong.empty();
        String cause = unheard.isEmpty() ? "" : "; it did not hear " + String.join(", ", unheard);
        unheard.clear();
        return Optional.of(
                "has a quorum of %s again, after %d s without%s"
                        .formatted(subject, seconds, cause));
    }
}
