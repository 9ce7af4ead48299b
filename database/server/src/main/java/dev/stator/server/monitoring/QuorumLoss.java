package dev.stator.server.monitoring;

import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Holds the loss of a quorum as the condition of an alarm, and describes the recovery. */
final class QuorumLoss {
    private static final String RECOVERY_HINT =
            ". If their disks are lost for good, keep this directory: 'stator recover' reads its tables";

    private final String subject;
    private OptionalLong lostAtNanos = OptionalLong.empty();
    private volatile Optional<Condition> condition = Optional.empty();

    /** The nodes that were unreachable at some time during the current outage. */
    private final Set<String> unreachable = new TreeSet<>();

    /**
     * Creates a tracker for one quorum.
     *
     * @param subject what has or lacks the quorum, such as "the control plane"
     */
    QuorumLoss(String subject) {
        this.subject = subject;
    }

    /**
     * Returns the alarm condition, which is present while there is no quorum. Any thread may call
     * it.
     */
    Optional<Condition> condition() {
        return condition;
    }

    /**
     * Records that there is no quorum at present.
     *
     * @param detail the text that follows "no quorum: "
     * @param unreachableNow the names of the nodes that are unreachable
     */
    void onLost(String detail, List<String> unreachableNow, long nowNanos) {
        unreachable.addAll(unreachableNow);
        lostAtNanos = OptionalLong.of(lostAtNanos.orElse(nowNanos));
        String message = "no quorum: " + detail + (unreachableNow.isEmpty() ? "" : RECOVERY_HINT);
        condition = Optional.of(new Condition(AlarmKind.NO_QUORUM, subject, message));
    }

    /** Records that there is a quorum. Returns a description of the outage, if this ends one. */
    Optional<String> onQuorum(long nowNanos) {
        if (lostAtNanos.isEmpty()) {
            return Optional.empty();
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(nowNanos - lostAtNanos.getAsLong());
        lostAtNanos = OptionalLong.empty();
        condition = Optional.empty();
        String cause =
                unreachable.isEmpty()
                        ? ""
                        : "; it could not reach " + String.join(", ", unreachable);
        unreachable.clear();
        return Optional.of(
                "has a quorum of %s again, after %d s without%s"
                        .formatted(subject, seconds, cause));
    }
}
