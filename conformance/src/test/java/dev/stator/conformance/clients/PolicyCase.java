package dev.stator.conformance.clients;

import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.Principal;
import dev.stator.server.endpoint.json.PolicyReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * A generated request with its policies. The values come from few words, so that they often match.
 *
 * <p>These are not generated, since iam-simulate departs from the IAM user guide in them.
 * PolicyEvaluationTest has a case of each.
 *
 * <ul>
 *   <li>A variable without a value, in a negated operator or in NotResource. "Policy variables with
 *       no value" says that inverted operators match it, and that it matches no resource.
 *   <li>Epoch time with a date operator, which "Date condition operators" allows.
 *   <li>A range of the prefix length 0. "IP address condition operators" takes standard CIDR.
 *   <li>A Deny whose NotPrincipal names the account or the role. "NotPrincipal with Deny" names
 *       both, and still denies their other users and sessions.
 *   <li>NotIpAddress with a range of the other IP version. It matches "all IP addresses except the
 *       specified IP address or range".
 *   <li>An escaped character with an operator that has no wildcards. "Special characters" are
 *       predefined variables, and variables work with all string operators.
 *   <li>An Allow to a session by its own ARN, where it has a session policy. "Session policies"
 *       says that the session policy does not limit it.
 * </ul>
 */
final class PolicyCase {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final String ACCOUNT = "123456789012";
    private static final String IAM = "arn:aws:iam::" + ACCOUNT + ":";
    private static final String SESSION = "arn:aws:sts::" + ACCOUNT + ":assumed-role/app/one";
    private static final String TABLE = "arn:aws:dynamodb:eu-west-1:" + ACCOUNT + ":table/";
    private static final String[] WORDS = {
        "ann", "Ann", "anna", "bob", "a*", "a?n", "a.n", "ann#1"
    };
    private static final String[] NUMBERS = {"-1", "0", "7", "7.0", "7.5", "10"};
    private static final String[] ORDERS = {
        "Equals", "NotEquals", "LessThan", "LessThanEquals", "GreaterThan", "GreaterThanEquals"
    };

    private final SplittableRandom random;
    private final boolean isSession;
    private final String action;
    private final String resource;
    private final Map<String, Object> context = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final List<Object> ofIdentity = new ArrayList<>();
    private final @Nullable Object ofSession;
    private final @Nullable Object ofResource;

    /** Whether the policy that is being generated has variables. */
    private boolean hasVariables;

    PolicyCase(SplittableRandom random) {
        this.random = random;
        isSession = oneIn(3);
        action = "dynamodb:" + pick("GetItem", "PutItem", "Query", "Query");
        resource =
                TABLE
                        + pick("ann", "anna", "orders")
                        + (action.endsWith("Query") && oneIn(2) ? "/index/byDay" : "");
        fillContext();
        ofIdentity.addAll(some(2, () -> policy(false)));
        if (oneIn(3)) {
            ofIdentity.add(
                    Map.of(
                            "Version",
                            "2012-10-17",
                            "Statement",
                            Map.of("Effect", "Allow", "Action", "*", "Resource", "*")));
        }
        ofSession = isSession && !oneIn(3) ? policy(false) : null;
        ofResource = oneIn(3) ? policy(true) : null;
    }

    private void fillContext() {
        context.put("aws:PrincipalArn", IAM + (isSession ? "role/app" : "user/ann"));
        context.put("aws:PrincipalAccount", ACCOUNT);
        context.put("aws:PrincipalType", isSession ? "AssumedRole" : "User");
        context.put("aws:userid", isSession ? "app:one" : "ann");
        if (!isSession) {
            context.put("aws:username", "ann");
        }
        context.put("aws:SecureTransport", pick("true", "false"));
        context.put("aws:CurrentTime", pick("2026-01-01T00:00:00Z", "2026-01-01T12:00:00Z"));
        context.put("aws:EpochTime", pick("1767225600", "1767268800"));
        mostly(
                "aws:SourceIp",
                pick(
                        "192.0.2.1",
                        "192.0.2.130",
                        "198.51.100.7",
                        "2001:db8:0:0:0:0:0:1",
                        "2001:db9::1"));
        mostly("aws:PrincipalTag/team", pick(WORDS));
        mostly("aws:ResourceTag/team", pick(WORDS));
        mostly("aws:ResourceTag/level", pick(NUMBERS));
        mostly("aws:ResourceTag/bytes", pick("YQ==", "Yg=="));
        mostly("dynamodb:LeadingKeys", some(3, () -> pick(WORDS)));
        mostly("dynamodb:Attributes", some(3, () -> pick(WORDS)));
    }

    private void mostly(String key, Object value) {
        if (!oneIn(4)) {
            context.put(key, value);
        }
    }

