package dev.stator.server.config;

import dev.stator.model.policy.Principal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The access keys that clients may sign with: the list {@code credentials}, in the configuration
 * file or in a file of its own.
 */
public final class CredentialsFile {
    public static final int CREDENTIALS_MAX = 10_000;

    private static final int SESSION_TOKEN_LENGTH_MAX = 4096;

    private static final NestedKey<String> ACCESS_KEY_ID =
            NestedKey.text(
                    "accessKeyId",
                    CredentialForms.ACCESS_KEY,
                    "The access key ID, of up to 128 characters.");
    private static final NestedKey<String> SECRET_ACCESS_KEY =
            NestedKey.of(
                    "secretAccessKey",
                    (entry, key) -> secret(entry, key, CredentialForms.SECRET),
                    "Its secret, of up to 256 characters.");
    private static final NestedKey<String> ACCOUNT =
            NestedKey.text(
                            "account",
                            CredentialForms::account,
                            "The account whose tables this key uses: twelve digits.")
                    .orElse(Credential.DEFAULT_ACCOUNT_ID, Credential.DEFAULT_ACCOUNT_ID);
    private static final NestedKey<Optional<String>> SESSION_TOKEN =
            NestedKey.of(
                            "sessionToken",
                            (entry, key) ->
                                    secret(
                                            entry,
                                            key,
                                            CredentialForms.visible(
                                                    "a session token", SESSION_TOKEN_LENGTH_MAX)),
                            "The token of temporary credentials, which each request must carry.")
                    .optional();
    private static final NestedKey<Optional<Instant>> EXPIRES =
            NestedKey.text(
                            "expires",
                            CredentialForms::instant,
                            "With sessionToken: when the key expires, such as 2030-12-31T23:59:59Z.")
                    .optional();
    private static final NestedKey<Boolean> OPERATOR =
            NestedKey.bool(
                    "operator",
                    false,
                    "Whether this key may use all of 'stator admin' and the console's pages about the cluster. A policy can allow single calls, such as stator:ListNodes.");
    private static final NestedKey<Optional<String>> USER =
            NestedKey.text(
                            "user",
                            PrincipalReader.NAME_FORM,
                            "The user's name in ARNs and policies, by default the access key ID. The keys of one user must have the same tags, policies and operator.")
                    .optional();
    private static final NestedKey<Optional<PolicyMode>> MODE =
            NestedKey.text(PolicyMode.KEY, PolicyMode::parse, "enforce or log, for this key alone.")
                    .optional();
    static final List<NestedKey<?>> KEYS =
            List.of(
                    ACCESS_KEY_ID,
                    SECRET_ACCESS_KEY,
                    ACCOUNT,
                    SESSION_TOKEN,
                    EXPIRES,
                    OPERATOR,
                    USER,
                    PrincipalReader.TAGS,
                    PrincipalReader.POLICIES,
                    MODE);

    static final String KEY = "credentialsFile";

    private static final String LIST = "credentials";
    private static final List<String> TOP_KEYS =
            List.of(
                    LIST,
                    PolicyMode.KEY,
                    IamRolesReader.ROLES,
                    IamRolesReader.ISSUERS,
                    IamRolesReader.SESSION_KEYS);

    /**
     * The parsed file.
     *
     * @param strictError the error that only a strict server finds in the text
     */
    private record ParsedFile(ConfigSection top, Optional<String> strictError) {}

    /** Loads the content, and passes the file that it reads to the given listener. */
    private final Function<Consumer<Path>, ParsedFile> content;

    private final CredentialRules rules;

    private CredentialsFile(Function<Consumer<Path>, ParsedFile> content, CredentialRules rules) {
        this.content = content;
        this.rules = rules;
    }

    CredentialsFile withRules(CredentialRules other) {
        return new CredentialsFile(content, other);
    }

    /**
     * Returns the credentials in a separate file, which holds the list alone or under its key.
     * Loading rejects a file without access keys, because an empty list would admit every client.
     */
    public static CredentialsFile at(Path file) {
        String name = file.toString();
        return new CredentialsFile(
                onOpen -> {
                    onOpen.accept(file);
                    String text = TextFile.read(file);
                    ConfigSection top =
                            new ConfigSection(YamlDocument.parseList(text, name, LIST), name, "");
                    top.refuseOtherKeys(TOP_KEYS);
                    if (!top.has(LIST) || top.isEmptyList(LIST)) {
                        throw top.refuse(LIST, "names no access key");
                    }
                    return new ParsedFile(top, YamlDocument.strictErrorOf(text, name));
                },
                CredentialRules.LENIENT);
    }

    /** Returns the list in the configuration file. Only the files that it names can change. */
    static Optional<CredentialsFile> inline(ConfigSection top, String key) {
        if (!top.has(key)) {
            return Optional.empty();
        }
        if (top.has(KEY)) {
            throw top.refuse(key, "contradicts " + KEY);
        }
        if (top.isEmptyList(key)) {
            throw top.refuse(key, "names no access key; leave the key out to accept every one");
        }
        return Optional.of(
                new CredentialsFile(
                        _ -> new ParsedFile(top, Optional.empty()), CredentialRules.LENIENT));
    }

