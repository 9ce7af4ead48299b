package dev.stator.tools.load;

import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a run of {@code stator bench}.
 *
 * @param endpoints the first is what the others are compared with
 * @param data each endpoint is measured with each of these; the first is compared with the others
 */
public record BenchPlan(
        List<Endpoint> endpoints,
        List<Workload> workloads,
        Credentials credentials,
        ClientSettings client,
        Timing timing,
        List<DataSet> data,
        long seed) {
    /**
     * The client's settings.
     *
     * @param connections to each endpoint, over all threads
     * @param timeoutMillis after which a request is given up
     * @param caBundle a file of trusted certificates; null for those that Java trusts
     */
    public record ClientSettings(
            int connections, int threads, int timeoutMillis, @Nullable Path caBundle) {}

    /**
     * The rate and the durations. A slice is one uninterrupted measurement.
     *
     * @param pacing for all threads together
     * @param warmUpSeconds for each endpoint and workload
     * @param seconds of one slice
     * @param rounds slices of each endpoint and workload
     */
    public record Timing(Pacing pacing, int warmUpSeconds, int seconds, int rounds) {}

    /** The tables. Kept ones may be there already, and are not deleted. */
    public record DataSet(TableSpec tables, RequestSource.KeySpace space, boolean isKept) {}
}
