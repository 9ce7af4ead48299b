package dev.stator.tools.poweroff;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.cluster.FindingException;
import java.io.IOException;
import java.net.ConnectException;
import java.util.Set;

/**
 * Calls one node, without retries. What an error says of a write is what docs/use/errors.md
 * promises. Owned by one thread.
 */
final class NodeClient implements AutoCloseable {
    /** Longer than a node looks for a leader, after which it says that nothing was done. */
    private static final int TIMEOUT_SECONDS = 7;

    private static final int SERVER_ERROR = 500;
    private static final Credentials ANY = new Credentials("any", "any", "us-east-1", "dynamodb");

    /** Errors after which nothing was done. */
    private static final Set<String> NOT_DONE =
            Set.of(
                    "ServiceUnavailableException",
                    "TransactionConflictException",
                    "TransactionCanceledException",
                    "ProvisionedThroughputExceededException",
                    "ThrottlingException");

    private final WaitingClient client;

    /** The outcome of a call, and the answer where it is done. */
    record Reply(Outcome outcome, Document answer) {
        static Reply without(Outcome outcome) {
            return new Reply(outcome, new Document(null));
        }
    }

    NodeClient(ClientLoop loop, Endpoint endpoint) {
        client = new WaitingClient(loop, endpoint, ANY, TIMEOUT_SECONDS);
    }

    /** Makes a call of the workload; an error that no fault explains is a finding. */
    Reply call(String operation, String body) throws FindingException, InterruptedException {
        WaitingClient.Response response;
        try {
            response = client.call(operation, body.getBytes(UTF_8));
        } catch (ConnectException e) {
            return Reply.without(Outcome.NOT_DONE);
        } catch (IOException e) {
            return Reply.without(Outcome.UNKNOWN);
        }
        if (response.isSuccess()) {
            return new Reply(Outcome.DONE, Document.of(response.body()));
        }
        String type = response.errorType();
        if (type.equals("ConditionalCheckFailedException")
                && body.contains("ConditionExpression")) {
            return Reply.without(Outcome.CONDITION_FAILED);
        }
        if (NOT_DONE.contains(type)) {
            return Reply.without(Outcome.NOT_DONE);
        }
        if (response.status() >= SERVER_ERROR || type.equals("TransactionInProgressException")) {
            return Reply.without(Outcome.UNKNOWN);
        }
        throw new FindingException(
                "%s was answered with %d %s"
                        .formatted(
                                operation, response.status(), new String(response.body(), UTF_8)));
    }

    /**
     * Makes a call that the caller repeats until it succeeds.
     *
     * @throws IOException for every error, with its type and message
     */
    String askForText(String operation, String body) throws IOException, InterruptedException {
        WaitingClient.Response response = client.call(operation, body.getBytes(UTF_8));
        if (!response.isSuccess()) {
            throw new IOException(
                    operation + ": " + response.errorType() + ": " + response.message());
        }
        return new String(response.body(), UTF_8);
    }

    Document ask(String operation, String body)
            throws FindingException, IOException, InterruptedException {
        return Document.of(askForText(operation, body).getBytes(UTF_8));
    }

    @Override
    public void close() {
        client.close();
    }
}
