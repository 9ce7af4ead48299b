package dev.stator.api.shapes;

import dev.stator.model.Item;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The result of each statement, in request order. */
public record BatchExecuteStatementResponse(
        List<StatementResponse> responses, List<ConsumedCapacity> consumedCapacity)
        implements ApiResponse {
    private static final Set<String> REFUSALS =
            Set.of("AccessDenied", "ValidationError", "ResourceNotFound");

    public BatchExecuteStatementResponse {
        responses = List.copyOf(responses);
        consumedCapacity = List.copyOf(consumedCapacity);
    }

    /** Returns whether every statement was refused as denied, invalid or without a table. */
    public boolean isAllRefused() {
        return responses.stream()
                .allMatch(
                        it -> it.error().map(Failure::code).filter(REFUSALS::contains).isPresent());
    }

    /**
     * The result of one statement.
     *
     * @param tableName absent if the statement was refused before its table was resolved
     */
    public record StatementResponse(
            Optional<Failure> error, Optional<String> tableName, Optional<Item> item) {}

    /**
     * Why a statement failed.
     *
     * @param code one of the BatchStatementErrorCodes
     * @param item the item as it was, where the statement asked for it and its condition failed
     */
    public record Failure(String code, String message, Optional<Item> item) {}
}
