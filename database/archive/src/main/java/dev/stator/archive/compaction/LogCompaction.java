package dev.stator.archive.compaction;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.archive.parts.ArchivePart;
import dev.stator.archive.parts.ArchivePart.Cut;
import dev.stator.archive.parts.ArchivePart.Edit;
import dev.stator.archive.parts.ArchivePart.SortOrder;
import dev.stator.archive.parts.ArchivePart.Source;
import dev.stator.archive.parts.Outline;
import dev.stator.archive.parts.PartResult.Sorted;
import dev.stator.archive.parts.UnreadSourceException;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.protocol.workers.Work;
import dev.stator.replication.Invariants;
import dev.stator.replication.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compacts log objects into sorted runs, by several sorts at once. Each node's objects are in at
 * most one of them, so they are noted in their order.
 *
 * <p>A sort yields a sorted run, and outlines for the {@link DraftRecords}. Usually the draft takes
 * both at once. There are two detours:
 *
 * <ul>
 *   <li>A line has entries that need different treatment. The draft takes nothing, and the sort is
 *       repeated with more cuts.
 *   <li>The draft has taken the outlines, but some versions must be left out or get other
 *       timestamps. The sorted run is then <i>owed</i>, and a sort with edits writes it.
 * </ul>
 *
 * <p>While a sorted run is owed, the draft counts entries that it lacks. So {@link #store} must
 * succeed before the draft is published, and before any other task runs.
 */
final class LogCompaction {
    private static final int SOURCES_MAX = 64;

    /**
     * An unreadable log object holds up all manifests for this many tries, which take half a
     * minute.
     */
    private static final int OWED_READS_MAX = 60;

    private final ArchiverOptions options;
    private final DraftManifest draft;
    private final LogObjects logObjects;
    private final DeletionQueue deletions;
    private final Delegation delegation;
    private final DraftRecords records;
    private final BadLogObjects badObjects;
    private final List<Sort> sorts = new ArrayList<>();
    private final List<Sort> owed = new ArrayList<>();

    /**
     * How many records are noted of each half read object. A successor reads it from its start. The
     * map is never iterated.
     */
    private final Map<LogObjectName, Integer> positions = new HashMap<>();

    /** What each node's last sort has shown. The map is never iterated. */
    private final Map<NodeId, LastSort> lastSorts = new HashMap<>();

    private boolean isVoid;

    /** It predicts the node's next sort. */
    private record LastSort(long objectBytes, boolean hadEdits) {}

    /** One sort, through its attempts. */
    private final class Sort {
        final List<Source> sources;
        final List<Cut> cuts;
        final Optional<List<Edit>> edits;

        /** False if the sorted run would probably need edits, or could not be deleted then. */
        final boolean writes;

        final Delegation.Attempts<Sorted> attempts;

        /** The sorted run of the latest attempt. */
        Optional<SortedRun.Id> output = Optional.empty();

        int failedReads;

        Sort(List<Source> sources, List<Cut> cuts, Optional<List<Edit>> edits) {
            this.sources = sources;
            this.cuts = cuts;
            this.edits = edits;
            this.writes =
                    edits.isPresent()
                            || (cuts.isEmpty()
                                    && !draft.isLast()
                                    && nodes().noneMatch(node -> lastSortOf(node).hadEdits()));
            this.attempts =
                    sources.stream().anyMatch(source -> logObjects.wasBad(source.name()))
                                    && edits.isEmpty()
                            ? delegation.beginLocally(Sorted.class, this::nextAttempt)
                            : delegation.begin(Work.Kind.SORT, Sorted.class, this::nextAttempt);
        }

        Stream<NodeId> nodes() {
            return sources.stream().map(source -> source.name().node());
        }

        private ArchivePart nextAttempt() {
            discardOutput();
            output = writes ? Optional.of(draft.newSortedRunId()) : Optional.empty();
            return new SortOrder(sources, cuts, output, edits);
        }

        void discardOutput() {
            output.ifPresent(deletions::add);
            output = Optional.empty();
        }
    }

    LogCompaction(
            Epoch epoch,
            ArchiverOptions options,
            DraftManifest draft,
            LogObjects logObjects,
            DeletionQueue deletions,
            Delegation delegation) {
        this.options = options;
        this.draft = draft;
        this.logObjects = logObjects;
        this.deletions = deletions;
        this.delegation = delegation;
        this.records = new DraftRecords(draft, options.digestBytes());
        this.badObjects = new BadLogObjects(epoch, options, draft, logObjects);
    }

    private LastSort lastSortOf(NodeId node) {
        return lastSorts.getOrDefault(node, new LastSort(0, false));
    }

    /** Returns whether a sort may still add this sorted run to the draft. */
    boolean writes(SortedRun.Id sortedRun) {
        return Stream.concat(sorts.stream(), owed.stream())
                .anyMatch(sort -> sort.output.equals(Optional.of(sortedRun)));
    }

    /**
     * Returns whether a log object has become unreadable while its sorted run was owed. The draft
     * must then be discarded.
     */
    boolean isVoid() {
        return isVoid;
    }

    /**
     * Takes the results of workers, begins sorts, and does a local one. Returns whether there was
     * something to do.
     *
     * @param mayBegin false while the merges must catch up
     */
    boolean step(boolean mayBegin) throws IOException {
        Invariants.check(
                owed.isEmpty(),
                "no task runs while a sorted run is owed",
                owed.size(),
                sorts.size());
        boolean hasWorked = false;
        for (Sort sort : List.copyOf(sorts)) {
            Sorted result = sort.attempts.poll();
            if (result != null) {
                take(sort, result);
                hasWorked = true;
            }
        }
        while (mayBegin
                && sorts.size() < Math.max(1, delegation.workers(Work.Kind.SORT))
                && begin()) {
            hasWorked = true;
        }
        // One local sort at a time holds memory.
        Optional<Sort> local =
                sorts.stream()
                        .filter(sort -> sort.attempts.isLocal())
                        .max(Comparator.comparing(sort -> sort.attempts.hasBegunLocally()));
        if (local.isPresent() && owed.isEmpty()) {
            sortLocally(local.get());
        }
        return hasWorked || local.isPresent();
    }

    /** Begins a sort of the nodes that have waited longest, and returns whether there was any. */
    private boolean begin() throws IOException {
        Set<NodeId> busy = sorts.stream().flatMap(Sort::nodes).collect(Collectors.toSet());
        List<List<LogObjectName>> queues = new ArrayList<>();
        long expectedBytes = 0;
        for (NodeId node : logObjects.nodesInTurn(draft.holds().runMicros())) {
            if (!busy.contains(node)
                    && queues.size() < SOURCES_MAX
                    && (expectedBytes < options.partSizes().bufferBytes() / 2
                            || delegation.workers(Work.Kind.SORT) == 0)) {
                queues.add(logObjects.uncompacted(node, SOURCES_MAX));
                expectedBytes += queues.getLast().size() * lastSortOf(node).objectBytes();
            }
        }
        if (queues.isEmpty() && sorts.stream().noneMatch(this::isRetry)) {
            Optional.ofNullable(badObjects.nextRetry())
                    .ifPresent(name -> queues.add(List.of(name)));
        }
        List<Source> sources =
                IntStream.range(0, SOURCES_MAX)
                        .boxed()
                        .flatMap(round ->
                                queues.stream()
                                        .filter(queue -> round < queue.size())
                                        .map(queue -> queue.get(round)))
                        .limit(SOURCES_MAX)
                        .map(name -> new Source(name, positions.getOrDefault(name, 0), Source.END))
                        .toList();
        return !sources.isEmpty() && sorts.add(new Sort(sources, List.of(), Optional.empty()));
    }

    private boolean isRetry(Sort sort) {
        return logObjects.isCompacted(sort.sources.getFirst().name());
    }

    private void sortLocally(Sort sort) throws IOException {
        try {
            take(sort, step(sort));
        } catch (UnreadSourceException e) {
            sorts.remove(sort);
            LogObjectName name = sort.sources.getFirst().name();
            logObjects.hadTurn(name.node());
            badObjects.failed(name, BadObject.of(e.failure()));
            if (logObjects.isCompacted(name)) {
                positions.remove(name);
            }
        }
    }

    /** Does a sort locally. After a failure of the store, the next call writes the same files. */
    private Sorted step(Sort sort) throws IOException {
        try {
            Sorted result = null;
            while (result == null) {
                result = sort.attempts.step();
            }
            return result;
        } catch (DamagedObjectException e) {
            sort.attempts.abandon();
            throw e;
        }
    }

    private void take(Sort sort, Sorted result) {
        sorts.remove(sort);
        List<Cut> missing = records.missingCuts(result.outlines());
        if (!missing.isEmpty()) {
            result.written().ifPresent(_ -> sort.discardOutput());
            sorts.addFirst(
                    new Sort(
                            sort.sources,
                            Stream.concat(sort.cuts.stream(), missing.stream()).toList(),
                            Optional.empty()));
            return;
        }
        DraftRecords.Needed needed = records.take(result.outlines(), logObjects::isCompacted);
        result.outlines()
                .forEach(outline ->
                        noteRead(outline, needed.hasVersions() && !needed.edits().isEmpty()));
        if (sort.writes && needed.edits().isEmpty()) {
            add(result);
            return;
        }
        result.written().ifPresent(_ -> sort.discardOutput());
        if (needed.hasVersions()) {
            owed.add(
                    new Sort(
                            result.outlines().stream().map(Outline::read).toList(),
                            sort.cuts,
                            Optional.of(needed.edits())));
        }
    }

    private void noteRead(Outline outline, boolean hadEdits) {
        LogObjectName name = outline.read().name();
        boolean isRetry = logObjects.isCompacted(name);
        logObjects.hadTurn(name.node());
        lastSorts.put(name.node(), new LastSort(outline.sizeBytes(), hadEdits));
        if (!outline.isComplete()) {
            positions.put(name, outline.read().to());
            if (isRetry) {
                badObjects.retryRest(name);
            }
            return;
        }
        positions.remove(name);
        if (!isRetry) {
            logObjects.noteGoodRead(name, draft.holds().runMicros());
            logObjects.done(name);
            if (!logObjects.isShared(name)) {
                deletions.add(name.toString());
            }
            draft.changed();
        }
    }

    private void add(Sorted result) {
        result.written().ifPresent(sortedRun -> draft.put(sortedRun.checkedAt(draft.nowMicros())));
    }

    /** Advances the sorted runs that are owed, and returns whether the draft has them all. */
    boolean store() throws IOException {
        for (Sort sort : List.copyOf(owed)) {
            Sorted result = sort.attempts.poll();
            try {
                result = result == null && sort.attempts.isLocal() ? step(sort) : result;
            } catch (UnreadSourceException e) {
                boolean isBad =
                        e.failure() instanceof MissingObjectException
                                || e.failure() instanceof DamagedObjectException;
                isVoid = ++sort.failedReads >= (isBad ? Epoch.READS : OWED_READS_MAX);
                if (isBad && draft.isLast()) {
                    return false; // The archiver of a cluster that still runs may have deleted the
                    // object.
                }
                throw e;
            }
            if (result != null) {
                add(result);
                owed.remove(sort);
            }
        }
        return owed.isEmpty();
    }
}
