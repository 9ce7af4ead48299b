package dev.stator.tools.cluster;

import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;

/**
 * A member of the cluster. A node that joins takes the number, name and addresses of one that has
 * left.
 *
 * @param number its index in the {@link FaultProxy}
 */
public record LocalNode(int number, NodeSpec spec, Endpoint endpoint) {
    /** The key of the operator, and of the account that owns the tables. */
    public static final String USUAL_KEY = "any";

    /**
     * Longer than a node searches for a leader, after which it answers that the request had no
     * effect.
     */
    public static final int TIMEOUT_SECONDS = 7;

    public BlockingClient connect(ClientLoop loop) {
        return connect(loop, USUAL_KEY, TIMEOUT_SECONDS);
    }

    public BlockingClient connect(ClientLoop loop, String accessKey, int timeoutSeconds) {
        String region = spec.region().isEmpty() ? "us-east-1" : spec.region();
        Credentials credentials = new Credentials(accessKey, "any", region, "dynamodb");
        return new BlockingClient(loop, endpoint, credentials, timeoutSeconds);
    }

    public String name() {
        return spec.name();
    }

    public String zone() {
        return spec.zone();
    }
}
