package dev.stator.archive.compaction;

import dev.stator.archive.manifest.ArchivedLog;
import dev.stator.archive.manifest.Clocks;
import dev.stator.archive.manifest.FrozenPin;
import dev.stator.archive.manifest.KeySlices;
import dev.stator.archive.manifest.Span;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.sortedrun.Rank;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.RestorableSpans.TableProgress;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A {@link TableHistory} as the archivist changes it. */
final class DraftTable {
    /** With so many for each group, the gap of a further jump lasts until its time has come. */
    private static final int CORRECTIONS_MAX = 64;

    private final TableId id;
    private long periodMicros;
    private long horizonMicros;
    private final long beganMicros;
    private long endedMicros;
    private long exceededBytes;
    private long highestMicros;
    private List<Long> pins = List.of();
    private final List<FrozenPin> frozen = new ArrayList<>();
    private final List<Span> ended = new ArrayList<>();
    private final List<Clocks.Correction> corrections = new ArrayList<>();
    private final List<Long> exemptPins = new ArrayList<>();
    private final DraftDamageGaps damageGaps = new DraftDamageGaps();

    /** In the order of their groups. */
    private final List<DraftLog> logs = new ArrayList<>();

    /** The chains' groups, and room for more. A search in them touches little memory. */
    private long[] groups = new long[1];

    /** When the table came back into the archive; entries from before were not spooled. */
    private long resumedMicros;

    private boolean isEndPostponed;

    /** No right timestamp lies before it. Only the tenure that takes the table in knows it. */
    private long createdMicros;

    DraftTable(TableId id, long nowMicros) {
        this.id = id;
        this.beganMicros = nowMicros;
    }

    DraftTable(TableHistory table) {
        this(table.id(), table.retention().beganMicros());
        periodMicros = table.retention().periodMicros();
        horizonMicros = table.retention().horizonMicros();
        endedMicros = table.retention().endedMicros();
        exceededBytes = table.retention().exceededBytes();
        highestMicros = table.highestMicros();
        pins = table.pins();
        frozen.addAll(table.frozen());
        ended.addAll(table.ended());
        damageGaps.all().addAll(table.damageGaps());
        table.logs().forEach(log -> add(new DraftLog(log)));
        table.clocks().groups().forEach(group -> log(group.id()).clock().load(group));
        corrections.addAll(table.clocks().corrections());
        exemptPins.addAll(table.clocks().exemptPins());
    }

    TableHistory toHistory() {
        return new TableHistory(
                id,
                new TableHistory.Retention(
                        periodMicros, horizonMicros, beganMicros, endedMicros, exceededBytes),
                highestMicros,
                pins,
                frozen,
                ended,
                logs.stream().map(DraftLog::toArchivedLog).toList(),
                damageGaps.all(),
                clocks());
    }

    Clocks clocks() {
        return new Clocks(
                logs.stream().map(log -> log.clock().toGroup(log.group())).toList(),
                List.copyOf(corrections),
                List.copyOf(exemptPins));
    }

    TableId id() {
        return id;
    }

    long beganMicros() {
        return beganMicros;
    }

    long createdMicros() {
        return createdMicros;
    }

    DraftTable createdAt(long micros) {
        createdMicros = micros <= beganMicros + TimeRecord.TOLERANCE_MICROS ? micros : 0;
        return this;
    }

    long periodMicros() {
        return periodMicros;
    }

    boolean hasEnded() {
        return endedMicros != 0;
    }

    boolean isOversized() {
        return exceededBytes != 0;
    }

    int pinCount() {
        return pins.size();
    }

    boolean isPinned() {
        return !pins.isEmpty();
    }

    DraftDamageGaps damageGaps() {
        return damageGaps;
    }

    Collection<DraftLog> logs() {
        return logs;
    }

    @Nullable DraftLog find(GroupId group) {
        int position = positionOf(group);
        return position < 0 ? null : logs.get(position);
    }

    DraftLog log(GroupId group) {
        DraftLog known = find(group);
        return known != null ? known : add(new DraftLog(group));
    }

    private int positionOf(GroupId group) {
        return Arrays.binarySearch(groups, 0, logs.size(), group.value());
    }

    private DraftLog add(DraftLog log) {
        int position = -positionOf(log.group()) - 1;
        if (logs.size() == groups.length) {
            groups = Arrays.copyOf(groups, 2 * groups.length);
        }
        System.arraycopy(groups, position, groups, position + 1, logs.size() - position);
        groups[position] = log.group().value();
        logs.add(position, log);
        return log;
    }

