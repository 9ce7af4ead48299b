package dev.stator.server.endpoint.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ApiError;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Names of two and of 128 characters that are twice as many units of UTF-16. */
class NameLengthsTest {
    private static final String SHORT = "\uD83D\uDE00".repeat(2);
    private static final String LONG = "\uD83D\uDE00".repeat(128);
    private static final String PATTERN = "satisfy regular expression pattern: [a-zA-Z0-9_.-]+";
    private static final String TOO_SHORT = "have length greater than or equal to 3";
    private static final String TOO_LONG = "have length less than or equal to 255";

    private static String at(String path, String name, String constraint) {
        return "Value '"
                + name
                + "' at '"
                + path
                + "' failed to satisfy constraint: Member must "
                + constraint;
    }

    private static ApiError refusal(Operation operation, String name) {
        return JsonCalls.refusal(
                operation,
                "{'TableName':'" + name + "','Item':{},'Key':{},'BillingMode':'PROVISIONED'}");
    }

    private static ApiError.Validation one(String violation) {
        return new ApiError.Validation("1 validation error detected: " + violation);
    }

    private static ApiError.Validation two(String first, String second) {
        return new ApiError.Validation("2 validation errors detected: " + first + "; " + second);
    }

    @ParameterizedTest
    @EnumSource(names = {"PUT_ITEM", "GET_ITEM", "UPDATE_ITEM", "DELETE_ITEM", "QUERY", "SCAN"})
    void operationsOnItemsCountCharactersAndTellOneViolation(Operation operation) {
        assertThat(refusal(operation, SHORT)).isEqualTo(one(at("tableName", SHORT, TOO_SHORT)));
        assertThat(refusal(operation, LONG)).isEqualTo(one(at("tableName", LONG, PATTERN)));
    }

    @ParameterizedTest
    @EnumSource(names = {"DESCRIBE_TABLE", "UPDATE_TABLE", "DELETE_TABLE"})
    void operationsOnTablesCountUnits(Operation operation) {
        assertThat(refusal(operation, SHORT)).isEqualTo(one(at("tableName", SHORT, PATTERN)));
        assertThat(refusal(operation, LONG))
                .isEqualTo(two(at("tableName", LONG, TOO_LONG), at("tableName", LONG, PATTERN)));
    }

    @ParameterizedTest
    @EnumSource(names = "LIST_TABLES")
    void otherNamesAreCountedInCharacters(Operation operation) {
        String path = "exclusiveStartTableName";
        assertThat(JsonCalls.refusal(operation, "{'ExclusiveStartTableName':'" + SHORT + "'}"))
                .isEqualTo(two(at(path, SHORT, TOO_SHORT), at(path, SHORT, PATTERN)));
        assertThat(JsonCalls.refusal(operation, "{'ExclusiveStartTableName':'" + LONG + "'}"))
                .isEqualTo(one(at(path, LONG, PATTERN)));
    }
}
