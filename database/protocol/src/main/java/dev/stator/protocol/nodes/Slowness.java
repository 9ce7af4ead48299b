package dev.stator.protocol.nodes;

import dev.stator.generator.Tag;
import java.util.Locale;

/**
 * Why a node is slow, by its figure of {@link NodeSpeed} when it was last too high.
 *
 * @param usualMicros the figure of the other nodes at that time
 */
public record Slowness(Cause cause, long micros, long usualMicros) {
    /** The processor is first, since a lack of it makes the others seem slow too. */
    public enum Cause {
        @Tag(0)
        PROCESSOR("a small task takes"),
        @Tag(1)
        DISK("a sync takes"),
        @Tag(2)
        NETWORK("a round trip to the nearest zone takes");

        private final String figure;

        Cause(String figure) {
            this.figure = figure;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the cause and its figures, as operators see them. */
    public String description() {
        return String.format(
                Locale.ROOT,
                "its %s is slow: %s %.1f ms, against %.1f ms on the other nodes",
                cause.word(),
                cause.figure,
                micros / 1e3,
                usualMicros / 1e3);
    }
}
