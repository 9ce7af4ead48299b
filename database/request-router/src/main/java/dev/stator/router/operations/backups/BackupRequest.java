package dev.stator.router.operations.backups;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.RestoreOverrides;
import dev.stator.protocol.archive.Backup;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;
import java.util.Optional;

/** A request of one of the operations about backups. */
public sealed interface BackupRequest extends ApiRequest {
    @Override
    default void start(OperationContext context) {
        BackupOperations.start(this, context);
    }

    /**
     * CreateBackup.
     *
     * @param tableName a name or an ARN
     */
    record Create(String tableName, String backupName) implements BackupRequest {

        @Override
        public Operation operation() {
            return Operation.CREATE_BACKUP;
        }
    }

    /** DescribeBackup. */
    record Describe(String backupArn) implements BackupRequest {
        @Override
        public Operation operation() {
            return Operation.DESCRIBE_BACKUP;
        }
    }

    /** DeleteBackup. */
    record Delete(String backupArn) implements BackupRequest {
        @Override
        public Operation operation() {
            return Operation.DELETE_BACKUP;
        }
    }

    /** ListBackups. See {@link dev.stator.protocol.archive.BackupQuery} for the members. */
    record Listing(
            Optional<String> tableName,
            List<Backup.Type> types,
            long fromMillis,
            long beforeMillis,
            Optional<String> startAfterArn,
            int limit)
            implements BackupRequest {
        public Listing {
            types = List.copyOf(types);
        }

        @Override
        public Operation operation() {
            return Operation.LIST_BACKUPS;
        }
    }

    /** RestoreTableFromBackup. */
    record RestoreTable(String backupArn, String targetTableName, RestoreOverrides overrides)
            implements BackupRequest {

        @Override
        public Operation operation() {
            return Operation.RESTORE_TABLE_FROM_BACKUP;
        }
    }
}