    // ---- Reach

    long highestMicros() {
        return highestMicros;
    }

    /** Notes the timestamp of a change that the layers get. */
    void noteTimestamp(long micros) {
        highestMicros = Math.max(highestMicros, micros);
    }

    /** Returns the latest demand after which all keys have a mark that their chain has reached. */
    TableProgress progress() {
        List<DraftLog.RequestedWatermark> watermarks =
                logs.stream().flatMap(log -> log.requested().stream()).toList();
        long uploadRequest = Long.MAX_VALUE;
        for (var slice : KeySlices.of(watermarks, DraftLog.RequestedWatermark::range).values()) {
            uploadRequest =
                    Math.min(
                            uploadRequest,
                            slice.stream()
                                    .mapToLong(DraftLog.RequestedWatermark::uploadRequest)
                                    .max()
                                    .orElse(0));
        }
        return new TableProgress(uploadRequest, highestMicros);
    }

    /**
     * Once all keys have their last mark, no change can follow. The window then goes on beyond the
     * millisecond of the highest timestamp, whatever the leaders' clocks were.
     */
    void closeIfLast() {
        if (logs.stream().anyMatch(DraftLog::hasLastWatermark)
                && progress().uploadRequest() == ArchiveRecord.Watermark.LAST) {
            long micros = highestMicros + TimeUnit.MILLISECONDS.toMicros(1);
            for (DraftLog log : logs) {
                log.add(new ArchivedLog.Watermark(log.reachedLsn(), micros));
                log.clock()
                        .endGaps(
                                new Clocks.Reading(log.reachedLsn(), highestMicros), highestMicros);
            }
        }
    }

    // ---- Spans

    /** Lets the children of the splits that a chain has reached go on with its span. */
    void passSpanToChildren(DraftLog parent) {
        for (ArchivedLog.Split split = parent.takeReachedSplit();
                split != null;
                split = parent.takeReachedSplit()) {
            Span span = Objects.requireNonNull(parent.span());
            long closedMicros = parent.closedMicros(split.lsn() - 1);
            Span upper =
                    new Span(split.childRange(), span.floor(), span.fromMicros(), closedMicros);
            DraftLog child = log(split.child());
            if (child.hasSpan() || !child.allows(span.floor())) {
                end(upper);
            } else {
                child.begin(upper, split.lsn());
                child.clock().inherit(parent.clock(), split.lsn());
                child.add(new ArchivedLog.Watermark(split.lsn(), closedMicros));
                child.versionsDroppedBelow(parent.exactFromLsn());
                passSpanToChildren(child);
            }
        }
    }

    void beginAt(DraftLog log, ArchiveRecord.FullCopyEnd fullCopy) {

        end(log.span());
        // A clock that was behind dates the base too early: it must not replace a damaged pin.
        long fromMicros =
                damageGaps.all().isEmpty() || log.clock().refusals.isEmpty()
                        ? fullCopy.validFromMicros()
                        : Math.max(fullCopy.validFromMicros(), log.clock().highest.micros());
        log.begin(
                new Span(fullCopy.range(), Rank.ofFullCopy(fullCopy.lsn()), fromMicros, 0),
                fullCopy.lsn());
        damageGaps.onFullCopy(Objects.requireNonNull(log.span()));
        passSpanToChildren(log);
    }

    /** Keeps the moments of a span that its chain is about to give up. */
    void end(@Nullable Span span) {
        if (span != null && !span.isEmpty()) {
            ended.add(span);
        }
    }

    /**
     * Takes back the moments from one on, since versions are wrong or lost. A chain without a span
     * has no known range, so it may have such versions.
     */
    void invalidate(Predicate<KeyRange> isAffected, long fromMicros) {
        for (DraftLog log : logs) {
            if (!log.hasSpan() || isAffected.test(log.range())) {
                end(log.span());
                log.breakAbove(0);
            }
        }
        endBefore(isAffected, fromMicros);
        frozen.removeIf(pin -> pin.micros() >= fromMicros && isAffected.test(pin.span().range()));
    }

    private void endBefore(Predicate<KeyRange> isAffected, long fromMicros) {
        ended.replaceAll(span ->
                isAffected.test(span.range())
                        ? span.to(Math.min(span.toMicros(), Math.max(0, fromMicros - 1)))
                        : span);
        ended.removeIf(Span::isEmpty);
    }

    // ---- Wrong clocks

