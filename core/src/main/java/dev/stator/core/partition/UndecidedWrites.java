package dev.stator.core.partition;

import dev.stator.core.wire.PartitionResponse;
import dev.stator.core.wire.PartitionResponse.Indeterminate;
import dev.stator.core.wire.PartitionResponse.Written;
import dev.stator.replication.Ballot;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The writes of clients that were proposed and not committed when their leader was deposed. The
 * next leader decides them with its first entry, and this replica learns that from the log.
 *
 * <p>A write is done if an entry of its ballot is committed at its LSN. It is never done if an
 * entry of a higher ballot is committed first, since ballots never fall along a log. Its outcome is
 * unknown only if neither happens before its caller's deadline, or the replica closes.
 *
 * <p>They are of one ballot, and at most {@link Bounds#PENDING_WRITES_MAX}: a leader proposes
 * nothing before its own first entry is committed.
 */
final class UndecidedWrites {
    /** How often the callers' deadlines are checked. */
    static final long LOOK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final Indeterminate INDETERMINATE = new Indeterminate();

    private record Undecided(long lsn, PendingWrite.Answer answer) {}

    private final PartitionHost host;
    private final Ballot ballot;
    private final ArrayDeque<Undecided> writes = new ArrayDeque<>();

    /**
     * @param proposed in the order of the log. A caller without a deadline is answered at once
     */
    UndecidedWrites(PartitionHost host, Ballot ballot, List<PendingWrite> proposed) {
        this.host = host;
        this.ballot = ballot;
        for (PendingWrite write : proposed) {
            PendingWrite.Answer answer = write.answer();
            if (answer.caller().hasDeadline() && answer.response() instanceof Written) {
                writes.add(new Undecided(write.lsn(), answer));
            } else {
                host.answer(answer.caller(), INDETERMINATE);
            }
        }
    }

    boolean isEmpty() {
        return writes.isEmpty();
    }

    /** Takes the next committed entry, and answers the writes that it decides. */
    void committed(LogEntry entry) {
        if (entry.ballot().isAbove(ballot)) {
            answerAll(Refusals.LEADERSHIP_LOST);
        }
        while (!writes.isEmpty() && writes.getFirst().lsn() <= entry.lsn()) {
            Undecided write = writes.remove();
            Invariants.check(
                    write.lsn() == entry.lsn() && entry.ballot().equals(ballot),
                    "a deposed leader's write is decided by its own entry",
                    entry,
                    write.lsn());
            host.answer(write.answer().caller(), write.answer().response());
        }
    }

    /** Answers the oldest writes whose deadlines have passed. */
    void expire() {
        while (!writes.isEmpty() && host.hasGivenUp(writes.getFirst().answer().caller())) {
            host.answer(writes.remove().answer().caller(), INDETERMINATE);
        }
    }

    /** Answers all writes, because no further entry will come. */
    void close() {
        answerAll(INDETERMINATE);
    }

    private void answerAll(PartitionResponse response) {
        while (!writes.isEmpty()) {
            host.answer(writes.remove().answer().caller(), response);
        }
    }
}
