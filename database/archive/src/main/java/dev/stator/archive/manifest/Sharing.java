package dev.stator.archive.manifest;

import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.TermEnd;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a manifest records for copies of its cluster, which write into the same folder.
 *
 * @param runMicros how long the epoch's archivers have run, by their monotonic clocks
 * @param gainedMicros how far the retention clock has gained on that time while recovery windows
 *     were held
 * @param needs the pins of the publisher's cluster, and the system group's recovery window in each
 *     earlier epoch. That window stands for those of all tables
 * @param holds what another cluster may need
 * @param others the other epochs in the folder
 * @param ends where the last terms have ended, the oldest first
 */
public record Sharing(
        long runMicros,
        long gainedMicros,
        List<Need> needs,
        List<Hold> holds,
        List<OtherEpoch> others,
        List<TermEnd> ends) {
    public static final Sharing NONE =
            new Sharing(0, 0, List.of(), List.of(), List.of(), List.of());

    public Sharing {
        needs = List.copyOf(needs);
        holds = List.copyOf(holds);
        others = List.copyOf(others);
        ends = List.copyOf(ends);
    }

    /**
     * A pin or a recovery window.
     *
     * @param epoch in which it lies, or {@link #HERE}
     * @param micros the pin's time, or the recovery window's period
     */
    public record Need(long epoch, TableId table, boolean isPin, long micros)
            implements Comparable<Need> {
        /** Stands for the epoch of the manifest itself. */
        public static final long HERE = 0;

        private static final Comparator<Need> ORDER =
                Comparator.comparingLong(Need::epoch)
                        .thenComparing(Need::table)
                        .thenComparing(Need::isPin)
                        .thenComparingLong(Need::micros);

        @Override
        public int compareTo(Need other) {
            return ORDER.compare(this, other);
        }
    }

    /** Keeps a need at least until {@code runMicros} has passed a time. */
    public record Hold(Need need, long untilMicros) {}

    /**
     * Another epoch.
     *
     * @param number the highest of its manifests that was seen, or zero
     * @param sinceMicros the {@code runMicros} at which that manifest was first seen
     */
    public record OtherEpoch(long epoch, long number, long sinceMicros, Order order) {}

    /** When another epoch was written, relative to this one. */
    public enum Order {
        /** It was there before this epoch's first manifest, and has not changed. */
        EARLIER,
        /** It was found later, and has not changed. */
        UNKNOWN,
        /** It has got a manifest since this epoch began. */
        CONCURRENT
    }

    /** Returns what is needed or held. */
    public Stream<Need> named() {
        return Stream.concat(needs.stream(), holds.stream().map(Hold::need));
    }

    public Optional<OtherEpoch> seen(long epoch) {
        return others.stream().filter(other -> other.epoch() == epoch).findFirst();
    }
}
