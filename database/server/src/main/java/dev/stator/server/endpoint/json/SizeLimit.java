package dev.stator.server.endpoint.json;

import dev.stator.model.ItemSize;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;

/**
 * Ends the reading of a request at the first item or value that is certainly too large. It counts
 * no more than {@link ItemSize} does, so the operations still check the exact size.
 */
final class SizeLimit {
    /** This exceeds the Base64 of the largest value that an expression may be given. */
    static final int STRING_LENGTH_MAX = 3 << 20;

    /** What is being read, and how large it may be. */
    enum RequestPart {
        /** An item or a key. */
        ITEM(ItemSize.MAX_ITEM_BYTES, Messages.ITEM_TOO_LARGE),

        /**
         * ExpressionAttributeValues, at twice their limit. Below that, each operation has its own
         * error message.
         */
        EXPRESSION_VALUES(4 << 20, "ExpressionAttributeValues exceeds max size"),

        /** The parameters of a statement, or the values of one legacy condition or update. */
        VALUES(4 << 20, "The values of a statement, condition or update exceed 4 MB"),

        OTHER(Long.MAX_VALUE, "The request has a string of more than 3 MB");

        private final long bytesMax;
        private final String refusal;

        RequestPart(long bytesMax, String refusal) {
            this.bytesMax = bytesMax;
            this.refusal = refusal;
        }
    }

    private RequestPart part = RequestPart.OTHER;
    private long bytes;

    void begin(RequestPart next) {
        part = next;
        bytes = 0;
    }

    /** Ends the current part, and returns the argument. */
    <T> T end(T read) {
        begin(RequestPart.OTHER);
        return read;
    }

    void count(int more) {
        bytes += more;
        if (bytes > part.bytesMax) {
            throw exceeded();
        }
    }

    ApiException exceeded() {
        return ApiException.validation(part.refusal);
    }
}
