package dev.stator.model.policy;

import static dev.stator.model.policy.PolicyGrammar.list;

import dev.stator.model.policy.ConditionOperator.Quantifier;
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
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link PolicyReview} of one document. A wrong name or value matches nothing. So it
 * widens rights in a Deny, and in an Allow where it is negated.
 */
final class PolicyReviewer {
    static final int MISTAKES_MAX = 50;

    /** Bounds the suggestions, since each costs a search for the nearest name. */
    private static final int SUGGESTIONS_MAX = 5;

    private static final Pattern IDENTITY =
            Pattern.compile("arn:([a-z-]+|\\*):(iam|sts)::(\\d{12}|\\*):(?!root$)[^*?$]+");

    private static final Pattern SESSION = Pattern.compile(":assumed-role/([^/]+)");
    private static final Pattern USERNAME = Pattern.compile("[\\w+=,.@-]+");

    /** AWS's templates allow these beside the actions that they need. */
    private static final Pattern OF_SQS_BATCH =
            Pattern.compile("(?i)sqs:(SendMessage|DeleteMessage|ChangeMessageVisibility)Batch");

    private final List<String> actions;
    private final ArnReview arns;
    private final List<PolicyMistake> mistakes = new ArrayList<>();
    private final List<Denied> denied = new ArrayList<>();
    private boolean hasVariables;
    private String location = "";
    private boolean isDeny;

