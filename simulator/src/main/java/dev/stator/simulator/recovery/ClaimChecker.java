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
import dev.stator.simulator.recovery.Promises.Moment;
import dev.stator.simulator.recovery.Promises.Saved;
import dev.stator.simulator.recovery.Promises.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Has the cluster check its objects, and then holds all that it says against restores. The objects
 * stay as they are meanwhile, so nothing excuses a false claim.
 */
final class ClaimChecker {
    /** Auto-admin takes this long to bring the result of a check into its records. */
    private static final Duration REVIEW = Duration.ofSeconds(3);

    private static final int MOMENTS_MAX = 4;

    private final Site site;
    private final Api api;
    private final Promises promises;
    private final Restores restores;

    ClaimChecker(Site site) {
        this.site = site;
        this.api = site.api;
        this.promises = site.promises;
        this.restores = new Restores(site);
    }

    /** Does what {@code scrub --now} does to the archive. */
    void checkObjects() {
        api.until(
                "a check of all objects",
                () -> {
                    Optional<Long> tenure = tenureOf(api.archive(true));
                    ArchiveListing after =
                            api.await(
                                    "the check's end",
                                    () ->
                                            Optional.of(api.archive())
                                                    .filter(told -> !told.isChecking()));
                    api.pass(REVIEW);
                    return tenure.isPresent() && tenure.equals(tenureOf(after));
                });
        site.note("has checked its objects");
    }

    private static Optional<Long> tenureOf(ArchiveListing listing) {
        return listing.status()
                .filter(status -> status.state() == ArchiveStatus.State.OPEN)
                .map(ArchiveStatus::token);
    }

