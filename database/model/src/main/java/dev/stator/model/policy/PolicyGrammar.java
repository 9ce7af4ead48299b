package dev.stator.model.policy;

import dev.stator.model.policy.Policy.Kind;
import dev.stator.model.policy.PolicyStatement.Element;
import dev.stator.model.policy.Template.Syntax;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks and compiles one document (IAM user guide, "Policy grammar"). The grammar has six levels,
 * and nothing deeper is looked at.
 */
final class PolicyGrammar {
    static final String VERSION_WITH_VARIABLES = "2012-10-17";
    private static final Pattern PRINCIPAL =
            Pattern.compile("\\*|arn:[a-z-]+:(iam|sts)::\\d{12}:[^*?]+");

    private static final Pattern OF_SERVICE = Pattern.compile("(?is)([a-z0-9-]+):.*");

    private final String name;
    private final Kind kind;
    private final SequencedSet<String> warnings = new LinkedHashSet<>();
    private final Set<String> ids = new HashSet<>();
    private boolean hasVariables;
    private int characters;

    /** Why the current statement is invalid; null if it is valid. */
    private @Nullable String problem;

    PolicyGrammar(String name, Kind kind) {
        this.name = name;
        this.kind = kind;
    }

    Policy policy(Object document) {
        Map<?, ?> members = object("A policy", document);
        members.forEach((member, value) -> {
            switch (String.valueOf(member)) {
                case "Version" -> {
                    hasVariables = string("Version", value).equals(VERSION_WITH_VARIABLES);
                    if (!hasVariables && !value.equals("2008-10-17")) {
                        throw new InvalidPolicy("Version must be 2012-10-17 or 2008-10-17", value);
                    }
                }
                case "Id" -> string("Id", value);
                case "Statement" -> {}
                default -> throw new InvalidPolicy("Unknown field " + member, value);
            }
        });
        Object written = members.get("Statement");
        if (written == null) {
            throw new InvalidPolicy("Missing required field Statement", document);
        }
        if (list(written).isEmpty()) {
            throw new InvalidPolicy("Could not parse the policy: Statement is empty!", null);
        }
        List<PolicyStatement> statements = new ArrayList<>();
        int number = 0;
        for (Object each : list(written)) {
            int warned = warnings.size();
            Map<?, ?> ofStatement = object("A statement", each);
            PolicyStatement statement = statement(ofStatement, ++number);
            if (warnings.size() > warned && isOfOtherServices(ofStatement)) {
                while (warnings.size() > warned) {
                    warnings.removeLast();
                }
            }
            if (problem == null) {
                statements.add(statement);
            } else if (kind == Kind.RESOURCE && statement.decision().allows()) {
                // Earlier releases have accepted these, and dropping an Allow grants no access.
                warnings.add("Statement " + number + " allows nothing: " + problem);
            } else {
                throw new InvalidPolicy("Statement " + number + ": " + problem, null);
            }
            problem = null;
        }
        return new Policy(name, kind, List.copyOf(warnings), List.copyOf(statements));
    }

    /** Such a statement never applies, so its conditions need no warning. */
    static boolean isOfOtherServices(Map<?, ?> statement) {
        return statement.containsKey("Action")
                && list(statement.get("Action")).stream()
                        .map(action -> OF_SERVICE.matcher(String.valueOf(action)))
                        .allMatch(action ->
                                action.matches()
                                        && !IamNames.SERVICES.contains(
                                                action.group(1).toLowerCase(Locale.ROOT))
                                        && IamNames.serviceMeantBy(action.group(1)).isEmpty());
    }

    static boolean isDeny(Map<?, ?> statement) {
        return statement.get("Effect") instanceof String effect && effect.equalsIgnoreCase("Deny");
    }

    private PolicyStatement statement(Map<?, ?> members, int number) {
        String id = "";
        Decision.Effect effect = null;
        Element<String> principals = null;
        Element<Template> actions = null;
        Element<Template> resources = null;
        Element<Template> anywhere = null;
        List<PolicyCondition> conditions = List.of();
        for (Map.Entry<?, ?> entry : members.entrySet()) {
            String member = String.valueOf(entry.getKey());
            Object value = entry.getValue();
            boolean isNegated = member.startsWith("Not");
            if (members.containsKey("Not" + member)) {
                problem = "it has both " + member + " and Not" + member;
            }
            switch (member) {
                case "Sid" -> id = string(member, value);
                case "Effect" -> effect = effect(value);
                case "Principal", "NotPrincipal" ->
                        principals = new Element<>(principals(member, value), isNegated);
                case "Action", "NotAction" ->
                        actions = new Element<>(each(member, value, this::action), isNegated);
                case "Resource", "NotResource" -> {
                    List<String> arns = each(member, value, arn -> arn);
                    resources =
                            new Element<>(arns.stream().map(this::resource).toList(), isNegated);
                    anywhere =
                            new Element<>(arns.stream().map(this::inAnyRegion).toList(), isNegated);
                }
                case "Condition" -> conditions = conditions(object(member, value), isDeny(members));
                default -> throw new InvalidPolicy("Unknown field " + member, value);
            }
        }
        if (!id.isEmpty() && !ids.add(id)) {
            throw new InvalidPolicy("The Statement Ids in the policy are not unique", null);
        }
        String label = name + ", statement " + (id.isEmpty() ? number : id);
        return new PolicyStatement(
                new Decision(required("Effect", effect), kind, label),
                kind == Kind.RESOURCE ? required("Principal", principals) : null,
                required("Action", actions),
                required("Resource", resources),
                required("Resource", anywhere),
                conditions);
    }

