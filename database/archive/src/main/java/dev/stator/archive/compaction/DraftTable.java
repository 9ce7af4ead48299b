package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Chain;
import dev.stator.archive.manifest.Clocks;
import dev.stator.archive.manifest.FrozenPin;
import dev.stator.archive.manifest.KeySlices;
import dev.stator.archive.manifest.Span;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.sortedrun.Rank;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchivedMoments.Reach;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.Dating;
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
    private final List<Long> sparedPins = new ArrayList<>();
    private final DraftDoubts doubts = new DraftDoubts();

    /** In the order of their groups. */
    private final List<DraftChain> chains = new ArrayList<>();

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
        doubts.all().addAll(table.doubts());
        table.chains().forEach(chain -> add(new DraftChain(chain)));
        table.clocks().groups().forEach(group -> chain(group.id()).clock().load(group));
        corrections.addAll(table.clocks().corrections());
        sparedPins.addAll(table.clocks().sparedPins());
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
                chains.stream().map(DraftChain::toChain).toList(),
                doubts.all(),
                clocks());
    }

    Clocks clocks() {
        return new Clocks(
                chains.stream().map(chain -> chain.clock().toGroup(chain.group())).toList(),
                List.copyOf(corrections),
                List.copyOf(sparedPins));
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
        createdMicros = micros <= beganMicros + Dating.TOLERANCE_MICROS ? micros : 0;
        return this;
    }

    long periodMicros() {
        return periodMicros;
    }

    boolean hasEnded() {
        return endedMicros != 0;
    }

    boolean isGivenUp() {
        return exceededBytes != 0;
    }

    int pinCount() {
        return pins.size();
    }

    boolean isPinned() {
        return !pins.isEmpty();
    }

    DraftDoubts doubts() {
        return doubts;
    }

    Collection<DraftChain> chains() {
        return chains;
    }

    @Nullable DraftChain find(GroupId group) {
        int position = positionOf(group);
        return position < 0 ? null : chains.get(position);
    }

    DraftChain chain(GroupId group) {
        DraftChain known = find(group);
        return known != null ? known : add(new DraftChain(group));
    }

    private int positionOf(GroupId group) {
        return Arrays.binarySearch(groups, 0, chains.size(), group.value());
    }

    private DraftChain add(DraftChain chain) {
        int position = -positionOf(chain.group()) - 1;
        if (chains.size() == groups.length) {
            groups = Arrays.copyOf(groups, 2 * groups.length);
        }
        System.arraycopy(groups, position, groups, position + 1, chains.size() - position);
        groups[position] = chain.group().value();
        chains.add(position, chain);
        return chain;
    }

    // ---- Reach

    long highestMicros() {
        return highestMicros;
    }

    /** Notes the timestamp of a change that the layers get. */
    void stamped(long micros) {
        highestMicros = Math.max(highestMicros, micros);
    }

    /** Returns the latest demand after which all keys have a mark that their chain has reached. */
    Reach reach() {
        List<DraftChain.Demanded> marks =
                chains.stream().flatMap(chain -> chain.demanded().stream()).toList();
        long demand = Long.MAX_VALUE;
        for (var slice : KeySlices.of(marks, DraftChain.Demanded::range).values()) {
            demand =
                    Math.min(
                            demand,
                            slice.stream().mapToLong(DraftChain.Demanded::demand).max().orElse(0));
        }
        return new Reach(demand, highestMicros);
    }

    /**
     * Once all keys have their last mark, no change can follow. The window then goes on beyond the
     * millisecond of the highest timestamp, whatever the leaders' clocks were.
     */
    void settleIfLast() {
        if (chains.stream().anyMatch(DraftChain::hasLastMark)
                && reach().demand() == ArchiveRecord.Mark.LAST) {
            long micros = highestMicros + TimeUnit.MILLISECONDS.toMicros(1);
            for (DraftChain chain : chains) {
                chain.add(new Chain.Mark(chain.reachedLsn(), micros));
                chain.clock()
                        .endGaps(
                                new Clocks.Reading(chain.reachedLsn(), highestMicros),
                                highestMicros);
            }
        }
    }

    // ---- Spans

    /** Lets the children of the splits that a chain has reached go on with its span. */
    void handOver(DraftChain parent) {
        for (Chain.Split split = parent.takeReachedSplit();
                split != null;
                split = parent.takeReachedSplit()) {
            Span span = Objects.requireNonNull(parent.span());
            long settled = parent.settledMicros(split.lsn() - 1);
            Span upper = new Span(split.childRange(), span.floor(), span.fromMicros(), settled);
            DraftChain child = chain(split.child());
            if (child.hasSpan() || !child.allows(span.floor())) {
                end(upper);
            } else {
                child.begin(upper, split.lsn());
                child.clock().inherit(parent.clock(), split.lsn());
                child.add(new Chain.Mark(split.lsn(), settled));
                child.thinnedBelow(parent.exactFromLsn());
                handOver(child);
            }
        }
    }

    void beginAt(DraftChain chain, ArchiveRecord.BaseEnd base) {

        end(chain.span());
        // A clock that was behind dates the base too early: it must not replace a damaged pin.
        long fromMicros =
                doubts.all().isEmpty() || chain.clock().refusals.isEmpty()
                        ? base.validFromMicros()
                        : Math.max(base.validFromMicros(), chain.clock().highest.micros());
        chain.begin(new Span(base.range(), Rank.ofBase(base.lsn()), fromMicros, 0), base.lsn());
        doubts.rebased(Objects.requireNonNull(chain.span()));
        handOver(chain);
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
    void distrust(Predicate<KeyRange> isAffected, long fromMicros) {
        for (DraftChain chain : chains) {
            if (!chain.hasSpan() || isAffected.test(chain.range())) {
                end(chain.span());
                chain.breakAbove(0);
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
    void turnBack(DraftChain chain, long sinceMicros, long nowMicros) {
        GroupClock clock = chain.clock();
        long micros = clock.mark().micros();
        freeze(chain, Math.min(sinceMicros, clock.settledMicros + 1));
        ended.replaceAll(span ->
                span.toMicros() > micros && span.range().intersect(chain.range()).isPresent()
                        ? span.to(sinceMicros - 1)
                        : span);
        ended.removeIf(Span::isEmpty);
        chain.forgetMarks();
        chain.add(new Chain.Mark(clock.mark().lsn(), clock.settledMicros));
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
    void correct(DraftChain chain, Clocks.Reading whole, long limitMicros) {
        if (corrections.size() >= CORRECTIONS_MAX * chains.size()) {
            return;
        }
        GroupClock clock = chain.clock();
        long from = whole.micros() - 1;
        corrections.add(
                new Clocks.Correction(
                        chain.range(),
                        Rank.ofBase(whole.lsn()),
                        from,
                        clock.highest.micros(),
                        wholePinsIn(new Gap(from, Gap.OPEN))));
        doubts.countFrom(clocks());
        chain.beginBy(from);
        clock.endGaps(new Clocks.Reading(whole.lsn(), from), limitMicros);
        clock.highest = new Clocks.Reading(whole.lsn(), from + Dating.TOLERANCE_MICROS);
        highestMicros = 0;
        chains.forEach(each -> stamped(each.clock().highest.micros()));
    }

    /** A backup has its writes whatever the clocks were, so a new gap does not take it. */
    void sparePinsIn(Gap gap) {
        if (pins.stream().anyMatch(pin -> gap.contains(pin) && !sparedPins.contains(pin))) {
            wholePinsIn(gap).stream()
                    .filter(pin -> !sparedPins.contains(pin))
                    .forEach(sparedPins::add);
        }
    }

    private List<Long> wholePinsIn(Gap gap) {
        return toHistory().without(List.of()).wholePins().stream().filter(gap::contains).toList();
    }

    /** Returns whether a group's marks have not passed the gaps that wrong clocks have left. */
    boolean endsInClockGap() {
        return chains.stream()
                .anyMatch(chain ->
                        chain.hasSpan()
                                && chain.clock()
                                        .refusesAny(
                                                new Gap(
                                                        chain.settledMicros(chain.reachedLsn()) + 2,
                                                        Gap.OPEN)));
    }

    /** Keeps later entries out of the whole pins from a moment on, whose times will come again. */
    private void freeze(DraftChain chain, long fromMicros) {
        Span own = chain.span();
        if (pins.isEmpty() || pins.getLast() < fromMicros || own == null) {
            return;
        }
        long lastLsn = chain.reachedLsn();
        List<Span> spans = new ArrayList<>(ended);
        spans.add(own.to(chain.settledMicros(lastLsn)));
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
                                                Rank.ofBase(lastLsn))));
            }
        }
        if (!added.isEmpty()) {
            // While another partition can still get the rest of a transaction, the moment needs
            // this part.
            List<Long> whole = toHistory().without(List.of()).wholePins();
            added.stream().filter(pin -> whole.contains(pin.micros())).forEach(frozen::add);
        }
    }

    private boolean isFrozen(KeyRange range, long micros) {
        return frozen.stream()
                .anyMatch(pin -> pin.micros() == micros && pin.span().range().contains(range));
    }

    /** Returns whether a hole may stem from the time in which the table was not archived. */
    boolean excusesHole(DraftChain chain) {
        return chain.settledMicros(chain.reachedLsn()) < resumedMicros;
    }

    // ---- Retention

    /** Returns whether that changes the table. */
    boolean keepFor(long micros, long sizeBoundBytes, long nowMicros) {
        boolean isGivenUpStill = exceededBytes == sizeBoundBytes && !hasEnded();
        boolean changes = periodMicros != micros || hasEnded() || (isGivenUp() && !isGivenUpStill);
        if (hasEnded()) {
            resumedMicros = nowMicros;
        }
        periodMicros = micros;
        endedMicros = 0;
        exceededBytes = isGivenUpStill ? exceededBytes : 0;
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
        boolean postpones = hasEnded() && !isEndPostponed && !hasWholePins();
        if (postpones) {
            isEndPostponed = true;
            endedMicros = nowMicros;
        }
        return postpones;
    }

    /** Returns whether no pin waits for its moment. */
    boolean hasWholePins() {
        return toHistory().without(List.of()).wholePins().equals(pins);
    }

    /**
     * A moment before the horizon can be pinned only if it was so all along.
     *
     * @return whether the pins have changed
     */
    boolean pin(Collection<Long> moments) {
        List<Long> before = pins;
        pins =
                moments.stream()
                        .filter(micros ->
                                micros >= horizonMicros
                                        || Collections.binarySearch(before, micros) >= 0)
                        .distinct()
                        .sorted()
                        .toList();
        frozen.removeIf(pin -> Collections.binarySearch(pins, pin.micros()) < 0);
        sparedPins.retainAll(pins);
        return !pins.equals(before);
    }

    /** Returns whether nothing of the table is needed any more, but for its pins. */
    boolean hasExpired(long nowMicros, long slackMicros) {
        return hasEnded() && (isGivenUp() || nowMicros - endedMicros > periodMicros + slackMicros);
    }

    /** Returns the latest settled time of each group that has one. */
    LongStream settledTimes() {
        return settledTimesOfFirst(chains.size());
    }

    LongStream settledTimesOfFirst(int count) {
        return chains.stream()
                .limit(count)
                .mapToLong(chain -> chain.settledMicros(Long.MAX_VALUE))
                .filter(micros -> micros > 0);
    }

    /** The horizon follows the slowest group, so that a clock that is ahead does not move it. */
    void age(long nowMicros, long slackMicros) {
        chains.forEach(DraftChain::dropUselessBases);
        long settled = settledTimes().min().orElse(0);
        forgetBefore(Math.min(nowMicros, settled) - periodMicros - slackMicros);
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
        for (DraftChain chain : chains) {
            chain.clock()
                    .refusals
                    .removeIf(each ->
                            each.gap().toMicros() < horizonMicros
                                    && pins.stream().noneMatch(each.gap()::contains));
        }
        ended.removeIf(
                span -> span.toMicros() < horizonMicros && pins.stream().noneMatch(span::contains));
    }

    /** Leaves the table out until it is archived anew or the bound of size is another. */
    void giveUp(long sizeBoundBytes) {
        exceededBytes = sizeBoundBytes;
        if (isPinned()) {
            keepPinsOnly();
        } else {
            chains.clear();
            ended.clear();
        }
    }

    /** Ends the window of a pinned table, so that merges drop all that no pin needs. */
    void keepPinsOnly() {
        for (DraftChain chain : chains) {
            end(chain.span());
            chain.breakAbove(0);
        }
        long lastMicros = pins.getLast();
        ended.replaceAll(span -> span.to(Math.min(span.toMicros(), lastMicros)));
        // The last pin may be far ahead, and would keep a new window from beginning.
        forgetBefore(ended.stream().mapToLong(Span::toMicros).max().orElse(0) + 1);
    }
}
