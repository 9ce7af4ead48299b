package dev.stator.server.runtime;

import dev.stator.core.autoadmin.context.StreamPeriods;
import java.util.concurrent.TimeUnit;

/**
 * How long streams keep things. {@code -Dstator.changeLog.retentionSeconds} and {@code
 * -Dstator.changeLog.shardSeconds} set it.
 */
public final class StreamProperties {
    private StreamProperties() {}

    public static StreamPeriods periods() {
        return new StreamPeriods(
                millis(
                        "stator.changeLog.retentionSeconds",
                        StreamPeriods.DEFAULT.retentionMillis()),
                millis("stator.changeLog.shardSeconds", StreamPeriods.DEFAULT.shardMillis()));
    }

    private static long millis(String property, long defaultMillis) {
        long seconds = Long.getLong(property, TimeUnit.MILLISECONDS.toSeconds(defaultMillis));
        if (seconds <= 0) {
            throw new IllegalArgumentException(property + " is not above 0: " + seconds);
        }
        return TimeUnit.SECONDS.toMillis(seconds);
    }
}
