package dev.stator.server.security.sts;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.model.policy.ConditionKey;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.PolicyMistake;
import dev.stator.model.policy.Principal;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.Credential;
import dev.stator.server.config.CredentialRules;
import dev.stator.server.config.IamRoles;
import dev.stator.server.config.Identities;
import dev.stator.server.config.Issuer;
import dev.stator.server.endpoint.json.PolicyReader;
import dev.stator.server.security.signature.CredentialStore;
import dev.stator.server.security.signature.CredentialStore.AccessKey;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.SecretKey;

/**
 * Issues and verifies temporary credentials, for one version of the credentials file. Any thread
 * may call it.
 *
 * <p>No session is stored. Its token is a {@link SessionGrant}, followed by an HMAC of the grant
 * and the access key ID. Its secret is another HMAC of the same input, so the token holds no
 * secret.
 *
 * <p>A session has the role's current policies, and is valid only while the role would grant it
 * again. A chained session is valid only while the sessions before it are, except that it may
 * outlast their expiry.
 */
public final class Sessions {
    public static final Sessions NONE = new Sessions(ClientAccess.OPEN.identities());

    /**
     * The largest session policy fits, and the token passes proxies that allow 8 KiB for a header.
     */
    static final int TOKEN_LENGTH_MAX = 7_243;

    private static final int CACHED_TOKEN_CHARS_MAX = 1 << 20;
    private static final String ID_START = "ASIA";
    private static final int ID_ACCOUNT_END = 16;
    private static final Pattern ID = Pattern.compile(ID_START + "\\d{12}[0-9A-F]{16}");
    private static final int MAC_LENGTH = 43;
    private static final int SECRET_LENGTH = 40;
    private static final Base64.Encoder BASE64 = Base64.getEncoder().withoutPadding();

    private final IamRoles roles;
    private final CredentialRules rules;
    private final IssuerKeys issuerKeys;
    private final Set<String> accounts;

    /** When the last key of each user expires, by the user's ARN. */
    private final Map<String, Instant> userExpiries = new HashMap<>();

    private final Map<String, AccessKey> cache = new ConcurrentHashMap<>();
    private int cachedTokenChars;

    record IssuedCredentials(String accessKeyId, String secret, String token, Principal principal) {
        /** Omits the secret and the token. */
        @Override
        public String toString() {
            return accessKeyId;
        }
    }

    /** Creates sessions for which no keys of issuers are fetched. */
    public Sessions(Identities identities) {
        this(identities, new IssuerKeys());
    }

    public Sessions(Identities identities, IssuerKeys issuerKeys) {
        this.roles = identities.roles();
        this.rules = identities.rules();
        this.issuerKeys = issuerKeys;
        accounts =
                roles.byArn().values().stream()
                        .map(role -> role.principal().accountId())
                        .collect(Collectors.toSet());
        for (Credential key : identities.keys()) {
            userExpiries.merge(
                    key.principal().arn(),
                    key.expires().orElse(Instant.MAX),
                    BinaryOperator.maxBy(Comparator.<Instant>naturalOrder()));
        }
    }

    IamRoles roles() {
        return roles;
    }

    IssuerKeys issuerKeys() {
        return issuerKeys;
    }

    /** Returns when the last key of a user expires. */
    Instant expiryOf(String accountId, String user) {
        return userExpiries.getOrDefault(Principal.user(accountId, user, false).arn(), Instant.MIN);
    }

    /** Returns the role, if it names the caller and has not revoked sessions of that time. */
    Optional<IamRoles.Role> roleFor(String roleArn, SessionGrant.Assumer caller, Instant issued) {
        return Optional.ofNullable(roles.byArn().get(roleArn))
                .filter(role -> !issued.isBefore(role.revokedBefore()) && trusts(role, caller));
    }

