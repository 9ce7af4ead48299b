package dev.stator.simulator.check;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ApiError;
import dev.stator.model.history.History;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.ItemOperation;
import dev.stator.model.history.LinearizabilityChecker;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.simulator.cluster.ClusterObserver;
import dev.stator.simulator.cluster.ShardMonitor;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.fault.GrayFailure;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Holds all checkers of one history, and passes them the cluster's events. */
public final class Checkers implements ClusterObserver {
    private final Violations violations;
    private final History history = new History();
    private final AcknowledgedWriteChecker acknowledged;
    private final EventualReadChecker eventual;
    private final LeaseReadChecker leaseReads;
    private final ValueOriginChecker origin;
    private final PrefixEvaluationChecker prefix;
    private final LogAgreementChecker log;
    private final ServingLeaderChecker serving;
    private final RoleChecker roles;
    private final SyncedLogChecker syncedLogs;
    private final FlushChecker flushes;
    private final FeedChecker feeds;
    private final LevelChecker levels;
    private final ProgressChecker progress;
    private final IndexChecker indexes;
    private final SearchChecker searches;
    private final StreamChecker streams;
    private final TriggerChecker triggers;
    private final ExpiryChecker expiries;
    private final ExpiryOrderChecker expiryOrder;
    private final SerializabilityChecker serializability;
    private final RestoreChecker restores;
    private final ThrottlingChecker throttling;
    private final PolicyChecker policies;
    private final CommittedVersions versions;
    private final Simulation simulation;
    private final Guarantees guarantees;
    private long lastCrashNanos = Long.MIN_VALUE;
    private Consumer<StoreBatch> batchListener = _ -> {};
    private Optional<GrayFailureChecker> grayFailure = Optional.empty();
    private long undecidedItems;

    public Checkers(Simulation simulation, Guarantees guarantees) {
        this.simulation = simulation;
        this.guarantees = guarantees;
        this.violations = new Violations(simulation);
        this.acknowledged = new AcknowledgedWriteChecker(violations, guarantees);
        this.versions = new CommittedVersions(simulation);
        this.eventual = new EventualReadChecker(simulation, guarantees, violations, versions);
        this.leaseReads = new LeaseReadChecker(guarantees, violations, versions);
        this.origin = new ValueOriginChecker(violations);
        this.prefix =
                new PrefixEvaluationChecker(
                        violations, () -> simulation.happened(RareEvent.BLIND_DELETE));
        this.indexes = new IndexChecker(violations);
        this.searches = new SearchChecker(violations);
        this.streams = new StreamChecker(violations);
        this.triggers = new TriggerChecker(simulation, guarantees, violations);
        this.expiries = new ExpiryChecker(simulation, violations);
        this.expiryOrder = new ExpiryOrderChecker(expiries);
        this.serializability = new SerializabilityChecker(violations);
        this.restores = new RestoreChecker(simulation, violations, history);
        this.log =
                new LogAgreementChecker(
                        violations,
                        List.of(versions, prefix, indexes, streams, expiries),
                        batch -> {
                            restores.committed(batch);
                            searches.committed(batch);
                            triggers.committed(batch);
                            if (isShared(batch)) {
                                simulation.happened(RareEvent.SHARED_ENTRY);
                            }
                        });
        this.serving = new ServingLeaderChecker(simulation, guarantees, violations);
        this.roles = new RoleChecker(simulation, violations);
        this.syncedLogs = new SyncedLogChecker(violations);
        this.flushes = new FlushChecker(violations);
        this.levels = new LevelChecker(violations);
        this.feeds = new FeedChecker(violations);
        this.progress = new ProgressChecker(simulation, violations);
        this.policies = new PolicyChecker(simulation, guarantees, violations, prefix::hasEntry);
        this.throttling = new ThrottlingChecker(simulation, violations);
    }

    public Guarantees guarantees() {
        return guarantees;
    }

    public Violations violations() {
        return violations;
    }

    public History history() {
        return history;
    }

    public AcknowledgedWriteChecker acknowledged() {
        return acknowledged;
    }

    public EventualReadChecker eventual() {
        return eventual;
    }

    public LeaseReadChecker leaseReads() {
        return leaseReads;
    }

