package dev.stator.simulator.recovery;

import dev.stator.core.operations.admin.OperatorRequest;
import dev.stator.core.operations.api.BackupResponse.Status;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.wire.ArchiveListing;
import dev.stator.core.wire.ArchiveStatus;
import dev.stator.core.wire.ArchivedMoments;
import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.model.admin.ArchiveCall.Loss;
import dev.stator.model.admin.ControlCall.AcceptLoss;
import dev.stator.model.error.ApiError;
import dev.stator.simulator.cluster.SimulatedArchive.Keeping;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.SimulatedObjectStore;
import dev.stator.simulator.cluster.SimulatedObjectStore.Conditions;
import dev.stator.simulator.cluster.SimulatedPlace;
import dev.stator.simulator.cluster.SimulatedPlace.WrongAnswer;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.recovery.BrokenPromise.Rule;
import dev.stator.simulator.recovery.Promises.Moment;
import dev.stator.simulator.recovery.Promises.Saved;
import dev.stator.simulator.recovery.Promises.Table;
import dev.stator.storage.archive.objects.ObjectStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Brings incidents upon one cluster. After each, all objects are back and all clocks are right. */
final class Incidents {
    private static final int BURST = 30;
    private static final int DAMAGED_MAX = 3;

    private static final int SLEEP_HOURS_MIN = 12;

    /** An original must run again within seven days, or a copy may take from it. */
    private static final int SLEEP_HOURS_MAX = 6 * 24;

    /** So many of the longest sleeps outlast every window and every system backup. */
    private static final int SLEEPS_MAX = 8;

    /** The archivist takes an object for damaged after five minutes. */
    private static final Duration FAILING = Duration.ofMinutes(6);

    private static final List<Duration> CLOCK_ERRORS =
            List.of(
                    Duration.ofMinutes(2),
                    Duration.ofHours(1),
                    Duration.ofDays(40),
                    Duration.ofDays(365));

    private static final List<Duration> RUN_AHEAD_ERRORS =
            List.of(Duration.ofSeconds(8), Duration.ofMinutes(2), Duration.ofMinutes(20));

    private final Site site;
    private final Api api;
    private final SplittableRandom random;
    private final ClaimChecker claims;
    private final Restores restores;
    private boolean wasCopied;

    Incidents(Site site) {
        this.site = site;
        this.api = site.api;
        this.random = site.random;
        this.claims = new ClaimChecker(site);
        this.restores = new Restores(site);
    }

