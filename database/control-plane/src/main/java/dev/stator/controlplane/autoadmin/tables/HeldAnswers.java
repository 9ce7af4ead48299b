package dev.stator.controlplane.autoadmin.tables;

import dev.stator.model.table.TableId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Holds the answers to changes that are committed but not yet complete. Clients use a table as soon
 * as its creation is answered, and the SDKs' waiters check once and then sleep for 20 seconds. So
 * an answer is sent when the table is ACTIVE or gone, and after {@link #HOLD_NANOS} at the latest.
 *
 * <p>The change goes on under any later auto-admin. So held answers outlast the term that wrote the
 * change, and an answer before the deadline always means that the change is complete.
 */
public final class HeldAnswers {
    /**
     * The longest hold, counted from the arrival of the request. It is two seconds below a router's
     * deadline, so the answer arrives before the router reports an unknown outcome.
     */
    static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(3);

    private record Held(long untilNanos, Runnable answer) {}

    private final NavigableMap<TableId, List<Held>> tables = new TreeMap<>();

    /** Holds the answer to a request that arrived at this time. */
    void hold(TableId table, long arrivedNanos, Runnable answer) {
        tables.computeIfAbsent(table, _ -> new ArrayList<>(1))
                .add(new Held(arrivedNanos + HOLD_NANOS, answer));
    }

    /** Sends the held answers of a table whose changes are complete. */
    void release(TableId table) {
        List<Held> released = tables.remove(table);
        if (released != null) {
            released.forEach(held -> held.answer.run());
        }
    }

    /** Sends the answers that have reached their deadline. */
    public void expire(long nowNanos) {
        List<Held> late = new ArrayList<>();
        tables.values()
                .forEach(held -> held.removeIf(one -> isLate(one, nowNanos) && late.add(one)));
        tables.values().removeIf(List::isEmpty);
        late.forEach(held -> held.answer.run());
    }

    private static boolean isLate(Held held, long nowNanos) {
        return held.untilNanos - nowNanos <= 0;
    }
}
