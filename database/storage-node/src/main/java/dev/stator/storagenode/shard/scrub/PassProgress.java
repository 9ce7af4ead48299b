package dev.stator.storagenode.shard.scrub;

import dev.stator.model.Bytes;
import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.scrub.ScrubPass;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.context.ShardContext;
import java.util.Optional;
import java.util.function.Consumer;

/** The state of a pass at its leader, which is ahead of the log by at most one step. */
final class PassProgress {
    private final ShardContext shard;
    private final Consumer<ScrubFinding> onFinding;
    private ScrubState state;

    /** The cursor with its whole key. */
    private ScrubPass.Cursor cursor;

    /** The steps at this cursor that have not moved it. */
    private int attempts;

    private long resumesNanos;
    private long unpacedBytes;

    /**
     * @param onFinding gets the first finding of its kind and replica
     * @param state must have a running pass
     */
    PassProgress(ShardContext shard, Consumer<ScrubFinding> onFinding, ScrubState state) {
        this.shard = shard;
        this.onFinding = onFinding;
        this.state = state;
        this.cursor = state.running().orElseThrow().cursor();
        this.resumesNanos = shard.nowNanos();
    }

    ScrubState state() {
        return state;
    }

    ScrubPass pass() {
        return state.running().orElseThrow();
    }

    ScrubPass.Cursor cursor() {
        return cursor;
    }

    void markUrgent() {
        state = state.with(pass().wanted());
    }

    void moveTo(ScrubPass.Cursor reached) {
        if (!reached.equals(cursor)) {
            cursor = reached;
            attempts = 0;
            state = state.with(pass().at(reached, 0));
        }
    }

    /** Counts an attempt at this cursor, and returns its number, from 1. */
    int attempt() {
        return ++attempts;
    }

    void setCoverage(ScrubPass.Coverage coverage) {
        state = state.with(pass().covering(coverage));
    }

    /** Counts rows that were read. */
    void read(long bytes) {
        unpacedBytes += bytes;
        state = state.with(pass().at(cursor, bytes));
    }

    /** Returns the size of the rows that were read since the last call. */
    long takeUnpacedBytes() {
        long bytes = unpacedBytes;
        unpacedBytes = 0;
        return bytes;
    }

    /** Delays the next step, so that a member can catch up or finish a repair. */
    void pause() {
        resumesNanos = shard.nowNanos() + 2 * shard.timing().leaseNanos();
    }

    boolean isPaused() {
        return resumesNanos - shard.nowNanos() > 0;
    }

    void addFinding(ScrubFinding.Kind kind, Optional<NodeId> node, long rows, Bytes key) {
        ScrubFinding finding =
                new ScrubFinding(
                        kind, node, pass().number(), shard.port().wallClockMillis(), rows, key);
        boolean isNew = !state.has(finding);
        state = state.with(finding);
        if (isNew && state.has(finding)) {
            onFinding.accept(finding);
        }
    }
}
