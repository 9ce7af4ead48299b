package dev.stator.consumers.globaltables;

import static dev.stator.api.rules.SharedTables.globalOf;

import dev.stator.api.rules.ReplicaChanges;
import dev.stator.api.rules.SharedTables;
import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.GlobalTable.Fault;
import dev.stator.model.table.GlobalTable.Replica;
import dev.stator.model.table.GlobalTable.Status;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.GlobalTableState;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.globaltables.ReplicaChange;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.router.operations.globaltables.ChangeReplicasRequest;
import dev.stator.router.operations.tables.GlobalChanges;
import dev.stator.router.routing.RouterLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Moves one replica of a global table through its states, and keeps its record in line with what
 * the remote regions report. {@link ReplicaChanges} has the rules; a repeated or late step does no
 * harm.
 *
 * <pre>
 * CREATING        until every remote region has seeded it, and it has begun to send to each
 * ACTIVE          if it is the first replica, it creates those that are CREATING and missing
 * DELETING,       it waits until its writes and settings have reached every remote region,
 * DISASSOCIATING  notifies each, and is then deleted or becomes regional
 * </pre>
 *
 * The answer {@code Removed} makes the table regional, unless it has handed all its writes over. A
 * region that is down or answers {@code Missing} changes no state.
 */
public final class Membership {
    /** Lets the writes finish that a router had admitted before the replica stopped serving. */
    private static final long LAST_WRITES_NANOS =
            TimeUnit.MILLISECONDS.toNanos(RouterLimits.DEFAULT.deadlineMillis());

    /** A description that contradicts the record for this long is not merely an old one. */
    static final long CONTRADICTION_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ConsumerPort port;
    private final RemoteRegions remoteRegions;

    /** The remote replicas that know that this replica has left. */
    private final Set<String> notifiedOfLeaving = new TreeSet<>();

    /**
     * The remote replicas with a call in flight. An unreachable one must not hold up other steps.
     */
    private final Set<String> called = new TreeSet<>();

    /**
     * Since when each remote replica has reported ACTIVE although the local record has it as
     * leaving.
     */
    private final Map<String, Long> contradictedSinceNanos = new TreeMap<>();

    private @Nullable Long lastWriteNanos;

    /** How often the progress had been saved after the last write. No wall clock is involved. */
    private long lastWriteSaves = Long.MAX_VALUE;

    private boolean isChanging;
    private boolean isDuplicate;
    private String lastWarning = "";

    public Membership(ConsumerPort port, RemoteRegions remoteRegions) {
        this.port = port;
        this.remoteRegions = remoteRegions;
    }

    /** Sets whether a remote region knows another cluster under this region's name. */
    void setDuplicate(boolean value) {
        isDuplicate = value;
    }

    /**
     * Begins what is due, and returns at once.
     *
     * @param descriptions the last answer of each remote region, by the id of its replica
     */
    public void step(
            GlobalTableState state,
            ReplicaProgress own,
            Map<String, RemoteAnswer.Description> descriptions) {
        TableDescriptor table = state.table();
        GlobalTable global = globalOf(table);
        boolean isReady = state.isDefined() && table.status() == TableStatus.ACTIVE;
        List<ReplicaChange> changes = changesFromRemotes(table, descriptions);
        ReplicaChange end = new ReplicaChange.Remove(global.own().id());
        Optional<Replica> remover =
                global.remotes().stream()
                        .filter(remote ->
                                descriptions.get(remote.id()) instanceof RemoteAnswer.Removed)
                        .findFirst();
        boolean wasRemoved =
                remover.isPresent()
                        || changes.stream().anyMatch(ReplicaChange.FollowRemoval.class::isInstance);
        if (global.own().status().isLeaving() && !(wasRemoved && mustRecordDelivery(table))) {
            if (table.status() == TableStatus.ACTIVE && leave(table, own, descriptions)) {
                changes.addFirst(end);
            }
        } else if (remover.isPresent()) {
            changes.add(removal(global.own().id(), remover.get()));
        } else if (isReady && isSeeded(global, own, descriptions)) {
            changes.add(new ReplicaChange.SetStatus(global.own().id(), Status.ACTIVE));
        }
        if (port.featureLevel() >= FeatureLevel.FAILBACK) {
            changes.addAll(observations(global, descriptions));
        }
        changes.stream()
                .filter(change -> hasEffect(table, change))
                .findFirst()
                .ifPresent(change -> submit(table, change));
        if (isReady && global.decides()) {
            createMissing(table, descriptions);
        }
    }