    private boolean trusts(IamRoles.Role role, SessionGrant.Assumer assumer) {
        return switch (assumer) {
            case SessionGrant.User(String name) ->
                    role.users().contains(name)
                            && expiryOf(role.principal().accountId(), name).isAfter(Instant.MIN);
            case SessionGrant.Web web ->
                    role.trusts(web.issuer(), web.subject()) && audienceOf(web).isPresent();
            case SessionGrant.Chain(SessionGrant caller) ->
                    roleOf(caller).filter(role::trusts).isPresent();
        };
    }

    /** Returns empty if the issuer or the audience is no longer listed. */
    private Optional<String> audienceOf(SessionGrant.Web web) {
        return Optional.ofNullable(roles.issuers().get(web.issuer()))
                .map(Issuer::audiences)
                .stream()
                .flatMap(List::stream)
                .filter(listed -> web.audience().isEmpty() || listed.equals(web.audience()))
                .findFirst();
    }

    /** Returns the role of a session, if it and all earlier ones of its chain are still valid. */
    private Optional<IamRoles.Role> roleOf(SessionGrant grant) {
        return roleFor(grant.roleArn(), grant.assumer(), grant.issued())
                .filter(role -> tagRefusal(role, grant.tags()).isEmpty());
    }

    /** Returns why the role does not allow the tags. */
    static Optional<String> tagRefusal(IamRoles.Role role, SessionTags tags) {
        if (!tags.haveOnly(role.sessionTags())) {
            return Optional.of("the role's sessionTags do not list the tag");
        }
        return Optional.empty();
    }

    /**
     * Returns the mistakes of a valid session policy.
     *
     * @throws StsException if it has one, and the server is strict
     */
    List<String> review(String policy) {
        List<String> mistakes =
                PolicyReader.review("", Policy.Kind.SESSION, policy, rules.regions())
                        .review()
                        .mistakes()
                        .stream()
                        .map(PolicyMistake::line)
                        .toList();
        if (rules.isStrict() && !mistakes.isEmpty()) {
            throw new StsException("MalformedPolicyDocument", mistakes.getFirst());
        }
        return mistakes;
    }

    IssuedCredentials issue(IamRoles.Role role, SessionGrant grant, int tokenLengthMin) {
        String text = grant.encode(tokenLengthMin - MAC_LENGTH);
        if (text.length() + MAC_LENGTH > TOKEN_LENGTH_MAX) {
            throw new StsException(
                    "PackedPolicyTooLarge",
                    "The session's token with its policy and tags takes %d bytes, and %d are allowed"
                            .formatted(text.length() + MAC_LENGTH, TOKEN_LENGTH_MAX));
        }
        Principal principal;
        try {
            principal = principal(role, grant, text);
        } catch (IllegalArgumentException wrong) {
            throw new StsException("MalformedPolicyDocument", String.valueOf(wrong.getMessage()));
        }
        String id =
                ID_START
                        + principal.accountId()
                        + HexFormat.of().withUpperCase().toHexDigits(new SecureRandom().nextLong());
        SecretKey key = roles.sessionKeys().getFirst();
        return new IssuedCredentials(
                id, secret(key, id, text), text + mac(key, "token", id, text), principal);
    }

    /**
     * Returns the account that an access key ID names, without proof that there is such a session.
     */
    public Optional<String> accountOf(String accessKeyId) {
        return isId(accessKeyId)
                ? Optional.of(accessKeyId.substring(ID_START.length(), ID_ACCOUNT_END))
                        .filter(accounts::contains)
                : Optional.empty();
    }

    /** Returns whether a text has the form of a session's access key ID, and so is no secret. */
    public static boolean isId(String text) {
        return text.startsWith(ID_START) && ID.matcher(text).matches();
    }

