package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.archive.Windows.Stretch;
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
import dev.stator.protocol.archive.ArchivedMoments;
import dev.stator.protocol.archive.ArchivedMoments.Loss;
import dev.stator.protocol.archive.AssignedTables;
import dev.stator.protocol.jobs.TableMoment;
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
 * @param places the present one first, and then those that are searched for any epoch
 * @param checks the results for {@link #orders}
 */
public record EpochHistory(
        EpochRecord record, List<String> places, Map<EpochCheck.Id, EpochCheck> checks) {
    /** A cluster that has archived in a place for longer was not there by mistake. */
    private static final long MISTAKE_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

    /** An epoch whose clock was behind throughout is a loss if it has lasted so long. */
    private static final long SLOW_MILLIS_MAX = TimeUnit.MINUTES.toMillis(10);

    /** Returns the epochs that windows or the moments of backups need, the oldest first. */
    public List<EpochCheck.Order> orders(List<TableMoment> backups, long nowMillis) {
        Map<EpochCheck.Id, List<TableMoment>> needed = new LinkedHashMap<>();
        record.earlier().stream()
                .filter(each -> !each.hasExpired(nowMillis))
                .forEach(
                        each -> needed.put(new EpochCheck.Id("", each.epoch()), new ArrayList<>()));
        backups.forEach(moment ->
                needed.computeIfAbsent(EpochCheck.Id.of(moment), _ -> new ArrayList<>())
                        .add(moment));
        needed.remove(new EpochCheck.Id("", record.epoch()));
        return needed.entrySet().stream()
                .map(each -> order(each.getKey(), each.getValue()))
                .toList();
    }

    private EpochCheck.Order order(EpochCheck.Id id, List<TableMoment> backups) {
        Optional<EarlierEpoch> earlier =
                record.earlier().stream()
                        .filter(each -> id.equals(new EpochCheck.Id("", each.epoch())))
                        .findFirst();
        EarlierEpoch.Seen seen = earlier.map(EarlierEpoch::seen).orElse(EarlierEpoch.Seen.NEVER);
        Set<String> candidates = new LinkedHashSet<>(places);
        int ownAt = places.getFirst().indexOf(OldEpoch.AT);
        if (ownAt > 0 && places.getFirst().startsWith("s3:") && seen.place().startsWith("s3:")) {
            // The same store may have another address now.
            candidates.add(
                    seen.place().split(OldEpoch.AT, 2)[0] + places.getFirst().substring(ownAt));
        }
        if (id.cluster().isEmpty()) {
            candidates.addAll(seen.place().isEmpty() ? formerPlaces() : List.of(seen.place()));
        }
        backups.forEach(
                moment -> moment.old().ifPresent(old -> candidates.add(withEndpoint(old.place()))));
        return new EpochCheck.Order(
                id,
                List.copyOf(candidates),
                seen.manifest(),
                backups.stream().map(EpochHistory::pinOf).toList());
    }

    private List<String> formerPlaces() {
        return record.earlier().stream()
                .map(each -> each.seen().place())
                .filter(place -> !place.isEmpty())
                .toList();
    }

    /** The record of an adopted backup names no endpoint, and the cluster may have another now. */
    private String withEndpoint(String place) {
        return Stream.concat(formerPlaces().stream(), places.stream())
                .filter(known -> known.startsWith(place + OldEpoch.AT))
                .findFirst()
                .orElse(place);
    }

    static Pin pinOf(TableMoment moment) {
        return new Pin(moment.table(), moment.atMicros());
    }

    public EpochCheck checkOf(TableMoment moment) {
        return checks.getOrDefault(EpochCheck.Id.of(moment), EpochCheck.NONE);
    }

    EpochCheck checkOf(EpochCheck.Id id) {
        return checks.getOrDefault(id, EpochCheck.NONE);
    }

    EpochCheck checkOf(EarlierEpoch earlier) {
        return checks.getOrDefault(new EpochCheck.Id("", earlier.epoch()), EpochCheck.NONE);
    }

    /** Judges the moment of a backup in another epoch. */
    public Verdict verdict(TableMoment moment) {
        EpochCheck check = checkOf(moment);
        if (check.contents().orElse(null) instanceof Missing(String cause)) {
            return new Verdict.Lost(cause);
        }
        return check.found()
                .filter(Found::isChecked)
                .map(found -> found.pins().get(pinOf(moment)))
                .<Verdict>map(
                        cause -> cause.isEmpty() ? new Verdict.Whole() : new Verdict.Lost(cause))
                .orElseGet(Verdict.Unchecked::new);
    }

    /** The manifest alone will do for an epoch that was sound at its last check. */
    Optional<Found> usable(EarlierEpoch earlier) {
        return checkOf(earlier)
                .found()
                .filter(_ -> !isAboveClock(earlier))
                .filter(found -> found.isChecked() || earlier.damage().cause().isEmpty());
    }

    /** Returns the moment in the latest of the earlier epochs that has it. */
    Optional<TableMoment> find(TableId table, long micros) {
        return record.earlier().reversed().stream()
                .filter(earlier -> micros <= earlier.untilMicros())
                .flatMap(earlier -> usable(earlier).stream())
                .filter(found ->
                        found.windows().containsKey(table)
                                && found.windows().get(table).contains(micros))
                .findFirst()
                .map(found -> TableMoment.of(found.where(), table, micros));
    }

    /**
     * Returns the end of the last whole millisecond that an earlier epoch has, as a backup names
     * it.
     */
    Optional<TableMoment> last(TableId table) {
        return window(table, Optional.empty(), 0)
                .map(window -> TimeUnit.MICROSECONDS.toMillis(window.latestMicros() + 1))
                .flatMap(millis -> find(table, TimeUnit.MILLISECONDS.toMicros(millis) - 1))
                .map(found -> new TableMoment(found.epoch(), table, found.atMicros()));
    }

    /** Adds what earlier epochs have from a moment on to a table's window in the present one. */
    public Optional<Window> window(TableId table, Optional<Window> present, long fromMicros) {
        List<Stretch> all = stretches(table, present, fromMicros);
        boolean endsInGap =
                present.stream()
                        .flatMap(window -> window.gaps().stream())
                        .anyMatch(gap -> gap.toMicros() == Gap.OPEN);
        return all.isEmpty() || record.earlier().isEmpty()
                ? present
                : Optional.of(Windows.of(table, all, endsInGap));
    }

    private List<Stretch> stretches(TableId table, Optional<Window> present, long fromMicros) {
        List<Stretch> all = new ArrayList<>();
        present.ifPresent(window -> Windows.within(window, 0, Long.MAX_VALUE).forEach(all::add));
        for (EarlierEpoch earlier : record.earlier()) {
            usable(earlier)
                    .map(found -> found.windows().get(table))
                    .ifPresent(window ->
                            Windows.within(window, fromMicros, earlier.untilMicros())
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
        if (absence(earlier).isPresent()) {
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
            EarlierEpoch earlier, TableId table, Optional<Window> present, long fromMicros) {
        if ((earlier.leftMillis() == 0 && !isLostToClock(earlier))
                || earlier.damage().isAccepted(table)
                || wasMistake(earlier)) {
            return List.of();
        }
        return damage(earlier, table)
                .flatMap(loss ->
                        Windows.without(
                                        new Stretch(
                                                Math.max(fromMicros, loss.fromMicros()),
                                                loss.toMicros()),
                                        stretches(table, present, fromMicros))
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
        if (check.isComplete() && absence(earlier).isEmpty()) {
            return check.found().orElseThrow().losses().stream()
                    .filter(loss -> loss.table().equals(table))
                    .map(loss ->
                            new Loss(
                                    table,
                                    loss.fromMicros(),
                                    Math.min(loss.toMicros(), earlier.untilMicros()),
                                    loss.cause()));
        }
        EarlierEpoch.Seen seen = earlier.seen();
        long reached = isLostToClock(earlier) ? seen.untilMillis() : seen.retentionMillis();
        long toMicros =
                earlier.wasMissing() || isLostToClock(earlier)
                        ? TimeUnit.MILLISECONDS.toMicros(Math.max(earlier.leftMillis(), reached))
                        : earlier.untilMicros();
        return absence(earlier)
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
    Optional<String> absence(EarlierEpoch earlier) {
        EpochCheck check = checkOf(earlier);
        if (check.contents().orElse(null) instanceof Missing(String cause)) {
            return Optional.of(cause);
        }
        return Optional.of(ArchivedMoments.WRONG_CLOCK).filter(_ -> isLostToClock(earlier));
    }

    /** Builds of level 10 have marked slow epochs. A short one is no loss. */
    private boolean isLostToClock(EarlierEpoch earlier) {
        int index = record.earlier().indexOf(earlier);
        long before = index > 0 ? record.earlier().get(index - 1).leftMillis() : 0;
        long length = earlier.seen().untilMillis() - Math.max(before, earlier.sinceMillis());
        return earlier.leftMillis() == 0 ? length >= SLOW_MILLIS_MAX : isAboveClock(earlier);
    }

    /** Returns whether the clock went back into the windows of an epoch when that was left. */
    private boolean isAboveClock(EarlierEpoch earlier) {
        return earlier.isAboveClock(earlier.seen().untilMillis())
                && checkOf(earlier).found().stream()
                        .flatMap(found -> found.windows().values().stream())
                        .anyMatch(window -> earlier.isAboveClock(window.latestMicros() / 1_000));
    }

    /** Returns whether an epoch's store fails, and no window waits for it. */
    boolean isGivenUp(EarlierEpoch earlier) {
        return !checkOf(earlier).error().isEmpty()
                && (!earlier.damage().cause().isEmpty() || isShortStay(earlier));
    }

    /** Returns whether a missing epoch needs no alarm. */
    boolean wasMistake(EarlierEpoch earlier) {
        return absence(earlier).isPresent() && isShortStay(earlier);
    }

    /**
     * Returns whether the epoch was a short stay in a wrong place, from which the cluster has come
     * back.
     */
    boolean isShortStay(EarlierEpoch earlier) {
        return earlier.wasMissing()
                && earlier.seen().untilMillis() - earlier.sinceMillis() < MISTAKE_MILLIS_MAX
                && record.earlier().stream()
                        .takeWhile(before -> before.epoch() != earlier.epoch())
                        .filter(EarlierEpoch::wasMissing)
                        .flatMap(before -> checkOf(before).found().stream())
                        .anyMatch(found -> found.where().place().equals(places.getFirst()));
    }
}
