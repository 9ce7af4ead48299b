package dev.stator.server.json;

import dev.stator.core.operations.api.PolicyDocument;
import dev.stator.interchange.json.JsonParsers;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads a resource-based policy (IAM user guide, "Policy grammar") and brings it into the form in
 * which the service gives it back: without white space, members in one order, lists of one as
 * strings, accounts as the ARNs of their roots. Policies that differ in form only come out equal.
 * One reader for each policy.
 */
final class PolicyReader {
    private static final int BYTES_MAX = 20_480;
    private static final String FIRST_VERSION = "2008-10-17";
    private static final Set<String> VERSIONS = Set.of(FIRST_VERSION, "2012-10-17");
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
    private static final List<String> REQUIRED =
            List.of("Effect", "Principal", "Action", "Resource");
    private static final Set<String> STREAM_ACTIONS =
            Set.of(
                    "dynamodb:describestream",
                    "dynamodb:getrecords",
                    "dynamodb:getsharditerator",
                    "dynamodb:liststreams");
    private static final JsonFactory JSON = JsonFactory.builder().build();
    private static final JsonParsers PARSERS = new JsonParsers(JsonFactory::new);

    private final JsonParser in;
    private final List<Map<String, String>> statements = new ArrayList<>();
    private final Set<String> ids = new HashSet<>();
    private final List<String> wrongActions = new ArrayList<>();
    private boolean denies;

    private PolicyReader(JsonParser in) {
        this.in = in;
    }

    /**
     * @throws ApiException if the text is no policy that a table may have
     */
    static PolicyDocument read(String text) {
        if (text.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
            throw invalid("Maximum policy size of " + BYTES_MAX + " bytes exceeded");
        }
        try (JsonParser parser = PARSERS.of(text)) {
            return new PolicyReader(parser).document();
        } catch (JacksonException notJson) {
            throw notPolicy("This policy contains invalid Json");
        }
    }

    private PolicyDocument document() {
        JsonToken first = in.nextToken();
        if (first == null || first == JsonToken.START_ARRAY) {
            throw notPolicy("This policy contains invalid Json");
        }
        if (first != JsonToken.START_OBJECT) {
            throw notPolicy("This text appears not to be a policy");
        }
        boolean states = false;
        String version = FIRST_VERSION;
        String id = null;
        while (in.nextToken() != JsonToken.END_OBJECT) {
            String member = in.currentName();
            in.nextToken();
            switch (member) {
                case "Version" -> version = string();
                case "Id" -> id = string();
                case "Statement" -> {
                    statements();
                    states = true;
                }
                default -> throw syntaxError();
            }
        }
        if (!states) {
            throw syntaxErrorAt(in.currentLocation());
        }
        if (in.nextToken() != null || !VERSIONS.contains(version)) {
            throw syntaxError();
        }
        if (statements.isEmpty()) {
            throw notPolicy("Could not parse the policy: Statement is empty!");
        }
        if (!wrongActions.isEmpty()) {
            throw notPolicy(
                    "The following action names are invalid: " + String.join(", ", wrongActions));
        }
        return new PolicyDocument(text(version, id), denies);
    }

    private String text(String version, @Nullable String id) {
        return json(out -> {
            out.writeStartObject();
            out.writeStringProperty("Version", version);
            if (id != null) {
                out.writeStringProperty("Id", id);
            }
            out.writeArrayPropertyStart("Statement");
            for (Map<String, String> statement : statements) {
                out.writeStartObject();
                for (String member : STATEMENT_MEMBERS) {
                    String value = statement.get(member);
                    if (value != null) {
                        out.writeName(member);
                        out.writeRawValue(value);
                    }
                }
                out.writeEndObject();
            }
            out.writeEndArray();
            out.writeEndObject();
        });
    }

    private void statements() {
        if (in.currentToken() == JsonToken.START_ARRAY) {
            while (in.nextToken() != JsonToken.END_ARRAY) {
                statements.add(statement());
            }
        } else {
            statements.add(statement());
        }
    }

