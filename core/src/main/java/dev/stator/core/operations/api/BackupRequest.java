package dev.stator.core.operations.api;

import dev.stator.core.wire.Backup;
import java.util.List;
import java.util.Optional;

/** A request of one of the operations about backups. */
public sealed interface BackupRequest extends ApiRequest {
    @Override
    default List<String> tableNames() {
        return List.of();
    }

    /**
     * CreateBackup.
     *
     * @param tableName a name or an ARN
     */
    record Create(String tableName, String backupName) implements BackupRequest {
        @Override
        public List<String> tableNames() {
            return List.of(tableName);
        }

        @Override
        public String operationName() {
            return Operation.CREATE_BACKUP.wireName();
        }
    }

    /** DescribeBackup. */
    record Describe(String backupArn) implements BackupRequest {
        @Override
        public String operationName() {
            return Operation.DESCRIBE_BACKUP.wireName();
        }
    }

    /** DeleteBackup. */
    record Delete(String backupArn) implements BackupRequest {
        @Override
        public String operationName() {
            return Operation.DELETE_BACKUP.wireName();
        }
    }

    /** ListBackups. See {@link dev.stator.core.wire.BackupQuery} for the members. */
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
        public List<String> tableNames() {
            return tableName.stream().toList();
        }

        @Override
        public String operationName() {
            return Operation.LIST_BACKUPS.wireName();
        }
    }

    /** RestoreTableFromBackup. */
    record RestoreTable(String backupArn, String targetTableName, RestoreOverrides overrides)
            implements BackupRequest {
        @Override
        public List<String> tableNames() {
            return List.of(targetTableName);
        }

        @Override
        public String operationName() {
            return Operation.RESTORE_TABLE_FROM_BACKUP.wireName();
        }
    }
}
