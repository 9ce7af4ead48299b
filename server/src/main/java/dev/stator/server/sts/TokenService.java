package dev.stator.server.sts;

import static dev.stator.server.sts.StsXml.element;
import static dev.stator.server.sts.StsXml.text;

import dev.stator.core.operations.api.Operation;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Principal;
import dev.stator.server.config.Roles;
import dev.stator.server.json.PolicyWarnings;
import dev.stator.server.sts.StsForm.Assumption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The operations of STS. A role that does not exist is denied like one that does not name the
 * caller. Any thread may call it.
 */
public final class TokenService {
    private static final int DURATION_SECONDS_MIN = 900;
    private static final int DURATION_SECONDS_DEFAULT = 3_600;
    private static final String TAG_SESSION = "sts:TagSession";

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
     * As in IAM, a role that names a user of its account needs no Allow in the user's policies.
     *
     * @param context has the condition keys of the connection and the time
     */
    public Answer assumeRole(
            Principal caller, AccessRequest.Context context, Assumption asked, Instant now) {
        Sessions sessions = inForce.get();
        String action = Operation.ASSUME_ROLE.action().name();
        if (caller.session() != null) {
            throw denied(caller, action, asked, " because a session cannot assume a role");
        }
        Roles.Role role =
                sessions.roleFor(asked.roleArn(), "", caller.name(), now)
                        .filter(it -> it.principal().accountId().equals(caller.accountId()))
                        .orElseThrow(() -> denied(caller, action, asked, ""));
        for (String each :
                asked.tags().isEmpty() ? List.of(action) : List.of(action, TAG_SESSION)) {
            AccessRequest request =
                    new AccessRequest(
                            caller, each, asked.roleArn(), withTags(context, asked, role));
            Decision decision = request.decide(null);
            if (decision.effect() == Decision.Effect.EXPLICIT_DENY) {
                throw new ApiException(new ApiError.AccessDenied(decision.denial(request)));
            }
        }
        if (!Sessions.allowsTags(role, asked.tags())) {
            throw denied(
                    caller,
                    TAG_SESSION,
                    asked,
                    " because the role's sessionTags do not list the tag");
        }
        Instant end = end(role, asked, now);
        Instant ofUser = sessions.endOf(caller);
        return issue(
                sessions,
                role,
                grant(asked, "", caller.name(), now, end.isBefore(ofUser) ? end : ofUser),
                "");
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

    public Answer assumeRoleWithWebIdentity(
            String token, String sourceIp, Assumption asked, Instant now) {
        return limits.run(
                sourceIp,
                asked.roleArn() + token,
                System.nanoTime(),
                () -> assumeWith(token, asked, now));
    }

    private Answer assumeWith(String token, Assumption asked, Instant now) {
        Sessions sessions = inForce.get();
        WebTokens.Identity who = WebTokens.verify(token, sessions.roles().issuers());
        Roles.Issuer issuer = who.issuer();
        Roles.Role role =
                sessions.roleFor(asked.roleArn(), issuer.name(), who.subject(), now)
                        .orElseThrow(() ->
                                new ApiException(
                                        new ApiError.AccessDenied(
                                                "Not authorized to perform sts:AssumeRoleWithWebIdentity: no role of that ARN names the subject "
                                                        + who.subject())));
        return issue(
                sessions,
                role,
                grant(asked, issuer.name(), who.subject(), now, end(role, asked, now)),
                text("SubjectFromWebIdentityToken", who.subject())
                        + text("Provider", issuer.name())
                        + text("Audience", issuer.audience()));
    }

    private static Instant end(Roles.Role role, Assumption asked, Instant now) {
        int seconds = asked.durationSeconds().orElse(DURATION_SECONDS_DEFAULT);
        if (seconds < DURATION_SECONDS_MIN) {
            throw ApiException.validation(
                    "The requested DurationSeconds must be at least " + DURATION_SECONDS_MIN);
        }
        if (seconds > role.durationSecondsMax()) {
            throw ApiException.validation(
                    "The requested DurationSeconds exceeds the MaxSessionDuration set for this role.");
        }
        return now.plusSeconds(seconds);
    }

    private static Grant grant(
            Assumption asked, String issuer, String subject, Instant now, Instant end) {
        return new Grant(
                asked.roleArn(),
                asked.sessionName(),
                issuer,
                subject,
                now,
                end.truncatedTo(ChronoUnit.SECONDS),
                asked.policy(),
                asked.tags());
    }

    private Answer issue(Sessions sessions, Roles.Role role, Grant grant, String moreMembers) {
        Sessions.Issued issued = sessions.issue(role, grant);
        Principal session = issued.principal();
        Optional.ofNullable(session.session())
                .map(Principal.Session::policy)
                .ifPresent(policy ->
                        warnings.log("a session policy for " + grant.roleArn(), policy.warnings()));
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
        if (!grant.issuer().isEmpty()) {
            facts.put("provider", grant.issuer());
            facts.put("subjectFromWebIdentityToken", grant.subject());
        }
        return new Answer(credentials + user + moreMembers, facts);
    }

    private static ApiException denied(
            Principal caller, String action, Assumption asked, String reason) {
        return new ApiException(
                new ApiError.AccessDenied(
                        "User: %s is not authorized to perform: %s on resource: %s%s"
                                .formatted(caller.arn(), action, asked.roleArn(), reason)));
    }
}
