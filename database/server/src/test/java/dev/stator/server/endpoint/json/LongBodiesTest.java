package dev.stator.server.endpoint.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.items.PutItemRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Strings of long requests are taken from the body as they are, where that is possible. */
class LongBodiesTest {
    private static final String LONG = "x".repeat(10_000);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'TableName':'abc','Item':{'p':{'S':'%s'},'l':{'L':[{'S':'a'},{'S':''}]},'s':{'SS':['b','c']}}}",
                " { 'TableName' : 'abc' ,\r\n\t'Item' :\n{ 'p' : { 'S' :  '%s' } , 'l':{'L':[ {'S':\n'a'} ,{ 'S' : ''}]}, 's':{'SS' : [ 'b' ,\n 'c' ]}}} ",
                "{'TableName':'abc','Unknown':['a',{'b':'c'}],'Item':{'p':{'S':'%s'},'l':{'L':[{'S':'a'},{'S':''}]},'s':{'SS':['b','c']}}}",
                "{'TableName':'abc','Item':{'p':{'S':'%s'},'l':{'L':[{'S':'\\u0061'},{'S':''}]},'s':{'SS':['b','c']}}}"
            })
    void stringsAreThoseOfTheText(String json) {
        PutItemRequest request = put(json.replace("%s", LONG));
        assertThat(request.tableName()).isEqualTo("abc");
        assertThat(request.item().attributes())
                .containsEntry("p", new AttributeValue.S(LONG))
                .containsEntry(
                        "l",
                        new AttributeValue.L(
                                List.of(new AttributeValue.S("a"), new AttributeValue.S(""))))
                .containsEntry(
                        "s", new AttributeValue.StringSet(new LinkedHashSet<>(List.of("b", "c"))));
    }

    @Test
    void binaryValuesAreThoseOfTheText() {
        byte[] bytes = LONG.getBytes(StandardCharsets.UTF_8);
        String text = Base64.getEncoder().encodeToString(bytes);
        assertThat(put("{'TableName':'abc','Item':{'p':{'B':'" + text + "'}}}").item().attributes())
                .containsEntry("p", new AttributeValue.B(Bytes.wrap(bytes)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\u0001'}}}", "\n'}}}", "", "'", "'}}"})
    void aStringThatDoesNotEndAsItShouldIsRefused(String end) {
        String json = "{'TableName':'abc','Item':{'p':{'S':'" + LONG + end;
        assertThat(JsonCalls.refusal(Operation.PUT_ITEM, json))
                .isEqualTo(new ApiError.Serialization(""));
    }

    private static PutItemRequest put(String json) {
        return (PutItemRequest) JsonCalls.read(Operation.PUT_ITEM, json);
    }
}
