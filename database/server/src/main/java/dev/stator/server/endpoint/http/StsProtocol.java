package dev.stator.server.endpoint.http;

import static dev.stator.server.endpoint.http.ResponseHead.ascii;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.api.catalogue.Audience;
import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.router.metering.RequestOutcome;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.CallerKeys;
import dev.stator.server.endpoint.http.BodyDecompression.RequestBody;
import dev.stator.server.security.audit.AuditedCall;
import dev.stator.server.security.signature.CallerIdentity;
import dev.stator.server.security.sts.Sessions;
import dev.stator.server.security.sts.StsException;
import dev.stator.server.security.sts.StsForm;
import dev.stator.server.security.sts.StsXml;
import dev.stator.server.security.sts.TokenService;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Answers the calls of STS in their event loop. They need no cluster. */
final class StsProtocol implements ClientProtocol {

    private static final Pattern STS_FORM =
            Pattern.compile(
                    "(^|&)(Version=2011-06-15|Action=(AssumeRole(WithWebIdentity)?|GetCallerIdentity))(&|$)");

    private static final ApiError NO_CREDENTIALS =
            new ApiError.AccessDenied(
                    "This server accepts every access key, and has no roles. To try roles, start it with 'credentials' and 'iamRoles'.");

    private static final ResponseFormat XML = new XmlFormat();

    private final TokenService service;
    private final RequestChecks checks;
    private final ClientProtocol otherForms;

    /**
     * @param otherForms answers a form whose body turns out not to name STS
     */
    StsProtocol(Supplier<Sessions> sessions, RequestChecks checks, ClientProtocol otherForms) {
        service = new TokenService(sessions);
        this.checks = checks;
        this.otherForms = otherForms;
    }

    @Override
    public boolean accepts(RequestHead head) {
        return head.amzTarget() == null
                && head.isPost()
                && head.target().isRoot()
                && ContentTypes.isForm(head.headers().get(HttpHeaderNames.CONTENT_TYPE, ""));
    }

    /** The form must have STS's version, or one of the actions that this server has. */
    @Override
    public ClientProtocol confirm(RequestHead head, RequestBody body) {
        return STS_FORM.matcher(textOf(head.target(), body)).find() ? this : otherForms;
    }

    @Override
    public ResponseFormat format() {
        return XML;
    }

    @Override
    public @Nullable String signingService(RequestHead head) {
        return Audience.STS_CLIENTS.signingService();
    }

    @Override
    public void handle(Exchange exchange, RequestBody body) {
        RequestHead head = exchange.head();
        StsForm form = formOf(head.target(), body);
        Operation operation = form.operation();
        head.setOperation(operation);
        checks.checkOrigin(head, operation);
        Supplier<CallerIdentity> signer =
                () -> checks.authenticate(exchange, body, signingService(head));
        StsCall call =
                new StsCall(operation, form, head.source(), signer, exchange.audit().record());
        CompletableFuture<StsReply> pending =
                answer(call, head.requestId().toString(), exchange::runInLoop);
        if (!pending.isDone()) {
            // Other requests may begin while this one waits for a server outside the cluster.
            exchange.accounting().leaveWindow();
        }
        var _ =
                pending.thenAccept(reply -> respond(exchange, reply))
                        .exceptionally(failure -> {
                            ApiFrontDoor.fail(
                                    exchange,
                                    Objects.requireNonNullElse(failure.getCause(), failure));
                            return null;
                        });
    }

    private static void respond(Exchange exchange, StsReply reply) {
        if (!exchange.isOver()) {
            exchange.accounting().count(reply.outcome());
        }
        exchange.respond(xml(reply.status(), exchange.head(), reply.body()));
    }

    /** Returns the parameters of the query and the body. */
    private static StsForm formOf(RequestTarget target, RequestBody body) {
        if (body.length() > StsForm.BYTES_MAX) {
            throw ApiException.validation(
                    "The request has more than " + StsForm.BYTES_MAX + " bytes");
        }
        return new StsForm(textOf(target, body));
    }

