package dev.stator.simulator.recovery;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.BackupResponse.Status;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.model.admin.ArchiveCall.Loss;
import dev.stator.protocol.archive.ArchiveListing;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.simulator.check.Descriptions;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.cluster.SimulatedArchive.StorageOptions;
import dev.stator.simulator.cluster.SimulatedLocation;
import dev.stator.simulator.cluster.SimulatedLocation.WrongAnswer;
import dev.stator.simulator.cluster.SimulatedObjectStore;
import dev.stator.simulator.cluster.SimulatedObjectStore.Conditions;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.recovery.Expectations.ExpectedBackup;
import dev.stator.simulator.recovery.Expectations.PointInTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Runs incidents on one cluster. After each, all objects are restored and all clocks are right. */
final class IncidentRunner {
    private static final int DAMAGED_MAX = 3;

    private static final int SLEEP_HOURS_MIN = 12;

    /** An original must run again within seven days, or a copy may delete objects that it needs. */
    private static final int SLEEP_HOURS_MAX = 6 * 24;

    /** So many of the longest sleeps outlast every window and every system backup. */
    private static final int SLEEPS_MAX = 8;

    /** The archiver takes an object for damaged after five minutes. */
    private static final Duration FAILING = Duration.ofMinutes(6);

    private final Site site;
    private final BlockingApi api;
    private final SplittableRandom random;
    private final ClaimChecker claims;
    private final RestoreRunner restores;
    private final ClockIncidents clocks;
    private boolean wasCopied;

    IncidentRunner(Site site) {
        this.site = site;
        this.api = site.api;
        this.random = site.random;
        this.claims = new ClaimChecker(site);
        this.restores = new RestoreRunner(site);
        this.clocks = new ClockIncidents(site);
    }

    /**
     * Runs an incident and the check after it, and returns the runner for the surviving cluster.
     */
    IncidentRunner run(RecoveryIncident incident) {
        site.writer.burst(BackgroundWriter.BURST);
        claims.addPointAndBackup();
        if (random.nextInt(4) == 0) {
            claims.replaceTable(() -> {});
        }
        site.note("incident " + incident);
        IncidentRunner next = this;
        switch (incident) {
            case WRONG_ANSWERS -> wrongAnswers();
            case DAMAGE -> {
                new StoreFaultChecks(site).backUpOverMissingFile();
                damageFor(site.archive().location());
            }
            case FAILING_OBJECT -> failingObject();
            case ACCEPTED_LOSS -> acceptedLoss();
            case OUTAGE -> outage();
            case CLOCK_AHEAD -> clocks.jump(true);
            case RUN_BEHIND -> clocks.runBehind();
            case RUN_AHEAD -> clocks.runAhead();
            case CLOCK_BEHIND -> clocks.jump(false);
            case COPY_FIRST -> copy(true).stop();
            case COPY_SECOND -> copy(false).stop();
            case WRONG_PLACE -> wrongLocation();
            case MOVE -> move();
            case RETENTION -> retention();
            case SIZE_BOUND -> sizeBound();
            case TRANSFER -> exportAndImport();
            case DISASTER -> next = disaster();
            case DISASTER_BESIDE_COPY -> next = disasterBesideCopy();
        }
        next.site.note("the incident is over");
        next.claims.addPointAndBackup();
        next.claims.checkIntact();
        return next;
    }

    /** Lets no time pass, or days, or more than any period. */
    private void mayPassDays(List<Site> running) {
        switch (random.nextInt(3)) {
            case 0 -> passDays(running);
            case 1 -> passWeeks(running);
            default -> {}
        }
    }

    private void passDays(List<Site> running) {
        for (int i = 0; i < 2; i++) {
            Site.fastForward(
                    Duration.ofHours(random.nextInt(SLEEP_HOURS_MIN, SLEEP_HOURS_MAX / 2)),
                    running);
        }
    }

    private static void passWeeks(List<Site> running) {
        for (int i = 0; i < SLEEPS_MAX; i++) {
            Site.fastForward(Duration.ofHours(SLEEP_HOURS_MAX), running);
        }
    }

    /** No backup may change its status during an action, nor in the seconds after it. */
    private void keepStatuses(String during, Runnable action) {
        Map<String, Status> before = claims.statuses();
        action.run();
        Optional<Map<String, Status>> changed =
                api.poll(
                        Duration.ofSeconds(6),
                        () ->
                                Optional.of(claims.statuses())
                                        .filter(now ->
                                                site.expected.backups.stream()
                                                        .anyMatch(backup ->
                                                                now.get(backup.arn())
                                                                        != before.get(
                                                                                backup.arn()))));
        if (changed.isPresent()) {
            throw new ViolationException(
                    Property.LOSSES, during + " changes " + changes(before, changed.get()));
        }
    }

