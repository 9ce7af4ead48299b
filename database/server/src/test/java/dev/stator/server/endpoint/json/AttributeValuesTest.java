package dev.stator.server.endpoint.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.items.GetItemRequest;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class AttributeValuesTest {
    private static final String INVALID = "One or more parameter values were invalid: ";
    private static final String NOT_NUMERIC =
            "The parameter cannot be converted to a numeric value";
    private static final String SEVERAL =
            "Supplied AttributeValue has more than one datatypes set, must contain exactly one of"
                    + " the supported datatypes";
    private static final String EMPTY =
            "Supplied AttributeValue is empty, must contain exactly one of the supported datatypes";
    private static final String NULL = "The supplied Item contains a null AttributeValue";
    private static final String OVERFLOW =
            "Number overflow. Attempting to store a number with magnitude larger than supported"
                    + " range";
    private static final String TOO_DEEP =
            "Nesting Levels have exceeded supported limits: Attributes in the item have nested"
                    + " levels beyond supported limit";

    private static String enveloped(String message) {
        return "1 validation error detected: " + message;
    }

    private static String deep(int maps) {
        return "{'M':{'n':".repeat(maps) + "{'S':'leaf'}" + "}}".repeat(maps);
    }

    static Stream<Arguments> badValues() {
        return Stream.of(
                invalid("{'NULL':false}", "Null attribute value types must have the value of true"),
                invalid("{'SS':[]}", "An string set  may not be empty"),
                invalid("{'NS':[]}", "An number set  may not be empty"),
                invalid("{'BS':[]}", "Binary sets should not be empty"),
                Arguments.of("{'N':'abc'}", NOT_NUMERIC + ": abc"),
                Arguments.of("{'N':''}", NOT_NUMERIC + ": "),
                Arguments.of("{'N':'1e2147483647'}", OVERFLOW),
                Arguments.of("{'N':'1e2147483648'}", OVERFLOW),
                Arguments.of("{'NS':['1','']}", NOT_NUMERIC + ": "),
                invalid(
                        "{'SS':['b','a','b']}",
                        "Input collection [\"a\", \"b\", \"b\"] contains duplicates."),
                invalid("{'SS':['','']}", "Input collection [\"\", \"\"] contains duplicates."),
                invalid(
                        "{'BS':['/w==','AA==','AA==']}",
                        "Input collection [\"AA==\",\"/w==\",\"AA==\"]of type BS contains"
                                + " duplicates."),
                invalid("{'NS':['2','1','2.0']}", "Input collection contains duplicates."),
                Arguments.of(deep(33), TOO_DEEP),
                Arguments.of(deep(400), TOO_DEEP));
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiter = '|',
            value = {
                "{} | " + EMPTY,
                "{'X':1} | " + EMPTY,
                "{'S':null} | " + EMPTY,
                "{'M':{'a':{}}} | " + EMPTY,
                "{'L':[{}]} | " + EMPTY,
                "{'S':'a','N':'1'} | " + SEVERAL,
                "{'SS':['a'],'NS':['1']} | " + SEVERAL,
                "{'L':[null]} | " + NULL,
                "{'M':{'a':null}} | " + NULL + ": a is null",
                "{'SS':['a',null]} | "
                        + INVALID
                        + "An string set may not have a null string as a member",
                "{'NS':[null]} | " + INVALID + "Numeric sets may not contain null",
                "{'BS':[null]} | " + INVALID + "Binary sets may not contain null or empty values",
            })
    void valuesWithoutTypeOrWithNullsAreReportedWithTheirPlaceholder(String value, String message) {
        String table = "{'TableName':'abc',";
        assertRefused(Operation.PUT_ITEM, table + "'Item':{'a':" + value + "}}", message);
        assertRefused(Operation.GET_ITEM, table + "'Key':{'a':" + value + "}}", message);
        assertRefused(
                Operation.BATCH_WRITE_ITEM,
                "{'RequestItems':{'abc':[{'PutRequest':{'Item':{'a':" + value + "}}}]}}",
                message);
        String named =
                "ExpressionAttributeValues contains invalid value: " + message + " for key :v";
        String values = "'ExpressionAttributeValues':{':v':" + value + "}}";
        assertRefused(Operation.UPDATE_ITEM, table + "'Key':{}," + values, named);
        assertRefused(Operation.QUERY, table + values, named);
    }

    private static Arguments invalid(String value, String message) {
        return Arguments.of(value, INVALID + message);
    }

    private static void assertRefused(Operation operation, String json, String message) {
        assertThat(JsonCalls.refusal(operation, json))
                .as(json)
                .isEqualTo(new ApiError.Validation(message));
    }

    @ParameterizedTest
    @MethodSource("badValues")
    void areRefusedInTheWordsOfTheOperation(String value, String message) {
        String table = "{'TableName':'abc',";
        assertRefused(
                Operation.PUT_ITEM, table + "'Item':{'a':" + value + "}}", enveloped(message));
        assertRefused(
                Operation.UPDATE_ITEM,
                table + "'Key':{},'AttributeUpdates':{'a':{'Value':" + value + "}}}",
                enveloped(message));
        assertRefused(
                Operation.DELETE_ITEM,
                table + "'Key':{},'ExpressionAttributeValues':{':v':" + value + "}}",
                enveloped(message));
        assertRefused(Operation.GET_ITEM, table + "'Key':{'a':" + value + "}}", message);
        assertRefused(
                Operation.QUERY,
                table + "'ExpressionAttributeValues':{':a':" + value + "}}",
                message);
        assertRefused(
                Operation.SCAN,
                table + "'ExpressionAttributeValues':{':a':" + value + "}}",
                message);
        assertRefused(
                Operation.SCAN,
                table + "'ExpressionAttributeValues':{':v':" + value + "}}",
                message);
        assertRefused(
                Operation.BATCH_WRITE_ITEM,
                "{'RequestItems':{'abc':[{'PutRequest':{'Item':{'a':" + value + "}}}]}}",
                message);
    }

    @Test
    void theFirstBadValueIsNamedAfterConstraints() {
        String bad = "'Item':{'a':{'N':'x'},'b':{'SS':[]}}}";
        assertRefused(
                Operation.PUT_ITEM, "{'TableName':'abc'," + bad, enveloped(NOT_NUMERIC + ": x"));
        assertRefused(
                Operation.PUT_ITEM,
                "{'TableName':'ab'," + bad,
                enveloped(
                        "Value 'ab' at 'tableName' failed to satisfy constraint: Member must have"
                                + " length greater than or equal to 3"));
    }

    @Test
    void aWriteRequestIsEitherPutOrDelete() {
        assertRefused(Operation.BATCH_WRITE_ITEM, "{'RequestItems':{'abc':[{}]}}", SEVERAL);
        assertRefused(
                Operation.BATCH_WRITE_ITEM,
                "{'RequestItems':{'abc':[{'PutRequest':{'Item':{}},'DeleteRequest':{'Key':{}}}]}}",
                SEVERAL);
    }

    @Test
    void everyTypeIsRead() {
        String json =
                "{'TableName':'abc','Key':{'s':{'S':'é\uD83D\uDE00'},'n':{'N':'-1.50e1'},'b':{'B':'AAH/'},"
                        + "'t':{'BOOL':true},'u':{'NULL':true},'ss':{'SS':['b','a']},'ns':{'NS':['2','1']},"
                        + "'bs':{'BS':['AA==']},'l':{'L':[{'S':''},{'L':[]}]},'m':{'M':{'k':{'N':'0'}}}}}";
        Map<String, AttributeValue> key = new LinkedHashMap<>();
        key.put("s", new AttributeValue.S("é\uD83D\uDE00"));
        key.put("n", new AttributeValue.N(new DecimalNumber(new BigDecimal("-15"))));
        key.put("b", new AttributeValue.B(Bytes.wrap(new byte[] {0, 1, -1})));
        key.put("t", new AttributeValue.Bool(true));
        key.put("u", AttributeValue.Null.INSTANCE);
        key.put("ss", new AttributeValue.StringSet(new LinkedHashSet<>(List.of("b", "a"))));
        key.put(
                "ns",
                new AttributeValue.NumberSet(
                        new LinkedHashSet<>(List.of(DecimalNumber.of(2), DecimalNumber.of(1)))));
        key.put(
                "bs",
                new AttributeValue.BinarySet(
                        new LinkedHashSet<>(List.of(Bytes.wrap(new byte[] {0})))));
        key.put(
                "l",
                new AttributeValue.L(
                        List.of(new AttributeValue.S(""), new AttributeValue.L(List.of()))));
        key.put("m", AttributeValue.M.of(Map.of("k", new AttributeValue.N(DecimalNumber.of(0)))));

        GetItemRequest request = (GetItemRequest) JsonCalls.read(Operation.GET_ITEM, json);

        assertThat(request.key()).isEqualTo(Item.of(key));
        assertThat(request.key().attributes().keySet()).containsExactlyElementsOf(key.keySet());
    }

    @Test
    void truthValuesMayBeWords() {
        GetItemRequest request =
                (GetItemRequest)
                        JsonCalls.read(
                                Operation.GET_ITEM,
                                "{'TableName':'abc','ConsistentRead':'T','Key':{'a':{'BOOL':'Yes'},'b':{'BOOL':'0'},"
                                        + "'c':{'NULL':'true'}}}");

        assertThat(request.consistentRead()).isTrue();
        assertThat(request.key())
                .isEqualTo(
                        Item.of(
                                Map.of(
                                        "a",
                                        new AttributeValue.Bool(true),
                                        "b",
                                        new AttributeValue.Bool(false),
                                        "c",
                                        AttributeValue.Null.INSTANCE)));
    }

    @Test
    void nestingUpToTheLimitIsRead() {
        JsonCalls.read(Operation.PUT_ITEM, "{'TableName':'abc','Item':{'a':" + deep(31) + "}}");
    }
}
