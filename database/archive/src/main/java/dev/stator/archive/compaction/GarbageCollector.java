package dev.stator.archive.compaction;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.manifest.Sharing;
import dev.stator.archive.manifest.Sharing.OtherEpoch;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.objects.WrongKeyException;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.replication.Invariants;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the objects that crashes and other epochs have left behind, and queues them for deletion.
 * It lists the cluster's objects when a term begins and then once a day, one page in each step.
 * These are garbage:
 *
 * <ul>
 *   <li>old manifests, and run files that no manifest will name, such as those of abandoned
 *       attempts;
 *   <li>epochs that have published nothing for longer than any recovery window, and name no pin;
 *   <li>compacted log objects, unless one may have been skipped as bad, or another epoch may still
 *       compact them;
 *   <li>log objects that no node has confirmed for a week, unless another epoch may need them.
 * </ul>
 */
final class GarbageCollector {

    private static final long PERIOD_MICROS = TimeUnit.DAYS.toMicros(1);
    static final long KEPT_MICROS = TimeUnit.DAYS.toMicros(36);

    private static final int ORPHANS_MAX = 10_000;

    private static final Pattern FILE =
            Pattern.compile("([0-7][0-9a-f]{15})-([0-9a-f]{16})/([0-7][0-9a-f]{7})(\\.copy)?");

    private enum Stage {
        IDLE,
        MANIFESTS,
        SORTED_RUNS,
        EPOCHS,
        LOGS
    }

    private final Epoch epoch;
    private final EpochMonitor monitor;
    private final DraftManifest draft;
    private final LogObjects logObjects;
    private final DeletionQueue deletions;
    private final Predicate<SortedRun.Id> isBeingWritten;

    /** The stages in rotation, with the current one first. */
    private final Deque<Stage> stages = new ArrayDeque<>(List.of(Stage.values()));

    private String after = "";
    private long beganMicros;

    /** The other epochs that this collection has not examined yet. */
    private final Deque<Long> epochs = new ArrayDeque<>();

    /**
     * When each log object that no node has confirmed was first listed. The first map is the
     * previous collection's, and the second this one's.
     */
    private Map<String, Long> orphans = Map.of();

    private Map<String, Long> orphansSeen = new HashMap<>();

    GarbageCollector(
            EpochMonitor monitor,
            DraftManifest draft,
            LogObjects logObjects,
            DeletionQueue deletions,
            Predicate<SortedRun.Id> isBeingWritten) {
        this.epoch = monitor.own();
        this.monitor = monitor;
        this.draft = draft;
        this.logObjects = logObjects;
        this.deletions = deletions;
        this.isBeingWritten = isBeingWritten;
    }

    /** Returns whether there was something to do. */
    boolean step() throws IOException {
        if (!deletions.hasCapacity()) {
            return false;
        }
        Invariants.check(
                !draft.isChanged(), "garbage collection uses a draft that has all its sorted runs");
        boolean isStageDone =
                switch (stages.element()) {
                    case MANIFESTS -> collectManifests();
                    case SORTED_RUNS -> {
                        Map<SortedRun.Id, Set<Integer>> listed = new HashMap<>();
                        yield collectPage(
                                epoch.sortedRunsPrefix(), name -> isOrphanFile(name, listed));
                    }
                    case EPOCHS -> collectEpoch();
                    case LOGS ->
                            collectPage(LogObjectName.prefix(epoch.cluster()), this::isUnneededLog);
                    case IDLE -> beginIfDue();
                };
        if (isStageDone) {
            stages.add(stages.remove());
            after = "";
        }
        return isStageDone || stages.element() != Stage.IDLE;
    }

    private boolean beginIfDue() {
        if (beganMicros != 0 && Math.abs(draft.nowMicros() - beganMicros) < PERIOD_MICROS) {
            return false;
        }
        beganMicros = draft.nowMicros();
        draft.holds().others().forEach(other -> epochs.add(other.epoch()));
        orphans = orphansSeen;
        orphansSeen = new HashMap<>();
        return true;
    }

    private boolean collectManifests() throws IOException {
        new Manifests(epoch)
                .namesUpTo(draft.number() - Manifests.KEPT).stream()
                        .filter(name -> !deletions.isKeptChunk(name))
                        .forEach(deletions::add);
        return true;
    }

