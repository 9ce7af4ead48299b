package dev.stator.controlplane.autoadmin.recovery;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.context.ClientTask;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest.ChangeRecovery;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Enables, changes or disables the point-in-time recovery of a table. It answers with the table.
 */
final class RecoveryTask extends ClientTask {
    private final ChangeRecovery request;
    private final ArchiveAdmin archive;

    RecoveryTask(
            AdminContext context,
            ChangeRecovery request,
            ArchiveAdmin archive,
            Consumer<AdminResponse> reply) {
        super(context, reply);
        this.request = request;
        this.archive = archive;
    }

    @Override
    public void start() {
        TableRecord before = tables().find(request.accountId(), request.tableName()).orElse(null);
        if (before == null || before.status() == TableStatus.DELETING) {
            fail(AdminErrors.sourceNotFound(request.tableName()));
        } else if (request.periodDays() > PointInTimeRecovery.PERIOD_DAYS_MAX) {
            fail(new ApiError.Validation("The recovery period is too long"));
        } else if (records().level() < FeatureLevel.RESTORES) {
            fail(FeatureLevel.NO_RESTORES_YET);
        } else if (request.periodDays() > 0 && !archive.isAvailable()) {
            fail(RecoveryErrors.NO_ARCHIVE);
        } else if (before.status() == TableStatus.CREATING || before.table().isBeingFilled()) {
            fail(AdminErrors.backupsBeingEnabled(request.tableName()));

        } else {
            change(before);
        }
    }

    private void change(TableRecord before) {
        TableDescriptor table = before.table();
        TableDescriptor wanted =
                table.withSettings(
                        table.settings().withRecovery(wanted(table.settings().recovery())));
        if (wanted.equals(table)) {
            endUnchanged(context().descriptions().of(table));
        } else if (beginWriting()) {
            TableRecord after = before.changed(wanted);
            tables().replace(before, after, commit -> committed(commit, after));
        }
    }

    private @Nullable PointInTimeRecovery wanted(@Nullable PointInTimeRecovery current) {
        if (request.periodDays() <= 0) {
            return null;
        }
        long nowMillis = context().wallMillis();
        return current == null
                ? new PointInTimeRecovery(request.periodDays(), nowMillis)
                : current.withPeriod(request.periodDays(), archive.retentionMillis());
    }
}
