package dev.stator.server.faults.kinds;

import static dev.stator.api.catalogue.Operation.BATCH_EXECUTE_STATEMENT;
import static dev.stator.api.catalogue.Operation.BATCH_GET_ITEM;
import static dev.stator.api.catalogue.Operation.BATCH_WRITE_ITEM;
import static dev.stator.api.catalogue.Operation.CREATE_TABLE;
import static dev.stator.api.catalogue.Operation.DELETE_TABLE;
import static dev.stator.api.catalogue.Operation.EXECUTE_STATEMENT;
import static dev.stator.api.catalogue.Operation.GET_ITEM;
import static dev.stator.api.catalogue.Operation.GET_RECORDS;
import static dev.stator.api.catalogue.Operation.QUERY;
import static dev.stator.api.catalogue.Operation.SCAN;
import static dev.stator.api.catalogue.Operation.TRANSACT_GET_ITEMS;
import static dev.stator.api.catalogue.Operation.UPDATE_TABLE;

import dev.stator.api.catalogue.Audience;
import dev.stator.api.catalogue.Operation;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;

/** What DynamoDB may do to an application. docs/use/faults.md has the source of each. */
public enum FaultKind {
    SHORT_PAGE(
            0.3,
            "Ask for the next page until an answer has no LastEvaluatedKey or token, however few items a page has."),
    EMPTY_PAGE(
            0.3,
            "An empty page is not the end. Go on while an answer has a LastEvaluatedKey, a token or an iterator."),
    UNPROCESSED(
            0.3,
            "Send UnprocessedItems, UnprocessedKeys and failed statements again, after a pause. The SDK does not."),
    THROTTLING(
            0.03,
            "Let the SDK retry. Retry a canceled transaction yourself, if its reasons are only throttling."),
    STALE_READ(
            0.3,
            "Use ConsistentRead where a read must see an earlier write, and a condition where a write depends on a read."),
    LATE_INDEX(
            0.3,
            "Read the table where a read must see an earlier write. A global index has no consistent reads."),
    CONFLICT(0.1, "Retry the request after a pause. Nothing was written."),
    ERROR_BEFORE(0.02, "Let the SDK retry, and do not take the error for a missing item."),
    ERROR_AFTER(
            0.03,
            "Make the write safe to repeat, with a condition or a ClientRequestToken. A retry may find its own first attempt."),
    DISCONNECT_BEFORE(0.01, "Let the SDK retry, and do not take the error for a missing item."),
    DISCONNECT_AFTER(
            0.02,
            "Make the write safe to repeat, with a condition or a ClientRequestToken. A retry may find its own first attempt."),
    SLOW_ANSWER(
            0.01, "Allow for slow answers. A write may have taken effect although it timed out."),
    SLOW_TABLE(0.3, "Wait until the table and its indexes are ACTIVE, or until the table is gone."),
    LATE_EXPIRY(0.1, "Compare an item's time to live with the clock when you read it."),
    DUPLICATE_BATCH(0.2, "Make the function idempotent, for example by the record's eventID."),
    LATE_REPLICA(0.3, "Read an item in the region that has written it, or allow for an older one.");

    private final double usualRate;
    private final String advice;

    FaultKind(double usualRate, String advice) {
        this.usualRate = usualRate;
        this.advice = advice;
    }

    /**
     * @throws IllegalArgumentException with a message for the user
     */
    public static FaultKind of(String word) {
        for (FaultKind kind : values()) {
            if (kind.word().equals(word)) {
                return kind;
            }
        }
        throw new IllegalArgumentException(
                "'%s' is no kind of fault. The kinds are %s".formatted(word, words()));
    }

    /** Returns the words of all kinds, with commas between them. */
    public static String words() {
        return String.join(", ", Stream.of(values()).map(FaultKind::word).toList());
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the rate that the kind has if it is turned on without one. */
    public double usualRate() {
        return usualRate;
    }

    /** Returns what a correct application does about it. */
    public String advice() {
        return advice;
    }

    /** Returns whether a request with this fault achieves nothing, or seems to. */
    public boolean isFailure() {
        return switch (this) {
            case THROTTLING,
                    CONFLICT,
                    ERROR_BEFORE,
                    ERROR_AFTER,
                    DISCONNECT_BEFORE,
                    DISCONNECT_AFTER ->
                    true;
            default -> false;
        };
    }

    /**
     * Returns the longest duration that a test may order; zero if the kind has none. An answer must
     * come before the timeouts of the server and of the other regions.
     */
    public int millisMax() {
        return switch (this) {
            case SLOW_ANSWER, LATE_REPLICA -> 5_000;
            case SLOW_TABLE, LATE_EXPIRY -> 600_000;
            default -> 0;
        };
    }

    /** Returns whether a request of this operation can get the fault. */
    public boolean concerns(Operation operation) {
        return switch (this) {
            case SHORT_PAGE -> readsPages(operation) || isListing(operation);
            case EMPTY_PAGE -> readsPages(operation);
            case UNPROCESSED ->
                    isOneOf(operation, BATCH_GET_ITEM, BATCH_WRITE_ITEM, BATCH_EXECUTE_STATEMENT);
            case STALE_READ ->
                    isOneOf(operation, QUERY, SCAN, EXECUTE_STATEMENT)
                            || isOneOf(
                                    operation, GET_ITEM, BATCH_GET_ITEM, BATCH_EXECUTE_STATEMENT);
            case LATE_INDEX -> isOneOf(operation, QUERY, SCAN, EXECUTE_STATEMENT);
            case CONFLICT ->
                    operation == TRANSACT_GET_ITEMS
                            || (writesItems(operation) && !UNPROCESSED.concerns(operation));
            case ERROR_AFTER, DISCONNECT_AFTER, LATE_EXPIRY -> writesItems(operation);
            case THROTTLING, ERROR_BEFORE, DISCONNECT_BEFORE, SLOW_ANSWER ->
                    isOfDynamoDb(operation);
            case SLOW_TABLE -> isOneOf(operation, CREATE_TABLE, UPDATE_TABLE, DELETE_TABLE);
            case DUPLICATE_BATCH, LATE_REPLICA -> false;
        };
    }

    /** Returns whether the operation is of DynamoDB or its streams. No other gets a fault. */
    public static boolean isOfDynamoDb(Operation operation) {
        return operation.audience() == Audience.CLIENTS
                || operation.audience() == Audience.STREAM_CLIENTS;
    }

    private static boolean readsPages(Operation operation) {
        return isOneOf(operation, QUERY, SCAN, EXECUTE_STATEMENT, GET_RECORDS);
    }

    private static boolean isListing(Operation operation) {
        return switch (operation) {
            case LIST_TABLES,
                    LIST_STREAMS,
                    DESCRIBE_STREAM,
                    LIST_BACKUPS,
                    LIST_EXPORTS,
                    LIST_IMPORTS,
                    LIST_CONTRIBUTOR_INSIGHTS ->
                    true;
            default -> false;
        };
    }

    private static boolean writesItems(Operation operation) {
        return operation.metering().consumesCapacity() && !operation.isReadOnly();
    }

    private static boolean isOneOf(Operation operation, Operation... some) {
        return Arrays.asList(some).contains(operation);
    }
}