    private boolean collectPage(String prefix, Predicate<String> isGarbage) throws IOException {
        List<ObjectStore.Listed> page = epoch.store().list(prefix, after, ObjectStore.LIST_MAX);
        for (ObjectStore.Listed object : page) {
            after = object.name();
            if (isGarbage.test(after)) {
                deletions.add(after);
            }
        }
        return page.size() < ObjectStore.LIST_MAX;
    }

    /**
     * Returns whether no manifest will name a run file. A successor's files are safe: their ids
     * have manifest numbers that this archiver has not published. A sorted run gets no further file
     * once a draft has it.
     *
     * @param listed caches the numbers of the draft's files
     */
    private boolean isOrphanFile(String name, Map<SortedRun.Id, Set<Integer>> listed) {
        Matcher matcher = FILE.matcher(name.substring(epoch.sortedRunsPrefix().length()));
        if (!matcher.matches()) {
            return false;
        }
        SortedRun.Id id =
                new SortedRun.Id(
                        HexFormat.fromHexDigitsToLong(matcher.group(1)),
                        HexFormat.fromHexDigitsToLong(matcher.group(2)));
        SortedRun sortedRun = draft.sortedRun(id);
        if (sortedRun == null) {
            return id.manifest() <= draft.number() && !isBeingWritten.test(id);
        }
        return !listed.computeIfAbsent(
                        id,
                        _ ->
                                sortedRun.files().stream()
                                        .map(SortedRun.RunFile::number)
                                        .collect(Collectors.toSet()))
                .contains(HexFormat.fromHexDigits(matcher.group(3)));
    }

    /** Examines the next of the other epochs, and returns true if none was left. */
    private boolean collectEpoch() throws IOException {
        if (epochs.isEmpty()) {
            return true;
        }
        Sharing own = draft.holds().toSharing();
        OtherEpoch other = own.seen(epochs.element()).orElse(null);
        if (other != null
                && own.named().noneMatch(need -> need.epoch() == other.epoch() && need.isPin())
                && hasExpired(other)) {
            Invariants.check(other.epoch() != epoch.number(), "the present epoch stays");
            deletions.addAll(monitor.epoch(other.epoch()).prefix(), 0);
        }
        epochs.remove();
        return false;
    }

    /**
     * Returns whether an epoch may be deleted. One whose manifest cannot be read is left to the
     * operator. One that names a pin of another epoch stays too, since it keeps that pin.
     */
    private boolean hasExpired(OtherEpoch other) throws IOException {
        if (monitor.idleMicros(other) <= KEPT_MICROS) {
            return false;
        }
        try {
            Manifest last = new Manifests(monitor.epoch(other.epoch())).latestAbove(0).orElse(null);
            if (last == null
                    || last.head().number() != other.number()
                    || last.sharing().named().anyMatch(Sharing.Need::isPin)
                    || last.tables().stream().anyMatch(table -> !table.pins().isEmpty())) {
                return false;
            }
            for (TableHistory table : last.tables()) {
                Invariants.check(
                        table.retention().periodMicros() < monitor.idleMicros(other),
                        "the windows of a deleted epoch have passed",
                        table.retention(),
                        other);
            }
            return true;
        } catch (DamagedObjectException | WrongKeyException _) {
            return false;
        }
    }

    private boolean isUnneededLog(String name) {
        LogObjectName log = LogObjectName.parse(name).orElse(null);
        if (log == null
                || draft.keepsLogObjects()
                || (logObjects.isCompacted(log) ? logObjects.isShared(log) : !isOldOrphan(log))) {
            return false;
        }
        Invariants.check(
                logObjects.isCompacted(log) || log.sequence() > logObjects.confirmedOf(log),
                "a confirmed log object stays until it is compacted",
                log,
                logObjects.confirmedOf(log));
        return true;
    }

    private boolean isOldOrphan(LogObjectName log) {
        if (!monitor.isSurveyed()
                || !draft.holds().others().isEmpty()
                || log.sequence() <= logObjects.confirmedOf(log)) {
            return false;
        }
        long runMicros = draft.holds().runMicros();
        long seenMicros = orphans.getOrDefault(log.toString(), runMicros);
        if (orphansSeen.size() < ORPHANS_MAX) {
            orphansSeen.put(log.toString(), seenMicros);
        }
        return runMicros - seenMicros > Holds.HELD_MICROS;
    }
}
