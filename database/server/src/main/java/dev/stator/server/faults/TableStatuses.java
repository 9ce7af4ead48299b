package dev.stator.server.faults;

import dev.stator.model.error.ApiError;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.tables.TableChange;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.server.faults.kinds.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Shows one request the {@link SlowTables} of its account, and may add its own table to them. */
record TableStatuses(OperationContext router, FaultScope scope) {
    private static final int MILLIS_MIN = 500;
    private static final int MILLIS_MAX = 2_000;

    private SlowTables tables() {
        return scope.region().slowTables();
    }

    private SlowTables.Name nameOf(String table) {
        return new SlowTables.Name(scope.plan().id(), table);
    }

    /** Returns the table for reads and writes of items; empty while it seems to be CREATING. */
    Optional<TableDescriptor> forItems(TableDescriptor real) {
        TableDescriptor shown =
                tables().shown(nameOf(real.name()))
                        .map(AdminResponse.Table::table)
                        .filter(table -> table.id().equals(real.id()))
                        .orElse(null);
        if (shown == null) {
            return Optional.of(real);
        }
        if (shown.status() == TableStatus.CREATING) {
            record(shown);
            return Optional.empty();
        }
        List<SecondaryIndex.Global> indexes = new ArrayList<>();
        for (SecondaryIndex.Global index : real.schema().globalIndexes()) {
            indexes.add(
                    shown.schema().index(index.name()).orElse(index)
                                    instanceof SecondaryIndex.Global changing
                            ? index.withState(changing.state())
                            : index);
        }
        return Optional.of(real.withSchema(real.schema().withGlobalIndexes(indexes)));
    }

    private void record(TableDescriptor shown) {
        String description = "Table %s was still %s.".formatted(shown.name(), statusOf(shown));
        scope.occasion().record(FaultKind.SLOW_TABLE, description);
    }

    private static TableStatus statusOf(TableDescriptor changing) {
        return changing.status() == TableStatus.ACTIVE ? TableStatus.UPDATING : changing.status();
    }

    void call(AdminRequest request, Consumer<AdminResponse> then) {
        if (request instanceof AdminRequest.ListTables list) {
            router.callAdmin(list, response -> then.accept(withDeleting(list, response)));
            return;
        }
        if (request.tableNames().isEmpty()) {
            router.callAdmin(request, then);
            return;
        }
        SlowTables.Name name = nameOf(request.tableNames().getLast()); // A restore's target
        if (request instanceof AdminRequest.DescribeTable) {
            // The real answer waits until the request is authorized.
            router.callAdmin(
                    request,
                    real ->
                            then.accept(
                                    tables().shown(name)
                                            .<AdminResponse>map(it -> it)
                                            .orElse(real)));
            return;
        }
        AdminResponse.Table shown = tables().shown(name).orElse(null);
        ApiError refusal =
                shown == null ? null : StatusRefusals.of(request, shown.table()).orElse(null);
        if (shown != null && refusal != null) {
            // The refusal tells of the table, so it too waits until the request is authorized.
            router.callAdmin(
                    new AdminRequest.DescribeTable(router.accountId(), name.tableName()),
                    _ -> {
                        record(shown.table());
                        then.accept(new AdminResponse.Failed(refusal));
                    });
        } else if (changesNoTable(request)) {
            router.callAdmin(request, then);
        } else if (shown != null && isSetting(request)) {
            changeSetting(request, name, then);
        } else {
            send(request, name, then);
        }
    }

    /** Changes what holds at once in any status, so the table stays as slow as it is. */
    private void changeSetting(
            AdminRequest request, SlowTables.Name name, Consumer<AdminResponse> then) {
        router.callAdmin(
                request,
                response ->
                        then.accept(
                                response instanceof AdminResponse.Table real
                                        ? tables().change(
                                                        name,
                                                        shown ->
                                                                withSettingsOf(real.table(), shown))
                                                .orElse(real)
                                        : response));
    }

    private static boolean isSetting(AdminRequest request) {
        return request instanceof AdminRequest.UpdateTable update
                && (update.change() instanceof TableChange.Tags
                        || update.change() instanceof TableChange.DeletionProtection
                        || update.change() instanceof TableChange.ExpirySetting);
    }

    private static TableDescriptor withSettingsOf(TableDescriptor real, TableDescriptor shown) {
        return shown.withSettings(
                shown.settings()
                        .withTags(real.settings().tags())
                        .withDeletionProtection(real.settings().deletionProtection())
                        .withTimeToLive(real.settings().timeToLive()));
    }

    private static boolean changesNoTable(AdminRequest request) {
        return request instanceof AdminRequest.ReadOnly
                || request instanceof AdminRequest.DescribeRecovery
                || request instanceof AdminRequest.RestoreTable
                || request instanceof AdminRequest.AboutBackups
                || request instanceof AdminRequest.AboutImportExports;
    }

    /** Sends a change of a table. What was shown of that is then outdated. */
    private void send(AdminRequest request, SlowTables.Name name, Consumer<AdminResponse> then) {
        Optional<Occasion.Draw> draw = scope.draw(FaultKind.SLOW_TABLE);
        draw.ifPresent(_ -> tables().announce(name));
        router.callAdmin(
                request,
                response -> {
                    if (!(response instanceof AdminResponse.Failed)) {
                        tables().release(name);
                    }
                    if (response instanceof AdminResponse.Table answer) {
                        endPausesOfGoneIndexes(answer.table());
                        draw.ifPresent(it -> hold(answer, it));
                    }
                    draw.ifPresent(_ -> tables().cancel(name));
                    then.accept(response);
                });
    }

    private void endPausesOfGoneIndexes(TableDescriptor table) {
        Set<TableId> staying =
                table.schema().globalIndexes().stream()
                        .filter(_ -> table.status() != TableStatus.DELETING)
                        .filter(index -> index.state().status() != IndexStatus.DELETING)
                        .map(index -> index.placement().id())
                        .collect(Collectors.toSet());
        scope.region().pausedIndexes().retain(table.id(), staying);
    }

    private void hold(AdminResponse.Table answer, Occasion.Draw draw) {
        TableDescriptor table = answer.table();
        if (table.settings().global() == null
                && (table.status() != TableStatus.ACTIVE
                        || StatusRefusals.hasChangingIndex(table))) {
            int millis = draw.millis(MILLIS_MIN, MILLIS_MAX);
            String description =
                    "Table %s stays %s for %d ms.".formatted(table.name(), statusOf(table), millis);
            tables().hold(nameOf(table.name()), answer, millis, () -> draw.inject(description));
        }
    }

    private AdminResponse withDeleting(AdminRequest.ListTables list, AdminResponse response) {
        if (!(response instanceof AdminResponse.TableNames(List<String> real, boolean hasMore))) {
            return response;
        }
        Set<String> names = new TreeSet<>(real);
        tables().deleting(scope.plan().id()).stream()
                .filter(name -> name.compareTo(list.startAfter().orElse("")) > 0)
                .filter(name -> !hasMore || name.compareTo(real.getLast()) < 0)
                .forEach(names::add);
        return new AdminResponse.TableNames(
                names.stream().limit(list.limit()).toList(),
                hasMore || names.size() > list.limit());
    }
}
