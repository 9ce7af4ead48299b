package dev.stator.archive.old;

import dev.stator.archive.compaction.FinalCompaction;
import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.manifest.Finding;
import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.manifest.Sharing;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.manifest.TableLosses;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.archive.sortedrun.Damage;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.RunFileCheck;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.model.table.OldEpoch;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.archive.RestorableSpans;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One epoch of an old archive, brought to the latest state that its objects allow. The archive
 * itself is never changed: new objects go into an {@link OverlayStore}. There are three stages,
 * each in bounded steps:
 *
 * <ol>
 *   <li><i>Load</i> reads the latest intact manifest.
 *   <li><i>Check</i> reads the run files that may be bad, or all of them on request.
 *   <li><i>Compact</i> records the damage, compacts the remaining log objects, and publishes a
 *       {@link View}.
 * </ol>
 *
 * <p>The old cluster may still run, and delete what it has merged or compacted. So a bad object
 * causes a new load, and counts as damage only if the latest manifest still needs it.
 *
 * <p>One thread calls {@link #step} and {@link #readAgain}; any thread calls the rest.
 */
public final class OldArchive implements AutoCloseable {
    /** After a running archiver has overtaken this many compactions, only its manifest is used. */
    private static final int COMPACTIONS_MAX = 3;

    private static final int MIB_SHIFT = 20;

    /**
     * A readable state of the epoch. An earlier view stays readable while the next is built.
     *
     * @param epoch has the manifest, and is read as any other
     * @param writtenMillis when the old cluster published its last intact manifest
     * @param damage what is wrong, in sentences
     */
    public record View(
            OldEpoch old,
            Epoch epoch,
            Manifest manifest,
            long writtenMillis,
            List<String> damage,
            List<String> notes) {}

    private final Location location;
    private final OldEpoch old;
    private final Epoch stored;
    private final OverlayStore overlay;
    private final Epoch epoch;
    private final long memoryBytes;

    /** The objects that readers have found missing or altered, and that are not checked since. */
    private final Set<String> suspects = new ConcurrentSkipListSet<>();

    /** How often readers have found each object missing or altered. */
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();

    /** What the checks have found, by the name of the run file. */
    private final Map<String, Optional<Damage>> checked = new HashMap<>();

    private final Deque<UncheckedFile> unchecked = new ArrayDeque<>();
    private Predicate<String> wasIntact = _ -> false;
    private Consumer<String> onIntact = _ -> {};
    private boolean checks;
    private boolean hasFoundDamage;
    private long checkedBytes;
    private long uncheckedBytes;
    private int compactions;
    private long number;

    private Manifest published = Manifest.NONE;
    private List<String> manifestDamage = List.of();
    private List<Location.LatestState> others = List.of();
    private @Nullable FinalCompaction compaction;

    private volatile boolean mustLoad = true;
    private volatile boolean isCurrent;
    private volatile String progress = "reading the manifest";
    private volatile @Nullable View view;

    private record UncheckedFile(SortedRun sortedRun, int index) {}

    /**
     * Reads nothing before the first step.
     *
     * @param memoryBytes the approximate bound of its heap
     */
    public OldArchive(Location location, OldEpoch old, long memoryBytes) {
        this.location = location;
        this.old = old;
        this.memoryBytes = memoryBytes;
        stored = location.epoch(old.cluster(), old.epoch());
        overlay =
                new OverlayStore(location.store(), new Manifests(stored).prefix(), memoryBytes / 4);
        epoch = new Epoch(overlay, location.seal(), old.cluster(), old.epoch());
    }

    /**
     * Lets the check continue from that of an earlier process.
     *
     * @param earlier whether the run file of this name was found intact, and is not read again
     * @param found takes the name of each run file that is found intact
     */
    public void resumeCheck(Predicate<String> earlier, Consumer<String> found) {
        wasIntact = earlier;
        onIntact = found;
    }

    /** Forgets what was read, since the archive may have changed. */
    public void readAgain(boolean checksFiles) {
        checks = checksFiles;
        checked.clear();
        suspects.clear();
        failures.clear();
        checkedBytes = 0;
        compactions = 0;
        mustLoad = true;
    }

    /**
     * Takes a reader's failure, and returns whether it is about a missing or altered object that is
     * worth another check. The next view then knows of its damage.
     */
    public boolean reportFailure(IOException failure) {
        String name =
                switch (failure) {
                    case MissingObjectException missing -> missing.name();
                    case DamagedObjectException damaged -> damaged.name();
                    default -> null;
                };
        if (name == null) {
            return false;
        }
        String file = name.replace(Epoch.COPY, "");
        if (isCurrent() && failures.merge(file, 1, Integer::sum) > Epoch.READS) {
            return false;
        }
        if (isCurrent()) {
            suspects.add(file);
            mustLoad = true;
        }
        return true;
    }

    /**
     * Checks the files again that readers have found bad, since an operator may have restored them.
     */
    void recheck() {
        if (isCurrent() && suspects.addAll(failures.keySet())) {
            mustLoad = true;
        }
    }

    /** Returns the latest view, even while the next is being built. */
    public Optional<View> view() {
        return Optional.ofNullable(view);
    }

    /** Returns whether the view has all that is known. */
    public boolean isCurrent() {
        return isCurrent && !mustLoad;
    }

    /** Returns what the steps do at present, in words. */
    public String progress() {
        return progress;
    }

    long reads() {
        return overlay.reads();
    }

    /**
     * Does the next piece of work, unless the view is current.
     *
     * @param nowMicros the wall clock
     * @throws IOException if the store does not answer or a key is missing; it can be retried
     */
    public void step(long nowMicros) throws IOException {
        if (mustLoad) {
            load();
        } else if (compaction != null && compaction.isVoid()) {
            compactions += isOvertaken() ? 1 : 0;
            mustLoad = true;
        } else if (!unchecked.isEmpty()) {
            checkNextFile();
        } else if (compaction == null && !isCurrent) {
            compaction = beginCompaction(nowMicros);
        } else if (compaction != null && !compaction.step()) {
            FinalCompaction done = compaction;
            compaction = null;
            finish(done);
        }
    }

    private void load() throws IOException {
        isCurrent = false;
        compaction = null;
        List<Location.LatestState> epochs = location.epochsOf(old.cluster());
        Location.LatestState own =
                epochs.stream()
                        .filter(each -> each.epoch().number() == old.epoch())
                        .findFirst()
                        .orElseThrow(() ->
                                new IOException(
                                        location.name() + " has no folder " + stored.prefix()));
        published = own.manifest().orElseThrow(() -> Location.withoutManifest(own));
        manifestDamage = own.damage();
        others = epochs.stream().filter(each -> !each.equals(own)).toList();
        unchecked.clear();
        uncheckedBytes = 0;
        for (SortedRun sortedRun : published.sortedRuns()) {
            for (int i = 0; i < sortedRun.files().size(); i++) {
                SortedRun.RunFile file = sortedRun.files().get(i);
                String name = stored.nameOf(sortedRun.id(), file.number());
                if (suspects.contains(name)
                        || (!checked.containsKey(name) && (checks || file.damage().isPresent()))) {
                    unchecked.add(new UncheckedFile(sortedRun, i));
                    uncheckedBytes += file.sizeBytes();
                }
            }
        }
        mustLoad = false;
    }

    private void checkNextFile() throws IOException {
        UncheckedFile next = unchecked.getFirst();
        progress =
                "checking the objects: %d of %d MiB"
                        .formatted(
                                checkedBytes >> MIB_SHIFT,
                                (checkedBytes + uncheckedBytes) >> MIB_SHIFT);
        SortedRun.RunFile file = next.sortedRun().files().get(next.index());
        String name = stored.nameOf(next.sortedRun().id(), file.number());
        Optional<Damage> damage = Optional.empty();
        if (checks && file.damage().isPresent()) {
            RunFileCheck.checkKey(stored, next.sortedRun(), next.index());
        }
        if (suspects.contains(name) || file.damage().isPresent() || !wasIntact.test(name)) {
            damage = RunFileCheck.damageOf(stored, next.sortedRun(), next.index());
            if (damage.isEmpty()) {
                onIntact.accept(name);
            }
        }
        hasFoundDamage |= damage.isPresent() && file.damage().isEmpty();
        unchecked.removeFirst();
        if (hasFoundDamage && unchecked.isEmpty()) {
            hasFoundDamage = false;
            mustLoad = true;
        }
        suspects.remove(name);
        checked.put(name, damage);
        checkedBytes += file.sizeBytes();
        uncheckedBytes -= file.sizeBytes();
    }

    private FinalCompaction beginCompaction(long nowMicros) {
        progress = "applying the last log objects";
        // Each compaction has a number of its own, so that no name of a sorted run is used twice.
        number = Math.max(number, published.head().number()) + 1;
        Manifest.Head head = new Manifest.Head(Manifest.VERSION, number, 0, nowMicros, 0, 0);
        FinalCompaction begun =
                new FinalCompaction(epoch, published, head, memoryBytes, this::belongs);
        for (SortedRun sortedRun : published.sortedRuns()) {
            for (int i = 0; i < sortedRun.files().size(); i++) {
                SortedRun.RunFile file = sortedRun.files().get(i);
                begun.checked(
                        sortedRun.id(),
                        i,
                        checked.getOrDefault(
                                stored.nameOf(sortedRun.id(), file.number()), file.damage()));
            }
        }
        return begun;
    }

    /**
     * Returns whether a log object belongs to this epoch, which its name does not show. If the
     * cluster has had several epochs, an incarnation counts only if this epoch alone has compacted
     * some of its objects. Another history has used the same LSNs for other entries.
     */
    private boolean belongs(LogObjectName name) {
        return compactions < COMPACTIONS_MAX
                && (others.isEmpty()
                        || (knows(published, name)
                                && others.stream()
                                        .flatMap(other -> other.manifest().stream())
                                        .noneMatch(other -> knows(other, name))));
    }

    private static boolean knows(Manifest manifest, LogObjectName name) {
        return manifest.compacted().stream()
                .filter(node -> node.node().equals(name.node()))
                .flatMap(node -> node.incarnations().stream())
                .anyMatch(incarnation -> incarnation.incarnation() == name.incarnation());
    }

    /** Returns whether a running archiver has published since the last load. */
    private boolean isOvertaken() throws IOException {
        return new Manifests(stored).numbersAbove(published.head().number()).size()
                > manifestDamage.size();
    }

    private void finish(FinalCompaction done) throws IOException {
        Manifest manifest = done.finish();
        List<Finding> findings =
                manifest.findings().stream()
                        .filter(finding ->
                                finding.isOpen()
                                        || (isNew(finding) && finding.kind() != Kind.LATE_WRITE))
                        .toList();
        boolean mayBeOvertaken =
                compactions < COMPACTIONS_MAX
                        && done.uncompacted() > 0
                        && findings.stream().anyMatch(this::isNew);
        if (mayBeOvertaken && isOvertaken()) {
            compactions++;
            mustLoad = true;
            return;
        }
        List<String> damage = new ArrayList<>(manifestDamage);
        if (checks) {
            checkManifest(published.head().number()).ifPresent(damage::add);
        }
        List<String> notes = notes(done, damage);
        clockGaps(manifest).ifPresent(notes::add);
        var _ = new Manifests(epoch).publish(manifest);
        findings.forEach(finding -> damage.add(finding.detail()));
        for (TableHistory table : manifest.tables()) {
            new TableLosses(manifest, table)
                    .ofPeriod(published.head()).stream()
                            .map(RestorableSpans.Loss::cause)
                            .filter(cause -> damage.stream().noneMatch(cause::startsWith))
                            .forEach(damage::add);
        }
        for (Location.LatestState other : others) {
            if (other.manifest().isEmpty()) {
                (hasEndedBefore(other.epoch()) ? notes : damage)
                        .add(String.valueOf(Location.withoutManifest(other).getMessage()));
            }
        }
        if (done.isCutShort()) {
            damage.add(
                    "the log objects that were never compacted are too many, and the last are left out");
        }
        long writtenMillis = Location.timeOf(published).toEpochMilli();
        view = new View(old, epoch, manifest, writtenMillis, damage, notes);
        deleteAllBut(manifest);
        compactions = 0;
        isCurrent = true;
    }

    /**
     * Returns whether another epoch is known not to be the cluster's latest. What the cluster still
     * needs of such an epoch is judged backup by backup and table by table, as losses can be
     * accepted.
     */
    private boolean hasEndedBefore(Epoch other) throws IOException {
        Sharing.OtherEpoch seen = published.sharing().seen(other.number()).orElse(null);
        return seen != null
                && seen.order() == Sharing.Order.EARLIER
                && new Manifests(other).numbersAbove(seen.number()).isEmpty();
    }

    private static Optional<String> clockGaps(Manifest manifest) {
        return manifest.tables().stream()
                .filter(table -> table.retention().endedMicros() == 0)
                .flatMap(table -> table.clocks().gaps().stream())
                .map(gap -> Math.min(gap.toMicros(), manifest.head().publishedMicros()))
                .max(Long::compare)
                .map(micros ->
                        "some restore points before %s are refused: %s"
                                .formatted(
                                        Instant.EPOCH.plus(micros, ChronoUnit.MICROS),
                                        RestorableSpans.WRONG_CLOCK));
    }

    private boolean isNew(Finding finding) {
        return published.findings().stream()
                .noneMatch(known -> known.closed().equals(finding.closed()));
    }

    private List<String> notes(FinalCompaction done, List<String> damage) throws IOException {
        List<String> notes = new ArrayList<>();
        if (checks) {
            // The latest manifest may share the damaged section.
            checkManifest(published.head().number() - 1)
                    .filter(bad -> !damage.contains(bad))
                    .ifPresent(bad -> notes.add(bad + "; a later manifest has replaced it"));
        }
        if (done.uncompacted() > 0) {
            notes.add(
                    "log objects that were not compacted yet, and are included: "
                            + done.uncompacted());
        }
        if (done.leftOut() > 0 && compactions < COMPACTIONS_MAX) {
            notes.add(
                    "log objects that may be of another epoch, and are left out: "
                            + done.leftOut());
        }
        for (Location.LatestState other : others) {
            other.manifest()
                    .ifPresent(manifest ->
                            notes.add(
                                    "the cluster has another history, last written %s: --epoch %s"
                                            .formatted(
                                                    Location.timeOf(manifest),
                                                    Epoch.digits(other.epoch().number()))));
        }
        return notes;
    }

    /** Returns what is wrong with an object of a manifest. */
    private Optional<String> checkManifest(long checkedNumber) throws IOException {
        try {
            new Manifests(stored).check(checkedNumber);
        } catch (DamagedObjectException e) {
            return Optional.ofNullable(e.getMessage());
        } catch (MissingObjectException _) {
            // The archiver has deleted it, or has not written it.
        }
        return Optional.empty();
    }

    /**
     * Deletes the overlay's objects that a manifest does not need. Readers of the previous view
     * continue with that manifest.
     */
    private void deleteAllBut(Manifest manifest) throws IOException {
        Set<String> needed = new HashSet<>();
        String own = new Manifests(epoch).nameOf(manifest.head().number());
        for (SortedRun sortedRun : manifest.sortedRuns()) {
            sortedRun
                    .files()
                    .forEach(file -> needed.add(epoch.nameOf(sortedRun.id(), file.number())));
        }
        for (String name : overlay.createdNames()) {
            if (!needed.contains(name) && !name.startsWith(own)) {
                overlay.delete(name);
            }
        }
    }

    @Override
    public void close() throws IOException {
        overlay.close();
    }
}