    private ReplicaChange removal(String id, Replica reportedBy) {
        return port.featureLevel() < FeatureLevel.FAILBACK
                ? new ReplicaChange.Remove(id)
                : new ReplicaChange.FollowRemoval(id, reportedBy.region());
    }

    /**
     * Returns changes that record each replica's generation and fault. A region that has not
     * answered causes none.
     */
    private List<ReplicaChange> observations(
            GlobalTable global, Map<String, RemoteAnswer.Description> descriptions) {
        List<ReplicaChange> observations = new ArrayList<>();
        boolean isRefused = isDuplicate;
        for (Replica remote : global.remotes()) {
            Optional<TableDescriptor> table = tableOf(remote, descriptions);
            if (table.isPresent()) {
                GlobalTable theirs = globalOf(table.get());
                // A replica that is still UPDATING has begun the last change at most.
                long reached =
                        theirs.intent() == null
                                ? 0
                                : Math.max(
                                        table.get().status() == TableStatus.ACTIVE
                                                ? theirs.generation()
                                                : Math.min(
                                                        theirs.generation(),
                                                        remote.reachedGeneration()),
                                        1);
                observations.add(
                        new ReplicaChange.RecordObservation(
                                remote.id(),
                                reached,
                                theirs.isRefusedBy(global) ? Fault.REFUSED : Fault.NONE));
                isRefused |= global.isRefusedBy(theirs);
            } else if (descriptions.get(remote.id()) instanceof RemoteAnswer.Missing
                    && remote.status() == Status.ACTIVE) {
                observations.add(
                        new ReplicaChange.RecordObservation(
                                remote.id(), remote.reachedGeneration(), Fault.MISSING));
            }
        }
        if (isRefused || descriptions.size() == global.remotes().size()) {
            observations.add(
                    new ReplicaChange.RecordObservation(
                            global.own().id(), 0, isRefused ? Fault.REFUSED : Fault.NONE));
        }
        return observations;
    }

    /** Returns the changes that the remote descriptions may require. Removals come first. */
    private List<ReplicaChange> changesFromRemotes(
            TableDescriptor table, Map<String, RemoteAnswer.Description> descriptions) {
        List<ReplicaChange> changes = new ArrayList<>();
        List<ReplicaChange> statusChanges = new ArrayList<>();
        List<TableDescriptor> sources = new ArrayList<>();
        for (Replica remote : globalOf(table).remotes()) {
            if (descriptions.get(remote.id()) instanceof RemoteAnswer.Left) {
                // A replica that leaves by itself announces that first, so an operator has removed
                // this one.
                boolean isExpected =
                        remote.status().isLeaving()
                                || (globalOf(table).own().status().isLeaving()
                                        && !mustRecordDelivery(table));
                changes.add(
                        isExpected
                                ? new ReplicaChange.Remove(remote.id())
                                : removal(remote.id(), remote));
            }
            tableOf(remote, descriptions)
                    .ifPresent(theirs -> {
                        changes.add(new ReplicaChange.Learn(theirs));
                        statusChange(remote, theirs).ifPresent(statusChanges::add);
                        if (!globalOf(theirs).isRefusedBy(globalOf(table))) {
                            sources.add(theirs);
                        }
                    });
        }
        changes.addAll(statusChanges);
        // Among equal generations the earliest replica wins.
        sources.stream()
                .max(Comparator.comparingLong(source -> globalOf(source).generation()))
                .ifPresent(source -> changes.add(new ReplicaChange.Follow(source)));
        sources.stream()
                .max(Comparator.comparingLong(source -> globalOf(source).capacityMillis()))
                .filter(source ->
                        globalOf(source).capacityMillis() > globalOf(table).capacityMillis())
                .ifPresent(source -> changes.add(new ReplicaChange.Follow(source)));
        return changes;
    }

