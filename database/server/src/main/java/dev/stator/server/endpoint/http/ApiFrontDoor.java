package dev.stator.server.endpoint.http;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.server.config.HostNames;
import dev.stator.server.endpoint.http.BodyDecompression.RequestBody;
import dev.stator.server.endpoint.http.BodyDecompression.TooLargeException;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands each request of the client port to its {@link ClientProtocol}.
 *
 * <p>The protocol is chosen from the head of the request, before the request is queued. Once the
 * request is admitted, the front door checks the Host header and the cluster that it is meant for,
 * and the protocol makes all further checks.
 */
final class ApiFrontDoor {
    private static final Logger LOG = LoggerFactory.getLogger(ApiFrontDoor.class);

    private final List<ClientProtocol> protocols;
    private final RequestChecks checks;
    private final String clusterId;

    ApiFrontDoor(List<ClientProtocol> protocols, RequestChecks checks, String clusterId) {
        this.protocols = protocols;
        this.checks = checks;
        this.clusterId = clusterId;
    }

    /** See {@link ApiHandler#clusterId}. */
    String clusterId() {
        return clusterId;
    }

    boolean acceptsAnyKey() {
        return checks.acceptsAnyKey();
    }

    /** Returns the first protocol that accepts a request. */
    ClientProtocol protocolOf(RequestHead head) {
        for (int i = 0; i < protocols.size(); i++) {
            if (protocols.get(i).accepts(head)) {
                return protocols.get(i);
            }
        }
        throw new IllegalStateException("The last protocol must take every request");
    }

    /** Returns the account of an access key. No signature is verified. */
    Optional<String> accountOf(String accessKeyId) {
        for (ClientProtocol protocol : protocols) {
            Optional<String> account = protocol.accountOf(accessKeyId);
            if (account.isPresent()) {
                return account;
            }
        }
        return checks.accountOf(accessKeyId);
    }

    /**
     * Verifies the first request of a connection before it is admitted, so that it joins its
     * account's queue.
     */
    void identify(Exchange exchange, RequestBody body) {
        try {
            checks.authenticate(
                    exchange, body, exchange.protocol().signingService(exchange.head()));
        } catch (ApiException refused) {
            LOG.debug(
                    "A request is queued as unverified, and will be refused: {}", refused.error());
        }
    }

    /**
     * Handles an admitted request. Its body is not used after this call, unless it is parsed off
     * the event loop.
     */
    void handle(Exchange exchange, RequestBody body) {
        RequestHead head = exchange.head();
        ClientProtocol protocol = exchange.protocol().confirm(head, body);
        exchange.setFormat(protocol.format());
        boolean mayComeFromPage = head.origin() != null || protocol.needsAllowedHost(head);
        if (mayComeFromPage && !exchange.namesAllowedHost()) {
            refuseHost(exchange, protocol);
            return;
        }
        RoutingHeaders routing = exchange.routing();
        if (routing != null && routing.isMisdirected()) {
            exchange.respond(
                    HttpResponses.plain(
                            HttpResponseStatus.MISDIRECTED_REQUEST,
                            head,
                            "The request is meant for another cluster. Nothing was done"));
            return;
        }

        try {
            protocol.handle(exchange, body);
        } catch (TooLargeException tooLarge) {
            exchange.respond(HttpResponses.bare(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, head));
        } catch (RuntimeException failure) {
            if (!protocol.isCall(head)) {
                throw failure; // The connection logs it and closes.
            }
            fail(exchange, failure);
        }
    }

    /**
     * Refuses a Host header that is not allowed. An SDK shows the reason only if it comes as an
     * error of the API.
     */
    private static void refuseHost(Exchange exchange, ClientProtocol protocol) {
        if (protocol.isCall(exchange.head())) {
            exchange.fail(new ApiError.AccessDenied(HostNames.REFUSAL));
        } else {
            exchange.respond(HttpResponses.forbidden(exchange.head(), HostNames.REFUSAL));
        }
    }

    /** Answers with the error of an ApiException. Any other failure is a bug, and is logged. */
    static void fail(Exchange exchange, Throwable failure) {
        if (failure instanceof ApiException refused) {
            exchange.fail(refused.error());
        } else {
            LOG.error("Request {} failed", exchange.head().requestId(), failure);
            exchange.fail(HttpResponses.INTERNAL_ERROR);
        }
    }
}
