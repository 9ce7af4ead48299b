package dev.stator.interchange.canary;

/** The operations of a round. */
public enum Call {
    PUT_ITEM("PutItem", true),
    GET_ITEM("GetItem", false),
    UPDATE_ITEM("UpdateItem", true),
    DELETE_ITEM("DeleteItem", true),
    QUERY("Query", false),
    SCAN("Scan", false),
    BATCH_WRITE_ITEM("BatchWriteItem", true),
    BATCH_GET_ITEM("BatchGetItem", false),
    TRANSACT_WRITE_ITEMS("TransactWriteItems", true),
    TRANSACT_GET_ITEMS("TransactGetItems", false),
    EXECUTE_STATEMENT("ExecuteStatement", true),
    EXECUTE_TRANSACTION("ExecuteTransaction", true),
    BATCH_EXECUTE_STATEMENT("BatchExecuteStatement", false),
    DESCRIBE_TABLE("DescribeTable", false),
    LIST_TABLES("ListTables", false),
    DESCRIBE_STREAM("DescribeStream", false),
    GET_SHARD_ITERATOR("GetShardIterator", false),
    GET_RECORDS("GetRecords", false);

    static final String TABLES = "DynamoDB_20120810.";

    private final String operation;
    private final boolean writes;

    Call(String operation, boolean writes) {
        this.operation = operation;
        this.writes = writes;
    }

    /** Returns the name that the API has for it. */
    public String operation() {
        return operation;
    }

    /** Returns whether it changes items, as a round uses it. */
    public boolean writes() {
        return writes;
    }

    String target() {
        boolean isOfStream =
                this == DESCRIBE_STREAM || this == GET_SHARD_ITERATOR || this == GET_RECORDS;
        return (isOfStream ? Connection.STREAMS : TABLES) + operation;
    }
}
