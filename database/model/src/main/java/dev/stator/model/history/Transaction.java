package dev.stator.model.history;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * A request on one or more items, described by the versions that it read and wrote. A version is
 * the id of its write, or {@link #ABSENT} for an absent item.
 *
 * @param name a label for reports
 * @param reads the version that each item must have had when the request took effect
 * @param writes the version that it wrote of each item
 */
public record Transaction(
        String name,
        SequencedMap<ItemKey, Long> reads,
        SequencedMap<ItemKey, Long> writes,
        Completion completion) {
    public static final long ABSENT = 0;

    /** The outcome that the client saw. */
    public enum Completion {
        DONE,
        /** The request may have taken effect, may do so later, or may never. */
        UNKNOWN,
        NOT_DONE
    }

    public Transaction {
        reads = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(reads));
        writes = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(writes));
    }

    @Override
    public String toString() {
        return name + " read " + reads + " wrote " + writes + " " + completion;
    }
}
