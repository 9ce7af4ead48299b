package dev.stator.storage.archive.fold;

import dev.stator.core.format.ArchiveRecord;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import dev.stator.storage.archive.layer.Rank;
import dev.stator.storage.archive.manifest.Chain;
import dev.stator.storage.archive.manifest.Span;
import dev.stator.storage.archive.manifest.TableHistory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A {@link TableHistory} as the archivist changes it. */
final class DraftTable {
    private final TableId id;
    private long periodMicros;
    private long horizonMicros;
    private final long beganMicros;
    private long endedMicros;
    private long exceededBytes;
    private List<Long> pins = List.of();
    private final List<Span> ended = new ArrayList<>();
    private final NavigableMap<GroupId, DraftChain> chains = new TreeMap<>();

    /** When the table came back into the archive; entries from before were not spooled. */
    private long resumedMicros;

    private boolean isEndPostponed;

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
        pins = table.pins();
        ended.addAll(table.ended());
        table.chains().forEach(chain -> chains.put(chain.group(), new DraftChain(chain)));
    }

    TableHistory toHistory() {
        return new TableHistory(
                id,
                new TableHistory.Retention(
                        periodMicros, horizonMicros, beganMicros, endedMicros, exceededBytes),
                pins,
                ended,
                chains.values().stream().map(DraftChain::toChain).toList());
    }

    TableId id() {
        return id;
    }

    boolean hasEnded() {
        return endedMicros != 0;
    }

    boolean isGivenUp() {
        return exceededBytes != 0;
    }

    boolean isPinned() {
        return !pins.isEmpty();
    }

    Collection<DraftChain> chains() {
        return chains.values();
    }

    @Nullable DraftChain find(GroupId group) {
        return chains.get(group);
    }

    DraftChain chain(GroupId group) {
        return chains.computeIfAbsent(group, DraftChain::new);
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
                child.add(new Chain.Mark(split.lsn(), settled));
                child.thinnedBelow(parent.exactFromLsn());
                handOver(child);
            }
        }
    }

    /**
     * Gives a span to a chain that has its log from the first entry on.
     *
     * @param range the group's range at the LSN
     */
    void beginIfWhole(DraftChain chain, KeyRange range, long lsn) {
        if (chain.isWholeFromFirst(lsn)) {
            chain.begin(new Span(range, 0, 0, 0), 0);
            handOver(chain);
        }
    }

    void beginAt(DraftChain chain, ArchiveRecord.BaseEnd base) {
        end(chain.span());
        chain.begin(
                new Span(base.range(), Rank.ofBase(base.lsn()), base.validFromMicros(), 0),
                base.lsn());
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
        for (DraftChain chain : chains.values()) {
            if (!chain.hasSpan() || isAffected.test(chain.range())) {
                end(chain.span());
                chain.breakAbove(0);
            }
        }
        endBefore(isAffected, fromMicros);
    }

    /**
     * Makes a gap in a chain's keys, after which its span goes on from the same floor. Returns
     * whether the span had moments in it.
     */
    boolean leaveOut(DraftChain chain, long fromMicros, long toMicros) {
        Span span = chain.span();
        if (span == null) {
            return false;
        }
        end(span);
        endBefore(range -> range.intersect(span.range()).isPresent(), fromMicros);
        chain.beginLater(toMicros);
        return !span.isEmpty() && span.toMicros() >= fromMicros;
    }

    private void endBefore(Predicate<KeyRange> isAffected, long fromMicros) {
        ended.replaceAll(span ->
                isAffected.test(span.range())
                        ? span.to(Math.min(span.toMicros(), Math.max(0, fromMicros - 1)))
                        : span);
        ended.removeIf(Span::isEmpty);
    }

    /**
     * The clocks have gone back to about a time, and what lies beyond a limit was ahead. Returns
     * false if the horizon was: merges may then have dropped what the present needs, so the table
     * begins anew.
     */
    boolean turnBack(long micros, long limitMicros) {
        ended.replaceAll(span -> span.toMicros() > limitMicros ? span.to(micros) : span);
        if (horizonMicros <= limitMicros) {
            return true;
        }
        distrust(_ -> true, 0);
        chains.values().forEach(DraftChain::forgetMarks);
        horizonMicros = 0;
        return false;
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
     */
    void postponeEnd(long nowMicros) {
        if (hasEnded() && isPinned() && !isEndPostponed) {
            isEndPostponed = true;
            endedMicros = nowMicros;
        }
    }

    /** A moment before the horizon can be pinned only if it was so all along. */
    void pin(Collection<Long> moments) {
        pins =
                moments.stream()
                        .filter(micros -> micros >= horizonMicros || pins.contains(micros))
                        .distinct()
                        .sorted()
                        .toList();
    }

    /** Returns whether nothing of the table is needed any more. */
    boolean hasExpired(long nowMicros, long slackMicros) {
        return hasEnded()
                && !isPinned()
                && (isGivenUp() || nowMicros - endedMicros > periodMicros + slackMicros);
    }

    /** Returns the latest settled time of each group that has one. */
    LongStream settledTimes() {
        return chains.values().stream()
                .mapToLong(chain -> chain.settledMicros(Long.MAX_VALUE))
                .filter(micros -> micros > 0);
    }

    /** The horizon follows the slowest group, so that a clock that is ahead does not move it. */
    void age(long nowMicros, long slackMicros) {
        chains.values().forEach(DraftChain::dropUselessBases);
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
        ended.removeIf(
                span -> span.toMicros() < horizonMicros && pins.stream().noneMatch(span::contains));
    }

    /** Leaves the table out until it is archived anew or the bound of size is another. */
    void giveUp(long sizeBoundBytes) {
        exceededBytes = sizeBoundBytes;
        chains.clear();
        ended.clear();
    }
}
