package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.PolicyDocument;
import dev.stator.interchange.json.JsonParsers;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.policy.IamNames;
import dev.stator.model.policy.InvalidPolicy;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.Principal;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses the JSON of one policy, which {@link Policy#of} then checks.
 *
 * <p>It normalizes a resource-based policy to the form that DynamoDB returns: no white space,
 * members in a fixed order, single-element lists as strings, and accounts as the ARNs of their
 * roots. Policies that differ only in form become equal.
 */
public final class PolicyReader {
    private static final int BYTES_MAX = 20_480;
    private static final int TEXT_LENGTH_MAX = 1 << 20;
    private static final String NOT_JSON = "This policy contains invalid Json";
    private static final List<String> STATEMENT_MEMBERS =
            List.of(
                    "Sid",
                    "Effect",
                    "Principal",
                    "NotPrincipal",
                    "Action",
                    "NotAction",
                    "Resource",
                    "NotResource",
                    "Condition");
    private static final Set<String> STREAM_ACTIONS =
            Set.of("dynamodb:describestream", "dynamodb:getrecords", "dynamodb:getsharditerator");

    /**
     * The only services that DynamoDB takes as principals (developer guide, on each one's
     * integration).
     */
    private static final Set<String> SERVICE_PRINCIPALS =
            Set.of(
                    "glue.amazonaws.com",
                    "redshift.amazonaws.com",
                    "replication.dynamodb.amazonaws.com");

    private static final JsonFactory JSON = JsonFactory.builder().build();
    private static final JsonParsers PARSERS = new JsonParsers(JsonFactory::new);

    private final IdentityHashMap<Object, TokenStreamLocation> locations = new IdentityHashMap<>();
    private final List<String> invalidActions = new ArrayList<>();
    private Map<?, ?> document = Map.of();
    private @Nullable String duplicateMember;
    private boolean denies;

    private PolicyReader() {}

    /**
     * Parses a policy.
     *
     * @param name identifies the policy's source
     * @throws IllegalArgumentException if the policy is invalid
     */
    public static Policy parse(String name, Policy.Kind kind, String json) {
        return new PolicyReader().policy(name, kind, json);
    }

    /**
     * Parses a policy, and finds the statements that cannot have their intended effect. Each is
     * located by the policy's name and a line.
     */
    public static ReviewedPolicy review(
            String name, Policy.Kind kind, String json, List<String> regions) {
        PolicyReader reader = new PolicyReader();
        Policy policy = reader.policy(name, kind, json);
        return ReviewedPolicy.of(
                policy,
                reader.document,
                regions,
                value -> {
                    TokenStreamLocation at = reader.locations.get(value);
                    return at == null ? name : name + ":" + at.getLineNr();
                });
    }

    /**
     * Parses and normalizes a resource-based policy.
     *
     * @throws ApiException if it is not valid for a table or a stream
     */
    static PolicyDocument read(String text, boolean isStreamPolicy) {
        if (text.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
            throw invalid("Maximum policy size of " + BYTES_MAX + " bytes exceeded");
        }
        PolicyReader reader = new PolicyReader();
        try {
            reader.policy("", Policy.Kind.RESOURCE, text);
        } catch (IllegalArgumentException wrong) {
            TokenStreamLocation at =
                    wrong instanceof InvalidPolicy invalid
                            ? reader.locations.get(invalid.value())
                            : null;
            throw invalidDocument(
                    at == null ? String.valueOf(wrong.getMessage()) : syntaxError(at));
        }
        return new PolicyDocument(reader.normalText(isStreamPolicy), reader.denies);
    }

    private Policy policy(String name, Policy.Kind kind, String json) {
        if (json.length() > TEXT_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "The policy has more than " + TEXT_LENGTH_MAX + " characters");
        }
        try (JsonParser in = PARSERS.of(json)) {
            JsonToken first = in.nextToken();
            if (first != JsonToken.START_OBJECT) {
                throw new IllegalArgumentException(
                        first == null || first == JsonToken.START_ARRAY
                                ? NOT_JSON
                                : "This text appears not to be a policy");
            }
            document = (Map<?, ?>) value(in);
            locations.put(document, in.currentLocation());
            if (in.nextToken() != null) {
                throw new IllegalArgumentException(syntaxError(in.currentTokenLocation()));
            }
        } catch (JacksonException notJson) {
            // DynamoDB names no line.
            TokenStreamLocation at = kind == Policy.Kind.RESOURCE ? null : notJson.getLocation();
            throw new IllegalArgumentException(
                    NOT_JSON + (at == null ? "" : " in line " + at.getLineNr()), notJson);
        }
        // Earlier releases accepted duplicates in a resource-based policy without a Deny. The last
        // one counts, as in the stored form.
        if (duplicateMember != null && (kind != Policy.Kind.RESOURCE || denies)) {
            throw new IllegalArgumentException("The field " + duplicateMember + " appears twice");
        }
        return Policy.of(name, kind, document);
    }

    /**
     * Reads a JSON value recursively. The parser bounds the depth. An empty Optional stands for
     * null.
     */
    private Object value(JsonParser in) {
        TokenStreamLocation at = in.currentTokenLocation();
        Object value =
                switch (in.currentToken()) {
                    case START_OBJECT -> {
                        Map<String, Object> members = new LinkedHashMap<>();
                        while (in.nextToken() != JsonToken.END_OBJECT) {
                            String member = in.currentName();
                            in.nextToken();
                            Object inner = value(in);
                            duplicateMember =
                                    members.put(member, inner) == null ? duplicateMember : member;
                            denies |= member.equals("Effect") && isDeny(inner);
                        }
                        yield members;
                    }
                    case START_ARRAY -> {
                        List<Object> elements = new ArrayList<>();
                        while (in.nextToken() != JsonToken.END_ARRAY) {
                            elements.add(value(in));
                        }
                        yield elements;
                    }
                    case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
                    case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> in.getNumberValue();
                    case VALUE_NULL -> Optional.empty();
                    default -> in.getString();
                };
        locations.put(value, at);
        return value;
    }

    private static boolean isDeny(@Nullable Object effect) {
        return effect instanceof String text && text.equalsIgnoreCase("Deny");
    }

    private String normalText(boolean isStreamPolicy) {
        Map<String, Object> normal = new LinkedHashMap<>();
        normal.put("Version", "2008-10-17");
        for (String member : List.of("Version", "Id")) {
            if (document.get(member) instanceof String value) {
                normal.put(member, value);
            }
        }
        normal.put(
                "Statement",
                list(document.get("Statement")).stream()
                        .map(statement -> normalStatement((Map<?, ?>) statement, isStreamPolicy))
                        .toList());
        if (!invalidActions.isEmpty()) {
            throw invalidDocument(
                    "The following action names are invalid: " + String.join(", ", invalidActions));
        }
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            write(normal, out);
        }
        return text.toString();
    }

    private Map<String, Object> normalStatement(Map<?, ?> statement, boolean isStreamPolicy) {
        Map<String, Object> normal = new LinkedHashMap<>();
        for (String member : STATEMENT_MEMBERS) {
            Object value = statement.get(member);
            if (value == null) {
                continue;
            }
            if (member.endsWith("Action")) {
                list(value).forEach(action -> checkAction((String) action, isStreamPolicy));
            }
            normal.put(
                    member,
                    switch (member) {
                        case "Effect" -> isDeny(value) ? "Deny" : "Allow";
                        case "Principal", "NotPrincipal" -> normalPrincipals(value);
                        default -> oneOrMany(list(value));
                    });
        }
        checkServices(statement.get("Principal"));
        checkServices(statement.get("NotPrincipal"));
        if (statement.get("Condition") instanceof Map<?, ?> block) {
            block.forEach(PolicyReader::checkValues);
        }
        Object principals = statement.get("Principal");
        boolean isPublic =
                !(principals instanceof Map<?, ?> byType)
                        || byType.values().stream().anyMatch(names -> list(names).contains("*"));
        if (isPublic && !isDeny(statement.get("Effect")) && !normal.containsKey("Condition")) {
            throw ApiException.validation(
                    "Resource-based policy grants unbounded access in one or more elements. Please"
                            + " revise the policy to ensure least-privilege form of access");
        }
        return normal;
    }

    private void checkAction(String action, boolean isStreamPolicy) {
        String name = action.toLowerCase(Locale.ROOT);
        boolean known =
                name.equals("*")
                        || (name.startsWith("dynamodb:")
                                && (name.contains("*") || name.contains("?")))
                        || IamNames.isOfResourcePolicies(name);
        if (!known || (STREAM_ACTIONS.contains(name) && !isStreamPolicy)) {
            invalidActions.add("\"" + action + "\"");
        }
    }

    private static void checkServices(@Nullable Object principals) {
        if (principals instanceof Map<?, ?> byType
                && !SERVICE_PRINCIPALS.containsAll(list(byType.get("Service")))) {
            throw invalidDocument("Policy contains invalid service principal");
        }
    }

    private static void checkValues(Object operator, Object keys) {
        for (Object values : keys instanceof Map<?, ?> byKey ? byKey.values() : List.of()) {
            for (Object value : list(values)) {
                if (Policy.isNoDateOrAddress(operator.toString(), value.toString())) {
                    throw invalidDocument("Invalid value for " + operator + ": " + value);
                }
            }
        }
    }

    private static Object normalPrincipals(Object principals) {
        if (!(principals instanceof Map<?, ?> byType)) {
            return principals;
        }
        Map<String, Object> normal = new LinkedHashMap<>();
        byType.forEach((type, names) ->
                normal.put(
                        String.valueOf(type),
                        oneOrMany(
                                list(names).stream()
                                        .map(name -> Principal.asArn((String) name))
                                        .distinct()
                                        .toList())));
        return normal;
    }

    private static List<?> list(@Nullable Object oneOrMany) {
        return oneOrMany instanceof List<?> many
                ? many
                : Optional.ofNullable(oneOrMany).stream().toList();
    }

    private static Object oneOrMany(List<?> values) {
        return values.size() == 1 ? values.getFirst() : values;
    }

    private static void write(Object value, JsonGenerator out) {
        switch (value) {
            case Map<?, ?> members -> {
                out.writeStartObject();
                members.forEach(
                        (member, inner) -> write(inner, out.writeName(String.valueOf(member))));
                out.writeEndObject();
            }
            case List<?> elements -> {
                out.writeStartArray();
                elements.forEach(element -> write(element, out));
                out.writeEndArray();
            }
            case Boolean bool -> out.writeBoolean(bool);
            case Double number -> out.writeNumber(number);
            case Number number -> out.writeNumber(number.toString());
            case String text -> out.writeString(text);
            default -> out.writeNull();
        }
    }

    private static String syntaxError(TokenStreamLocation at) {
        return "Syntax error at position (" + at.getLineNr() + "," + at.getColumnNr() + ")";
    }

    private static ApiException invalidDocument(String why) {
        return invalid("Invalid policy document: " + why);
    }

    private static ApiException invalid(String what) {
        return ApiException.validation(Messages.INVALID_PARAMETERS + what);
    }
}
