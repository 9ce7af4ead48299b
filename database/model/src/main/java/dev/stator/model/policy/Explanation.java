package dev.stator.model.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Explains a decision by the statements that cover the request's action and principal.
 *
 * @param keys the values of their condition keys and variables; none for an absent key
 * @param unmatched the reason for each statement that does not apply
 */
public record Explanation(SequencedMap<String, List<String>> keys, List<String> unmatched) {
    public static Explanation of(AccessRequest request) {
        Explanation explanation =
                new Explanation(new TreeMap<>(String.CASE_INSENSITIVE_ORDER), new ArrayList<>());
        List<Policy> own = request.principal().policies();
        Stream.concat(
                        own == null ? Stream.empty() : own.stream(),
                        Stream.of(request.sessionPolicy(), request.context().resourcePolicy()))
                .filter(Objects::nonNull)
                .flatMap(policy -> policy.statements().stream())
                .filter(statement -> statement.coversAction(request))
                .filter(statement ->
                        statement.principalMatch(request.principal())
                                != PolicyStatement.PrincipalMatch.NONE)
                .forEach(statement -> explanation.add(statement, request));
        return explanation;
    }

    private void add(PolicyStatement statement, AccessRequest request) {
        String label =
                (statement.decision().allows() ? "Allow of " : "Deny of ")
                        + statement.decision().statement();
        List<ContextKey> consulted = new ArrayList<>();
        statement.resources().values().forEach(resource -> consulted.addAll(resource.keys()));
        if (statement.coversResource(request)) {
            for (PolicyCondition condition : statement.conditions()) {
                consulted.add(condition.key());
                for (Object operand : condition.operands()) {
                    consulted.addAll(
                            operand instanceof Template template ? template.keys() : List.of());
                }
            }
            PolicyCondition unmet = statement.unmetCondition(request);
            if (unmet != null) {
                unmatched.add(
                        label
                                + ": "
                                + unmet.operator().name()
                                + " on "
                                + unmet.key().name()
                                + " is false");
            } else if (statement.decision().allows()
                    && statement.principalMatch(request.principal())
                            == PolicyStatement.PrincipalMatch.ACCOUNT) {
                unmatched.add(label + ": it names only the account");
            }
        } else {
            unmatched.add(label + ": the resource does not match");
        }
        consulted.forEach(key -> keys.computeIfAbsent(key.name(), _ -> key.valuesIn(request)));
    }
}