    /** The members of a statement, each as JSON. */
    private Map<String, String> statement() {
        expect(JsonToken.START_OBJECT);
        Map<String, String> members = new HashMap<>();
        boolean unbounded = false;
        while (in.nextToken() != JsonToken.END_OBJECT) {
            String member = in.currentName();
            in.nextToken();
            switch (member) {
                case "Sid" -> members.put(member, id());
                case "Effect" -> members.put(member, effect());
                case "Principal", "NotPrincipal" -> {
                    Principals principals = principals();
                    unbounded = principals.anybody || member.equals("NotPrincipal");
                    members.put("Principal", principals.json);
                }
                case "Action", "NotAction" -> {
                    List<String> actions = strings();
                    actions.forEach(this::checkAction);
                    members.put(member, oneOrMany(actions));
                }
                case "Resource", "NotResource" -> members.put(member, oneOrMany(strings()));
                case "Condition" -> {
                    expect(JsonToken.START_OBJECT);
                    members.put(member, json(out -> out.copyCurrentStructure(in)));
                }
                default -> throw syntaxError();
            }
        }
        for (String required : REQUIRED) {
            if (!members.containsKey(required) && !members.containsKey("Not" + required)) {
                throw notPolicy("Missing required field " + required);
            }
        }
        boolean allows = "\"Allow\"".equals(members.get("Effect"));
        if (allows && unbounded && !members.containsKey("Condition")) {
            throw ApiException.validation(
                    "Resource-based policy grants unbounded access in one or more elements. Please"
                            + " revise the policy to ensure least-privilege form of access");
        }
        denies |= !allows;
        return members;
    }

    private String id() {
        String id = string();
        if (!ids.add(id)) {
            throw notPolicy("The Statement Ids in the policy are not unique");
        }
        return json(out -> out.writeString(id));
    }

    private String effect() {
        return switch (string().toLowerCase(Locale.ROOT)) {
            case "allow" -> "\"Allow\"";
            case "deny" -> "\"Deny\"";
            default -> throw syntaxError();
        };
    }

    private void checkAction(String action) {
        String name = action.toLowerCase(Locale.ROOT);
        boolean known = name.equals("*") || name.startsWith("dynamodb:");
        if (!known || STREAM_ACTIONS.contains(name)) {
            wrongActions.add("\"" + action + "\"");
        }
    }

    /**
     * Whom a statement is about.
     *
     * @param anybody whether that is everybody there is
     */
    private record Principals(String json, boolean anybody) {}

    private Principals principals() {
        if (in.currentToken() == JsonToken.VALUE_STRING && in.getString().equals("*")) {
            return new Principals("\"*\"", true);
        }
        expect(JsonToken.START_OBJECT);
        boolean[] anybody = {false};
        String json =
                json(out -> {
                    out.writeStartObject();
                    while (in.nextToken() != JsonToken.END_OBJECT) {
                        String kind = in.currentName();
                        in.nextToken();
                        Set<String> names = new LinkedHashSet<>();
                        strings().forEach(name -> names.add(arnOfRoot(name)));
                        anybody[0] |= names.contains("*");
                        out.writeName(kind);
                        out.writeRawValue(oneOrMany(List.copyOf(names)));
                    }
                    out.writeEndObject();
                });
        return new Principals(json, anybody[0]);
    }

    private static String arnOfRoot(String principal) {
        boolean account =
                principal.length() == 12 && principal.chars().allMatch(Character::isDigit);
        return account ? "arn:aws:iam::" + principal + ":root" : principal;
    }

    private List<String> strings() {
        if (in.currentToken() != JsonToken.START_ARRAY) {
            return List.of(string());
        }
        List<String> strings = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            strings.add(string());
        }
        return strings;
    }

    private static String oneOrMany(List<String> strings) {
        return json(out -> {
            if (strings.size() == 1) {
                out.writeString(strings.getFirst());
                return;
            }
            out.writeStartArray();
            strings.forEach(out::writeString);
            out.writeEndArray();
        });
    }

    private static String json(Consumer<JsonGenerator> content) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            content.accept(out);
        }
        return text.toString();
    }

    private String string() {
        expect(JsonToken.VALUE_STRING);
        return in.getString();
    }

    private void expect(JsonToken token) {
        if (in.currentToken() != token) {
            throw syntaxError();
        }
    }

    private ApiException syntaxError() {
        return syntaxErrorAt(in.currentTokenLocation());
    }

    private static ApiException syntaxErrorAt(TokenStreamLocation at) {
        return notPolicy(
                "Syntax error at position (" + at.getLineNr() + "," + at.getColumnNr() + ")");
    }

    private static ApiException notPolicy(String why) {
        return invalid("Invalid policy document: " + why);
    }

    private static ApiException invalid(String what) {
        return ApiException.validation(Messages.INVALID_PARAMETERS + what);
    }
}
