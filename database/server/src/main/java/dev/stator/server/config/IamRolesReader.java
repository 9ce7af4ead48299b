package dev.stator.server.config;

import dev.stator.model.policy.Principal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** Reads the keys {@code iamRoles}, {@code issuers} and {@code sessionKeys} of the credentials. */
final class IamRolesReader {
    static final String ROLES = "iamRoles";
    static final String ISSUERS = "issuers";
    static final String SESSION_KEYS = "sessionKeys";

    private static final int ROLES_MAX = 1_000;
    private static final int ISSUERS_MAX = 100;
    private static final int NAMES_MAX = 1_000;
    private static final int ACCEPTED_KEYS_MAX = 3;
    private static final int PATH_LENGTH_MAX = 512;
    private static final int DURATION_SECONDS_MIN = 3_600;
    private static final int DURATION_SECONDS_MAX = 43_200;

    private static final NestedKey<String> NAME =
            NestedKey.text(
                    "name",
                    PrincipalReader.NAME_FORM,
                    "The role's ARN is arn:aws:iam::ACCOUNT:role/NAME.");
    private static final NestedKey<String> PATH =
            NestedKey.text(
                            "path",
                            IamRolesReader::path,
                            "Stands before the name in the ARN, such as /service-role/. The ARNs of sessions have no path.")
                    .orElse("/", "/");
    private static final NestedKey<String> ACCOUNT =
            NestedKey.text(
                            "account",
                            CredentialForms::account,
                            "The account whose tables the role uses.")
                    .orElse(Credential.DEFAULT_ACCOUNT_ID, Credential.DEFAULT_ACCOUNT_ID);
    private static final NestedKey<Boolean> POLICIES =
            NestedKey.of(
                    PrincipalReader.POLICIES.key(),
                    (entry, key) -> Optional.of(true).filter(_ -> entry.has(key)),
                    "As for an access key. Sessions follow each change of them.");
    private static final NestedKey<List<String>> USERS =
            names(
                    "users",
                    Function.identity(),
                    "The users of that account who may call AssumeRole, unless their own policies deny it.");
    private static final NestedKey<List<String>> CALLING_ROLES =
            names(
                    "roles",
                    PrincipalReader.NAME_FORM,
                    "The names of the roles of that account whose sessions may call AssumeRole, unless their policies deny it. A session policy must allow it.");
    private static final NestedKey<String> ROLE_ISSUER =
            NestedKey.text(
                            "issuer",
                            Issuer.CLAIM_FORM,
                            "The one of 'issuers' whose tokens have the subjects.")
                    .orElse("", "");
    private static final NestedKey<List<String>> SUBJECTS =
            names(
                    "subjects",
                    IamRolesReader::subject,
                    "The values of a token's claim sub that may call AssumeRoleWithWebIdentity. A * at the end matches any rest.");
    private static final NestedKey<List<String>> SESSION_TAGS =
            names(
                    "sessionTags",
                    IamRolesReader::lowerCase,
                    "The tag keys to which a caller or its web token may give any value, for aws:PrincipalTag. Inherited transitive tags must be listed too.");
    private static final NestedKey<Integer> MAX_DURATION =
            NestedKey.text(
                            "maxSessionDuration",
                            IamRolesReader::duration,
                            "The longest session in seconds, up to 43200.")
                    .orElse(DURATION_SECONDS_MIN, Integer.toString(DURATION_SECONDS_MIN));
    private static final NestedKey<Instant> REVOKE_BEFORE =
            NestedKey.text(
                            "revokeSessionsBefore",
                            CredentialForms::instant,
                            "Ends the sessions that began before this time, such as 2030-12-31T23:59:59Z.")
                    .orElse(Instant.MIN, "");
    static final List<NestedKey<?>> ROLE_KEYS =
            List.of(
                    NAME,
                    PATH,
                    ACCOUNT,
                    PrincipalReader.TAGS,
                    POLICIES,
                    USERS,
                    CALLING_ROLES,
                    ROLE_ISSUER,
                    SUBJECTS,
                    SESSION_TAGS,
                    MAX_DURATION,
                    REVOKE_BEFORE);

    private static final NestedKey<SecretKey> CURRENT =
            NestedKey.text(
                    "current",
                    IamRolesReader::sessionKey,
                    "Signs new sessions: 64 hexadecimal digits, as from 'openssl rand -hex 32'. Whoever has it can assume every role.");
    private static final NestedKey<List<SecretKey>> ACCEPTED =
            NestedKey.words(
                            "accepted",
                            words -> each(words, ACCEPTED_KEYS_MAX, IamRolesReader::sessionKey),
                            "Up to 3 further keys whose sessions are accepted: the next key and the previous one of a rotation.")
                    .orElse(List.of(), "");
    static final List<NestedKey<?>> SESSION_KEY_KEYS = List.of(CURRENT, ACCEPTED);

    private IamRolesReader() {}

