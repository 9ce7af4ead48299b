package dev.stator.server.security.sts;

import static dev.stator.server.security.sts.StsXml.element;
import static dev.stator.server.security.sts.StsXml.text;

import com.nimbusds.jose.jwk.JWKSet;
import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Principal;
import dev.stator.server.config.IamRoles;
import dev.stator.server.config.Issuer;
import dev.stator.server.endpoint.json.PolicyWarnings;
import dev.stator.server.security.sts.StsForm.RoleRequest;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The operations of STS. A role that does not exist is denied like one that does not name the
 * caller. Any thread may call it.
 */
public final class TokenService {
    private static final int DURATION_SECONDS_MIN = 900;
    private static final int DURATION_SECONDS_DEFAULT = 3_600;
    private static final int DURATION_SECONDS_OF_CHAINED_MAX = 3_600;

    /** The most roles in a chain. A token names all of them, so that each can revoke it. */
    private static final int CHAIN_LENGTH_MAX = 8;

    private static final String TAG_SESSION = "sts:TagSession";
    private static final String NO_CHAIN =
            " because a session cannot assume a role whose 'roles' do not list the session's own";

    private final Supplier<Sessions> currentSessions;
    private final PolicyWarnings warnings = new PolicyWarnings();
    private final WebTokenLimits limits = new WebTokenLimits(System.nanoTime());

    /**
     * @param members the members of the answer, as XML. They may hold a secret
     * @param auditFields the fields of the answer that the audit log may record
     */
    public record StsResult(String members, Map<String, String> auditFields) {
        @Override
        public String toString() {
            return auditFields.toString();
        }
    }

    public TokenService(Supplier<Sessions> currentSessions) {
        this.currentSessions = currentSessions;
    }

    public static StsResult callerIdentity(Principal caller) {
        return new StsResult(
                text("Arn", caller.arn())
                        + text("UserId", caller.userId())
                        + text("Account", caller.accountId()),
                Map.of());
    }

    /**
     * @param context has the condition keys of the connection and the time
     */
    public StsResult assumeRole(
            Principal caller, AccessRequest.Context context, RoleRequest request, Instant now) {
        Sessions sessions = currentSessions.get();
        String action = Operation.ASSUME_ROLE.action().name();
        Optional<SessionGrant> callerGrant =
                Optional.ofNullable(caller.session()).map(own -> SessionGrant.decode(own.grant()));
        SessionGrant.Assumer assumer =
                callerGrant
                        .<SessionGrant.Assumer>map(SessionGrant::asCaller)
                        .orElse(new SessionGrant.User(caller.name()));
        IamRoles.Role role =
                sessions.roleFor(request.roleArn(), assumer, now)
                        .filter(it -> it.principal().accountId().equals(caller.accountId()))
                        .orElseThrow(() ->
                                denied(
                                        caller,
                                        action,
                                        request,
                                        callerGrant.isEmpty() ? "" : NO_CHAIN));
        if (callerGrant.filter(it -> it.chainLength() >= CHAIN_LENGTH_MAX).isPresent()) {
            throw denied(
                    caller,
                    action,
                    request,
                    " because a chain has at most " + CHAIN_LENGTH_MAX + " roles");
        }
        SessionTags tags =
                SessionTags.passed(request.tags(), request.transitiveTagKeys())
                        .inheriting(callerGrant.map(SessionGrant::tags).orElse(SessionTags.NONE));
        for (String each :
                tags.values().isEmpty() ? List.of(action) : List.of(action, TAG_SESSION)) {
            authorize(
                    new AccessRequest(
                            caller, each, request.roleArn(), withTags(context, request, role)));
        }
        Optional<String> refusal = Sessions.tagRefusal(role, tags);
        if (refusal.isPresent()) {
            throw denied(caller, TAG_SESSION, request, " because " + refusal.get());
        }
        Instant expiry = expiryOf(role, request, assumer, now);
        if (callerGrant.map(SessionGrant::firstAssumer).orElse(assumer)
                instanceof SessionGrant.User(String user)) {
            Instant userExpiry = sessions.expiryOf(caller.accountId(), user);
            expiry = expiry.isBefore(userExpiry) ? expiry : userExpiry;
        }
        return issue(sessions, role, grant(request, assumer, tags, now, expiry), request, "");
    }

