package dev.stator.server.security.sts;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import java.net.URLDecoder;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The parameters of a call of STS. Each is read once, and what is left over is refused: to ignore a
 * parameter that narrows a session would widen it. No error quotes a value.
 */
public final class StsForm {
    public static final int BYTES_MAX = 64 << 10;

    private static final int PARAMETERS_MAX = 200;
    private static final int TOKEN_SIZE_MAX = 4096;
    private static final int QUOTED_LENGTH_MAX = 64;
    private static final Pattern ROLE_ARN = Pattern.compile("[!-~]{20,2048}");
    private static final Pattern SESSION_NAME = Pattern.compile("[\\w+=,.@-]{2,64}");
    private static final Pattern POLICY = Pattern.compile("[\\t\\n\\r\\x20-\\xFF]{1,2048}");
    private static final Pattern SECONDS = Pattern.compile("\\d{1,9}");
    private static final Pattern WEB_TOKEN = Pattern.compile("(?s).{4,20000}");
    private static final String TOKEN_SIZE = "MinimumSessionTokenSize";
    private static final Pattern WHOLE_NUMBER = Pattern.compile("-?\\d{1,9}");

    /** Parameters that change nothing here, since no role asks for them. */
    private static final Pattern IGNORED = Pattern.compile("Version|ExternalId|X-Amz-.*");

    private final Map<String, String> parameters = new LinkedHashMap<>();

    /**
     * The parameters of a request to assume a role.
     *
     * @param policy empty if there is none
     * @param tokenLengthMin the length to which the session's token is padded
     */
    public record RoleRequest(
            String roleArn,
            String sessionName,
            String policy,
            Map<String, String> tags,
            Set<String> transitiveTagKeys,
            Optional<Integer> durationSeconds,
            int tokenLengthMin) {}

    /**
     * @param encoded as a body of the type application/x-www-form-urlencoded
     */
    public StsForm(String encoded) {
        String[] pairs = encoded.split("&", PARAMETERS_MAX + 1);
        if (pairs.length > PARAMETERS_MAX) {
            throw ApiException.validation(
                    "The request has more than " + PARAMETERS_MAX + " parameters");
        }
        for (String pair : pairs) {
            String[] parts = pair.split("=", 2);
            String name = decoded(parts[0]);
            if (!pair.isEmpty()
                    && parameters.put(name, parts.length == 1 ? "" : decoded(parts[1])) != null) {
                throw ApiException.validation(
                        "The request has " + quoted(name) + " more than once");
            }
        }
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, UTF_8);
        } catch (IllegalArgumentException _) {
            throw ApiException.validation("A percent sign in the request begins no valid code");
        }
    }

    /**
     * Quotes a parameter's name for an error. A long name is omitted, since it may be a misplaced
     * token.
     */
    private static String quoted(String name) {
        return name.length() > QUOTED_LENGTH_MAX
                ? "a parameter with a long name"
                : "'" + name + "'";
    }

    public Operation operation() {
        String action = parameters.remove("Action");
        return Arrays.stream(Operation.values())
                .filter(it -> it.isOfSts() && it.wireName().equals(action))
                .findFirst()
                .orElseThrow(() ->
                        new ApiException(
                                new ApiError.UnknownOperation(
                                        "Of STS's API, this server has only AssumeRole, AssumeRoleWithWebIdentity and GetCallerIdentity.")));
    }

    public String webToken() {
        return required("WebIdentityToken", WEB_TOKEN).strip();
    }

    /** Reads the request to assume a role, and refuses any unsupported parameter that remains. */
    public RoleRequest roleRequest(Operation operation) {
        RoleRequest request =
                new RoleRequest(
                        required("RoleArn", ROLE_ARN),
                        required("RoleSessionName", SESSION_NAME),
                        optional("Policy", POLICY).orElse(""),
                        operation == Operation.ASSUME_ROLE ? tags() : Map.of(),
                        operation == Operation.ASSUME_ROLE ? transitiveTagKeys() : Set.of(),
                        optional("DurationSeconds", SECONDS).map(Integer::valueOf),
                        tokenLengthMin());
        parameters.forEach((name, value) -> {
            // SDKs write an empty list as its name without a value.
            if (!value.isEmpty() && !IGNORED.matcher(name).matches()) {
                throw ApiException.validation(
                        "This server does not support "
                                + quoted(name)
                                + " in "
                                + operation.wireName());
            }
        });
        return request;
    }

    private Map<String, String> tags() {
        Map<String, String> tags = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (int i = 1;
                i <= SessionTags.TAGS_MAX && parameters.containsKey("Tags.member." + i + ".Key");
                i++) {
            String tag = "Tags.member." + i;
            if (tags.put(
                            required(tag + ".Key", SessionTags.KEY),
                            required(tag + ".Value", SessionTags.VALUE))
                    != null) {
                throw ApiException.validation(
                        "Duplicate tag keys found. Please note that Tag keys are case insensitive.");
            }
        }
        return tags;
    }

    private Set<String> transitiveTagKeys() {
        Set<String> keys = new HashSet<>();
        String member = "TransitiveTagKeys.member.";
        for (int i = 1; i <= SessionTags.TAGS_MAX && parameters.containsKey(member + i); i++) {
            keys.add(required(member + i, SessionTags.KEY));
        }
        return keys;
    }

    private int tokenLengthMin() {
        int length = optional(TOKEN_SIZE, WHOLE_NUMBER).map(Integer::valueOf).orElse(0);
        if (length < 0) {
            throw violation(TOKEN_SIZE, "have value greater than or equal to 0");
        }
        if (length > TOKEN_SIZE_MAX) {
            throw violation(TOKEN_SIZE, "have value less than or equal to " + TOKEN_SIZE_MAX);
        }
        return length;
    }

    private String required(String name, Pattern form) {
        return optional(name, form).orElseThrow(() -> violation(name, "not be null"));
    }

    private Optional<String> optional(String name, Pattern form) {
        String value = parameters.remove(name);
        if (value != null && !form.matcher(value).matches()) {
            throw violation(name, "satisfy regular expression pattern: " + form);
        }
        return Optional.ofNullable(value);
    }

    private static ApiException violation(String name, String constraint) {
        return ApiException.validation(
                "1 validation error detected: Value at '%s' failed to satisfy constraint: Member must %s"
                        .formatted(name, constraint));
    }
}
