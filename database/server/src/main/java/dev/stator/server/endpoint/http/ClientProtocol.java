package dev.stator.server.endpoint.http;

import dev.stator.api.catalogue.Operation;
import dev.stator.server.endpoint.http.BodyDecompression.RequestBody;
import dev.stator.server.endpoint.http.BodyDecompression.TooLargeException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One of the protocols that the client port serves. {@link ClientProtocols} lists them. An
 * implementation is shared by all event loops, and must not block.
 */
interface ClientProtocol {
    /**
     * Returns whether a request belongs to this protocol, given that no earlier one accepted it.
     */
    boolean accepts(RequestHead head);

    /**
     * Returns the format of the response, also for a request that is refused before it is admitted.
     */
    ResponseFormat format();

    /**
     * Checks a request and has it answered, now or later. Its Host header is already checked. The
     * body is valid only during this call, unless it is parsed off the event loop.
     *
     * @throws dev.stator.model.error.ApiException to refuse a {@linkplain #isCall call}
     */
    void handle(Exchange exchange, RequestBody body) throws TooLargeException;

    /** Returns the operation for which a request is queued and counted, if its head names one. */
    default Optional<Operation> operationOf(RequestHead head) {
        return Optional.empty();
    }

    /**
     * Returns the protocol that handles a request: this one, unless the body disproves the head.
     */
    default ClientProtocol confirm(RequestHead head, RequestBody body) {
        return this;
    }

    /** Returns whether the client expects a failure as an error of an API, as an SDK does. */
    default boolean isCall(RequestHead head) {
        return head.isPost();
    }

    /**
     * Returns whether a request without an Origin header must name an allowed host, because a web
     * page may have sent it. A browser sends an Origin with every POST, so SDKs and tools may call
     * the server by any name.
     */
    default boolean needsAllowedHost(RequestHead head) {
        return !head.isPost();
    }

    /** Returns the service that a client's signature must name; null for DynamoDB. */
    default @Nullable String signingService(RequestHead head) {
        return null;
    }

    /** Returns the account of an access key that only this protocol knows. */
    default Optional<String> accountOf(String accessKeyId) {
        return Optional.empty();
    }
}
