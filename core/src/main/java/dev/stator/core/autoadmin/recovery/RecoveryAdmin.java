package dev.stator.core.autoadmin.recovery;

import dev.stator.core.autoadmin.archive.ArchiveAdmin;
import dev.stator.core.autoadmin.context.AdminContext;
import dev.stator.core.autoadmin.context.AdminErrors;
import dev.stator.core.autoadmin.tables.TableAdmin;
import dev.stator.core.operations.tables.RestoredTables;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.TableContents;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableDescriptor;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Answers the requests about point-in-time recovery during one tenure. A restore begins as a table
 * whose record names the source and the moment; the jobs do the rest.
 *
 * <p>A restore may name a moment that the archive has not reached, and its job then waits. Clients
 * may do so for the moment of enabling, and for any past moment where the archive settles at once.
 * Operators always may.
 */
public final class RecoveryAdmin {
    /**
     * How long an answer waits for the archive, from the request's arrival. A router waits 5
     * seconds.
     */
    static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final AdminContext context;
    private final ArchiveAdmin archive;
    private final TableAdmin tables;

    public RecoveryAdmin(AdminContext context, ArchiveAdmin archive, TableAdmin tables) {
        this.context = context;
        this.archive = archive;
        this.tables = tables;
    }

    public void request(AdminRequest.AboutRecovery request, Consumer<AdminResponse> reply) {
        long deadlineNanos = context.nowNanos() + WAIT_NANOS;
        Consumer<AdminResponse> withWindow =
                response -> {
                    if (response instanceof AdminResponse.Table found) {
                        answerWhenSettled(found.table(), deadlineNanos, reply);
                    } else {
                        reply.accept(response);
                    }
                };
        switch (request) {
            case AdminRequest.DescribeRecovery(var accountId, var tableName) ->
                    withTable(
                            accountId,
                            tableName,
                            reply,
                            table -> answerWhenSettled(table, deadlineNanos, reply));
            case AdminRequest.ChangeRecovery change -> {
                if (change.periodDays() > 0 && !archive.isAvailable()) {
                    context.answerAsLeader(
                            () -> new AdminResponse.Failed(RecoveryErrors.NO_ARCHIVE), reply);
                } else {
                    context.submit(new RecoveryTask(context, change, withWindow), reply);
                }
            }
            case AdminRequest.RestoreTable restore ->
                    withTable(
                            restore.source().accountId(),
                            restore.source().name(),
                            reply,
                            source -> restore(restore, source, reply));
            case AdminRequest.RestoreArchivedTable restore ->
                    withTable(
                            restore.accountId(),
                            restore.tableName(),
                            reply,
                            source -> restore(restore, source, reply));
        }
    }

    /** Goes on with a table once the leadership is confirmed, unless the cluster cannot restore. */
    private void withTable(
            String accountId,
            String tableName,
            Consumer<AdminResponse> reply,
            Consumer<TableDescriptor> then) {
        context.answerAsLeader(
                () -> find(accountId, tableName),
                response -> {
                    if (response instanceof AdminResponse.Table found) {
                        then.accept(found.table());
                    } else {
                        reply.accept(response);
                    }
                });
    }

    private AdminResponse find(String accountId, String tableName) {
        if (context.records().level() < FeatureLevel.RESTORES) {
            return new AdminResponse.Failed(FeatureLevel.NO_RESTORES_YET);
        }
        if (!archive.isAvailable()) {
            return new AdminResponse.Failed(RecoveryErrors.NO_ARCHIVE);
        }
        return context.tables()
                .find(accountId, tableName)
                .<AdminResponse>map(record ->
                        new AdminResponse.Table(record.table().outline(), TableContents.NONE))
                .orElseGet(() -> new AdminResponse.Failed(RecoveryErrors.notFound(tableName)));
    }

    // ---- Windows

    private void answerWhenSettled(
            TableDescriptor table, long deadlineNanos, Consumer<AdminResponse> reply) {
        if (table.settings().recovery() == null || !context.host().settlesAtOnce()) {
            reply.accept(described(table));
            return;
        }
        long nowMillis = context.wallMillis();
        archive.settleUntil(
                () -> RestorableTimes.hasReached(archive.window(table.id()), nowMillis),
                deadlineNanos - context.nowNanos(),
                () -> reply.accept(described(table)));
    }

    private AdminResponse described(TableDescriptor table) {
        PointInTimeRecovery recovery = table.settings().recovery();
        if (recovery == null) {
            return AdminResponse.Recovery.DISABLED;
        }
        RestorableTimes times = times(table, recovery.earliestMillis(context.wallMillis()));
        return new AdminResponse.Recovery(
                recovery.periodDays(), times.earliestMillis(), times.latestMillis());
    }

    private RestorableTimes times(TableDescriptor table, long floorMillis) {
        return RestorableTimes.of(archive.window(table.id()), floorMillis);
    }

    // ---- Restores

    private void restore(
            AdminRequest.RestoreTable request,
            TableDescriptor source,
            Consumer<AdminResponse> reply) {
        PointInTimeRecovery recovery = source.settings().recovery();
        if (!source.id().equals(request.source().id())) {
            reply.accept(new AdminResponse.Failed(RecoveryErrors.notFound(source.name())));
        } else if (recovery == null) {
            reply.accept(new AdminResponse.Failed(RestoredTables.notEnabled(source.name())));
        } else {
            RestorableTimes times = times(source, recovery.earliestMillis(context.wallMillis()));
            long untilMillis =
                    context.host().settlesAtOnce()
                            ? times.presentOrLatest(context.wallMillis())
                            : times.latestMillis();
            long atMillis = request.atMillis().orElse(untilMillis);
            begin(
                    source,
                    request.target(),
                    atMillis,
                    refusal(source, times, atMillis, untilMillis),
                    reply);
        }
    }

    private void restore(
            AdminRequest.RestoreArchivedTable request,
            TableDescriptor source,
            Consumer<AdminResponse> reply) {
        if (!archive.archivesAll() && source.settings().recovery() == null) {
            reply.accept(new AdminResponse.Failed(RecoveryErrors.notArchived(source.name())));
            return;
        }
        long nowMillis = context.wallMillis();
        RestorableTimes times = times(source, source.identity().createdAtMillis());
        begin(
                source,
                RestoredTables.copyOf(source, request.targetName(), nowMillis),
                request.atMillis(),
                source.isRestoring()
                        ? Optional.of(AdminErrors.beingCreated(source.name()))
                        : refusal(
                                source,
                                times,
                                request.atMillis(),
                                times.presentOrLatest(nowMillis)),
                reply);
    }

    /**
     * Without a window, only a table that was archived from its creation on is sure to get the
     * moment.
     */
    private Optional<ApiError> refusal(
            TableDescriptor source, RestorableTimes times, long atMillis, long untilMillis) {
        boolean lacksBase = times.window().isEmpty() && !archive.archivesAll();
        return times.refusal(atMillis, untilMillis)
                .or(() ->
                        lacksBase
                                ? Optional.of(RecoveryErrors.noBaseYet(source.name()))
                                : Optional.empty());
    }

    private void begin(
            TableDescriptor source,
            TableDescriptor target,
            long atMillis,
            Optional<ApiError> refusal,
            Consumer<AdminResponse> reply) {
        if (refusal.isPresent()) {
            reply.accept(new AdminResponse.Failed(refusal.get()));
            return;
        }
        Restore restore = new Restore(source.id(), source.name(), atMillis, Restore.Phase.LOADING);
        tables.create(
                new AdminRequest.CreateTable(
                        target.withSettings(target.settings().withRestore(restore))),
                reply);
    }
}
