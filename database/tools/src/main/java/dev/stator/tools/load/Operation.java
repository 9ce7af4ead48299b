package dev.stator.tools.load;

import dev.stator.tools.load.TableSpec.Form;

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

    RequestTemplate template(TableSpec tables) {
        return switch (this) {
            case PUT, PUT_INDEXED -> BenchItems.put(tables, form());
            case TRANSACT -> BenchItems.transact(tables);
            case BATCH_WRITE -> throw new IllegalStateException("no workload has batches");
            case GET_STRONG -> BenchItems.get(tables, true);
            case GET_EVENTUAL -> BenchItems.get(tables, false);
            case UPDATE -> BenchItems.update(tables);
            case QUERY -> BenchItems.query(tables);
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
