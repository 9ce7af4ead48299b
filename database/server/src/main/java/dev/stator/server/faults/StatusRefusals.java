package dev.stator.server.faults;

import dev.stator.api.rules.ChangeAdmission;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.importexport.ImportExportSpec;
import java.util.Optional;
import java.util.function.Function;

/** Auto-admin's errors for the requests that a table does not take in its status. */
final class StatusRefusals {
    private StatusRefusals() {}

    /**
     * @param shown the last table that the request names
     */
    static Optional<ApiError> of(AdminRequest request, TableDescriptor shown) {
        String name = shown.name();
        return switch (request) {
            case AdminRequest.CreateTable _ ->
                    ifIn(TableStatus.CREATING, shown, AdminErrors::beingCreated)
                            .or(() -> Optional.of(AdminErrors.exists(name)));
            case AdminRequest.RestoreTable _, AdminRequest.RestoreBackup _ ->
                    Optional.of(AdminErrors.targetExists(name));
            case AdminRequest.StartImportExport start
                    when start.spec().kind() == ImportExportSpec.Kind.IMPORT ->
                    Optional.of(AdminErrors.exists(name));
            case AdminRequest.CreateBackup _ ->
                    ifIn(TableStatus.CREATING, shown, AdminErrors::sourceNotFound)
                            .or(() ->
                                    ifIn(
                                            TableStatus.DELETING,
                                            shown,
                                            AdminErrors::sourceBeingDeleted));
            case AdminRequest.ChangeRecovery _ ->
                    ifIn(TableStatus.CREATING, shown, AdminErrors::backupsBeingEnabled);
            case AdminRequest.ChangePolicy _,
                    AdminRequest.ChangeStreamPolicy _,
                    AdminRequest.ChangeStreamTags _,
                    AdminRequest.ChangeReplicas _ ->
                    unlessEstablished(shown);
            case AdminRequest.DeleteTable _ ->
                    unlessEstablished(shown)
                            .or(() ->
                                    Optional.of(
                                            hasChangingIndex(shown)
                                                    ? AdminErrors.INDEXES_CHANGING
                                                    : AdminErrors.beingUpdated(name)));
            case AdminRequest.UpdateTable update -> {
                try {
                    ChangeAdmission.check(shown, update.change());
                    yield Optional.empty();
                } catch (ApiException refused) {
                    yield Optional.of(refused.error());
                }
            }
            default -> Optional.empty();
        };
    }

    private static Optional<ApiError> unlessEstablished(TableDescriptor table) {
        return ifIn(TableStatus.CREATING, table, AdminErrors::beingCreated)
                .or(() -> ifIn(TableStatus.DELETING, table, AdminErrors::beingDeleted));
    }

    private static Optional<ApiError> ifIn(
            TableStatus status, TableDescriptor table, Function<String, ApiError> error) {
        return table.status() == status ? Optional.of(error.apply(table.name())) : Optional.empty();
    }

    static boolean hasChangingIndex(TableDescriptor table) {
        return table.schema().globalIndexes().stream()
                .anyMatch(index -> index.state().status() != IndexStatus.ACTIVE);
    }
}