    PolicyReviewer(PolicyReview.Scope scope) {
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
            location =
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
        if (isDeny && texts(statement.get("Action")).anyMatch(it -> it.startsWith("sts:"))) {
            Object roles = statement.get("Resource");
            deny(
                    texts(roles)
                            .filter(IDENTITY.asMatchPredicate())
                            .filter(it -> it.contains(":role/")),
                    list(roles).size(),
                    false,
                    false);
        }
        statement.forEach((member, value) -> {
            boolean isNegated = String.valueOf(member).startsWith("Not");
            switch (String.valueOf(member)) {
                case "Action", "NotAction" ->
                        texts(value)
                                .forEach(it ->
                                        note(
                                                action(it)
                                                        .filter(_ ->
                                                                isDeny != isNegated
                                                                        || !OF_SQS_BATCH
                                                                                .matcher(it)
                                                                                .matches()),
                                                isNegated,
                                                it));
                case "Resource", "NotResource" ->
                        texts(value)
                                .forEach(it ->
                                        note(
                                                variablesOf(it).or(() -> arns.problemOf(it)),
                                                isNegated,
                                                it));
                case "Principal", "NotPrincipal" -> {
                    if (value instanceof Map<?, ?> byType) {
                        deny(
                                texts(byType.get("AWS")).filter(IDENTITY.asMatchPredicate()),
                                texts(byType.get("AWS")).count(),
                                isNegated,
                                false);
                    }
                }
                case "Condition" ->
                        ((Map<?, ?>) value)
                                .forEach((operator, keys) -> {
                                    if (keys instanceof Map<?, ?> byKey) {
                                        byKey.forEach((key, values) ->
                                                condition(
                                                        Objects.requireNonNull(
                                                                ConditionOperator.of(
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

    private void note(Optional<String> problem, boolean isNegated, Object value) {
        problem.ifPresent(what -> add(what, isDeny != isNegated, value));
    }

    private void add(String what, boolean widens, Object value) {
        // One that widens rights must not hide behind many that do not.
        if (mistakes.size() < (widens ? 2 : 1) * MISTAKES_MAX) {
            mistakes.add(new PolicyMistake(location, what, widens, value));
        }
    }

    /**
     * Records the principals that a statement denies or exempts. An Allow for all but some denies
     * these. A Deny that also exempts a pattern is skipped, since the pattern may match a known
     * principal.
     */
    private void deny(
            Stream<String> literal, long written, boolean isNegated, boolean ignoresCase) {
        List<String> names = literal.toList();
        boolean exempts = isDeny && isNegated;
        if ((isDeny || isNegated) && !names.isEmpty() && (!exempts || names.size() == written)) {
            denied.add(new Denied(location, names, exempts, ignoresCase));
        }
    }

    private Optional<String> action(String text) {
        String service = text.substring(0, Math.max(0, text.indexOf(':'))).toLowerCase(Locale.ROOT);
        if (!IamNames.SERVICES.contains(service)) {
            return ArnReview.isPattern(service)
                    ? Optional.empty()
                    : IamNames.serviceMeantBy(service)
                            .map(meant ->
                                    "'%s' is of no service; did you mean %s?"
                                            .formatted(text, meant));
        }
        Template pattern = Template.of(text, Syntax.ACTION, null);
        if (actions.stream().anyMatch(pattern::matchesLiterally)) {
            return Optional.empty();
        }
        String advice =
                text.matches("(?i)dynamodb:(Batch)?Execute(Statement|Transaction)")
                        ? "; PartiQL has the actions dynamodb:PartiQL*"
                        : text.matches("(?i)dynamodb:Transact(Get|Write)Items")
                                ? "; a transaction needs the actions of its items"
                                : suggestion(text, actions);
        return Optional.of(
                "'"
                        + text
                        + (ArnReview.isPattern(text) ? "' matches no action" : "' is no action")
                        + advice);
    }

    private String suggestion(String typed, Collection<String> known) {
        return mistakes.size() >= SUGGESTIONS_MAX
                ? ""
                : Misspelling.nearest(typed.strip(), known)
                        .map(it -> "; did you mean " + it + "?")
                        .orElse("");
    }

    private void condition(ConditionOperator operator, String written, Object values) {
        Optional<String> problem = key(written);
        if (problem.isPresent()) {
            boolean holds =
                    operator.type() == ConditionOperator.Type.NULL
                            ? list(values).stream()
                                    .anyMatch(it -> it.toString().equalsIgnoreCase("true"))
                            : operator.quantifier() == Quantifier.NONE
                                    ? operator.ifExists() || operator.isNegated()
                                    : operator.quantifier() == Quantifier.FOR_ALL_VALUES;
            add(
                    problem.get()
                            + (holds
                                    ? " The condition always holds"
                                    : " The condition never holds"),
                    holds != isDeny,
                    values);
            return;
        }
        ConditionKey key = ContextKey.of(written).known();
        List<String> possible = new ArrayList<>();
        // The sessions of a role are often listed beside the role, which is what matches.
        Set<String> roles =
                texts(values)
                        .filter(it -> it.contains(":role/"))
                        .map(it -> it.substring(it.lastIndexOf('/') + 1))
                        .collect(Collectors.toSet());
        for (Object value : list(values)) {
            Matcher session = SESSION.matcher(value.toString());
            if (session.find() && roles.contains(session.group(1))) {
                continue;
            }
            Optional<String> wrong = value(operator, key, value.toString());
            note(wrong, operator.isNegated(), value);
            if (wrong.isEmpty() && value instanceof String text) {
                possible.add(text);
            }
        }
        if ((key == ConditionKey.PRINCIPAL_ARN || key == ConditionKey.USERNAME)
                && operator.type() != ConditionOperator.Type.NULL) {
            Pattern name = key == ConditionKey.USERNAME ? USERNAME : IDENTITY;
            deny(
                    possible.stream().filter(name.asMatchPredicate()),
                    list(values).size(),
                    operator.isNegated(),
                    operator.type() == ConditionOperator.Type.STRING_IGNORING_CASE);
        }
    }

    private Optional<String> value(
            ConditionOperator operator, @Nullable ConditionKey key, String text) {
        Object operand = PolicyCondition.operand(operator, text, null, isDeny);
        if (operand == null) {
            return Optional.of("'%s' is no value for %s".formatted(text, operator.name()));
        }
        if (key == null || text.contains("${")) {
            return variablesOf(text);
        }
        return new ValueReview(arns)
                .problemOf(operator, key, text, operand)
                .map(problem -> problem + suggestion(text, ValueReview.choicesOf(key)));
    }

    private Optional<String> variablesOf(String text) {
        for (Matcher variable = ArnReview.VARIABLE.matcher(text); variable.find(); ) {
            if (!hasVariables) {
                return Optional.of(
                        "'%s' is plain text without \"Version\": \"%s\""
                                .formatted(variable.group(), PolicyGrammar.VERSION_WITH_VARIABLES));
            }
            String name = variable.group(1).split(",", 2)[0].strip();
            Optional<String> problem = name.matches("[*?$]") ? Optional.empty() : key(name);
            if (problem.isPresent()) {
                return problem.map(it -> it + " The variable has no value");
            }
        }
        return Optional.empty();
    }

    /** Returns a sentence about the condition key, if it is misspelled. */
    private Optional<String> key(String written) {
        if (!ContextKey.isMisspelt(written)) {
            return Optional.empty();
        }
        String advice = suggestion(written.replaceFirst("/.*", "/"), AwsNames.CONDITION_KEYS);
        return Optional.of(
                "'" + written + "' is no condition key" + (advice.isEmpty() ? "." : advice));
    }
}
