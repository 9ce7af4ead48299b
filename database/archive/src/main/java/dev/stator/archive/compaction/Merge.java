package dev.stator.archive.compaction;

import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.parts.ArchivePart;
import dev.stator.archive.parts.PartResult.Merged;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.archive.sortedrun.SortedRunKey;
import dev.stator.archive.sortedrun.SortedRunRange;
import dev.stator.archive.sortedrun.SortedRunWriter;
import dev.stator.model.Bytes;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.workers.Work;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One merge of some sorted runs, in parts by ranges of keys. All parts write files of one sorted
 * run, each attempt with numbers of its own.
 *
 * <p>Every part uses the tables' histories from the start of the merge. A later history counts
 * entries that the inputs lack, so it could drop the delete that hides one of them.
 */
final class Merge {
    /** A part reads about as much as this many full run files. */
    private static final int PART_FILES = 16;

    /**
     * An attempt may write this many files for each that it reads. A worker's files may be smaller.
     */
    private static final int NUMBERS_PER_FILE = 64;

    private final SortedRun.Id id;
    private final List<SortedRun> inputs;
    private final long inputBytes;
    private final boolean isFull;
    private final boolean dropsDeletes;
    private final boolean isLasting;
    private final long beganMicros;
    private final int fileBytes;
    private final NavigableMap<TableId, TableHistory> tables = new TreeMap<>();

    /** The first keys of the parts that have not begun, and the end of all keys. */
    private final NavigableSet<Bytes> cuts =
            new TreeSet<>(List.of(SortedRunRange.ALL.from(), SortedRunRange.ALL.end()));

    /** The running parts, and the files of the finished ones, by their first keys. */
    private final SortedMap<Bytes, Delegation.Attempts<Merged>> running = new TreeMap<>();

    private final SortedMap<Bytes, SortedRun> written = new TreeMap<>();

    /** For each group, the lowest LSN at which the merged run can still be read. */
    private final Map<GroupId, Long> exactFrom = new HashMap<>();

    private final NavigableMap<TableId, Long> keptBytes = new TreeMap<>();
    private final long groups;
    private int nextFile;

    /**
     * @param isLasting whether the result is worth thorough compression
     */
    Merge(DraftManifest draft, List<SortedRun> inputs, boolean isLasting, ArchiverOptions options) {
        this.id = draft.newSortedRunId();
        this.inputs = List.copyOf(inputs);
        this.inputBytes = inputs.stream().mapToLong(SortedRun::sizeBytes).sum();
        this.isFull = inputs.size() == draft.mergeable().size();
        this.dropsDeletes = inputs.size() == draft.sortedRuns().size();
        this.isLasting = isLasting;
        this.beganMicros = draft.nowMicros();
        this.fileBytes = options.fileBytes();
        for (DraftTable each : draft.tablesIn(inputs)) {
            TableHistory history = each.toHistory();
            if (history.retention().exceededBytes() == 0 || !history.pins().isEmpty()) {
                tables.put(history.id(), history);
            }
        }
        groups = tables.values().stream().mapToLong(table -> table.logs().size()).sum();
        if (draft.level() >= FeatureLevel.WORKERS) {
            cuts.addAll(SortedRun.cutsOf(inputs, (long) PART_FILES * fileBytes));
            cutByGroups(options.partGroups());
        }
    }

    private void cutByGroups(int partGroups) {
        int sinceCut = 0;
        for (TableHistory table : tables.values()) {
            if (sinceCut >= partGroups) {
                cuts.add(SortedRunKey.of(table.id(), PlacementKey.FIRST));
                sinceCut = 0;
            }
            sinceCut += 1 + table.logs().size();
        }
    }

    SortedRun.Id id() {
        return id;
    }

    List<SortedRun> inputs() {
        return inputs;
    }

    long inputBytes() {
        return inputBytes;
    }

    boolean isFull() {
        return isFull;
    }

    /** Returns how many groups' histories it holds. */
    long groups() {
        return groups;
    }

    long beganMicros() {
        return beganMicros;
    }

