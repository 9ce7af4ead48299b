package dev.stator.model.policy;

import static dev.stator.model.policy.PolicyGrammar.list;

import dev.stator.model.policy.Operator.Quantifier;
import dev.stator.model.policy.PolicyReview.Denied;
import dev.stator.model.policy.Template.Syntax;
import dev.stator.model.validation.Misspelling;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the {@link PolicyReview} of one document. A wrong name or value matches nothing. So it
 * widens rights in a Deny, and in an Allow where it is negated.
 */
final class Reviewer {
    /** Each costs a search for what was meant. */
    private static final int MISTAKES_MAX = 50;

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{\\s*([^},]*?)\\s*(,[^}]*)?}");
    private static final Pattern IDENTITY =
            Pattern.compile("arn:[a-z-]+:(iam|sts)::\\d{12}:(?!root$)[^*?$]+");
    private static final AccessRequest ANY =
            new AccessRequest(Principal.user("", "", false), "", "", (_, _) -> null);

    private static final Map<ConditionKey, List<String>> CHOICES =
            Map.of(
                    ConditionKey.SELECT,
                            List.of(
                                    "ALL_ATTRIBUTES",
                                    "ALL_PROJECTED_ATTRIBUTES",
                                    "SPECIFIC_ATTRIBUTES",
                                    "COUNT"),
                    ConditionKey.RETURN_VALUES,
                            List.of("NONE", "ALL_OLD", "UPDATED_OLD", "ALL_NEW", "UPDATED_NEW"),
                    ConditionKey.RETURN_CONSUMED_CAPACITY, List.of("INDEXES", "TOTAL", "NONE"),
                    ConditionKey.ENCLOSING_OPERATION,
                            List.of(
                                    "TransactWriteItems",
                                    "TransactGetItems",
                                    "ExecuteTransaction",
                                    "BatchExecuteStatement"));

    private final List<String> actions;
    private final ArnReview arns;
    private final List<Mistake> mistakes = new ArrayList<>();
    private final List<Denied> denied = new ArrayList<>();
    private boolean hasVariables;
    private String place = "";
    private boolean isDeny;

    Reviewer(PolicyReview.Scope scope) {
        actions =
                Stream.concat(AwsNames.ACTIONS.stream(), scope.actions().stream().sorted())
                        .toList();
        arns = new ArnReview(scope.regions());
    }

    PolicyReview review(Object document) {
        Map<?, ?> members = (Map<?, ?>) document;
        hasVariables = PolicyGrammar.VERSION_WITH_VARIABLES.equals(members.get("Version"));
        int number = 0;
        for (Object each : list(members.get("Statement"))) {
            Map<?, ?> statement = (Map<?, ?>) each;
            number++;
            place =
                    "statement "
                            + (statement.get("Sid") instanceof String id && !id.isEmpty()
                                    ? id
                                    : number);
            isDeny = PolicyGrammar.isDeny(statement);
            if (!PolicyGrammar.isOfOtherServices(statement)) {
                statement(statement);
            }
        }
        return new PolicyReview(List.copyOf(mistakes), List.copyOf(denied));
    }

    private void statement(Map<?, ?> statement) {
        statement.forEach((member, value) -> {
            boolean isNegated = String.valueOf(member).startsWith("Not");
            switch (String.valueOf(member)) {
                case "Action", "NotAction" ->
                        texts(value).forEach(it -> note(action(it), isNegated, it));
                case "Resource", "NotResource" ->
                        texts(value)
                                .forEach(it ->
                                        note(
                                                variablesOf(it).or(() -> arns.faultOf(it)),
                                                isNegated,
                                                it));
                case "Principal", "NotPrincipal" -> {
                    if (value instanceof Map<?, ?> byType) {
                        deny(
                                texts(byType.get("AWS")).filter(IDENTITY.asMatchPredicate()),
                                texts(byType.get("AWS")).count(),
                                isNegated);
                    }
                }
                case "Condition" ->
                        ((Map<?, ?>) value)
                                .forEach((operator, keys) -> {
                                    if (keys instanceof Map<?, ?> byKey) {
                                        byKey.forEach((key, values) ->
                                                condition(
                                                        Objects.requireNonNull(
                                                                Operator.of(
                                                                        String.valueOf(operator))),
                                                        String.valueOf(key),
                                                        values));
                                    }
                                });
                default -> {}
            }
        });
    }

    private static Stream<String> texts(@Nullable Object oneOrMany) {
        return list(oneOrMany).stream().filter(String.class::isInstance).map(String.class::cast);
    }

    private void note(Optional<String> fault, boolean isNegated, Object value) {
        fault.ifPresent(what -> add(what, isDeny != isNegated, value));
    }

    private void add(String what, boolean widens, Object value) {
        // One that widens rights must not hide behind many that do not.
        if (mistakes.size() < (widens ? 2 : 1) * MISTAKES_MAX) {
            mistakes.add(new Mistake(place, what, widens, value));
        }
    }

    /** A Deny that exempts a pattern too may well exempt somebody. */
    private void deny(Stream<String> literal, long written, boolean exempts) {
        List<String> names = literal.toList();
        if (isDeny && !names.isEmpty() && (!exempts || names.size() == written)) {
            denied.add(new Denied(place, names, exempts));
        }
    }

    private Optional<String> action(String text) {
        String service = text.substring(0, Math.max(0, text.indexOf(':'))).toLowerCase(Locale.ROOT);
        if (!IamNames.SERVICES.contains(service)) {
            return hasWildcard(service)
                    ? Optional.empty()
                    : IamNames.serviceMeantBy(service)
                            .map(meant ->
                                    "'%s' is of no service; did you mean %s?"
                                            .formatted(text, meant));
        }
        Template pattern = Template.of(text, Syntax.ACTION, null);
        if (actions.stream().anyMatch(it -> pattern.matches(it, ANY))) {
            return Optional.empty();
        }
        String advice =
                text.matches("(?i)dynamodb:(Batch)?Execute(Statement|Transaction)")
                        ? "; PartiQL has the actions dynamodb:PartiQL*"
                        : text.matches("(?i)dynamodb:Transact(Get|Write)Items")
                                ? "; a transaction needs the actions of its items"
                                : meant(text, actions);
        return Optional.of(
                "'"
                        + text
                        + (hasWildcard(text) ? "' matches no action" : "' is no action")
                        + advice);
    }

    private static boolean hasWildcard(String text) {
        return text.contains("*") || text.contains("?");
    }

    private String meant(String typed, Collection<String> known) {
        return mistakes.size() >= MISTAKES_MAX
                ? ""
                : Misspelling.meant(typed.strip(), known)
                        .map(it -> "; did you mean " + it + "?")
                        .orElse("");
    }

    private void condition(Operator operator, String written, Object values) {
        Optional<String> fault = key(written);
        if (fault.isPresent()) {
            boolean holds =
                    operator.type() == Operator.Type.NULL
                            ? list(values).stream()
                                    .anyMatch(it -> it.toString().equalsIgnoreCase("true"))
                            : operator.quantifier() == Quantifier.NONE
                                    ? operator.ifExists() || operator.isNegated()
                                    : operator.quantifier() == Quantifier.FOR_ALL_VALUES;
            add(
                    fault.get()
                            + (holds
                                    ? " The condition always holds"
                                    : " The condition never holds"),
                    holds != isDeny,
                    values);
            return;
        }
        ConditionKey key = ContextKey.of(written).known();
        for (Object value : list(values)) {
            String text = value.toString();
            note(
                    Condition.operand(operator, text, null, isDeny) == null
                            ? Optional.of(
                                    "'%s' is no value for %s".formatted(text, operator.name()))
                            : variablesOf(text)
                                    .or(() ->
                                            key == null
                                                    ? Optional.empty()
                                                    : value(operator, key, text)),
                    operator.isNegated(),
                    value);
        }
        if (key == ConditionKey.PRINCIPAL_ARN) {
            deny(
                    texts(values).filter(IDENTITY.asMatchPredicate()),
                    list(values).size(),
                    operator.isNegated());
        } else if (key == ConditionKey.USERNAME && isExact(operator)) {
            deny(
                    texts(values).filter(it -> it.matches("[\\w+=,.@-]+")),
                    list(values).size(),
                    operator.isNegated());
        }
    }

    private static boolean isExact(Operator operator) {
        return operator.type() == Operator.Type.STRING
                || operator.type() == Operator.Type.STRING_LIKE;
    }

    private Optional<String> value(Operator operator, ConditionKey key, String text) {
        if (!isExact(operator) || hasWildcard(text) || text.contains("${")) {
            return Optional.empty();
        }
        List<String> choices = CHOICES.get(key);
        if (choices != null && !choices.contains(text)) {
            return Optional.of(
                    "'%s' is no value of %s%s"
                            .formatted(text, key.iamName(), meant(text, choices)));
        }
        return switch (key) {
            case REQUESTED_REGION -> arns.faultOfRegion(text);
            case SOURCE_IP ->
                    Optional.of("'%s' needs the operator IpAddress".formatted(text))
                            .filter(_ -> text.contains("/"));
            default -> Optional.empty();
        };
    }

    private Optional<String> variablesOf(String text) {
        for (Matcher variable = VARIABLE.matcher(text); variable.find(); ) {
            if (!hasVariables) {
                return Optional.of(
                        "'%s' is plain text without \"Version\": \"%s\""
                                .formatted(variable.group(), PolicyGrammar.VERSION_WITH_VARIABLES));
            }
            Optional<String> fault =
                    variable.group(1).matches("[*?$]") ? Optional.empty() : key(variable.group(1));
            if (fault.isPresent()) {
                return fault.map(it -> it + " The variable has no value");
            }
        }
        return Optional.empty();
    }

    /** Returns a sentence. */
    private Optional<String> key(String written) {
        if (!ContextKey.isMisspelt(written)) {
            return Optional.empty();
        }
        String advice = meant(written.replaceFirst("/.*", "/"), AwsNames.CONDITION_KEYS);
        return Optional.of(
                "'" + written + "' is no condition key" + (advice.isEmpty() ? "." : advice));
    }
}
