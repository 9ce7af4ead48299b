package dev.stator.interchange.canary;

import static dev.stator.interchange.canary.Call.BATCH_EXECUTE_STATEMENT;
import static dev.stator.interchange.canary.Call.BATCH_GET_ITEM;
import static dev.stator.interchange.canary.Call.BATCH_WRITE_ITEM;
import static dev.stator.interchange.canary.Call.DELETE_ITEM;
import static dev.stator.interchange.canary.Call.DESCRIBE_STREAM;
import static dev.stator.interchange.canary.Call.DESCRIBE_TABLE;
import static dev.stator.interchange.canary.Call.EXECUTE_STATEMENT;
import static dev.stator.interchange.canary.Call.EXECUTE_TRANSACTION;
import static dev.stator.interchange.canary.Call.GET_ITEM;
import static dev.stator.interchange.canary.Call.GET_RECORDS;
import static dev.stator.interchange.canary.Call.GET_SHARD_ITERATOR;
import static dev.stator.interchange.canary.Call.LIST_TABLES;
import static dev.stator.interchange.canary.Call.PUT_ITEM;
import static dev.stator.interchange.canary.Call.QUERY;
import static dev.stator.interchange.canary.Call.SCAN;
import static dev.stator.interchange.canary.Call.TRANSACT_GET_ITEMS;
import static dev.stator.interchange.canary.Call.TRANSACT_WRITE_ITEMS;
import static dev.stator.interchange.canary.Call.UPDATE_ITEM;

import java.util.List;

/** A sequence of calls in which each answer follows from the earlier ones. */
public enum Check {
    /** Needs only the router, MemDS and the leader of one partition. */
    ITEM,
    CONDITION,
    BATCH,
    TRANSACTION,
    STATEMENT,
    INDEX,
    STREAM,
    TABLE;

    /** Returns its calls in order. One that pages or waits is listed once. */
    List<Call> calls() {
        return switch (this) {
            case ITEM -> List.of(PUT_ITEM, UPDATE_ITEM, GET_ITEM, QUERY, DELETE_ITEM);
            case CONDITION -> List.of(PUT_ITEM, UPDATE_ITEM, DELETE_ITEM, GET_ITEM);
            case BATCH -> List.of(BATCH_WRITE_ITEM, BATCH_GET_ITEM, SCAN, BATCH_WRITE_ITEM);
            case TRANSACTION ->
                    List.of(
                            TRANSACT_WRITE_ITEMS,
                            EXECUTE_TRANSACTION,
                            TRANSACT_GET_ITEMS,
                            BATCH_WRITE_ITEM);
            case STATEMENT -> List.of(PUT_ITEM, BATCH_EXECUTE_STATEMENT, EXECUTE_STATEMENT);
            case INDEX -> List.of(PUT_ITEM, QUERY, GET_ITEM, DELETE_ITEM);
            case STREAM ->
                    List.of(
                            DESCRIBE_TABLE,
                            DESCRIBE_STREAM,
                            GET_SHARD_ITERATOR,
                            PUT_ITEM,
                            GET_RECORDS,
                            DELETE_ITEM);
            case TABLE -> List.of(LIST_TABLES);
        };
    }
}
