package dev.stator.server.endpoint.json;

import static dev.stator.server.endpoint.json.JsonCalls.read;
import static dev.stator.server.endpoint.json.JsonCalls.refusal;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.ItemSize;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.Messages;
import dev.stator.router.operations.items.PutItemRequest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The texts break off after the limit: a reader that went on would find that they are not JSON. */
class ParseLimitsTest {
    private static final String PUT = "{'TableName':'abc','Item':{";

    private static String numbered(String pattern, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> pattern.replace("#", "" + i))
                .collect(joining());
    }

    private static void assertEndsWith(Operation operation, String begun, String message) {
        ApiError error = refusal(operation, begun);
        assertThat(error).isInstanceOf(ApiError.Validation.class);
        assertThat(error.message()).contains(message);
    }

    @Test
    void anItemIsReadUpTo400Kilobytes() {
        for (String item :
                List.of(
                        "'v':{'NS':[" + "'1',".repeat(410_000),
                        "'v':{'SS':[" + "'',".repeat(410_000),
                        "'v':{'BS':[" + "'AAAA',".repeat(140_000),
                        "'v':{'L':[" + "{'L':[]},".repeat(410_000),
                        "'v':{'M':{" + numbered("'attribute#':{'NULL':true},", 40_000),
                        "'v':{'S':'" + "a".repeat(409_600) + "'",
                        "'v':{'B':'" + "AAAA".repeat(140_000) + "'")) {
            assertEndsWith(Operation.PUT_ITEM, PUT + item, Messages.ITEM_TOO_LARGE);
        }
    }

    @Test
    void theLargestItemsAreRead() {
        for (String value :
                List.of(
                        "{'S':'" + "a".repeat(409_599) + "'}",
                        "{'SS':['','" + "a".repeat(409_599) + "']}",
                        "{'L':[" + "{'S':''},".repeat(409_595) + "{'S':''}]}")) {
            PutItemRequest put =
                    (PutItemRequest) read(Operation.PUT_ITEM, PUT + "'v':" + value + "}}");
            assertThat(ItemSize.of(put.item())).isEqualTo(ItemSize.MAX_ITEM_BYTES);
        }
    }

    @Test
    void giantStringsAndNamesAreRefused() {
        String giant = "a".repeat(4 << 20);
        assertEndsWith(Operation.PUT_ITEM, PUT + "'v':{'S':'é" + giant, Messages.ITEM_TOO_LARGE);
        assertEndsWith(Operation.PUT_ITEM, PUT + "'" + giant, Messages.NAME_TOO_LONG);
        assertEndsWith(
                Operation.PUT_ITEM, "{'TableName':'" + giant + "'", "string of more than 3 MB");
        assertEndsWith(
                Operation.GET_ITEM, "{'ConsistentRead':'é" + giant, "string of more than 3 MB");
    }

    @Test
    void theValuesOfExpressionsAndStatementsHaveALimit() {
        String value = "{'S':'" + "a".repeat(1 << 20) + "'},";
        assertEndsWith(
                Operation.UPDATE_ITEM,
                "{'ExpressionAttributeValues':{" + numbered("':v#':" + value, 5),
                "ExpressionAttributeValues exceeds max size");
        assertEndsWith(
                Operation.EXECUTE_STATEMENT, "{'Parameters':[" + value.repeat(5), "exceed 4 MB");
    }

    @Test
    void listsAreReadUpToTheirLimit() {
        String atMost = "must have length less than or equal to ";
        String delete = "{'DeleteRequest':{'Key':{}}},";
        assertEndsWith(
                Operation.BATCH_GET_ITEM,
                "{'RequestItems':{'abc':{'Keys':[" + "{},".repeat(101),
                atMost + 100);
        assertEndsWith(
                Operation.BATCH_WRITE_ITEM,
                "{'RequestItems':{'abc':[" + delete.repeat(26),
                atMost + 25);
        assertEndsWith(
                Operation.TRANSACT_WRITE_ITEMS,
                "{'TransactItems':[" + "{'Delete':{'TableName':'abc','Key':{}}},".repeat(101),
                atMost + 100);
        assertEndsWith(
                Operation.TRANSACT_GET_ITEMS,
                "{'TransactItems':[" + "{'Get':{'TableName':'abc','Key':{}}},".repeat(101),
                atMost + 100);
        assertEndsWith(
                Operation.BATCH_EXECUTE_STATEMENT,
                "{'Statements':[" + "{},".repeat(200),
                atMost + 25);
        assertEndsWith(
                Operation.EXECUTE_TRANSACTION,
                "{'TransactStatements':[" + "{},".repeat(200),
                atMost + 100);
    }

    @Test
    void theTablesOfABatchCountTogether() {
        assertEndsWith(
                Operation.BATCH_GET_ITEM,
                "{'RequestItems':{" + numbered("'table#':{'Keys':[{}]},", 102),
                "Too many items requested for the BatchGetItem call");
        assertEndsWith(
                Operation.BATCH_WRITE_ITEM,
                "{'RequestItems':{" + numbered("'table#':[{'DeleteRequest':{'Key':{}}}],", 27),
                "Too many items requested for the BatchWriteItem call");
    }

    @Test
    void unknownMembersHaveALimit() {
        assertEndsWith(
                Operation.LIST_TABLES, "{" + numbered("'m#':1,", 201), "more than 200 members");
        read(Operation.LIST_TABLES, "{" + numbered("'m#':1,", 199) + "'Limit':1}");
    }

    @Test
    void nothingIsBuiltBelowTheDeepestLevel() {
        String deep =
                "{'L':[".repeat(33) + "{'S':''},".repeat(410_000) + "{'S':''}" + "]}".repeat(33);
        assertEndsWith(Operation.PUT_ITEM, PUT + "'v':" + deep + "}}", Messages.NESTED_TOO_DEEP);
    }
}
