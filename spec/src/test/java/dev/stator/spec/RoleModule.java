package dev.stator.spec;

import static java.util.stream.Collectors.joining;

import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A recorded history as module RoleSteps, which RolesTrace reads. Nodes and the ballots that had a
 * leader become numbers, in their order.
 */
final class RoleModule {
    static final String NAME = "RoleSteps";

    private final List<RoleStep> steps;
    private final List<NodeId> nodes;
    private final List<Member> first;
    private final List<Ballot> ballots;

    RoleModule(List<RoleStep> steps, List<NodeId> nodes, List<Member> first) {
        this.steps = steps;
        this.nodes = nodes;
        this.first = first;
        this.ballots =
                steps.stream()
                        .filter(RoleStep.Led.class::isInstance)
                        .map(step -> ((RoleStep.Led) step).ballot())
                        .sorted()
                        .toList();
    }

    String text() {
        return "---- MODULE %s ----\nStepOwners == %s\nStepFirst == %s\nSteps == %s\n====\n"
                .formatted(
                        NAME,
                        tuple(ballots.stream().map(ballot -> value(ballot.owner()))),
                        value(first),
                        tuple(steps.stream().map(this::record)));
    }

    private String record(RoleStep step) {
        StringBuilder text = new StringBuilder("\n    [kind |-> \"");
        text.append(step.getClass().getSimpleName()).append('"');
        for (RecordComponent field : step.getClass().getRecordComponents()) {
            try {
                text.append(", ").append(field.getName()).append(" |-> ");
                text.append(value(field.getAccessor().invoke(step)));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
        return text.append(']').toString();
    }

    private String value(Object value) {
        return switch (value) {
            case Long lsn -> lsn.toString();
            case NodeId node -> String.valueOf(nodes.indexOf(node) + 1);
            case Ballot ballot -> String.valueOf(ballots.indexOf(ballot) + 1);
            case Set<?> voters -> voters.stream().map(this::value).collect(joining(", ", "{", "}"));
            case List<?> members -> tuple(nodes.stream().map(node -> roleOf(node, members)));
            case Configuration configuration ->
                    tuple(
                            Stream.of(configuration.members(), configuration.successors())
                                    .filter(members -> !members.isEmpty())
                                    .map(this::value));
            default -> throw new IllegalArgumentException("no value of a step: " + value);
        };
    }

    private static String roleOf(NodeId node, List<?> members) {
        return Stream.of(Member.Role.values())
                .filter(role -> members.contains(new Member(node, role)))
                .map(role -> "\"" + role + "\"")
                .findFirst()
                .orElse("\"NONE\"");
    }

    private static String tuple(Stream<String> values) {
        return values.collect(joining(", ", "<<", ">>"));
    }
}
