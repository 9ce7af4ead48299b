package dev.stator.router.operations.admin;

import dev.stator.api.rules.Refusal;
import dev.stator.model.admin.ReplicationCall.ListReplication;
import dev.stator.model.admin.ReplicationCall.LostReplica;
import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.admin.ReplicationCall.RemovedReplica;
import dev.stator.model.admin.ReplicationCall.ReplicatedTable;
import dev.stator.model.admin.ReplicationCall.Replication;
import dev.stator.model.admin.ReplicationCall.State;
import dev.stator.model.admin.ReplicationCall.Verification;
import dev.stator.model.admin.ReplicationCall.VerifyReplication;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.SystemAccount;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.GlobalTableState;
import dev.stator.protocol.globaltables.InboundLinks;
import dev.stator.protocol.globaltables.ReplicaState;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.FanOut;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.globaltables.LinkPauses;
import dev.stator.router.operations.globaltables.MissingReplicas;
import dev.stator.router.operations.globaltables.ProgressStore;
import dev.stator.router.operations.globaltables.Staleness;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Answers operators' calls about replication. Auto-admin lists the global tables, and their
 * replicators store their status, so every router gives the same answer.
 */
final class ReplicationListing {
    private static final int TABLES_PER_PAGE = 25;
    private static final int NAME_CHARS_MAX = 255;
    private static final String NOT_RUNNING = "No process of this region replicates the table";

    private ReplicationListing() {}

    static void list(ListReplication call, OperationContext context) {
        String after = call.startAfter().orElse("0");
        CallMembers.require(after.matches("[0-9]{1,18}"), "StartAfter must be a LastTable");
        if (context.featureLevel() < FeatureLevel.GLOBAL_TABLES) {
            context.answer(
                    new OperatorResponse<>(
                            call,
                            new Replication(
                                    List.of(), Optional.empty(), List.of(), List.of(), List.of())));
            return;
        }
        if (call.startAfter().isPresent()
                || context.remoteRegions().regionsOf(SystemAccount.ID).isEmpty()) {
            list(call, Long.parseLong(after), List.of(), context);
        } else {
            MissingReplicas.read(context, lost -> list(call, 0, lost, context));
        }
    }

    private static void list(
            ListReplication call, long after, List<LostReplica> lost, OperationContext context) {
        ControlPlane.forward(
                context,
                new AdminRequest.ListGlobalTables(after),
                AdminResponse.GlobalTables.class,
                page -> {
                    if (page.tables().isEmpty()) {
                        describe(call, page, List.of(), lost, context);
                    } else {
                        LinkPauses.of(context)
                                .read(
                                        paused -> describe(call, page, paused, lost, context),
                                        context::fail);
                    }
                });
    }

    private static void describe(
            ListReplication call,
            AdminResponse.GlobalTables page,
            List<String> paused,
            List<LostReplica> lost,
            OperationContext context) {
        List<TableDescriptor> all =
                page.tables().stream().limit(TABLES_PER_PAGE).map(GlobalTableState::table).toList();
        List<TableDescriptor> tables =
                all.stream().filter(table -> table.settings().global() != null).toList();
        Optional<String> last =
                page.more() || all.size() < page.tables().size()
                        ? Optional.of(Long.toString(all.getLast().id().value()))
                        : Optional.empty();
        SortedMap<Integer, ReplicatedTable> found = new TreeMap<>();
        FanOut.run(
                tables.size(),
                (index, done) ->
                        ProgressStore.readStatus(
                                context,
                                globalOf(tables.get(index)).own().id(),
                                (stored, isRunning) -> {
                                    found.put(
                                            index,
                                            current(
                                                    tables.get(index),
                                                    stored,
                                                    isRunning,
                                                    paused,
                                                    context.arrivedAtMillis()));
                                    done.run();
                                }),
                () ->
                        context.answer(
                                new OperatorResponse<>(
                                        call,
                                        new Replication(
                                                List.copyOf(found.values()),
                                                last,
                                                all.stream()
                                                        .flatMap(table ->
                                                                Staleness.endOf(table).stream())
                                                        .toList(),
                                                all.stream()
                                                        .flatMap(ReplicationListing::removalsOf)
                                                        .toList(),
                                                lost))));
    }

    private static Stream<RemovedReplica> removalsOf(TableDescriptor table) {
        return table.settings().former().removals().stream()
                .filter(_ -> table.status() != TableStatus.DELETING)
                .map(it ->
                        new RemovedReplica(
                                table.accountId(),
                                table.name(),
                                it.region(),
                                Instant.ofEpochMilli(it.sinceMillis()),
                                it.keepsVersions(),
                                it.hasEndedHere()));
    }

    /** Returns the stored status with the replicas that the table has now. */
    private static ReplicatedTable current(
            TableDescriptor table,
            Optional<ReplicaState> state,
            boolean isRunning,
            List<String> paused,
            long nowMillis) {
        Optional<ReplicatedTable> stored = state.map(ReplicaState::status);
        GlobalTable global = globalOf(table);
        List<PeerRegion> remotes = new ArrayList<>();
        for (GlobalTable.Replica replica : global.remotes()) {
            PeerRegion remote =
                    stored.stream()
                            .flatMap(status -> status.peers().stream())
                            .filter(each -> each.region().equals(replica.region()))
                            .findFirst()
                            .orElse(PeerRegion.starting(replica.region()));
            if (paused.contains(replica.region())) {
                remote =
                        remote.withState(State.PAUSED)
                                .withCause(Optional.of("An operator has paused the link"));
            }
            if (!isRunning) {
                remote = remote.withState(State.NOT_RUNNING).withCause(Optional.of(NOT_RUNNING));
            }
            remotes.add(
                    Staleness.withLag(
                            remote,
                            state.map(ReplicaState::inboundLinks).orElse(InboundLinks.NONE),
                            table,
                            nowMillis));
        }
        return new ReplicatedTable(
                table.accountId(),
                table.name(),
                global.region(),
                global.round(),
                stored.map(ReplicatedTable::roundBegan).orElse(Instant.EPOCH),
                stored.filter(ReplicatedTable::roundOverdue).isPresent(),
                stored.map(ReplicatedTable::verifiedRequest).orElse(0L),
                remotes);
    }

    static void verify(VerifyReplication call, OperationContext context) {
        String account = CallMembers.bounded("Account", call.account(), NAME_CHARS_MAX);
        String name = CallMembers.bounded("Table", call.table(), NAME_CHARS_MAX);
        if (context.featureLevel() < FeatureLevel.GLOBAL_TABLES) {
            throw new ApiException(FeatureLevel.notYet(FeatureLevel.GLOBAL_TABLES));
        }
        ControlPlane.call(
                context,
                new AdminRequest.DescribeTable(account, name),
                table -> {
                    if (table.settings().global() == null) {
                        throw Refusal.invalid("The table " + name + " is not a global table");
                    }
                    ProgressStore.requestVerification(
                            context,
                            globalOf(table).own().id(),
                            number ->
                                    context.answer(
                                            new OperatorResponse<>(
                                                    call, new Verification(number))));
                });
    }

    private static GlobalTable globalOf(TableDescriptor table) {
        return Objects.requireNonNull(table.settings().global());
    }
}
