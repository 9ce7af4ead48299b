package dev.stator.simulator.recovery;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.Item;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.ClusterRestore;
import dev.stator.protocol.archive.ClusterRestore.Entry;
import dev.stator.protocol.archive.ClusterRestore.Page;
import dev.stator.protocol.archive.ClusterRestore.Query;
import dev.stator.protocol.archive.ClusterRestore.State;
import dev.stator.router.operations.ApiRequest;
import dev.stator.simulator.check.Descriptions;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.recovery.Expectations.ExpectedBackup;
import dev.stator.simulator.recovery.Expectations.PointInTime;
import dev.stator.simulator.recovery.Expectations.RecoverableTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Destroys every disk of a cluster, and restores it into new clusters with the requests of {@code
 * restore-cluster}.
 */
final class Disaster {
    private final Site lost;
    private final long epoch;

    /** All recovery windows have included this time. */
    private final long restorableMillis;

    private final boolean wasCopied;

    /** Ends the cluster, with some writes that no manifest has. */
    Disaster(Site lost, boolean wasCopied) {
        this.lost = lost;
        this.wasCopied = wasCopied;
        restorableMillis = lost.awaitWindows();
        epoch = lost.api.archive().epoch().orElseThrow().id();
        if (lost.random.nextBoolean()) {
            lost.backUp(lost.any(lost.expected.tables));
        }
        lost.writer.burst(lost.random.nextInt(30));
        lost.stop();
    }

    /**
     * Restores all that the plan calls ready, and returns the new cluster.
     *
     * @param isDamaged whether one object is lost or altered. The plan must still list everything
     */
    Site restore(boolean isDamaged) {
        Site site = lost.successor();
        site.start();
        Query query = query(site.random.nextLong(), Optional.empty(), Optional.empty());
        if (wasCopied && ask(site, query, List.of()).error().isPresent()) {
            site.simulation.happened(RareEvent.HISTORY_ASKED_FOR);
            query = query(site.random.nextLong(), Optional.of(epoch), Optional.empty());
        }
        Page plan = page(site, query, List.of());
        site.note("plans " + plan);
        long atMillis = plan.summary().atMillis();
        if (!isDamaged && atMillis < restorableMillis) {
            throw new ViolationException(
                    Property.DURABILITY,
                    "the windows had %d, but the plan %s"
                            .formatted(restorableMillis, describe(plan)));
        }
        run(
                site,
                query(
                        query.invocation(),
                        Optional.of(plan.summary().old().epoch()),
                        Optional.of(atMillis)),
                plan);
        lost.expected.expire(site.api.nowMillis());
        for (RecoverableTable table : lost.expected.tables) {
            if (isReady(plan, table.name(), isDamaged)) {
                Map<String, Item> items = site.api.scan(table.name());
                RestoreRunner.verify(new PointInTime(table, atMillis), items, site.api.nowMillis());
                site.use(table.name(), items);
            }
        }
        site.expected.restored.putAll(lost.expected.restored);
        for (ExpectedBackup backup : lost.expected.backups) {
            if (isReady(plan, backup.path(), isDamaged)) {
                ClaimChecker.requireRestored(
                        backup + " is ready", new RestoreRunner(site).failureOf(backup));
                site.expected.backups.add(backup);
            }
        }
        site.simulation.happened(RareEvent.CLUSTER_RESTORED);
        return site;
    }

    private Query query(long invocation, Optional<Long> chosen, Optional<Long> atMillis) {
        return new Query(
                invocation,
                lost.archive().storage().location(),
                Optional.of(lost.archive().cluster().toString()),
                chosen,
                atMillis,
                List.of(),
                atMillis.isEmpty());
    }

    private static boolean isReady(Page plan, String name, boolean isDamaged) {
        Optional<State> state =
                plan.entries().stream()
                        .filter(entry -> entry.key().endsWith("/" + name))
                        .map(Entry::state)
                        .findFirst();
        if (state.isEmpty() || (state.get() != State.READY && !isDamaged)) {
            throw new ViolationException(
                    Property.DURABILITY,
                    "the plan lacks %s: it %s".formatted(name, describe(plan)));
        }
        if (state.get() == State.LEFT_OUT && plan.summary().damage().isEmpty()) {
            throw new ViolationException(
                    Property.LOSSES,
                    "the plan leaves %s out, and names no damage: it %s"
                            .formatted(name, describe(plan)));
        }
        return state.get() == State.READY;
    }

    private static void run(Site site, Query query, Page plan) {
        List<String> ready = keysOf(plan, State.READY);
        List<String> next = new ArrayList<>(ready);
        site.api.until(
                "the cluster's restore",
                () -> {
                    Page page = page(site, query, next);
                    for (Entry entry : page.entries()) {
                        if (ready.contains(entry.key())
                                && !List.of(State.READY, State.RUNNING, State.DONE)
                                        .contains(entry.state())) {
                            throw new ViolationException(
                                    Property.CLAIMS,
                                    "it was ready, but is not restored: " + describe(entry));
                        }
                    }
                    next.clear();
                    next.addAll(keysOf(page, State.READY));
                    return keysOf(page, State.DONE).containsAll(ready);
                });
    }

    private static List<String> keysOf(Page page, State state) {
        return page.entries().stream()
                .filter(entry -> entry.state() == state)
                .map(Entry::key)
                .toList();
    }

    private static Page page(Site site, Query query, List<String> begin) {
        BlockingApi.Answer answer = ask(site, query, begin);
        return (Page)
                planOf(answer)
                        .orElseThrow(() ->
                                new ViolationException(
                                        Property.DURABILITY, "there is no plan: " + answer));
    }

    private static String describe(Page plan) {
        return "restores the time %d. Its entries: %s. Its damage: %s"
                .formatted(
                        plan.summary().atMillis(),
                        Descriptions.list(plan.entries(), Disaster::describe),
                        Descriptions.list(plan.summary().damage(), damage -> damage));
    }

    private static String describe(Entry entry) {
        String detail = entry.detail().isEmpty() ? "" : " (" + entry.detail() + ")";
        return entry.key() + " is " + Descriptions.of(entry.state()) + detail;
    }

    private static Optional<ClusterRestore.Answer> planOf(BlockingApi.Answer answer) {
        return answer.as(RawAdminRequest.Response.class)
                .map(reply -> ((AdminResponse.ClusterPlan) reply.response()).answer());
    }

    private static BlockingApi.Answer ask(Site site, Query query, List<String> begin) {
        ApiRequest request =
                new RawAdminRequest(
                        Operation.RESTORE_CLUSTER,
                        new AdminRequest.RestoreCluster(query, 0, begin));
        return site.api.await(
                "a plan",
                () ->
                        Optional.of(site.api.ask(request))
                                .filter(answer ->
                                        !(planOf(answer).orElse(null)
                                                instanceof ClusterRestore.Reading)));
    }
}
