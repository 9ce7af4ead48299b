package dev.stator.interchange.canary;

import java.io.IOException;

/** Sends signed calls to one endpoint, one at a time and without retries. */
public interface Connection {
    /** How long a call may wait for its answer. */
    int TIMEOUT_SECONDS = 5;

    /** The prefix of the targets that read streams. */
    String STREAMS = "DynamoDBStreams_20120810.";

    record Reply(int status, byte[] body) {}

    /**
     * @param target the value of the header X-Amz-Target
     * @throws IOException if no answer came
     */
    Reply call(String target, byte[] body) throws IOException, InterruptedException;
}
