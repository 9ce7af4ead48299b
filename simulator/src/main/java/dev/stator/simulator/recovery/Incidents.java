package dev.stator.simulator.recovery;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.BackupResponse.Status;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.model.admin.ArchiveCall.Loss;
import dev.stator.protocol.archive.ArchiveListing;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.check.Words;
import dev.stator.simulator.cluster.SimulatedArchive.Keeping;
import dev.stator.simulator.cluster.SimulatedObjectStore;
import dev.stator.simulator.cluster.SimulatedObjectStore.Conditions;
import dev.stator.simulator.cluster.SimulatedPlace;
import dev.stator.simulator.cluster.SimulatedPlace.WrongAnswer;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.recovery.Promises.Moment;
import dev.stator.simulator.recovery.Promises.Saved;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Brings incidents upon one cluster. After each, all objects are back and all clocks are right. */
final class Incidents {
    private static final int DAMAGED_MAX = 3;

    private static final int SLEEP_HOURS_MIN = 12;

    /** An original must run again within seven days, or a copy may take from it. */
    private static final int SLEEP_HOURS_MAX = 6 * 24;

    /** So many of the longest sleeps outlast every window and every system backup. */
    private static final int SLEEPS_MAX = 8;

    /** The archivist takes an object for damaged after five minutes. */
    private static final Duration FAILING = Duration.ofMinutes(6);

    private final Site site;
    private final Api api;
    private final SplittableRandom random;
    private final ClaimChecker claims;
    private final Restores restores;
    private final ClockIncidents clocks;
    private boolean wasCopied;

    Incidents(Site site) {
        this.site = site;
        this.api = site.api;
        this.random = site.random;
        this.claims = new ClaimChecker(site);
        this.restores = new Restores(site);
        this.clocks = new ClockIncidents(site);
    }

    /**
     * Runs an incident and the check after it, and returns the incidents of the cluster that goes
     * on.
     */
    Incidents run(Incident incident) {
        site.writer.burst(Writer.BURST);
        claims.renew();
        if (random.nextInt(4) == 0) {
            claims.replaceTable(() -> {});
        }
        site.note("incident " + incident);
        Incidents next = this;
        switch (incident) {
            case WRONG_ANSWERS -> wrongAnswers();
            case DAMAGE -> {
                new StoreFaults(site).backUpOverMissingFile();
                damageFor(site.archive().place());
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
            case WRONG_PLACE -> wrongPlace();
            case MOVE -> move();
            case RETENTION -> retention();
            case SIZE_BOUND -> sizeBound();
            case TRANSFER -> transfer();
            case DISASTER -> next = disaster();
            case DISASTER_BESIDE_COPY -> next = disasterBesideCopy();
        }
        next.site.note("the incident is over");
        next.claims.renew();
        next.claims.checkWhole();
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
            Site.sleep(
                    Duration.ofHours(random.nextInt(SLEEP_HOURS_MIN, SLEEP_HOURS_MAX / 2)),
                    running);
        }
    }

