package dev.stator.tools.copy;

import dev.stator.interchange.DisplayText;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.tools.transfer.TransferException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * Tells whether time to live may have deleted an item from the table that lacks it. The item must
 * have expired by the source's rule: one that only the target's rule deletes is lost. The time is
 * that of the server that lacks the item.
 *
 * @param ofSource the attribute by which the source's items expire, if they do
 */
record Expiry(
        Optional<String> ofSource,
        Optional<String> ofTarget,
        InstantSource sourceClock,
        InstantSource targetClock) {
    /** Excuses no item. */
    static final Expiry NONE =
            new Expiry(
                    Optional.empty(),
                    Optional.empty(),
                    InstantSource.system(),
                    InstantSource.system());

    /** DynamoDB ignores a time that is further in the past. */
    private static final long PAST_SECONDS_MAX = Duration.ofDays(5 * 365 + 2).toSeconds();

    static Expiry of(TablePair pair) throws InterruptedException, TransferException {
        Expiry expiry = quietly(pair);
        if (expiry.targetHasOwnRule()) {
            pair.progress.note(
                    "the target has time to live by the attribute %s, and the source has not; items that only the target expires count as differences"
                            .formatted(DisplayText.names(List.of(expiry.ofTarget.orElseThrow()))));
        }
        return expiry;
    }

    /** Like {@link #of}, without the warning. */
    static Expiry quietly(TablePair pair) throws InterruptedException, TransferException {
        return new Expiry(
                pair.source.expiryAttribute(),
                pair.target.expiryAttribute(),
                pair.source.clock(),
                pair.target.clock());
    }

    /** Returns whether the target may delete items that the source keeps. */
    boolean targetHasOwnRule() {
        return ofTarget.isPresent() && !ofTarget.equals(ofSource);
    }

    /** Returns whether the source may delete items that the target keeps. */
    boolean sourceHasOwnRule() {
        return ofSource.isPresent() && !ofSource.equals(ofTarget);
    }

    boolean explains(ItemPair items) {
        Item source = items.source();
        Item target = items.target();
        if (source == null) {
            return target != null && hasExpired(target, ofSource, sourceClock);
        }
        return target == null
                && hasExpired(source, ofTarget, targetClock)
                && hasExpired(source, ofSource, targetClock);
    }

    /**
     * Returns whether the target lacks an item that it would delete again, and the source keeps.
     */
    boolean isOnlyOfTarget(ItemPair items) {
        Item source = items.source();
        return source != null
                && items.target() == null
                && hasExpired(source, ofTarget, targetClock)
                && !hasExpired(source, ofSource, targetClock);
    }

    private static boolean hasExpired(Item item, Optional<String> attribute, InstantSource clock) {
        if (attribute.isPresent()
                && item.get(attribute.get()) instanceof AttributeValue.N(var time)) {
            double age = clock.millis() / 1e3 - time.value().doubleValue();
            return age >= 0 && age <= PAST_SECONDS_MAX;
        }
        return false;
    }
}