    private static <T> T required(String member, @Nullable T value) {
        if (value == null) {
            throw new InvalidPolicy("Missing required field " + member, null);
        }
        return value;
    }

    private Decision.Effect effect(@Nullable Object value) {
        return switch (string("Effect", value).toLowerCase(Locale.ROOT)) {
            case "allow" -> Decision.Effect.ALLOWED;
            case "deny" -> Decision.Effect.EXPLICIT_DENY;
            default -> throw new InvalidPolicy("Effect must be Allow or Deny", value);
        };
    }

    /** Services and federated users never call Stator, so they are left out. */
    private List<String> principals(String member, @Nullable Object value) {
        if (kind != Kind.RESOURCE) {
            throw new InvalidPolicy("Only a resource-based policy has the field " + member, value);
        }
        if ("*".equals(value)) {
            return List.of("*");
        }
        List<String> principals = new ArrayList<>();
        Map<?, ?> types = object(member, value);
        if (types.isEmpty()) {
            problem = member + " is empty";
        }
        types.forEach((type, names) -> {
            List<String> arns = each(member, names, Principal::asArn);
            if ("AWS".equals(type)) {
                principals.addAll(arns);
            } else if (!String.valueOf(type).matches("Service|Federated|CanonicalUser")) {
                problem = "invalid type of principal " + type;
            }
        });
        principals.stream()
                .filter(PRINCIPAL.asMatchPredicate().negate())
                .forEach(wrong -> problem = "invalid principal " + wrong);
        return List.copyOf(principals);
    }

    private Template action(String text) {
        if (!text.equals("*") && text.indexOf(':') < 1) {
            problem = "the action " + text + " lacks the prefix of a service";
        }
        return Template.of(text, Syntax.ACTION, null);
    }

    private Template resource(String text) {
        if (!text.equals("*") && !text.startsWith("arn:")) {
            problem = "the resource " + text + " is neither an ARN nor *";
        }
        // IAM completes an ARN that has fewer than six components with wildcards.
        boolean isIncomplete = text.split(":", 6).length < 6 && !text.endsWith("*");
        return Template.of(isIncomplete ? text + ":*" : text, Syntax.WILDCARDS, variables());
    }

    private Template inAnyRegion(String text) {
        String arn =
                text.replaceFirst("^arn:[^:$]*:", "arn:*:")
                        .replaceFirst("^(arn:\\*:[^:$]*:)([^:$]*(?=:)|[a-z0-9-]*\\*?$)", "$1*");
        return resource(arn);
    }

    private List<PolicyCondition> conditions(Map<?, ?> block, boolean isOfDeny) {
        List<PolicyCondition> conditions = new ArrayList<>();
        block.forEach((written, keys) -> {
            ConditionOperator operator = ConditionOperator.of(counted(String.valueOf(written)));
            if (operator == null) {
                throw new InvalidPolicy("Unknown condition operator " + written, null);
            }
            if (keys instanceof Map<?, ?> byKey) {
                byKey.forEach((key, values) ->
                        conditions.add(
                                condition(
                                        operator, counted(String.valueOf(key)), values, isOfDeny)));
            } else {
                problem = written + " must be an object of condition keys";
            }
        });
        return List.copyOf(conditions);
    }

    private PolicyCondition condition(
            ConditionOperator operator, String key, @Nullable Object values, boolean isOfDeny) {
        List<Object> operands = new ArrayList<>();
        for (Object value : list(values)) {
            if (!(value instanceof String || value instanceof Number || value instanceof Boolean)) {
                problem = "the values of " + key + " must be strings, numbers or booleans";
                break;
            }
            String text = counted(value.toString());
            Object operand = PolicyCondition.operand(operator, text, variables(), isOfDeny);
            if (operand != null) {
                operands.add(operand);
            }
            if (operator.type() == ConditionOperator.Type.ARN && PolicyCondition.isShortArn(text)) {
                operands.add(Template.of(text, Syntax.ARN, null)); // A tag may be just as short.
            }
        }
        return new PolicyCondition(operator, key(key), List.copyOf(operands));
    }

    private @Nullable Function<String, ContextKey> variables() {
        return hasVariables ? this::key : null;
    }

    private ContextKey key(String written) {
        ContextKey key = ContextKey.of(written);
        if (key.isNeverSet() && !ContextKey.isMisspelt(written)) {
            warnings.add("Stator never sets the condition key " + written + ", so it is absent");
        }
        return key;
    }

    private <T> List<T> each(String member, @Nullable Object value, Function<String, T> compile) {
        if (list(value).isEmpty()) {
            problem = member + " is empty";
        }
        return list(value).stream().map(each -> compile.apply(string(member, each))).toList();
    }

    static List<?> list(@Nullable Object oneOrMany) {
        return oneOrMany instanceof List<?> many
                ? many
                : List.of(Objects.requireNonNullElse(oneOrMany, List.of()));
    }

    private static Map<?, ?> object(String what, @Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return map;
        }
        throw new InvalidPolicy(what + " must be an object", value);
    }

    private String string(String member, @Nullable Object value) {
        if (value instanceof String text) {
            return counted(text);
        }
        throw new InvalidPolicy("A value of " + member + " must be a string", value);
    }

    private String counted(String text) {
        characters += Math.max(1, text.length());
        if (characters > kind.charactersMax) {
            throw new InvalidPolicy(
                    "The policy has more than " + kind.charactersMax + " characters", null);
        }
        return text;
    }
}
