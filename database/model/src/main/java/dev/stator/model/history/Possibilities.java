package dev.stator.model.history;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A set of possibilities, without those that another one makes superfluous: the same item, the same
 * known calls in effect, and of the calls with unknown outcome a part of those used.
 */
final class Possibilities {
    private final BitSet unknown;
    private final LinearizabilityChecker.Effort effort;
    private final Map<Possibility, List<Used>> usedUnknown = new LinkedHashMap<>();
    private int size;

    /**
     * The calls of unknown outcome that have taken effect.
     *
     * @param folded their numbers modulo 64, which decide most comparisons
     */
    private record Used(BitSet calls, long folded) {
        static Used of(BitSet calls) {
            long folded = 0;
            for (long word : calls.toLongArray()) {
                folded |= word;
            }
            return new Used(calls, folded);
        }

        boolean isPartOf(Used whole) {
            if ((folded & ~whole.folded) != 0) {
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
    Possibilities(BitSet unknown, LinearizabilityChecker.Effort effort) {
        this.unknown = unknown;
        this.effort = effort;
    }

    /**
     * @return false where it, or one that makes it superfluous, is there already
     */
    boolean add(Possibility possibility) {
        BitSet known = (BitSet) possibility.effective().clone();
        known.andNot(unknown);
        BitSet calls = (BitSet) possibility.effective().clone();
        calls.and(unknown);
        Used used = Used.of(calls);
        List<Used> others =
                usedUnknown.computeIfAbsent(
                        new Possibility(possibility.image(), known), _ -> new ArrayList<>(1));
        effort.comparisons += 1 + others.size();
        for (Used other : others) {
            if (other.isPartOf(used)) {
                return false;
            }
        }
        int before = others.size();
        others.removeIf(used::isPartOf);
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

    List<Possibility> all() {
        List<Possibility> all = new ArrayList<>(size);
        usedUnknown.forEach((known, others) -> {
            for (Used used : others) {
                BitSet effective = (BitSet) known.effective().clone();
                effective.or(used.calls());
                all.add(new Possibility(known.image(), effective));
            }
        });
        return all;
    }
}