    private static void passWeeks(List<Site> running) {
        for (int i = 0; i < SLEEPS_MAX; i++) {
            Site.sleep(Duration.ofHours(SLEEP_HOURS_MAX), running);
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
                                                site.promises.backups.stream()
                                                        .anyMatch(backup ->
                                                                now.get(backup.arn())
                                                                        != before.get(
                                                                                backup.arn()))));
        if (changed.isPresent()) {
            throw new BrokenPromise(
                    Property.LOSSES, during + " changes " + changes(before, changed.get()));
        }
    }

    private static String changes(Map<String, Status> before, Map<String, Status> after) {
        return Words.list(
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
        site.archive().place().answerWronglyOnce(random.nextDouble(0.2, 1));
        if (random.nextBoolean()) {
            site.restart();
        }
        claims.checkWhole();
        site.archive().place().repair();
    }

    /** Most objects are small and soon replaced, so the choice mostly prefers large ones. */
    private String anyObject(SimulatedPlace place) {
        List<ObjectStore.Listed> objects = place.contents().list("", "", ObjectStore.LIST_MAX);
        return Stream.generate(() -> site.any(objects))
                .limit(random.nextInt(3) == 0 ? 1 : objects.size())
                .max(Comparator.comparingLong(ObjectStore.Listed::sizeBytes))
                .orElseThrow()
                .name();
    }

    private void damageOne(SimulatedPlace place) {
        String name = anyObject(place);
        switch (random.nextInt(5)) {
            case 0, 1 -> place.lose(name);
            case 2, 3 -> place.alter(name);
            default -> place.answerWrongly(name, WrongAnswer.NO_SUCH_KEY);
        }
    }

    private void damageFor(SimulatedPlace place) {
        for (int left = random.nextInt(DAMAGED_MAX); left >= 0; left--) {
            damageOne(place);
        }
        if (random.nextBoolean()) {
            restores.failureOf(site.any(site.promises.backups));
            restores.failureOfTransfer(site.any(site.promises.moments));
        }
        claims.check();
        if (random.nextBoolean()) {
            claims.renew();
        }
        if (random.nextBoolean()) {
            keepStatuses("a restart", site::restart);
            mayPassDays(List.of(site));
            claims.check();
        }
        place.repair();
    }

    private void failingObject() {
        SimulatedPlace place = site.archive().place();
        place.answerWrongly(anyObject(place), WrongAnswer.SERVER_ERROR);
        api.ask(new OperatorRequest(Operation.DESCRIBE_ARCHIVE, new DescribeArchive(true)));
        api.pass(FAILING);
        claims.check();
        if (random.nextBoolean()) {
            site.restart();
            api.pass(Duration.ofSeconds(5));
        }
        place.repair();
    }

    private void acceptedLoss() {
        SimulatedPlace place = site.archive().place();
        place.lose(anyObject(place));
        claims.check();
        List<Loss> losses = api.losses();
        ArchiveListing before = api.archive();
        losses.forEach(site::accept);
        for (Saved backup : site.promises.backups) {
            if (backup.isAmong(losses)
                    && api.backup(backup.arn())
                            .filter(told -> told.status() == Status.DELETED)
                            .isEmpty()) {
                throw new BrokenPromise(Property.LOSSES, backup + " is given up, and not DELETED");
            }
        }
        site.promises.backups.removeIf(backup -> backup.isAmong(losses));
        site.promises.moments.removeIf(
                moment -> moment.isAmong(losses) && !ClaimChecker.isInWindow(moment, before));
    }

    private void outage() {
        SimulatedObjectStore store = site.archive().store();
        keepStatuses(
                "an outage",
                () -> {
                    store.setConditions(
                            new Conditions(
                                    Conditions.CALM.callNanosMax(),
                                    0,
                                    Set.copyOf(site.cluster.nodeIds())));
                    if (random.nextBoolean()) {
                        new StoreFaults(site).restart();
                    }
                    api.ask(
                            new OperatorRequest(
                                    Operation.DESCRIBE_ARCHIVE, new DescribeArchive(true)));
                    site.writer.burst(10 * Writer.BURST);
                });
        claims.replaceTable(() -> {
            if (random.nextBoolean()) {
                new StoreFaults(site)
                        .deleteBeforeFirstCopy(() -> store.setConditions(Conditions.CALM));
            } else {
                api.pass(Duration.ofSeconds(random.nextInt(10)));
                store.setConditions(Conditions.CALM);
            }
        });
    }

    private void transfer() {
        SimulatedObjectStore store = site.archive().store();
        store.setConditions(
                new Conditions(Conditions.CALM.callNanosMax(), random.nextDouble(0.1), Set.of()));
        site.archive().place().answerWronglyOnce(random.nextDouble(0.5));
        for (Moment moment : site.promises.moments) {
            ClaimChecker.demand(
                    moment + " is exported and imported", restores.failureOfTransfer(moment));
        }
        site.archive().place().repair();
        store.setConditions(Conditions.CALM);
    }

    // ---- Time

    private void retention() {
        List<Moment> before = List.copyOf(site.promises.moments);
        passDays(List.of(site));
        claims.renew();
        if (random.nextBoolean()) {
            passWeeks(List.of(site));
        }
        for (Moment moment : before) {
            if (restores.failureOf(moment).isPresent()) {
                site.simulation.happened(RareEvent.MOMENT_EXPIRED);
            }
        }
    }

    /** A bound may take any moment, and no backup. */
    private void sizeBound() {
        Keeping usual = site.archive().keeping();
        long storedBytes =
                api.await("the archive's size", () -> api.archive().status())
                        .manifest()
                        .storedBytes();
        List<Moment> before = List.copyOf(site.promises.moments);
        site.promises.moments.clear();
        site.restart(usual.within(1 + (long) (storedBytes * random.nextDouble(0.5, 3))));
        site.writer.burst(3 * Writer.BURST);
        site.backUp(site.any(site.promises.tables));
        claims.check();
        for (Moment moment : before) {
            if (restores.failureOf(moment).isPresent()) {
                site.simulation.happened(RareEvent.WINDOW_SHORTENED);
            }
        }
        site.restart(usual);
    }

    // ---- Copies and places

    /** Returns a copy that runs beside the original, and has deleted its backups. */
    private Site copy(boolean startsFirst) {
        wasCopied = true;
        site.simulation.happened(RareEvent.CLUSTER_COPIED);
        site.stop();
        Site copy = site.copy();
        if (!startsFirst) {
            site.start();
            api.pass(Duration.ofSeconds(random.nextInt(4)));
        }
        copy.start();
        copy.writer.burst(Writer.BURST);
        List.copyOf(copy.promises.backups).forEach(copy::delete);
        copy.delete(copy.any(copy.promises.tables));
        copy.shortenPeriods();
        if (startsFirst) {
            if (random.nextInt(4) > 0) {
                passDays(List.of(copy));
            }
            site.start();
        }
        site.writer.burst(Writer.BURST);
        site.awaitWindows();
        mayPassDays(List.of(site, copy));
        ClaimChecker ofCopy = new ClaimChecker(copy);
        ofCopy.renew();
        ofCopy.check();
        api.until(
                "the original to tell of its copy",
                () ->
                        api.archive().status().stream()
                                .flatMap(status -> status.findings().stream())
                                .anyMatch(finding ->
                                        finding.kind() == ArchiveStatus.Finding.Kind.COPY));
        return copy;
    }

    private void wrongPlace() {
        // A start spools again what the logs still have, which would hide a loss.
        site.writer.burst(5 * Writer.BURST);
        api.pass(Duration.ofSeconds(5));
        site.writer.burst(5 * Writer.BURST);
        Keeping right = site.archive().keeping();
        String name = site.newName("place");
        boolean isMissing = random.nextInt(3) == 0;
        site.archive().store().place(name).setMissing(isMissing);
        // A volume that is not mounted is an empty place of the right name.
        boolean isUnmounted = random.nextBoolean();
        site.simulation.happened(RareEvent.WRONG_PLACE);
        site.stop();
        if (isUnmounted) {
            site.archive().store().swap(right.place(), name);
        }
        site.restart(isUnmounted ? right : right.at(name));
        site.writer.burst(Writer.BURST);
        if (isMissing || random.nextBoolean()) {
            api.pass(Duration.ofSeconds(random.nextInt(10)));
        } else if (isUnmounted) {
            claims.check();
        } else {
            claims.renew();
            claims.checkWhole();
        }
        site.stop();
        if (isUnmounted) {
            site.archive().store().swap(right.place(), name);
        }
        site.restart(right);
    }

    private void move() {
        SimulatedPlace former = site.archive().place();
        site.restart(site.archive().keeping().at(site.newName("place")));
        claims.renew();
        damageFor(former);
    }

    private Incidents disaster() {
        boolean isNoticed = random.nextInt(3) == 0;
        if (isNoticed) {
            damageOne(site.archive().place());
            claims.checkObjects();
        }
        Disaster disaster = new Disaster(site, wasCopied);
        if (!isNoticed) {
            damageOne(site.archive().place());
        }
        disaster.restore(true).stop();
        site.archive().place().repair();
        site.archive().place().answerWronglyOnce(random.nextInt(2) * 0.3);
        Site successor = disaster.restore(false);
        site.archive().place().repair();
        return new Incidents(successor);
    }

    private Incidents disasterBesideCopy() {
        Site copy = copy(random.nextBoolean());
        Disaster disaster = new Disaster(site, true);
        copy.awaitWindows();
        Site successor = disaster.restore(false);
        copy.stop();
        return new Incidents(successor);
    }
}
