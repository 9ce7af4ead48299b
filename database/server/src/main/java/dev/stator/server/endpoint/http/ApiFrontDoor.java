package dev.stator.server.endpoint.http;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.globaltables.PeerCall;
import dev.stator.protocol.messages.LinkCodec;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.globaltables.PeerRequest;
import dev.stator.router.operations.tables.DescribeEndpointsRequest;
import dev.stator.router.operations.tables.ListTablesRequest;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.Overload;
import dev.stator.server.config.HostNames;
import dev.stator.server.endpoint.console.ConsoleSite;
import dev.stator.server.endpoint.console.FileConversion;
import dev.stator.server.endpoint.http.BodyDecompression.Body;
import dev.stator.server.endpoint.http.BodyDecompression.TooLargeException;
import dev.stator.server.endpoint.json.ApiJson;
import dev.stator.server.endpoint.json.ParseMemory;
import dev.stator.server.security.signature.CallerIdentity;
import dev.stator.server.security.signature.PeerKey;
import dev.stator.server.security.signature.SigV4Verifier;
import dev.stator.server.security.signature.SignedMessage;
import dev.stator.server.security.sts.StsForm;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What stands between a complete HTTP request and the operations. It looks at requests in the order
 * of the service: method and content type, whether the body is JSON, the target, who sent it, then
 * the request itself. As reading JSON costs the most, it is read once, at the end, and only looked
 * at earlier where something else is wrong and the service would have found bad JSON first.
 */
final class ApiFrontDoor {
    private static final Logger LOG = LoggerFactory.getLogger(ApiFrontDoor.class);
    private static final AsciiString TARGET = AsciiString.cached("x-amz-target");
    private static final String READY = "/ready";

    /**
     * What only a node can answer that reaches a quorum: it reads the list of tables consistently.
     */
    private static final ApiRequest PROBE = new ListTablesRequest(Optional.empty(), 1);

    private static final CallerIdentity NOBODY =
            new CallerIdentity(CallerIdentity.ANY_ACCOUNT_ID, Caller.INTERNAL_KEY, "", false);
    private static final ApiError NO_OPERATOR =
            new ApiError.AccessDenied(
                    "The access key is not an operator's: its entry in the configuration needs"
                            + " 'operator: true'");
    private static final ApiError MALFORMED = new ApiError.Serialization("");

    private final ApiJson json;
    private final SigV4Verifier verifier;
    private final HttpResponses responses;
    private final ApiHandler handler;
    private final int bodyBytesMax;
    private final BrowserAccess browsers;
    private final Optional<ConsoleDoor> console;
    private final LinkDoor link;
    private final CaughtUpDoor caughtUp;
    private final StsDoor sts;

    ApiFrontDoor(
            ApiJson json,
            SigV4Verifier verifier,
            HttpResponses responses,
            ApiHandler handler,
            HttpServerConfig config) {
        this.json = json;
        this.verifier = verifier;
        this.responses = responses;
        this.handler = handler;
        bodyBytesMax = config.limits().bodyBytes();
        browsers = config.browsers();
        console = config.console().map(ConsoleDoor::new);
        link = new LinkDoor(config.peers());
        caughtUp = new CaughtUpDoor(config.peers());
        sts = new StsDoor(config.sessions(), verifier.isPermissive());
    }

    /** Returns the account of an access key, without proof that a request is of it. */
    Optional<String> accountOf(String accessKeyId) {
        return link.accountOf(accessKeyId).or(() -> verifier.accountOf(accessKeyId));
    }

    /**
     * Verifies the first request of a connection ahead of its turn, so that it joins its account's
     * queue.
     */
    void identify(Exchange exchange, HttpRequest request, Body body) {
        try {
            exchange.sender()
                    .verified(
                            verify(exchange, request, RequestTarget.of(request), body).accountId());
        } catch (ApiException refused) {
            LOG.debug("A request waits apart, and is refused in its turn: {}", refused.error());
        }
    }

    /** Lets a request count for its operation, even if its body is never parsed. */
    static void noteOperation(Exchange exchange, HttpRequest request) {
        RequestTarget target = RequestTarget.of(request);
        if (request.method().equals(HttpMethod.POST) && target.isRoot()) {
            operationOf(request).ifPresent(exchange::isOf);
            if (exchange.operation() == null
                    && !request.headers().contains(TARGET)
                    && ContentTypes.isForm(
                            request.headers().get(HttpHeaderNames.CONTENT_TYPE, ""))) {
                exchange.asksSts(true); // Until its body tells otherwise.
            }
        } else if (!request.method().equals(HttpMethod.OPTIONS) && LambdaRoute.isOfLambda(target)) {
            exchange.asksLambda();
            LambdaRoute.find(request.method(), target)
                    .ifPresent(route -> exchange.isOf(route.operation()));
        }
    }