    /**
     * Runs an incident and the check after it, and returns the incidents of the cluster that goes
     * on.
     */
    Incidents run(Incident incident) {
        site.writer.burst(BURST);
        claims.renew();
        if (random.nextInt(4) == 0) {
            replaceTable(() -> {});
        }
        site.note("incident " + incident);
        Incidents next = this;
        switch (incident) {
            case WRONG_ANSWERS -> wrongAnswers();
            case DAMAGE -> damageFor(site.archive().place());
            case FAILING_OBJECT -> failingObject();
            case ACCEPTED_LOSS -> acceptedLoss();
            case OUTAGE -> outage();
            case CLOCK_AHEAD -> wrongClock(site.any(CLOCK_ERRORS));
            case RUN_BEHIND -> runBehind();
            case RUN_AHEAD -> runAhead();
            case CLOCK_BEHIND -> wrongClock(site.any(CLOCK_ERRORS).negated());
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

    private void replaceTable(Runnable afterDeletion) {
        Table table = site.any(site.promises.tables);
        long deletedMillis = api.nowMillis();
        site.delete(table);
        afterDeletion.run();
        site.awaitSystemBackup(table, deletedMillis);
        site.createTable();
        site.writer.burst(BURST);
        claims.renew();
        site.promises.expire(api.nowMillis());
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
                    Rule.LOSSES, "%s changes %s to %s".formatted(during, before, changed.get()));
        }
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
        for (Loss loss : losses) {
            site.note("accepts the loss of " + loss.detail());
            site.simulation.happened(RareEvent.LOSS_ACCEPTED);
            api.until(
                    "the acceptance",
                    () ->
                            !api.ask(
                                            new OperatorRequest(
                                                    Operation.ACCEPT_LOSS,
                                                    new AcceptLoss(loss.id())))
                                    .is(ApiError.ResourceInUse.class));
        }
        for (Saved backup : site.promises.backups) {
            if (backup.isAmong(losses)
                    && api.backup(backup.arn())
                            .filter(told -> told.status() == Status.DELETED)
                            .isEmpty()) {
                throw new BrokenPromise(Rule.LOSSES, backup + " is given up, and not DELETED");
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
                        site.restart();
                    }
                    api.ask(
                            new OperatorRequest(
                                    Operation.DESCRIBE_ARCHIVE, new DescribeArchive(true)));
                    site.writer.burst(10 * BURST);
                });
        replaceTable(() -> {
            api.pass(Duration.ofSeconds(random.nextInt(10)));
            store.setConditions(Conditions.CALM);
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

    private void wrongClock(Duration error) {
        List<SimulatedNode> nodes =
                random.nextBoolean()
                        ? site.cluster.nodes()
                        : List.of(site.any(site.cluster.nodes()));
        site.note(
                "the clocks of %s are off by %s"
                        .formatted(nodes.stream().map(SimulatedNode::name).toList(), error));
        site.simulation.happened(
                error.isNegative()
                        ? RareEvent.WALL_CLOCK_HOURS_BEHIND
                        : RareEvent.WALL_CLOCK_HOURS_AHEAD);
        nodes.forEach(node -> node.wallClock().setErrorMillis(error.toMillis()));
        if (random.nextInt(4) == 0) {
            site.restart();
        }
        site.writer.burst(BURST);
        List<Long> times = new ArrayList<>(List.of(api.nowMillis()));
        Duration wrongFor = Duration.ofSeconds(20).dividedBy(1L << random.nextInt(6));
        long rightMillis = api.nowMillis() + wrongFor.toMillis();
        site.simulation.after(
                wrongFor.toNanos(),
                () -> {
                    nodes.forEach(node -> node.wallClock().setErrorMillis(0));
                    site.note("the clocks are right");
                });
        switch (random.nextInt(4)) {
            case 0 -> site.backUp(site.any(site.promises.tables));
            case 1 -> replaceTable(() -> api.pass(wrongFor));
            default -> {}
        }
        if (error.isPositive()) {
            site.promises.aheadMillis.put(rightMillis, rightMillis + error.toMillis());
        }
        api.until("right clocks", () -> api.nowMillis() > rightMillis);
        site.writer.burst(BURST);
        times.add(api.nowMillis());
        api.pass(Duration.ofSeconds(random.nextInt(5)));
        restores.failureOf(new Moment(site.any(site.promises.tables), site.any(times)));
        claims.checkObjects();
        site.awaitWindows();
        for (Table table : site.promises.tables) {
            times.forEach(millis -> claims.check(new Moment(table, millis)));
        }
        if (error.equals(CLOCK_ERRORS.getFirst().negated())) {
            Duration doubted = nodes.size() > 1 ? Duration.ofHours(1) : Duration.ofMinutes(1);
            releaseDoubtedMoments(times.getFirst() + error.minus(doubted).toMillis());
        }
    }

    /**
     * A clock that is set back a little may have been ahead, so the time before may be refused for
     * it.
     */
    private void releaseDoubtedMoments(long fromMillis) {
        site.promises.moments.removeIf(moment ->
                moment.millis() >= fromMillis
                        && restores.failureOf(moment)
                                .filter(why -> why.contains(ArchivedMoments.WRONG_CLOCK))
                                .isPresent());
    }

    private void runBehind() {
        if (random.nextInt(3) == 0) {
            // Downtime leaves the time of retention behind.
            site.stop();
            api.pass(Duration.ofMinutes(20));
            site.start();
            api.pass(Duration.ofMinutes(random.nextInt(2) * 3L));
        }
        Keeping right = site.archive().keeping();
        Duration error = site.any(CLOCK_ERRORS);
        if (error.equals(CLOCK_ERRORS.getFirst()) && random.nextBoolean()) {
            // Only the archive then has a time above the slow clock's.
            site.writer.stop();
            api.pass(error.plusSeconds(30));
        }
        List<Long> times = new ArrayList<>(List.of(site.awaitWindows()));
        site.stop();
        site.note("all clocks are behind by " + error);
        site.cluster.nodes().forEach(node -> node.wallClock().setErrorMillis(-error.toMillis()));
        site.restart(random.nextInt(3) == 0 ? right : right.at(site.newName("place")));
        site.createTable();
        for (int i = 0; i < 2; i++) {
            times.add(api.nowMillis());
            site.writer.burst(2 * BURST);
            api.pass(Duration.ofSeconds(random.nextInt(8)));
        }
        boolean stops = random.nextInt(3) > 0;
        if (stops) {
            site.stop();
        }
        site.cluster.nodes().forEach(node -> node.wallClock().setErrorMillis(0));
        site.note("the clocks are right");
        if (stops) {
            site.restart(random.nextInt(3) == 0 ? right.at(site.newName("place")) : right);
        }
        claims.checkObjects();
        site.awaitWindows();
        for (Table table : site.promises.tables) {
            times.forEach(millis -> claims.check(new Moment(table, millis)));
        }
        if (error.equals(CLOCK_ERRORS.getFirst())) {
            releaseDoubtedMoments(times.getFirst() - error.plusMinutes(1).toMillis());
        }
    }

    private void runAhead() {
        Duration error = site.any(RUN_AHEAD_ERRORS);
        site.stop(site.any(List.of(SimulatedNode.Crash.values())));
        site.note("all clocks are ahead by " + error);
        site.cluster.nodes().forEach(node -> node.wallClock().setErrorMillis(error.toMillis()));
        api.pass(Duration.ofSeconds(1));
        site.start();
        List<Long> times = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            site.writer.burst(BURST);
            times.add(api.nowMillis());
            api.pass(Duration.ofSeconds(2 + 70L * random.nextInt(2)));
        }
        site.stop(SimulatedNode.Crash.PROCESS);
        site.cluster.nodes().forEach(node -> node.wallClock().setErrorMillis(0));
        site.note("the clocks are right");
        long reachedMillis = api.nowMillis() + error.plusMinutes(2).toMillis();
        api.pass(error.plusSeconds(random.nextInt(300)));
        site.promises.aheadMillis.put(api.nowMillis(), reachedMillis);
        site.start();
        claims.checkObjects();
        site.awaitWindows();
        for (Table table : site.promises.tables) {
            times.forEach(millis -> claims.check(new Moment(table, millis)));
        }
    }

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
        site.writer.burst(3 * BURST);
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
        copy.writer.burst(BURST);
        List.copyOf(copy.promises.backups).forEach(copy::delete);
        copy.delete(copy.any(copy.promises.tables));
        copy.shortenPeriods();
        if (startsFirst) {
            if (random.nextInt(4) > 0) {
                passDays(List.of(copy));
            }
            site.start();
        }
        site.writer.burst(BURST);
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
        site.writer.burst(5 * BURST);
        api.pass(Duration.ofSeconds(5));
        site.writer.burst(5 * BURST);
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
        site.writer.burst(BURST);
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
