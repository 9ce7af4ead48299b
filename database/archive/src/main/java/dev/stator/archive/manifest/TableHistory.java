package dev.stator.archive.manifest;

import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What the archive has of one table.
 *
 * @param highestMicros the time from which all compacted changes are visible
 * @param pins the times that are kept although they may lie before the retention horizon, in order
 * @param ended the spans that no archived log extends
 */
public record TableHistory(
        TableId id,
        Retention retention,
        long highestMicros,
        List<Long> pins,
        List<FrozenPin> frozen,
        List<Span> ended,
        List<ArchivedLog> logs,
        List<DamageGap> damageGaps,
        Clocks clocks) {

    public TableHistory {
        pins = List.copyOf(pins);
        frozen = List.copyOf(frozen);
        ended = List.copyOf(ended);
        logs = List.copyOf(logs);
        damageGaps = List.copyOf(damageGaps);
    }

    /**
     * How much of the history is kept.
     *
     * @param periodMicros how far the recovery window reaches back
     * @param horizonMicros merges may have dropped what only earlier times need
     * @param beganMicros when the archive began to keep the table
     * @param endedMicros when the table was deleted or left the archive; zero before that
     * @param exceededBytes the archive's size bound for which the table was too large, or zero
     */
    public record Retention(
            long periodMicros,
            long horizonMicros,
            long beganMicros,
            long endedMicros,
            long exceededBytes) {}

    /** Returns the ended spans and those of the archived logs. */
    public List<Span> spans() {
        List<Span> spans = new ArrayList<>(ended);
        for (ArchivedLog log : logs) {
            if (log.span() != null) {
                spans.add(log.span());
            }
        }
        return spans;
    }

    /** Returns the history as readers see it: its spans exclude the damage gaps. */
    public TableHistory intact() {
        return without(damageGaps);
    }

    /** Returns a history whose spans exclude the given gaps, and which ignores all other damage. */
    public TableHistory without(List<DamageGap> counted) {
        if (damageGaps.isEmpty()) {
            return this;
        }
        List<FrozenPin> remainingPins = new ArrayList<>();
        for (FrozenPin pin : frozen) {
            DamageGap.subtract(pin.span(), counted)
                    .forEach(rest -> remainingPins.add(new FrozenPin(rest, pin.ceiling())));
        }
        List<Span> intactSpans =
                spans().stream()
                        .flatMap(span -> DamageGap.subtract(span, counted).stream())
                        .toList();
        for (FrozenPin pin : remainingPins) {
            if (pin.span().isEmpty()) {
                // A later full copy has the time too, but with the writes that the pin keeps out.
                intactSpans =
                        intactSpans.stream()
                                .flatMap(span ->
                                        span.without(pin.span().range(), pin.micros()).stream())
                                .toList();
            }
        }
        return new TableHistory(
                id,
                retention,
                highestMicros,
                pins,
                remainingPins,
                intactSpans,
                List.of(),
                List.of(),
                clocks);
    }

    /**
     * Returns the history for a manifest of version 1, which cannot name the gaps of wrong clocks:
     * its spans leave them out.
     */
    TableHistory withGapsInSpans(long nowMicros) {
        if (clocks.gaps().isEmpty()) {
            return this;
        }
        List<Span> rest = new ArrayList<>();
        ended.forEach(span -> rest.addAll(besidesGaps(span)));
        List<ArchivedLog> later = new ArrayList<>();
        for (ArchivedLog log : logs) {
            Span span = log.span();
            long from = span == null ? 0 : endOfGaps(log.group(), span, nowMicros);
            if (span == null || from <= span.fromMicros()) {
                later.add(log);
            } else {
                rest.addAll(besidesGaps(span.to(Math.min(span.toMicros(), from - 1))));
                later.add(log.with(span.from(from)));
            }
        }
        return new TableHistory(
                id, retention, highestMicros, pins, frozen, rest, later, damageGaps, clocks);
    }

    /**
     * Returns where a group's gaps end. A later term cannot shorten a gap, so the result is never
     * far beyond the present.
     */
    private long endOfGaps(GroupId group, Span span, long nowMicros) {
        long limit = Math.min(nowMicros, span.toMicros()) + 2 * TimeRecord.SHORT_JUMP_MICROS;
        return clocks.groups().stream()
                .filter(each -> each.id().equals(group))
                .flatMap(each -> each.refusals().stream().map(Clocks.Refusal::gap))
                .filter(gap -> gap.fromMicros() < limit)
                .mapToLong(gap -> Math.min(gap.toMicros(), limit))
                .reduce(0, Math::max);
    }

    /** Returns the intervals of a span that lie in no gap, and its exempt pins. */
    private List<Span> besidesGaps(Span span) {
        List<Span> rest = new ArrayList<>();
        long next = span.fromMicros();
        for (Gap gap : joined(new ArrayList<>(clocks.gaps()))) {
            rest.add(span.from(next).to(Math.min(span.toMicros(), gap.fromMicros() - 1)));
            next = Math.max(next, gap.toMicros());
        }
        rest.add(span.from(next));
        clocks.exemptPins().stream()
                .filter(span::contains)
                .forEach(pin -> rest.add(span.from(pin).to(pin)));
        rest.removeIf(Span::isEmpty);
        return rest;
    }

    public boolean isDamaged(Span span) {
        return damageGaps.stream().anyMatch(gap -> gap.covers(span));
    }

    /** Returns the spans, and those of the frozen pins. */
    public List<Span> allSpans() {
        List<Span> spans = spans();
        frozen.forEach(pin -> spans.add(pin.span()));
        return spans;
    }

    /** Returns whether merges keep what a point in time needs. */
    public boolean keeps(long micros) {
        return micros >= retention.horizonMicros() || pins.contains(micros);
    }

    /** Returns the times from the given one on at which spans cover all keys, if there are any. */
    public Optional<Window> window(long notBeforeMicros) {
        return windowOf(
                intact().spans(),
                clocks.gaps(),
                Math.max(notBeforeMicros, retention.horizonMicros()));
    }

    /** Returns the pins at which spans cover all keys. */
    public List<Long> intactPins() {
        if (pins.isEmpty()) {
            return pins;
        }
        boolean hasGaps = !clocks.gaps().isEmpty();
        return windowOf(intact().allSpans(), List.of(), 0)
                .map(all ->
                        pins.stream()
                                .filter(pin ->
                                        all.contains(pin) && !(hasGaps && clocks.refuses(pin)))
                                .toList())
                .orElse(List.of());
    }

    /**
     * Returns whether only the pins can be read, now and later: no span has another time, and no
     * version that the sorted runs have can belong to a new span.
     */
    public boolean keepsPinsOnly() {
        return ended.stream().allMatch(span -> span.toMicros() < retention.horizonMicros())
                && logs.stream().allMatch(ArchivedLog::needsNoVersion);
    }

    private Optional<Window> windowOf(List<Span> spans, List<Gap> refused, long first) {
        List<Gap> uncovered = new ArrayList<>();
        for (Gap gap : refused) {
            if (gap.toMicros() > first) {
                uncovered.add(new Gap(Math.max(first, gap.fromMicros()), gap.toMicros()));
            }
        }
        for (List<Span> slice : KeySlices.of(spans, Span::range).values()) {
            slice.sort(Comparator.comparingLong(Span::fromMicros));
            long next = first;
            for (Span span : slice) {
                if (!span.isEmpty() && span.toMicros() >= next) {
                    if (span.fromMicros() > next) {
                        uncovered.add(new Gap(next, span.fromMicros()));
                    }
                    next = span.toMicros() + 1;
                }
            }
            uncovered.add(new Gap(next, Gap.OPEN));
        }
        List<Gap> gaps = joined(uncovered);
        long latest = gaps.removeLast().fromMicros() - 1;
        if (latest < first) {
            return Optional.empty();
        }
        boolean beginsLater = !gaps.isEmpty() && gaps.getFirst().fromMicros() == first;
        long earliest = beginsLater ? gaps.removeFirst().toMicros() : first;
        return Optional.of(new Window(id, earliest, latest, gaps));
    }

    private static List<Gap> joined(List<Gap> gaps) {
        gaps.sort(Comparator.comparingLong(Gap::fromMicros));
        List<Gap> joined = new ArrayList<>();
        for (Gap gap : gaps) {
            if (joined.isEmpty() || joined.getLast().toMicros() < gap.fromMicros()) {
                joined.add(gap);
            } else if (joined.getLast().toMicros() < gap.toMicros()) {
                joined.add(new Gap(joined.removeLast().fromMicros(), gap.toMicros()));
            }
        }
        return joined;
    }
}
