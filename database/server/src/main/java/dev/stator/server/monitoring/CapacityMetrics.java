package dev.stator.server.monitoring;

import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.node.NodeRuntime;
import java.util.List;

/** Metrics of what nodes can serve, and of what is provisioned on them. */
public final class CapacityMetrics {
    private CapacityMetrics() {}

    public static void addTo(Scrape all, List<NodeRuntime> nodes) {
        for (NodeRuntime node : nodes) {
            all.add(Metric.NODE_CAPACITY_UNITS, node.provisioned().capacityUnits(), node.name());
            all.add(Metric.NODE_PROVISIONED_UNITS, node.provisioned().units(), node.name());
        }
    }
}
