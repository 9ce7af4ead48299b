package dev.stator.server.endpoint.http;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.catalogue.Trait;
import dev.stator.model.error.ApiException;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.routing.Overload;
import dev.stator.server.endpoint.http.BodyDecompression.RequestBody;
import dev.stator.server.endpoint.http.BodyDecompression.TooLargeException;
import dev.stator.server.security.signature.CallerIdentity;
import dev.stator.server.security.signature.SigV4Verifier;
import dev.stator.server.security.signature.SignedMessage;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The checks that several protocols share. Each refuses a request by throwing an ApiException or a
 * TooLargeException.
 *
 * <p>A protocol makes those that apply to it in this order: the size of the decompressed body, the
 * origin, the signature, and admission once the request is parsed. The audit log gets a body only
 * after its signature is verified.
 */
final class RequestChecks {
    /** Names the access key of an unsigned call for tests. */
    private static final String ACCESS_KEY = "x-stator-access-key";

    private final SigV4Verifier verifier;
    private final String region;
    private final BrowserAccess browsers;
    private final int bodyBytesMax;

    RequestChecks(SigV4Verifier verifier, HttpServerConfig config) {
        this.verifier = verifier;
        region = config.region();
        browsers = config.browsers();
        bodyBytesMax = config.limits().bodyBytes();
    }

    boolean acceptsAnyKey() {
        return verifier.isPermissive();
    }

    Instant now() {
        return verifier.now();
    }

    Optional<String> accountOf(String accessKeyId) {
        return verifier.accountOf(accessKeyId);
    }

    /** Returns the body to parse. The signature covers the body as it was sent. */
    RequestBody decompress(Exchange exchange, RequestBody sent) throws TooLargeException {
        return BodyDecompression.decode(
                exchange.head().headers().get(HttpHeaderNames.CONTENT_ENCODING),
                sent,
                bodyBytesMax,
                exchange.reservation().forParsing(sent.length()));
    }

    /** Refuses pages of unlisted origins, and of all other origins for an operator's call. */
    void checkOrigin(RequestHead head, Operation operation) {
        // A browser may remember a preflight from before the setting changed.
        boolean isUnlisted = head.origin() != null && head.allowedOrigin() == null;
        if (isUnlisted || (operation.isForOperators() && !operation.has(Trait.FOR_TESTS))) {
            requireSameOrigin(head);
        }
    }

    void requireSameOrigin(RequestHead head) {
        head.closeToOtherOrigins();
        browsers.refuseOtherOrigins(head.request(), head.target());
    }

    /**
     * Verifies the signature, and notes the signer for the audit log.
     *
     * @param service the one that the signature must name; null for DynamoDB
     */
    CallerIdentity verify(Exchange exchange, RequestBody sent, @Nullable String service) {
        RequestHead head = exchange.head();
        if (needsNoSignature(head)) {
            String key = head.headers().get(ACCESS_KEY, "any");
            return exchange.audit()
                    .setSigner(inAccountOfPath(CallerIdentity.ofAnyKey(key, region), head));
        }
        Operation operation = head.operation();
        if (operation != null
                && operation.has(Trait.FOR_TESTS)
                && verifier.isPermissive()
                && head.headers().contains(ACCESS_KEY)) {
            throw ApiException.validation(
                    "The call has both a signature and X-Stator-Access-Key. Send only one.");
        }
        SignedMessage message =
                new SignedMessage(
                        head.method().name(),
                        head.target().pathAndQuery(),
                        head.headers(),
                        sent.bytes(),
                        sent.offset(),
                        sent.length());
        return exchange.audit().setSigner(inAccountOfPath(verifier.verify(message, service), head));
    }

    /** The endpoint may name the account of the keys that name none. */
    private static CallerIdentity inAccountOfPath(CallerIdentity caller, RequestHead head) {
        String account = head.target().account();
        return account != null && caller.namesNoAccount()
                ? new CallerIdentity(account, caller.accessKeyId(), caller.region(), true)
                : caller;
    }

    /** A test may have no SDK at hand, and a signature that is not checked adds nothing. */
    private boolean needsNoSignature(RequestHead head) {
        Operation operation = head.operation();
        return operation != null
                && operation.has(Trait.FOR_TESTS)
                && verifier.isPermissive()
                && !head.headers().contains(HttpHeaderNames.AUTHORIZATION)
                && !head.target().pathAndQuery().contains("?");
    }

    /** Verifies the signature, and lets the connection use its account's queue and memory. */
    CallerIdentity authenticate(Exchange exchange, RequestBody sent, @Nullable String service) {
        CallerIdentity caller = verify(exchange, sent, service);
        exchange.sender().setVerified(caller.accountId());
        return caller;
    }

    /** Refuses a write that may have waited unread while the event loop was paused. */
    static void admit(
            Exchange exchange, Operation operation, CallerIdentity caller, ApiRequest request) {
        RequestAccounting accounting = exchange.accounting();
        accounting.onParsed(caller.accountId(), request);
        if (accounting.measured().writes(operation) && accounting.followsPause()) {
            throw new ApiException(Overload.PAUSE.error());
        }
    }
}