    /** Returns each table's size in the merged run, before compression. */
    NavigableMap<TableId, Long> keptBytes() {
        return keptBytes;
    }

    int runningParts() {
        return running.size();
    }

    /** Begins the next part, and returns whether there was one. */
    boolean beginPart(Delegation delegation) {
        if (cuts.size() == 1) {
            return false;
        }
        SortedRunRange keys = new SortedRunRange(cuts.removeFirst(), cuts.first());
        running.put(
                keys.from(),
                delegation.begin(Work.Kind.MERGE, Merged.class, () -> nextAttempt(keys)));
        return true;
    }

    private ArchivePart nextAttempt(SortedRunRange keys) {
        List<SortedRun> files =
                inputs.stream()
                        .map(input -> input.slice(keys))
                        .filter(input -> !input.files().isEmpty())
                        .toList();
        int firstFile = nextFile;
        long count =
                files.stream()
                        .mapToLong(input -> input.files().size() + input.sizeBytes() / fileBytes)
                        .sum();
        nextFile = Math.toIntExact(firstFile + NUMBERS_PER_FILE * (1 + count));
        return new ArchivePart.MergeOrder(
                files,
                keys,
                List.copyOf(
                        tables.subMap(
                                        SortedRunKey.table(keys.from()),
                                        true,
                                        SortedRunKey.table(keys.end()),
                                        true)
                                .values()),
                dropsDeletes,
                isLasting,
                new SortedRunWriter.Names(id, firstFile, nextFile));
    }

    /** Takes the results of workers, and returns whether there was one. */
    boolean poll() throws IOException {
        int before = running.size();
        for (var part : new TreeMap<>(running).entrySet()) {
            take(part.getKey(), part.getValue().poll());
        }
        return running.size() < before;
    }

    /** Returns the first of the local parts, or the one that has begun. */
    private Optional<Map.Entry<Bytes, Delegation.Attempts<Merged>>> localPart() {
        return running.entrySet().stream()
                .filter(part -> part.getValue().isLocal())
                .max(Comparator.comparing(part -> part.getValue().hasBegunLocally()));
    }

    boolean hasLocalPart() {
        return localPart().isPresent();
    }

    /** Returns whether a local part holds memory. */
    boolean hasBegunLocally() {
        return running.values().stream().anyMatch(Delegation.Attempts::hasBegunLocally);
    }

    /** Advances a local part. The call can be retried. */
    void step() throws IOException {
        var part = localPart().orElseThrow();
        take(part.getKey(), part.getValue().step());
    }

    private void take(Bytes from, @Nullable Merged result) {
        if (result != null) {
            running.remove(from);
            result.written().ifPresent(files -> written.put(from, files));
            result.exactFrom().forEach((group, lsn) -> exactFrom.merge(group, lsn, Math::max));
            result.keptBytes().forEach((table, bytes) -> keptBytes.merge(table, bytes, Long::sum));
        }
    }

    boolean isComplete() {
        return cuts.size() == 1 && running.isEmpty();
    }

    /**
     * Puts the merged run into a draft in the place of the inputs, and returns it. It has no files
     * if no version is kept.
     */
    SortedRun replaceInputs(DraftManifest draft) {
        SortedRun merged = result();
        inputs.forEach(input -> draft.remove(input.id()));
        draft.put(merged);
        for (DraftTable table : draft.tablesIn(inputs)) {
            for (DraftLog log : table.logs()) {
                long exactFromLsn = exactFrom.getOrDefault(log.group(), 0L);
                draft.changedIf(exactFromLsn > log.exactFromLsn(), table);
                log.versionsDroppedBelow(exactFromLsn);
            }
        }
        return merged;
    }

    private SortedRun result() {
        Invariants.check(
                isComplete(), "a merged run has the files of all parts", id, running.keySet());
        return new SortedRun(
                id,
                written.isEmpty() ? Bytes.EMPTY : written.firstEntry().getValue().firstBound(),
                written.values().stream().flatMap(part -> part.files().stream()).toList(),
                beganMicros);
    }

    void abandon() {
        running.values().forEach(Delegation.Attempts::abandon);
    }
}