    /**
     * As in IAM, a role that names a user or a role of its account needs no Allow in that caller's
     * policies. A session policy still narrows it.
     */
    private static void authorize(AccessRequest request) {
        Decision decision = request.decide(null);
        if (decision.effect() != Decision.Effect.EXPLICIT_DENY) {
            Principal caller = request.principal();
            Principal allowed =
                    new Principal(
                            caller.accountId(),
                            caller.name(),
                            caller.tags(),
                            null,
                            caller.session(),
                            false);
            decision =
                    new AccessRequest(
                                    allowed,
                                    request.action(),
                                    request.resource(),
                                    request.context())
                            .decide(null);
        }
        if (!decision.allows()) {
            throw new ApiException(new ApiError.AccessDenied(decision.denial(request)));
        }
    }

    private static AccessRequest.Context withTags(
            AccessRequest.Context context, RoleRequest request, IamRoles.Role role) {
        return (key, tag) ->
                switch (key) {
                    case REQUEST_TAG -> AccessRequest.Context.valuesIn(request.tags(), tag);
                    case RESOURCE_TAG ->
                            AccessRequest.Context.valuesIn(role.principal().tags(), tag);
                    case TAG_KEYS ->
                            request.tags().isEmpty() ? null : List.copyOf(request.tags().keySet());
                    case RESOURCE_ACCOUNT -> List.of(role.principal().accountId());
                    default -> context.valuesOf(key, tag);
                };
    }

    /**
     * If the issuer's known keys do not verify the token, the answer waits for newer ones.
     *
     * @param executor does the work after such a wait
     */
    public CompletableFuture<StsResult> assumeRoleWithWebIdentity(
            String token, String sourceIp, RoleRequest request, Instant now, Executor executor) {
        return limits.run(
                sourceIp,
                request.roleArn() + token,
                System.nanoTime(),
                () -> assumeWith(token, request, now, executor));
    }

    private CompletableFuture<StsResult> assumeWith(
            String token, RoleRequest request, Instant now, Executor executor) {
        Sessions sessions = currentSessions.get();
        WebToken web = WebToken.parse(token, sessions.roles().issuers());
        JWKSet tried = sessions.issuerKeys().of(web.issuer());
        return web.verify(tried, request.roleArn())
                .map(identity ->
                        CompletableFuture.completedFuture(admit(sessions, identity, request, now)))
                .orElseGet(() ->
                        sessions.issuerKeys()
                                .refresh(web.issuer())
                                .thenApplyAsync(_ -> retry(token, tried, request, now), executor));
    }

    /**
     * Verifies the token with the refreshed keys. It is parsed again, since the credentials may
     * have changed during the wait.
     */
    private StsResult retry(String token, JWKSet tried, RoleRequest request, Instant now) {
        Sessions sessions = currentSessions.get();
        WebToken web = WebToken.parse(token, sessions.roles().issuers());
        IssuerKeys keys = sessions.issuerKeys();
        return Optional.of(keys.of(web.issuer()))
                .filter(current -> !current.equals(tried))
                .flatMap(current -> web.verify(current, request.roleArn()))
                .map(identity -> admit(sessions, identity, request, now))
                .orElseThrow(() ->
                        keys.isFailing(web.issuer())
                                ? new StsException(
                                        "IDPCommunicationError",
                                        "No known key of its issuer verifies the token, and the server cannot fetch the issuer's keys. Its log names the cause.")
                                : StsException.invalidToken(
                                        "The token's signature does not match the keys of its issuer"));
    }

    private StsResult admit(
            Sessions sessions, WebToken.WebIdentity identity, RoleRequest request, Instant now) {
        Issuer issuer = identity.issuer();
        SessionGrant.Web assumer =
                new SessionGrant.Web(
                        issuer.name(),
                        identity.subject(),
                        issuer.audiences().size() == 1 ? "" : identity.audience());
        IamRoles.Role role =
                sessions.roleFor(request.roleArn(), assumer, now)
                        .orElseThrow(() ->
                                deniedToToken(
                                        "sts:AssumeRoleWithWebIdentity",
                                        "no role of that ARN names the subject "
                                                + identity.subject()));
        Optional<String> refusal = Sessions.tagRefusal(role, identity.tags());
        if (refusal.isPresent()) {
            throw deniedToToken(
                    TAG_SESSION,
                    refusal.get() + "; the token has " + identity.tags().values().keySet());
        }
        return issue(
                sessions,
                role,
                grant(
                        request,
                        assumer,
                        identity.tags(),
                        now,
                        expiryOf(role, request, assumer, now)),
                request,
                text("SubjectFromWebIdentityToken", identity.subject())
                        + text("Provider", issuer.name())
                        + text("Audience", identity.audience()));
    }

