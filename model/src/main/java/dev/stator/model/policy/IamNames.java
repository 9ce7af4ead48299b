package dev.stator.model.policy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.model.validation.Misspelling;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The actions and condition keys that AWS has for the services whose calls Stator judges. */
public final class IamNames {
    static final List<String> SERVICES =
            List.of("dynamodb", "lambda", "s3", "sqs", "sts", "stator");

    private static final Map<String, List<String>> LISTS = read();

    private IamNames() {}

    private static Map<String, List<String>> read() {
        Map<String, List<String>> lists = new HashMap<>();
        try (InputStream in = IamNames.class.getResourceAsStream("iam-names.txt")) {
            for (String line :
                    new String(Objects.requireNonNull(in).readAllBytes(), UTF_8).lines().toList()) {
                if (!line.isBlank() && !line.startsWith("#")) {
                    List<String> words = List.of(line.split(" ", -1));
                    List<String> list =
                            lists.computeIfAbsent(words.getFirst(), _ -> new ArrayList<>());
                    words.stream().skip(2).forEach(word -> list.add(words.get(1) + word));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return lists;
    }

    private static List<String> list(String name) {
        return Objects.requireNonNull(LISTS.get(name));
    }

    private static boolean has(String list, String name) {
        return list(list).stream().anyMatch(name::equalsIgnoreCase);
    }

    static List<String> actions() {
        return list("action");
    }

    /** Returns whether DynamoDB has the action for tables, their indexes or their streams. */
    public static boolean isOfResourcePolicies(String action) {
        return action.regionMatches(true, 0, "dynamodb:", 0, "dynamodb:".length())
                && (has("action", action) && !has("elsewhere", action));
    }

    /** A name that ends in a slash is followed by a tag's key. */
    static List<String> conditionKeys() {
        return list("key");
    }

    /** Returns the judged service that a prefix was meant to be, unless it is one of AWS's. */
    static Optional<String> serviceMeantBy(String prefix) {
        String word = prefix.toLowerCase(Locale.ROOT);
        if (SERVICES.contains(word) || has("service", word + ":")) {
            return Optional.empty();
        }
        return word.startsWith("dynamo") || word.equals("ddb")
                ? Optional.of("dynamodb")
                : Misspelling.meant(word.strip(), SERVICES);
    }
}
