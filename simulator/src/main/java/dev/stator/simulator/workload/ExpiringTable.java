package dev.stator.simulator.workload;

import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ScanResponse;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.Messages;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.queries.ScanRequest;
import dev.stator.router.operations.tables.UpdateTimeToLiveRequest;
import dev.stator.simulator.check.ExpiryChecker;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A table with a local and a global index whose items expire, and its clients. Its time to live is
 * enabled when it has items already; in some histories it is disabled and enabled again.
 */
public final class ExpiringTable {
    public static final String NAME = "sessions";
    static final String GLOBAL_INDEX = "sessionsByValue";
    static final String LOCAL_INDEX = "sessionsByTime";

    private static final int CLIENTS = 3;
    private static final long SECOND = 1_000_000_000L;
    private static final long CHANGE_AFTER_NANOS_MAX = 5 * SECOND;
    private static final long RETRY_NANOS = SECOND / 5;

    /** An answer that comes sooner means that all partitions know the change. */
    private static final long EARLY_ANSWER_NANOS = 2 * SECOND;

    /** Renewals add up: an item may have minutes to live. */
    private static final long EXPIRING_NANOS_MAX = 600 * SECOND;

    private static final long READING_NANOS_MAX = 60 * SECOND;

    private final Workload workload;
    private final Simulation simulation;
    private final ExpiryChecker checker;
    private final SplittableRandom random;
    private final Connection connection;
    private final List<ExpiringClient> clients = new ArrayList<>();
    private final SequencedSet<ItemKey> used = new TreeSet<>();

    /** Whether a request to change the setting may still be on its way. */
    private boolean mayChangeLate;

    private boolean enabledForGood;
    private boolean readAtRest;

    ExpiringTable(Workload workload) {
        this.workload = workload;
        this.simulation = workload.cluster().simulation();
        this.checker = workload.checkers().expiries();
        this.random = simulation.split();
        this.connection = new Connection(workload, random, 0, true);
    }

    void start(SimulatedTable table) {
        SimulatedCluster cluster = workload.cluster();
        List<SimulatedNode> nodes =
                Stream.concat(cluster.nodes().stream(), cluster.nonMembers().stream()).toList();
        checker.monitor(
                NAME,
                table.descriptor().id().value(),
                nodes.stream().map(SimulatedNode::wallClock).toList(),
                nodes.stream().map(SimulatedNode::clock).toList());
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new ExpiringClient(workload, this, i));
        }
        clients.forEach(ExpiringClient::start);
        changeLater(random.nextBoolean() ? 1 : 3);
    }

    boolean isBusy() {
        return !enabledForGood || clients.stream().anyMatch(ExpiringClient::isBusy);
    }

    /** The key of an item that is about to be used. */
    ItemKey key(int collection, String sort) {
        ItemKey key = new ItemKey(NAME, "p" + collection, sort);
        // The checker of expiries decides whether the item's deletes are right.
        if (used.add(key)) {
            workload.checkers().prefix().calling(0, key, new ItemCall.Delete(Guard.NONE));
        }
        return key;
    }

    SequencedSet<ItemKey> used() {
        return used;
    }

    // ---- The setting

    /**
     * @param left changes, the last of which enables
     */
    private void changeLater(int left) {
        simulation.after(random.nextLong(CHANGE_AFTER_NANOS_MAX), () -> change(left));
    }

    private void change(int left) {
        boolean enables = left % 2 == 1;
        if (enables) {
            checker.enabling();
        } else {
            checker.disabling();
        }
        long calledNanos = simulation.nowNanos();
        connection.send(
                "update time to live",
                new UpdateTimeToLiveRequest(NAME, enables, WorkloadItems.COUNT),
                result -> {
                    mayChangeLate |= result instanceof Connection.Result.Unknown;
                    boolean served = result instanceof Connection.Result.Served;
                    if (!served && !isAlreadySet(result)) {
                        simulation.after(RETRY_NANOS, () -> change(left));
                    } else if (enables) {
                        enabled(left, served);
                    } else {
                        disabled(served, calledNanos);
                        changeLater(left - 1);
                    }
                });
    }

    private static boolean isAlreadySet(Connection.Result result) {
        return result instanceof Connection.Result.Refused(ApiError error)
                && error.message().startsWith(Messages.TIME_TO_LIVE_ALREADY);
    }

    /** A late request may disable time to live again, so the client keeps enabling it. */
    private void enabled(int left, boolean wasDisabled) {
        if (wasDisabled) {
            checker.disabling();
        }
        checker.enabled();
        enabledForGood = left == 1;
        if (left > 1) {
            changeLater(left - 1);
        } else if (mayChangeLate && workload.isRunning()) {
            changeLater(1);
        }
    }

    private void disabled(boolean served, long calledNanos) {
        boolean early =
                simulation.nowNanos() - calledNanos < EARLY_ANSWER_NANOS
                        && workload.checkers().guarantees().leasesHold(calledNanos);
        if (served && early && !mayChangeLate) {
            simulation.happened(RareEvent.EXPIRY_DISABLED);
            checker.disabled();
        }
    }

    // ---- At rest

    /** Runs until all items that expire within the history are deleted, and checks the others. */
    public void awaitExpiries() {
        checker.released();
        simulation.runUntil(checker::areAllGone, EXPIRING_NANOS_MAX);
        if (!simulation.stopped() && !checker.areAllGone()) {
            checker.violated("items that have expired stay");
        }
        simulation.runUntil(
                () -> orderDifference().isEmpty(),
                TimeUnit.MILLISECONDS.toNanos(checker.lateMillisMax()));
        if (simulation.stopped()) {
            return;
        }
        orderDifference().ifPresent(checker::violated);
        readUntilRight(
                Optional.empty(),
                () -> readUntilRight(Optional.of(GLOBAL_INDEX), () -> readAtRest = true));
        simulation.runUntil(() -> readAtRest, READING_NANOS_MAX);
        if (!readAtRest && !simulation.stopped()) {
            checker.violated(
                    "the table or its index does not come to hold the items that are left");
        }
    }

    private Optional<String> orderDifference() {
        SimulatedCluster cluster = workload.cluster();
        return cluster.findTable(NAME)
                .map(table ->
                        workload.checkers()
                                .expiryOrder()
                                .difference(
                                        cluster,
                                        SimulatedCluster.groupsOf(table).stream()
                                                .filter(group ->
                                                        group.tableId() == table.id().value())
                                                .map(cluster::withCurrentMembers)
                                                .toList()))
                .orElse(Optional.of("nobody knows the table"));
    }

    private void readUntilRight(Optional<String> index, Runnable then) {
        read(index, Optional.empty(), new ArrayList<>(), then);
    }

    private void read(
            Optional<String> index, Optional<Item> from, List<Item> items, Runnable then) {
        RangeRead.Builder range = new RangeRead.Builder();
        index.ifPresent(range::indexName);
        from.ifPresent(range::exclusiveStartKey);
        ApiRequest scan =
                new ScanRequest(NAME, OptionalInt.empty(), OptionalInt.empty(), range.build());
        connection.send(
                "scan expiring",
                scan,
                result -> {
                    if (result instanceof Connection.Result.Served(ScanResponse page)) {
                        page.items().ifPresent(items::addAll);
                        if (page.lastEvaluatedKey().isPresent()) {
                            read(index, page.lastEvaluatedKey(), items, then);
                            return;
                        }
                        if (checker.areLeft(items)) {
                            then.run();
                            return;
                        }
                    }
                    simulation.after(RETRY_NANOS, () -> readUntilRight(index, then));
                });
    }
}
