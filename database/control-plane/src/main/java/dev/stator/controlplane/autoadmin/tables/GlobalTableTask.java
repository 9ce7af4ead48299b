package dev.stator.controlplane.autoadmin.tables;

import dev.stator.api.rules.ReplicaChanges;
import dev.stator.api.rules.SharedSettings;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest.ChangeReplicas;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.ReplicaChange;
import dev.stator.protocol.messages.DerivedLevels;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Changes what a table knows of its replicas in other regions. */
final class GlobalTableTask extends TableTask {
    private final ChangeReplicas request;

    GlobalTableTask(
            AdminContext context,
            TableWorkflows workflows,
            ChangeReplicas request,
            Consumer<AdminResponse> reply) {
        super(context, workflows, reply);
        this.request = request;
    }

    @Override
    public void start() {
        Optional<TableRecord> found = tables().find(request.accountId(), request.tableName());
        Optional<ApiError> refusal =
                found.isEmpty()
                        ? Optional.of(AdminErrors.notFound(request.tableName()))
                        : refusal(found.get());
        if (refusal.isPresent()) {
            fail(refusal.get());
            return;
        }
        TableRecord before = found.orElseThrow();
        TableDescriptor wanted;
        try {
            wanted =
                    ReplicaChanges.apply(
                            before.table(),
                            request.replicaId(),
                            request.change(),
                            context().wallMillis(),
                            records().level());
        } catch (ApiException e) {
            fail(e.error());
            return;
        }
        Optional<ApiError> aboveQuota = aboveQuota(before.table(), wanted);
        if (aboveQuota.isPresent()) {
            fail(aboveQuota.get());
        } else if (wanted.equals(before.table())) {
            endUnchanged(context().descriptions().of(wanted));
        } else {
            placeIndexes(wanted, placed -> write(before, placed));
        }
    }

    private Optional<ApiError> refusal(TableRecord record) {
        int needed = DerivedLevels.ofReplicaChange(request.change());
        if (records().level() < needed) {
            return Optional.of(FeatureLevel.notYet(needed));
        }
        return request.change() instanceof ReplicaChange.Delete
                        || request.change() instanceof ReplicaChange.DeleteFor
                ? DeleteTask.refusal(record)
                : Optional.empty();
    }

    /**
     * A client's overrides are held to this region's quotas. Changes that come from a remote region
     * are exempt.
     */
    private Optional<ApiError> aboveQuota(TableDescriptor before, TableDescriptor wanted) {
        if (!isOfClient()) {
            return Optional.empty();
        }
        return SharedSettings.overridden(before, wanted, context().wallMillis())
                .flatMap(replica -> aboveQuota(replica).stream())
                .findFirst();
    }

    private boolean isOfClient() {
        return request.change() instanceof ReplicaChange.Decide
                || request.change() instanceof ReplicaChange.ChangeAlone;
    }

    private void write(TableRecord before, TableDescriptor wanted) {
        TableRecord after = changed(before, wanted);
        if (beginWriting()) {
            tables().replace(before, after, commit -> committed(commit, after));
        }
    }

    private TableRecord changed(TableRecord before, TableDescriptor wanted) {
        TableRecord changed = before.changed(wanted);
        if (wanted.status() == TableStatus.DELETING) {
            return changed.withStreamsOfDeleted(records().level());
        }
        boolean isSameForPartitions =
                Objects.equals(before.definition().global(), changed.definition().global())
                        && Objects.equals(
                                before.definition().timeToLive(),
                                changed.definition().timeToLive());
        return isSameForPartitions ? changed : changed.redefined(context().wallMillis());
    }

    /** A removal must not wait for partitions: one call of an operator causes many removals. */
    @Override
    boolean takesEffectLater() {
        return isOfClient() || request.change() instanceof ReplicaChange.Follow;
    }
}
