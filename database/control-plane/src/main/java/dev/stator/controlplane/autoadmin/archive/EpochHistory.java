package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.archive.RecoveryWindows.TimeRange;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.EpochCheck;
import dev.stator.controlplane.autoadmin.context.EpochCheck.Found;
import dev.stator.controlplane.autoadmin.context.EpochCheck.Missing;
import dev.stator.controlplane.autoadmin.records.EarlierEpoch;
import dev.stator.controlplane.autoadmin.records.EpochRecord;
import dev.stator.model.table.OldEpoch;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.AssignedTables;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.archive.RestorableSpans.Loss;
import dev.stator.protocol.jobs.RestorePoint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Computes which restore points the epochs other than the current one provide, and which they have
 * lost. A running cluster and {@code stator verify} both use it.
 *
 * <p>A table's recovery window is the union of its windows in all epochs. An earlier epoch
 * contributes only up to the time at which it is known to be this cluster's history. A damaged
 * range is a loss only if no other epoch has it.
 *
 * @param locations the current location first, and then the others in which any epoch is searched
 * @param checks the results for {@link #orders}
 */
public record EpochHistory(
        EpochRecord record, List<String> locations, Map<EpochCheck.Id, EpochCheck> checks) {
    /**
     * A location that the cluster has used for longer than this does not count as a
     * misconfiguration.
     */
    private static final long MISCONFIGURED_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

    /** An epoch whose clock was behind throughout is a loss if it has lasted this long. */
    private static final long SLOW_MILLIS_MAX = TimeUnit.MINUTES.toMillis(10);

    /**
     * Returns a check order for each epoch that a recovery window or a backup needs, the oldest
     * first.
     */
    public List<EpochCheck.Order> orders(List<RestorePoint> backups, long nowMillis) {
        Map<EpochCheck.Id, List<RestorePoint>> needed = new LinkedHashMap<>();
        record.earlier().stream()
                .filter(each -> !each.hasExpired(nowMillis))
                .forEach(
                        each -> needed.put(new EpochCheck.Id("", each.epoch()), new ArrayList<>()));
        backups.forEach(restorePoint ->
                needed.computeIfAbsent(EpochCheck.Id.of(restorePoint), _ -> new ArrayList<>())
                        .add(restorePoint));
        needed.remove(new EpochCheck.Id("", record.epoch()));
        return needed.entrySet().stream()
                .map(each -> order(each.getKey(), each.getValue()))
                .toList();
    }

    private EpochCheck.Order order(EpochCheck.Id id, List<RestorePoint> backups) {
        Optional<EarlierEpoch> earlier =
                record.earlier().stream()
                        .filter(each -> id.equals(new EpochCheck.Id("", each.epoch())))
                        .findFirst();
        EarlierEpoch.LastSeen seen =
                earlier.map(EarlierEpoch::seen).orElse(EarlierEpoch.LastSeen.NEVER);
        Set<String> candidates = new LinkedHashSet<>(locations);
        int ownAt = locations.getFirst().indexOf(OldEpoch.AT);
        if (ownAt > 0
                && locations.getFirst().startsWith("s3:")
                && seen.location().startsWith("s3:")) {
            // The same store may have another address now.
            candidates.add(
                    seen.location().split(OldEpoch.AT, 2)[0]
                            + locations.getFirst().substring(ownAt));
        }
        if (id.cluster().isEmpty()) {
            candidates.addAll(
                    seen.location().isEmpty() ? formerLocations() : List.of(seen.location()));
        }
        backups.forEach(restorePoint ->
                restorePoint.old().ifPresent(old -> candidates.add(withEndpoint(old.location()))));
        return new EpochCheck.Order(
                id,
                List.copyOf(candidates),
                seen.manifest(),
                backups.stream().map(EpochHistory::pinOf).toList());
    }

    private List<String> formerLocations() {
        return record.earlier().stream()
                .map(each -> each.seen().location())
                .filter(location -> !location.isEmpty())
                .toList();
    }

    /**
     * Adds the endpoint under which the cluster has known a location. The record of an adopted
     * backup names none, and the cluster may use another endpoint now.
     */
    private String withEndpoint(String location) {
        return Stream.concat(formerLocations().stream(), locations.stream())
                .filter(known -> known.startsWith(location + OldEpoch.AT))
                .findFirst()
                .orElse(location);
    }

    static Pin pinOf(RestorePoint restorePoint) {
        return new Pin(restorePoint.table(), restorePoint.atMicros());
    }

    public EpochCheck checkOf(RestorePoint restorePoint) {
        return checks.getOrDefault(EpochCheck.Id.of(restorePoint), EpochCheck.NONE);
    }

    EpochCheck checkOf(EpochCheck.Id id) {
        return checks.getOrDefault(id, EpochCheck.NONE);
    }

    EpochCheck checkOf(EarlierEpoch earlier) {
        return checks.getOrDefault(new EpochCheck.Id("", earlier.epoch()), EpochCheck.NONE);
    }

    /** Returns whether a backup's restore point in another epoch is readable. */
    public RestorePointVerdict verdict(RestorePoint restorePoint) {
        EpochCheck check = checkOf(restorePoint);
        if (check.contents().orElse(null) instanceof Missing(String cause)) {
            return new RestorePointVerdict.Lost(cause);
        }
        return check.found()
                .filter(Found::isChecked)
                .map(found -> found.pins().get(pinOf(restorePoint)))
                .<RestorePointVerdict>map(cause ->
                        cause.isEmpty()
                                ? new RestorePointVerdict.Intact()
                                : new RestorePointVerdict.Lost(cause))
                .orElseGet(RestorePointVerdict.Unchecked::new);
    }

    /**
     * Returns the epoch's contents if restores may use them. The manifest suffices for an epoch
     * that was intact at its last check.
     */
    Optional<Found> usable(EarlierEpoch earlier) {
        return checkOf(earlier)
                .found()
                .filter(_ -> !isAheadOfClock(earlier))
                .filter(found -> found.isChecked() || earlier.damage().cause().isEmpty());
    }

    /** Returns the point in time in the latest of the earlier epochs that has it. */
    Optional<RestorePoint> find(TableId table, long micros) {
        return record.earlier().reversed().stream()
                .filter(earlier -> micros <= earlier.untilMicros())
                .flatMap(earlier -> usable(earlier).stream())
                .filter(found ->
                        found.windows().containsKey(table)
                                && found.windows().get(table).contains(micros))
                .findFirst()
                .map(found -> RestorePoint.of(found.where(), table, micros));
    }

    /**
     * Returns the table's last restore point in the earlier epochs, rounded down to the end of a
     * millisecond like that of a backup.
     */
    Optional<RestorePoint> last(TableId table) {
        return window(table, Optional.empty(), 0)
                .map(window -> TimeUnit.MICROSECONDS.toMillis(window.latestMicros() + 1))
                .flatMap(millis -> find(table, TimeUnit.MILLISECONDS.toMicros(millis) - 1))
                .map(found -> new RestorePoint(found.epoch(), table, found.atMicros()));
    }

    /**
     * Joins a table's recovery window in the current epoch with what earlier epochs have from
     * {@code fromMicros} on.
     */
    public Optional<Window> window(TableId table, Optional<Window> current, long fromMicros) {
        List<TimeRange> all = ranges(table, current, fromMicros);
        boolean endsInGap =
                current.stream()
                        .flatMap(window -> window.gaps().stream())
                        .anyMatch(gap -> gap.toMicros() == Gap.OPEN);
        return all.isEmpty() || record.earlier().isEmpty()
                ? current
                : Optional.of(RecoveryWindows.of(table, all, endsInGap));
    }

    private List<TimeRange> ranges(TableId table, Optional<Window> current, long fromMicros) {
        List<TimeRange> all = new ArrayList<>();
        current.ifPresent(
                window -> RecoveryWindows.within(window, 0, Long.MAX_VALUE).forEach(all::add));
        for (EarlierEpoch earlier : record.earlier()) {
            usable(earlier)
                    .map(found -> found.windows().get(table))
                    .ifPresent(window ->
                            RecoveryWindows.within(window, fromMicros, earlier.untilMicros())
                                    .forEach(all::add));
        }
        return all;
    }

    /**
     * Returns the first point in time to which an archived table is promised to be restorable.
     *
     * @param nowMillis the time against which expiry is measured
     */
    public static long promisedMicros(TableDescriptor table, long nowMillis, long wallMillis) {
        PointInTimeRecovery recovery = table.settings().recovery();
        return TimeUnit.MILLISECONDS.toMicros(
                Math.max(
                        AdminContext.pastMillis(table.identity().createdAtMillis(), wallMillis),
                        Math.min(
                                nowMillis - TimeUnit.DAYS.toMillis(ArchivedTables.DAYS_MIN),
                                recovery == null
                                        ? nowMillis
                                        : earliestMillis(recovery, nowMillis, wallMillis))));
    }

    /**
     * Returns the earliest point in time that a setting allows. It ignores a time of enabling that
     * lies far in the future.
     */
    static long earliestMillis(PointInTimeRecovery recovery, long nowMillis, long wallMillis) {
        long sinceMillis = AdminContext.pastMillis(recovery.sinceMillis(), wallMillis);
        return new PointInTimeRecovery(recovery.periodDays(), sinceMillis)
                .earliestMillis(nowMillis);
    }

    /** Returns those of the tables that may have {@link #losses} in an epoch, in order. */
    Stream<TableId> damagedTables(EarlierEpoch earlier, AssignedTables tables) {
        if (earlier.damage().isAccepted(TableId.NONE)) {
            return Stream.empty();
        }
        if (whyUnavailable(earlier).isPresent()) {
            return tables.stream().map(ArchiveAssignment.Table::id);
        }
        return Stream.concat(
                        earlier.damage().lost().stream(),
                        checkOf(earlier).found().stream()
                                .flatMap(found -> found.losses().stream())
                                .map(Loss::table))
                .filter(table -> tables.find(table) != null)
                .sorted()
                .distinct();
    }

    /**
     * Returns the ranges from {@code fromMicros} on that an epoch has lost, and that no other epoch
     * has.
     */
    public List<Loss> losses(
            EarlierEpoch earlier, TableId table, Optional<Window> current, long fromMicros) {
        if ((earlier.leftMillis() == 0 && !isLostToClock(earlier))
                || earlier.damage().isAccepted(table)
                || isHarmlessLoss(earlier)) {
            return List.of();
        }
        return damage(earlier, table)
                .flatMap(loss ->
                        RecoveryWindows.without(
                                        new TimeRange(
                                                Math.max(fromMicros, loss.fromMicros()),
                                                loss.toMicros()),
                                        ranges(table, current, fromMicros))
                                .map(lost ->
                                        new Loss(
                                                table,
                                                lost.fromMicros(),
                                                lost.toMicros(),
                                                loss.cause())))
                .toList();
    }

    private Stream<Loss> damage(EarlierEpoch earlier, TableId table) {
        EpochCheck check = checkOf(earlier);
        if (check.isComplete() && whyUnavailable(earlier).isEmpty()) {
            return check.found().orElseThrow().losses().stream()
                    .filter(loss -> loss.table().equals(table))
                    .map(loss ->
                            new Loss(
                                    table,
                                    loss.fromMicros(),
                                    Math.min(loss.toMicros(), earlier.untilMicros()),
                                    loss.cause()));
        }
        EarlierEpoch.LastSeen seen = earlier.seen();
        long reached = isLostToClock(earlier) ? seen.untilMillis() : seen.retentionMillis();
        long toMicros =
                earlier.wasMissing() || isLostToClock(earlier)
                        ? TimeUnit.MILLISECONDS.toMicros(Math.max(earlier.leftMillis(), reached))
                        : earlier.untilMicros();
        return whyUnavailable(earlier)
                .or(() ->
                        Optional.of(earlier.damage().cause())
                                .filter(_ -> earlier.damage().lost().contains(table)))
                .map(cause ->
                        new Loss(
                                table,
                                TimeUnit.MILLISECONDS.toMicros(earlier.sinceMillis()),
                                toMicros,
                                cause))
                .stream();
    }

    /** Returns why an epoch's restore points cannot be offered. */
    Optional<String> whyUnavailable(EarlierEpoch earlier) {
        EpochCheck check = checkOf(earlier);
        if (check.contents().orElse(null) instanceof Missing(String cause)) {
            return Optional.of(cause);
        }
        return Optional.of(RestorableSpans.WRONG_CLOCK).filter(_ -> isLostToClock(earlier));
    }

    /**
     * Returns whether a wrong clock makes the epoch's recovery windows unusable. Builds of feature
     * level 10 flag an epoch whose clock was behind; a short one of these is no loss.
     */
    private boolean isLostToClock(EarlierEpoch earlier) {
        int index = record.earlier().indexOf(earlier);
        long before = index > 0 ? record.earlier().get(index - 1).leftMillis() : 0;
        long length = earlier.seen().untilMillis() - Math.max(before, earlier.sinceMillis());
        return earlier.leftMillis() == 0 ? length >= SLOW_MILLIS_MAX : isAheadOfClock(earlier);
    }

    /**
     * Returns whether the epoch's recovery windows end far beyond the time that the clock showed
     * when the epoch was left.
     */
    private boolean isAheadOfClock(EarlierEpoch earlier) {
        return earlier.isAheadOfClock(earlier.seen().untilMillis())
                && checkOf(earlier).found().stream()
                        .flatMap(found -> found.windows().values().stream())
                        .anyMatch(window -> earlier.isAheadOfClock(window.latestMicros() / 1_000));
    }

    /** Returns whether an epoch's store fails, and no window waits for it. */
    boolean isAbandoned(EarlierEpoch earlier) {
        return !checkOf(earlier).error().isEmpty()
                && (!earlier.damage().cause().isEmpty() || isBriefMisconfiguration(earlier));
    }

    /** Returns whether a missing epoch needs no alarm. */
    boolean isHarmlessLoss(EarlierEpoch earlier) {
        return whyUnavailable(earlier).isPresent() && isBriefMisconfiguration(earlier);
    }

    /**
     * Returns whether the epoch was written briefly to a wrong location, from which the cluster has
     * returned.
     */
    boolean isBriefMisconfiguration(EarlierEpoch earlier) {
        return earlier.wasMissing()
                && earlier.seen().untilMillis() - earlier.sinceMillis() < MISCONFIGURED_MILLIS_MAX
                && record.earlier().stream()
                        .takeWhile(before -> before.epoch() != earlier.epoch())
                        .filter(EarlierEpoch::wasMissing)
                        .flatMap(before -> checkOf(before).found().stream())
                        .anyMatch(found -> found.where().location().equals(locations.getFirst()));
    }
}
