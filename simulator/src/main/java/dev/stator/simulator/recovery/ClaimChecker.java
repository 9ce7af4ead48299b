package dev.stator.simulator.recovery;

import dev.stator.api.shapes.BackupResponse.Status;
import dev.stator.model.admin.ArchiveCall.Loss;
import dev.stator.model.admin.ArchiveCall.LossKind;
import dev.stator.protocol.archive.ArchiveListing;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.recovery.Expectations.ExpectedBackup;
import dev.stator.simulator.recovery.Expectations.PointInTime;
import dev.stator.simulator.recovery.Expectations.RecoverableTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Checks a cluster's claims about its backups and recovery windows by restoring them.
 *
 * <p>Whatever the cluster calls restorable must be restored. Whatever was restorable and now fails
 * must be reported as lost. The cluster first checks its objects, and these do not change
 * meanwhile, so nothing excuses a false claim.
 */
final class ClaimChecker {
    /** Auto-admin takes this long to bring the result of a check into its records. */
    private static final Duration RECORD_DELAY = Duration.ofSeconds(3);

    private static final int POINTS_MAX = 4;

    private final Site site;
    private final BlockingApi api;
    private final Expectations expected;
    private final RestoreRunner restores;

    ClaimChecker(Site site) {
        this.site = site;
        this.api = site.api;
        this.expected = site.expected;
        this.restores = new RestoreRunner(site);
    }

    /** Does what {@code scrub --now} does to the archive. */
    void checkObjects() {
        api.until(
                "a check of all objects",
                () -> {
                    Optional<Long> term = termOf(api.archive(true));
                    ArchiveListing after =
                            api.await(
                                    "the check's end",
                                    () ->
                                            Optional.of(api.archive())
                                                    .filter(reply -> !reply.isChecking()));
                    api.sleep(RECORD_DELAY);
                    return term.isPresent() && term.equals(termOf(after));
                });
        site.note("has checked its objects");
    }

    private static Optional<Long> termOf(ArchiveListing listing) {
        return listing.status()
                .filter(status -> status.state() == ArchiveStatus.State.OPEN)
                .map(ArchiveStatus::token);
    }

    /**
     * Requires that every backup and point in time is restored, and no loss is reported. No object
     * may be damaged.
     */
    void checkIntact() {
        List<String> lost = check();
        if (!lost.isEmpty()) {
            throw new ViolationException(
                    Property.DURABILITY, "no object is missing or damaged, but " + lost.getFirst());
        }
        acceptUncoveredLosses();
        List<Loss> losses = api.losses();
        if (!losses.isEmpty()) {
            throw new ViolationException(
                    Property.LOSSES, "a false alarm: " + BlockingApi.describe(losses));
        }
    }

    /** The loss of an epoch with slow clocks shows only where a later epoch has a gap. */
    void acceptUncoveredLosses() {
        if (site.hasMovedWhileBehind) {
            api.losses().stream()
                    .filter(loss ->
                            loss.kind() == LossKind.WINDOW
                                    && loss.detail().endsWith(RestorableSpans.WRONG_CLOCK))
                    .forEach(site::accept);
        }
    }

    /**
     * Checks all claims, and returns the backups and points in time that the cluster rightly
     * reports as lost.
     */
    List<String> check() {
        checkObjects();
        expected.expire(api.nowMillis());
        // All claims are read first, since a restore that fails may correct them.
        Map<String, Status> statuses = statuses();
        ArchiveListing listing = api.archive();
        List<Loss> losses = api.losses();
        losses.forEach(loss -> site.note("reports " + loss.detail()));
        List<String> lost = new ArrayList<>();
        for (ExpectedBackup backup : expected.backups) {
            Status status = statuses.getOrDefault(backup.arn(), Status.DELETED);
            if (status == Status.DELETED) {
                throw new ViolationException(
                        Property.DURABILITY, backup + " is gone, and nobody has deleted it");
            }
            Optional<String> failure = restores.failureOf(backup);
            if (status == Status.AVAILABLE) {
                requireRestored(backup + " is AVAILABLE", failure);
            } else {
                site.simulation.happened(RareEvent.BACKUP_LOST);
                lost.add(
                        reported(
                                "%s is lost: %s"
                                        .formatted(
                                                backup,
                                                failure.orElse("it is listed as " + status)),
                                backup.isAmong(losses)));
            }
        }
        for (PointInTime point : List.copyOf(expected.points)) {
            Optional<String> failure = restores.failureOf(point);
            if (failure.isPresent() && !termOf(api.archive()).equals(termOf(listing))) {
                // A new term withholds a damaged earlier epoch until its own check has ended.
                listing = api.archive();
                losses = api.losses();
                failure = restores.failureOf(point);
            }
            if (isInWindow(point, listing)) {
                requireRestored(point + " is in its window", failure);
            }
            if (mayLateWatermarkTake(point) && releaseIfClockRefuses(point, failure)) {
                continue;
            }
            boolean isReported = point.isAmong(losses);
            failure.ifPresent(why -> lost.add(reported(point + " is lost: " + why, isReported)));
        }
        for (RecoverableTable table : expected.tables) {
            checkWindow(table, listing);
        }
        return lost;
    }

