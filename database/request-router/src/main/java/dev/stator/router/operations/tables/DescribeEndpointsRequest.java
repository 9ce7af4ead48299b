package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;

/**
 * Tells where the account is served (API reference, DescribeEndpoints): where the client has found
 * it. No other address is known to lead here from where the client is.
 *
 * @param host where the client sent this: a host, and a port if it is not the default
 */
public record DescribeEndpointsRequest(String host) implements ApiRequest {
    private static final long CACHE_PERIOD_MINUTES = 1_440;

    /** The addresses that serve the account. */
    public record Response(List<Response.Endpoint> endpoints) implements ApiResponse {
        public Response {
            endpoints = List.copyOf(endpoints);
        }

        /** An endpoint; its address is a host, and a port where it is not the default. */
        public record Endpoint(String address, long cachePeriodInMinutes) {}
    }

    @Override
    public Operation operation() {
        return Operation.DESCRIBE_ENDPOINTS;
    }

    @Override
    public void start(OperationContext context) {
        // Clients that discover endpoints call it by themselves, under their application's policy.
        context.authorize(operation().action().unlessDenied(), IamResource.Wildcard.ALL);
        context.answer(new Response(List.of(new Response.Endpoint(host, CACHE_PERIOD_MINUTES))));
    }
}
