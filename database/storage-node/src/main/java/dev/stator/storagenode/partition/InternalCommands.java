package dev.stator.storagenode.partition;

import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/** The commands under way that a leader proposes for other reasons than a client's write. */
final class InternalCommands {
    private final PartitionHost host;
    private final ArrayDeque<PendingCommand> proposed = new ArrayDeque<>();

    /** Committed, but not yet in the store. All of them are below those in {@link #proposed}. */
    private final ArrayDeque<PendingCommand> committed = new ArrayDeque<>();

    private long lastLsn;
    private boolean paused;

    private record PendingCommand(long lsn, byte[] command, Callback callback) {}

    /** What becomes of a command: it is committed, or lost. */
    interface Callback {
        /** It stands, whoever leads. */
        default void committed() {}

        /** And this leader's store has its effects. */
        default void applied() {}

        /** Leadership was lost. The command may be committed all the same. */
        default void lost() {}
    }

    InternalCommands(PartitionHost host) {
        this.host = host;
    }

    /** The last one of this ballot. */
    long lastLsn() {
        return lastLsn;
    }

    /** While it is paused no command is taken. */
    void pause(boolean pauses) {
        paused = pauses;
    }

    /** Returns false where the log does not take it. */
    boolean propose(byte[] command, Callback callback) {
        OptionalLong lsn = paused ? OptionalLong.empty() : host.propose(command);
        if (lsn.isEmpty()) {
            return false;
        }
        lastLsn = lsn.getAsLong();
        proposed.add(new PendingCommand(lastLsn, command, callback));
        return true;
    }

    /** Returns whether a committed entry is the next one of these. */
    boolean committed(LogEntry entry) {
        PendingCommand next = proposed.peek();
        if (next == null || next.lsn() != entry.lsn()) {
            return false;
        }
        Invariants.check(
                Arrays.equals(entry.payload(), next.command()),
                "another command is committed than was proposed",
                entry,
                next.lsn());
        committed.add(proposed.remove());
        next.callback().committed();
        return true;
    }

    void applied(long lsn) {
        PendingCommand next = committed.peek();
        while (next != null && next.lsn() <= lsn) {
            committed.remove();
            next.callback().applied();
            next = committed.peek();
        }
    }

    void abandon() {
        List<PendingCommand> lost = List.copyOf(proposed);
        committed.clear();
        proposed.clear();
        lastLsn = 0;
        lost.forEach(proposal -> proposal.callback().lost());
    }
}