    private static ApiException deniedToToken(String action, String reason) {
        return new ApiException(
                new ApiError.AccessDenied("Not authorized to perform " + action + ": " + reason));
    }

    private static Instant expiryOf(
            IamRoles.Role role, RoleRequest request, SessionGrant.Assumer assumer, Instant now) {
        int seconds = request.durationSeconds().orElse(DURATION_SECONDS_DEFAULT);
        if (seconds < DURATION_SECONDS_MIN) {
            throw ApiException.validation(
                    "The requested DurationSeconds must be at least " + DURATION_SECONDS_MIN);
        }
        if (assumer instanceof SessionGrant.Chain && seconds > DURATION_SECONDS_OF_CHAINED_MAX) {
            throw ApiException.validation(
                    "The requested DurationSeconds exceeds the 1 hour session limit for roles assumed by role chaining.");
        }
        if (seconds > role.durationSecondsMax()) {
            throw ApiException.validation(
                    "The requested DurationSeconds exceeds the MaxSessionDuration set for this role.");
        }
        return now.plusSeconds(seconds);
    }

    private static SessionGrant grant(
            RoleRequest request,
            SessionGrant.Assumer assumer,
            SessionTags tags,
            Instant now,
            Instant expiry) {
        return new SessionGrant(
                request.roleArn(),
                request.sessionName(),
                assumer,
                now,
                expiry.truncatedTo(ChronoUnit.SECONDS),
                request.policy(),
                tags);
    }

    private StsResult issue(
            Sessions sessions,
            IamRoles.Role role,
            SessionGrant grant,
            RoleRequest request,
            String moreMembers) {
        Sessions.IssuedCredentials issued = sessions.issue(role, grant, request.tokenLengthMin());
        Principal session = issued.principal();
        Optional.ofNullable(session.session())
                .map(Principal.Session::policy)
                .ifPresent(policy ->
                        warnings.log(
                                "a session policy for " + grant.roleArn(),
                                Stream.concat(
                                                sessions.review(grant.policy()).stream(),
                                                policy.warnings().stream())
                                        .toList()));
        String credentials =
                element(
                        "Credentials",
                        text("AccessKeyId", issued.accessKeyId()),
                        text("SecretAccessKey", issued.secret()),
                        text("SessionToken", issued.token()),
                        text("Expiration", grant.expires().toString()));
        String user =
                element(
                        "AssumedRoleUser",
                        text("AssumedRoleId", session.userId()),
                        text("Arn", session.arn()));
        Map<String, String> auditFields =
                new TreeMap<>(
                        Map.of(
                                "accessKeyId",
                                issued.accessKeyId(),
                                "expiration",
                                grant.expires().toString(),
                                "assumedRoleUser",
                                session.arn()));
        if (grant.assumer() instanceof SessionGrant.Web web) {
            auditFields.put("provider", web.issuer());
            auditFields.put("subjectFromWebIdentityToken", web.subject());
        }
        grant.tags()
                .values()
                .forEach((key, value) -> auditFields.put("principalTag:" + key, value));
        int length = issued.token().length();
        String size =
                text("SessionTokenSize", Integer.toString(length))
                        + text(
                                "SessionTokenUtilization",
                                Integer.toString(100 * length / Sessions.TOKEN_LENGTH_MAX));
        return new StsResult(credentials + user + size + moreMembers, auditFields);
    }

    private static ApiException denied(
            Principal caller, String action, RoleRequest request, String reason) {
        return new ApiException(
                new ApiError.AccessDenied(
                        "User: %s is not authorized to perform: %s on resource: %s%s"
                                .formatted(caller.arn(), action, request.roleArn(), reason)));
    }
}
