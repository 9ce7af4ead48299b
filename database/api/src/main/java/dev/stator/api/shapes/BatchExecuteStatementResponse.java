package dev.stator.api.shapes;

import dev.stator.model.Item;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What came of each statement, in the order of the statements. */
public record BatchExecuteStatementResponse(
        List<StatementResponse> responses, List<ConsumedCapacity> consumedCapacity)
        implements ApiResponse {
    private static final Set<String> REFUSALS =
            Set.of("AccessDenied", "ValidationError", "ResourceNotFound");

    public BatchExecuteStatementResponse {
        responses = List.copyOf(responses);
        consumedCapacity = List.copyOf(consumedCapacity);
    }

    /** Returns whether no statement has come to an item. */
    public boolean isAllRefused() {
        return responses.stream()
                .allMatch(
                        it -> it.error().map(Failure::code).filter(REFUSALS::contains).isPresent());
    }

    /**
     * What came of one statement.
     *
     * @param tableName absent where it was refused before it came to its table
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
