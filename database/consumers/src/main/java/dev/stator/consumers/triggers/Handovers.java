package dev.stator.consumers.triggers;

import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.consumers.streams.Leases;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides which functions this process hands to which other one. There are two reasons:
 *
 * <ul>
 *   <li>The function has been obstructed for a whole stay. Each time that this process gives it up,
 *       its next stay doubles and it chooses another successor. So every process gets a try, and a
 *       function that is down for all moves seldom.
 *   <li>A process has started, and holds less than its share. It gets functions only once, so one
 *       that cannot run them does not get them again and again.
 * </ul>
 *
 * A function that leaves starts no call, and goes when its running calls have ended. One with a
 * stalled call stays, since all its mappings would wait for that call. A move that has begun is
 * called off for that reason only once, or a function whose calls are all slow would never move.
 */
final class Handovers {
    private static final long FIRST_STAY_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long STAY_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** Earlier handovers are forgotten when the function has run here unobstructed for so long. */
    private static final long RECOVERED_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** They are also forgotten when it has not come back for so long. */
    private static final long FORGOTTEN_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** A process that has started gets this long to warm up before it gets its share. */
    private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final class History {
        int handovers;
        long stayNanos = FIRST_STAY_NANOS;
        long handedNanos;

        /** When the function was last obstructed, stalled, or not held. */
        long troubledNanos;

        boolean wasCalledOff;
    }

    private final ConsumerPort port;
    private final Leases leases;
    private final SortedMap<String, History> histories = new TreeMap<>();
    private final SortedMap<String, Long> seenSinceNanos = new TreeMap<>();
    private final Set<String> welcomed = new TreeSet<>();

    /** The successors for the functions whose runs are ending. */
    private final SortedMap<String, String> successors = new TreeMap<>();

    Handovers(ConsumerPort port, Leases leases) {
        this.port = port;
        this.leases = leases;
    }

    /** Returns whether the function may start no call here. */
    boolean isLeaving(String function) {
        return successors.containsKey(function);
    }

    /** Returns the successor once, when the function's calls have ended and all is saved. */
    Optional<String> takeSuccessor(String function) {
        History history = histories.get(function);
        if (history != null) {
            history.wasCalledOff = false;
        }
        return Optional.ofNullable(successors.remove(function));
    }

    /** To be called after each round of the leases, and may be called between them. */
    void review(SortedMap<String, HeldFunction> functions) {
        SortedMap<String, HeldFunction> held = new TreeMap<>(functions);
        held.keySet().removeIf(name -> !leases.mayInvoke(name));
        successors.keySet().removeIf(name -> !leases.holds(name) || callsOff(name, functions));
        forgetOldTrouble(held);
        if (port.featureLevel() < FeatureLevel.TRIGGER_HANDOVERS) {
            return; // The successor would not learn the counts of retries.
        }
        held.keySet().removeIf(this::isLeaving);
        held.values().removeIf(this::mustStay);
        List<String> others = leases.otherProcesses();
        if (!others.isEmpty()) {
            held.forEach((name, function) -> leaveIfObstructed(name, function, others));
        }
        welcome(others, List.copyOf(held.keySet()));
    }

    private boolean callsOff(String name, SortedMap<String, HeldFunction> functions) {
        History history = histories.getOrDefault(name, new History());
        boolean callsOff = mustStay(functions.get(name)) && !history.wasCalledOff;
        history.wasCalledOff |= callsOff;
        return callsOff;
    }

    private boolean mustStay(@Nullable HeldFunction function) {
        return function != null && function.mustStay(port.nowNanos());
    }

    private void forgetOldTrouble(SortedMap<String, HeldFunction> held) {
        long nowNanos = port.nowNanos();
        histories.forEach((name, history) -> {
            HeldFunction function = held.get(name);
            if (function == null || function.isObstructed() || function.hasStalledCall(nowNanos)) {
                history.troubledNanos = nowNanos;
            }
        });
        histories
                .values()
                .removeIf(history ->
                        nowNanos - history.troubledNanos >= RECOVERED_NANOS
                                || nowNanos - history.handedNanos >= FORGOTTEN_NANOS);
    }

    private void leaveIfObstructed(String name, HeldFunction function, List<String> others) {
        History history = histories.getOrDefault(name, new History());
        if (function.obstructedNanos() >= history.stayNanos) {
            successors.put(name, others.get(history.handovers++ % others.size()));
            history.stayNanos = Math.min(2 * history.stayNanos, STAY_NANOS_MAX);
            history.handedNanos = port.nowNanos();
            history.troubledNanos = port.nowNanos();
            histories.put(name, history);
        }
    }

    private void welcome(List<String> others, List<String> movable) {
        if (!leases.exists(leases.id())) {
            return; // The last round has failed, and says nothing of the others.
        }
        seenSinceNanos.keySet().removeIf(process -> !leases.exists(process));
        welcomed.retainAll(seenSinceNanos.keySet());
        for (String process : others) {
            long sinceNanos = seenSinceNanos.computeIfAbsent(process, _ -> port.nowNanos());
            if (port.nowNanos() - sinceNanos >= WARM_UP_NANOS && welcomed.add(process)) {
                int share = Math.ceilDiv(leases.count(), others.size() + 1);
                int surplus = leases.countOf(leases.id()) - successors.size() - share;
                int wanted = Math.min(surplus, share - leases.countOf(process));
                movable.stream()
                        .filter(name -> !isLeaving(name))
                        .limit(Math.max(0, wanted))
                        .toList()
                        .forEach(name -> successors.put(name, process));
            }
        }
    }
}
