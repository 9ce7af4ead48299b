package dev.stator.server.endpoint.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.EnumChoice;
import dev.stator.api.shapes.RangeRead;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.queries.QueryRequest;
import dev.stator.router.operations.queries.ScanRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Which of the wrong members of a Query or Scan is named (observed in November 2026). */
class RangeReadChecksTest {
    private static final String CONDITION = "{'ComparisonOperator':'NULL'}";
    private static final String WRONG = "'ConditionalOperator':'XOR','Select':'BOGUS'";

    private static String filter(Operation operation) {
        return operation == Operation.QUERY ? "QueryFilter" : "ScanFilter";
    }

    private static String twoConditions(Operation operation) {
        return "'" + filter(operation) + "':{'a':" + CONDITION + ",'b':" + CONDITION + "}";
    }

    private static void assertRefused(Operation operation, String json, String message) {
        assertThat(JsonCalls.refusal(operation, json)).isEqualTo(new ApiError.Validation(message));
    }

    @ParameterizedTest
    @EnumSource(names = {"QUERY", "SCAN"})
    void allAreNamedWhereThereIsNoTable(Operation operation) {
        assertRefused(
                operation,
                "{" + WRONG + ",'Limit':0}",
                "2 validation errors detected: Value at 'Limit' failed to satisfy constraint:"
                        + " Member must have value greater than or equal to 1; Value null at"
                        + " 'tableName' failed to satisfy constraint: Member must not be null");
    }

    @ParameterizedTest
    @EnumSource(names = {"QUERY", "SCAN"})
    void theReturnOfCapacityIsNamedAlone(Operation operation) {
        assertRefused(
                operation,
                "{'TableName':'abc','ReturnConsumedCapacity':'BAD',"
                        + twoConditions(operation)
                        + ","
                        + WRONG
                        + "}",
                "1 validation error detected: Value 'BAD' at 'returnConsumedCapacity' failed to"
                        + " satisfy constraint: Member must satisfy enum value set: [INDEXES, TOTAL,"
                        + " NONE]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "QUERY |",
                "SCAN  |",
                "QUERY | ,'QueryFilter':{'a':{'ComparisonOperator':'NULL'}}",
                "SCAN  | ,'ScanFilter':{'a':{'ComparisonOperator':'NULL'}}",
                "SCAN  | ,'ScanFilter':{'a':{'ComparisonOperator':'NULL'},'b':{'ComparisonOperator':'LIKE'}}",
                "QUERY | ,'KeyConditionExpression':'k'",
                "QUERY | ,'FilterExpression':'f'",
                "SCAN  | ,'ProjectionExpression':'p'"
            })
    void unknownOperatorsAndSelectionsAreLeftToTheOperation(Operation operation, String others) {
        ApiRequest request =
                JsonCalls.read(
                        operation,
                        "{'TableName':'abc'," + WRONG + (others == null ? "" : others) + "}");
        RangeRead read =
                request instanceof QueryRequest query
                        ? query.read()
                        : ((ScanRequest) request).read();
        assertThat(read.filter().conditionalOperator())
                .get()
                .isInstanceOf(EnumChoice.Unknown.class);
        assertThat(read.select()).get().isInstanceOf(EnumChoice.Unknown.class);
    }
}
