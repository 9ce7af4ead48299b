package dev.stator.server.faults;

import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * The tables of a region that seem to be still CREATING, UPDATING or DELETING. The change itself is
 * not held up. Requests are shown the answer to the change for a while, in place of the table. Any
 * thread may use it.
 *
 * <p>A status must never go back. So a change is announced before it is sent, and is not held if a
 * request has meanwhile seen the real table.
 */
final class SlowTables {
    /** Beyond this, a change is as quick as it really is. */
    private static final int TABLES_MAX = 1_000;

    record Name(long planId, String tableName) {}

    private record Hold(AdminResponse.Table shown, long untilNanos) {}

    private final Set<Name> announced = new HashSet<>();
    private final Map<Name, Hold> holds = new HashMap<>();

    /** Must be followed by {@link #hold} or {@link #cancel}. */
    synchronized void announce(Name name) {
        if (announced.size() == TABLES_MAX) {
            announced.clear(); // A request that is denied ends without a word.
        }
        announced.add(name);
    }

    synchronized void cancel(Name name) {
        announced.remove(name);
    }

    /**
     * @param inject is asked if the change can be held
     */
    synchronized void hold(
            Name name, AdminResponse.Table answer, int millis, BooleanSupplier inject) {
        long nowNanos = System.nanoTime();
        holds.values().removeIf(hold -> hold.untilNanos - nowNanos <= 0);
        if (announced.remove(name) && holds.size() < TABLES_MAX && inject.getAsBoolean()) {
            holds.put(name, new Hold(answer, nowNanos + TimeUnit.MILLISECONDS.toNanos(millis)));
        }
    }

    /** Changes what is shown of a table, and returns that; empty if the real one is shown. */
    synchronized Optional<AdminResponse.Table> change(
            Name name, UnaryOperator<TableDescriptor> change) {
        holds.computeIfPresent(
                name,
                (_, hold) ->
                        new Hold(
                                new AdminResponse.Table(
                                        change.apply(hold.shown.table()), hold.shown.contents()),
                                hold.untilNanos));
        return shown(name);
    }

    synchronized void release(Name name) {
        holds.remove(name);
    }

    synchronized void releaseAll(long planId) {
        holds.keySet().removeIf(name -> name.planId == planId);
    }

    /** Returns what a request is to see of a table; empty if that is the real one. */
    synchronized Optional<AdminResponse.Table> shown(Name name) {
        announced.remove(name);
        return Optional.ofNullable(holds.get(name))
                .filter(hold -> hold.untilNanos - System.nanoTime() > 0)
                .map(Hold::shown);
    }

    /** Returns the names of an account's tables that seem to be DELETING, for a listing. */
    synchronized List<String> deleting(long planId) {
        announced.removeIf(name -> name.planId == planId);
        return holds.keySet().stream()
                .filter(name -> name.planId == planId)
                .flatMap(name -> shown(name).stream())
                .map(AdminResponse.Table::table)
                .filter(table -> table.status() == TableStatus.DELETING)
                .map(TableDescriptor::name)
                .toList();
    }
}