    public ValueOriginChecker origin() {
        return origin;
    }

    public PrefixEvaluationChecker prefix() {
        return prefix;
    }

    public LogAgreementChecker log() {
        return log;
    }

    public ServingLeaderChecker serving() {
        return serving;
    }

    public LevelChecker levels() {
        return levels;
    }

    public ProgressChecker progress() {
        return progress;
    }

    /** Lets the failure run its course, and checks the cluster meanwhile. */
    public void checkDuring(GrayFailure failure, SimulatedCluster cluster) {
        grayFailure = Optional.of(new GrayFailureChecker(cluster, failure, violations));
        failure.run(cluster, simulation.split());
        grayFailure = Optional.empty();
    }

    /** Records that a request has failed because the service was unavailable. */
    public void requestFailed(
            SimulatedNode router, Operation operation, long calledNanos, ApiError error) {
        progress.requestFailed(operation.wireName(), calledNanos, error.message());
        grayFailure.ifPresent(it -> it.requestFailed(router, operation, calledNanos, error));
    }

    public IndexChecker indexes() {
        return indexes;
    }

    public SearchChecker searches() {
        return searches;
    }

    public StreamChecker streams() {
        return streams;
    }

    public TriggerChecker triggers() {
        return triggers;
    }

    public ExpiryChecker expiries() {
        return expiries;
    }

    public ExpiryOrderChecker expiryOrder() {
        return expiryOrder;
    }

    public SerializabilityChecker serializability() {
        return serializability;
    }

    public RestoreChecker restores() {
        return restores;
    }

    public ThrottlingChecker throttling() {
        return throttling;
    }

    public PolicyChecker policies() {
        return policies;
    }

    /** Gives an item's committed versions to the checker of transactions. */
    public void versionsOf(ItemKey key, byte[] storeKey) {
        serializability.versions(key, versions.writeIdsOf(storeKey));
    }

    /** Registers an additional listener for each batch that a replica applies. */
    public void addBatchListener(Consumer<StoreBatch> applied) {
        batchListener = batchListener.andThen(applied);
    }

    /** Reports an answer that clients must never get. */
    public void unexpectedAnswer(String request, String answer) {
        violations.add(Property.ANSWERS, request + " was answered with " + answer);
    }

    public void unexpectedAnswer(String request, ApiError error) {
        unexpectedAnswer(request, Descriptions.of(error));
    }

    /** Checks the items up to the first violation, once all calls have ended. */
    public void checkLinearizability() {
        for (Map.Entry<ItemKey, List<ItemOperation>> item : history.items().entrySet()) {
            if (!violations.isEmpty()) {
                return;
            }
            switch (linearizability(guarantees.checkable(item.getValue()))) {
                case LinearizabilityChecker.Result.Linearizable() -> {}
                case LinearizabilityChecker.Result.Undecided() -> {
                    undecidedItems++;
                    simulation.note("too many orders are possible for " + item.getKey());
                }
                case LinearizabilityChecker.Result.NotLinearizable(String explanation) ->
                        violations.add(
                                Property.LINEARIZABILITY,
                                item.getKey()
                                        + ": "
                                        + readable(
                                                explanation,
                                                guarantees.checkable(item.getValue())));
            }
        }
    }

    /** Replaces the raw records in the model's explanation by their descriptions. */
    static String readable(String explanation, List<ItemOperation> operations) {
        String text = explanation;
        for (ItemOperation operation : operations) {
            text = text.replace(operation.toString(), Descriptions.of(operation));
        }
        return text;
    }

    /**
     * Searches for a linearization without using the log. If there are too many candidates, it
     * searches again without the calls of unknown outcome that are in no log entry. The log is
     * complete by now.
     */
    private LinearizabilityChecker.Result linearizability(List<ItemOperation> operations) {
        LinearizabilityChecker.Result result = LinearizabilityChecker.check(operations);
        if (!(result instanceof LinearizabilityChecker.Result.Undecided)) {
            return result;
        }
        simulation.note("the log tells which calls of unknown outcome to look at");
        return LinearizabilityChecker.check(
                operations.stream()
                        .filter(operation ->
                                operation.outcomeKnown()
                                        || operation.call() instanceof ItemCall.Delete
                                        || prefix.hasEntry(operation.number()))
                        .toList());
    }

