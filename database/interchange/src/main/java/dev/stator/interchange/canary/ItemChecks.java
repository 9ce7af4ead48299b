package dev.stator.interchange.canary;

import dev.stator.interchange.canary.CheckSession.CheckFailedException;
import dev.stator.interchange.canary.Outcome.Result;
import dev.stator.interchange.json.Json;
import java.util.List;

/** The checks whose answers must be right at once. */
record ItemChecks(CheckSession session, CanaryItems items) {
    private static final String CONSISTENT = ",\"ConsistentRead\":true";
    private static final String NOT_AS_WRITTEN = "the item is not as it was written";
    private static final int PAGES_MAX = 100;

    void item() throws CheckFailedException, InterruptedException {
        session.ask(Call.PUT_ITEM, items.put());
        Json updated = session.ask(Call.UPDATE_ITEM, increment("="));
        session.expect(items.isAt(updated, "/Attributes", 2), NOT_AS_WRITTEN);
        Json read = session.ask(Call.GET_ITEM, items.keyRequest(CONSISTENT));
        session.expect(items.isAt(read, "/Item", 2), NOT_AS_WRITTEN);
        String query =
                """
                "KeyConditionExpression":"pk = :p AND sk = :s","ConsistentRead":true,
                "ExpressionAttributeValues":{":p":{"S":"%s"},":s":{"S":"%s"}}\
                """
                        .formatted(items.partitionKey(), items.sortKey());
        Json found = session.ask(Call.QUERY, items.request(query));
        session.expect(
                items.isAt(found, "/Items/0", 2) && !found.at("/Items/1").hasValues(),
                NOT_AS_WRITTEN);
        delete(2);
    }

    void condition() throws CheckFailedException, InterruptedException {
        session.ask(Call.PUT_ITEM, items.put());
        session.expectError(Call.UPDATE_ITEM, increment("<>"), "ConditionalCheckFailedException");
        delete(1);
        Json read = session.ask(Call.GET_ITEM, items.keyRequest(CONSISTENT));
        session.expect(!read.at("/Item").hasValues(), "a deleted item is still there");
    }

    private String increment(String comparison) {
        return items.keyRequest(
                """
                ,"UpdateExpression":"ADD n :one","ConditionExpression":"v %s :v","ReturnValues":"ALL_NEW",
                "ExpressionAttributeValues":{":one":{"N":"1"},":v":{"S":"%s"}}\
                """
                        .formatted(comparison, items.value()));
    }

    private void delete(int count) throws CheckFailedException, InterruptedException {
        Json deleted =
                session.ask(Call.DELETE_ITEM, items.keyRequest(",\"ReturnValues\":\"ALL_OLD\""));
        session.expect(items.isAt(deleted, "/Attributes", count), NOT_AS_WRITTEN);
    }

    void batch() throws CheckFailedException, InterruptedException {
        writeBoth("{\"PutRequest\":{\"Item\":%s}}", items.item(""), items.other().item(""));
        String keys =
                "{\"Keys\":[%s,%s]%s}".formatted(items.key(), items.other().key(), CONSISTENT);
        Json read = session.ask(Call.BATCH_GET_ITEM, requestItems(keys));
        session.expectDone(read, "UnprocessedKeys");
        List<String> values = read.at("/Responses/" + items.table().name()).texts("/v/S");
        session.expect(values.equals(List.of(items.value(), items.value())), NOT_AS_WRITTEN);
        session.expect(scan() == 2, "it does not find exactly the two items that were written");
        deleteBoth();
    }

    /** Counts the items with this check's value. */
    private int scan() throws CheckFailedException, InterruptedException {
        String filter =
                "\"FilterExpression\":\"v = :v\",\"ExpressionAttributeValues\":{\":v\":%s}%s"
                        .formatted(CanaryItems.text(items.value()), CONSISTENT);
        int found = 0;
        String start = "";
        for (int pages = 0; pages < PAGES_MAX; pages++) {
            Json page = session.ask(Call.SCAN, items.request(filter + start));
            found += page.member("Items").list().size();
            if (!page.at("/LastEvaluatedKey").hasValues()) {
                return found;
            }
            String partitionKey = page.at("/LastEvaluatedKey/pk/S").text();
            CanaryItems last =
                    new CanaryItems(
                            items.table(),
                            partitionKey,
                            page.at("/LastEvaluatedKey/sk/S").text(),
                            "");
            start = ",\"ExclusiveStartKey\":" + last.key();
        }
        throw session.fail(Result.REFUSED, "the table has more than " + PAGES_MAX + " pages");
    }

