package dev.stator.server.endpoint.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ApiError;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the service says of members that have the wrong JSON type. */
class TypeErrorsTest {
    private static final String STRUCTURE = "Start of structure or map found where not expected";

    /** A value in the place of a member, and what is said of it. */
    private record Wrong(String value, String message) {}

    /** Of a list where there may be none, nothing is said. */
    private static final Wrong LIST = new Wrong("[]", "");

    private static List<Wrong> scalar(String type, boolean integer) {
        List<Wrong> wrong = new ArrayList<>();
        wrong.add(new Wrong("true", "TRUE_VALUE cannot be converted to " + type));
        wrong.add(new Wrong("false", "FALSE_VALUE cannot be converted to " + type));
        if (integer) {
            wrong.add(new Wrong("'23'", "STRING_VALUE cannot be converted to " + type));
        } else {
            wrong.add(new Wrong("23", "NUMBER_VALUE cannot be converted to " + type));
            wrong.add(new Wrong("-2147483648", "NUMBER_VALUE cannot be converted to " + type));
            wrong.add(new Wrong("34.56", "DECIMAL_VALUE cannot be converted to " + type));
        }
        wrong.add(LIST);
        wrong.add(new Wrong("{}", STRUCTURE));
        return wrong;
    }

    private static List<Wrong> scalars(String message, Wrong... others) {
        List<Wrong> wrong = new ArrayList<>(List.of(others));
        for (String value : List.of("'23'", "true", "false", "23", "34.56")) {
            wrong.add(new Wrong(value, message));
        }
        return wrong;
    }

    private static List<Wrong> of(String type) {
        return switch (type) {
            case "String" -> scalar("String", false);
            case "Integer", "Long" -> scalar(type, true);
            case "Boolean" ->
                    List.of(
                            new Wrong("'23'", "Unexpected token received from parser"),
                            new Wrong("23", "NUMBER_VALUE cannot be converted to Boolean"),
                            new Wrong("34.56", "DECIMAL_VALUE cannot be converted to Boolean"),
                            LIST,
                            new Wrong("{}", STRUCTURE));
            case "Blob" ->
                    List.of(
                            new Wrong(
                                    "true",
                                    "only base-64-encoded strings are convertible to bytes"),
                            new Wrong(
                                    "23", "only base-64-encoded strings are convertible to bytes"),
                            LIST,
                            new Wrong("{}", STRUCTURE),
                            new Wrong(
                                    "'23456'",
                                    "Base64 encoded length is expected a multiple of 4 bytes but"
                                            + " found: 5"),
                            new Wrong("'=+/='", "Invalid last non-pad Base64 character dectected"),
                            new Wrong("'+/+='", "Invalid last non-pad Base64 character dectected"),
                            new Wrong("'A%AA'", ""));
            case "List" -> scalars("Unexpected field type", new Wrong("{}", STRUCTURE));
            case "NestedList" -> scalars("", new Wrong("{}", STRUCTURE));
            case "Map", "Member" -> scalars("Unexpected field type", LIST);
            case "NestedMap" -> scalars("", LIST);
            case "Value" -> scalars("Unexpected value type in payload", LIST);
            default -> throw new IllegalArgumentException(type);
        };
    }