    /** Replaces a chain's marks, which have been ahead since a time, by its last one. */
    void rewindWatermarks(DraftLog log, long sinceMicros, long nowMicros) {
        GroupClock clock = log.clock();
        long micros = clock.watermark().micros();
        freeze(log, Math.min(sinceMicros, clock.closedMicros + 1));
        ended.replaceAll(span ->
                span.toMicros() > micros && span.range().intersect(log.range()).isPresent()
                        ? span.to(sinceMicros - 1)
                        : span);
        ended.removeIf(Span::isEmpty);
        log.forgetWatermarks();
        log.add(new ArchivedLog.Watermark(clock.watermark().lsn(), clock.closedMicros));
        if (horizonMicros > nowMicros) {
            // Merges have kept the last version of each key, which is all that the present needs.
            horizonMicros = micros - 1;
        }
    }

    /**
     * Lets all changes of a chain up to an LSN count from the last moment before a time.
     *
     * @param limitMicros the gaps that end by then stay
     */
    void correct(DraftLog log, Clocks.Reading upTo, long limitMicros) {
        if (corrections.size() >= CORRECTIONS_MAX * logs.size()) {
            return;
        }
        GroupClock clock = log.clock();
        long from = upTo.micros() - 1;
        corrections.add(
                new Clocks.Correction(
                        log.range(),
                        Rank.ofFullCopy(upTo.lsn()),
                        from,
                        clock.highest.micros(),
                        intactPinsIn(new Gap(from, Gap.OPEN))));
        damageGaps.countFrom(clocks());
        log.beginNoLaterThan(from);
        clock.endGaps(new Clocks.Reading(upTo.lsn(), from), limitMicros);
        clock.highest = new Clocks.Reading(upTo.lsn(), from + TimeRecord.TOLERANCE_MICROS);
        highestMicros = 0;
        logs.forEach(each -> noteTimestamp(each.clock().highest.micros()));
    }

    /** A backup has its writes whatever the clocks were, so a new gap does not take it. */
    void exemptPinsIn(Gap gap) {
        if (pins.stream().anyMatch(pin -> gap.contains(pin) && !exemptPins.contains(pin))) {
            intactPinsIn(gap).stream()
                    .filter(pin -> !exemptPins.contains(pin))
                    .forEach(exemptPins::add);
        }
    }

    private List<Long> intactPinsIn(Gap gap) {
        return toHistory().without(List.of()).intactPins().stream().filter(gap::contains).toList();
    }

    /** Returns whether a group's marks have not passed the gaps that wrong clocks have left. */
    boolean endsInClockGap() {
        return logs.stream()
                .anyMatch(log ->
                        log.hasSpan()
                                && log.clock()
                                        .refusesAny(
                                                new Gap(
                                                        log.closedMicros(log.reachedLsn()) + 2,
                                                        Gap.OPEN)));
    }

    /** Keeps later entries out of the whole pins from a moment on, whose times will come again. */
    private void freeze(DraftLog log, long fromMicros) {
        Span own = log.span();
        if (pins.isEmpty() || pins.getLast() < fromMicros || own == null) {
            return;
        }
        long lastLsn = log.reachedLsn();
        List<Span> spans = new ArrayList<>(ended);
        spans.add(own.to(log.closedMicros(lastLsn)));
        List<FrozenPin> added = new ArrayList<>();
        for (long pin : pins.reversed()) {
            if (pin < fromMicros) {
                break;
            }
            for (Span span : spans) {
                span.range()
                        .intersect(own.range())
                        .filter(range -> span.contains(pin) && !isFrozen(range, pin))
                        .ifPresent(range ->
                                added.add(
                                        new FrozenPin(
                                                new Span(range, span.floor(), pin, pin),
                                                Rank.ofFullCopy(lastLsn))));
            }
        }
        if (!added.isEmpty()) {
            // While another partition can still get the rest of a transaction, the moment needs
            // this part.
            List<Long> restorable = toHistory().without(List.of()).intactPins();
            added.stream().filter(pin -> restorable.contains(pin.micros())).forEach(frozen::add);
        }
    }

    private boolean isFrozen(KeyRange range, long micros) {
        return frozen.stream()
                .anyMatch(pin -> pin.micros() == micros && pin.span().range().contains(range));
    }

    /** Returns whether a hole may stem from the time in which the table was not archived. */
    boolean expectsHole(DraftLog log) {
        return log.closedMicros(log.reachedLsn()) < resumedMicros;
    }

    // ---- Retention

