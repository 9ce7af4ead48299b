package dev.stator.server.endpoint.json;

import dev.stator.model.error.ApiException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks the constraints of one request about streams. DynamoDB names the member that violates one,
 * but omits its value. Violations are reported in the order of the checks.
 */
final class StreamMembers {
    private static final int SHARD_ID_MIN = 28;
    private static final int SHARD_ID_MAX = 65;
    private static final int SEQUENCE_NUMBER_MIN = 21;
    private static final int SEQUENCE_NUMBER_MAX = 40;
    private static final int ARN_MIN = 37;
    private static final int ARN_MAX = 1024;
    private static final int TABLE_NAME_MIN = 3;
    private static final int TABLE_NAME_MAX = 255;
    private static final Pattern TABLE_NAME = Pattern.compile("[a-zA-Z0-9_.-]+");

    private final Violations violations = new Violations();

    /**
     * Returns a required stream ARN.
     *
     * @throws ApiException if it is missing or empty; no other member is checked then
     */
    static String requiredArn(@Nullable String streamArn) {
        if (streamArn == null || streamArn.isEmpty()) {
            throw ApiException.validation("Invalid StreamArn");
        }
        return streamArn;
    }

    void checkShardId(String path, @Nullable String shardId) {
        checkLength(path, shardId, SHARD_ID_MIN, SHARD_ID_MAX);
    }

    void checkSequenceNumber(@Nullable String number) {
        checkLength("sequenceNumber", number, SEQUENCE_NUMBER_MIN, SEQUENCE_NUMBER_MAX);
    }

    void checkArn(String path, @Nullable String arn) {
        checkLength(path, arn, ARN_MIN, ARN_MAX);
    }

    void checkTableName(@Nullable String name) {
        if (name != null && !TABLE_NAME.matcher(name).matches()) {
            add("tableName", "Member must satisfy regular expression pattern: " + TABLE_NAME);
        }
        checkLength("tableName", name, TABLE_NAME_MIN, TABLE_NAME_MAX);
    }

    void checkLimit(@Nullable Integer limit) {
        if (limit != null && limit < 1) {
            add("limit", "Member must have value greater than or equal to 1");
        }
    }

    void checkPresent(String path, @Nullable String value) {
        if (value == null) {
            add(path, "Member must not be null");
        }
    }

    /**
     * @param constants in the order in which messages list them
     */
    void checkEnum(String path, @Nullable String value, List<? extends Enum<?>> constants) {
        checkPresent(path, value);
        if (value != null && constants.stream().noneMatch(one -> one.name().equals(value))) {
            add(path, "Member must satisfy enum value set: " + constants);
        }
    }

    private void checkLength(String path, @Nullable String value, int min, int max) {
        if (value == null) {
            return;
        }
        if (value.length() < min) {
            add(path, "Member must have length greater than or equal to " + min);
        }
        if (value.length() > max) {
            add(path, "Member must have length less than or equal to " + max);
        }
    }

    private void add(String path, String constraint) {
        violations.add("Value at '" + path + "' failed to satisfy constraint: " + constraint);
    }

    void throwIfAny() {
        violations.throwIfAny();
    }
}
