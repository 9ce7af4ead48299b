package dev.stator.model.history;

import java.util.Optional;

/**
 * The outcome of a call, as its client saw it. Calls that are known not to have run are left out of
 * histories.
 */
public sealed interface ItemOutcome {

    /** The item as it was read. */
    record Seen(ItemImage image) implements ItemOutcome {}

    /**
     * The write was done.
     *
     * @param before the item as it was, where that was asked for
     * @param after the item as it is then, where that was asked for
     */
    record Written(Optional<ItemImage> before, Optional<ItemImage> after) implements ItemOutcome {}

    /** The condition did not hold. */
    record ConditionFailed() implements ItemOutcome {}

    /** The call may take effect at any time after it was sent, or never. */
    record Unknown() implements ItemOutcome {}
}
