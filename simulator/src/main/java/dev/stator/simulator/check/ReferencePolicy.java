package dev.stator.simulator.check;

import dev.stator.simulator.cluster.ClientCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A policy as the checker evaluates it. It shares no code with the router's evaluation.
 *
 * @param id distinguishes the document from all others
 */
public record ReferencePolicy(String id, List<Rule> rules) {
    /** Stands for a missing policy, which neither allows nor denies. */
    public static final ReferencePolicy NONE = new ReferencePolicy("", List.of());

    /** A user of the clients' account, with an identity policy or with all rights. */
    public record User(String name, Optional<ReferencePolicy> policy) {
        /** IAM's rule: a request needs an Allow and no Deny, in any of its policies. */
        boolean isAllowed(Permission permission, ReferencePolicy ofResource) {
            List<Rule> matching =
                    Stream.of(policy.orElse(NONE), ofResource)
                            .flatMap(each -> each.rules.stream())
                            .filter(rule -> rule.matches(name, permission))
                            .toList();
            return (policy.isEmpty() || !matching.isEmpty())
                    && matching.stream().allMatch(Rule::allows);
        }
    }

    /** The principals of a statement. */
    public sealed interface Users {
        /** The statement is in an identity policy. */
        record Holder() implements Users {}

        record Only(String name) implements Users {}

        record AllBut(String name) implements Users {}
    }

    /**
     * One statement. A pattern is a literal, or a prefix and an asterisk.
     *
     * @param actions patterns, without the prefix {@code dynamodb:}
     * @param resource a pattern
     * @param partitionKeys a pattern. An Allow needs all of a request's keys to match, a Deny any
     */
    public record Rule(
            boolean allows,
            Users users,
            List<String> actions,
            String resource,
            Optional<String> partitionKeys) {
        boolean matches(String user, Permission permission) {
            boolean isNamed =
                    switch (users) {
                        case Users.Holder() -> true;
                        case Users.Only(String name) -> name.equals(user);
                        case Users.AllBut(String name) -> !name.equals(user);
                    };
            return isNamed
                    && actions.stream().anyMatch(action -> fits(action, permission.action()))
                    && fits(resource, permission.resource())
                    && partitionKeys
                            .map(keys -> covers(keys, permission.partitionKeys()))
                            .orElse(true);
        }

        private boolean covers(String pattern, List<String> keys) {
            long fitting = keys.stream().filter(key -> fits(pattern, key)).count();
            return fitting > 0 && (!allows || fitting == keys.size());
        }

        private static boolean fits(String pattern, String text) {
            return pattern.endsWith("*")
                    ? text.startsWith(pattern.substring(0, pattern.length() - 1))
                    : text.equals(pattern);
        }

        private String json() {
            List<String> members = new ArrayList<>();
            List<String> conditions = new ArrayList<>();
            members.add(text("Effect", allows ? "Allow" : "Deny"));
            switch (users) {
                case Users.Holder() -> {}
                case Users.Only(String name) ->
                        members.add(object("Principal", text("AWS", arnOf(name))));
                case Users.AllBut(String name) -> {
                    members.add(text("Principal", "*"));
                    conditions.add(
                            object("StringNotEquals", text("aws:PrincipalArn", arnOf(name))));
                }
            }
            members.add(
                    actions.stream()
                            .map(action -> "\"dynamodb:" + action + "\"")
                            .collect(Collectors.joining(",", "\"Action\":[", "]")));
            members.add(text("Resource", resource));
            partitionKeys.ifPresent(pattern -> {
                String operator = allows ? "ForAllValues:StringLike" : "ForAnyValue:StringLike";
                conditions.add(object(operator, text("dynamodb:LeadingKeys", pattern)));
                conditions.add(object("Null", text("dynamodb:LeadingKeys", "false")));
            });
            if (!conditions.isEmpty()) {
                members.add(object("Condition", String.join(",", conditions)));
            }
            return "{" + String.join(",", members) + "}";
        }
    }

    private static String arnOf(String user) {
        return "arn:aws:iam::" + ClientCall.ACCOUNT + ":user/" + user;
    }

    private static String text(String name, String value) {
        return "\"" + name + "\":\"" + value + "\"";
    }

    private static String object(String name, String members) {
        return "\"" + name + "\":{" + members + "}";
    }

    public boolean denies() {
        return !rules.stream().allMatch(Rule::allows);
    }

    /** Returns the document; empty for {@link #NONE}. */
    public Optional<String> json() {
        return rules.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "{\"Version\":\"2012-10-17\",\"Id\":\"%s\",\"Statement\":[%s]}"
                                .formatted(
                                        id,
                                        rules.stream()
                                                .map(Rule::json)
                                                .collect(Collectors.joining(","))));
    }

    @Override
    public String toString() {
        return json().orElse("no policy");
    }
}
