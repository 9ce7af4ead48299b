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

/**
 * Tracks which times of one table can be restored. It is the mutable form of a {@link
 * TableHistory}.
 *
 * <p>Each group has a {@link DraftLog}, whose span grows with its watermarks. Spans that no longer
 * grow are kept until the retention horizon has passed them and no pin needs them. A time is
 * restorable if spans cover all keys at it, and neither damage nor a wrong clock has left a gap
 * there.
 *
 * <p>A table has <i>ended</i> once auto-admin no longer assigns it, and then expires after its
 * recovery period. It is <i>oversized</i> if it does not fit into the size bound. Its pins are kept
 * in both cases.
 */
final class DraftTable {
    /**
     * The most clock corrections for each group. Beyond it, the gap of a further jump lasts until
     * the clock reaches its end.
     */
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

    /** The archived logs, in the order of their groups. */
    private final List<DraftLog> logs = new ArrayList<>();

    /**
     * The ids of the logs' groups, with spare capacity. A search in this array touches little
     * memory.
     */
    private long[] groups = new long[1];

    /** When the table came back into the archive; entries from before were not spooled. */
    private long resumedMicros;

    private boolean isEndPostponed;

    /**
     * When the table was created, so no correct timestamp is earlier. It is known only in the term
     * in which archiving of the table begins.
     */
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

    /** Notes the timestamp of a change that the sorted runs get. */
    void noteTimestamp(long micros) {
        highestMicros = Math.max(highestMicros, micros);
    }

    /**
     * Returns the latest upload request that is answered for all keys. Only watermarks that the
     * spans have reached count.
     */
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
     * Closes the history once all keys have their last watermark, since no change can follow. The
     * recovery window then extends beyond the millisecond of the highest timestamp, whatever the
     * leaders' clocks were.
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

    /** Lets the children of the splits that an archived log has reached continue with its span. */
    void passSpanToChildren(DraftLog parent, int level) {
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
                child.clock().inherit(parent.clock(), split.lsn(), level);
                child.add(new ArchivedLog.Watermark(split.lsn(), closedMicros));
                child.versionsDroppedBelow(parent.exactFromLsn());
                passSpanToChildren(child, level);
            }
        }
    }

    void beginAt(
            DraftLog log, ArchiveRecord.FullCopyEnd fullCopy, long trustedFromMicros, int level) {
        end(log.span());
        // A clock that was behind gives the full copy too early a time. The copy must not replace a
        // damaged pin.
        long fromMicros =
                damageGaps.all().isEmpty() || log.clock().refusals.isEmpty()
                        ? fullCopy.validFromMicros()
                        : Math.max(fullCopy.validFromMicros(), log.clock().highest.micros());
        log.begin(
                new Span(
                        fullCopy.range(),
                        Rank.ofFullCopy(fullCopy.lsn()),
                        Math.max(fromMicros, trustedFromMicros),
                        0),
                fullCopy.lsn());
        damageGaps.onFullCopy(Objects.requireNonNull(log.span()));
        passSpanToChildren(log, level);
    }

    /** Keeps a span restorable that its log is about to drop. */
    void end(@Nullable Span span) {
        if (span != null && !span.isEmpty()) {
            ended.add(span);
        }
    }

    /**
     * Makes some keys unrestorable from a time on, since versions are wrong or lost. A log without
     * a span has no known range, so it is always affected.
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

    /**
     * Replaces a log's watermarks by its latest one, because the others came from a clock that was
     * ahead.
     */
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
     * Makes all changes of a log up to an LSN visible from just before a time, whatever their
     * timestamps are.
     *
     * @param limitMicros gaps that end by this time are not shortened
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

    /**
     * Exempts the restorable pins from a new gap. A backup has its writes whatever the clocks were.
     */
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

    /**
     * Returns whether a group's watermarks have not passed the gaps that wrong clocks have left.
     */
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

    /**
     * Keeps later entries out of the restorable pins from a time on, because the clock will pass
     * their times again.
     */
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
            // Only restorable pins are frozen. Until a pin is restorable, another partition can
            // still add its part of a transaction, and the pin then needs this partition's part
            // too.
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

    /**
     * Sets the recovery period, resumes an ended table, and returns whether anything has changed.
     */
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
     * Moves the table's end to now, at most once, after a time in which no node could upload.
     * Readers wait for the last log objects only for some minutes after that end.
     *
     * @return whether the table has changed
     */
    boolean postponeEnd(long nowMicros) {
        boolean postpones = hasEnded() && !isEndPostponed && !hasReachedPins();
        if (postpones) {
            isEndPostponed = true;
            endedMicros = nowMicros;
        }
        return postpones;
    }

    /** Returns whether the spans have reached every pin. */
    boolean hasReachedPins() {
        return toHistory().without(List.of()).intactPins().equals(pins);
    }

    /**
     * Replaces the pins. A time before the retention horizon is accepted only if it is pinned
     * already.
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

    /** Returns whether nothing of the table is needed any more, except for its pins. */
    boolean hasExpired(long nowMicros, long slackMicros) {
        return hasEnded()
                && (isOversized() || nowMicros - endedMicros > periodMicros + slackMicros);
    }

    /** Returns the latest closed timestamp of each group that has one. */
    LongStream closedTimestamps() {
        return closedTimestampsOfFirst(logs.size());
    }

    LongStream closedTimestampsOfFirst(int count) {
        return logs.stream()
                .limit(count)
                .mapToLong(log -> log.closedMicros(Long.MAX_VALUE))
                .filter(micros -> micros > 0);
    }

    /**
     * Advances the retention horizon. It follows the slowest group, so that a clock that is ahead
     * does not move it.
     */
    void advanceHorizon(long nowMicros, long slackMicros) {
        logs.forEach(DraftLog::dropUselessFullCopies);
        long closedMicros = closedTimestamps().min().orElse(0);
        forgetBefore(Math.min(nowMicros, closedMicros) - periodMicros - slackMicros);
    }

    /** Shortens the recovery window to a share of its length. Its latest time stays. */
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

    /**
     * Stops archiving the table, until it ends and is assigned again, or the size bound changes.
     */
    void markOversized(long sizeBoundBytes) {
        exceededBytes = sizeBoundBytes;
        if (isPinned()) {
            keepPinsOnly();
        } else {
            logs.clear();
            ended.clear();
        }
    }

    /** Ends the recovery window of a pinned table, so that merges drop all that no pin needs. */
    void keepPinsOnly() {
        for (DraftLog log : logs) {
            end(log.span());
            log.breakAbove(0);
        }
        long lastMicros = pins.getLast();
        ended.replaceAll(span -> span.to(Math.min(span.toMicros(), lastMicros)));
        // The last pin may be far ahead, and would keep a new recovery window from beginning.
        forgetBefore(ended.stream().mapToLong(Span::toMicros).max().orElse(0) + 1);
    }
}
