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
 * Decides which functions' leases this process transfers, and to which process. There are two
 * reasons:
 *
 * <ul>
 *   <li>The function has been unreachable from here for a grace period. With each transfer, this
 *       process doubles the period and chooses another successor. So every process gets a try, and
 *       a function that is down for all seldom moves.
 *   <li>A process has started, and holds less than its share. It gets functions only once, so one
 *       that cannot run them does not get them again and again.
 * </ul>
 *
 * <p>A leaving function starts no call, and moves when its running calls have ended. One with a
 * stalled call that may yet succeed stays, since all its mappings would wait for that call. A
 * transfer is cancelled for that reason only once, or a function whose calls are all slow would
 * never move.
 */
final class LeaseTransfers {
    private static final long FIRST_GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long GRACE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /**
     * Earlier transfers are forgotten when the function has run here without a problem for this
     * long.
     */
    private static final long RECOVERED_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** They are also forgotten when it has not come back for so long. */
    private static final long HISTORY_EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** A process that has started gets this long to warm up before it gets its share. */
    private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final class History {
        int transfers;
        long graceNanos = FIRST_GRACE_NANOS;
        long transferredNanos;

        /** When the function was last unreachable, stalled, or not held. */
        long lastProblemNanos;

        boolean wasCancelled;
    }

    private final ConsumerPort port;
    private final Leases leases;
    private final SortedMap<String, History> histories = new TreeMap<>();
    private final SortedMap<String, Long> seenSinceNanos = new TreeMap<>();
    private final Set<String> rebalancedTo = new TreeSet<>();

    /** The successors for the functions whose runs are ending. */
    private final SortedMap<String, String> successors = new TreeMap<>();

    LeaseTransfers(ConsumerPort port, Leases leases) {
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
            history.wasCancelled = false;
        }
        return Optional.ofNullable(successors.remove(function));
    }

    /**
     * Starts and cancels transfers. It must be called after each round of the leases, and may be
     * called between rounds.
     */
    void review(SortedMap<String, LeasedFunction> functions) {
        SortedMap<String, LeasedFunction> held = new TreeMap<>(functions);
        held.keySet().removeIf(name -> !leases.mayInvoke(name));
        successors.keySet().removeIf(name -> !leases.holds(name) || cancels(name, functions));
        expireHistories(held);
        if (port.featureLevel() < FeatureLevel.TRIGGER_LEASE_TRANSFERS) {
            return; // The successor would not learn the counts of retries.
        }
        held.keySet().removeIf(this::isLeaving);
        held.values().removeIf(this::mustStay);
        List<String> others = leases.otherProcesses();
        if (!others.isEmpty()) {
            held.forEach((name, function) -> leaveIfUnreachable(name, function, others));
        }
        rebalance(others, List.copyOf(held.keySet()));
    }

    private boolean cancels(String name, SortedMap<String, LeasedFunction> functions) {
        History history = histories.getOrDefault(name, new History());
        boolean cancels = mustStay(functions.get(name)) && !history.wasCancelled;
        history.wasCancelled |= cancels;
        return cancels;
    }

    private boolean mustStay(@Nullable LeasedFunction function) {
        return function != null && function.mustStay(port.nowNanos());
    }

    private void expireHistories(SortedMap<String, LeasedFunction> held) {
        long nowNanos = port.nowNanos();
        histories.forEach((name, history) -> {
            LeasedFunction function = held.get(name);
            if (function == null || function.isUnreachable() || function.hasStalledCall(nowNanos)) {
                history.lastProblemNanos = nowNanos;
            }
        });
        histories
                .values()
                .removeIf(history ->
                        nowNanos - history.lastProblemNanos >= RECOVERED_NANOS
                                || nowNanos - history.transferredNanos >= HISTORY_EXPIRY_NANOS);
    }

    private void leaveIfUnreachable(String name, LeasedFunction function, List<String> others) {
        History history = histories.getOrDefault(name, new History());
        if (function.unreachableNanos() >= history.graceNanos) {
            successors.put(name, others.get(history.transfers++ % others.size()));
            history.graceNanos = Math.min(2 * history.graceNanos, GRACE_NANOS_MAX);
            history.transferredNanos = port.nowNanos();
            history.lastProblemNanos = port.nowNanos();
            histories.put(name, history);
        }
    }

    private void rebalance(List<String> others, List<String> movable) {
        if (!leases.exists(leases.id())) {
            return; // The last round has failed, so the other processes are unknown.
        }
        seenSinceNanos.keySet().removeIf(process -> !leases.exists(process));
        rebalancedTo.retainAll(seenSinceNanos.keySet());
        for (String process : others) {
            long sinceNanos = seenSinceNanos.computeIfAbsent(process, _ -> port.nowNanos());
            if (port.nowNanos() - sinceNanos >= WARM_UP_NANOS && rebalancedTo.add(process)) {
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
