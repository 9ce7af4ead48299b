package dev.stator.server.endpoint.http;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.catalogue.Trait;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.tables.DescribeEndpointsRequest;
import dev.stator.server.endpoint.http.BodyDecompression.RequestBody;
import dev.stator.server.endpoint.http.BodyDecompression.TooLargeException;
import dev.stator.server.endpoint.json.ApiJson;
import dev.stator.server.endpoint.json.ParseMemory;
import dev.stator.server.security.signature.CallerIdentity;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Serves the calls that name their operation in X-Amz-Target: those of DynamoDB and its streams,
 * the operators' calls, and KMS's DescribeKey. It also refuses what no other protocol accepts.
 *
 * <p>Errors take precedence in DynamoDB's order: method and content type, malformed JSON, the
 * target, the signature, then the request's members. Parsing costs the most, so the JSON is parsed
 * once, at the end. Its syntax is checked separately only when the target or the signature is
 * refused.
 */
final class DynamoDbProtocol implements ClientProtocol {
    private static final ApiError NO_OPERATOR =
            new ApiError.AccessDenied(
                    "The access key is not an operator's: its entry in the configuration needs"
                            + " 'operator: true'");
    private static final ApiError MALFORMED = new ApiError.Serialization("");
    private static final byte[] NO_MEMBERS = {'{', '}'};

    private final ApiJson json;
    private final ResponseFormat format;
    private final RequestChecks checks;
    private final ApiHandler handler;

    DynamoDbProtocol(ApiJson json, JsonFormat format, RequestChecks checks, ApiHandler handler) {
        this.json = json;
        this.format = format;
        this.checks = checks;
        this.handler = handler;
    }

    @Override
    public boolean accepts(RequestHead head) {
        return true;
    }

    @Override
    public ResponseFormat format() {
        return format;
    }

    @Override
    public Optional<Operation> operationOf(RequestHead head) {
        return head.isPost() && head.target().isRoot()
                ? Operation.forTarget(head.amzTarget())
                : Optional.empty();
    }

    @Override
    public @Nullable String signingService(RequestHead head) {
        Operation operation = head.operation();
        return operation == null ? null : operation.audience().signingService();
    }

    /** Returns whether the method and the content type allow the body to be read as JSON. */
    static boolean postsJson(RequestHead head, RequestBody body) {
        return head.isPost()
                && (body.length() == 0
                        || ContentTypes.isJson(head.headers().get(HttpHeaderNames.CONTENT_TYPE))
                        || Operation.isTargetOfKms(head.amzTarget()));
    }

    @Override
    public void handle(Exchange exchange, RequestBody sent) throws TooLargeException {
        RequestHead head = exchange.head();
        if (!postsJson(head, sent)) {
            exchange.respond(HttpResponses.unknown(head));
            return;
        }
        RequestBody body = checks.decompress(exchange, sent);
        Operation operation = requireOperation(head, body);
        head.setOperation(operation);
        checks.checkOrigin(head, operation);

        CallerIdentity caller;
        try {
            caller = checks.verify(exchange, sent, signingService(head));
            if (operation.isForOperators() && !caller.mayOperate()) {
                throw new ApiException(refusalOf(operation));
            }
        } catch (ApiException refused) {
            throw unlessMalformed(body, refused);
        }
        exchange.sender().setVerified(caller.accountId());
        exchange.audit().recordBody(body, List.of());
        exchange.log(caller, body);
        if (body.length() == 0 && !operation.has(Trait.FOR_TESTS)) {
            throw new ApiException(MALFORMED);
        }
        ParseMemory memory = exchange.reservation().forParsing(sent.length());
        if (LargeBodies.isLarge(operation, body.length())) {
            exchange.parseOffLoop(
                    () -> parse(operation, body, memory),
                    request -> dispatch(exchange, operation, caller, request));
        } else {
            dispatch(exchange, operation, caller, parse(operation, body, memory));
        }
    }

    private static ApiError refusalOf(Operation operation) {
        return operation.has(Trait.FOR_TESTS)
                ? new ApiError.AccessDenied(
                        "The access key needs a policy that allows " + operation.action().name())
                : NO_OPERATOR;
    }

    private Operation requireOperation(RequestHead head, RequestBody body) {
        Optional<Operation> operation = Operation.forTarget(head.amzTarget());
        if (operation.isEmpty()) {
            String why =
                    Operation.isTargetOfKms(head.amzTarget())
                            ? "Of KMS's API, this server has only DescribeKey."
                            : "";
            throw unlessMalformed(body, new ApiException(new ApiError.UnknownOperation(why)));
        }
        return operation.get();
    }

    private ApiRequest parse(Operation operation, RequestBody body, ParseMemory memory) {
        return body.length() == 0
                ? json.read(operation, NO_MEMBERS, 0, NO_MEMBERS.length)
                : json.read(operation, body.bytes(), body.offset(), body.length(), memory);
    }

    private void dispatch(
            Exchange exchange, Operation operation, CallerIdentity caller, ApiRequest request) {
        RequestChecks.admit(exchange, operation, caller, request);
        RequestTarget target = exchange.head().target();
        ApiCall call = new ApiCall(withHost(request, target.host()), caller, exchange);
        if (target.isRoot()) {
            handler.handle(call);
        } else {
            exchange.respond(HttpResponses.unknown(exchange.head()));
        }
    }

    /**
     * Adds the host to a DescribeEndpoints request, whose answer is the address that the client has
     * used.
     */
    private static ApiRequest withHost(ApiRequest request, @Nullable String host) {
        return host != null && request instanceof DescribeEndpointsRequest
                ? new DescribeEndpointsRequest(host)
                : request;
    }

    private ApiException unlessMalformed(RequestBody body, ApiException refused) {
        boolean malformed =
                body.length() > 0 && !json.isWellFormed(body.bytes(), body.offset(), body.length());
        return malformed ? new ApiException(MALFORMED) : refused;
    }
}