    public static Identities read(Path file) {
        return at(file).load(_ -> {});
    }

    /**
     * Reads the files as they are now.
     *
     * @param onOpen receives each file before it is read
     * @throws ConfigException if one of them cannot be used
     */
    public Identities load(Consumer<Path> onOpen) {
        ParsedFile read = content.apply(onOpen);
        ConfigSection top = read.top();
        PrincipalReader reader = new PrincipalReader(onOpen, rules.regions());
        List<Credential> keys = credentials(top, reader);
        PolicyMode mode = top.parsed(PolicyMode.KEY, PolicyMode::parse).orElse(PolicyMode.ENFORCE);
        IamRoles roles = IamRolesReader.read(top, reader);
        Map<String, PolicyMode> modes = new HashMap<>();
        List<CredentialWarnings.SuspectSecret> secrets = new ArrayList<>();
        List<String> strictErrors = new ArrayList<>(read.strictError().stream().toList());
        for (ConfigSection entry : top.sections(LIST, CREDENTIALS_MAX)) {
            String id = ACCESS_KEY_ID.in(entry);
            MODE.in(entry).ifPresent(own -> modes.put(id, own));
            Stream.of(SECRET_ACCESS_KEY.key(), SESSION_TOKEN.key())
                    .filter(key -> isUnsetVariable(entry, key))
                    .findFirst()
                    .ifPresent(key ->
                            secrets.add(
                                    new CredentialWarnings.SuspectSecret(
                                            id,
                                            "%s: the secret of the key %s looks like a variable, and is taken as it is; a variable is written ${NAME}"
                                                    .formatted(entry.locationOf(key), id))));
            Stream.of(ACCOUNT.key(), PrincipalReader.POLICIES.key())
                    .filter(key -> !entry.has(key))
                    .forEach(key ->
                            strictErrors.add(
                                    "%s: is missing; a strict server needs it for the key %s"
                                            .formatted(entry.locationOf(key), id)));
        }
        CredentialWarnings warnings =
                new CredentialWarnings(
                        reader.mistakes(Identities.namesOf(keys, roles)),
                        secrets,
                        strictErrors,
                        reader.warnings());
        if (rules.isStrict() && !warnings.refusals().isEmpty()) {
            throw new ConfigException(
                    warnings.refusals().getFirst()
                            + " (the server is strict; 'stator check' lists all that it refuses)");
        }
        return new Identities(
                keys,
                roles,
                mode,
                modes,
                rules,
                warnings,
                reader.fingerprint(top, TOP_KEYS),
                Rights.of(top, TOP_KEYS, reader));
    }

    private static Optional<String> secret(
            ConfigSection entry, String key, Function<String, String> form) {
        return isUnsetVariable(entry, key) ? entry.verbatim(key, form) : entry.parsed(key, form);
    }

    /**
     * Returns whether a value looks like {@code $NAME} and no such variable is set. A random secret
     * can have this form, so it is used verbatim.
     */
    private static boolean isUnsetVariable(ConfigSection entry, String key) {
        return entry.valueOf(key) instanceof YamlNode.Scalar(String text, int _)
                && text.matches("\\$[A-Z_][A-Z0-9_]+")
                && System.getenv(text.substring(1)) == null;
    }

    private static List<Credential> credentials(ConfigSection top, PrincipalReader reader) {
        List<Credential> credentials = new ArrayList<>();
        Set<String> keys = new LinkedHashSet<>();
        Map<String, String> rightsByUser = new HashMap<>();
        for (ConfigSection section : top.sections(LIST, CREDENTIALS_MAX)) {
            Credential credential = credential(section, reader);
            NestedKey.refuseOthers(section, KEYS);
            if (!keys.add(credential.accessKeyId())) {
                throw section.refuse(
                        ACCESS_KEY_ID.key(), "'" + credential.accessKeyId() + "' is given twice");
            }
            Principal user = credential.principal();
            String rights =
                    user.isOperator()
                            + reader.fingerprint(
                                    section,
                                    List.of(
                                            PrincipalReader.TAGS.key(),
                                            PrincipalReader.POLICIES.key()));
            if (!rightsByUser.computeIfAbsent(user.arn(), _ -> rights).equals(rights)) {
                throw section.refuse(
                        USER.key(),
                        "another key of '%s' has other tags, policies or operator; give both the same, or name another user"
                                .formatted(user.name()));
            }
            credentials.add(credential);
        }
        return credentials;
    }

    private static Credential credential(ConfigSection section, PrincipalReader reader) {
        String id = ACCESS_KEY_ID.in(section);
        Credential credential =
                new Credential(
                        id,
                        SECRET_ACCESS_KEY.in(section),
                        SESSION_TOKEN.in(section),
                        EXPIRES.in(section),
                        reader.read(
                                section,
                                ACCOUNT.in(section),
                                USER.in(section).orElse(id),
                                OPERATOR.in(section)));
        if (credential.expires().isPresent() && credential.sessionToken().isEmpty()) {
            throw section.refuse(EXPIRES.key(), "is for keys with a sessionToken only");
        }
        return credential;
    }
}