    private Object policy(boolean hasPrincipals) {
        hasVariables = !oneIn(8);
        return new TreeMap<>(
                Map.of(
                        "Version",
                        hasVariables ? "2012-10-17" : "2008-10-17",
                        "Statement",
                        oneOrSome(() -> statement(hasPrincipals))));
    }

    private Object statement(boolean hasPrincipal) {
        Map<String, Object> statement = new LinkedHashMap<>();
        boolean denies = oneIn(3);
        statement.put("Effect", denies ? "Deny" : "Allow");
        if (hasPrincipal) {
            boolean isNegated = oneIn(5);
            statement.put(
                    isNegated ? "NotPrincipal" : "Principal",
                    oneIn(6)
                            ? "*"
                            : Map.of(
                                    "AWS",
                                    oneOrSome(() ->
                                            principal(
                                                    isNegated && denies,
                                                    !denies && ofSession != null))));
        }
        statement.put(
                oneIn(6) ? "NotAction" : "Action",
                oneOrSome(() ->
                        pick(
                                "*",
                                "dynamodb:*",
                                "dynamodb:*Item",
                                "DynamoDB:query",
                                "dynamodb:???Item",
                                "dynamodb:Get*",
                                "dynamodb:Get",
                                "s3:*",
                                action)));
        boolean isNegated = oneIn(6);
        statement.put(
                isNegated ? "NotResource" : "Resource",
                oneOrSome(() -> resourcePattern(isNegated)));
        if (!oneIn(4)) {
            Map<String, Map<String, Object>> conditions = new TreeMap<>();
            for (int i = oneIn(4) ? 2 : 1; i > 0; i--) {
                addCondition(conditions);
            }
            statement.put("Condition", conditions);
        }
        return statement;
    }

    private String principal(boolean isExempt, boolean isNarrowed) {
        return isExempt || oneIn(2)
                ? pick(
                        "*",
                        IAM + "user/ann",
                        IAM + "user/bob",
                        isNarrowed ? "*" : SESSION,
                        "210987654321")
                : pick(ACCOUNT, IAM + "root", IAM + "role/app");
    }

    private String resourcePattern(boolean isNegated) {
        if (oneIn(3)) {
            return pick("*", resource);
        }
        return "arn:aws:dynamodb:"
                + pick("*", "*", "eu-west-1", "eu-*", "eu-west-?", "us-east-1")
                + ":"
                + pick("*", "*", ACCOUNT, ACCOUNT, "210987654321")
                + ":table/"
                + (oneIn(2) ? pick("*", "orders", "*r*s") : pattern(isNegated, true))
                + pick("", "", "*", "/index/*");
    }

    private String pattern(boolean isNegated, boolean hasWildcards) {
        if (!hasVariables || oneIn(2)) {
            return oneIn(2) ? pick(WORDS) : pick("*n", "*n*a", "???", "a*n*", "*");
        }
        String key =
                pick(
                        "aws:username",
                        "aws:userid",
                        "aws:PrincipalTag/team",
                        "AWS:principaltag/TEAM",
                        "dynamodb:LeadingKeys");
        boolean hasValue = context.get(key) instanceof String;
        return (isNegated && !hasValue) || oneIn(3)
                ? hasWildcards && oneIn(2)
                        ? pick("a${*}", "a${?}n")
                        : "${aws:PrincipalTag/team, 'bob'}"
                : "${" + key + "}" + pick("", "", "*", "#*");
    }

