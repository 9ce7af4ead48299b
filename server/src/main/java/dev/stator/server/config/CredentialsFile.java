package dev.stator.server.config;

import dev.stator.model.policy.Principal;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The access keys that clients may sign with: the list {@code credentials}, in the configuration
 * file or in a file of its own.
 */
public final class CredentialsFile {
    public static final int CREDENTIALS_MAX = 10_000;

    private static final int ACCESS_KEY_LENGTH_MAX = 128;
    private static final int SECRET_LENGTH_MAX = 256;
    private static final int SESSION_TOKEN_LENGTH_MAX = 4096;

    static final Function<String, String> ACCESS_KEY_FORM =
            visible("an access key id", ACCESS_KEY_LENGTH_MAX);
    static final Function<String, String> SECRET_FORM =
            visible("a secret access key", SECRET_LENGTH_MAX);

    private static final NestedKey<String> ACCESS_KEY_ID =
            NestedKey.text(
                    "accessKeyId", ACCESS_KEY_FORM, "The access key ID, of up to 128 characters.");
    private static final NestedKey<String> SECRET_ACCESS_KEY =
            NestedKey.text("secretAccessKey", SECRET_FORM, "Its secret, of up to 256 characters.");
    private static final NestedKey<String> ACCOUNT =
            NestedKey.text(
                            "account",
                            CredentialsFile::account,
                            "The account whose tables this key uses: twelve digits.")
                    .orElse(Credential.DEFAULT_ACCOUNT_ID, Credential.DEFAULT_ACCOUNT_ID);
    private static final NestedKey<Optional<String>> SESSION_TOKEN =
            NestedKey.text(
                            "sessionToken",
                            visible("a session token", SESSION_TOKEN_LENGTH_MAX),
                            "The token of temporary credentials, which each request must carry.")
                    .optional();
    private static final NestedKey<Optional<Instant>> EXPIRES =
            NestedKey.text(
                            "expires",
                            CredentialsFile::instant,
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
                    PrincipalReader.POLICIES);

    static final String KEY = "credentialsFile";

    private static final String LIST = "credentials";
    private static final List<String> TOP_KEYS =
            List.of(
                    LIST,
                    PolicyMode.KEY,
                    RolesReader.ROLES,
                    RolesReader.ISSUERS,
                    RolesReader.SESSION_KEYS);

    /** Gives the top level of the file, and tells which file it reads for that. */
    private final Function<Consumer<Path>, ConfigSection> content;

    private CredentialsFile(Function<Consumer<Path>, ConfigSection> content) {
        this.content = content;
    }

    /**
     * Returns a file of its own: the list alone, or under its key. One without any access key is
     * refused: taken at its word it would let everybody in.
     */
    public static CredentialsFile at(Path file) {
        String name = file.toString();
        return new CredentialsFile(opened -> {
            opened.accept(file);
            ConfigSection top =
                    new ConfigSection(
                            YamlDocument.parseList(TextFile.read(file), name, LIST), name, "");
            top.refuseOtherKeys(TOP_KEYS);
            if (!top.has(LIST) || top.isEmptyList(LIST)) {
                throw top.refuse(LIST, "names no access key");
            }
            return top;
        });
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
        return Optional.of(new CredentialsFile(_ -> top));
    }

    public static Identities read(Path file) {
        return at(file).load(_ -> {});
    }

    /**
     * Reads the files as they are now.
     *
     * @param opened is told each file before it is read
     * @throws ConfigException if one of them cannot be used
     */
    public Identities load(Consumer<Path> opened) {
        return identities(content.apply(opened), new PrincipalReader(opened));
    }

    private static Identities identities(ConfigSection top, PrincipalReader reader) {
        List<Credential> keys = credentials(top, reader);
        PolicyMode mode = top.parsed(PolicyMode.KEY, PolicyMode::parse).orElse(PolicyMode.ENFORCE);
        return new Identities(
                keys,
                RolesReader.read(top, reader),
                mode,
                reader.warnings(),
                reader.fingerprint(top, TOP_KEYS),
                Rights.of(top, TOP_KEYS, reader));
    }

    private static List<Credential> credentials(ConfigSection top, PrincipalReader reader) {
        List<Credential> credentials = new ArrayList<>();
        Set<String> keys = new LinkedHashSet<>();
        Map<String, String> rightsOfUsers = new HashMap<>();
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
            if (!rightsOfUsers.computeIfAbsent(user.arn(), _ -> rights).equals(rights)) {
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

    static String account(String text) {
        if (!text.matches("[0-9]{12}")) {
            throw new ConfigException("'" + text + "' is not an account of 12 digits");
        }
        return text;
    }

    static Instant instant(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException e) {
            throw new ConfigException("'" + text + "' is not a time such as 2030-12-31T23:59:59Z");
        }
    }

    /** The value is not repeated in the message: it may be a secret. */
    static Function<String, String> visible(String what, int lengthMax) {
        return text -> {
            if (text.length() > lengthMax || !text.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
                throw new ConfigException(
                        "is not %s of 1 to %d visible ASCII characters".formatted(what, lengthMax));
            }
            return text;
        };
    }
}
