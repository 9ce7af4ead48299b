package dev.stator.storagenode.partition;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.protocol.format.Command.ExpiryMove;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * Decides when items expire (developer guide, time to live): once the time in an attribute has
 * passed, in seconds since 1970, unless that was more than five years ago. Any other value means
 * never.
 *
 * @param attributeName the name of a top-level attribute
 */
record ExpiryRule(String attributeName) {
    /** A bound far above any time that a clock will reach. */
    private static final BigDecimal MAX_SECONDS = BigDecimal.valueOf(Long.MAX_VALUE >> 1);

    /** Returns the whole second after which an item expires; zero for never. */
    long secondsOf(@Nullable Item item) {
        if (item == null || !(item.get(attributeName) instanceof AttributeValue.N(var number))) {
            return 0;
        }
        BigDecimal seconds = number.value();
        boolean isTime = seconds.signum() > 0 && seconds.compareTo(MAX_SECONDS) < 0;
        return isTime ? Math.max(seconds.longValue(), 1) : 0;
    }

    ExpiryMove move(@Nullable Item before, @Nullable Item after) {
        long from = secondsOf(before);
        long to = secondsOf(after);
        return from == to ? ExpiryMove.NONE : new ExpiryMove(from, to);
    }

    boolean isExpired(Item item, ExpiryClock clock) {
        long seconds = secondsOf(item);
        return seconds >= clock.oldestSeconds() && seconds < clock.nowSeconds();
    }
}