    /** Operation, place with ? where the value stands, type. */
    static Stream<List<Object>> places() {
        Stream<List<Object>> places =
                Stream.of(
                        List.of(Operation.PUT_ITEM, "?", "Value"),
                        List.of(Operation.PUT_ITEM, "{'TableName':?}", "String"),
                        List.of(Operation.PUT_ITEM, "{'Item':?}", "Map"),
                        List.of(Operation.PUT_ITEM, "{'Item':{'a':?}}", "Value"),
                        List.of(Operation.PUT_ITEM, "{'Expected':?}", "Map"),
                        List.of(Operation.PUT_ITEM, "{'Expected':{'a':?}}", "Value"),
                        List.of(Operation.PUT_ITEM, "{'Expected':{'a':{'Exists':?}}}", "Boolean"),
                        List.of(Operation.PUT_ITEM, "{'Expected':{'a':{'Value':?}}}", "Member"),
                        List.of(
                                Operation.PUT_ITEM,
                                "{'Expected':{'a':{'AttributeValueList':?}}}",
                                "List"),
                        List.of(
                                Operation.PUT_ITEM,
                                "{'Expected':{'a':{'AttributeValueList':[?]}}}",
                                "Value"),
                        List.of(Operation.PUT_ITEM, "{'ExpressionAttributeNames':?}", "Map"),
                        List.of(
                                Operation.PUT_ITEM,
                                "{'ExpressionAttributeNames':{'#a':?}}",
                                "String"),
                        List.of(Operation.PUT_ITEM, "{'ExpressionAttributeValues':?}", "Map"),
                        List.of(Operation.UPDATE_ITEM, "{'AttributeUpdates':?}", "Map"),
                        List.of(Operation.UPDATE_ITEM, "{'AttributeUpdates':{'a':?}}", "Value"),
                        List.of(
                                Operation.UPDATE_ITEM,
                                "{'AttributeUpdates':{'a':{'Action':?}}}",
                                "String"),
                        List.of(Operation.GET_ITEM, "{'ConsistentRead':?}", "Boolean"),
                        List.of(Operation.GET_ITEM, "{'AttributesToGet':?}", "List"),
                        List.of(Operation.GET_ITEM, "{'AttributesToGet':[?]}", "String"),
                        List.of(Operation.QUERY, "{'Limit':?}", "Integer"),
                        List.of(Operation.QUERY, "{'KeyConditions':?}", "Map"),
                        List.of(Operation.QUERY, "{'QueryFilter':{'a':?}}", "Value"),
                        List.of(Operation.SCAN, "{'Segment':?}", "Integer"),
                        List.of(Operation.BATCH_GET_ITEM, "{'RequestItems':?}", "Map"),
                        List.of(Operation.BATCH_GET_ITEM, "{'RequestItems':{'a':?}}", "Value"),
                        List.of(
                                Operation.BATCH_GET_ITEM,
                                "{'RequestItems':{'a':{'Keys':?}}}",
                                "List"),
                        List.of(
                                Operation.BATCH_GET_ITEM,
                                "{'RequestItems':{'a':{'Keys':[?]}}}",
                                "NestedMap"),
                        List.of(Operation.BATCH_WRITE_ITEM, "{'RequestItems':?}", "Map"),
                        List.of(
                                Operation.BATCH_WRITE_ITEM,
                                "{'RequestItems':{'a':?}}",
                                "NestedList"),
                        List.of(Operation.BATCH_WRITE_ITEM, "{'RequestItems':{'a':[?]}}", "Value"),
                        List.of(
                                Operation.BATCH_WRITE_ITEM,
                                "{'RequestItems':{'a':[{'DeleteRequest':?}]}}",
                                "Member"),
                        List.of(
                                Operation.BATCH_WRITE_ITEM,
                                "{'RequestItems':{'a':[{'PutRequest':{'Item':?}}]}}",
                                "Map"),
                        List.of(Operation.CREATE_TABLE, "{'KeySchema':?}", "List"),
                        List.of(Operation.CREATE_TABLE, "{'KeySchema':[?]}", "Value"),
                        List.of(Operation.CREATE_TABLE, "{'ProvisionedThroughput':?}", "Member"),
                        List.of(
                                Operation.CREATE_TABLE,
                                "{'ProvisionedThroughput':{'ReadCapacityUnits':?}}",
                                "Long"),
                        List.of(
                                Operation.CREATE_TABLE,
                                "{'GlobalSecondaryIndexes':[{'Projection':{'NonKeyAttributes':[?]}}]}",
                                "String"),
                        List.of(
                                Operation.UPDATE_TABLE,
                                "{'GlobalSecondaryIndexUpdates':[{'Create':?}]}",
                                "Member"),
                        List.of(Operation.LIST_TABLES, "{'Limit':?}", "Integer"));
        String[][] inValue = {
            {"S", "String"},
            {"N", "String"},
            {"B", "Blob"},
            {"BOOL", "Boolean"},
            {"NULL", "Boolean"},
            {"SS", "List"},
            {"NS", "List"},
            {"BS", "List"},
            {"L", "List"},
            {"M", "Map"}
        };
        List<List<Object>> nested = new ArrayList<>();
        for (String[] type : inValue) {
            nested.add(List.of(Operation.GET_ITEM, "{'Key':{'a':{'" + type[0] + "':?}}}", type[1]));
            nested.add(
                    List.of(
                            Operation.GET_ITEM,
                            "{'Key':{'a':{'L':[{'M':{'b':{'" + type[0] + "':?}}}]}}}",
                            type[1]));
        }
        nested.add(List.of(Operation.GET_ITEM, "{'Key':{'a':{'SS':[?]}}}", "String"));
        nested.add(List.of(Operation.GET_ITEM, "{'Key':{'a':{'BS':[?]}}}", "Blob"));
        nested.add(List.of(Operation.GET_ITEM, "{'Key':{'a':{'L':[?]}}}", "Value"));
        return Stream.concat(places, nested.stream());
    }

    @ParameterizedTest
    @MethodSource("places")
    void wrongTypesAreNamedAsTheServiceDoes(List<Object> place) {
        for (Wrong wrong : of((String) place.get(2))) {
            String json = ((String) place.get(1)).replace("?", wrong.value());
            ApiError error = JsonCalls.refusal((Operation) place.get(0), json);
            assertThat(error).as(json).isEqualTo(new ApiError.Serialization(wrong.message()));
        }
    }

    @Test
    void typesComeBeforeConstraints() {
        assertThat(JsonCalls.refusal(Operation.PUT_ITEM, "{'TableName':'!','ReturnValues':1}"))
                .isInstanceOf(ApiError.Serialization.class);
    }

    @Test
    void nullCountsAsAbsent() {
        assertThat(JsonCalls.read(Operation.LIST_TABLES, "{'Limit':null,'Other':[1,{}]}"))
                .isEqualTo(JsonCalls.read(Operation.LIST_TABLES, "{}"));
    }

    @Test
    void fractionsOfIntegersAreCutOff() {
        assertThat(JsonCalls.read(Operation.LIST_TABLES, "{'Limit':7.9}"))
                .isEqualTo(JsonCalls.read(Operation.LIST_TABLES, "{'Limit':7}"));
    }
}