    private void deleteBoth() throws CheckFailedException, InterruptedException {
        writeBoth("{\"DeleteRequest\":{\"Key\":%s}}", items.key(), items.other().key());
    }

    private void writeBoth(String form, String first, String second)
            throws CheckFailedException, InterruptedException {
        String body = requestItems(both(form, first, second));
        session.expectDone(session.ask(Call.BATCH_WRITE_ITEM, body), "UnprocessedItems");
    }

    private String requestItems(String ofTable) {
        return "{\"RequestItems\":{\"" + items.table().name() + "\":" + ofTable + "}}";
    }

    private static String both(String form, String first, String second) {
        return "[" + form.replace("%s", first) + "," + form.replace("%s", second) + "]";
    }

    void transaction() throws CheckFailedException, InterruptedException {
        CanaryItems other = items.other();
        session.ask(
                Call.TRANSACT_WRITE_ITEMS,
                "{\"TransactItems\":" + both("{\"Put\":%s}", items.put(), other.put()) + "}");
        session.ask(
                Call.EXECUTE_TRANSACTION,
                "{\"TransactStatements\":[" + statement("UPDATE %s SET n = n + 1", "", "") + "]}");
        String gets = both("{\"Get\":%s}", items.keyRequest(""), other.keyRequest(""));
        Json read = session.ask(Call.TRANSACT_GET_ITEMS, "{\"TransactItems\":" + gets + "}");
        session.expect(
                items.isAt(read, "/Responses/0/Item", 2)
                        && other.isAt(read, "/Responses/1/Item", 1),
                NOT_AS_WRITTEN);
        deleteBoth();
    }

    void statement() throws CheckFailedException, InterruptedException {
        session.ask(Call.PUT_ITEM, items.put());
        String select = statement("SELECT * FROM %s", "", CONSISTENT);
        Json read = session.ask(Call.BATCH_EXECUTE_STATEMENT, "{\"Statements\":[" + select + "]}");
        if (read.at("/Responses/0/Error").hasValues()) {
            throw session.fail(Result.REFUSED, read.at("/Responses/0/Error/Code").text());
        }
        session.expect(items.isAt(read, "/Responses/0/Item", 1), NOT_AS_WRITTEN);
        Json deleted =
                session.ask(
                        Call.EXECUTE_STATEMENT,
                        statement("DELETE FROM %s", " RETURNING ALL OLD *", ""));
        session.expect(items.isAt(deleted, "/Items/0", 1), NOT_AS_WRITTEN);
    }

    private String statement(String start, String end, String moreMembers) {
        return "{\"Statement\":\"%s WHERE pk = ? AND sk = ?%s\",\"Parameters\":[%s,%s]%s}"
                .formatted(
                        start.replace("%s", "\\\"" + items.table().name() + "\\\""),
                        end,
                        CanaryItems.text(items.partitionKey()),
                        CanaryItems.text(items.sortKey()),
                        moreMembers);
    }

    void table() throws CheckFailedException, InterruptedException {
        String name = items.table().name();
        // A prefix sorts just before the name. The shortest name has no prefix that is valid.
        String start = name.length() > 3 ? name.substring(0, name.length() - 1) : "";
        for (int pages = 0; pages < PAGES_MAX; pages++) {
            Json page =
                    session.ask(
                            Call.LIST_TABLES,
                            start.isEmpty()
                                    ? "{}"
                                    : "{\"ExclusiveStartTableName\":\"" + start + "\"}");
            if (page.at("/TableNames").texts("").contains(name)) {
                return;
            }
            start = page.at("/LastEvaluatedTableName").text();
            session.expect(!start.isEmpty(), "the canary's table is not listed");
        }
        throw session.fail(Result.REFUSED, "the list has more than " + PAGES_MAX + " pages");
    }
}
