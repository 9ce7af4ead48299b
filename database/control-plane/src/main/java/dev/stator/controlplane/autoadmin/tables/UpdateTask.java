package dev.stator.controlplane.autoadmin.tables;

import dev.stator.api.rules.ReplicaChanges;
import dev.stator.api.rules.SharedSettings;
import dev.stator.api.rules.TableChanges;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest.ChangeReplicas;
import dev.stator.protocol.admin.AdminRequest.UpdateTable;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admission.ThrottlingTag;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.tables.TableChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Changes a table (API reference, UpdateTable). Tags and protection take effect at once. */
final class UpdateTask extends TableTask {
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final UpdateTable request;

    /** Null unless the table decides on the change for all its replicas. */
    private final @Nullable ChangeReplicas decision;

    UpdateTask(
            AdminContext context,
            TableWorkflows workflows,
            UpdateTable request,
            @Nullable ChangeReplicas decision,
            Consumer<AdminResponse> reply) {
        super(context, workflows, reply);
        this.request = request;
        this.decision = decision;
    }

    @Override
    public void start() {
        Optional<TableRecord> found = tables().find(request.accountId(), request.tableName());
        if (found.isEmpty() || found.get().table().isBeingFilled()) {
            fail(AdminErrors.notFound(request.tableName()));
            return;
        }
        try {
            decide(found.get());
        } catch (ApiException e) {
            fail(e.error());
        }
    }

    private void decide(TableRecord before) {
        Optional<ApiError> tooEarly = Compatibility.refusalOf(request.change(), records().level());
        if (tooEarly.isPresent()) {
            fail(tooEarly.get());
            return;
        }
        TableDescriptor table = before.table();
        if (decision == null
                && table.settings().global() != null
                && SharedSettings.isShared(request.change())) {
            endUnchanged(new AdminResponse.IsGlobal(table.header()));
            return;
        }
        long now = context().wallMillis();
        TableDescriptor wanted =
                decision == null
                        ? TableChanges.apply(table, request.change(), now)
                        : ReplicaChanges.apply(
                                table,
                                decision.replicaId(),
                                decision.change(),
                                now,
                                records().level());
        if (wanted.equals(table)) {
            endUnchanged(
                    context().descriptions().of(setsTableUpdating() ? updating(table) : table));
            return;
        }
        Optional<ApiError> aboveQuota = aboveQuota(wanted);
        if (aboveQuota.isPresent()) {
            fail(aboveQuota.get());
            return;
        }
        List<Long> switches = switches(before, wanted);
        boolean isChanging = table.status() == TableStatus.UPDATING;
        if (setsTableUpdating() && !isChanging && !mayChangeOneMore()) {
            fail(AdminErrors.TOO_MANY_CHANGING);
            return;
        }
        placeIndexes(wanted, placed -> write(before, placed, switches));
    }

    private void write(TableRecord before, TableDescriptor wanted, List<Long> switches) {
        TableDescriptor table = before.table();
        TableRecord changed =
                before.changed(setsTableUpdating() ? updating(wanted) : wanted, switches);
        TableRecord after =
                Compatibility.isAboutStreams(request.change())
                        ? changed.redefined(context().wallMillis())
                        : changed;
        if (beginWriting()) {
            tables().replace(
                            before,
                            after,
                            commit -> committed(commit, after, answered(table, after.table())));
        }
    }

    /**
     * Returns the table for the answer. While throughput or class change, it shows the old values.
     */
    private TableDescriptor answered(TableDescriptor before, TableDescriptor after) {
        return switch (request.change()) {
            case TableChange.Capacity capacity
                    when isOnDemand(before) == isOnDemand(after)
                            && (setsTableUpdating() || !capacity.indexes().isEmpty()) ->
                    TableChanges.withStatesOf(before, after);
            case TableChange.StorageClass _, TableChange.WarmCapacity _ ->
                    TableChanges.withStatesOf(before, after);
            case TableChange.Capacity _,
                    TableChange.IndexLimits _,
                    TableChange.IndexChange _,
                    TableChange.IndexAndMore _,
                    TableChange.EncryptionKey _,
                    TableChange.StreamSetting _,
                    TableChange.ExpirySetting _,
                    TableChange.Immediate _ ->
                    after;
        };
    }

    private static TableDescriptor updating(TableDescriptor table) {
        return table.withStatus(TableStatus.UPDATING);
    }

    /**
     * Routers need every immediate setting, but for deletion protection and the tags that do not
     * throttle.
     */
    @Override
    boolean needsRouterWait() {
        return switch (request.change()) {
            case TableChange.Tags(var set, var removed) ->
                    set.containsKey(ThrottlingTag.KEY) || removed.contains(ThrottlingTag.KEY);
            case TableChange.DeletionProtection _, TableChange.DisassociationProtection _ -> false;
            case TableChange other -> other instanceof TableChange.Immediate;
        };
    }

    /**
     * Other tags and deletion protection concern only auto-admin, so they are in effect once
     * committed.
     */
    @Override
    boolean takesEffectLater() {
        return switch (request.change()) {
            case TableChange.Immediate _ -> false;
            case TableChange.ThroughputChange _,
                    TableChange.StreamSetting _,
                    TableChange.ExpirySetting _,
                    TableChange.StorageClass _,
                    TableChange.WarmCapacity _,
                    TableChange.EncryptionKey _,
                    TableChange.IndexChange _,
                    TableChange.IndexAndMore _ ->
                    true;
        };
    }

    /**
     * Returns whether the table becomes UPDATING. If only indexes change, only they become
     * UPDATING.
     */
    private boolean setsTableUpdating() {
        return switch (request.change()) {
            case TableChange.Capacity capacity ->
                    capacity.mode().isPresent() || capacity.throughput().isPresent();
            case TableChange.StorageClass _,
                    TableChange.StreamSetting _,
                    TableChange.IndexChange _,
                    TableChange.IndexAndMore _ ->
                    true;
            case TableChange.WarmCapacity _,
                    TableChange.IndexLimits _,
                    TableChange.EncryptionKey _,
                    TableChange.ExpirySetting _,
                    TableChange.Immediate _ ->
                    false;
        };
    }

    /** Returns the times of the switches to on-demand within the last day, including this one. */
    private List<Long> switches(TableRecord before, TableDescriptor wanted) {
        long now = context().wallMillis();
        List<Long> recent = new ArrayList<>();
        for (Long millis : before.onDemandSwitches()) {
            if (millis > now - DAY_MILLIS) {
                recent.add(millis);
            }
        }
        if (isOnDemand(wanted) && !isOnDemand(before.table())) {
            if (recent.size() >= AdminErrors.MAX_ON_DEMAND_SWITCHES_A_DAY) {
                throw new ApiException(AdminErrors.TOO_MANY_ON_DEMAND_SWITCHES);
            }
            recent.add(now);
        }
        return recent;
    }

    private static boolean isOnDemand(TableDescriptor table) {
        return table.settings().billing().mode() == BillingMode.PAY_PER_REQUEST;
    }
}
