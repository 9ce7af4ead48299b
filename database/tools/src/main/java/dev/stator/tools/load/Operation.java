package dev.stator.tools.load;

import dev.stator.tools.load.Tables.Form;

/** What a request does. */
public enum Operation {
    PUT("PutItem"),
    BATCH_WRITE("BatchWriteItem"),
    GET_STRONG("GetItem"),
    GET_EVENTUAL("GetItem"),
    UPDATE("UpdateItem"),
    QUERY("Query"),
    TRANSACT("TransactWriteItems"),
    PUT_INDEXED("PutItem");

    private final String apiName;

    Operation(String apiName) {
        this.apiName = apiName;
    }

    String apiName() {
        return apiName;
    }

    RequestTemplate template(Tables tables) {
        return switch (this) {
            case PUT, PUT_INDEXED -> ItemForm.put(tables, form());
            case TRANSACT -> ItemForm.transact(tables);
            case BATCH_WRITE -> throw new IllegalStateException("no workload has batches");
            case GET_STRONG -> ItemForm.get(tables, true);
            case GET_EVENTUAL -> ItemForm.get(tables, false);
            case UPDATE -> ItemForm.update(tables);
            case QUERY -> ItemForm.query(tables);
        };
    }

    Form form() {
        return switch (this) {
            case QUERY -> Form.COLLECTIONS;
            case PUT_INDEXED -> Form.INDEXED;
            default -> Form.ITEMS;
        };
    }
}
