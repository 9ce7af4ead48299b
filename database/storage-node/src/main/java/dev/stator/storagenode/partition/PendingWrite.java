package dev.stator.storagenode.partition;

import dev.stator.protocol.items.PartitionResponse.Served;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A write that is proposed, with the answers that must not leave before it is committed. */
final class PendingWrite {
    private final long lsn;
    private final KeyQueue queue;
    private final byte[] command;
    private final Answer answer;
    private @Nullable List<Answer> dependent;
    private boolean committed;
    private long timestampMicros = Long.MAX_VALUE;

    /** A deferred answer and its caller. */
    record Answer(Caller caller, Served response) {}

    PendingWrite(long lsn, KeyQueue queue, byte[] command, Caller caller, Served response) {
        this.lsn = lsn;
        this.queue = queue;
        this.command = command;
        this.answer = new Answer(caller, response);
    }

    long lsn() {
        return lsn;
    }

    KeyQueue queue() {
        return queue;
    }

    byte[] command() {
        return command;
    }

    Answer answer() {
        return answer;
    }

    /** Returns the timestamp of the change, or {@code Long.MAX_VALUE} if no item changes. */
    long timestampMicros() {
        return timestampMicros;
    }

    void changesAt(long micros) {
        timestampMicros = micros;
    }

    /** Adds the answer to a write that was evaluated on this one's image and changes nothing. */
    void addDependent(Caller caller, Served response) {
        if (dependent == null) {
            dependent = new ArrayList<>(2);
        }
        dependent.add(new Answer(caller, response));
    }

    /** Marks the write as committed, after its dependents have been answered. */
    void commit() {
        committed = true;
        dependent = null;
    }

    boolean committed() {
        return committed;
    }

    List<Answer> dependents() {
        return dependent == null ? List.of() : dependent;
    }
}
