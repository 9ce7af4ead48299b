package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Finding;
import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Span;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.sortedrun.Damage;
import dev.stator.archive.sortedrun.Rank;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveReport.Contradiction;
import dev.stator.protocol.archive.ArchiveStatus.CompactedUploads;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.archive.AssignedTables;
import dev.stator.protocol.archive.RestorableSpans.TableProgress;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The next manifest of an epoch, which the archiver's tasks change in memory. Readers see none of
 * it before it is published.
 *
 * <p>A draft is in one of three states:
 *
 * <ul>
 *   <li><i>Published</i>: it has no changes since the last {@link #finish}.
 *   <li><i>Changed</i>: a task has changed it. It is finished or postponed before the next task
 *       runs.
 *   <li><i>Postponed</i>: its changes wait for the end of the pause that follows a large manifest.
 * </ul>
 *
 * <p>A large manifest stores only some of its sections again. So each change of a table must be
 * reported with {@link #changed(DraftTable)}.
 */
final class DraftManifest {
    /**
     * A longer time between two manifests counts as an outage. Nodes upload much more often, unless
     * the object store is down.
     */
    private static final long OUTAGE_MICROS = TimeUnit.MINUTES.toMicros(5);

    private final ArchiverOptions options;
    private final long token;
    private final List<SortedRun> sortedRuns;
    private final NavigableMap<TableId, DraftTable> tables = new TreeMap<>();
    private final DraftFindings findings;
    private final RetentionClock retention;
    private final Holds holds;
    private final WrongClocks clocks;
    private final LegacyClocks legacyClocks;
    private final DraftSections sections;

    /** The tables that have changed recently, or have an incomplete archived log. */
    private final Set<TableId> unexamined = new TreeSet<>();

    /** Includes each table that has damage gaps. */
    private final Set<TableId> damaged = new TreeSet<>();

    /** The sorted runs that no merge may read, as of the last step; see {@link DamagedRunFiles}. */
    private final Set<SortedRun.Id> quarantined = new HashSet<>();

    /** The number of the manifest that this one follows. */
    private long number;

    private long fullMergeMicros;
    private long finishedMicros;
    private long sortedRunsBegun;
    private int level;
    private long nowMicros;
    private boolean takesEveryTable;
    private boolean isFull;

    /**
     * Initially true: a new archiver publishes before it does anything else, which fences its
     * predecessor.
     */
    private boolean isChanged = true;

    private boolean isPostponed;

    /** The tables of the last assignment, or null before the first. */
    private @Nullable AssignedTables assignedTables;

    private Set<TableId> pinned = Set.of();
    private Set<TableId> requestedTables = Set.of();

    /**
     * Begins the successor of a manifest.
     *
     * @param number the latest manifest's number, which is above the given manifest's if the latest
     *     is damaged
     */
    DraftManifest(Manifest manifest, long number, long token, ArchiverOptions options) {
        this.options = options;
        this.token = token;
        this.number = number;
        level = manifest.head().version() >= 2 ? FeatureLevel.MANIFESTS_2 : FeatureLevel.ARCHIVE;
        fullMergeMicros = manifest.head().fullMergeMicros();
        finishedMicros = manifest.head().publishedMicros();
        sortedRuns = new ArrayList<>(manifest.sortedRuns());
        manifest.tables().forEach(table -> tables.put(table.id(), new DraftTable(table)));
        unexamined.addAll(tables.keySet());
        damaged.addAll(tables.keySet());
        sections = new DraftSections(options.sectionGroups());
        findings = new DraftFindings(manifest.findings());
        retention = new RetentionClock(manifest.head().retentionMicros());
        holds = new Holds(manifest, options.isShared());
        clocks = new WrongClocks(this);
        legacyClocks = new LegacyClocks(this, manifest.head());
        nowMicros = finishedMicros;
        legacyClocks.open();
    }

    /** Returns the wall clock at the beginning of the step. */
    long nowMicros() {
        return nowMicros;
    }

    /** Returns the time by which data expires. No jump of the wall clock advances it. */
    long retentionMicros() {
        return Math.min(nowMicros, retention.micros());
    }

    WrongClocks clocks() {
        return clocks;
    }

    /**
     * Returns whether this is the draft of a {@link FinalCompaction}, which no archiver continues.
     */
    boolean isLast() {
        return takesEveryTable;
    }

    /**
     * Returns the time from which retention counts for something that ends now, even if the wall
     * clock is behind.
     */
    private long endMicros() {
        return Math.max(nowMicros, retention.micros());
    }

    /**
     * Advances the draft's clocks.
     *
     * @param passedMicros the time since the last tick, by the monotonic clock
     */
    void tick(long micros, long passedMicros) {
        nowMicros = micros;
        long before = retention.micros();
        retention.tick(micros, passedMicros);
        holds.tick(passedMicros, before == 0 ? 0 : retention.micros() - before);
        if (fullMergeMicros == 0 || fullMergeMicros > micros) {
            fullMergeMicros = micros;
        }
    }

    /** Starts a new epoch's retention clock at the previous epoch's time. Zero stands for none. */
    void inheritRetention(long micros) {
        if (retention.micros() == 0) {
            retention.tick(micros, 0);
        }
    }

    /** Returns the feature level that is known to be in force. */
    int level() {
        return level;
    }

    void raiseLevel(int inForce) {
        isChanged |= inForce > level;
        level = Math.max(level, inForce);
    }

    Holds holds() {
        return holds;
    }

    long number() {
        return number;
    }

    boolean isChanged() {
        return isChanged;
    }

    void changed() {
        isChanged = true;
    }

    /**
     * Records that a table has changed. Without this call, a large manifest would keep the table's
     * old state.
     */
    void changed(DraftTable table) {
        isChanged = true;
        sections.changed(table.id());
        unexamined.add(table.id());
    }

    /** Notes a watermark that only extends a span; see {@link DraftSections}. */
    void watermarkAdvanced(DraftTable table) {
        isChanged = true;
        if (requestedTables.contains(table.id())) {
            sections.changed(table.id());
        } else {
            sections.watermarkAdvanced(table.id(), nowMicros);
        }
    }

    DraftSections sections() {
        return sections;
    }

    /**
     * Returns the tables to examine for holes. {@link WantedFullCopies} removes those that it finds
     * complete.
     */
    Set<TableId> unexamined() {
        return unexamined;
    }

    /** Returns all tables that may have a hole or a broken archived log. */
    Stream<DraftTable> unexaminedTables() {
        return unexamined.stream().flatMap(id -> Stream.ofNullable(tables.get(id)));
    }

    boolean isPublished() {
        return !isChanged && !isPostponed;
    }

    /** Leaves the changes so far to a later manifest, and prepares the draft for the next task. */
    void postpone() {
        if (isChanged
                && (!quarantined.isEmpty() || sortedRuns.stream().anyMatch(SortedRun::isDamaged))) {
            reviewDamage();
        }
        isPostponed = true;
        isChanged = false;
    }

    private void reviewDamage() {
        quarantined.clear();
        for (DraftTable table : damagedTables()) {
            quarantined.addAll(DamagedRunFiles.review(table, level));
            changed(table);
        }
    }

    private List<DraftTable> damagedTables() {
        damaged.removeIf(
                id -> !tables.containsKey(id) || tables.get(id).damageGaps().all().isEmpty());
        return damaged.stream().flatMap(id -> Stream.ofNullable(tables.get(id))).toList();
    }

    /** Returns the next manifest, and continues as the draft of the one after it. */
    Manifest finish(List<CompactedUploads> compacted) {
        if (nowMicros - finishedMicros > OUTAGE_MICROS) {
            tables.values().forEach(table -> changedIf(table.postponeEnd(endMicros()), table));
        }
        finishedMicros = nowMicros;
        damagedTables().forEach(this::changed);
        List<DraftTable> stored = new ArrayList<>(sections.choose(tables, nowMicros));
        stored.forEach(clocks::finish);
        legacyClocks.finish(stored);

        for (DraftTable table : stored) {
            if (!table.hasExpired(retentionMicros(), slackMicros(table))) {
                table.closeIfLast();
            } else if (table.isPinned()) {
                table.keepPinsOnly();
            } else {
                tables.remove(table.id());
            }
        }
        stored.removeIf(table -> !tables.containsKey(table.id()));
        stored.forEach(table -> table.advanceHorizon(retentionMicros(), slackMicros(table)));
        reviewDamage();
        findings.closeIf(this::isResolved);
        isChanged = false;
        isPostponed = false;
        number++;
        Manifest.Head head =
                new Manifest.Head(
                        level >= FeatureLevel.MANIFESTS_2 ? 2 : 1,
                        number,
                        token,
                        nowMicros,
                        fullMergeMicros,
                        retention.micros());
        List<TableHistory> histories = stored.stream().map(DraftTable::toHistory).toList();
        return new Manifest(
                head,
                compacted,
                sortedRuns,
                histories,
                findings.all(),
                holds.toSharing(),
                sections.renew(head, compacted, histories, tables.size()));
    }

    void changedIf(boolean hasChanged, DraftTable table) {
        if (hasChanged) {
            changed(table);
        }
    }

    /** Returns how much history of a table is kept beyond its own recovery period. */
    private long slackMicros(DraftTable table) {
        return options.slackMicros()
                + Math.max(0, holds.periodMicros(table.id()) - table.periodMicros());
    }

    // ---- Tables

    /** Returns the tables that may have versions in the given sorted runs. */
    Collection<DraftTable> tablesIn(List<SortedRun> inputs) {
        List<SortedRun.RunFile> files =
                inputs.stream().flatMap(sortedRun -> sortedRun.files().stream()).toList();
        return files.stream().anyMatch(file -> file.tables().isEmpty())
                ? tables()
                : files.stream()
                        .flatMap(file -> file.tables().keySet().stream())
                        .distinct()
                        .flatMap(id -> Stream.ofNullable(tables.get(id)))
                        .toList();
    }

    /** Returns how far each table of the manifest that was just finished is archived. */
    Map<TableId, TableProgress> progress(Manifest finished) {
        Map<TableId, TableProgress> progress = new HashMap<>();
        for (TableHistory table : finished.tables()) {
            progress.put(table.id(), Objects.requireNonNull(tables.get(table.id())).progress());
        }
        return progress;
    }

    int pinCount() {
        return tables.values().stream().mapToInt(DraftTable::pinCount).sum();
    }

    Collection<DraftTable> tables() {
        return tables.values();
    }

    /** Accepts the records of all tables from now on, because no assignment will name them. */
    void takeEveryTable() {
        takesEveryTable = true;
    }

    @Nullable DraftTable find(TableId id) {
        return tables.get(id);
    }

    /** Returns the table, or null if its records are to be dropped. */
    @Nullable DraftTable table(TableId id) {
        if (takesEveryTable && !tables.containsKey(id)) {
            DraftTable added = new DraftTable(id, nowMicros);
            var _ = added.retainFor(TimeUnit.DAYS.toMicros(1), 0, nowMicros);
            tables.put(id, added);
            unexamined.add(id);
        }
        DraftTable table = tables.get(id);
        return table == null || table.isOversized() ? null : table;
    }

    void apply(ArchiveAssignment assignment) {
        raiseLevel(assignment.level());
        clocks.confirm(TimeUnit.MILLISECONDS.toMicros(assignment.confirmedMillis()));
        isChanged |= holds.apply(assignment, retentionMicros());
        Map<TableId, List<Long>> pins = new HashMap<>();
        for (Pin pin : holds.pins()) {
            pins.computeIfAbsent(pin.table(), _ -> new ArrayList<>()).add(pin.micros());
        }
        AssignedTables next = AssignedTables.of(assignment.tables());
        AssignedTables before = Objects.requireNonNullElse(assignedTables, AssignedTables.NONE);
        Set<TableId> affected =
                new TreeSet<>(
                        assignedTables == null || !assignment.contradictions().isEmpty()
                                ? tables.keySet()
                                : pinned);
        List<TableId> changedIds = Stream.concat(next.notIn(before), before.notIn(next)).toList();
        unexamined.addAll(changedIds);
        affected.addAll(changedIds);
        affected.addAll(pins.keySet());
        affected.addAll(assignment.acceptedLosses());
        assignedTables = next;
        pinned = pins.keySet();
        requestedTables = Set.copyOf(assignment.requestedTables());
        for (TableId id : affected) {
            DraftTable table = apply(id, next.find(id));
            if (table == null) {
                continue;
            }
            changedIf(table.pin(pins.getOrDefault(id, List.of())), table);
            if (assignment.acceptedLosses().contains(table.id())) {
                changedIf(table.damageGaps().accept(), table);
            }
            for (Contradiction contradiction : assignment.contradictions()) {
                DraftLog log = table.find(contradiction.group());
                if (log != null) {
                    contradict(table, log, contradiction.lsn());
                }
            }
        }
    }

    /** Applies a table's assigned retention, or ends its archiving if it is no longer assigned. */
    private @Nullable DraftTable apply(TableId id, ArchiveAssignment.@Nullable Table assigned) {
        DraftTable table = tables.get(id);
        if (assigned != null) {
            boolean isNew = table == null;
            long created = TimeUnit.MILLISECONDS.toMicros(assigned.createdMillis());
            table =
                    tables.computeIfAbsent(
                            id, _ -> new DraftTable(id, nowMicros).createdAt(created));
            long periodMicros = TimeUnit.MILLISECONDS.toMicros(assigned.retentionMillis());
            changedIf(
                    table.retainFor(periodMicros, options.sizeBoundBytes(), nowMicros) || isNew,
                    table);
        } else if (table != null && !table.hasEnded()) {
            table.end(endMicros());
            changed(table);
        }
        return table;
    }

    /**
     * Ends a span that the scrub has found to differ from the replicas. The replicas may all be
     * wrong, so the span's times stay restorable.
     */
    private void contradict(DraftTable table, DraftLog log, long lsn) {
        Span span = log.span();
        if (span != null && span.floor() < Rank.ofFullCopy(lsn)) {
            table.end(span);
            log.breakAbove(lsn);
            changed(table);
            addFinding(
                    Kind.CONTRADICTED,
                    log,
                    lsn,
                    "the archive's copy differs from the replicas at LSN %d, so earlier points in time are restorable but in doubt"
                            .formatted(lsn));
        }
    }

    // ---- Sorted runs

    List<SortedRun> sortedRuns() {
        return sortedRuns;
    }

    /** Returns the sorted runs that are not quarantined. */
    List<SortedRun> mergeable() {
        return sortedRuns.stream()
                .filter(sortedRun -> !quarantined.contains(sortedRun.id()))
                .toList();
    }

    /**
     * Returns the size of the sorted runs. Quarantined ones do not count, so that damage does not
     * make the size bound end recovery windows.
     */
    long sizeBytes() {
        return mergeable().stream().mapToLong(SortedRun::sizeBytes).sum();
    }

    /**
     * Returns a new id. It includes the fencing token, so archivers that continue from the same
     * manifest use different ids.
     */
    SortedRun.Id newSortedRunId() {
        SortedRun.Id id = new SortedRun.Id(number, token + sortedRunsBegun++);
        return level >= FeatureLevel.READ_BACK_RUNS ? id.readBack() : id;
    }

    @Nullable SortedRun sortedRun(SortedRun.Id id) {
        return sortedRuns.stream()
                .filter(sortedRun -> sortedRun.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    /** Adds a sorted run, or replaces the one with its id. */
    void put(SortedRun sortedRun) {
        remove(sortedRun.id());
        if (!sortedRun.files().isEmpty()) {
            sortedRuns.add(sortedRun);
        }
    }

    void remove(SortedRun.Id id) {
        sortedRuns.removeIf(sortedRun -> sortedRun.id().equals(id));
        isChanged = true;
    }

    /** Returns whether pins keep the sorted runs above the size that their bound allows. */
    boolean isFull() {
        return isFull;
    }

    void setFull(boolean isNowFull) {
        if (isNowFull && !isFull) {
            addFinding(
                    Kind.TOO_LARGE,
                    "backups fill the archive, so new ones are refused. Delete some, or raise --archive-size",
                    true);
        }
        isChanged |= isFull != isNowFull;
        isFull = isNowFull;
    }

    long fullMergeMicros() {
        return fullMergeMicros;
    }

    void mergedFully(long beganMicros) {
        fullMergeMicros = beganMicros;
    }

    /** Notes what a check of the run file at an index has found. */
    void checked(SortedRun.Id id, int index, Optional<Damage> damage) {
        SortedRun sortedRun = Objects.requireNonNull(sortedRun(id));
        SortedRun.RunFile before = sortedRun.files().get(index);
        if (damage.map(Damage::lost).equals(before.damage().map(Damage::lost))) {
            return;
        }
        for (DraftTable table : tables.values()) {
            if (before.oldestMicrosOf(table.id()).isPresent()) {
                DamagedRunFiles.note(table, id, before, damage);
                damaged.add(table.id());
                changed(table);
            }
        }
        put(sortedRun.with(index, damage));
        damage.ifPresent(bad ->
                addFinding(
                        bad.isMissing() ? Kind.OBJECT_MISSING : Kind.OBJECT_ALTERED,
                        bad.cause(),
                        !bad.lost().isEmpty()));
    }

    // ---- Findings

    /** Records a finding that is open until the archived log has a span that reaches an LSN. */
    void addFinding(Kind kind, DraftLog log, long lsn, String detail) {
        isChanged |=
                findings.add(
                        new Finding(
                                kind, endMicros(), Optional.of(log.group()), lsn, detail, true));
    }

    void addFinding(Kind kind, String detail, boolean isOpen) {
        isChanged |=
                findings.add(new Finding(kind, endMicros(), Optional.empty(), 0, detail, isOpen));
    }

    /**
     * Returns the first time that a new span above an LSN may offer.
     *
     * <p>The span may be of a parent before its split, and would then show a child's wrong copy,
     * which can have any timestamp. The parent has given up those keys before the copy was found.
     */
    long trustedFromMicros(DraftTable table, long lsn) {
        long foundMicros = 0;
        for (Finding finding : findings.all()) {
            if (finding.kind() == Kind.COPIES_DIFFER
                    && finding.lsn() > lsn
                    && finding.group().map(table::find).isPresent()) {
                foundMicros = Math.max(foundMicros, finding.foundMicros());
            }
        }
        return Math.min(foundMicros, endMicros()); // The clock may have been ahead then.
    }

    /**
     * Returns whether a recovery window may need a log object that compaction has skipped as bad.
     */
    boolean keepsLogObjects() {
        return findings.lastDamage().stream()
                .anyMatch(each ->
                        retentionMicros() - each.foundMicros() < GarbageCollector.KEPT_MICROS);
    }

    private boolean isResolved(Finding finding) {
        Stream<DraftTable> live = tables.values().stream().filter(table -> !table.hasEnded());
        if (finding.kind() == Kind.LATE_WRITE) {
            return live.filter(table -> finding.group().map(table::find).isPresent())
                    .noneMatch(DraftTable::endsInClockGap);
        }
        if (finding.kind() == Kind.TOO_LARGE) {
            return !isFull && live.noneMatch(DraftTable::isOversized);
        }
        if (finding.group().isEmpty()) {
            return unexaminedTables()
                    .filter(table -> !table.hasEnded() && !table.isOversized())
                    .flatMap(table -> table.logs().stream())
                    .noneMatch(DraftLog::isBroken);
        }
        return live.filter(table -> !table.isOversized())
                .allMatch(table -> {
                    DraftLog log = table.find(finding.group().get());
                    return log == null || (log.hasSpan() && log.reachedLsn() >= finding.lsn());
                });
    }
}
