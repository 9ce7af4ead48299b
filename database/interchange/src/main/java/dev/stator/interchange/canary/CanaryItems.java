package dev.stator.interchange.canary;

import dev.stator.interchange.json.Json;

/**
 * Writes the JSON of the items of one check. No part needs escaping.
 *
 * @param value what the check writes into the attribute {@code v}
 */
record CanaryItems(CanaryTable table, String partitionKey, String sortKey, String value) {
    /** Returns a second item, which is likely to be in another partition. */
    CanaryItems other() {
        return new CanaryItems(table, partitionKey + "/other", sortKey, value);
    }

    /** Returns a request about the table with these further members. */
    String request(String members) {
        return "{\"TableName\":\"" + table.name() + "\"," + members + "}";
    }

    String key() {
        return "{" + keyMembers() + "}";
    }

    private String keyMembers() {
        return "\"pk\":" + text(partitionKey) + ",\"sk\":" + text(sortKey);
    }

    /** Returns the item, with further attributes that each begin with a comma. */
    String item(String more) {
        return "{" + keyMembers() + ",\"v\":" + text(value) + ",\"n\":{\"N\":\"1\"}" + more + "}";
    }

    String put() {
        return request("\"Item\":" + item(""));
    }

    /** Returns a request about the item, with further members that each begin with a comma. */
    String keyRequest(String more) {
        return request("\"Key\":" + key() + more);
    }

    static String text(String text) {
        return "{\"S\":\"" + text + "\"}";
    }

    /** Returns whether the answer has this item at the pointer, with that count. */
    boolean isAt(Json answer, String pointer, int count) {
        return answer.at(pointer + "/pk/S").text().equals(partitionKey)
                && answer.at(pointer + "/v/S").text().equals(value)
                && answer.at(pointer + "/n/N").text().equals(String.valueOf(count));
    }
}
