package dev.stator.simulator.recovery;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.admin.ArchiveCall.LossKind;
import dev.stator.model.admin.ControlCall.AcceptLoss;
import dev.stator.protocol.clock.ClockComparison;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.simulator.cluster.SimulatedArchive.StorageOptions;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.recovery.Expectations.PointInTime;
import dev.stator.simulator.recovery.Expectations.RecoverableTable;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Sets the wall clocks of a cluster wrong, and corrects them. One wrong clock costs no point in
 * time. If all are wrong, the checker excuses only what docs/adr/clocks.md names.
 */
final class ClockIncidents {
    private static final List<Duration> ERRORS =
            List.of(
                    Duration.ofMinutes(2),
                    Duration.ofHours(1),
                    Duration.ofDays(40),
                    Duration.ofDays(365));
    private static final List<Duration> RUN_AHEAD_ERRORS =
            List.of(Duration.ofSeconds(8), Duration.ofMinutes(2), Duration.ofMinutes(20));
    private static final Duration SET_BACK_MAX =
            Duration.of(TimeRecord.SET_BACK_MICROS_MAX, ChronoUnit.MICROS);
    private static final Duration AHEAD_BEFORE =
            Duration.of(TimeRecord.AHEAD_BEFORE_MICROS, ChronoUnit.MICROS);

    /** A gap begins at the last watermark, which is no older than this. */
    private static final Duration MARGIN = Duration.ofMinutes(1);

    /** Each node keeps the time of the others until it has learned that they have jumped too. */
    private static final long NOTICED_MILLIS = 2 * ClockComparison.SEND_EVERY_MILLIS;

    private final Site site;
    private final BlockingApi api;
    private final SplittableRandom random;
    private final ClaimChecker claims;
    private final RestoreRunner restores;

    ClockIncidents(Site site) {
        this.site = site;
        this.api = site.api;
        this.random = site.random;
        this.claims = new ClaimChecker(site);
        this.restores = new RestoreRunner(site);
    }

    /** One clock or all are wrong for some seconds. */
    void jump(boolean isAhead) {
        Duration size = site.any(ERRORS);
        Duration error = isAhead ? size : size.negated();
        boolean isAll = random.nextBoolean();
        boolean followsMajority = random.nextBoolean();
        List<SimulatedNode> nodes =
                isAll ? site.cluster.nodes() : List.of(site.any(site.cluster.nodes()));
        site.cluster.setLeadersLevel(
                followsMajority ? FeatureLevel.HIGHEST : FeatureLevel.TIME_RECORDS);
        site.simulation.happened(
                isAhead ? RareEvent.WALL_CLOCK_HOURS_AHEAD : RareEvent.WALL_CLOCK_HOURS_BEHIND);
        long beganMillis = api.nowMillis();
        setClocks(nodes, error);
        boolean restarts = random.nextInt(4) == 0;
        if (restarts) {
            site.restart();
        }
        site.writer.burst(BackgroundWriter.BURST);
        List<Long> times = new ArrayList<>(List.of(api.nowMillis()));
        Duration wrongFor = Duration.ofSeconds(20).dividedBy(1L << random.nextInt(6));
        long rightMillis = api.nowMillis() + wrongFor.toMillis();
        site.simulation.after(
                wrongFor.toNanos(),
                () -> {
                    setClocks(nodes, Duration.ZERO);
                    if (!isAhead && (isAll || !followsMajority)) {
                        noteCorrection(size);
                    }
                });
        ClockConfirmer confirmer = new ClockConfirmer(isAll && isAhead, rightMillis);
        List<RecoverableTable> older = List.copyOf(site.expected.tables);
        switch (random.nextInt(4)) {
            case 0 -> site.backUp(site.any(site.expected.tables));
            case 1 -> claims.replaceTable(() -> api.sleep(wrongFor));
            default -> {}
        }
        if (isAll && !isAhead) {
            // A new table has no earlier time that the slow clocks could contradict.
            site.expected.tables.stream()
                    .filter(table -> !older.contains(table))
                    .forEach(table -> table.writes().excuse(0, rightMillis + NOTICED_MILLIS));
        }
        api.until("right clocks", () -> api.nowMillis() > rightMillis);
        site.writer.burst(BackgroundWriter.BURST);
        times.add(api.nowMillis());
        api.sleep(Duration.ofSeconds(random.nextInt(5)));
        if (!(isAll && restarts)) {
            restores.failureOf(new PointInTime(site.any(site.expected.tables), site.any(times)));
        }
        resume(confirmer, times);
        site.cluster.setLeadersLevel(FeatureLevel.HIGHEST);
        if (!isAll && followsMajority) {
            List<RecoverableTable> kept =
                    older.stream().filter(site.expected.tables::contains).toList();
            times.forEach(
                    millis -> site.expected.points.add(new PointInTime(site.any(kept), millis)));
        } else if (size.compareTo(SET_BACK_MAX) <= 0) {
            release(beganMillis - size.plus(AHEAD_BEFORE).toMillis());
        } else if (isAhead) {
            release(isAll && restarts ? 0 : beganMillis);
        } else {
            release(
                    beganMillis
                            - lostByLongSetBack(size, isAll ? SET_BACK_MAX : Duration.ZERO)
                                    .toMillis());
        }
    }