    /** Returns the number of items whose histories had too many possible orders to check. */
    public long undecidedItems() {
        return undecidedItems;
    }

    // ---- ClusterObserver

    @Override
    public List<ShardMonitor> monitorsOf(SimulatedNode node, int shard) {
        List<ShardMonitor> monitors =
                new ArrayList<>(
                        List.of(
                                syncedLogs.monitorOf(node, shard),
                                flushes.monitorOf(node),
                                feeds.monitor(),
                                searches.monitor(),
                                levels,
                                new LeaseChecker(node, violations)));
        monitors.addAll(restores.monitors());
        return monitors;
    }

    @Override
    public void sent(Envelope envelope) {
        levels.sent(envelope);
        throttling.sent(envelope);
        policies.sent(envelope);
        grayFailure.ifPresent(it -> it.sent(envelope));
    }

    @Override
    public void routerReceived(Envelope envelope) {
        policies.routerReceived(envelope);
        grayFailure.ifPresent(it -> it.routerReceived(envelope));
    }

    @Override
    public void routed(Envelope envelope, NodeId next) {
        grayFailure.ifPresent(it -> it.routed(envelope, next));
    }

    @Override
    public void storageEvent(SimulatedNode node, List<ReplicaStatus> replicas) {
        replicas.stream()
                .filter(ReplicaStatus::stopped)
                .forEach(replica -> replicaStopped(node, replica.group(), "its status says so"));
        serving.check(node, replicas);
        roles.check(node, replicas);
        throttling.observed(replicas);
        grayFailure.ifPresent(it -> it.observed(replicas));
    }

    @Override
    public void applied(SimulatedNode node, StoreBatch batch) {
        batchListener.accept(batch);
        log.applied(node.id(), batch);
        expiryOrder.applied(batch);
        for (StoreWrite row : batch.child().map(StoreBatch::writes).orElse(List.of())) {
            if (StoreKey.isPrepared(row.key())) {
                simulation.happened(RareEvent.SPLIT_WITH_PREPARED);
            } else if (StoreKey.sourceOf(row.key()).isPresent()) {
                simulation.happened(RareEvent.INDEX_SPLIT);
            }
        }
    }

    @Override
    public void repaired(SimulatedNode node, StoreBatch batch) {
        simulation.happened(RareEvent.RANGE_REPAIRED);
        log.snapshots().repaired(node, batch);
    }

    @Override
    public void snapshotInstalled(SimulatedNode node, GroupId group) {
        log.snapshots().snapshotInstalled(node, group);
    }

    @Override
    public void loads(TableId table) {
        log.ignoreItemsOf(table);
    }

    @Override
    public void crashed(SimulatedNode node) {
        log.crashed(node.id());
        lastCrashNanos = simulation.nowNanos();
    }

    public boolean hasSeenCrashSince(long nanos) {
        return lastCrashNanos >= nanos;
    }

    @Override
    public void replicaStopped(SimulatedNode node, GroupId group, String reason) {
        violations.add(
                Property.INVARIANTS,
                "the replica of %s on %s stopped: %s".formatted(group, node.name(), reason));
    }

    @Override
    public void failed(SimulatedNode node, Throwable cause) {
        violations.add(Property.INVARIANTS, "on node " + node.name() + ": " + describe(cause));
    }

    @Override
    public void cannotStart(SimulatedNode node, Throwable cause) {
        violations.add(
                Property.INVARIANTS, "node " + node.name() + " cannot start: " + describe(cause));
    }

    @Override
    public void brokeMembership(SimulatedNode node, String what) {
        violations.add(Property.MEMBERSHIP, what);
    }

    /** Returns a failure with the top of its stack. */
    public static String describe(Throwable cause) {
        StringBuilder text = new StringBuilder(cause.toString());
        StackTraceElement[] trace = cause.getStackTrace();
        for (int i = 0; i < Math.min(trace.length, 6); i++) {
            text.append("\n      at ").append(trace[i]);
        }
        return text.toString();
    }

    private static boolean isShared(StoreBatch batch) {
        return batch.writes().size() > 1
                && batch.writes().stream().allMatch(write -> StoreKey.isItem(write.key()));
    }
}