    /** After a restart, a slow clock's gap may grow by an hour, as docs/adr/clocks.md says. */
    private boolean mayLateWatermarkTake(PointInTime point) {
        long hourMillis = TimeUnit.MICROSECONDS.toMillis(TimeRecord.AHEAD_BEFORE_MICROS);
        return site.corrections.stream()
                .filter(correction -> correction.starts() < site.starts())
                .map(Site.ClockCorrection::atMillis)
                .anyMatch(at -> at - hourMillis <= point.millis() && point.millis() <= at);
    }

    /**
     * Stops expecting a point in time that is refused for a wrong clock. The cluster must report
     * that loss.
     */
    boolean releaseIfClockRefuses(PointInTime point, Optional<String> failure) {
        if (failure.filter(why -> why.contains(RestorableSpans.WRONG_CLOCK)).isEmpty()) {
            return false;
        }
        checkWrongClockIsReported(point);
        expected.points.remove(point);
        return true;
    }

    private void checkWrongClockIsReported(PointInTime lost) {
        boolean isFound =
                api
                        .await("the archive's findings", () -> api.archive().status())
                        .findings()
                        .stream()
                        .anyMatch(
                                finding -> finding.kind() == ArchiveStatus.Finding.Kind.LATE_WRITE);
        var _ = reported(lost + " is lost to a wrong clock", isFound || lost.isAmong(api.losses()));
    }

    private static String reported(String loss, boolean isReported) {
        if (!isReported) {
            throw new ViolationException(Property.LOSSES, "health does not report that " + loss);
        }
        return loss;
    }

    static void requireRestored(String claim, Optional<String> failure) {
        if (failure.isPresent()) {
            throw new ViolationException(
                    Property.CLAIMS, "%s, but is not restored: %s".formatted(claim, failure.get()));
        }
    }

    /** Returns the status of each listed backup, by ARN. */
    Map<String, Status> statuses() {
        Map<String, Status> statuses = new TreeMap<>();
        api.backups().forEach(reply -> statuses.put(reply.arn(), reply.status()));
        return statuses;
    }

    static boolean isInWindow(PointInTime point, ArchiveListing listing) {
        return Site.windowOf(point.table(), listing)
                .filter(window -> Site.has(window, point.millis()))
                .isPresent();
    }

    /**
     * Restores the latest point in time, and another that is likely to lie at an edge. Two equal
     * times show an empty window.
     */
    private void checkWindow(RecoverableTable table, ArchiveListing listing) {
        requireRestored(
                table.name() + " shows a latest restorable time", restores.failureOfLatest(table));
        List<Long> micros = new ArrayList<>();
        Site.windowOf(table, listing)
                .filter(window -> window.earliestMicros() < window.latestMicros())
                .ifPresent(window -> {
                    micros.add(window.earliestMicros());
                    micros.add(
                            site.random.nextLong(
                                    window.earliestMicros(), window.latestMicros() + 1));
                    window.gaps()
                            .forEach(gap ->
                                    micros.addAll(List.of(gap.fromMicros(), gap.toMicros())));
                });
        long earliestMillis = Expectations.earliestMillis(table, api.nowMillis());
        List<PointInTime> points =
                micros.stream()
                        .map(TimeUnit.MICROSECONDS::toMillis)
                        .flatMap(millis -> Stream.of(millis - 1, millis))
                        .map(millis -> new PointInTime(table, Math.max(millis, earliestMillis)))
                        .filter(point -> isInWindow(point, listing))
                        .toList();
        if (!points.isEmpty()) {
            check(site.any(points));
        }
    }

    /** Restores a point in time. That may fail only if the window lacks it. */
    void check(PointInTime point) {
        boolean isClaimed = isInWindow(point, api.archive());
        Optional<String> failure = restores.failureOf(point);
        // A leader may report its clock's jump only after the point in time was offered.
        boolean isTakenBack =
                failure.filter(why -> why.contains(RestorableSpans.WRONG_CLOCK)).isPresent()
                        && isClaimed
                        && !isInWindow(point, api.archive());
        if (isClaimed && !isTakenBack && !site.isLostToSizeBound(point)) {
            requireRestored(point + " is in its window", failure);
        }
    }

    /** Waits for a new point in time and a new backup, which must stay restorable from now on. */
    void addPointAndBackup() {
        if (site.random.nextBoolean()) {
            addPoint();
            addBackup();
        } else {
            addBackup();
            addPoint();
        }
    }

    /** Deletes a table, awaits its system backup, and creates another. */
    void replaceTable(Runnable afterDeletion) {
        RecoverableTable table = site.any(expected.tables);
        long deletedMillis = api.nowMillis();
        site.delete(table);
        afterDeletion.run();
        site.awaitSystemBackup(table, deletedMillis);
        site.createTable();
        site.writer.burst(BackgroundWriter.BURST);
        addPointAndBackup();
        expected.expire(api.nowMillis());
    }

    private void addPoint() {
        expected.points.add(new PointInTime(site.any(expected.tables), site.awaitWindows()));
        if (expected.points.size() > POINTS_MAX) {
            expected.points.remove(site.any(expected.points));
        }
    }

    private void addBackup() {
        RecoverableTable table = site.any(expected.tables);
        api.until("a new backup of " + table.name(), () -> site.backUp(table));
    }
}
