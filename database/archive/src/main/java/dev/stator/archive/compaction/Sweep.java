package dev.stator.archive.compaction;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.manifest.Sharing;
import dev.stator.archive.manifest.Sharing.Seen;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.objects.WrongKeyException;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.Layer;
import dev.stator.replication.Invariants;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists the cluster's objects when a tenure begins and then once a day, a page in each step, and
 * gives the trash what crashes and other epochs have left:
 *
 * <ul>
 *   <li>old manifests, and layers that no manifest will name;
 *   <li>epochs that have been silent for longer than any window, and name no pin;
 *   <li>log objects that are folded, unless one may have been bad then, or another epoch may still
 *       fold them;
 *   <li>log objects for which no node has vouched in a week, unless another epoch may need them.
 * </ul>
 */
final class Sweep {

    private static final long PERIOD_MICROS = TimeUnit.DAYS.toMicros(1);
    static final long KEPT_MICROS = TimeUnit.DAYS.toMicros(36);

    private static final int STRAYS_MAX = 10_000;

    private static final Pattern PART =
            Pattern.compile("([0-7][0-9a-f]{15})-([0-9a-f]{16})/[0-9a-f]{8}(\\.copy)?");

    private enum Stage {
        IDLE,
        MANIFESTS,
        LAYERS,
        EPOCHS,
        LOGS
    }

    private final Epoch epoch;
    private final EpochWatch watch;
    private final Draft draft;
    private final LogObjects logs;
    private final Trash trash;
    private final Predicate<Layer.Id> isBeingWritten;

    /** The present stage is the first. */
    private final Deque<Stage> stages = new ArrayDeque<>(List.of(Stage.values()));

    private String after = "";
    private long beganMicros;

    /** The other epochs that this sweep has not judged yet. */
    private final Deque<Long> epochs = new ArrayDeque<>();

    /**
     * When each log object without a voucher was first seen: by the last sweep, and by this one.
     */
    private Map<String, Long> strays = Map.of();

    private Map<String, Long> straysSeen = new HashMap<>();

    Sweep(
            EpochWatch watch,
            Draft draft,
            LogObjects logs,
            Trash trash,
            Predicate<Layer.Id> isBeingWritten) {
        this.epoch = watch.own();
        this.watch = watch;
        this.draft = draft;
        this.logs = logs;
        this.trash = trash;
        this.isBeingWritten = isBeingWritten;
    }

    /** Returns whether there was something to do. */
    boolean step() throws IOException {
        if (!trash.hasRoom()) {
            return false;
        }
        Invariants.check(!draft.isChanged(), "a sweep judges by a draft that has all its layers");
        boolean isStageDone =
                switch (stages.element()) {
                    case MANIFESTS -> sweepManifests();
                    case LAYERS -> sweepPage(epoch.layersPrefix(), this::isOrphanPart);
                    case EPOCHS -> sweepEpoch();
                    case LOGS ->
                            sweepPage(LogObjectName.prefix(epoch.cluster()), this::isUnneededLog);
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
        strays = straysSeen;
        straysSeen = new HashMap<>();
        return true;
    }

    private boolean sweepManifests() throws IOException {
        new Manifests(epoch)
                .namesUpTo(draft.number() - Manifests.KEPT).stream()
                        .filter(name -> !trash.isKeptPiece(name))
                        .forEach(trash::add);
        return true;
    }

    private boolean sweepPage(String prefix, Predicate<String> isGarbage) throws IOException {
        List<ObjectStore.Listed> page = epoch.store().list(prefix, after, ObjectStore.LIST_MAX);
        for (ObjectStore.Listed object : page) {
            after = object.name();
            if (isGarbage.test(after)) {
                trash.add(after);
            }
        }
        return page.size() < ObjectStore.LIST_MAX;
    }

    /** A successor begins its layers at manifests that this archivist has not published. */
    private boolean isOrphanPart(String name) {
        Matcher parts = PART.matcher(name.substring(epoch.layersPrefix().length()));
        if (!parts.matches()) {
            return false;
        }
        Layer.Id id =
                new Layer.Id(
                        HexFormat.fromHexDigitsToLong(parts.group(1)),
                        HexFormat.fromHexDigitsToLong(parts.group(2)));
        return id.manifest() <= draft.number()
                && draft.layer(id) == null
                && !isBeingWritten.test(id);
    }

    /** Judges the next of the other epochs, and returns whether there is none. */
    private boolean sweepEpoch() throws IOException {
        if (epochs.isEmpty()) {
            return true;
        }
        Sharing own = draft.holds().toSharing();
        Seen other = own.seen(epochs.element()).orElse(null);
        if (other != null
                && own.named().noneMatch(need -> need.epoch() == other.epoch() && need.isPin())
                && hasExpired(other)) {
            Invariants.check(other.epoch() != epoch.number(), "the present epoch stays");
            trash.addAll(watch.epoch(other.epoch()).prefix(), 0);
        }
        epochs.remove();
        return false;
    }

    /**
     * An epoch whose manifest cannot be read is left to the operator. One that names a pin of
     * another epoch stays too, since that keeps the pin.
     */
    private boolean hasExpired(Seen other) throws IOException {
        if (watch.silentMicros(other) <= KEPT_MICROS) {
            return false;
        }
        try {
            Manifest last = new Manifests(watch.epoch(other.epoch())).latestAbove(0).orElse(null);
            if (last == null
                    || last.head().number() != other.number()
                    || last.sharing().named().anyMatch(Sharing.Need::isPin)
                    || last.tables().stream().anyMatch(table -> !table.pins().isEmpty())) {
                return false;
            }
            for (TableHistory table : last.tables()) {
                Invariants.check(
                        table.retention().periodMicros() < watch.silentMicros(other),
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
                || draft.keepsLogs()
                || (logs.isFolded(log) ? logs.isShared(log) : !isOldStray(log))) {
            return false;
        }
        Invariants.check(
                logs.isFolded(log) || log.sequence() > logs.vouchedOf(log),
                "a vouched log object stays until it is folded",
                log,
                logs.vouchedOf(log));
        return true;
    }

    private boolean isOldStray(LogObjectName log) {
        if (!watch.isSurveyed()
                || !draft.holds().others().isEmpty()
                || log.sequence() <= logs.vouchedOf(log)) {
            return false;
        }
        long runMicros = draft.holds().runMicros();
        long seenMicros = strays.getOrDefault(log.toString(), runMicros);
        if (straysSeen.size() < STRAYS_MAX) {
            straysSeen.put(log.toString(), seenMicros);
        }
        return runMicros - seenMicros > Holds.HELD_MICROS;
    }
}