    private void addCondition(Map<String, Map<String, Object>> conditions) {
        String not = pick("", "Not");
        String operator;
        String key;
        Supplier<Object> value;
        switch (random.nextInt(12)) {
            case 0 -> {
                operator = "Numeric" + pick(ORDERS);
                key = pick("aws:ResourceTag/level", "aws:EpochTime");
                value = () -> oneIn(4) ? "1767225600" : pick(NUMBERS);
            }
            case 1 -> {
                operator = "Date" + pick(ORDERS);
                key = pick("aws:CurrentTime", "aws:CurrentTime", "aws:TokenIssueTime");
                value =
                        () ->
                                pick(
                                        "2026-01-01",
                                        "2026-01-01T12:00:00Z",
                                        "2026-01-01T13:00:00+01:00",
                                        "2026-01-01T06:00:00.5Z",
                                        "2025-12-31T23:59:59Z");
            }
            case 2 -> {
                operator = not + "IpAddress";
                key = "aws:SourceIp";
                boolean isV6 = String.valueOf(context.get(key)).contains(":");
                value =
                        () ->
                                (not.isEmpty() ? oneIn(2) : isV6)
                                        ? pick("2001:DB8::/32", "2001:db8::/31", "2000::/3")
                                        : pick(
                                                "192.0.2.0/24",
                                                "192.0.2.0/25",
                                                "192.0.2.1/32",
                                                "192.0.2.1",
                                                "128.0.0.0/1");
            }
            case 3 -> {
                operator = "Arn" + not + pick("Equals", "Like");
                key = pick("aws:PrincipalArn", "aws:PrincipalArn", "aws:SourceArn");
                value =
                        () ->
                                pick(
                                        IAM + "user/ann",
                                        IAM + "role/*",
                                        "arn:aws:iam::*:user/a?n",
                                        "arn:*:*:*:*:*",
                                        "arn:aws:iam:*::user/ann",
                                        "arn:aws:sts::*:*");
            }
            case 4 -> {
                operator = oneIn(3) ? "BinaryEquals" : "Bool";
                key =
                        operator.equals("Bool")
                                ? pick("aws:SecureTransport", "aws:MultiFactorAuthPresent")
                                : "aws:ResourceTag/bytes";
                value =
                        operator.equals("Bool")
                                ? () -> pick("true", "false")
                                : () -> pick("YQ==", "Yg==");
            }
            case 5 -> {
                operator = "Null";
                key =
                        pick(
                                "dynamodb:LeadingKeys",
                                "aws:PrincipalTag/team",
                                "aws:username",
                                "aws:SourceVpc");
                value = () -> pick("true", "false");
            }
            default -> {
                operator = "String" + not + pick("Equals", "EqualsIgnoreCase", "Like");
                key =
                        pick(
                                "dynamodb:LeadingKeys",
                                "dynamodb:LeadingKeys",
                                "dynamodb:Attributes",
                                "aws:ResourceTag/team",
                                "aws:PrincipalTag/team",
                                "aws:username",
                                "aws:SourceVpc");
                boolean hasWildcards = operator.endsWith("Like");
                value = () -> pattern(!not.isEmpty(), hasWildcards);
            }
        }
        // "Multivalued context keys require a condition set operator" (IAM user guide).
        String set =
                operator.equals("Null") || !(key.startsWith("dynamodb:") || oneIn(6))
                        ? ""
                        : pick("ForAllValues:", "ForAnyValue:");
        String ifExists = !operator.equals("Null") && oneIn(4) ? "IfExists" : "";
        conditions
                .computeIfAbsent(set + operator + ifExists, _ -> new TreeMap<>())
                .put(oneIn(8) ? key.toLowerCase(Locale.ROOT) : key, oneOrSome(value));
    }

    private Object oneOrSome(Supplier<Object> each) {
        return oneIn(2) ? each.get() : some(3, each);
    }

    private List<Object> some(int countMax, Supplier<Object> each) {
        return Stream.generate(each).limit(1 + random.nextInt(countMax)).toList();
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    /** Returns the case as iam-simulate takes it, on one line. */
    String simulation() {
        Map<String, Object> simulation = new LinkedHashMap<>();
        simulation.put(
                "request",
                Map.of(
                        "principal",
                        isSession ? SESSION : IAM + "user/ann",
                        "action",
                        action,
                        "resource",
                        Map.of("resource", resource, "accountId", ACCOUNT),
                        "contextVariables",
                        context));
        simulation.put(
                "identityPolicies",
                ofIdentity.stream()
                        .map(policy -> Map.of("name", "own", "policy", policy))
                        .toList());
        simulation.put("serviceControlPolicies", List.of());
        simulation.put("resourceControlPolicies", List.of());
        if (ofSession != null) {
            simulation.put("sessionPolicy", ofSession);
        }
        if (ofResource != null) {
            simulation.put("resourcePolicy", ofResource);
        }
        return JSON.writeValueAsString(simulation);
    }

    Decision decide() {
        Principal principal =
                new Principal(
                        ACCOUNT,
                        isSession ? "app" : "ann",
                        context.get("aws:PrincipalTag/team") instanceof String team
                                ? Map.of("team", team)
                                : Map.of(),
                        ofIdentity.stream()
                                .map(policy -> parse(Policy.Kind.IDENTITY, policy))
                                .toList(),
                        isSession
                                ? new Principal.Session(
                                        "one",
                                        ofSession == null
                                                ? null
                                                : parse(Policy.Kind.SESSION, ofSession),
                                        Map.of())
                                : null,
                        false);
        AccessRequest.Context keys =
                (key, tag) ->
                        switch (context.get(key.iamName() + tag)) {
                            case null -> null;
                            case List<?> values -> values.stream().map(String::valueOf).toList();
                            case Object value -> List.of(value.toString());
                        };
        return new AccessRequest(principal, action, resource, keys)
                .decide(ofResource == null ? null : parse(Policy.Kind.RESOURCE, ofResource));
    }

    private static Policy parse(Policy.Kind kind, Object document) {
        return PolicyReader.parse("generated", kind, JSON.writeValueAsString(document));
    }
}
