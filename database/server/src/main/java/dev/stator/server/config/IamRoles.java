package dev.stator.server.config;

import dev.stator.model.policy.Principal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKey;

/**
 * The IAM roles and keys from which temporary credentials are issued.
 *
 * @param issuers the issuers of web tokens, by the claim iss
 * @param sessionKeys the first signs new sessions, and all are accepted
 */
public record IamRoles(
        Map<String, Role> byArn, Map<String, Issuer> issuers, List<SecretKey> sessionKeys) {
    public static final IamRoles NONE = new IamRoles(Map.of(), Map.of(), List.of());

    private static final Pattern SESSION_ARN =
            Pattern.compile("arn:aws:sts::(\\d{12}):assumed-role/([^/]+)/.+");

    /**
     * An IAM role and the callers that it trusts.
     *
     * @param principal has the role's account, name, tags and policies
     * @param path begins and ends with a slash
     * @param roles the names of the roles whose sessions may assume this one
     * @param issuer the issuer of the subjects' tokens; empty if there are no subjects
     * @param sessionTags the keys that a caller may set, in lower case
     */
    public record Role(
            Principal principal,
            String path,
            List<String> users,
            List<String> roles,
            String issuer,
            List<String> subjects,
            Set<String> sessionTags,
            int durationSecondsMax,
            Instant revokedBefore) {
        public String arn() {
            return "arn:aws:iam::" + principal.accountId() + ":role" + path + principal.name();
        }

        public boolean trusts(String tokenIssuer, String subject) {
            return tokenIssuer.equals(issuer)
                    && subjects.stream().anyMatch(it -> matches(it, subject));
        }

        public boolean trusts(Role other) {
            return other.principal.accountId().equals(principal.accountId())
                    && roles.contains(other.principal.name());
        }

        private static boolean matches(String pattern, String subject) {
            return pattern.endsWith("*")
                    ? subject.regionMatches(0, pattern, 0, pattern.length() - 1)
                    : subject.equals(pattern);
        }
    }

    /** Finds a role by its ARN, or by the ARN of one of its sessions, which lacks the path. */
    public Optional<Role> named(String arn) {
        Matcher session = SESSION_ARN.matcher(arn);
        if (!session.matches()) {
            return Optional.ofNullable(byArn.get(arn));
        }
        String accountId = session.group(1);
        String name = session.group(2);
        return byArn.values().stream()
                .filter(role -> role.principal.accountId().equals(accountId))
                .filter(role -> role.principal.name().equals(name))
                .findAny();
    }

    /** Omits the session keys, which are secret. */
    @Override
    public String toString() {
        return "Roles" + byArn.keySet();
    }
}
