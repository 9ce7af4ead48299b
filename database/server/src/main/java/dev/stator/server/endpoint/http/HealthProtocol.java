package dev.stator.server.endpoint.http;

import static dev.stator.server.endpoint.http.ResponseHead.ascii;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.tables.ListTablesRequest;
import dev.stator.router.routing.Caller;
import dev.stator.server.endpoint.http.BodyDecompression.RequestBody;
import dev.stator.server.security.signature.CallerIdentity;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Serves the health checks of load balancers, which need no credentials.
 *
 * <ul>
 *   <li>{@code GET /} reports whether the process is healthy.
 *   <li>{@code GET /ready} reports whether it can serve requests.
 *   <li>{@code GET /caught-up} reports whether its region has caught up with the others. Where the
 *       port serves several regions, all must have, unless {@code ?region=} names one.
 * </ul>
 */
final class HealthProtocol implements ClientProtocol {
    private static final String READY = "/ready";
    private static final String CAUGHT_UP = "/caught-up";
    private static final String CAUGHT_UP_REGION = CAUGHT_UP + "?region=";
    private static final ResponseFormat READINESS = new ReadinessFormat();

    /** Only a node that reaches a quorum can answer this, as tables are listed consistently. */
    private static final ApiRequest PROBE = new ListTablesRequest(Optional.empty(), 1);

    private static final CallerIdentity PROBE_CALLER =
            new CallerIdentity(CallerIdentity.ANY_ACCOUNT_ID, Caller.INTERNAL_KEY, "", false);

    private final byte[] healthText;
    private final List<RemoteAccess> remoteRegions;
    private final ResponseFormat format;
    private final ApiHandler handler;
    private final BooleanSupplier isStopping;

    HealthProtocol(
            String region,
            List<RemoteAccess> remoteRegions,
            ResponseFormat format,
            ApiHandler handler,
            BooleanSupplier isStopping) {
        this.isStopping = isStopping;
        healthText = ascii("healthy: dynamodb." + region + ".amazonaws.com ");
        this.remoteRegions = remoteRegions;
        this.format = format;
        this.handler = handler;
    }

    @Override
    public boolean accepts(RequestHead head) {
        String path = head.target().pathAndQuery();
        return !head.isPost()
                && (head.target().isRoot()
                        || path.equals(READY)
                        || path.equals(CAUGHT_UP)
                        || path.startsWith(CAUGHT_UP_REGION));
    }

    @Override
    public ResponseFormat format() {
        return format;
    }

    /**
     * A health check reveals nothing to a web page, so load balancers may call the server by any
     * name.
     */
    @Override
    public boolean needsAllowedHost(RequestHead head) {
        return false;
    }

    @Override
    public void handle(Exchange exchange, RequestBody body) {
        RequestHead head = exchange.head();
        if (!head.isGetOrHead()) {
            exchange.respond(HttpResponses.unknown(head));
        } else if (head.target().isRoot()) {
            handler.healthError()
                    .ifPresentOrElse(exchange::fail, () -> exchange.respond(healthy(head)));
        } else if (head.target().pathAndQuery().equals(READY)) {
            probe(exchange);
        } else {
            exchange.setFormat(READINESS);
            var _ =
                    lagReason(head.target())
                            .thenAccept(
                                    found -> exchange.respondInLoop(() -> caughtUp(head, found)));
        }
    }

    private Response healthy(RequestHead head) {
        return HttpResponses.response(HttpResponseStatus.OK, head, HttpResponses.text(healthText))
                .withChecksum();
    }

    /**
     * Answers a readiness check. It fails after a pause, such as that of opening replicas, because
     * a busy loop then refuses writes for seconds.
     */
    private void probe(Exchange exchange) {
        exchange.setFormat(READINESS);
        if (isStopping.getAsBoolean()) {
            exchange.fail(new ApiError.ServiceUnavailable("The server is stopping"));
        } else if (exchange.accounting().arrivedInPause()) {
            exchange.fail(new ApiError.ServiceUnavailable("The server is resuming after a pause"));
        } else {
            handler.handle(ApiCall.probe(PROBE, PROBE_CALLER, exchange));
        }
    }

    /** Returns why a region has not caught up; empty if all have. */
    private CompletableFuture<Optional<String>> lagReason(RequestTarget target) {
        String path = target.pathAndQuery();
        return remoteRegions.stream()
                .filter(remote ->
                        path.equals(CAUGHT_UP)
                                || path.equals(
                                        CAUGHT_UP_REGION + remote.keys().getFirst().toRegion()))
                .map(remote -> remote.lagReason().get())
                .reduce((one, other) ->
                        one.thenCombine(other, (first, second) -> first.or(() -> second)))
                .orElseGet(() ->
                        CompletableFuture.completedFuture(
                                Optional.of("it has no link to another region")));
    }

    private static Response caughtUp(RequestHead head, Optional<String> lagReason) {
        return lagReason
                .map(why ->
                        HttpResponses.plain(
                                HttpResponseStatus.SERVICE_UNAVAILABLE,
                                head,
                                "not caught up: " + why))
                .orElseGet(() -> HttpResponses.plain(HttpResponseStatus.OK, head, "caught up"));
    }

    /** Reveals only whether the probe succeeded, since the client is not authenticated. */
    private static final class ReadinessFormat implements ResponseFormat {
        @Override
        public Response success(RequestHead head, ApiResponse answer, ByteBufAllocator allocator) {
            return HttpResponses.response(
                    HttpResponseStatus.OK, head, HttpResponses.text(ascii("ready\n")));
        }

        @Override
        public Response error(RequestHead head, ApiError error, ByteBufAllocator allocator) {
            HttpResponseStatus status = HttpResponseStatus.SERVICE_UNAVAILABLE;
            return HttpResponses.withRetryAfter(
                    status,
                    HttpResponses.response(status, head, HttpResponses.text(ascii("not ready\n"))));
        }
    }
}