    static IamRoles read(ConfigSection top, PrincipalReader reader) {
        Map<String, Issuer> issuers = new HashMap<>();
        for (ConfigSection entry : top.sections(ISSUERS, ISSUERS_MAX)) {
            Issuer issuer = Issuer.read(entry, reader);
            if (issuers.put(issuer.name(), issuer) != null) {
                throw entry.refuse(
                        Issuer.NAME.key(), "is given twice; one entry can list several audiences");
            }
        }
        Map<String, IamRoles.Role> roles = new HashMap<>();
        Set<String> names = new HashSet<>();
        for (ConfigSection entry : top.sections(ROLES, ROLES_MAX)) {
            IamRoles.Role role = role(entry, reader, issuers.keySet());
            // The ARN of a session has no path, so a name must be unique without it.
            if (!names.add(role.principal().accountId() + role.principal().name())) {
                throw entry.refuse(NAME.key(), "is given twice");
            }
            roles.put(role.arn(), role);
        }
        List<SecretKey> keys = new ArrayList<>();
        top.section(SESSION_KEYS)
                .ifPresent(section -> {
                    NestedKey.refuseOthers(section, SESSION_KEY_KEYS);
                    keys.add(CURRENT.in(section));
                    keys.addAll(ACCEPTED.in(section));
                });
        if (!roles.isEmpty() && keys.isEmpty()) {
            throw top.refuse(
                    ROLES,
                    "need 'sessionKeys: {current: KEY}'; create the key with 'openssl rand -hex 32'");
        }
        return new IamRoles(Map.copyOf(roles), Map.copyOf(issuers), List.copyOf(keys));
    }

    /**
     * Reads a role. It may trust no caller, or users that were removed: rejecting the file would
     * keep their old rights in force.
     */
    private static IamRoles.Role role(
            ConfigSection entry, PrincipalReader reader, Set<String> issuers) {
        NestedKey.refuseOthers(entry, ROLE_KEYS);
        POLICIES.in(entry);
        Principal principal = reader.read(entry, ACCOUNT.in(entry), NAME.in(entry), false);
        IamRoles.Role role =
                new IamRoles.Role(
                        principal,
                        PATH.in(entry),
                        USERS.in(entry),
                        CALLING_ROLES.in(entry),
                        ROLE_ISSUER.in(entry),
                        SUBJECTS.in(entry),
                        Set.copyOf(SESSION_TAGS.in(entry)),
                        MAX_DURATION.in(entry),
                        REVOKE_BEFORE.in(entry));
        if (!role.subjects().isEmpty() && !issuers.contains(role.issuer())) {
            throw entry.refuse(ROLE_ISSUER.key(), "must name one of 'issuers', for the subjects");
        }
        if (principal.tags().keySet().stream()
                .map(IamRolesReader::lowerCase)
                .anyMatch(role.sessionTags()::contains)) {
            throw entry.refuse(SESSION_TAGS.key(), "must not name a tag of the role");
        }
        return role;
    }

    private static NestedKey<List<String>> names(
            String key, Function<String, String> form, String help) {
        return NestedKey.<List<String>>of(
                        key,
                        (entry, _) ->
                                entry.isEmptyList(key)
                                        ? Optional.empty()
                                        : entry.parsedWords(
                                                key, words -> each(words, NAMES_MAX, form)),
                        help)
                .orElse(List.of(), "");
    }

    private static <T> List<T> each(List<String> words, int max, Function<String, T> form) {
        if (words.size() > max) {
            throw new ConfigException("has more than " + max + " entries");
        }
        return words.stream().map(String::strip).map(form).toList();
    }

    private static String lowerCase(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    private static String path(String text) {
        if (text.length() > PATH_LENGTH_MAX || !text.matches("/([!-~]+/)?")) {
            throw new ConfigException(
                    "'%s' is not a path such as /service-role/, of up to %d visible ASCII characters"
                            .formatted(text, PATH_LENGTH_MAX));
        }
        return text;
    }

    private static String subject(String text) {
        if (!text.matches("[^*]+\\*?|\\*")) {
            throw new ConfigException("'" + text + "' is empty, or has a * before its end");
        }
        return text;
    }

    private static int duration(String text) {
        int seconds = text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
        if (seconds < DURATION_SECONDS_MIN || seconds > DURATION_SECONDS_MAX) {
            throw new ConfigException(
                    "'%s' is not a number of seconds from %d to %d"
                            .formatted(text, DURATION_SECONDS_MIN, DURATION_SECONDS_MAX));
        }
        return seconds;
    }

    private static SecretKey sessionKey(String text) {
        if (!text.matches("[0-9a-fA-F]{64}")) {
            throw new ConfigException(
                    "is not a key of 64 hexadecimal digits; create one with 'openssl rand -hex 32'");
        }
        return new SecretKeySpec(HexFormat.of().parseHex(text), "HmacSHA256");
    }
}
