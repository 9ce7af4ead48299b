package dev.stator.server.config;

import dev.stator.model.policy.Policy;
import dev.stator.model.policy.PolicyMistake;
import dev.stator.model.policy.PolicyReview;
import dev.stator.model.policy.Principal;
import dev.stator.server.endpoint.json.PolicyReader;
import dev.stator.server.endpoint.json.ReviewedPolicy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the tags and policies of users and roles, and the files that they name. One reader serves
 * one load of the credentials, in which each file is read once.
 */
final class PrincipalReader {
    private static final int TAGS_MAX = 50;
    private static final int TAG_KEY_LENGTH_MAX = 128;
    private static final int TAG_VALUE_LENGTH_MAX = 256;
    private static final int POLICIES_MAX = 20;
    private static final int FILES_MAX = 1_000;

    static final Function<String, String> NAME_FORM = PrincipalReader::name;

    static final NestedKey<Map<String, String>> TAGS =
            NestedKey.of(
                            "tags",
                            (entry, key) -> entry.section(key).map(PrincipalReader::tags),
                            "Up to 50 keys with their values, for aws:PrincipalTag in policies.")
                    .orElse(Map.of(), "");
    static final NestedKey<Optional<List<YamlNode>>> POLICIES =
            NestedKey.of(
                            "policies",
                            (entry, key) -> entry.elements(key, POLICIES_MAX),
                            "Up to 20 IAM policies, each a document or the name of a JSON file. An empty list allows nothing. Without this key, everything in the account is allowed.")
                    .optional();

    private final Consumer<Path> onOpen;
    private final List<String> regions;
    private final List<ReviewedPolicy> reviewed = new ArrayList<>();
    private final Map<String, String> texts = new HashMap<>();
    private final Map<String, String> digests = new HashMap<>();
    private final Map<String, Policy> policiesOfFiles = new HashMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    /**
     * Creates a reader.
     *
     * @param onOpen receives each file before it is read
     */
    PrincipalReader(Consumer<Path> onOpen, List<String> regions) {
        this.onOpen = onOpen;
        this.regions = regions;
    }

    Principal read(ConfigSection entry, String account, String name, boolean isOperator) {
        List<Policy> policies =
                POLICIES.in(entry).map(listed -> policies(entry, name, listed)).orElse(null);
        Principal principal =
                new Principal(account, name, TAGS.in(entry), policies, null, isOperator);
        Stream.ofNullable(policies)
                .flatMap(List::stream)
                .filter(policy -> policy.deniesOtherAccounts(principal))
                .forEach(policy ->
                        warnings.add(
                                "%s: a Deny names no resource of account %s, so it never matches"
                                        .formatted(policy.name(), account)));
        return principal;
    }