    /** Returns the key of a session. The caller compares its token and checks its expiry. */
    public Optional<AccessKey> find(String accessKeyId, String token) {
        AccessKey known = cache.get(accessKeyId);
        if (known != null || token.length() <= MAC_LENGTH || accountOf(accessKeyId).isEmpty()) {
            return Optional.ofNullable(known);
        }
        String text = token.substring(0, token.length() - MAC_LENGTH);
        byte[] given = token.substring(text.length()).getBytes(UTF_8);
        for (SecretKey key : roles.sessionKeys()) {
            if (MessageDigest.isEqual(
                    given, mac(key, "token", accessKeyId, text).getBytes(UTF_8))) {
                SessionGrant grant = SessionGrant.decode(text);
                CredentialStore.Session session =
                        new CredentialStore.Session(token, Optional.of(grant.expires()));
                return roleOf(grant)
                        .map(role -> principal(role, grant, text))
                        .map(principal ->
                                new AccessKey(
                                        secret(key, accessKeyId, text),
                                        principal.accountId(),
                                        Optional.of(session),
                                        principal))
                        .map(found -> remember(accessKeyId, found, token.length()));
            }
        }
        return Optional.empty();
    }

    private synchronized AccessKey remember(String accessKeyId, AccessKey key, int tokenChars) {
        cachedTokenChars += tokenChars;
        if (cachedTokenChars > CACHED_TOKEN_CHARS_MAX) {
            cache.clear();
            cachedTokenChars = tokenChars;
        }
        cache.put(accessKeyId, key);
        return key;
    }

    /**
     * Returns the principal that a session of the role would have, without issuing credentials.
     *
     * @param arn of the role, or of one of its sessions
     * @param subject of a web token; empty for a session of a user
     * @param policy empty for none
     */
    public Optional<Principal> principalOf(
            String arn,
            String sessionName,
            String subject,
            String policy,
            Map<String, String> tags) {
        return roles.named(arn)
                .map(role ->
                        principal(
                                role,
                                new SessionGrant(
                                        role.arn(),
                                        sessionName,
                                        subject.isEmpty()
                                                ? new SessionGrant.User("")
                                                : new SessionGrant.Web(role.issuer(), subject, ""),
                                        Instant.now(),
                                        Instant.MAX,
                                        policy,
                                        new SessionTags(tags, Set.of())),
                                ""));
    }

    private Principal principal(IamRoles.Role role, SessionGrant grant, String encoded) {
        Policy policy =
                grant.policy().isEmpty()
                        ? null
                        : PolicyReader.parse(
                                "the session policy", Policy.Kind.SESSION, grant.policy());
        Map<String, String> claims = new HashMap<>();
        claims.put(ConditionKey.TOKEN_ISSUE_TIME.iamName(), grant.issued().toString());
        if (grant.assumer() instanceof SessionGrant.Web web) {
            String provider = web.issuer().replaceFirst("^https://", "");
            audienceOf(web)
                    .ifPresent(audience -> {
                        claims.put(provider + ":sub", web.subject());
                        claims.put(provider + ":aud", audience);
                    });
        }
        Principal own = role.principal();
        Map<String, String> tags = new HashMap<>(grant.tags().values());
        tags.putAll(own.tags());
        return new Principal(
                own.accountId(),
                own.name(),
                tags,
                own.policies(),
                new Principal.Session(grant.sessionName(), policy, claims, role.path(), encoded),
                false);
    }

    private static String secret(SecretKey key, String accessKeyId, String grant) {
        return mac(key, "secret", accessKeyId, grant).substring(0, SECRET_LENGTH);
    }

    /**
     * Returns an HMAC that also covers the grant's format, so that a token is invalid on a node
     * that cannot read it.
     */
    private static String mac(SecretKey key, String purpose, String accessKeyId, String grant) {
        try {
            Mac mac = Mac.getInstance(key.getAlgorithm());
            mac.init(key);
            return BASE64.encodeToString(
                    mac.doFinal(
                            String.join(
                                            "\n",
                                            SessionGrant.formatOf(grant),
                                            purpose,
                                            accessKeyId,
                                            grant)
                                    .getBytes(UTF_8)));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every Java has HmacSHA256", missing);
        }
    }
}
