package dev.stator.storagenode.partition;

import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/** Tracks the commands that a leader proposes for its own work, as opposed to clients' writes. */
final class InternalCommands {
    private final PartitionHost host;
    private final ArrayDeque<PendingCommand> proposed = new ArrayDeque<>();

    /** Committed, but not yet in the store. All of them are below those in {@link #proposed}. */
    private final ArrayDeque<PendingCommand> committed = new ArrayDeque<>();

    private long lastLsn;
    private boolean paused;

    private record PendingCommand(long lsn, byte[] command, Callback callback) {}

    /** Receives the outcome of a command: it is committed, or lost. */
    interface Callback {
        /** Reports that the command is committed. */
        default void committed() {}

        /** Reports that this leader's store has applied the command. */
        default void applied() {}

        /** Reports that the leadership is lost. The command may still be committed. */
        default void lost() {}
    }

    InternalCommands(PartitionHost host) {
        this.host = host;
    }

    /** Returns the LSN of the last command proposed in this ballot, or zero. */
    long lastLsn() {
        return lastLsn;
    }

    /** Sets whether all proposals are refused. */
    void pause(boolean pauses) {
        paused = pauses;
    }

    /** Proposes a command. Returns false if it is refused. */
    boolean propose(byte[] command, Callback callback) {
        OptionalLong lsn = paused ? OptionalLong.empty() : host.propose(command);
        if (lsn.isEmpty()) {
            return false;
        }
        lastLsn = lsn.getAsLong();
        proposed.add(new PendingCommand(lastLsn, command, callback));
        return true;
    }

    /** Takes a committed entry, and returns whether it holds the oldest pending command. */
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
