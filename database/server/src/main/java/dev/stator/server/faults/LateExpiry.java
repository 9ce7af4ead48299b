package dev.stator.server.faults;

import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSettings;
import dev.stator.server.faults.kinds.FaultKind;
import dev.stator.server.roles.runtime.AccountClocks;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps the expired items of a region's tables for a while. Any thread may use it.
 *
 * <p>A global table is left alone. A replica judges the expiries of other regions by its own clock,
 * and would send their items back.
 */
public final class LateExpiry {
    private static final int MILLIS_MIN = 3_000;
    private static final int MILLIS_MAX = 10_000;

    /** After a suspension chance spares a table for so long, so that steady writes starve none. */
    private static final int SPARED_MILLIS = 5_000;

    private final AccountClocks clocks;
    private final EventLoop loop;
    private final Consumer<Set<TableId>> onClockMoved;

    /** The last suspension of each table that is suspended or spared. */
    private final Map<TableId, Suspension> suspensions = new HashMap<>();

    private record Suspension(TableId table, FaultPlan plan, Occasion.Draw draw) {}

    /**
     * @param loop runs the timers
     * @param onClockMoved has the partitions of some tables look for expired items
     */
    public LateExpiry(AccountClocks clocks, EventLoop loop, Consumer<Set<TableId>> onClockMoved) {
        this.clocks = clocks;
        this.loop = loop;
        this.onClockMoved = onClockMoved;
    }

    /** May stop the expiry in a table. It is called before an item can expire by a request. */
    void consider(TableDescriptor table, Occasion occasion) {
        if (expires(table) && table.settings().global() == null) {
            occasion.draw(FaultKind.LATE_EXPIRY)
                    .filter(draw -> draw.isFor(table))
                    .ifPresent(draw ->
                            suspend(
                                    table.name(),
                                    new Suspension(table.id(), occasion.plan(), draw)));
        }
    }

    static boolean expires(TableDescriptor table) {
        TableSettings.TimeToLive setting = table.settings().timeToLive();
        return setting != null && setting.enabled();
    }

    private synchronized void suspend(String name, Suspension wanted) {
        Occasion.Draw draw = wanted.draw;
        if (clocks.isSuspended(wanted.table)
                || (suspensions.containsKey(wanted.table) && !draw.isOrdered())) {
            return;
        }
        int millis = draw.millis(MILLIS_MIN, MILLIS_MAX);
        if (draw.inject("No item of table %s expires for %d ms.".formatted(name, millis))) {
            clocks.suspend(wanted.table);
            suspensions.put(wanted.table, wanted);
            loop.schedule(() -> resume(wanted), millis, TimeUnit.MILLISECONDS);
            loop.schedule(() -> forget(wanted), millis + SPARED_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private synchronized void resume(Suspension suspension) {
        if (suspension.equals(suspensions.get(suspension.table))) {
            clocks.resume(suspension.table);
            onClockMoved.accept(Set.of(suspension.table));
        }
    }

    private synchronized void forget(Suspension suspension) {
        suspensions.remove(suspension.table, suspension);
    }

    /** Lets the items of an account expire again. */
    synchronized void end(FaultPlan plan) {
        List<Suspension> own =
                suspensions.values().stream().filter(it -> it.plan.equals(plan)).toList();
        own.forEach(this::resume);
        own.forEach(this::forget);
    }
}
