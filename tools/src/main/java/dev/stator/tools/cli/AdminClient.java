package dev.stator.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.report.GroupPage;
import dev.stator.tools.report.Health;
import dev.stator.tools.report.NodePage;
import java.io.IOException;
import java.util.Optional;

/** Calls the operations of operators at one node. */
record AdminClient(WaitingClient client) {
    private static final String OPERATIONS = "StatorAdmin_20261221.";
    private static final int SERVER_ERROR = 500;

    /** The node has waited in vain for the control plane, which needs a quorum to answer. */
    static final class NoQuorumException extends IOException {
        private static final long serialVersionUID = 1L;

        NoQuorumException(String message) {
            super(message);
        }
    }

    /** The node has refused the call itself, as for a wrong key: to ask again does not help. */
    static final class RefusedCallException extends IOException {
        private static final long serialVersionUID = 1L;

        RefusedCallException(String message) {
            super(message);
        }
    }

    /** Returns a text as JSON. */
    static String quoted(String text) {
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }

    /** Returns the body of a request for the page behind a group. */
    static String startAfter(String group) {
        return "{\"StartAfter\":%s}".formatted(quoted(group));
    }

    /** Returns the answer as JSON. */
    String ask(String operation, String body) throws IOException, InterruptedException {
        WaitingClient.Response response = client.call(OPERATIONS + operation, body.getBytes(UTF_8));
        if (!response.isSuccess()) {
            String problem = response.errorType() + ": " + response.message();
            if (response.status() < SERVER_ERROR && !response.isThrottled()) {
                throw new RefusedCallException(problem);
            }
            throw response.message().startsWith("The control plane has no leader")
                    ? new NoQuorumException(problem)
                    : new IOException(problem);
        }
        return new String(response.body(), UTF_8);
    }

    /**
     * Returns the nodes as the asked one hears them; empty where its version does not tell that.
     */
    Optional<String> nodesAsHeard() throws IOException, InterruptedException {
        try {
            return Optional.of(ask("ListNodes", "{\"WithoutControlPlane\":true}"))
                    .filter(answer -> NodePage.of(answer).heardBy().isPresent());
        } catch (NoQuorumException ofEarlierVersion) {
            return Optional.empty();
        }
    }

    Health health() throws IOException, InterruptedException {
        try {
            Health health = Health.of(NodePage.of(ask("ListNodes", "{}")));
            Optional<String> after = Optional.of("0");
            while (after.isPresent()) {
                GroupPage page = GroupPage.of(ask("ListGroups", startAfter(after.get())));
                health.add(page);
                after = page.last();
            }
            return health;
        } catch (NoQuorumException e) {
            return Health.withoutQuorum(NodePage.of(nodesAsHeard().orElse("{}")));
        }
    }
}