    private static Optional<Operation> operationOf(HttpRequest request) {
        return Operation.forTarget(request.headers().get(TARGET));
    }

    private static boolean isOfKms(HttpRequest request) {
        return Operation.isTargetOfKms(request.headers().get(TARGET));
    }

    /** Takes a request; its body is not touched after this call, unless it is parsed apart. */
    void handle(Exchange exchange, HttpRequest request, Body body) {
        HttpMethod method = request.method();
        RequestTarget target = RequestTarget.of(request);
        exchange.asksSts(exchange.isOfSts() && StsDoor.isNamedIn(target, body));
        if (mayComeFromPage(exchange, method, target) && !exchange.acceptsHost(target)) {
            refuseHost(exchange, method);
            return;
        }
        boolean reads = method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD);
        if (exchange.isOfLambda() || exchange.isOfSts()) {
            handleCall(exchange, request, target, body);
            return;
        } else if (method.equals(HttpMethod.POST)) {
            boolean json = ContentTypes.isJson(request.headers().get(HttpHeaderNames.CONTENT_TYPE));
            if (body.length() == 0 || json || isOfLink(target) || isOfKms(request)) {
                handleCall(exchange, request, target, body);
                return;
            }
        } else if (reads && target.isRoot()) {
            handler.healthError()
                    .ifPresentOrElse(
                            exchange::fail, () -> exchange.respond(responses.healthy(exchange)));
            return;
        } else if (reads && target.pathAndQuery().equals(READY)) {
            probe(exchange);
            return;
        } else if (reads && CaughtUpDoor.takes(target)) {
            answerCaughtUp(exchange, target);
            return;
        } else if (method.equals(HttpMethod.OPTIONS) && exchange.origin() != null) {
            exchange.respond(HttpResponses.preflight(exchange, request));
            return;
        } else if (reads && console.isPresent()) {
            Optional<String> file = ConsoleSite.nameIn(target.pathAndQuery());
            if (file.isPresent()) {
                console.get().serve(exchange, request.headers(), file.get());
                return;
            }
        }
        exchange.respond(HttpResponses.unknown(exchange));
    }

    /** A busy loop refuses writes for seconds after a pause, such as that of opening replicas. */
    private void probe(Exchange exchange) {
        exchange.asksReadiness();
        if (exchange.arrivedInPause()) {
            exchange.fail(new ApiError.ServiceUnavailable("The server is resuming after a pause"));
        } else {
            handler.handle(new ApiCall(PROBE, NOBODY, exchange));
        }
    }

    /**
     * A browser sends an Origin with every POST, and a probe tells a page nothing. So SDKs, tools
     * and load balancers may call the server by any name. A page that reads mappings sends no
     * Origin, but it has no key where keys are checked.
     */
    private boolean mayComeFromPage(Exchange exchange, HttpMethod method, RequestTarget target) {
        if (exchange.isOfLambda() && exchange.origin() == null) {
            return method.equals(HttpMethod.GET) && verifier.isPermissive();
        }
        return exchange.origin() != null
                || !(method.equals(HttpMethod.POST)
                        || target.isRoot()
                        || target.pathAndQuery().equals(READY)
                        || CaughtUpDoor.takes(target));
    }

    private void answerCaughtUp(Exchange exchange, RequestTarget target) {
        exchange.asksReadiness();
        var _ =
                caughtUp.obstacle(target)
                        .thenAccept(found ->
                                exchange.respondInLoop(
                                        () -> HttpResponses.caughtUp(exchange, found)));
    }

    private static boolean isOfLink(RequestTarget target) {
        return !target.isRoot() && target.pathAndQuery().equals(PeerKey.PATH);
    }

    /** An SDK shows the reason only if it comes as an error of the API. */
    private static void refuseHost(Exchange exchange, HttpMethod method) {
        if (method.equals(HttpMethod.POST) || exchange.isOfLambda()) {
            exchange.fail(new ApiError.AccessDenied(HostNames.REFUSAL));
        } else {
            exchange.respond(HttpResponses.forbidden(exchange, HostNames.REFUSAL));
        }
    }

    private void handleCall(
            Exchange exchange, HttpRequest request, RequestTarget target, Body sent) {
        try {
            if (isOfLink(target)) {
                handlePeer(exchange, request, sent);
                return;
            }
            if (exchange.isOfSts()) {
                handleSts(exchange, request, target, sent);
                return;
            }
            if (!target.isRoot() && convertsFile(exchange, request, target, sent)) {
                return;
            }
            Body body =
                    BodyDecompression.decode(
                            request.headers().get(HttpHeaderNames.CONTENT_ENCODING),
                            sent,
                            bodyBytesMax,
                            exchange.reservation().forParsing(sent.length()));
            if (exchange.isOfLambda()) {
                handler.handle(lambdaCall(exchange, request, target, new Bodies(sent, body)));
                return;
            }
            call(exchange, request, target, new Bodies(sent, body));
        } catch (TooLargeException tooLarge) {
            exchange.respond(
                    HttpResponses.bare(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, exchange));
        } catch (RuntimeException failure) {
            fail(exchange, failure);
        }
    }

    static void fail(Exchange exchange, Throwable failure) {
        if (failure instanceof ApiException refused) {
            exchange.fail(refused.error());
        } else {
            LOG.error("Request {} failed", exchange.requestId(), failure);
            exchange.fail(HttpResponses.INTERNAL_ERROR);
        }
    }

    private void handleSts(
            Exchange exchange, HttpRequest request, RequestTarget target, Body sent) {
        StsForm form = StsDoor.formOf(target, sent);
        Operation operation = form.operation();
        exchange.isOf(operation);
        checkOrigin(exchange, request, target, operation);
        Supplier<CallerIdentity> signer =
                () -> {
                    CallerIdentity caller = verify(exchange, request, target, sent);
                    exchange.sender().verified(caller.accountId());
                    return caller;
                };
        CompletableFuture<StsDoor.Reply> pending =
                sts.answer(
                        new StsDoor.Call(
                                operation, form, exchange.source(), signer, exchange.audit()),
                        exchange.requestId().toString(),
                        exchange::toLoop);
        if (!pending.isDone()) {
            exchange.giveUpTurn();
        }
        var _ =
                pending.thenAccept(
                                reply -> {
                                    if (!exchange.isOver()) {
                                        exchange.count(reply.outcome());
                                    }
                                    exchange.respond(
                                            HttpResponses.xml(
                                                    reply.status(), exchange, reply.body()));
                                })
                        .exceptionally(failure -> {
                            fail(exchange, Objects.requireNonNullElse(failure.getCause(), failure));
                            return null;
                        });
    }

    private void handlePeer(Exchange exchange, HttpRequest request, Body body) {
        if (body.length() > LinkCodec.BYTES_MAX) {
            exchange.respond(
                    HttpResponses.bare(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, exchange));
            return;
        }
        LinkDoor.Reply reply = link.verify(request, body);
        if (!reply.isCurrent()) {
            exchange.audit().fail("InvalidSignatureException", "Signature expired");
            exchange.respond(reply.of(exchange.requestId(), new byte[0]));
            return;
        }
        exchange.sender().verified(reply.account());
        exchange.repliesBy(reply);
        try {
            PeerCall<?> read =
                    LinkDoor.decode(body, exchange.reservation(), exchange.memory().maxBytes());
            ApiCall call =
                    new ApiCall(
                            new PeerRequest(reply.key().fromRegion(), read),
                            reply.callerOf(read),
                            exchange);
            var _ =
                    reply.peer()
                            .gate()
                            .get()
                            .thenRunAsync(() -> handler.handle(call), call.eventLoop())
                            .exceptionally(failure -> {
                                call.fail(
                                        failure.getCause() instanceof ApiException refused
                                                ? refused.error()
                                                : HttpResponses.INTERNAL_ERROR);
                                return null;
                            });
        } catch (LinkCodec.UnreadableCall e) {
            exchange.respond(reply.of(exchange.requestId(), e.answer()));
        }
    }

    /** Takes the request if it is the console's. Any valid key may have a file converted. */
    private boolean convertsFile(
            Exchange exchange, HttpRequest request, RequestTarget target, Body sent) {
        Optional<FileConversion> conversion = FileConversion.at(target.pathAndQuery());
        if (conversion.isEmpty() || console.isEmpty()) {
            return false;
        }
        exchange.closeToOtherOrigins();
        browsers.refuseOtherOrigins(request, target);
        exchange.sender().verified(verify(exchange, request, target, sent).accountId());
        console.get().convert(exchange, conversion.get(), sent);
        return true;
    }

    /** What was sent was signed, and may be compressed. */
    private record Bodies(Body sent, Body plain) {}

    private void call(Exchange exchange, HttpRequest request, RequestTarget target, Bodies bodies) {
        Body sent = bodies.sent;
        Body body = bodies.plain;
        Optional<Operation> operation = operationOf(request);
        if (operation.isEmpty()) {
            String why = isOfKms(request) ? "Of KMS's API, this server has only DescribeKey." : "";
            throw unlessMalformed(body, new ApiException(new ApiError.UnknownOperation(why)));
        }
        exchange.isOf(operation.get());
        checkOrigin(exchange, request, target, operation.get());

        CallerIdentity caller;
        try {
            caller = verify(exchange, request, target, sent);
            if (operation.get().isForOperators() && !caller.mayOperate()) {
                throw new ApiException(NO_OPERATOR);
            }
        } catch (ApiException refused) {
            throw unlessMalformed(body, refused);
        }
        exchange.sender().verified(caller.accountId());
        exchange.sends(body, List.of());
        if (body.length() == 0) {
            throw new ApiException(MALFORMED);
        }
        ParseMemory memory = exchange.reservation().forParsing(sent.length());
        if (LargeBodies.isLarge(operation.get(), body.length())) {
            exchange.parseApart(
                    () -> parse(operation.get(), body, memory),
                    read -> handOn(exchange, target, caller, read));
        } else {
            handOn(exchange, target, caller, parse(operation.get(), body, memory));
        }
    }

    private ApiRequest parse(Operation operation, Body body, ParseMemory memory) {
        return json.read(operation, body.bytes(), body.offset(), body.length(), memory);
    }

    private void handOn(
            Exchange exchange, RequestTarget target, CallerIdentity caller, ApiRequest read) {
        admit(exchange, Objects.requireNonNull(exchange.operation()), caller, read);
        ApiCall call = new ApiCall(addressed(read, target.host()), caller, exchange);
        if (target.isRoot()) {
            handler.handle(call);
        } else {
            exchange.respond(HttpResponses.unknown(exchange));
        }
    }

    private ApiCall lambdaCall(
            Exchange exchange, HttpRequest request, RequestTarget target, Bodies bodies) {
        LambdaRoute route =
                LambdaRoute.find(request.method(), target)
                        .orElseThrow(() -> new ApiException(LambdaRoute.UNKNOWN));
        checkOrigin(exchange, request, target, route.operation());
        CallerIdentity caller = verify(exchange, request, target, bodies.sent);
        exchange.sender().verified(caller.accountId());
        Body body = bodies.plain;
        exchange.sends(body, route.members(target));
        ApiRequest read =
                json.readLambda(
                        route.operation(),
                        route.members(target),
                        body.length() == 0
                                ? ByteBuffer.wrap(ResponseHead.ascii("{}"))
                                : ByteBuffer.wrap(body.bytes(), body.offset(), body.length()),
                        exchange.reservation().forParsing(bodies.sent.length()));
        admit(exchange, route.operation(), caller, read);
        return new ApiCall(read, caller, exchange);
    }

    private void checkOrigin(
            Exchange exchange, HttpRequest request, RequestTarget target, Operation operation) {
        // A browser may remember a preflight from before the setting changed.
        boolean isUnlisted = exchange.origin() != null && exchange.allowedOrigin() == null;
        if (isUnlisted || operation.isForOperators()) {
            exchange.closeToOtherOrigins();
            browsers.refuseOtherOrigins(request, target);
        }
    }

    private static void admit(
            Exchange exchange, Operation operation, CallerIdentity caller, ApiRequest read) {
        exchange.isFrom(caller.accountId(), read);
        if (exchange.writes(operation) && exchange.followsPause()) {
            throw new ApiException(Overload.PAUSE.error());
        }
    }

    private CallerIdentity verify(
            Exchange exchange, HttpRequest request, RequestTarget target, Body sent) {
        return exchange.isSignedBy(
                verifier.verify(
                        new SignedMessage(
                                request.method().name(),
                                target.pathAndQuery(),
                                request.headers(),
                                sent.bytes(),
                                sent.offset(),
                                sent.length()),
                        serviceOf(exchange)));
    }

    /** Returns the service that the signature must name; null for DynamoDB. */
    private static @Nullable String serviceOf(Exchange exchange) {
        if (exchange.operation() == Operation.DESCRIBE_KEY) {
            return "kms";
        }
        return exchange.isOfLambda()
                ? LambdaRoute.SERVICE
                : exchange.isOfSts() ? StsDoor.SERVICE : null;
    }

    /** Who asks for the address of the service has to be told the one that was used. */
    private static ApiRequest addressed(ApiRequest read, @Nullable String host) {
        return host != null && read instanceof DescribeEndpointsRequest
                ? new DescribeEndpointsRequest(host)
                : read;
    }

    private ApiException unlessMalformed(Body body, ApiException refused) {
        boolean malformed =
                body.length() > 0 && !json.isWellFormed(body.bytes(), body.offset(), body.length());
        return malformed ? new ApiException(MALFORMED) : refused;
    }
}
