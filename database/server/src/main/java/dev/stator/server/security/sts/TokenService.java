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
import dev.stator.server.config.Issuer;
import dev.stator.server.config.Roles;
import dev.stator.server.endpoint.json.PolicyWarnings;
import dev.stator.server.security.sts.StsForm.Assumption;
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

    /** A token names all roles of its chain, so that each can revoke it. */
    private static final int CHAIN_LENGTH_MAX = 8;

    private static final String TAG_SESSION = "sts:TagSession";
    private static final String NO_CHAIN =
            " because a session cannot assume a role whose 'roles' do not list the session's own";

    private final Supplier<Sessions> inForce;
    private final PolicyWarnings warnings = new PolicyWarnings();
    private final WebTokenLimits limits = new WebTokenLimits(System.nanoTime());

    /**
     * @param members of the answer, as XML. They may hold a secret
     * @param facts what the audit log may tell of the answer
     */
    public record Answer(String members, Map<String, String> facts) {
        @Override
        public String toString() {
            return facts.toString();
        }
    }

    public TokenService(Supplier<Sessions> inForce) {
        this.inForce = inForce;
    }

    public static Answer callerIdentity(Principal caller) {
        return new Answer(
                text("Arn", caller.arn())
                        + text("UserId", caller.userId())
                        + text("Account", caller.accountId()),
                Map.of());
    }

    /**
     * @param context has the condition keys of the connection and the time
     */
    public Answer assumeRole(
            Principal caller, AccessRequest.Context context, Assumption asked, Instant now) {
        Sessions sessions = inForce.get();
        String action = Operation.ASSUME_ROLE.action().name();
        Optional<Grant> earlier =
                Optional.ofNullable(caller.session()).map(own -> Grant.decode(own.grant()));
        Grant.Origin origin =
                earlier.<Grant.Origin>map(Grant::asCaller).orElse(new Grant.User(caller.name()));
        Roles.Role role =
                sessions.roleFor(asked.roleArn(), origin, now)
                        .filter(it -> it.principal().accountId().equals(caller.accountId()))
                        .orElseThrow(() ->
                                denied(caller, action, asked, earlier.isEmpty() ? "" : NO_CHAIN));
        if (earlier.filter(it -> it.chainLength() >= CHAIN_LENGTH_MAX).isPresent()) {
            throw denied(
                    caller,
                    action,
                    asked,
                    " because a chain has at most " + CHAIN_LENGTH_MAX + " roles");
        }
        SessionTags tags =
                SessionTags.passed(asked.tags(), asked.transitiveTagKeys())
                        .inheriting(earlier.map(Grant::tags).orElse(SessionTags.NONE));
        for (String each :
                tags.values().isEmpty() ? List.of(action) : List.of(action, TAG_SESSION)) {
            authorize(
                    new AccessRequest(
                            caller, each, asked.roleArn(), withTags(context, asked, role)));
        }
        Optional<String> obstacle = Sessions.tagObstacle(role, tags);
        if (obstacle.isPresent()) {
            throw denied(caller, TAG_SESSION, asked, " because " + obstacle.get());
        }
        Instant end = end(role, asked, origin, now);
        if (earlier.map(Grant::firstOrigin).orElse(origin) instanceof Grant.User(String user)) {
            Instant ofUser = sessions.endOf(caller.accountId(), user);
            end = end.isBefore(ofUser) ? end : ofUser;
        }
        return issue(sessions, role, grant(asked, origin, tags, now, end), asked, "");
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
            AccessRequest.Context context, Assumption asked, Roles.Role role) {
        return (key, tag) ->
                switch (key) {
                    case REQUEST_TAG -> AccessRequest.Context.valuesIn(asked.tags(), tag);
                    case RESOURCE_TAG ->
                            AccessRequest.Context.valuesIn(role.principal().tags(), tag);
                    case TAG_KEYS ->
                            asked.tags().isEmpty() ? null : List.copyOf(asked.tags().keySet());
                    case RESOURCE_ACCOUNT -> List.of(role.principal().accountId());
                    default -> context.valuesOf(key, tag);
                };
    }

    /**
     * If the issuer's known keys do not verify the token, the answer waits for newer ones.
     *
     * @param later does the work after such a wait
     */
    public CompletableFuture<Answer> assumeRoleWithWebIdentity(
            String token, String sourceIp, Assumption asked, Instant now, Executor later) {
        return limits.run(
                sourceIp,
                asked.roleArn() + token,
                System.nanoTime(),
                () -> assumeWith(token, asked, now, later));
    }

    private CompletableFuture<Answer> assumeWith(
            String token, Assumption asked, Instant now, Executor later) {
        Sessions sessions = inForce.get();
        WebToken web = WebToken.parse(token, sessions.roles().issuers());
        JWKSet tried = sessions.issuerKeys().of(web.issuer());
        return web.verify(tried, asked.roleArn())
                .map(who -> CompletableFuture.completedFuture(admit(sessions, who, asked, now)))
                .orElseGet(() ->
                        sessions.issuerKeys()
                                .refresh(web.issuer())
                                .thenApplyAsync(_ -> retry(token, tried, asked, now), later));
    }

    /** The credentials may have changed during the wait, so the token is read anew. */
    private Answer retry(String token, JWKSet tried, Assumption asked, Instant now) {
        Sessions sessions = inForce.get();
        WebToken web = WebToken.parse(token, sessions.roles().issuers());
        IssuerKeys keys = sessions.issuerKeys();
        return Optional.of(keys.of(web.issuer()))
                .filter(present -> !present.equals(tried))
                .flatMap(present -> web.verify(present, asked.roleArn()))
                .map(who -> admit(sessions, who, asked, now))
                .orElseThrow(() ->
                        keys.isFailing(web.issuer())
                                ? new StsException(
                                        "IDPCommunicationError",
                                        "No known key of its issuer verifies the token, and the server cannot fetch the issuer's keys. Its log names the cause.")
                                : StsException.invalidToken(
                                        "The token's signature does not match the keys of its issuer"));
    }

    private Answer admit(Sessions sessions, WebToken.Identity who, Assumption asked, Instant now) {
        Issuer issuer = who.issuer();
        Grant.Web origin =
                new Grant.Web(
                        issuer.name(),
                        who.subject(),
                        issuer.audiences().size() == 1 ? "" : who.audience());
        Roles.Role role =
                sessions.roleFor(asked.roleArn(), origin, now)
                        .orElseThrow(() ->
                                deniedToToken(
                                        "sts:AssumeRoleWithWebIdentity",
                                        "no role of that ARN names the subject " + who.subject()));
        Optional<String> obstacle = Sessions.tagObstacle(role, who.tags());
        if (obstacle.isPresent()) {
            throw deniedToToken(
                    TAG_SESSION,
                    obstacle.get() + "; the token has " + who.tags().values().keySet());
        }
        return issue(
                sessions,
                role,
                grant(asked, origin, who.tags(), now, end(role, asked, origin, now)),
                asked,
                text("SubjectFromWebIdentityToken", who.subject())
                        + text("Provider", issuer.name())
                        + text("Audience", who.audience()));
    }

    private static ApiException deniedToToken(String action, String reason) {
        return new ApiException(
                new ApiError.AccessDenied("Not authorized to perform " + action + ": " + reason));
    }

    private static Instant end(
            Roles.Role role, Assumption asked, Grant.Origin origin, Instant now) {
        int seconds = asked.durationSeconds().orElse(DURATION_SECONDS_DEFAULT);
        if (seconds < DURATION_SECONDS_MIN) {
            throw ApiException.validation(
                    "The requested DurationSeconds must be at least " + DURATION_SECONDS_MIN);
        }
        if (origin instanceof Grant.Chain && seconds > DURATION_SECONDS_OF_CHAINED_MAX) {
            throw ApiException.validation(
                    "The requested DurationSeconds exceeds the 1 hour session limit for roles assumed by role chaining.");
        }
        if (seconds > role.durationSecondsMax()) {
            throw ApiException.validation(
                    "The requested DurationSeconds exceeds the MaxSessionDuration set for this role.");
        }
        return now.plusSeconds(seconds);
    }

    private static Grant grant(
            Assumption asked, Grant.Origin origin, SessionTags tags, Instant now, Instant end) {
        return new Grant(
                asked.roleArn(),
                asked.sessionName(),
                origin,
                now,
                end.truncatedTo(ChronoUnit.SECONDS),
                asked.policy(),
                tags);
    }

    private Answer issue(
            Sessions sessions, Roles.Role role, Grant grant, Assumption asked, String moreMembers) {
        Sessions.Issued issued = sessions.issue(role, grant, asked.tokenLengthMin());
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
        Map<String, String> facts =
                new TreeMap<>(
                        Map.of(
                                "accessKeyId",
                                issued.accessKeyId(),
                                "expiration",
                                grant.expires().toString(),
                                "assumedRoleUser",
                                session.arn()));
        if (grant.origin() instanceof Grant.Web web) {
            facts.put("provider", web.issuer());
            facts.put("subjectFromWebIdentityToken", web.subject());
        }
        grant.tags().values().forEach((key, value) -> facts.put("principalTag:" + key, value));
        int length = issued.token().length();
        String size =
                text("SessionTokenSize", Integer.toString(length))
                        + text(
                                "SessionTokenUtilization",
                                Integer.toString(100 * length / Sessions.TOKEN_LENGTH_MAX));
        return new Answer(credentials + user + size + moreMembers, facts);
    }

    private static ApiException denied(
            Principal caller, String action, Assumption asked, String reason) {
        return new ApiException(
                new ApiError.AccessDenied(
                        "User: %s is not authorized to perform: %s on resource: %s%s"
                                .formatted(caller.arn(), action, asked.roleArn(), reason)));
    }
}
