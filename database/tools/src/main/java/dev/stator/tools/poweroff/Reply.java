package dev.stator.tools.poweroff;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Json;
import dev.stator.tools.client.MalformedAnswerException;
import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.cluster.FindingException;
import java.io.IOException;
import java.net.ConnectException;
import java.util.Set;

/**
 * The outcome of a call of the workload, and the answer where it is done. What an error says of a
 * write is what docs/use/guarantees.md promises.
 */
record Reply(Outcome outcome, Json answer) {
    private static final int SERVER_ERROR = 500;

    /** Errors after which nothing was done. */
    private static final Set<String> NOT_DONE =
            Set.of(
                    "ServiceUnavailableException",
                    "TransactionConflictException",
                    "TransactionCanceledException",
                    "ProvisionedThroughputExceededException",
                    "ThrottlingException");

    /** Makes a call, without retries. An answer that no fault explains is a finding. */
    static Reply of(WaitingClient node, String operation, String body)
            throws FindingException, InterruptedException {
        try {
            WaitingClient.Response response = node.call(operation, body.getBytes(UTF_8));
            return response.isSuccess()
                    ? new Reply(Outcome.DONE, response.json())
                    : new Reply(outcome(response, operation, body), Json.missing());
        } catch (MalformedAnswerException e) {
            throw new FindingException(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return new Reply(
                    e instanceof ConnectException ? Outcome.NOT_DONE : Outcome.UNKNOWN,
                    Json.missing());
        }
    }

    private static Outcome outcome(WaitingClient.Response error, String operation, String body)
            throws FindingException {
        String type = error.errorType();
        if (type.equals("ConditionalCheckFailedException")
                && body.contains("ConditionExpression")) {
            return Outcome.CONDITION_FAILED;
        }
        if (NOT_DONE.contains(type)) {
            return Outcome.NOT_DONE;
        }
        if (error.status() >= SERVER_ERROR || type.equals("TransactionInProgressException")) {
            return Outcome.UNKNOWN;
        }
        throw new FindingException(
                "%s was answered with %d %s".formatted(operation, error.status(), error.text()));
    }
}