    private static String changes(Map<String, Status> before, Map<String, Status> after) {
        return Descriptions.list(
                Stream.concat(before.keySet().stream(), after.keySet().stream())
                        .distinct()
                        .filter(arn -> before.get(arn) != after.get(arn))
                        .toList(),
                arn ->
                        "%s from %s to %s"
                                .formatted(
                                        arn,
                                        Objects.toString(before.get(arn), "unlisted"),
                                        Objects.toString(after.get(arn), "unlisted")));
    }

    // ---- The store

    private void wrongAnswers() {
        site.archive().location().answerWronglyOnce(random.nextDouble(0.2, 1));
        if (random.nextBoolean()) {
            site.restart();
        }
        claims.checkIntact();
        site.archive().location().repair();
    }

    /** Most objects are small and soon replaced, so the choice mostly prefers large ones. */
    private String anyObject(SimulatedLocation location) {
        List<ObjectStore.Listed> objects = location.contents().list("", "", ObjectStore.LIST_MAX);
        return Stream.generate(() -> site.any(objects))
                .limit(random.nextInt(3) == 0 ? 1 : objects.size())
                .max(Comparator.comparingLong(ObjectStore.Listed::sizeBytes))
                .orElseThrow()
                .name();
    }

    private void damageOne(SimulatedLocation location) {
        String name = anyObject(location);
        switch (random.nextInt(5)) {
            case 0, 1 -> location.lose(name);
            case 2, 3 -> location.alter(name);
            default -> location.answerWrongly(name, WrongAnswer.NO_SUCH_KEY);
        }
    }

    private void damageFor(SimulatedLocation location) {
        for (int left = random.nextInt(DAMAGED_MAX); left >= 0; left--) {
            damageOne(location);
        }
        if (random.nextBoolean()) {
            restores.failureOf(site.any(site.expected.backups));
            restores.failureOfExportImport(site.any(site.expected.points));
        }
        claims.check();
        if (random.nextBoolean()) {
            claims.addPointAndBackup();
        }
        if (random.nextBoolean()) {
            keepStatuses("a restart", site::restart);
            mayPassDays(List.of(site));
            claims.check();
        }
        location.repair();
    }

    private void failingObject() {
        SimulatedLocation location = site.archive().location();
        location.answerWrongly(anyObject(location), WrongAnswer.SERVER_ERROR);
        api.ask(new OperatorRequest(Operation.DESCRIBE_ARCHIVE, new DescribeArchive(true)));
        api.sleep(FAILING);
        claims.check();
        if (random.nextBoolean()) {
            site.restart();
            api.sleep(Duration.ofSeconds(5));
        }
        location.repair();
    }

    private void acceptedLoss() {
        SimulatedLocation location = site.archive().location();
        location.lose(anyObject(location));
        claims.check();
        List<Loss> losses = api.losses();
        ArchiveListing before = api.archive();
        losses.forEach(site::accept);
        for (ExpectedBackup backup : site.expected.backups) {
            if (backup.isAmong(losses)
                    && api.backup(backup.arn())
                            .filter(reply -> reply.status() == Status.DELETED)
                            .isEmpty()) {
                throw new ViolationException(
                        Property.LOSSES, backup + " is given up, and not DELETED");
            }
        }
        site.expected.backups.removeIf(backup -> backup.isAmong(losses));
        site.expected.points.removeIf(
                point -> point.isAmong(losses) && !ClaimChecker.isInWindow(point, before));
    }

    private void outage() {
        SimulatedObjectStore store = site.archive().store();
        keepStatuses(
                "an outage",
                () -> {
                    store.setConditions(
                            new Conditions(
                                    Conditions.HEALTHY.callNanosMax(),
                                    0,
                                    Set.copyOf(site.cluster.nodeIds())));
                    if (random.nextBoolean()) {
                        new StoreFaultChecks(site).restart();
                    }
                    api.ask(
                            new OperatorRequest(
                                    Operation.DESCRIBE_ARCHIVE, new DescribeArchive(true)));
                    site.writer.burst(10 * BackgroundWriter.BURST);
                });
        claims.replaceTable(() -> {
            if (random.nextBoolean()) {
                new StoreFaultChecks(site)
                        .deleteBeforeFirstCopy(() -> store.setConditions(Conditions.HEALTHY));
            } else {
                api.sleep(Duration.ofSeconds(random.nextInt(10)));
                store.setConditions(Conditions.HEALTHY);
            }
        });
    }

    private void exportAndImport() {
        SimulatedObjectStore store = site.archive().store();
        store.setConditions(
                new Conditions(
                        Conditions.HEALTHY.callNanosMax(), random.nextDouble(0.1), Set.of()));
        site.archive().location().answerWronglyOnce(random.nextDouble(0.5));
        for (PointInTime point : site.expected.points) {
            ClaimChecker.requireRestored(
                    point + " is exported and imported", restores.failureOfExportImport(point));
        }
        site.archive().location().repair();
        store.setConditions(Conditions.HEALTHY);
    }

