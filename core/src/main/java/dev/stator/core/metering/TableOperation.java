package dev.stator.core.metering;

/** The operations that are counted for each table. */
public enum TableOperation {
    GET_ITEM("GetItem"),
    PUT_ITEM("PutItem"),
    UPDATE_ITEM("UpdateItem"),
    DELETE_ITEM("DeleteItem"),
    QUERY("Query"),
    SCAN("Scan"),
    BATCH_GET_ITEM("BatchGetItem"),
    BATCH_WRITE_ITEM("BatchWriteItem"),
    TRANSACT_GET_ITEMS("TransactGetItems"),
    TRANSACT_WRITE_ITEMS("TransactWriteItems"),
    EXECUTE_STATEMENT("ExecuteStatement"),
    BATCH_EXECUTE_STATEMENT("BatchExecuteStatement"),
    EXECUTE_TRANSACTION("ExecuteTransaction"),
    GET_RECORDS("GetRecords");

    private final String wireName;

    TableOperation(String wireName) {
        this.wireName = wireName;
    }

    /** Returns the name in the API reference. */
    public String wireName() {
        return wireName;
    }
}
