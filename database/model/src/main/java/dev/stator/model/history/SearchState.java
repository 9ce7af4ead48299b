package dev.stator.model.history;

import java.util.BitSet;

/**
 * A state in which the item may be at one point of a history.
 *
 * @param effective the calls in flight that have taken effect; never changed
 */
record SearchState(ItemImage image, BitSet effective) {

    SearchState with(int operation, ItemImage after) {
        BitSet more = (BitSet) effective.clone();
        more.set(operation);
        return new SearchState(after, more);
    }

    SearchState without(int operation) {
        BitSet fewer = (BitSet) effective.clone();
        fewer.clear(operation);
        return new SearchState(image, fewer);
    }
}
