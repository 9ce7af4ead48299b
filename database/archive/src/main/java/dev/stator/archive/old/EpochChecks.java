package dev.stator.archive.old;

import dev.stator.controlplane.autoadmin.context.EpochCheck;
import dev.stator.model.table.OldEpoch;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Checks the epochs that backups and recovery windows need beside the current one. It reads the run
 * files of one epoch at a time. One thread calls {@link #step}, which may block, and one gives the
 * orders.
 */
public final class EpochChecks implements AutoCloseable {
    private static final long PAUSE_MILLIS = 500;
    private static final long IDLE_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final EpochChecker.Setup setup;
    private final Runnable wake;
    private volatile Map<EpochCheck.Id, EpochChecker> checkers = Map.of();

    /** The checkers that the stepping thread knows; the one that has waited longest is first. */
    private final SequencedSet<EpochChecker> turns = new LinkedHashSet<>();

    EpochChecks(EpochChecker.Setup setup, Runnable wake) {
        this.setup = setup;
        this.wake = wake;
    }

    /** See {@link dev.stator.controlplane.autoadmin.context.OldArchivePort#check}. */
    Map<EpochCheck.Id, EpochCheck> check(List<EpochCheck.Order> orders, long request) {
        Map<EpochCheck.Id, EpochChecker> next = new LinkedHashMap<>();
        Map<EpochCheck.Id, EpochCheck> results = new LinkedHashMap<>();
        boolean hasChanged = false;
        for (EpochCheck.Order order : orders) {
            EpochChecker known = checkers.get(order.id());
            EpochChecker checker = known == null ? new EpochChecker(setup, order, request) : known;
            hasChanged |= checker.order(order, request) || known == null;
            next.put(order.id(), checker);
            results.put(order.id(), checker.result());
        }
        checkers = next;
        if (hasChanged) {
            wake.run();
        }
        return results;
    }

    /** Returns what the last complete check of an epoch has found. */
    Optional<EpochCheck> resultOf(OldEpoch old) {
        return checkers.values().stream()
                .map(EpochChecker::result)
                .filter(result ->
                        result.found()
                                .filter(found -> found.where().equals(old) && found.isChecked())
                                .isPresent())
                .findFirst();
    }

    /** Returns the location of an epoch as its readers see it: see {@link CheckedStore}. */
    Location locationOf(OldEpoch old) throws IOException {
        Location location = setup.locations().open(old.location());
        Predicate<String> isUnreadable =
                name -> checkers.values().stream().anyMatch(each -> each.isUnreadable(old, name));
        return new Location(
                location.name(), new CheckedStore(location.store(), isUnreadable), location.seal());
    }

    /** Does a bounded piece of work, and returns the milliseconds until the next step. */
    public long step() throws IOException {
        Collection<EpochChecker> ordered = checkers.values();
        for (EpochChecker checker : List.copyOf(turns)) {
            if (!ordered.contains(checker)) {
                turns.remove(checker);
                checker.close();
            }
        }
        turns.addAll(ordered);
        // An epoch's first check has priority, since restores wait for it.
        EpochChecker next =
                turns.stream()
                        .filter(EpochChecker::isDue)
                        .min(
                                Comparator.comparing((EpochChecker each) ->
                                                !each.result().equals(EpochCheck.NONE))
                                        .thenComparing(each -> !each.isReading()))
                        .orElse(null);
        if (next == null) {
            return turns.isEmpty() ? IDLE_MILLIS : PAUSE_MILLIS;
        }
        turns.addLast(next);
        next.step();
        return 0;
    }

    @Override
    public void close() throws IOException {
        for (EpochChecker checker : checkers.values()) {
            checker.close();
        }
    }
}
