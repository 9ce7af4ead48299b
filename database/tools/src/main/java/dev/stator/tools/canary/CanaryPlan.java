package dev.stator.tools.canary;

import dev.stator.interchange.canary.CanaryTable;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints and credentials of a canary run.
 *
 * @param keptTable a table that stays; without one, the run has a table of its own and deletes it
 */
public record CanaryPlan(
        List<Target> targets,
        Credentials credentials,
        @Nullable Path caBundle,
        Optional<CanaryTable> keptTable) {

    /** An endpoint, and the one that serves the streams of its tables. */
    public record Target(Endpoint tables, Endpoint streams) {}
}
