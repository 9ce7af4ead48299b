package dev.stator.archive.old;

import dev.stator.archive.compaction.UnreadableObjects;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.manifest.TableLosses;
import dev.stator.archive.objects.MissingLocationException;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.controlplane.autoadmin.context.EpochCheck;
import dev.stator.controlplane.autoadmin.context.EpochCheck.Contents;
import dev.stator.controlplane.autoadmin.context.EpochCheck.Order;
import dev.stator.model.table.OldEpoch;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.RestorableSpans.Loss;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks an epoch that the cluster no longer writes, but that its backups or recovery windows need.
 * No archiver reads such an epoch, so damage would otherwise go unnoticed. The check runs in rounds
 * of three stages:
 *
 * <ol>
 *   <li>It lists the manifests in each location. The round ends here if they are unchanged and
 *       everything was intact.
 *   <li>If nothing is known yet, it reads only the manifest, for a first result.
 *   <li>It reads the run files that were not found intact since the last request, or in the last
 *       day.
 * </ol>
 *
 * <p>One thread calls {@link #step}. Any thread may give orders and read the result.
 */
final class EpochChecker implements AutoCloseable {
    static final long ROUND_MICROS = TimeUnit.MINUTES.toMicros(1);

    /** The pause while something is lost, or a store fails. */
    static final long RETRY_MICROS = TimeUnit.SECONDS.toMicros(3);

    static final long PERIOD_MICROS = TimeUnit.DAYS.toMicros(1);

    /** How many rounds in a row must fail, or searches find nothing, before that is reported. */
    private static final int ATTEMPTS = 3;

    /** While something is lost, a pause is this many times as long as the round before it. */
    private static final int PAUSE_FACTOR = 10;

    /**
     * What a checker needs.
     *
     * @param cluster the name of this node's cluster
     * @param clock the wall clock in microseconds
     */
    record Setup(Location.Opener locations, String cluster, long memoryBytes, LongSupplier clock) {
        OldArchive open(Location location, OldEpoch old) {
            return new OldArchive(
                    old.cluster().equals(cluster) ? EpochFolder.of(location, old) : location,
                    old,
                    memoryBytes);
        }
    }

    private record CheckRequest(Order order, long request) {}

    private record LocatedEpoch(OldEpoch where, long manifest) {}

    private final Setup setup;
    private final Set<String> intact = new HashSet<>();
    private Predicate<String> wasIntact = intact::contains;
    private Consumer<String> onIntact = intact::add;
    private volatile CheckRequest requested;
    private volatile EpochCheck result = EpochCheck.NONE;
    private volatile Set<String> unreadable = Set.of();
    private CheckRequest begun;
    private Optional<LocatedEpoch> located = Optional.empty();
    private long requestRead;
    private long manifestRead;

    /** The location of the last rounds, which knows for how long a run file has been unreadable. */
    private @Nullable Location monitored;

    private @Nullable OldArchive archive;
    private boolean readsFiles;
    private boolean isIntact;
    private int failures;
    private long intactSinceMicros;
    private long beganMicros;
    private long endedMicros;
    private long pauseMicros;

    EpochChecker(Setup setup, Order order, long request) {
        this.setup = setup;
        requested = new CheckRequest(order, request);
        begun = requested;
    }

    /** See {@link OldArchive#resumeCheck}. */
    void resumeCheck(Predicate<String> earlier, Consumer<String> found) {
        wasIntact = wasIntact.or(earlier);
        onIntact = onIntact.andThen(found);
    }

    /** Replaces the order, and returns whether it has changed. */
    boolean order(Order order, long request) {
        CheckRequest before = requested;
        requested = new CheckRequest(order, request);
        return !requested.equals(before);
    }

    EpochCheck result() {
        return result;
    }

    /**
     * Returns whether the last complete check has counted an object as damaged because its reads
     * failed.
     */
    boolean isUnreadable(OldEpoch old, String name) {
        return unreadable.contains(name)
                && result.found().filter(found -> found.where().equals(old)).isPresent();
    }

    boolean isReading() {
        return archive != null;
    }

    boolean isDue() {
        return archive != null
                || !requested.equals(begun)
                || Math.abs(setup.clock().getAsLong() - endedMicros) >= pauseMicros;
    }

    void step() throws IOException {
        try {
            if (archive == null) {
                begin();
            } else if (archive.isCurrent()) {
                finish(archive.view().orElseThrow());
            } else {
                int intactBefore = intact.size();
                archive.step(setup.clock().getAsLong());
                if (intact.size() > intactBefore) {
                    failures = 0;
                    result = new EpochCheck(result.contents(), "", result.servedRequest());
                }
            }
        } catch (IOException | RuntimeException e) {
            isIntact = false;
            if (++failures >= ATTEMPTS) {
                result =
                        new EpochCheck(
                                result.contents(),
                                "the folder %s cannot be read: %s"
                                        .formatted(
                                                folder(),
                                                Objects.requireNonNullElse(
                                                        e.getMessage(), e.toString())),
                                result.servedRequest());
            }
            pause(failures < ATTEMPTS ? 0 : RETRY_MICROS);
        }
    }

    private String cluster() {
        String named = begun.order().id().cluster();
        return named.isEmpty() ? setup.cluster() : named;
    }

    private String folder() {
        return cluster() + "/" + Epoch.digits(begun.order().id().epoch());
    }

    private void begin() throws IOException {
        CheckRequest before = begun;
        begun = requested;
        beganMicros = setup.clock().getAsLong();
        Optional<LocatedEpoch> last = located;
        Optional<LocatedEpoch> next = search();
        for (int i = 1; i < ATTEMPTS && next.isEmpty(); i++) {
            next = search();
        }
        if (!next.map(LocatedEpoch::where).equals(last.map(LocatedEpoch::where))
                || requestRead != begun.request()
                || Math.abs(beganMicros - intactSinceMicros) >= PERIOD_MICROS) {
            intact.clear();
            intactSinceMicros = beganMicros;
            requestRead = begun.request();
            isIntact = false;
        }
        located = next;
        if (next.isEmpty()) {
            end(
                    new EpochCheck.Missing(
                            "the folder %s is not in %s"
                                    .formatted(
                                            folder(),
                                            String.join(" or ", begun.order().locations()))),
                    false);
        } else if (isIntact && next.equals(last) && begun.equals(before)) {
            pause(ROUND_MICROS);
        } else {
            open(next.get().where());
        }
    }

    /**
     * Finds the location with the epoch's latest manifest. It may fail if a location does not
     * answer, since that one may have the epoch or a later state of it.
     */
    private Optional<LocatedEpoch> search() throws IOException {
        Order order = begun.order();
        Optional<LocatedEpoch> best = Optional.empty();
        IOException failure = null;
        for (String location : order.locations()) {
            OldEpoch where = new OldEpoch(location, cluster(), order.id().epoch());
            try {
                long latest = latestManifest(where);
                if (latest > best.map(LocatedEpoch::manifest).orElse(0L)) {
                    best = Optional.of(new LocatedEpoch(where, latest));
                }
                if (order.manifest() > 0 && latest >= order.manifest()) {
                    return best;
                }
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null && (best.isEmpty() || order.manifest() > 0)) {
            throw failure;
        }
        return best;
    }

    /**
     * Returns the number of the latest manifest; zero if the location has none, or does not exist.
     */
    private long latestManifest(OldEpoch where) throws IOException {
        Location location;
        try {
            location = setup.locations().open(where.location());
        } catch (IOException _) {
            return 0;
        }
        try {
            List<Long> numbers =
                    new Manifests(location.epoch(where.cluster(), where.epoch())).numbersAbove(0);
            return numbers.isEmpty() ? 0 : numbers.getLast();
        } catch (MissingLocationException _) {
            return 0;
        }
    }

    private void open(OldEpoch where) throws IOException {
        if (monitored == null || !monitored.name().equals(where.location())) {
            Location plain = setup.locations().open(where.location());
            monitored =
                    new Location(
                            where.location(),
                            new UnreadableObjects(
                                    plain.epoch(where.cluster(), where.epoch()), setup.clock()),
                            plain.seal());
        }
        Location.LatestState latest =
                EpochFolder.of(monitored, where).epochsOf(where.cluster()).getFirst();
        if (latest.manifest().isEmpty()) {
            end(
                    new EpochCheck.Missing(
                            String.valueOf(Location.withoutManifest(latest).getMessage())),
                    false);
            return;
        }
        readsFiles = result.contents().isPresent();
        manifestRead = latest.manifest().get().head().number();
        archive = setup.open(monitored, where);
        archive.resumeCheck(wasIntact, onIntact);
        archive.readAgain(readsFiles);
    }

    private void finish(OldArchive.View view) throws IOException {
        Map<TableId, Window> windows = new TreeMap<>();
        List<Loss> losses = new ArrayList<>();
        Map<Pin, String> known = new HashMap<>();
        String here = "the folder %s in %s".formatted(folder(), view.old().location());
        for (TableHistory table : view.manifest().tables()) {
            Optional<Window> window = table.window(0);
            window.ifPresent(found -> windows.put(table.id(), found));
            TableLosses lost = new TableLosses(view.manifest(), table);
            losses.addAll(lost.ofWindow(0));
            if (manifestRead < begun.order().manifest() && window.isPresent()) {
                losses.add(
                        new Loss(
                                table.id(),
                                window.get().latestMicros() + 1,
                                Long.MAX_VALUE,
                                here + " lacks its latest manifests"));
            }
            lost.ofPins().forEach((micros, cause) -> known.put(new Pin(table.id(), micros), cause));
            table.intactPins().forEach(micros -> known.put(new Pin(table.id(), micros), ""));
        }
        Map<Pin, String> pins = new LinkedHashMap<>();
        Set<Pin> absentPins = new LinkedHashSet<>();
        for (Pin pin : begun.order().pins()) {
            Window window = windows.get(pin.table());
            String cause = window != null && window.contains(pin.micros()) ? "" : known.get(pin);
            if (cause == null) {
                absentPins.add(pin);
            }
            pins.put(pin, cause == null ? here + " lacks that point in time" : cause);
        }
        var manifest =
                new ArchiveStatus.Manifest(
                        manifestRead, view.writtenMillis(), 0, 0, view.manifest().compacted());
        Contents found =
                new EpochCheck.Found(
                        view.old(),
                        readsFiles,
                        manifest,
                        windows,
                        losses,
                        pins,
                        absentPins,
                        view.manifest().sharing().ends());
        if (readsFiles) {
            end(found, losses.isEmpty() && pins.values().stream().allMatch(String::isEmpty));
        } else {
            result = new EpochCheck(Optional.of(found), "", 0);
            pause(0);
        }
    }

    private void end(Contents contents, boolean isAllIntact) throws IOException {
        if (monitored != null && monitored.store() instanceof UnreadableObjects objects) {
            unreadable = objects.names();
        }
        result = new EpochCheck(Optional.of(contents), "", begun.request());
        isIntact = isAllIntact;
        failures = 0;
        pause(
                isAllIntact
                        ? ROUND_MICROS
                        : Math.clamp(
                                PAUSE_FACTOR * (setup.clock().getAsLong() - beganMicros),
                                RETRY_MICROS,
                                ROUND_MICROS));
    }

    private void pause(long micros) throws IOException {
        endedMicros = setup.clock().getAsLong();
        pauseMicros = micros;
        close();
    }

    @Override
    public void close() throws IOException {
        try (OldArchive _ = archive) {
            archive = null;
        }
    }
}