    /**
     * Returns the remote table, unless the answer describes another replica than the expected one.
     */
    private static Optional<TableDescriptor> tableOf(
            Replica remote, Map<String, RemoteAnswer.Description> descriptions) {
        if (!(descriptions.get(remote.id()) instanceof RemoteAnswer.Replica described)) {
            return Optional.empty();
        }
        GlobalTable global = described.table().settings().global();
        boolean isSameReplica =
                global != null
                        && global.region().equals(remote.region())
                        && global.replicaIn(remote.region())
                                .filter(own -> own.id().equals(remote.id()))
                                .isPresent();
        return isSameReplica ? Optional.of(described.table()) : Optional.empty();
    }

    private Optional<ReplicaChange> statusChange(Replica remote, TableDescriptor theirs) {
        Status status = globalOf(theirs).own().status();
        boolean isDue;
        if (remote.status().isLeaving() && !status.isLeaving()) {
            isDue =
                    port.nowNanos()
                                    - contradictedSinceNanos.computeIfAbsent(
                                            remote.id(), _ -> port.nowNanos())
                            >= CONTRADICTION_NANOS;
        } else {
            contradictedSinceNanos.remove(remote.id());
            // A new replica is UPDATING until all its routers serve it.
            isDue = status.isLeaving() || theirs.status() == TableStatus.ACTIVE;
        }
        return isDue
                ? Optional.of(new ReplicaChange.SetStatus(remote.id(), status))
                : Optional.empty();
    }

    private static boolean isSeeded(
            GlobalTable global,
            ReplicaProgress own,
            Map<String, RemoteAnswer.Description> descriptions) {
        return global.remotes().stream()
                .allMatch(remote ->
                        own.toRemote(remote.id()).isPresent()
                                && descriptions.get(remote.id())
                                        instanceof RemoteAnswer.Replica described
                                && hasSeeded(described.progress(), global.own().id(), own));
    }

    /**
     * A remote region that has not seen this term may have seeded a state that this replica has
     * lost.
     */
    private static boolean hasSeeded(ReplicaProgress remote, String ownId, ReplicaProgress own) {
        return !own.terms().isEmpty()
                && remote.toRemote(ownId)
                        .filter(sent ->
                                sent.isSeeded()
                                        && sent.seenTerm() == own.terms().getLast().id()
                                        && sent.epoch() == remote.epoch())
                        .isPresent();
    }

    private void createMissing(
            TableDescriptor table, Map<String, RemoteAnswer.Description> descriptions) {
        if (globalOf(table).remotes().stream()
                .flatMap(remote -> tableOf(remote, descriptions).stream())
                .anyMatch(theirs -> refusesWrites(theirs, table))) {
            return;
        }
        for (Replica remote : globalOf(table).remotes()) {
            if (remote.status() == Status.CREATING
                    && descriptions.get(remote.id()) instanceof RemoteAnswer.Missing) {
                call(
                        table,
                        remote,
                        new RemoteCall.CreateReplica(
                                GlobalChanges.target(table, remote), SharedTables.of(table)));
            }
        }
    }