    /**
     * No object is damaged, so all that was promised must be restored, and no loss may be reported.
     */
    void checkWhole() {
        List<String> lost = check();
        if (!lost.isEmpty()) {
            throw new BrokenPromise(
                    Property.DURABILITY, "no object is missing or damaged, but " + lost.getFirst());
        }
        acceptUncoveredLosses();
        List<Loss> losses = api.losses();
        if (!losses.isEmpty()) {
            throw new BrokenPromise(Property.LOSSES, "a false alarm: " + Api.describe(losses));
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

    /** Checks all claims, and returns the promises that the cluster rightly reports as lost. */
    List<String> check() {
        checkObjects();
        promises.expire(api.nowMillis());
        // All claims are read first, since a restore that fails may correct them.
        Map<String, Status> statuses = statuses();
        ArchiveListing listing = api.archive();
        List<Loss> losses = api.losses();
        losses.forEach(loss -> site.note("reports " + loss.detail()));
        List<String> lost = new ArrayList<>();
        for (Saved backup : promises.backups) {
            Status status = statuses.getOrDefault(backup.arn(), Status.DELETED);
            if (status == Status.DELETED) {
                throw new BrokenPromise(
                        Property.DURABILITY, backup + " is gone, and nobody has deleted it");
            }
            Optional<String> failure = restores.failureOf(backup);
            if (status == Status.AVAILABLE) {
                demand(backup + " is AVAILABLE", failure);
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
        for (Moment moment : List.copyOf(promises.moments)) {
            Optional<String> failure = restores.failureOf(moment);
            if (failure.isPresent() && !tenureOf(api.archive()).equals(tenureOf(listing))) {
                // A new tenure withholds a damaged earlier epoch until its own check has ended.
                listing = api.archive();
                losses = api.losses();
                failure = restores.failureOf(moment);
            }
            if (isInWindow(moment, listing)) {
                demand(moment + " is in its window", failure);
            }
            if (mayLateWatermarkTake(moment) && releaseIfClockRefuses(moment, failure)) {
                continue;
            }
            boolean isReported = moment.isAmong(losses);
            failure.ifPresent(why -> lost.add(reported(moment + " is lost: " + why, isReported)));
        }
        for (Table table : promises.tables) {
            checkWindow(table, listing);
        }
        return lost;
    }

    /** After a restart, a slow clock's gap may grow by an hour, as docs/adr/clocks.md says. */
    private boolean mayLateWatermarkTake(Moment moment) {
        long hourMillis = TimeUnit.MICROSECONDS.toMillis(TimeRecord.AHEAD_BEFORE_MICROS);
        return site.corrections.stream()
                .filter(correction -> correction.starts() < site.starts())
                .map(Site.Correction::atMillis)
                .anyMatch(at -> at - hourMillis <= moment.millis() && moment.millis() <= at);
    }

    /**
     * Gives up the promise of a moment that is refused for a wrong clock, which must be reported.
     */
    boolean releaseIfClockRefuses(Moment moment, Optional<String> failure) {
        if (failure.filter(why -> why.contains(RestorableSpans.WRONG_CLOCK)).isEmpty()) {
            return false;
        }
        checkWrongClockIsReported(moment);
        promises.moments.remove(moment);
        return true;
    }

    private void checkWrongClockIsReported(Moment lost) {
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
            throw new BrokenPromise(Property.LOSSES, "health does not report that " + loss);
        }
        return loss;
    }

    static void demand(String claim, Optional<String> failure) {
        if (failure.isPresent()) {
            throw new BrokenPromise(
                    Property.CLAIMS, "%s, but is not restored: %s".formatted(claim, failure.get()));
        }
    }

    /** Returns the status of each listed backup, by ARN. */
    Map<String, Status> statuses() {
        Map<String, Status> statuses = new TreeMap<>();
        api.backups().forEach(told -> statuses.put(told.arn(), told.status()));
        return statuses;
    }

    static boolean isInWindow(Moment moment, ArchiveListing listing) {
        return Site.windowOf(moment.table(), listing)
                .filter(window -> Site.has(window, moment.millis()))
                .isPresent();
    }

    /**
     * Restores the latest moment, and another that is likely to lie at an edge. Two equal times
     * show an empty window.
     */
    private void checkWindow(Table table, ArchiveListing listing) {
        demand(table.name() + " shows a latest restorable time", restores.failureOfLatest(table));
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
        long earliestMillis = Promises.earliestMillis(table, api.nowMillis());
        List<Moment> moments =
                micros.stream()
                        .map(TimeUnit.MICROSECONDS::toMillis)
                        .flatMap(millis -> Stream.of(millis - 1, millis))
                        .map(millis -> new Moment(table, Math.max(millis, earliestMillis)))
                        .filter(moment -> isInWindow(moment, listing))
                        .toList();
        if (!moments.isEmpty()) {
            check(site.any(moments));
        }
    }

    /** Restores a moment. That may fail only if the window lacks it. */
    void check(Moment moment) {
        boolean isClaimed = isInWindow(moment, api.archive());
        Optional<String> failure = restores.failureOf(moment);
        // A leader may tell of its clock's jump only after the moment was offered.
        boolean isTakenBack =
                failure.filter(why -> why.contains(RestorableSpans.WRONG_CLOCK)).isPresent()
                        && isClaimed
                        && !isInWindow(moment, api.archive());
        if (isClaimed && !isTakenBack && !site.hasBoundTaken(moment)) {
            demand(moment + " is in its window", failure);
        }
    }

    /** Demands a new moment and a new backup, which the cluster owes from now on. */
    void renew() {
        if (site.random.nextBoolean()) {
            addMoment();
            addBackup();
        } else {
            addBackup();
            addMoment();
        }
    }

    /** Deletes a table, awaits its system backup, and creates another. */
    void replaceTable(Runnable afterDeletion) {
        Table table = site.any(promises.tables);
        long deletedMillis = api.nowMillis();
        site.delete(table);
        afterDeletion.run();
        site.awaitSystemBackup(table, deletedMillis);
        site.createTable();
        site.writer.burst(Writer.BURST);
        renew();
        promises.expire(api.nowMillis());
    }

    private void addMoment() {
        promises.moments.add(new Moment(site.any(promises.tables), site.awaitWindows()));
        if (promises.moments.size() > MOMENTS_MAX) {
            promises.moments.remove(site.any(promises.moments));
        }
    }

    private void addBackup() {
        Table table = site.any(promises.tables);
        api.until("a new backup of " + table.name(), () -> site.backUp(table));
    }
}
