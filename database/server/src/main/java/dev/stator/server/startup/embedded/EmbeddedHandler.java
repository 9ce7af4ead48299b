package dev.stator.server.startup.embedded;

import dev.stator.model.error.ApiError;
import dev.stator.router.operations.globaltables.RemoteRequest;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.endpoint.http.ApiCall;
import dev.stator.server.endpoint.http.ApiHandler;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Passes the calls of an embedded cluster to its routers once the seed is loaded. Until then probes
 * fail, and a request waits for a few seconds before it gets an error that SDKs retry. So no client
 * sees a half-loaded table, or creates a table before the seed does.
 */
final class EmbeddedHandler implements ApiHandler {
    private static final int WAITING_MAX = 64;
    private static final long WAIT_SECONDS = 5;
    private static final ApiError SEEDING =
            new ApiError.ServiceUnavailable("The server is loading its seed");
    private static final ApiError UNSIGNED =
            new ApiError.MissingAuthenticationToken("Request is missing Authentication Token");

    private final ApiHandler routers;
    private final boolean asDynamoDbLocal;
    private final boolean hasRegions;
    private final Set<ApiCall> waiting = new LinkedHashSet<>();
    private volatile boolean isSeeded;

    EmbeddedHandler(ApiHandler routers, EmbeddedConfig config) {
        this.routers = routers;
        asDynamoDbLocal = config.settings().get(Setting.AS_DYNAMODB_LOCAL);
        hasRegions = !config.settings().get(Setting.REGIONS).isEmpty();
        isSeeded = config.seed().isEmpty();
    }

    @Override
    public void handle(ApiCall call) {
        if (isSeeded || isBetweenRegions(call) || !holdOrRefuse(call)) {
            routers.handle(call);
        }
    }

    /**
     * Returns whether a call comes from another region. The regions of this process call each other
     * to create the seed's replicas.
     */
    private boolean isBetweenRegions(ApiCall call) {
        return hasRegions && call.request() instanceof RemoteRequest;
    }

    /** Refuses the call or lets it wait. Returns false if the seed has been loaded meanwhile. */
    private synchronized boolean holdOrRefuse(ApiCall call) {
        if (isSeeded) {
            return false;
        }
        if (call.isProbe() || waiting.size() == WAITING_MAX) {
            call.fail(SEEDING);
        } else {
            waiting.add(call);
            call.eventLoop().schedule(() -> timeOut(call), WAIT_SECONDS, TimeUnit.SECONDS);
        }
        return true;
    }

    private synchronized void timeOut(ApiCall call) {
        if (waiting.remove(call)) {
            call.fail(SEEDING);
        }
    }

    /** Releases the waiting calls, because the seed is loaded. Any thread may call it. */
    synchronized void onSeeded() {
        isSeeded = true;
        waiting.forEach(call -> call.eventLoop().execute(() -> routers.handle(call)));
        waiting.clear();
    }

    /**
     * Returns the error for a health check, if any. Checks that were written for DynamoDB Local
     * wait for the status 400.
     */
    @Override
    public Optional<ApiError> healthError() {
        if (!isSeeded) {
            return Optional.of(SEEDING);
        }
        return asDynamoDbLocal ? Optional.of(UNSIGNED) : Optional.empty();
    }
}
