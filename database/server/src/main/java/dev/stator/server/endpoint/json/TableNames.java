package dev.stator.server.endpoint.json;

import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import org.jspecify.annotations.Nullable;

/**
 * Checks the TableName of a request, which may be a name or an ARN. The operation checks whether an
 * ARN names a table.
 */
final class TableNames {
    private static final String ARN_PREFIX = "arn:";
    private static final int ARN_LENGTH_MAX = 1024;

    private TableNames() {}

    /** Checks the table name of an operation on items. An empty name is refused at once. */
    static void check(@Nullable String tableName, Violations violations) {
        if (tableName == null) {
            violations.addNull(MemberConstraints.TABLE_NAME.name());
        } else if (tableName.isEmpty()) {
            Violations empty = new Violations();
            empty.addUnquoted("TableName", Violations.NOT_EMPTY);
            empty.throwIfAny();
        } else if (!isArn(tableName)) {
            MemberConstraints.TABLE_NAME.checkOnce(tableName, violations);
        }
    }

    /** Checks the table name of the transaction's action at the given path. */
    static void checkAt(String parent, @Nullable String tableName, Violations violations) {
        if (tableName == null || !isArn(tableName)) {
            MemberConstraints.TABLE_NAME.checkRequired(parent, tableName, violations);
        }
    }

    /** Checks the table name of an operation on tables. It must not be null. */
    static void checkControlPlane(String tableName, Violations violations) {
        if (!isArn(tableName)) {
            MemberConstraints.CONTROL_PLANE_TABLE_NAME.check(tableName, violations);
        }
    }

    /** Refuses a missing name at once, as operations on tables do. */
    static String required(@Nullable String tableName) {
        if (tableName == null) {
            throw ApiException.validation(Messages.TABLE_NAME_REQUIRED);
        }
        return tableName;
    }

    /** Checks a key of RequestItems. */
    static void checkKey(String tableName, Violations violations) {
        if (!isArn(tableName) && !MemberConstraints.TABLE_NAME.isSatisfiedBy(tableName)) {
            violations.add(
                    tableName, "requestItems", MemberConstraints.TABLE_NAME.asMapKeyConstraint());
        }
    }

    private static boolean isArn(String tableName) {
        return tableName.startsWith(ARN_PREFIX) && tableName.length() <= ARN_LENGTH_MAX;
    }
}
