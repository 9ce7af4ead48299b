package dev.stator.server.config;

import dev.stator.interchange.json.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The entries of the credentials as they are written, so that two loads can be compared. It follows
 * the YAML, and so covers every key that the file can have.
 */
public record Rights(SortedMap<EntryKey, SortedMap<String, FieldValue>> entries) {
    /** The section that lists the access keys. */
    private static final String KEYS = "credentials";

    /** The keys whose values may be shown. Any other is treated as a secret. */
    private static final Set<String> SHOWN =
            Set.of(
                    """
                    accessKeyId account expires operator user tags policies policyMode
                    name users issuer subjects sessionTags maxSessionDuration revokeSessionsBefore
                    path roles audience keysFile authority
                    """
                            .split("\\s+"));

    /** The keys of URLs, which are shown unless they have a part that may be a secret. */
    private static final Set<String> URLS = Set.of("keysUrl", "proxy");

    /** A longer value is shown by its digest. */
    private static final int SHOWN_LENGTH_MAX = 2_048;

    /**
     * Identifies an entry.
     *
     * @param section a top-level key
     * @param name empty unless the section is a list
     */
    public record EntryKey(String section, String name) implements Comparable<EntryKey> {
        private static final Comparator<EntryKey> ORDER =
                Comparator.comparing(EntryKey::section).thenComparing(EntryKey::name);

        @Override
        public int compareTo(EntryKey other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * The value of one key of an entry.
     *
     * @param digest a hash of the content, including the files that it refers to; empty if it is
     *     unknown. A secret's digest must stay in memory, because guesses could be tested against
     *     it
     * @param shown the value for display; empty for a secret
     */
    public record FieldValue(String digest, Optional<Json> shown) {
        public boolean differsFrom(FieldValue other) {
            return !digest.isEmpty() && !other.digest.isEmpty() && !digest.equals(other.digest);
        }

        @Override
        public String toString() {
            return shown.map(Json::serialize).orElse("(secret)");
        }
    }

    /** Returns the rights of a server without credentials. */
    public static Rights ofAnyKey(PolicyMode mode) {
        Rights rights = new Rights(new TreeMap<>());
        if (mode == PolicyMode.LOG) {
            FieldValue log = new FieldValue("log", Optional.of(new Json.Text("log")));
            rights.entries.put(
                    new EntryKey(PolicyMode.KEY, ""), new TreeMap<>(Map.of(PolicyMode.KEY, log)));
        }
        return rights;
    }

    /**
     * Collects the entries of the given sections.
     *
     * @param reader must have read all files that these sections refer to
     */
    static Rights of(ConfigSection top, List<String> sections, PrincipalReader reader) {
        SortedMap<EntryKey, SortedMap<String, FieldValue>> entries = new TreeMap<>();
        for (String section : sections) {
            switch (top.valueOf(section)) {
                case null -> {}
                case YamlNode.Scalar _ ->
                        entries.put(
                                new EntryKey(section, ""), values(top, List.of(section), reader));
                case YamlNode.Mapping _ -> {
                    ConfigSection one = top.section(section).orElseThrow();
                    entries.put(new EntryKey(section, ""), values(one, one.keys(), reader));
                }
                case YamlNode.Sequence _ -> {
                    for (ConfigSection each : top.sections(section, Integer.MAX_VALUE)) {
                        EntryKey entry = new EntryKey(section, nameOf(each));
                        for (int i = 2; entries.containsKey(entry); i++) {
                            entry = new EntryKey(section, nameOf(each) + "#" + i);
                        }
                        entries.put(entry, values(each, each.keys(), reader));
                    }
                }
            }
        }
        return new Rights(entries);
    }

    /**
     * Returns an entry's name. That of a role includes the account, because it is unique only
     * there.
     */
    private static String nameOf(ConfigSection entry) {
        String account = textOf(entry, "account").orElse(Credential.DEFAULT_ACCOUNT_ID);
        return Stream.of(
                        textOf(entry, "accessKeyId"),
                        textOf(entry, "name").map(name -> account + "/" + name),
                        textOf(entry, "issuer"))
                .flatMap(Optional::stream)
                .findFirst()
                .orElse("");
    }

    private static Optional<String> textOf(ConfigSection entry, String key) {
        return entry.verbatim(key, ConfigSection::variableOrText);
    }

    private static SortedMap<String, FieldValue> values(
            ConfigSection entry, List<String> keys, PrincipalReader reader) {
        SortedMap<String, FieldValue> values = new TreeMap<>();
        for (String key : keys) {
            String digest = reader.fingerprint(entry, List.of(key));
            Optional<Json> shown =
                    Optional.ofNullable(entry.valueOf(key))
                            .filter(_ -> isShown(entry, key))
                            .map(node -> shown(node, reader))
                            .map(json ->
                                    json.serialize().length() > SHOWN_LENGTH_MAX
                                            ? new Json.Obj(List.of(text("digest", digest)))
                                            : json);
            values.put(key, new FieldValue(digest, shown));
        }
        return values;
    }

    private static boolean isShown(ConfigSection entry, String key) {
        return URLS.contains(key)
                ? textOf(entry, key).filter(url -> url.matches("[^@?#]*")).isPresent()
                : SHOWN.contains(key);
    }

    /**
     * Converts a value for display. A mapping in a list is a policy, in which environment variables
     * are not expanded.
     */
    private static Json shown(YamlNode node, PrincipalReader reader) {
        return switch (node) {
            case YamlNode.Scalar(String written, int _) -> {
                String text = ConfigSection.variableOrText(written);
                yield reader.digestOfFile(text)
                        .<Json>map(
                                it -> new Json.Obj(List.of(text("file", text), text("sha256", it))))
                        .orElse(new Json.Text(text));
            }
            case YamlNode.Sequence list ->
                    new Json.Arr(
                            list.elements().stream()
                                    .map(each ->
                                            each instanceof YamlNode.Scalar
                                                    ? shown(each, reader)
                                                    : verbatim(each))
                                    .toList());
            case YamlNode.Mapping mapping -> object(mapping, each -> shown(each, reader));
        };
    }

    private static Json verbatim(YamlNode node) {
        return switch (node) {
            case YamlNode.Scalar scalar -> new Json.Text(scalar.text());
            case YamlNode.Sequence list ->
                    new Json.Arr(list.elements().stream().map(Rights::verbatim).toList());
            case YamlNode.Mapping mapping -> object(mapping, Rights::verbatim);
        };
    }

    private static Json object(YamlNode.Mapping mapping, Function<YamlNode, Json> convert) {
        return new Json.Obj(
                mapping.entries().entrySet().stream()
                        .map(each -> new Json.Member(each.getKey(), convert.apply(each.getValue())))
                        .toList());
    }

    private static Json.Member text(String name, String text) {
        return new Json.Member(name, new Json.Text(text));
    }

    public boolean acceptsAnyKey() {
        return entries.keySet().stream().noneMatch(entry -> entry.section.equals(KEYS));
    }
}
