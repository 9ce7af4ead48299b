package dev.stator.model.error;

import dev.stator.generator.Tag;
import dev.stator.model.Item;
import java.util.Optional;

/**
 * Why one action of a transaction was refused, or that it was not (API reference,
 * CancellationReason).
 *
 * @param message absent with {@link Code#NONE}
 * @param item the item as it was, where the action asked for it and its condition did not hold
 */
public record CancellationReason(Code code, Optional<String> message, Optional<Item> item) {
    /** The action was fine. */
    public static final CancellationReason NONE =
            new CancellationReason(Code.NONE, Optional.empty(), Optional.empty());

    public static CancellationReason of(Code code, String message) {
        return new CancellationReason(code, Optional.of(message), Optional.empty());
    }

    /** The codes of the API. */
    public enum Code {
        @Tag(0)
        NONE("None"),
        @Tag(1)
        CONDITIONAL_CHECK_FAILED("ConditionalCheckFailed"),
        @Tag(2)
        ITEM_COLLECTION_SIZE_LIMIT_EXCEEDED("ItemCollectionSizeLimitExceeded"),
        @Tag(3)
        TRANSACTION_CONFLICT("TransactionConflict"),
        @Tag(4)
        PROVISIONED_THROUGHPUT_EXCEEDED("ProvisionedThroughputExceeded"),
        @Tag(5)
        THROTTLING_ERROR("ThrottlingError"),
        @Tag(6)
        VALIDATION_ERROR("ValidationError"),
        @Tag(7)
        DUPLICATE_ITEM("DuplicateItem"),
        @Tag(8)
        ACCESS_DENIED("AccessDenied"),
        /**
         * Only PartiQL statements get this code. Other transactions are refused before they run.
         */
        @Tag(9)
        RESOURCE_NOT_FOUND("ResourceNotFound");

        private final String word;

        Code(String word) {
            this.word = word;
        }

        /** The code on the wire. */
        public String word() {
            return word;
        }
    }
}
