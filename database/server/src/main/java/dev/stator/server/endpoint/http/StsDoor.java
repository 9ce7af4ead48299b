package dev.stator.server.endpoint.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.router.metering.RequestOutcome;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.CallerKeys;
import dev.stator.server.endpoint.http.BodyDecompression.Body;
import dev.stator.server.security.audit.AuditedCall;
import dev.stator.server.security.signature.CallerIdentity;
import dev.stator.server.security.sts.Sessions;
import dev.stator.server.security.sts.StsException;
import dev.stator.server.security.sts.StsForm;
import dev.stator.server.security.sts.StsXml;
import dev.stator.server.security.sts.TokenService;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Answers the calls of STS in their event loop. They need no cluster. */
final class StsDoor {
    /** The service that signatures name. */
    static final String SERVICE = "sts";

    private static final Pattern OF_STS =
            Pattern.compile(
                    "(^|&)(Version=2011-06-15|Action=(AssumeRole(WithWebIdentity)?|GetCallerIdentity))(&|$)");

    private static final ApiError NO_CREDENTIALS =
            new ApiError.AccessDenied(
                    "This server accepts every access key, and has no roles. To try roles, start it with 'credentials' and 'iamRoles'.");

    private final TokenService service;
    private final boolean acceptsAnyKey;

    StsDoor(Supplier<Sessions> sessions, boolean acceptsAnyKey) {
        service = new TokenService(sessions);
        this.acceptsAnyKey = acceptsAnyKey;
    }

    /** Returns the parameters of the query and the body. */
    static StsForm formOf(RequestTarget target, Body body) {
        if (body.length() > StsForm.BYTES_MAX) {
            throw ApiException.validation(
                    "The request has more than " + StsForm.BYTES_MAX + " bytes");
        }
        return new StsForm(textOf(target, body));
    }

    /** Returns whether a form has STS's version, or one of the actions that this server has. */
    static boolean isNamedIn(RequestTarget target, Body body) {
        return OF_STS.matcher(textOf(target, body)).find();
    }

    private static String textOf(RequestTarget target, Body body) {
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
    record Call(
            Operation operation,
            StsForm form,
            Caller.Connection source,
            Supplier<CallerIdentity> signer,
            AuditedCall audit) {}

    record Reply(HttpResponseStatus status, RequestOutcome outcome, byte[] body) {}

    /**
     * Fails with an ApiException for the errors that DynamoDB has too.
     *
     * @param loop completes a reply that has waited for the keys of an issuer
     */
    CompletableFuture<Reply> answer(Call call, String requestId, Executor loop) {
        return CompletableFuture.completedFuture(call)
                .thenCompose(_ -> run(call, loop))
                .thenApply(answer -> {
                    call.audit.results(answer.facts());
                    return new Reply(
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
                    return new Reply(
                            status,
                            RequestOutcome.REFUSED,
                            StsXml.error(status.code(), refused.code(), refused.text(), requestId));
                });
    }

    private CompletableFuture<TokenService.Answer> run(Call call, Executor loop) {
        if (acceptsAnyKey && call.operation != Operation.GET_CALLER_IDENTITY) {
            throw new ApiException(NO_CREDENTIALS);
        }
        Instant now = Instant.now();
        if (call.operation == Operation.ASSUME_ROLE_WITH_WEB_IDENTITY) {
            String token = call.form.webToken();
            return service.assumeRoleWithWebIdentity(
                    token, call.source.sourceIp(), assumption(call), now, loop);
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
                                assumption(call),
                                now));
    }

    private static StsForm.Assumption assumption(Call call) {
        StsForm.Assumption asked = call.form.assumption(call.operation);
        call.audit.asks(asked);
        return asked;
    }
}