    /** See {@link ReviewedPolicy#mistakes}. */
    List<PolicyMistake> mistakes(PolicyReview.KnownPrincipals known) {
        return reviewed.stream().flatMap(it -> it.mistakes(known).stream()).toList();
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    private static String name(String text) {
        if (!text.matches("[\\w+=,.@-]{1,64}")) {
            throw new ConfigException(
                    "'" + text + "' is not a name of 1 to 64 letters, digits and _+=,.@-");
        }
        return text;
    }

    private static Map<String, String> tags(ConfigSection section) {
        Map<String, String> tags = new HashMap<>();
        Set<String> seen = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        for (String key : section.keys()) {
            String value = section.parsed(key, text -> text).orElseThrow();
            if (key.length() > TAG_KEY_LENGTH_MAX || value.length() > TAG_VALUE_LENGTH_MAX) {
                throw section.refuse(
                        key,
                        "a tag's key has at most %d characters, and its value %d"
                                .formatted(TAG_KEY_LENGTH_MAX, TAG_VALUE_LENGTH_MAX));
            }
            if (!seen.add(key)) {
                throw section.refuse(key, "is given twice; policies ignore the case of tag keys");
            }
            if (seen.size() > TAGS_MAX) {
                throw section.refuse(key, "at most " + TAGS_MAX + " tags are allowed");
            }
            tags.put(key, value);
        }
        return Map.copyOf(tags);
    }

    private List<Policy> policies(ConfigSection entry, String owner, List<YamlNode> listed) {
        List<Policy> policies = new ArrayList<>();
        for (YamlNode node : listed) {
            String key = POLICIES.key() + "[" + policies.size() + "]";
            try {
                policies.add(policy(entry, key + " of " + owner, node));
            } catch (ConfigException e) {
                throw entry.refuse(key, node, e.line());
            }
        }
        return List.copyOf(policies);
    }

    private Policy policy(ConfigSection entry, String name, YamlNode node) {
        if (!(node instanceof YamlNode.Scalar(String text, int _))) {
            IdentityHashMap<Object, String> locations = new IdentityHashMap<>();
            Object document =
                    document(node, (value, at) -> locations.put(value, entry.location(at)));
            return checked(
                    "",
                    () ->
                            ReviewedPolicy.of(
                                    Policy.of(name, Policy.Kind.IDENTITY, document),
                                    document,
                                    regions,
                                    value ->
                                            locations.getOrDefault(value, entry.location(node))
                                                    + ": "
                                                    + name));
        }
        if (text.strip().startsWith("{")) {
            return checked(
                    "",
                    () -> {
                        ReviewedPolicy read =
                                PolicyReader.review(
                                        name, Policy.Kind.IDENTITY, text.strip(), regions);
                        return new ReviewedPolicy(
                                read.policy(),
                                read.review(),
                                _ -> entry.location(node) + ": " + name);
                    });
        }
        if (text.isEmpty() || text.startsWith("arn:")) {
            throw new ConfigException("expected a policy document or the name of a JSON file");
        }
        String file = ConfigSection.expanded(text);
        String json = file(entry, file);
        return policiesOfFiles.computeIfAbsent(
                file,
                _ ->
                        checked(
                                entry.path(file) + ": ",
                                () ->
                                        PolicyReader.review(
                                                file, Policy.Kind.IDENTITY, json, regions)));
    }

    private Policy checked(String location, Supplier<ReviewedPolicy> parse) {
        try {
            reviewed.add(parse.get());
            Policy policy = reviewed.getLast().policy();
            policy.warnings().forEach(warning -> warnings.add(policy.name() + ": " + warning));
            return policy;
        } catch (IllegalArgumentException e) {
            throw new ConfigException(location + e.getMessage());
        }
    }

    /**
     * Converts an inline policy to maps, lists and texts. Environment variables are not expanded,
     * because policies have variables of their own.
     */
    private static Object document(YamlNode node, BiConsumer<Object, YamlNode> onConverted) {
        Object document =
                switch (node) {
                    case YamlNode.Scalar scalar -> scalar.text();
                    case YamlNode.Sequence list ->
                            list.elements().stream()
                                    .map(each -> document(each, onConverted))
                                    .toList();
                    case YamlNode.Mapping mapping -> {
                        Map<String, Object> members = new LinkedHashMap<>();
                        mapping.entries()
                                .forEach((key, value) ->
                                        members.put(key, document(value, onConverted)));
                        yield members;
                    }
                };
        onConverted.accept(document, node);
        return document;
    }

    /** Returns the text of a file that an entry names. */
    String file(ConfigSection entry, String name) {
        String text = texts.get(name);
        if (text == null) {
            if (texts.size() == FILES_MAX) {
                throw new ConfigException("at most " + FILES_MAX + " files may be named");
            }
            onOpen.accept(entry.path(name));
            text = TextFile.read(entry.path(name)).replaceFirst("^\ufeff", "");
            texts.put(name, text);
            digests.put(name, sha256(text));
        }
        return text;
    }

    /** Returns the SHA-256 of the file of that name, if one has been read. */
    Optional<String> digestOfFile(String name) {
        return Optional.ofNullable(digests.get(name));
    }

    /**
     * Returns a digest of some keys of an entry, in which order does not count. A file that has
     * been read counts by its content, and a variable by its value.
     */
    String fingerprint(ConfigSection entry, List<String> keys) {
        return unordered(
                keys.stream()
                        .flatMap(key ->
                                Stream.ofNullable(entry.valueOf(key))
                                        .map(value -> sha256(key) + digest(value))));
    }

    private String digest(YamlNode node) {
        return switch (node) {
            case YamlNode.Scalar(String written, int _) -> {
                String text = ConfigSection.variableOrText(written);
                yield digests.getOrDefault(text, sha256(text));
            }
            case YamlNode.Sequence list -> unordered(list.elements().stream().map(this::digest));
            case YamlNode.Mapping mapping ->
                    unordered(
                            mapping.entries().entrySet().stream()
                                    .map(each -> sha256(each.getKey()) + digest(each.getValue())));
        };
    }

    private static String unordered(Stream<String> digests) {
        return sha256(digests.sorted().collect(Collectors.joining(",", "[", "]")));
    }

    private static String sha256(String text) {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-256")
                                    .digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