    /** Returns whether that changes the table. */
    boolean retainFor(long micros, long sizeBoundBytes, long nowMicros) {
        boolean isStillOversized = exceededBytes == sizeBoundBytes && !hasEnded();
        boolean changes =
                periodMicros != micros || hasEnded() || (isOversized() && !isStillOversized);
        if (hasEnded()) {
            resumedMicros = nowMicros;
        }
        periodMicros = micros;
        endedMicros = 0;
        exceededBytes = isStillOversized ? exceededBytes : 0;
        return changes;
    }

    void end(long nowMicros) {
        endedMicros = nowMicros;
    }

    /**
     * Readers give an ended table some minutes for its last log objects. Those begin again, once,
     * after a time in which no node could upload.
     *
     * @return whether that changes the table
     */
    boolean postponeEnd(long nowMicros) {
        boolean postpones = hasEnded() && !isEndPostponed && !hasReachedPins();
        if (postpones) {
            isEndPostponed = true;
            endedMicros = nowMicros;
        }
        return postpones;
    }

    /** Returns whether no pin waits for its moment. */
    boolean hasReachedPins() {
        return toHistory().without(List.of()).intactPins().equals(pins);
    }

    /**
     * A moment before the horizon can be pinned only if it was so all along.
     *
     * @return whether the pins have changed
     */
    boolean pin(Collection<Long> times) {
        List<Long> before = pins;
        pins =
                times.stream()
                        .filter(micros ->
                                micros >= horizonMicros
                                        || Collections.binarySearch(before, micros) >= 0)
                        .distinct()
                        .sorted()
                        .toList();
        frozen.removeIf(pin -> Collections.binarySearch(pins, pin.micros()) < 0);
        exemptPins.retainAll(pins);
        return !pins.equals(before);
    }

    /** Returns whether nothing of the table is needed any more, but for its pins. */
    boolean hasExpired(long nowMicros, long slackMicros) {
        return hasEnded()
                && (isOversized() || nowMicros - endedMicros > periodMicros + slackMicros);
    }

    /** Returns the latest settled time of each group that has one. */
    LongStream closedTimestamps() {
        return closedTimestampsOfFirst(logs.size());
    }

    LongStream closedTimestampsOfFirst(int count) {
        return logs.stream()
                .limit(count)
                .mapToLong(log -> log.closedMicros(Long.MAX_VALUE))
                .filter(micros -> micros > 0);
    }

    /** The horizon follows the slowest group, so that a clock that is ahead does not move it. */
    void advanceHorizon(long nowMicros, long slackMicros) {
        logs.forEach(DraftLog::dropUselessFullCopies);
        long closedMicros = closedTimestamps().min().orElse(0);
        forgetBefore(Math.min(nowMicros, closedMicros) - periodMicros - slackMicros);
    }

    /** Shortens the window to a share of its length. Its latest moment stays. */
    void shorten(double share) {
        toHistory()
                .window(0)
                .ifPresent(window -> {
                    long earliest = Math.max(window.earliestMicros(), beganMicros);
                    long length = Math.max(0, window.latestMicros() - earliest);
                    forgetBefore(window.latestMicros() - (long) (length * share));
                });
    }

    private void forgetBefore(long micros) {
        horizonMicros = Math.max(horizonMicros, micros);
        corrections.removeIf(each ->
                each.highestMicros() < horizonMicros && pins.stream().noneMatch(each::appliesAt));
        for (DraftLog log : logs) {
            log.clock()
                    .refusals
                    .removeIf(each ->
                            each.gap().toMicros() < horizonMicros
                                    && pins.stream().noneMatch(each.gap()::contains));
        }
        ended.removeIf(
                span -> span.toMicros() < horizonMicros && pins.stream().noneMatch(span::contains));
    }

    /** Leaves the table out until it is archived anew or the bound of size is another. */
    void markOversized(long sizeBoundBytes) {
        exceededBytes = sizeBoundBytes;
        if (isPinned()) {
            keepPinsOnly();
        } else {
            logs.clear();
            ended.clear();
        }
    }

    /** Ends the window of a pinned table, so that merges drop all that no pin needs. */
    void keepPinsOnly() {
        for (DraftLog log : logs) {
            end(log.span());
            log.breakAbove(0);
        }
        long lastMicros = pins.getLast();
        ended.replaceAll(span -> span.to(Math.min(span.toMicros(), lastMicros)));
        // The last pin may be far ahead, and would keep a new window from beginning.
        forgetBefore(ended.stream().mapToLong(Span::toMicros).max().orElse(0) + 1);
    }
}
