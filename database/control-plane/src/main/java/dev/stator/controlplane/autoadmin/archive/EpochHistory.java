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
 * Says what the epochs beside the present one give, and what they have lost. A running cluster and
 * {@code stator verify} both judge by it.
 *
 * @param locations the present one first, and then those that are searched for any epoch
 * @param checks the results for {@link #orders}
 */
public record EpochHistory(
        EpochRecord record, List<String> locations, Map<EpochCheck.Id, EpochCheck> checks) {
    /** A cluster that has archived in a place for longer was not there by mistake. */
    private static final long MISCONFIGURED_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

    /** An epoch whose clock was behind throughout is a loss if it has lasted so long. */
    private static final long SLOW_MILLIS_MAX = TimeUnit.MINUTES.toMillis(10);

    /** Returns the epochs that windows or the moments of backups need, the oldest first. */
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

    /** The record of an adopted backup names no endpoint, and the cluster may have another now. */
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

    /** Judges the moment of a backup in another epoch. */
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

    /** The manifest alone will do for an epoch that was sound at its last check. */
    Optional<Found> usable(EarlierEpoch earlier) {
        return checkOf(earlier)
                .found()
                .filter(_ -> !isAheadOfClock(earlier))
                .filter(found -> found.isChecked() || earlier.damage().cause().isEmpty());
    }

    /** Returns the moment in the latest of the earlier epochs that has it. */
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
     * Returns the end of the last whole millisecond that an earlier epoch has, as a backup names
     * it.
     */
    Optional<RestorePoint> last(TableId table) {
        return window(table, Optional.empty(), 0)
                .map(window -> TimeUnit.MICROSECONDS.toMillis(window.latestMicros() + 1))
                .flatMap(millis -> find(table, TimeUnit.MILLISECONDS.toMicros(millis) - 1))
                .map(found -> new RestorePoint(found.epoch(), table, found.atMicros()));
    }

    /** Adds what earlier epochs have from a moment on to a table's window in the present one. */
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
     * Returns the first moment to which an archived table is promised to be restorable.
     *
     * @param nowMillis the time by which windows end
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

    /** Returns the earliest moment that a setting allows, whichever clock has dated it. */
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

    /** Returns the moments from one on that an epoch has lost, and that no other has. */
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

    /** Returns why an epoch's moments cannot be offered. */
    Optional<String> whyUnavailable(EarlierEpoch earlier) {
        EpochCheck check = checkOf(earlier);
        if (check.contents().orElse(null) instanceof Missing(String cause)) {
            return Optional.of(cause);
        }
        return Optional.of(RestorableSpans.WRONG_CLOCK).filter(_ -> isLostToClock(earlier));
    }

    /** Builds of level 10 have marked slow epochs. A short one is no loss. */
    private boolean isLostToClock(EarlierEpoch earlier) {
        int index = record.earlier().indexOf(earlier);
        long before = index > 0 ? record.earlier().get(index - 1).leftMillis() : 0;
        long length = earlier.seen().untilMillis() - Math.max(before, earlier.sinceMillis());
        return earlier.leftMillis() == 0 ? length >= SLOW_MILLIS_MAX : isAheadOfClock(earlier);
    }

    /** Returns whether the clock went back into the windows of an epoch when that was left. */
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
     * Returns whether the epoch was a short stay in a wrong place, from which the cluster has come
     * back.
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
