package dev.stator.server.runtime;

import dev.stator.core.node.port.SplitLimits;
import java.util.concurrent.TimeUnit;

/**
 * From where on partitions are split. {@code -Dstator.split.sizeBytes}, {@code
 * -Dstator.split.writesPerSecond} and {@code -Dstator.split.windowMillis} set it.
 */
public final class SplitProperties {
    private SplitProperties() {}

    public static SplitLimits limits() {
        SplitLimits usual = SplitLimits.DEFAULT;
        return new SplitLimits(
                number("stator.split.sizeBytes", usual.sizeBytes()),
                number("stator.split.writesPerSecond", usual.writesPerSecond()),
                TimeUnit.MILLISECONDS.toNanos(
                        number(
                                "stator.split.windowMillis",
                                TimeUnit.NANOSECONDS.toMillis(usual.windowNanos()))));
    }

    private static long number(String property, long usual) {
        String text = System.getProperty(property, Long.toString(usual));
        if (!text.matches("[1-9][0-9]{0,17}")) {
            throw new IllegalArgumentException(
                    property + " is not a whole number above 0: " + text);
        }
        return Long.parseLong(text);
    }
}
