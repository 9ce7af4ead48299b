package dev.stator.model.admin;

import dev.stator.generator.Default;
import java.util.List;
import java.util.Optional;

/** The calls about policies. */
public sealed interface PolicyCall<A> extends OperatorCall<A> {
    /**
     * Decides on a request as the router would, and does not run it.
     *
     * @param principal an access key ID, or the ARN of a user, a role or a session
     * @param request the JSON of the operation's request
     * @param sessionTags each as KEY=VALUE
     * @param subject of the web token with which a role is assumed
     * @param sourceIp empty for that of this call
     * @param secureTransport empty for that of this call
     */
    record ExplainAccess(
            String principal,
            String operation,
            String request,
            Optional<String> sessionPolicy,
            @Default("[]") List<String> sessionTags,
            Optional<String> subject,
            Optional<String> sourceIp,
            Optional<Boolean> secureTransport)
            implements PolicyCall<AccessExplanation> {}

    /**
     * @param error the error that ends the request before it has an effect: a denial, or a problem
     *     in the request. Later actions are then missing, unless it is a denial
     */
    record AccessExplanation(
            String principalArn, List<ExplainedAction> actions, Optional<String> error) {}

    /**
     * @param decision ALLOWED, EXPLICIT_DENY or IMPLICIT_DENY
     * @param enforced false for a denial that is only logged
     * @param unmatched why other statements about the action do not apply
     */
    record ExplainedAction(
            String action,
            String resource,
            String decision,
            boolean enforced,
            String reason,
            List<ConsultedKey> conditionKeys,
            List<String> unmatched) {}

    /**
     * @param values none if the key is absent
     */
    record ConsultedKey(String name, List<String> values) {}
}
