package dev.stator.tools.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.report.GroupPage;
import dev.stator.tools.report.Health;
import dev.stator.tools.report.NodePage;
import dev.stator.tools.report.ScrubTable;
import java.io.IOException;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/** Calls the operations of operators at one node. */
public record AdminClient(WaitingClient client) {
    private static final String OPERATIONS = "StatorAdmin_20261221.";
    private static final int SERVER_ERROR = 500;

    /** The most groups that one request may want scrubbed. */
    private static final int WANTED_MAX = 1_000;

    /** The node has waited in vain for the control plane, which needs a quorum to answer. */
    public static final class NoQuorumException extends IOException {
        private static final long serialVersionUID = 1L;

        NoQuorumException(String message) {
            super(message);
        }
    }

    /** The node has refused the call itself, as for a wrong key: to ask again does not help. */
    public static final class RefusedCallException extends IOException {
        private static final long serialVersionUID = 1L;

        public RefusedCallException(String message) {
            super(message);
        }
    }

    /** Returns a text as JSON. */
    public static String quoted(String text) {
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }

    /** Returns the body of a request for the page behind a group. */
    public static String startAfter(String group) {
        return "{\"StartAfter\":%s}".formatted(quoted(group));
    }

    /** Returns the answer as JSON. */
    public String ask(String operation, String body) throws IOException, InterruptedException {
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
        return response.text();
    }

    /**
     * Returns the nodes as the asked one hears them; empty where its version does not tell that.
     */
    public Optional<String> nodesAsHeard() throws IOException, InterruptedException {
        try {
            return Optional.of(ask("ListNodes", "{\"WithoutControlPlane\":true}"))
                    .filter(answer -> NodePage.of(answer).heardBy().isPresent());
        } catch (NoQuorumException ofEarlierVersion) {
            return Optional.empty();
        }
    }

    /**
     * Lists the scrubs of all groups.
     *
     * @param wanted the groups that are to be scrubbed now, with the number that the pass must
     *     exceed
     * @param checksFiles whether the nodes are to check their own files now
     */
    public ScrubTable scrubs(Map<String, Long> wanted, boolean checksFiles)
            throws IOException, InterruptedException {
        ScrubTable all = new ScrubTable();
        Iterator<Map.Entry<String, Long>> left = wanted.entrySet().iterator();
        Optional<String> after = Optional.of("0");
        while (after.isPresent()) {
            StringJoiner passes = new StringJoiner(",", "{", "}");
            for (int i = 0; i < WANTED_MAX && left.hasNext(); i++) {
                Map.Entry<String, Long> pass = left.next();
                passes.add(quoted(pass.getKey()) + ":" + pass.getValue());
            }
            after =
                    all.add(
                            ask(
                                    "ListScrubs",
                                    "{\"StartAfter\":%s,\"PassesAfter\":%s,\"CheckFiles\":%s}"
                                            .formatted(
                                                    quoted(after.get()),
                                                    passes,
                                                    checksFiles && after.get().equals("0"))));
        }
        return all;
    }

    private void addScrubs(Health health) throws IOException, InterruptedException {
        try {
            health.add(scrubs(Map.of(), false));
        } catch (RefusedCallException e) {
            // A server of an earlier version has no scrub.
            if (!String.valueOf(e.getMessage()).contains("UnknownOperation")) {
                throw e;
            }
        }
    }

    private void addArchive(Health health) throws IOException, InterruptedException {
        try {
            health.addArchive(ask("DescribeArchive", "{}"));
        } catch (RefusedCallException e) {
            // A cluster of an earlier version has no archive.
            String refusal = String.valueOf(e.getMessage());
            if (!refusal.contains("UnknownOperation")
                    && !refusal.contains("not available before")) {
                throw e;
            }
        }
    }

    public Health health() throws IOException, InterruptedException {
        return health(true);
    }

    /**
     * @param judgesArchive false to judge the replicas alone
     */
    public Health health(boolean judgesArchive) throws IOException, InterruptedException {
        try {
            Health health = Health.of(NodePage.of(ask("ListNodes", "{}")));
            Optional<String> after = Optional.of("0");
            while (after.isPresent()) {
                GroupPage page = GroupPage.of(ask("ListGroups", startAfter(after.get())));
                health.add(page);
                after = page.last();
            }
            addScrubs(health);
            if (judgesArchive) {
                addArchive(health);
            }
            return health;
        } catch (NoQuorumException e) {
            return Health.withoutQuorum(NodePage.of(nodesAsHeard().orElse("{}")));
        }
    }
}
