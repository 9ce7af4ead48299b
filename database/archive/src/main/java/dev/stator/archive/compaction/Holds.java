package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Sharing;
import dev.stator.archive.manifest.Sharing.Hold;
import dev.stator.archive.manifest.Sharing.Need;
import dev.stator.archive.manifest.Sharing.OtherEpoch;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.TermEnd;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus.CompactedUploads;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Retains data on behalf of a possible copy of the cluster. It is the mutable form of a {@link
 * Sharing}.
 *
 * <p>An archiver cannot know whether its cluster is a copy that has started before the original. So
 * it holds for a week the pins and recovery windows that its predecessor needed. By then the
 * original has an epoch of its own, whose manifests renew the holds (see {@link EpochMonitor}).
 *
 * <p>The week counts only the time in which an archiver runs, so no wall clock shortens it.
 */
final class Holds {
    /**
     * How long a hold lasts. An original that starts at the end of the seventh day still has an
     * hour to publish.
     */
    static final long HELD_MICROS = TimeUnit.DAYS.toMicros(7) + TimeUnit.HOURS.toMicros(1);

    private static final long PERIOD_MICROS_MAX =
            TimeUnit.DAYS.toMicros(PointInTimeRecovery.PERIOD_DAYS_MAX);

    private static final int ENDS_MAX = 16;

    private final List<TermEnd> ends = new ArrayList<>();
    private final NavigableMap<Need, Long> untilMicros = new TreeMap<>();

    /** The holds that are pins. Each table has one more hold, for its recovery window. */
    private final NavigableSet<Need> heldPins = new TreeSet<>();

    private SortedSet<Need> needs;
    private List<OtherEpoch> others;
    private long runMicros;
    private long gainedMicros;

    /**
     * @param isShared whether a copy of the cluster would use the same store
     */
    Holds(Manifest manifest, boolean isShared) {
        needs = new TreeSet<>(manifest.sharing().needs());
        others = manifest.sharing().others();
        runMicros = manifest.sharing().runMicros();
        gainedMicros = manifest.sharing().gainedMicros();
        if (!isShared) {
            return;
        }
        manifest.sharing()
                .holds()
                .forEach(hold -> untilMicros.put(hold.need(), hold.untilMicros()));
        untilMicros.keySet().stream().filter(Need::isPin).forEach(heldPins::add);
        List<Need> found = new ArrayList<>(needs);
        for (TableHistory table : manifest.tables()) {
            found.add(windowOf(table));
            if (manifest.head().version() == 1) {
                table.pins().forEach(pin -> found.add(new Need(Need.HERE, table.id(), true, pin)));
            }
        }
        var _ = renew(found);
        ends.addAll(manifest.sharing().ends());
        endOf(manifest).ifPresent(ends::add);
        ends.subList(0, Math.max(0, ends.size() - ENDS_MAX)).clear();
    }

    private static Optional<TermEnd> endOf(Manifest manifest) {
        List<CompactedUploads> lastIncarnations =
                manifest.compacted().stream()
                        .filter(node -> !node.incarnations().isEmpty())
                        .map(node ->
                                new CompactedUploads(
                                        node.node(), List.of(node.incarnations().getLast())))
                        .toList();
        return manifest.tables().stream()
                .flatMap(table -> table.window(0).stream())
                .map(Window::latestMicros)
                .max(Long::compare)
                .map(micros ->
                        new TermEnd(
                                Math.min(micros, manifest.head().publishedMicros()),
                                lastIncarnations));
    }

    static Need windowOf(TableHistory table) {
        return new Need(Need.HERE, table.id(), false, table.retention().periodMicros());
    }

    long runMicros() {
        return runMicros;
    }

    /**
     * Advances the running time.
     *
     * @param retainedMicros how far the retention clock has advanced meanwhile
     */
    void tick(long passedMicros, long retainedMicros) {
        runMicros += passedMicros;
        gainedMicros =
                untilMicros.isEmpty()
                        ? 0
                        : Math.clamp(
                                gainedMicros + retainedMicros - passedMicros, 0, PERIOD_MICROS_MAX);
    }

    Sharing toSharing() {
        List<Hold> holds = new ArrayList<>();
        untilMicros.forEach((need, until) -> holds.add(new Hold(need, until)));
        return new Sharing(
                runMicros,
                gainedMicros,
                List.copyOf(needs),
                holds,
                others,
                holds.isEmpty() ? List.of() : ends);
    }

    /** Takes the cluster's needs from an assignment, and returns whether they have changed. */
    boolean apply(ArchiveAssignment assignment, long retentionMicros) {
        SortedSet<Need> before = needs;
        needs = new TreeSet<>();
        assignment
                .pins()
                .forEach(pin -> needs.add(new Need(Need.HERE, pin.table(), true, pin.micros())));
        for (ArchiveAssignment.EpochNeed earlier : assignment.needs()) {
            earlier.pins()
                    .forEach(pin ->
                            needs.add(new Need(earlier.epoch(), pin.table(), true, pin.micros())));
            if (retentionMicros - earlier.untilMicros() <= PERIOD_MICROS_MAX) {
                needs.add(new Need(earlier.epoch(), TableId.NONE, false, PERIOD_MICROS_MAX));
            }
        }
        return !needs.equals(before);
    }

    /** Holds these for a week from now, and returns whether one of them is new. */
    boolean renew(Collection<Need> named) {
        int before = untilMicros.size();
        named.forEach(need -> untilMicros.merge(need, runMicros + HELD_MICROS, Math::max));
        named.stream().filter(Need::isPin).forEach(heldPins::add);
        return untilMicros.size() > before;
    }

    /** Returns whether a pin has stayed for this long only because its hold is not released. */
    boolean keepsOverduePin(long overdueMicros) {
        return untilMicros.entrySet().stream()
                .anyMatch(hold ->
                        hold.getValue() + overdueMicros < runMicros
                                && hold.getKey().isPin()
                                && !needs.contains(hold.getKey()));
    }

    /**
     * Ends the holds that are over, and returns whether there was one. All other epochs must have
     * renewed theirs since the last tick.
     */
    boolean release() {
        boolean hasEnded = untilMicros.values().removeIf(until -> until < runMicros);
        heldPins.retainAll(untilMicros.keySet());
        return hasEnded;
    }

    /** Returns the pins of this epoch that are needed or held. */
    List<Pin> pins() {
        return Stream.concat(needs.stream(), heldPins.stream())
                .filter(need -> need.epoch() == Need.HERE && need.isPin())
                .map(need -> new Pin(need.table(), need.micros()))
                .toList();
    }

    /**
     * Returns the longest recovery period that is held for a table in this epoch, or zero. It is
     * extended by what a wall clock that is ahead may have taken from it.
     */
    long periodMicros(TableId table) {
        Need longest = untilMicros.floorKey(new Need(Need.HERE, table, false, Long.MAX_VALUE));
        return longest != null && longest.table().equals(table)
                ? longest.micros() + Math.min(gainedMicros, longest.micros())
                : 0;
    }

    List<OtherEpoch> others() {
        return others;
    }

    void setOthers(List<OtherEpoch> epochs) {
        others = epochs;
    }
}
