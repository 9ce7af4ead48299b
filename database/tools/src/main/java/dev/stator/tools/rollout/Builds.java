package dev.stator.tools.rollout;

import dev.stator.model.admin.NodeCall.Nodes;
import dev.stator.tools.report.LevelLines;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The builds of the nodes that answer. */
record Builds(Nodes nodes) {
    Map<String, String> titles() {
        Map<String, String> titles = new LinkedHashMap<>();
        nodes.nodes()
                .forEach(node ->
                        node.build().ifPresent(build -> titles.put(node.name(), build.title())));
        return titles;
    }

    /** Returns the nodes whose build has a higher level than the cluster. */
    List<String> newer() {
        long level = nodes.level().orElseThrow().featureLevel();
        return new LevelLines(nodes).names(build -> build.highestLevel() > level);
    }

    private boolean hasMixedLevels() {
        return !newer().isEmpty() && newer().size() < titles().size();
    }

    /**
     * Returns the nodes that a way back must not leave as they are: those that got another build
     * out of turn, as a replaced pod does, and those of a higher level than others.
     */
    List<String> notOld(Progress progress) {
        List<String> ahead = hasMixedLevels() ? newer() : List.of();
        return titles().entrySet().stream()
                .filter(node ->
                        ahead.contains(node.getKey())
                                || (progress.before().containsKey(node.getKey())
                                        && !progress.had(node.getKey(), node.getValue())))
                .map(Map.Entry::getKey)
                .toList();
    }
}
