package dev.stator.protocol.admin;

import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.streams.StreamName;
import java.util.List;

/**
 * Names the tables that a request to auto-admin is about. The router sends it only if the operation
 * has authorized a resource of each. A request implements the method, or one of the nested
 * interfaces.
 */
public interface RequestScope {
    List<String> tableNames();

    interface OfTable extends RequestScope {
        String tableName();

        @Override
        default List<String> tableNames() {
            return List.of(tableName());
        }
    }

    interface OfStream extends RequestScope {
        StreamName stream();

        @Override
        default List<String> tableNames() {
            return List.of(stream().tableName());
        }
    }

    interface OfBackup extends RequestScope {
        Backup.Key key();

        @Override
        default List<String> tableNames() {
            return List.of(key().tableName());
        }
    }

    /** A listing, or a request about the cluster. Only an operator's may change anything. */
    interface OfNoTable extends RequestScope {
        @Override
        default List<String> tableNames() {
            return List.of();
        }
    }
}
