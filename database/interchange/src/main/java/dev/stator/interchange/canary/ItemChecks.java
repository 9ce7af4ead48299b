package dev.stator.interchange.canary;

import dev.stator.interchange.canary.Conversation.Ended;
import dev.stator.interchange.canary.Outcome.Result;
import dev.stator.interchange.json.Json;
import java.util.List;

/** The checks whose answers must be right at once. */
record ItemChecks(Conversation talk, Items items) {
    private static final String CONSISTENT = ",\"ConsistentRead\":true";
    private static final String NOT_AS_WRITTEN = "the item is not as it was written";
    private static final int PAGES_MAX = 100;

    void item() throws Ended, InterruptedException {
        talk.ask(Call.PUT_ITEM, items.put());
        Json updated = talk.ask(Call.UPDATE_ITEM, increment("="));
        talk.expect(items.isAt(updated, "/Attributes", 2), NOT_AS_WRITTEN);
        Json read = talk.ask(Call.GET_ITEM, items.about(CONSISTENT));
        talk.expect(items.isAt(read, "/Item", 2), NOT_AS_WRITTEN);
        String query =
                """
                "KeyConditionExpression":"pk = :p AND sk = :s","ConsistentRead":true,
                "ExpressionAttributeValues":{":p":{"S":"%s"},":s":{"S":"%s"}}\
                """
                        .formatted(items.partitionKey(), items.sortKey());
        Json found = talk.ask(Call.QUERY, items.request(query));
        talk.expect(
                items.isAt(found, "/Items/0", 2) && !found.at("/Items/1").hasValues(),
                NOT_AS_WRITTEN);
        delete(2);
    }

    void condition() throws Ended, InterruptedException {
        talk.ask(Call.PUT_ITEM, items.put());
        talk.askInVain(Call.UPDATE_ITEM, increment("<>"), "ConditionalCheckFailedException");
        delete(1);
        Json read = talk.ask(Call.GET_ITEM, items.about(CONSISTENT));
        talk.expect(!read.at("/Item").hasValues(), "a deleted item is still there");
    }

    private String increment(String comparison) {
        return items.about(
                """
                ,"UpdateExpression":"ADD n :one","ConditionExpression":"v %s :v","ReturnValues":"ALL_NEW",
                "ExpressionAttributeValues":{":one":{"N":"1"},":v":{"S":"%s"}}\
                """
                        .formatted(comparison, items.value()));
    }

    private void delete(int count) throws Ended, InterruptedException {
        Json deleted = talk.ask(Call.DELETE_ITEM, items.about(",\"ReturnValues\":\"ALL_OLD\""));
        talk.expect(items.isAt(deleted, "/Attributes", count), NOT_AS_WRITTEN);
    }

    void batch() throws Ended, InterruptedException {
        writeBoth("{\"PutRequest\":{\"Item\":%s}}", items.item(""), items.other().item(""));
        String keys =
                "{\"Keys\":[%s,%s]%s}".formatted(items.key(), items.other().key(), CONSISTENT);
        Json read = talk.ask(Call.BATCH_GET_ITEM, requestItems(keys));
        talk.expectDone(read, "UnprocessedKeys");
        List<String> values = read.at("/Responses/" + items.table().name()).texts("/v/S");
        talk.expect(values.equals(List.of(items.value(), items.value())), NOT_AS_WRITTEN);
        talk.expect(scan() == 2, "it does not find exactly the two items that were written");
        deleteBoth();
    }

    /** Counts the items with this check's value. */
    private int scan() throws Ended, InterruptedException {
        String filter =
                "\"FilterExpression\":\"v = :v\",\"ExpressionAttributeValues\":{\":v\":%s}%s"
                        .formatted(Items.text(items.value()), CONSISTENT);
        int found = 0;
        String start = "";
        for (int pages = 0; pages < PAGES_MAX; pages++) {
            Json page = talk.ask(Call.SCAN, items.request(filter + start));
            found += page.member("Items").list().size();
            if (!page.at("/LastEvaluatedKey").hasValues()) {
                return found;
            }
            String partitionKey = page.at("/LastEvaluatedKey/pk/S").text();
            Items last =
                    new Items(
                            items.table(),
                            partitionKey,
                            page.at("/LastEvaluatedKey/sk/S").text(),
                            "");
            start = ",\"ExclusiveStartKey\":" + last.key();
        }
        throw talk.fail(Result.REFUSED, "the table has more than " + PAGES_MAX + " pages");
    }

