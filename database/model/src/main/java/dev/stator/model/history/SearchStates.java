package dev.stator.model.history;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A set of search states without dominated ones. A state dominates another if it has the same item,
 * the same calls of known outcome in effect, and a subset of the calls of unknown outcome.
 */
final class SearchStates {
    private final BitSet unknown;
    private final LinearizabilityChecker.Effort effort;
    private final Map<SearchState, List<Used>> usedUnknown = new LinkedHashMap<>();
    private int size;

    /**
     * The calls of unknown outcome that have taken effect.
     *
     * @param signature their numbers modulo 64, which decide most comparisons
     */
    private record Used(BitSet calls, long signature) {
        static Used of(BitSet calls) {
            long signature = 0;
            for (long word : calls.toLongArray()) {
                signature |= word;
            }
            return new Used(calls, signature);
        }

        boolean isSubsetOf(Used whole) {
            if ((signature & ~whole.signature) != 0) {
                return false;
            }
            for (int call = calls.nextSetBit(0); call >= 0; call = calls.nextSetBit(call + 1)) {
                if (!whole.calls.get(call)) {
                    return false;
                }
            }
            return true;
        }
    }

    /**
     * @param unknown the calls whose outcome is unknown
     */
    SearchStates(BitSet unknown, LinearizabilityChecker.Effort effort) {
        this.unknown = unknown;
        this.effort = effort;
    }

    /**
     * @return false if the set already has this state, or one that dominates it
     */
    boolean add(SearchState state) {
        BitSet known = (BitSet) state.effective().clone();
        known.andNot(unknown);
        BitSet calls = (BitSet) state.effective().clone();
        calls.and(unknown);
        Used used = Used.of(calls);
        List<Used> others =
                usedUnknown.computeIfAbsent(
                        new SearchState(state.image(), known), _ -> new ArrayList<>(1));
        effort.comparisons += 1 + others.size();
        for (Used other : others) {
            if (other.isSubsetOf(used)) {
                return false;
            }
        }
        int before = others.size();
        others.removeIf(used::isSubsetOf);
        others.add(used);
        size += others.size() - before;
        return true;
    }

    boolean isEmpty() {
        return usedUnknown.isEmpty();
    }

    int size() {
        return size;
    }

    List<SearchState> all() {
        List<SearchState> all = new ArrayList<>(size);
        usedUnknown.forEach((known, others) -> {
            for (Used used : others) {
                BitSet effective = (BitSet) known.effective().clone();
                effective.or(used.calls());
                all.add(new SearchState(known.image(), effective));
            }
        });
        return all;
    }
}
