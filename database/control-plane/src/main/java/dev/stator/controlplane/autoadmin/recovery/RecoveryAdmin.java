package dev.stator.controlplane.autoadmin.recovery;

import dev.stator.api.rules.RestoredTables;
import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.tables.TableAdmin;
import dev.stator.model.admin.JobCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.tables.TableContents;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Answers the requests about point-in-time recovery during one term. A restore begins as a table
 * whose record names the source and the point in time; the jobs do the rest.
 *
 * <p>A restore may name a point in time that the archive has not reached, and its job then waits.
 * Clients may do so for the time of enabling, and for any past point in time if the archive can be
 * flushed up to now. Operators always may.
 */
public final class RecoveryAdmin {
    /**
     * How long an answer waits for the archive, from the request's arrival. A router waits 5
     * seconds.
     */
    static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long OPENING_NANOS = TimeUnit.SECONDS.toNanos(1);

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
        switch (request) {
            case AdminRequest.DescribeRecovery(var accountId, var tableName) ->
                    whenOpen(
                            () -> find(accountId, tableName),
                            withWindow(deadlineNanos, context.redirectedAtEnd(reply)));
            case AdminRequest.ChangeRecovery change ->
                    context.submit(
                            new RecoveryTask(
                                    context, change, archive, withWindow(deadlineNanos, reply)),
                            reply);
            case AdminRequest.RestoreTable restore ->
                    whenOpen(
                            () -> find(restore.source().accountId(), restore.source().name()),
                            withTable(reply, source -> restore(restore, source, reply)));
        }
    }

    public void answer(JobCall.RestoreArchivedTable call, Consumer<AdminResponse> reply) {
        whenOpen(
                () -> find(call.account(), call.tableName()),
                found -> restoreAny(call, found, reply));
    }

    /**
     * Returns a receiver that goes on with a table, and passes any other response to the client.
     */
    private static Consumer<AdminResponse> withTable(
            Consumer<AdminResponse> reply, Consumer<TableDescriptor> then) {
        return response -> {
            if (response instanceof AdminResponse.Table found) {
                then.accept(found.table());
            } else {
                reply.accept(response);
            }
        };
    }

    /**
     * Answers as the leader, after a short wait for the windows where this term does not know them
     * yet.
     */
    private void whenOpen(Supplier<AdminResponse> answer, Consumer<AdminResponse> then) {
        Consumer<AdminResponse> once = context.redirectedAtEnd(then);
        archive.flushUntil(
                TableId.NONE,
                () -> !isOpening() && !archive.isReading(0),
                OPENING_NANOS,
                () -> context.answerAsLeader(answer, once));
    }

    private boolean isOpening() {
        return archive.status().isEmpty()
                && (archive.isArchived(TableId.NONE) || context.records().epoch().exists());
    }

    /** Returns whether it is too early to tell if the archive has a point in time. */
    private boolean isOpening(TableId table, long atMillis) {
        return isOpening()
                || (archive.status().isPresent()
                        && archive.locate(table, RestorableTimes.microsOf(atMillis)).isEmpty());
    }

    /** Returns the table, or why the cluster cannot restore it. */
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
                        new AdminResponse.Table(record.table().header(), TableContents.NONE))
                .orElseGet(() -> new AdminResponse.Failed(AdminErrors.sourceNotFound(tableName)));
    }

    // ---- Windows

    private Consumer<AdminResponse> withWindow(long deadlineNanos, Consumer<AdminResponse> reply) {
        return withTable(reply, table -> answerWhenFlushed(table, deadlineNanos, reply));
    }

    private void answerWhenFlushed(
            TableDescriptor table, long deadlineNanos, Consumer<AdminResponse> reply) {
        boolean canFlush = context.host().canFlushToNow();
        BooleanSupplier isRead =
                () -> archive.knowsLatest(table.id()) || archive.outage().isPresent();
        if (table.settings().recovery() == null || (!canFlush && isRead.getAsBoolean())) {
            reply.accept(described(table));
            return;
        }
        long nowMillis = context.wallMillis();
        BooleanSupplier isFlushed =
                () ->
                        RestorableTimes.hasReached(archive.window(table.id()), nowMillis)
                                && archive.aheadOfClock(table.id()).isEmpty();
        archive.flushUntil(
                table.id(),
                () -> isRead.getAsBoolean() && (!canFlush || isFlushed.getAsBoolean()),
                deadlineNanos - context.nowNanos(),
                () -> reply.accept(described(table)));
    }

    /**
     * Describes the table's recovery window. Until the archive is read it reports an empty window,
     * because any latest time could lie before one that a client has seen.
     */
    private AdminResponse described(TableDescriptor table) {
        PointInTimeRecovery recovery = table.settings().recovery();
        if (recovery == null) {
            return AdminResponse.Recovery.DISABLED;
        }
        RestorableTimes times = times(table, archive.earliestMillis(recovery));
        return new AdminResponse.Recovery(
                recovery.periodDays(),
                times.earliestMillis(),
                archive.knowsLatest(table.id())
                        ? times.latestMillis()
                        : times.earliestMillis() - 1_000); // A client may send whole seconds.
    }

    private RestorableTimes times(TableDescriptor table, long floorMillis) {
        return RestorableTimes.of(archive.restorable(table.id()), context.pastMillis(floorMillis));
    }

    // ---- Restores

    private void restore(
            AdminRequest.RestoreTable request,
            TableDescriptor source,
            Consumer<AdminResponse> reply) {
        PointInTimeRecovery recovery = source.settings().recovery();
        if (!source.id().equals(request.source().id())) {
            reply.accept(new AdminResponse.Failed(AdminErrors.sourceNotFound(source.name())));
        } else if (recovery == null) {
            reply.accept(new AdminResponse.Failed(RestoredTables.notEnabled(source.name())));
        } else {
            RestorableTimes times = times(source, archive.earliestMillis(recovery));
            long untilMillis =
                    context.host().canFlushToNow()
                            ? times.nowOrLatest(context.wallMillis())
                            : times.latestMillis();
            long atMillis =
                    PointInTimeRecovery.meantMillis(
                            request.atMillis().orElse(untilMillis), times.earliestMillis());
            creation(
                            source,
                            request.target(),
                            atMillis,
                            refusal(source, times, atMillis, untilMillis),
                            reply)
                    .ifPresent(create -> tables.create(create, reply));
        }
    }

    /**
     * Restores the table that had the name at the requested time. It may have been deleted since,
     * and another table may have the name now.
     */
    private void restoreAny(
            JobCall.RestoreArchivedTable request,
            AdminResponse current,
            Consumer<AdminResponse> reply) {
        boolean wasAnother =
                current instanceof AdminResponse.Failed(ApiError.TableNotFound _)
                        || (current instanceof AdminResponse.Table found
                                && context.pastMillis(found.table().identity().createdAtMillis())
                                        > request.atMillis());
        Consumer<AdminResponse> restore =
                withTable(reply, source -> restore(request, source, reply));
        if (wasAnother && isOpening(TableId.NONE, request.atMillis())) {
            reply.accept(new AdminResponse.Failed(RecoveryErrors.notOpen()));
        } else if (wasAnother) {
            new DeletedTableSearch(context, request, restore).start(archive);
        } else if (current instanceof AdminResponse.Table now
                && mayBeYounger(now.table(), request.atMillis())) {
            new DeletedTableSearch(
                            context,
                            request,
                            past ->
                                    restore.accept(
                                            past
                                                                    instanceof
                                                                    AdminResponse.Failed(
                                                                            ApiError.TableNotFound
                                                                                    _)
                                                            || (past
                                                                            instanceof
                                                                            AdminResponse.Table then
                                                                    && then.table()
                                                                            .id()
                                                                            .equals(
                                                                                    now.table()
                                                                                            .id()))
                                                    ? current
                                                    : past))
                    .start(archive);
        } else {
            restore.accept(current);
        }
    }

    /**
     * Returns whether the table may have been created after the given time, because its creation
     * time may come from a wrong clock. The archived list of tables then decides.
     */
    private boolean mayBeYounger(TableDescriptor table, long atMillis) {
        long micros = RestorableTimes.microsOf(atMillis);
        return archive.restorable(TableId.NONE)
                .filter(list ->
                        list.contains(micros)
                                && (table.identity().createdAtMillis() > atMillis
                                        || archive.clockGaps(TableId.NONE)
                                                .anyMatch(gap -> gap.fromMicros() > micros)))
                .isPresent();
    }

    private void restore(
            JobCall.RestoreArchivedTable request,
            TableDescriptor source,
            Consumer<AdminResponse> reply) {
        long nowMillis = context.wallMillis();
        RestorableTimes times = times(source, source.completeSinceMillis());
        boolean isArchived = archive.isArchived(source.id());
        Optional<ApiError> refusal;
        if (source.isBeingFilled()) {
            refusal = Optional.of(AdminErrors.beingCreated(source.name()));
        } else if (!isArchived && times.window().isEmpty()) {
            refusal = Optional.of(RecoveryErrors.notArchived(source.name()));
        } else {
            refusal =
                    refusal(
                            source,
                            times,
                            request.atMillis(),
                            isArchived ? times.nowOrLatest(nowMillis) : times.latestMillis());
        }
        creation(
                        source,
                        RestoredTables.copyOf(source, request.targetTableName(), nowMillis),
                        request.atMillis(),
                        refusal,
                        reply)
                .ifPresent(create -> tables.createForOperator(create, reply));
    }

    private Optional<ApiError> refusal(
            TableDescriptor source, RestorableTimes times, long atMillis, long untilMillis) {
        if (isOpening(source.id(), atMillis)) {
            return Optional.of(RecoveryErrors.notOpen());
        }
        long atMicros = RestorableTimes.microsOf(atMillis);
        boolean lacksFullCopy =
                archive.window(source.id()).isEmpty()
                        && times.window().filter(window -> window.contains(atMicros)).isEmpty()
                        && !archive.awaitsWindowFromCreation(source);
        return times.refusal(atMillis, untilMillis)
                .<ApiError>map(error ->
                        new ApiError.InvalidRestoreTime(
                                error.message() + archive.causeOfLoss(source.id(), atMicros)))
                .or(() ->
                        archive.aheadOfClock(source.id())
                                .map(why ->
                                        new ApiError.InvalidRestoreTime(
                                                "The table cannot be restored now: " + why)))
                .or(() ->
                        lacksFullCopy
                                ? Optional.of(RecoveryErrors.noFullCopyYet(source.name()))
                                : Optional.empty());
    }

    /** Returns the request that creates the target, or replies with the refusal. */
    private Optional<AdminRequest.CreateTable> creation(
            TableDescriptor source,
            TableDescriptor target,
            long atMillis,
            Optional<ApiError> refusal,
            Consumer<AdminResponse> reply) {
        if (refusal.isPresent()) {
            reply.accept(new AdminResponse.Failed(refusal.get()));
            return Optional.empty();
        }
        Restore restore = new Restore(source.id(), source.name(), atMillis, Restore.Phase.LOADING);
        return Optional.of(
                new AdminRequest.CreateTable(
                        target.withSettings(target.settings().withRestore(restore))));
    }
}