    private void deleteBoth() throws Ended, InterruptedException {
        writeBoth("{\"DeleteRequest\":{\"Key\":%s}}", items.key(), items.other().key());
    }

    private void writeBoth(String form, String first, String second)
            throws Ended, InterruptedException {
        String body = requestItems(both(form, first, second));
        talk.expectDone(talk.ask(Call.BATCH_WRITE_ITEM, body), "UnprocessedItems");
    }

    private String requestItems(String ofTable) {
        return "{\"RequestItems\":{\"" + items.table().name() + "\":" + ofTable + "}}";
    }

    private static String both(String form, String first, String second) {
        return "[" + form.replace("%s", first) + "," + form.replace("%s", second) + "]";
    }

    void transaction() throws Ended, InterruptedException {
        Items other = items.other();
        talk.ask(
                Call.TRANSACT_WRITE_ITEMS,
                "{\"TransactItems\":" + both("{\"Put\":%s}", items.put(), other.put()) + "}");
        talk.ask(
                Call.EXECUTE_TRANSACTION,
                "{\"TransactStatements\":[" + statement("UPDATE %s SET n = n + 1", "", "") + "]}");
        String gets = both("{\"Get\":%s}", items.about(""), other.about(""));
        Json read = talk.ask(Call.TRANSACT_GET_ITEMS, "{\"TransactItems\":" + gets + "}");
        talk.expect(
                items.isAt(read, "/Responses/0/Item", 2)
                        && other.isAt(read, "/Responses/1/Item", 1),
                NOT_AS_WRITTEN);
        deleteBoth();
    }

    void statement() throws Ended, InterruptedException {
        talk.ask(Call.PUT_ITEM, items.put());
        String select = statement("SELECT * FROM %s", "", CONSISTENT);
        Json read = talk.ask(Call.BATCH_EXECUTE_STATEMENT, "{\"Statements\":[" + select + "]}");
        if (read.at("/Responses/0/Error").hasValues()) {
            throw talk.fail(Result.REFUSED, read.at("/Responses/0/Error/Code").text());
        }
        talk.expect(items.isAt(read, "/Responses/0/Item", 1), NOT_AS_WRITTEN);
        Json deleted =
                talk.ask(
                        Call.EXECUTE_STATEMENT,
                        statement("DELETE FROM %s", " RETURNING ALL OLD *", ""));
        talk.expect(items.isAt(deleted, "/Items/0", 1), NOT_AS_WRITTEN);
    }

    private String statement(String start, String end, String moreMembers) {
        return "{\"Statement\":\"%s WHERE pk = ? AND sk = ?%s\",\"Parameters\":[%s,%s]%s}"
                .formatted(
                        start.replace("%s", "\\\"" + items.table().name() + "\\\""),
                        end,
                        Items.text(items.partitionKey()),
                        Items.text(items.sortKey()),
                        moreMembers);
    }

    void table() throws Ended, InterruptedException {
        String name = items.table().name();
        // A prefix sorts just before the name. The shortest name has no prefix that is valid.
        String start = name.length() > 3 ? name.substring(0, name.length() - 1) : "";
        for (int pages = 0; pages < PAGES_MAX; pages++) {
            Json page =
                    talk.ask(
                            Call.LIST_TABLES,
                            start.isEmpty()
                                    ? "{}"
                                    : "{\"ExclusiveStartTableName\":\"" + start + "\"}");
            if (page.at("/TableNames").texts("").contains(name)) {
                return;
            }
            start = page.at("/LastEvaluatedTableName").text();
            talk.expect(!start.isEmpty(), "the canary's table is not listed");
        }
        throw talk.fail(Result.REFUSED, "the list has more than " + PAGES_MAX + " pages");
    }
}
