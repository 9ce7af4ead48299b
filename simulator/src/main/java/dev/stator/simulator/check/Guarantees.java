package dev.stator.simulator.check;

import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemOperation;
import dev.stator.model.history.ItemOutcome;
import dev.stator.simulator.engine.Simulation;
import java.util.List;

/**
 * Decides which guarantees the checkers may require at a given time.
 *
 * <p>While clocks drift beyond their bound, nothing that depends on a lease holds. Two leaders may
 * serve. A read or a failed condition may be stale. So may a delete that finds no item, and
 * therefore writes nothing.
 *
 * <p>The rest holds with any clocks: replicas agree, no acknowledged write is lost, and every entry
 * is evaluated on exactly its log prefix, so writes keep their order.
 */
public final class Guarantees {
    private final Simulation simulation;
    private final boolean clocksWithinBound;
    private long clocksRightSinceNanos = Long.MAX_VALUE;

    public Guarantees(Simulation simulation, boolean clocksWithinBound) {
        this.simulation = simulation;
        this.clocksWithinBound = clocksWithinBound;
    }

    /** From now on all clocks run right, and no lease is left from before. */
    public void clocksRight() {
        clocksRightSinceNanos = simulation.nowNanos();
    }

    public boolean leasesHold(long atNanos) {
        return clocksWithinBound || atNanos >= clocksRightSinceNanos;
    }

    /** Whether a consistent read that was called then must see all that was acknowledged before. */
    public boolean readsAreCurrent(long calledNanos) {
        return leasesHold(calledNanos);
    }

    /** Whether a table or an index that was reported as ACTIVE must be known everywhere. */
    public boolean tablesAreKnown(long atNanos) {
        // MemDS reports a table as missing only if its last update is recent enough.
        return leasesHold(atNanos);
    }

    /** The operations of an item that must be linearizable. */
    List<ItemOperation> checkable(List<ItemOperation> operations) {
        return clocksWithinBound
                ? operations
                : operations.stream().filter(this::needsNoLease).map(this::weakened).toList();
    }

    /**
     * Gives a delete an unknown outcome if it may have found no item under an invalid lease, and so
     * done nothing.
     */
    private ItemOperation weakened(ItemOperation operation) {
        boolean mayHaveFoundNothing =
                operation.call() instanceof ItemCall.Delete
                        && operation.outcome() instanceof ItemOutcome.Written(var before, var _)
                        && (before.isEmpty() || before.get().equals(ItemImage.ABSENT));
        return mayHaveFoundNothing && !readsAreCurrent(operation.calledNanos())
                ? new ItemOperation(
                        operation.number(),
                        operation.call(),
                        new ItemOutcome.Unknown(),
                        operation.calledNanos(),
                        ItemOperation.NEVER)
                : operation;
    }

    private boolean needsNoLease(ItemOperation operation) {
        return switch (operation.outcome()) {
            case ItemOutcome.Written _, ItemOutcome.Unknown() -> true;
            case ItemOutcome.Seen _, ItemOutcome.ConditionFailed() ->
                    readsAreCurrent(operation.calledNanos());
        };
    }
}
