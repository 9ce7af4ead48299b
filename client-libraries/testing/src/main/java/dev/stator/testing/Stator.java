package dev.stator.testing;

import java.net.URI;
import java.util.List;

/**
 * A whole cluster in memory, for tests: three zones, on a free port of this machine, empty. Any
 * client of the DynamoDB API works with it, with any credentials and region.
 *
 * <pre>{@code
 * try (Stator stator = Stator.start()) {
 *     DynamoDbClient client = DynamoDbClient.builder()
 *             .endpointOverride(stator.endpoint()).region(Region.US_EAST_1)
 *             .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("any", "any")))
 *             .build();
 * }
 * }</pre>
 *
 * <p>All clusters of this virtual machine run in one other process, which ends with it. So nothing
 * of Stator is on the class path of the tests, and a second cluster starts in a fraction of a
 * second. May be used by any thread.
 */
public final class Stator implements AutoCloseable {
    private final URI endpoint;
    private final String region;

    private Stator(URI endpoint) {
        this(endpoint, "us-east-1");
    }

    private Stator(URI endpoint, String region) {
        this.endpoint = endpoint;
        this.region = region;
    }

    /**
     * Starts a cluster; returns when it answers.
     *
     * @throws StatorException where it cannot start, with what to do about it
     */
    public static Stator start() {
        return new Stator(HostProcess.shared().startCluster(List.of()));
    }

    /**
     * Starts a cluster whose triggers invoke their functions at this URL, as with {@code stator
     * start --lambda-endpoint}.
     *
     * @throws StatorException where it cannot start, with what to do about it
     */
    public static Stator startWithLambdaEndpoint(URI url) {
        return new Stator(
                HostProcess.shared()
                        .startCluster(List.of("--lambda-endpoint=" + url.toASCIIString())));
    }

    /**
     * Starts a cluster for each region behind one endpoint, as with {@code stator start --regions}.
     * A client reaches that of its region, and a table can get replicas in the others. The methods
     * that throttle apply to the first region.
     *
     * @throws StatorException where it cannot start, with what to do about it
     */
    public static Stator startWithRegions(String... regions) {
        String names = String.join(",", regions);
        return new Stator(
                HostProcess.shared().startCluster(List.of("--regions=" + names)), regions[0]);
    }

    /** Returns the URL for clients, for example {@code http://127.0.0.1:41234}. */
    public URI endpoint() {
        return endpoint;
    }

    /**
     * Throttles every read and write of a table from now on, with the errors of DynamoDB. This sets
     * the table's tag {@code stator:throttling}.
     *
     * @throws StatorException if there is no such table
     */
    public void throttleAlways(String table) {
        sharedAccount().throttleAlways(table);
    }

    /** As {@link #throttleAlways}, but only for requests beyond the table's capacity and burst. */
    public void throttleAtCapacity(String table) {
        sharedAccount().throttleAtCapacity(table);
    }

    /** Ends the throttling of a table. */
    public void stopThrottling(String table) {
        sharedAccount().stopThrottling(table);
    }

    private StatorAccount sharedAccount() {
        return StatorAccount.shared(endpoint, region);
    }

    /** Ends the cluster; its data is gone. A second call changes nothing. */
    @Override
    public void close() {
        HostProcess.shared().stopCluster(endpoint);
    }

    @Override
    public String toString() {
        return "Stator at " + endpoint;
    }
}
