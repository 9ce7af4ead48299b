package dev.stator.router.operations.backups;

import dev.stator.api.rules.Arns;
import dev.stator.api.rules.RestoredTables;
import dev.stator.api.rules.TableDescriptions;
import dev.stator.api.shapes.BackupResponse;
import dev.stator.api.shapes.CreateBackupResponse;
import dev.stator.api.shapes.ListBackupsResponse;
import dev.stator.api.shapes.RestoreTableResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.archive.BackupQuery;
import dev.stator.protocol.tables.TableContents;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableReference;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Creates, describes, lists, deletes and restores backups (API reference, CreateBackup and
 * RestoreTableFromBackup). The router checks ARNs and overrides; auto-admin checks the states.
 */
public final class BackupOperations {
    private static final String ARN_PART = IamResource.Kind.BACKUP.infix();
    private static final int ARN_LENGTH_MAX = 1_024;

    private BackupOperations() {}

    public static void start(BackupRequest request, OperationContext context) {
        switch (request) {
            case BackupRequest.Create create -> create(create, context);
            case BackupRequest.Describe(String arn) ->
                    askAbout(
                            arn,
                            AdminRequest.DescribeBackup::new,
                            context,
                            backup -> context.answer(described(backup, context)));
            case BackupRequest.Delete(String arn) ->
                    askAbout(
                            arn,
                            AdminRequest.DeleteBackup::new,
                            context,
                            backup ->
                                    context.answer(
                                            described(
                                                    backup,
                                                    BackupResponse.Status.DELETED,
                                                    context)));
            case BackupRequest.Listing list -> list(list, context);
            case BackupRequest.RestoreTable restore -> {
                context.authorize(backupOf(restore.backupArn()));
                RestoreOperations.authorizeTarget(restore.targetTableName(), context);
                tableOf(restore.backupArn()).checkRestore(context, restore.overrides());
                askInAnyRegion(
                        restore.backupArn(),
                        AdminRequest.DescribeBackup::new,
                        context,
                        backup -> restore(restore, backup, context));
            }
        }
    }

    /**
     * Looks the table up first, because an auto-admin of any version can report that it is missing.
     */
    private static void create(BackupRequest.Create request, OperationContext context) {
        String name = ControlPlane.authorizeTable(context, request.tableName());
        ContinuousBackups.withTable(
                name,
                "Table not found: " + name,
                context,
                _ ->
                        ask(
                                new AdminRequest.CreateBackup(
                                        context.accountId(), name, request.backupName()),
                                context,
                                created ->
                                        context.answer(
                                                new CreateBackupResponse(
                                                        described(
                                                                created.backups().getFirst(),
                                                                context)))));
    }

    private static void list(BackupRequest.Listing request, OperationContext context) {
        Optional<TableReference> table = request.tableName().map(TableReference::parse);
        context.authorize(
                IamResource.Wildcard.of(table.map(TableReference::name), IamResource.Kind.BACKUP));
        table.ifPresent(given -> given.checkControlAccess(context));
        BackupQuery query =
                new BackupQuery(
                        table.map(TableReference::name),
                        request.types(),
                        request.fromMillis(),
                        request.beforeMillis(),
                        request.startAfterArn().map(arn -> keyOf(arn, context)),
                        request.limit());
        ask(
                new AdminRequest.ListBackups(context.accountId(), query),
                context,
                found ->
                        context.answer(
                                new ListBackupsResponse(
                                        found.backups().stream()
                                                .map(each -> described(each, context))
                                                .toList(),
                                        found.more())));
    }

    private static void restore(
            BackupRequest.RestoreTable request, Backup backup, OperationContext context) {
        TableDescriptor target =
                RestoredTables.of(
                        backup.table(), request.targetTableName(), request.overrides(), context);
        TableDescriptions descriptions =
                TableDescriptions.restoring(context, tableOf(request.backupArn()).region());
        context.callAdmin(
                new AdminRequest.RestoreBackup(backup.key(), target),
                response -> {
                    switch (response) {
                        case AdminResponse.Table(TableDescriptor table, TableContents contents) ->
                                context.answer(
                                        new RestoreTableResponse(
                                                descriptions.describe(table, contents)));
                        case AdminResponse.Backups _ -> context.fail(notFound(request.backupArn()));
                        case AdminResponse.Failed(ApiError error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }

    private static TableReference tableOf(String arn) {
        int at = arn.lastIndexOf(ARN_PART);
        if (!arn.startsWith("arn:") || at < 0 || arn.length() > ARN_LENGTH_MAX) {
            throw ApiException.validation("Invalid Backup ARN");
        }
        TableReference table = TableReference.parse(arn.substring(0, at));
        if (!table.hasPartitionOfRegion()) {
            throw ApiException.validation("Invalid Request: BackupArn is not valid");
        }
        return table;
    }

    private static IamResource.SubResource backupOf(String arn) {
        return IamResource.SubResource.in(arn, tableOf(arn), IamResource.Kind.BACKUP);
    }

    private static Backup.Key keyOf(String arn, OperationContext context) {
        IamResource.SubResource backup = backupOf(arn);
        backup.table().checkAccount(context);
        return new Backup.Key(context.accountId(), backup.table().name(), backup.name());
    }

    /** Continues with the backup of an ARN. The API has no state for one that has failed. */
    private static void askAbout(
            String arn,
            Function<Backup.Key, AdminRequest> request,
            OperationContext context,
            Consumer<Backup> then) {
        context.authorize(backupOf(arn));
        tableOf(arn).checkAccount(context);
        if (!tableOf(arn).isOfRegion(context)) {
            throw new ApiException(notFound(arn));
        }
        askInAnyRegion(arn, request, context, then);
    }

    private static void askInAnyRegion(
            String arn,
            Function<Backup.Key, AdminRequest> request,
            OperationContext context,
            Consumer<Backup> then) {
        ask(
                request.apply(keyOf(arn, context)),
                context,
                found -> {
                    if (found.backups().isEmpty()) {
                        context.fail(notFound(arn));
                    } else if (found.backups().getFirst().state()
                            instanceof Backup.Failed(String reason)) {
                        context.fail(notFound(arn + ". It has failed: " + reason));
                    } else {
                        then.accept(found.backups().getFirst());
                    }
                });
    }

    private static ApiError notFound(String what) {
        return new ApiError.BackupNotFound("Backup not found: " + what);
    }

    private static void ask(
            AdminRequest request, OperationContext context, Consumer<AdminResponse.Backups> then) {
        context.callAdmin(
                request,
                response -> {
                    switch (response) {
                        case AdminResponse.Backups found -> then.accept(found);
                        case AdminResponse.Failed(ApiError error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }

    private static BackupResponse described(Backup backup, OperationContext context) {
        return described(
                backup,
                switch (backup.state()) {
                    case Backup.Available _ -> BackupResponse.Status.AVAILABLE;
                    case Backup.Creating _, Backup.Lost _ -> BackupResponse.Status.CREATING;
                    case Backup.Failed _, Backup.LossAccepted _ -> BackupResponse.Status.DELETED;
                },
                context);
    }

    private static BackupResponse described(
            Backup backup, BackupResponse.Status status, OperationContext context) {
        TableDescriptor table = backup.table();
        return new BackupResponse(
                backup,
                Arns.arn(context.region(), table.accountId(), table.name())
                        + ARN_PART
                        + backup.id(),
                status,
                TableDescriptions.at(context)
                        .describe(
                                table,
                                new TableContents(backup.contents(), new LinkedHashMap<>())));
    }
}
