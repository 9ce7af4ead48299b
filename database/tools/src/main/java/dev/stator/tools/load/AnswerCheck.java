package dev.stator.tools.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.stator.tools.client.ResponseParser;
import org.jspecify.annotations.Nullable;

/** Checks a benchmark's responses, as far as that is cheap. Owned by one thread. */
final class AnswerCheck {
    private static final byte[] ITEM = "\"Item\"".getBytes(US_ASCII);
    private static final byte[] COUNT =
            ("\"Count\":" + RequestSource.COLLECTION_SIZE).getBytes(US_ASCII);
    private static final byte[] UNPROCESSED = "\"PutRequest\"".getBytes(US_ASCII);
    private static final int OK = 200;

    private final byte[] keyText = new byte[RequestTemplate.KEY_LENGTH];

    /** Returns the type of the error; null if the response is correct. */
    @Nullable String errorOf(Operation operation, long key, ResponseParser answer) {
        if (!answer.hasIntactBody()) {
            return "WrongChecksum";
        }
        if (answer.status() != OK) {
            return answer.errorType().orElse("HTTP " + answer.status());
        }
        return switch (operation) {
            case PUT, PUT_INDEXED, UPDATE, TRANSACT -> null;
            case BATCH_WRITE ->
                    answer.contains(UNPROCESSED, UNPROCESSED.length) ? "UnprocessedItems" : null;
            case GET_STRONG, GET_EVENTUAL -> {
                if (!answer.contains(ITEM, ITEM.length)) {
                    yield "ItemMissing";
                }
                yield isOf(key, answer) ? null : "WrongItem";
            }
            case QUERY -> {
                if (!answer.contains(COUNT, COUNT.length)) {
                    yield "WrongCount";
                }
                yield isOf(key, answer) ? null : "WrongItem";
            }
        };
    }

    private boolean isOf(long key, ResponseParser answer) {
        RequestTemplate.writeKey(key, keyText, 0);
        return answer.contains(keyText, keyText.length);
    }
}
