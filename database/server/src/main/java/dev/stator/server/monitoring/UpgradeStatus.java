package dev.stator.server.monitoring;

import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.LevelHold;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.server.config.ProgramVersion;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.node.NodeRuntime;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The build of this process, and what keeps the cluster below that build's feature level. */
final class UpgradeStatus {
    private final List<NodeRuntime> nodes;
    private volatile boolean hasRollout;

    /**
     * @param nodes a live view of the nodes of this process
     */
    UpgradeStatus(List<NodeRuntime> nodes) {
        this.nodes = nodes;
    }

    /** Asks the control plane for a rollout, if one could hold anything. */
    void update(Function<AdminRequest, AdminResponse> controlPlane) {
        if (isBehind()
                && level() >= FeatureLevel.PARTITIONS_OF_TABLE
                && controlPlane.apply(LevelHold.REQUEST) instanceof AdminResponse.Partitions page) {
            hasRollout = !LevelHold.accountsIn(page).isEmpty();
        }
    }

    private int level() {
        return nodes.stream()
                .mapToInt(NodeRuntime::featureLevel)
                .max()
                .orElse(FeatureLevel.HIGHEST);
    }

    private boolean isBehind() {
        return level() < FeatureLevel.HIGHEST;
    }

    Optional<Condition> condition() {
        return isBehind()
                ? Optional.of(
                        new Condition(
                                AlarmKind.UPGRADE_UNFINISHED,
                                "",
                                "the cluster has feature level %d, and the node's build knows %d; 'stator admin nodes' says what holds it"
                                        .formatted(level(), FeatureLevel.HIGHEST)))
                : Optional.empty();
    }

    void addTo(Scrape all) {
        for (NodeRuntime node : nodes) {
            String name = node.name();
            int offered = Math.max(node.configuredLevel(), node.featureLevel());
            all.add(
                    Metric.BUILD_INFO,
                    1,
                    name,
                    ProgramVersion.TEXT,
                    ProgramVersion.COMMIT,
                    Integer.toString(FeatureLevel.HIGHEST));
            all.add(Metric.FEATURE_LEVEL, node.featureLevel(), name);
            all.add(Metric.FEATURE_LEVEL_OFFERED, offered, name);
            all.add(Metric.FEATURE_LEVEL_HELD, hasRollout && isBehind(), name, "rollout");
            all.add(
                    Metric.FEATURE_LEVEL_HELD,
                    offered < FeatureLevel.HIGHEST,
                    name,
                    "configuration");
        }
    }
}