    // ---- Time

    private void retention() {
        List<PointInTime> before = List.copyOf(site.expected.points);
        passDays(List.of(site));
        claims.addPointAndBackup();
        if (random.nextBoolean()) {
            passWeeks(List.of(site));
        }
        for (PointInTime point : before) {
            if (restores.failureOf(point).isPresent()) {
                site.simulation.happened(RareEvent.MOMENT_EXPIRED);
            }
        }
    }

    /** A size bound may remove any point in time, but no backup. */
    private void sizeBound() {
        StorageOptions usual = site.archive().storage();
        long storedBytes =
                api.await("the archive's size", () -> api.archive().status())
                        .manifest()
                        .storedBytes();
        List<PointInTime> before = List.copyOf(site.expected.points);
        site.expected.points.clear();
        site.restart(usual.within(1 + (long) (storedBytes * random.nextDouble(0.5, 3))));
        site.writer.burst(3 * BackgroundWriter.BURST);
        site.backUp(site.any(site.expected.tables));
        claims.check();
        for (PointInTime point : before) {
            if (restores.failureOf(point).isPresent()) {
                site.simulation.happened(RareEvent.WINDOW_SHORTENED);
            }
        }
        site.restart(usual);
    }

    // ---- Copies and locations

    /** Returns a copy that runs beside the original, and has deleted its backups. */
    private Site copy(boolean startsFirst) {
        wasCopied = true;
        site.simulation.happened(RareEvent.CLUSTER_COPIED);
        site.stop();
        Site copy = site.copy();
        if (!startsFirst) {
            site.start();
            api.sleep(Duration.ofSeconds(random.nextInt(4)));
        }
        copy.start();
        copy.writer.burst(BackgroundWriter.BURST);
        List.copyOf(copy.expected.backups).forEach(copy::delete);
        copy.delete(copy.any(copy.expected.tables));
        copy.shortenPeriods();
        if (startsFirst) {
            if (random.nextInt(4) > 0) {
                passDays(List.of(copy));
            }
            site.start();
        }
        site.writer.burst(BackgroundWriter.BURST);
        site.awaitWindows();
        mayPassDays(List.of(site, copy));
        ClaimChecker ofCopy = new ClaimChecker(copy);
        ofCopy.addPointAndBackup();
        ofCopy.check();
        api.until(
                "the original to report its copy",
                () ->
                        api.archive().status().stream()
                                .flatMap(status -> status.findings().stream())
                                .anyMatch(finding ->
                                        finding.kind() == ArchiveStatus.Finding.Kind.COPY));
        return copy;
    }

    private void wrongLocation() {
        // A start spools again what the logs still have, which would hide a loss.
        site.writer.burst(5 * BackgroundWriter.BURST);
        api.sleep(Duration.ofSeconds(5));
        site.writer.burst(5 * BackgroundWriter.BURST);
        StorageOptions right = site.archive().storage();
        String name = site.newName("place");
        boolean isMissing = random.nextInt(3) == 0;
        site.archive().store().location(name).setMissing(isMissing);
        // A volume that is not mounted is an empty location of the right name.
        boolean isUnmounted = random.nextBoolean();
        site.simulation.happened(RareEvent.WRONG_PLACE);
        site.stop();
        if (isUnmounted) {
            site.archive().store().swap(right.location(), name);
        }
        site.restart(isUnmounted ? right : right.at(name));
        site.writer.burst(BackgroundWriter.BURST);
        if (isMissing || random.nextBoolean()) {
            api.sleep(Duration.ofSeconds(random.nextInt(10)));
        } else if (isUnmounted) {
            claims.check();
        } else {
            claims.addPointAndBackup();
            claims.checkIntact();
        }
        site.stop();
        if (isUnmounted) {
            site.archive().store().swap(right.location(), name);
        }
        site.restart(right);
    }

    private void move() {
        SimulatedLocation former = site.archive().location();
        site.restart(site.archive().storage().at(site.newName("place")));
        claims.addPointAndBackup();
        damageFor(former);
    }

    private IncidentRunner disaster() {
        boolean isNoticed = random.nextInt(3) == 0;
        if (isNoticed) {
            damageOne(site.archive().location());
            claims.checkObjects();
        }
        Disaster disaster = new Disaster(site, wasCopied);
        if (!isNoticed) {
            damageOne(site.archive().location());
        }
        disaster.restore(true).stop();
        site.archive().location().repair();
        site.archive().location().answerWronglyOnce(random.nextInt(2) * 0.3);
        Site successor = disaster.restore(false);
        site.archive().location().repair();
        return new IncidentRunner(successor);
    }

    private IncidentRunner disasterBesideCopy() {
        Site copy = copy(random.nextBoolean());
        Disaster disaster = new Disaster(site, true);
        copy.awaitWindows();
        Site successor = disaster.restore(false);
        copy.stop();
        return new IncidentRunner(successor);
    }
}
