package dev.stator.server.endpoint.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ApiError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Names of attributes have less than 65,536 bytes, wherever a request gives one. */
class AttributeNamesTest {
    private static final String LONGEST = "x".repeat(65_535);
    private static final String TOO_LONG = "é".repeat(32_768);
    private static final String MESSAGE =
            "Attribute name is too large, must be less than 65536 bytes";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "PUT_ITEM    | 'Item':{'?':{'S':''}}",
                "PUT_ITEM    | 'Item':{'a':{'L':[{'M':{'?':{'S':''}}}]}}",
                "PUT_ITEM    | 'Item':{},'Expected':{'?':{'Exists':false}}",
                "UPDATE_ITEM | 'Key':{},'AttributeUpdates':{'?':{'Action':'DELETE'}}",
                "DELETE_ITEM | 'Key':{'?':{'S':''}}"
            })
    void writesOfOneItemRefuseLongerOnes(Operation operation, String members) {
        String json = "{'TableName':'abc'," + members + "}";
        assertThat(JsonCalls.refusal(operation, json.replace("?", TOO_LONG)))
                .isEqualTo(new ApiError.Validation("1 validation error detected: " + MESSAGE));
        assertThat(JsonCalls.read(operation, json.replace("?", LONGEST))).isNotNull();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "GET_ITEM | 'Key':{'?':{'S':''}}",
                "GET_ITEM | 'Key':{},'AttributesToGet':['?']",
                "QUERY    | 'KeyConditions':{'?':{'ComparisonOperator':'NULL'}}",
                "SCAN     | 'ScanFilter':{'?':{'ComparisonOperator':'NULL'}}"
            })
    void readsRefuseLongerOnes(Operation operation, String members) {
        String json = "{'TableName':'abc'," + members + "}";
        assertThat(JsonCalls.refusal(operation, json.replace("?", TOO_LONG)))
                .isEqualTo(new ApiError.Validation(MESSAGE));
        assertThat(JsonCalls.read(operation, json.replace("?", LONGEST))).isNotNull();
    }

    @Test
    void batchesRefuseLongerOnes() {
        String json =
                "{'RequestItems':{'abc':[{'PutRequest':{'Item':{'" + TOO_LONG + "':{'S':''}}}}]}}";
        assertThat(JsonCalls.refusal(Operation.BATCH_WRITE_ITEM, json))
                .isEqualTo(new ApiError.Validation(MESSAGE));
    }
}
