package dev.stator.tools.poweroff;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Json;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.MalformedAnswerException;
import dev.stator.tools.cluster.ViolationException;
import java.io.IOException;
import java.net.ConnectException;
import java.util.Set;

/**
 * The outcome of a workload's call, and its response if it succeeded. Errors are classified as
 * docs/use/guarantees.md promises.
 */
record CallResult(CallOutcome outcome, Json answer) {
    private static final int SERVER_ERROR = 500;

    /** Errors after which nothing was done. */
    private static final Set<String> NOT_DONE =
            Set.of(
                    "ServiceUnavailableException",
                    "TransactionConflictException",
                    "TransactionCanceledException",
                    "ProvisionedThroughputExceededException",
                    "ThrottlingException");

    /** Makes a call, without retries. An answer that no fault explains is a violation. */
    static CallResult of(BlockingClient node, String operation, String body)
            throws ViolationException, InterruptedException {
        try {
            BlockingClient.Response response = node.call(operation, body.getBytes(UTF_8));
            return response.isSuccess()
                    ? new CallResult(CallOutcome.DONE, response.json())
                    : new CallResult(outcome(response, operation, body), Json.missing());
        } catch (MalformedAnswerException e) {
            throw new ViolationException(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return new CallResult(
                    e instanceof ConnectException ? CallOutcome.NOT_DONE : CallOutcome.UNKNOWN,
                    Json.missing());
        }
    }

    private static CallOutcome outcome(BlockingClient.Response error, String operation, String body)
            throws ViolationException {
        String type = error.errorType();
        if (type.equals("ConditionalCheckFailedException")
                && body.contains("ConditionExpression")) {
            return CallOutcome.CONDITION_FAILED;
        }
        if (NOT_DONE.contains(type)) {
            return CallOutcome.NOT_DONE;
        }
        if (error.status() >= SERVER_ERROR || type.equals("TransactionInProgressException")) {
            return CallOutcome.UNKNOWN;
        }
        throw new ViolationException(
                "%s was answered with %d %s".formatted(operation, error.status(), error.text()));
    }
}