    private static String textOf(RequestTarget target, RequestBody body) {
        return target.pathAndQuery().replaceFirst("/\\??", "")
                + "&"
                + new String(
                        body.bytes(),
                        body.offset(),
                        Math.min(body.length(), StsForm.BYTES_MAX),
                        UTF_8);
    }

    /**
     * @param signer verifies the signature
     */
    private record StsCall(
            Operation operation,
            StsForm form,
            Caller.Connection source,
            Supplier<CallerIdentity> signer,
            AuditedCall audit) {}

    private record StsReply(HttpResponseStatus status, RequestOutcome outcome, byte[] body) {}

    /**
     * Runs a call. The result fails with an ApiException for the errors that DynamoDB has too.
     *
     * @param loop completes a reply that has waited for the keys of an issuer
     */
    private CompletableFuture<StsReply> answer(StsCall call, String requestId, Executor loop) {
        return CompletableFuture.completedFuture(call)
                .thenCompose(_ -> run(call, loop))
                .thenApply(answer -> {
                    call.audit.recordResults(answer.auditFields());
                    return new StsReply(
                            HttpResponseStatus.OK,
                            RequestOutcome.SUCCESS,
                            StsXml.answer(call.operation, answer.members(), requestId));
                })
                .exceptionally(failure -> {
                    if (!(failure.getCause() instanceof StsException refused)) {
                        throw new CompletionException(failure.getCause());
                    }
                    call.audit.fail(refused.code(), refused.text());
                    HttpResponseStatus status = HttpResponseStatus.BAD_REQUEST;
                    return new StsReply(
                            status,
                            RequestOutcome.REFUSED,
                            StsXml.error(status.code(), refused.code(), refused.text(), requestId));
                });
    }

    private CompletableFuture<TokenService.StsResult> run(StsCall call, Executor loop) {
        if (checks.acceptsAnyKey() && call.operation != Operation.GET_CALLER_IDENTITY) {
            throw new ApiException(NO_CREDENTIALS);
        }
        Instant now = checks.now();
        if (call.operation == Operation.ASSUME_ROLE_WITH_WEB_IDENTITY) {
            String token = call.form.webToken();
            return service.assumeRoleWithWebIdentity(
                    token, call.source.sourceIp(), roleRequest(call), now, loop);
        }
        CallerIdentity signed = call.signer.get();
        Caller caller =
                new Caller(
                        signed.accountId(),
                        signed.accessKeyId(),
                        signed.region(),
                        signed.declared(),
                        call.source);
        return CompletableFuture.completedFuture(
                call.operation == Operation.GET_CALLER_IDENTITY
                        ? TokenService.callerIdentity(caller.principal())
                        : service.assumeRole(
                                caller.principal(),
                                new CallerKeys(caller, now.toEpochMilli()),
                                roleRequest(call),
                                now));
    }

    private static StsForm.RoleRequest roleRequest(StsCall call) {
        StsForm.RoleRequest request = call.form.roleRequest(call.operation);
        call.audit.recordRoleRequest(request);
        return request;
    }

    private static Response xml(HttpResponseStatus status, RequestHead head, byte[] body) {
        return HttpResponses.withRetryAfter(
                        status, HttpResponses.response(status, head, HttpResponses.text(body)))
                .with(HttpResponses.CONTENT_TYPE, ascii("text/xml"));
    }

    /** Writes the errors that DynamoDB has too, such as a wrong signature or an overload. */
    private static final class XmlFormat implements ResponseFormat {
        @Override
        public Response success(RequestHead head, ApiResponse answer, ByteBufAllocator allocator) {
            throw new IllegalStateException("No router answers a call of STS");
        }

        @Override
        public Response error(RequestHead head, ApiError error, ByteBufAllocator allocator) {
            ErrorMapping mapping = mappingOf(error);
            return xml(
                    mapping.status(),
                    head,
                    StsXml.error(
                            mapping.status().code(),
                            mapping.type(),
                            error.message(),
                            head.requestId().toString()));
        }

        @Override
        public ErrorMapping mappingOf(ApiError error) {
            return ErrorMapping.ofSts(error);
        }
    }
}
