package dev.stator.storage.archive.fold;

import dev.stator.storage.archive.layer.Epoch;
import dev.stator.storage.archive.layer.Layer;
import dev.stator.storage.archive.log.LogObjectName;
import dev.stator.storage.archive.manifest.Manifest;
import dev.stator.storage.archive.manifest.Manifests;
import dev.stator.storage.archive.objects.DamagedObjectException;
import dev.stator.storage.archive.objects.ObjectStore;
import dev.stator.storage.archive.objects.WrongKeyException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 *   <li>epochs whose last manifest is older than the longest window and has no pin;
 *   <li>log objects that are folded;
 *   <li>log objects for which no node has vouched in days, unless another epoch may need them.
 * </ul>
 */
final class Sweep {
    /** An archivist falls back on the one before if the latest manifest is damaged. */
    static final int MANIFESTS_KEPT = 2;

    private static final long PERIOD_MICROS = TimeUnit.DAYS.toMicros(1);
    private static final long EPOCH_KEPT_MICROS = TimeUnit.DAYS.toMicros(36);
    private static final long STRAY_KEPT_MICROS = TimeUnit.DAYS.toMicros(3);
    private static final int STRAYS_MAX = 10_000;
    private static final Pattern EPOCH = Pattern.compile("([0-9a-f]{16})/.*");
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
    private final Draft draft;
    private final LogObjects logs;
    private final Trash trash;
    private final Predicate<Layer.Id> isBeingWritten;

    /** The present stage is the first. */
    private final Deque<Stage> stages = new ArrayDeque<>(List.of(Stage.values()));

    private String after = "";
    private long beganMicros;
    private boolean hasOtherEpoch;

    /**
     * When each log object without a voucher was first seen: by the last sweep, and by this one.
     */
    private Map<String, Long> strays = Map.of();

    private Map<String, Long> straysSeen = new HashMap<>();

    /** The last manifest of each other epoch at the last sweep, so a clock that jumps ends none. */
    private final Map<Long, Long> lastManifests = new HashMap<>();

    Sweep(
            Epoch epoch,
            Draft draft,
            LogObjects logs,
            Trash trash,
            Predicate<Layer.Id> isBeingWritten) {
        this.epoch = epoch;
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
        hasOtherEpoch = false;
        strays = straysSeen;
        straysSeen = new HashMap<>();
        return true;
    }

    private boolean sweepManifests() throws IOException {
        Manifests manifests = new Manifests(epoch);
        for (long number : manifests.numbersAbove(0)) {
            if (number <= draft.number() - MANIFESTS_KEPT) {
                trash.add(manifests.nameOf(number));
            }
        }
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

    /** Looks at the next folder of the cluster, and returns whether there is none. */
    private boolean sweepEpoch() throws IOException {
        String cluster = epoch.cluster() + "/";
        List<ObjectStore.Listed> next = epoch.store().list(cluster, after, 1);
        if (next.isEmpty()) {
            return true;
        }
        String rest = next.getFirst().name().substring(cluster.length());
        Matcher folder = EPOCH.matcher(rest);
        if (folder.matches() && !folder.group(1).equals(Epoch.digits(epoch.number()))) {
            Epoch other =
                    new Epoch(
                            epoch.store(),
                            epoch.seal(),
                            epoch.cluster(),
                            HexFormat.fromHexDigitsToLong(folder.group(1)));
            if (hasExpired(other)) {
                trash.addAll(other.prefix(), 0);
            } else {
                hasOtherEpoch = true;
            }
        }
        int slash = rest.indexOf('/');
        // The tilde sorts behind every character of a name.
        after = cluster + (slash < 0 ? rest : rest.substring(0, slash) + "/~");
        return false;
    }

    /** An epoch whose manifest cannot be read is left to the operator. */
    private boolean hasExpired(Epoch other) throws IOException {
        try {
            Manifest last = new Manifests(other).latestAbove(0).orElse(null);
            if (last == null) {
                return false;
            }
            Long before = lastManifests.put(other.number(), last.head().number());
            return Objects.equals(before, last.head().number())
                    && draft.nowMicros() - last.head().publishedMicros() > EPOCH_KEPT_MICROS
                    && last.tables().stream().allMatch(table -> table.pins().isEmpty());
        } catch (DamagedObjectException | WrongKeyException _) {
            return false;
        }
    }

    private boolean isUnneededLog(String name) {
        LogObjectName log = LogObjectName.parse(name).orElse(null);
        if (log == null || logs.isFolded(log)) {
            return log != null;
        }
        if (hasOtherEpoch || log.sequence() <= logs.vouchedOf(log)) {
            return false;
        }
        long seenMicros = strays.getOrDefault(name, draft.nowMicros());
        if (straysSeen.size() < STRAYS_MAX) {
            straysSeen.put(name, seenMicros);
        }
        return draft.nowMicros() - seenMicros >= STRAY_KEPT_MICROS;
    }
}