    /**
     * Notifies the remote regions once all have the last writes. Returns whether all have been
     * notified.
     */
    private boolean leave(
            TableDescriptor table,
            ReplicaProgress own,
            Map<String, RemoteAnswer.Description> descriptions) {
        if (lastWriteNanos == null) {
            boolean keepsItems = globalOf(table).own().status() == Status.DISASSOCIATING;
            lastWriteNanos = port.nowNanos() + (keepsItems ? 0 : LAST_WRITES_NANOS);
        }
        if (port.nowNanos() - lastWriteNanos >= 0) {
            lastWriteSaves = Math.min(lastWriteSaves, own.saves());
        }
        List<Replica> waiting =
                globalOf(table).remotes().stream()
                        .filter(remote -> !notifiedOfLeaving.contains(remote.id()))
                        .filter(remote ->
                                descriptions.get(remote.id()) == null
                                        || descriptions.get(remote.id())
                                                instanceof RemoteAnswer.Replica)
                        .toList();
        if (!waiting.isEmpty()
                && waiting.stream()
                        .allMatch(remote ->
                                tableOf(remote, descriptions)
                                        .filter(theirs -> hasSettings(theirs, table))
                                        .filter(theirs ->
                                                hasWrites(remote, own)
                                                        || refusesWrites(theirs, table))
                                        .isPresent())) {
            if (mustRecordDelivery(table)) {
                submit(table, new ReplicaChange.StoreIntent(0, GlobalTable.Intent.LEAVING));
            } else {
                waiting.forEach(remote ->
                        call(
                                table,
                                remote,
                                new RemoteCall.Leave(GlobalChanges.target(table, remote))));
            }
        }
        return waiting.isEmpty();
    }

    /**
     * Returns whether the delivery of the last writes has yet to be recorded. Until it is, the
     * answer {@code Removed} means that an operator has removed this replica.
     */
    private boolean mustRecordDelivery(TableDescriptor table) {
        return port.featureLevel() >= FeatureLevel.FAILBACK
                && !globalOf(table).hasDeliveredWrites();
    }

    private boolean hasWrites(Replica remote, ReplicaProgress own) {
        return own.toRemote(remote.id())
                .filter(sent -> sent.arrivedUpToSaves() > lastWriteSaves)
                .isPresent();
    }

    /** The writes of a replica that was restored from old copies would never arrive. */
    private static boolean refusesWrites(TableDescriptor remote, TableDescriptor table) {
        return globalOf(table).isRefusedBy(globalOf(remote));
    }

    private static boolean hasSettings(TableDescriptor remote, TableDescriptor table) {
        return globalOf(remote).own().status() == Status.DELETING
                || globalOf(remote).generation() >= globalOf(table).generation();
    }

    private boolean hasEffect(TableDescriptor table, ReplicaChange change) {
        try {
            return !ReplicaChanges.apply(
                            table,
                            ReplicaChanges.idOf(table),
                            change,
                            port.wallMillis(),
                            port.featureLevel())
                    .equals(table);
        } catch (ApiException e) {
            warn(table, "cannot follow another region", e.error());
            return false;
        }
    }

    private void submit(TableDescriptor table, ReplicaChange change) {
        if (isChanging) {
            return;
        }
        isChanging = true;
        port.requestsIn(globalOf(table).region())
                .run(
                        table.accountId(),
                        new ChangeReplicasRequest(table.name(), ReplicaChanges.idOf(table), change),
                        _ -> isChanging = false,
                        error -> {
                            isChanging = false;
                            if (!(error instanceof ApiError.ResourceNotFound)) {
                                warn(table, "cannot change its replicas", error);
                            }
                        });
    }

    private void call(TableDescriptor table, Replica remote, RemoteCall.Control call) {
        if (!called.add(remote.id())) {
            return;
        }
        remoteRegions.call(
                remote.region(),
                call,
                answer -> {
                    called.remove(remote.id());
                    if (answer instanceof RemoteAnswer.Removed) {
                        notifiedOfLeaving.add(remote.id());
                    }
                },
                error -> {
                    called.remove(remote.id());
                    warn(
                            table,
                            "cannot "
                                    + (call instanceof RemoteCall.Leave ? "leave" : "create")
                                    + " the replica in "
                                    + remote.region(),
                            error);
                });
    }

    /** Logs a failure once, although the step is retried. */
    private void warn(TableDescriptor table, String what, ApiError error) {
        String warning =
                "The global table "
                        + table.name()
                        + " of account "
                        + table.accountId()
                        + " "
                        + what
                        + ": "
                        + error.message();
        if (!warning.equals(lastWarning)) {
            lastWarning = warning;
            port.warn(warning);
        }
    }
}
