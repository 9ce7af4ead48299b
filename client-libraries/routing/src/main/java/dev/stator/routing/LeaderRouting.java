package dev.stator.routing;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.core.SdkPlugin;
import software.amazon.awssdk.core.SdkServiceClientConfiguration;
import software.amazon.awssdk.http.auth.aws.scheme.AwsV4AuthScheme;
import software.amazon.awssdk.http.auth.spi.scheme.AuthScheme;

/**
 * A plug-in for a DynamoDB client of the AWS SDK for Java v2. It sends each request to the node of
 * a Stator cluster that can serve it without asking another, and leaves a node that fails.
 *
 * <pre>{@code
 * DynamoDbClient client = DynamoDbClient.builder()
 *         .endpointOverride(URI.create("https://db1.example.com:8000"))
 *         .addPlugin(LeaderRouting.create()
 *                 .inZone("b")
 *                 .withEndpoint(URI.create("https://db2.example.com:8000")))
 *         .build();
 * }</pre>
 *
 * <p>It learns from the headers of the client's own responses, and has no thread and no connection
 * of its own. A server that sends no such headers gets all requests at the client's endpoint.
 * Instances are immutable, and may be added to several clients, each of which learns for itself.
 */
public final class LeaderRouting implements SdkPlugin {
    private final String zone;
    private final List<URI> endpoints;

    private LeaderRouting(String zone, List<URI> endpoints) {
        this.zone = zone;
        this.endpoints = List.copyOf(endpoints);
    }

    /** Returns a plug-in that prefers no zone, and begins at the client's endpoint. */
    public static LeaderRouting create() {
        return new LeaderRouting("", List.of());
    }

    /**
     * Returns a plug-in that prefers the nodes of a zone for eventually consistent reads, and for
     * the requests that any node serves equally well.
     *
     * @param zone the zone that the application runs in, as the cluster's configuration names it
     */
    public LeaderRouting inZone(String zone) {
        return new LeaderRouting(Objects.requireNonNull(zone, "zone"), endpoints);
    }

    /**
     * Returns a plug-in that also begins at this endpoint, so that the application can start while
     * the client's endpoint is down.
     *
     * @param endpoint another node of the same cluster
     * @throws IllegalArgumentException unless it has the form http(s)://HOST[:PORT]
     */
    public LeaderRouting withEndpoint(URI endpoint) {
        List<URI> all = new ArrayList<>(endpoints);
        all.add(
                Node.address(endpoint.toString())
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "An endpoint has the form https://HOST:PORT, without a user or a path")));
        return new LeaderRouting(zone, all);
    }

    @Override
    public void configureClient(SdkServiceClientConfiguration.Builder config) {
        AuthScheme<?> scheme = config.authSchemes().get(AwsV4AuthScheme.SCHEME_ID);
        if (scheme == null) {
            throw new IllegalStateException("LeaderRouting needs a client that signs with SigV4");
        }
        if (scheme instanceof RoutingScheme) {
            throw new IllegalStateException(
                    "Add LeaderRouting to a client only once, and not to its requests");
        }
        URI own = config.endpointOverride();
        URI home =
                own == null
                        ? null
                        : Node.address(own.getScheme() + "://" + own.getRawAuthority())
                                .orElse(null);
        Calls calls = new Calls(new Cluster(zone, home, endpoints, System::nanoTime));
        config.putAuthScheme(new RoutingScheme<>(scheme, calls));
        config.overrideConfiguration(
                config.overrideConfiguration().toBuilder().addExecutionInterceptor(calls).build());
    }
}