    /** All clocks are behind from a start on. */
    void runBehind() {
        if (random.nextInt(3) == 0) {
            // After downtime, the clock of retention lags behind.
            site.stop();
            api.sleep(Duration.ofMinutes(20));
            site.start();
            api.sleep(Duration.ofMinutes(random.nextInt(2) * 3L));
        }
        StorageOptions right = site.archive().storage();
        Duration error = site.any(ERRORS);
        List<Long> times = new ArrayList<>(List.of(site.awaitWindows()));
        site.stop();
        setClocks(site.cluster.nodes(), error.negated());
        boolean keepsLocation = random.nextInt(3) == 0;
        site.restart(keepsLocation ? right : right.at(site.newName("place")));
        site.createTable();
        for (int i = 0; i < 2; i++) {
            times.add(api.nowMillis());
            site.writer.burst(2 * BackgroundWriter.BURST);
            api.sleep(Duration.ofSeconds(random.nextInt(8)));
        }
        boolean stops = random.nextInt(3) > 0;
        if (stops) {
            site.stop();
        }
        setClocks(site.cluster.nodes(), Duration.ZERO);
        if (!stops) {
            noteCorrection(error);
        }
        boolean movesOn = stops && random.nextInt(3) == 0;
        // A new table or epoch has no earlier time that the slow clocks could contradict.
        List<RecoverableTable> tables = site.expected.tables;
        (keepsLocation && !movesOn ? List.of(tables.getLast()) : tables)
                .forEach(table -> table.writes().excuse(0, api.nowMillis() + NOTICED_MILLIS));
        if (stops) {
            site.restart(movesOn ? right.at(site.newName("place")) : right);
        }
        resume(new ClockConfirmer(false, 0), times);
        if (keepsLocation && site.archive().storage().equals(right)) {
            release(
                    times.getFirst()
                            - (error.compareTo(SET_BACK_MAX) <= 0
                                            ? error.plus(AHEAD_BEFORE)
                                            : lostByLongSetBack(error, SET_BACK_MAX))
                                    .toMillis());
        } else {
            site.hasMovedWhileBehind |= !keepsLocation;
            site.expected.points.clear();
            api.losses().stream()
                    .filter(loss -> loss.kind() == LossKind.WINDOW)
                    .forEach(site::accept);
        }
    }

    /** All clocks are ahead during one incarnation, and right in the next. */
    void runAhead() {
        Duration error = site.any(RUN_AHEAD_ERRORS);
        long beganMillis = api.nowMillis();
        site.stop(site.any(List.of(SimulatedNode.Crash.values())));
        setClocks(site.cluster.nodes(), error);
        api.sleep(Duration.ofSeconds(1));
        site.start();
        List<Long> times = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            site.writer.burst(BackgroundWriter.BURST);
            times.add(api.nowMillis());
            api.sleep(Duration.ofSeconds(2 + 70L * random.nextInt(2)));
        }
        site.stop(SimulatedNode.Crash.PROCESS);
        setClocks(site.cluster.nodes(), Duration.ZERO);
        // Nothing shows a clock that was ahead once its timestamps have passed.
        if (error.compareTo(MARGIN) < 0 || random.nextBoolean()) {
            api.sleep(error.plusSeconds(random.nextInt(300)));
            site.expected.tables.forEach(
                    table -> table.writes().excuse(beganMillis, api.nowMillis()));
        }
        site.start();
        resume(new ClockConfirmer(true, api.nowMillis()), times);
        release(error.compareTo(SET_BACK_MAX) <= 0 ? beganMillis - AHEAD_BEFORE.toMillis() : 0);
    }

    private void setClocks(List<SimulatedNode> nodes, Duration error) {
        site.note(
                "the clocks of %s are off by %s"
                        .formatted(nodes.stream().map(SimulatedNode::name).toList(), error));
        nodes.forEach(node -> node.wallClock().setErrorMillis(error.toMillis()));
    }

    private void noteCorrection(Duration behind) {
        if (behind.compareTo(SET_BACK_MAX) > 0) {
            site.corrections.add(new Site.ClockCorrection(api.nowMillis(), site.starts()));
        }
    }

    /** Confirms the clock again and again, from some seconds after its correction on. */
    private final class ClockConfirmer {
        private boolean isNeeded;

        ClockConfirmer(boolean isNeeded, long rightMillis) {
            this.isNeeded = isNeeded;
            confirmAfter(
                    Duration.ofMillis(Math.max(0, rightMillis - api.nowMillis()))
                            .plusSeconds(3 + random.nextInt(10)));
        }

        private void confirmAfter(Duration time) {
            site.simulation.after(
                    time.toNanos(),
                    () -> {
                        if (isNeeded) {
                            api.send(
                                    new OperatorRequest(Operation.ACCEPT_LOSS, AcceptLoss.FUTURE),
                                    _ -> {});
                            confirmAfter(Duration.ofSeconds(2));
                        }
                    });
        }
    }

    /** Waits for new points in time, and restores those of the incident unless they are refused. */
    private void resume(ClockConfirmer confirmer, List<Long> times) {
        claims.checkObjects();
        site.awaitWindows();
        confirmer.isNeeded = false;
        for (RecoverableTable table : site.expected.tables) {
            times.forEach(millis -> claims.check(new PointInTime(table, millis)));
        }
    }

    /**
     * Returns the time that may be lost. Clocks that are set back into an earlier gap lose all
     * times from there on.
     */
    private Duration lostByLongSetBack(Duration error, Duration otherwise) {
        return site.mayHaveClockGap ? error : otherwise;
    }

    /**
     * Allows the points from this time on to be refused for a wrong clock, if the cluster reports
     * that.
     */
    private void release(long fromMillis) {
        site.mayHaveClockGap = true;
        for (PointInTime point : List.copyOf(site.expected.points)) {
            if (point.millis() >= fromMillis - MARGIN.toMillis()) {
                claims.releaseIfClockRefuses(point, restores.failureOf(point));
            }
        }
        claims.acceptUncoveredLosses();
    }
}
