package dev.stator.model.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the calls on one item could have taken effect one after the other, each at a time
 * between its call and its end, so that every outcome is what it was (Herlihy and Wing,
 * "Linearizability", 1990). A call whose outcome is unknown may have taken effect at any time after
 * it was made, or never.
 *
 * <p>Just-in-time linearization (Lowe, "Testing for linearizability", 2017): the history is walked
 * through once, with the set of all states that the item can be in and, for each, which of the
 * calls in flight have taken effect. A call is given effect only when another one's end, or its
 * own, makes it matter. What keeps the set small:
 *
 * <ul>
 *   <li>A call that is known to have changed nothing takes effect as soon as it fits.
 *   <li>Of two states that differ only in that one has used up more calls of unknown outcome, that
 *       one is dropped: it allows nothing that the other does not.
 *   <li>Of equal calls of unknown outcome the one that was made first takes effect first: from then
 *       on nothing tells them apart.
 * </ul>
 *
 * <p>The worst case remains exponential (the problem is NP-complete); beyond a bound of the work
 * the checker gives up and reports the history as undecided.
 */
public final class LinearizabilityChecker {
    static final int STATES_MAX = 200_000;

    /** Bounds the comparisons of states for one item, to a few seconds of work. */
    static final long COMPARISONS_MAX = 50_000_000;

    /** The result of a check. */
    public sealed interface Result {
        record Linearizable() implements Result {}

        /** No order of the calls explains the outcomes. */
        record NotLinearizable(String explanation) implements Result {}

        /** Too many orders are possible for all to be tried. */
        record Undecided() implements Result {}
    }

    private final List<ItemOperation> operations;
    private final SequencedSet<Integer> inFlight = new LinkedHashSet<>();
    private final BitSet unknown = new BitSet();
    private final Effort effort = new Effort();
    private SearchStates states = new SearchStates(unknown, effort);

    /** The work spent on the item so far. */
    static final class Effort {
        long comparisons;
    }

    private record CallEvent(long atNanos, boolean isCall, int operation) {}

    private LinearizabilityChecker(List<ItemOperation> operations) {
        this.operations = operations;
        for (int i = 0; i < operations.size(); i++) {
            unknown.set(i, !operations.get(i).outcomeKnown());
        }
        states.add(new SearchState(ItemImage.ABSENT, new BitSet()));
    }

    /** Checks the calls on an item that was not there before the first of them. */
    public static Result check(List<ItemOperation> operations) {
        return new LinearizabilityChecker(operations).run();
    }

    private Result run() {
        for (CallEvent event : events()) {
            if (event.isCall()) {
                inFlight.add(event.operation());
                continue;
            }
            Optional<SearchStates> next = end(event.operation());
            if (next.isEmpty()) {
                return new Result.Undecided();
            }
            if (next.get().isEmpty()) {
                return new Result.NotLinearizable(explain(event.operation()));
            }
            inFlight.remove(event.operation());
            states = next.get();
        }
        return new Result.Linearizable();
    }

    /**
     * Returns calls and ends in time order. At equal times calls come first, which allows more
     * orders.
     */
    private List<CallEvent> events() {
        List<CallEvent> events = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++) {
            ItemOperation operation = operations.get(i);
            events.add(new CallEvent(operation.calledNanos(), true, i));
            if (operation.outcomeKnown()) {
                events.add(new CallEvent(operation.endedNanos(), false, i));
            }
        }
        events.sort(
                Comparator.comparingLong(CallEvent::atNanos)
                        .thenComparing(CallEvent::isCall, Comparator.reverseOrder())
                        .thenComparingInt(CallEvent::operation));
        return events;
    }

    /**
     * Returns the states in which the call has taken effect by its end.
     *
     * @return empty where there are too many to try
     */
    private Optional<SearchStates> end(int ending) {
        SearchStates reached = new SearchStates(unknown, effort);
        SearchStates visited = new SearchStates(unknown, effort);
        Deque<SearchState> toVisit = new ArrayDeque<>();
        for (SearchState state : states.all()) {
            visit(applyReads(state), visited, toVisit);
        }
        for (SearchState from = toVisit.poll(); from != null; from = toVisit.poll()) {
            if (visited.size() > STATES_MAX || effort.comparisons > COMPARISONS_MAX) {
                return Optional.empty();
            }
            if (from.effective().get(ending)) {
                reached.add(from.without(ending));
                continue;
            }
            for (int operation : inFlight) {
                SearchState next = linearize(from, operation);
                if (next != null) {
                    visit(applyReads(next), visited, toVisit);
                }
            }
        }
        return Optional.of(reached);
    }

    private static void visit(SearchState found, SearchStates visited, Deque<SearchState> toVisit) {
        if (visited.add(found)) {
            toVisit.add(found);
        }
    }

    /**
     * Lets a call take effect. Returns null if it cannot, or if its outcome is unknown and it
     * changes nothing.
     */
    private @Nullable SearchState linearize(SearchState from, int operation) {
        if (from.effective().get(operation) || comesAfterAnEqual(from, operation)) {
            return null;
        }
        ItemImage after = operations.get(operation).applyTo(from.image());
        boolean useless = unknown.get(operation) && from.image().equals(after);
        return after == null || useless ? null : from.with(operation, after);
    }

    /** Whether an equal call is to take effect first. */
    private boolean comesAfterAnEqual(SearchState from, int operation) {
        if (!unknown.get(operation)) {
            return false;
        }
        for (int other : inFlight) {
            if (other == operation) {
                return false;
            }
            if (unknown.get(other)
                    && !from.effective().get(other)
                    && operations.get(other).call().equals(operations.get(operation).call())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Lets all calls take effect that fit and can change nothing, here or later: reads, and writes
     * whose condition did not hold.
     */
    private SearchState applyReads(SearchState state) {
        SearchState result = state;
        for (int operation : inFlight) {
            ItemOutcome outcome = operations.get(operation).outcome();
            boolean changesNothing =
                    outcome instanceof ItemOutcome.Seen
                            || outcome instanceof ItemOutcome.ConditionFailed;
            if (changesNothing
                    && !result.effective().get(operation)
                    && operations.get(operation).applyTo(result.image()) != null) {
                result = result.with(operation, result.image());
            }
        }
        return result;
    }

    private String explain(int ending) {
        StringBuilder text = new StringBuilder();
        text.append("no order of the calls explains ").append(operations.get(ending));
        text.append("; before its end the item could be");
        states.all().stream().limit(5).forEach(state -> text.append(' ').append(state.image()));
        text.append("; under way:");
        inFlight.stream()
                .filter(operation -> operation != ending)
                .limit(8)
                .forEach(operation -> text.append("\n      ").append(operations.get(operation)));
        return text.toString();
    }
}
