package dev.stator.tools.report;

import dev.stator.interchange.DisplayText;
import dev.stator.model.admin.NodeCall.Build;
import dev.stator.model.admin.NodeCall.Level;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.Nodes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Describes the nodes' builds, the feature level and what holds it. */
public record LevelLines(Nodes page) {
    /** Returns a line for each build and offered level, with its nodes, and one for the cluster. */
    public List<String> lines() {
        Map<String, List<String>> byBuild = new LinkedHashMap<>();
        for (ListedNode node : page.nodes()) {
            node.build()
                    .ifPresent(build ->
                            byBuild.computeIfAbsent(
                                            "build %s offers level %d"
                                                    .formatted(build.title(), build.offeredLevel()),
                                            _ -> new ArrayList<>())
                                    .add(node.name()));
        }
        List<String> lines = new ArrayList<>();
        byBuild.forEach((build, names) ->
                lines.add(DisplayText.text(build) + ": " + String.join(", ", names)));
        page.level()
                .ifPresent(level ->
                        lines.add(
                                "the cluster has feature level "
                                        + level.featureLevel()
                                        + hold(level)));
        return lines;
    }

    private String hold(Level level) {
        List<String> holds = new ArrayList<>();
        level.rolloutAccounts().forEach(account -> holds.add("a rollout in account " + account));
        List<String> configured = names(Build::holdsLevel);
        if (!configured.isEmpty()) {
            holds.add("featureLevel in the configuration of " + String.join(", ", configured));
        }
        return holds.isEmpty()
                ? ", and nothing holds it"
                : ", held by " + String.join(" and by ", holds);
    }

    /** Returns the nodes whose build is known and meets the condition. */
    public List<String> names(Predicate<Build> condition) {
        return page.nodes().stream()
                .filter(node -> node.build().filter(condition).isPresent())
                .map(ListedNode::name)
                .toList();
    }

    /** Warns if the restart of a single node could raise the feature level. */
    public Optional<String> warning() {
        return page.level()
                .filter(level -> level.rolloutAccounts().isEmpty())
                .flatMap(this::warning);
    }

    private Optional<String> warning(Level level) {
        long inForce = level.featureLevel();
        List<String> last = names(build -> build.offeredLevel() <= inForce);
        if (last.size() != 1 || page.nodes().size() == 1) {
            return Optional.empty();
        }
        return Optional.of(
                "only %s keeps the cluster at feature level %d. If it restarts with the new build and without 'featureLevel: %d', the level rises, and you cannot go back"
                        .formatted(last.getFirst(), inForce, inForce));
    }
}
