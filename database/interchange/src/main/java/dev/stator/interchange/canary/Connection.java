package dev.stator.interchange.canary;

import dev.stator.interchange.DisplayText;
import dev.stator.interchange.json.ErrorAnswer;
import dev.stator.interchange.json.Json;
import java.io.IOException;

/** Sends signed calls to one endpoint, one at a time and without retries. */
public interface Connection {
    /** How long a call may wait for its answer. */
    int TIMEOUT_SECONDS = 5;

    /** The prefix of the targets that read streams. */
    String STREAMS = "DynamoDBStreams_20120810.";

    record Reply(int status, byte[] body) {
        private static final int OK = 200;
        private static final int MESSAGE_CHARS_MAX = 160;

        public boolean isSuccess() {
            return status == OK;
        }

        /** A body that is not JSON has no parts. */
        public Json json() {
            return Json.of(body).orElse(Json.missing());
        }

        String errorType() {
            return ErrorAnswer.of(body).type();
        }

        /** Describes an error in one line. */
        public String error() {
            String message = ErrorAnswer.of(body).message();
            return errorType().isEmpty()
                    ? "HTTP status " + status
                    : DisplayText.text(
                            errorType() + (message.isEmpty() ? "" : ": " + message),
                            MESSAGE_CHARS_MAX);
        }
    }

    /**
     * @param target the value of the header X-Amz-Target
     * @throws IOException if no answer came
     */
    Reply call(String target, byte[] body) throws IOException, InterruptedException;
}
