package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;

/**
 * Returns the address to which the client sent the request (API reference, DescribeEndpoints). No
 * other address is known to be reachable from the client.
 *
 * @param host that address: a host, and a port if it is not the default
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
