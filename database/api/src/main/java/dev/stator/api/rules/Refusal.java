package dev.stator.api.rules;

import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import java.util.Optional;

/** The errors that several operations answer with. */
public final class Refusal {
    /** The error for a write to an item that a transaction has prepared. */
    public static final ApiError TRANSACTION_CONFLICT =
            new ApiError.TransactionConflict("Transaction is ongoing for the item");

    private Refusal() {}

    /** Returns a ValidationException with DynamoDB's usual prefix for invalid parameters. */
    public static ApiException invalid(String message) {
        return ApiException.validation(Messages.INVALID_PARAMETERS + message);
    }

    /** Returns the error for a valid request member that Stator does not support. */
    public static ApiException unsupported(String member) {
        return invalid(member + " is not supported by this server");
    }

    /** Returns the error that item operations give for a missing table. */
    public static ApiException noSuchTable() {
        return new ApiException(new ApiError.ResourceNotFound(Messages.RESOURCE_NOT_FOUND));
    }

    public static ApiError conditionFailed(Optional<Item> item) {
        return new ApiError.ConditionalCheckFailed(Messages.CONDITION_FAILED, item);
    }
}
