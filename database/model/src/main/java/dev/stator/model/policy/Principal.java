package dev.stator.model.policy;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A user, or a session of a role.
 *
 * @param name of the user or the role
 * @param policies null for all rights in the account
 * @param session null for a user
 * @param isOperator whether all operators' calls are allowed, whatever the policies say
 */
public record Principal(
        String accountId,
        String name,
        Map<String, String> tags,
        @Nullable List<Policy> policies,
        @Nullable Session session,
        boolean isOperator) {
    /**
     * @param policy narrows those of the role
     * @param claims its time of issue and the web token's claims, by their condition keys such as
     *     {@code issuer:sub}
     * @param rolePath begins and ends with a slash
     * @param grant the content of its token, which only STS reads. It is no secret
     */
    public record Session(
            String name,
            @Nullable Policy policy,
            Map<String, String> claims,
            String rolePath,
            String grant) {
        /** A session that has no token, of a role without a path. */
        public Session(String name, @Nullable Policy policy, Map<String, String> claims) {
            this(name, policy, claims, "/", "");
        }
    }

    /** Returns a user without policies. */
    public static Principal user(String accountId, String name, boolean isOperator) {
        return new Principal(accountId, name, Map.of(), null, null, isOperator);
    }

    /** Returns the ARN that denials and GetCallerIdentity name. */
    public String arn() {
        return session == null
                ? iamArn()
                : "arn:aws:sts::" + accountId + ":assumed-role/" + name + "/" + session.name();
    }

    /** Returns the ARN of the user or the role. */
    public String iamArn() {
        return "arn:aws:iam::"
                + accountId
                + (session == null ? ":user/" : ":role" + session.rolePath)
                + name;
    }

    static String rootArn(String accountId) {
        return "arn:aws:iam::" + accountId + ":root";
    }

    /** Returns a principal that a policy names, with an account as the ARN of its root. */
    public static String asArn(String named) {
        return named.matches("\\d{12}") ? rootArn(named) : named;
    }

    public String userId() {
        return session == null ? name : name + ":" + session.name();
    }
}
