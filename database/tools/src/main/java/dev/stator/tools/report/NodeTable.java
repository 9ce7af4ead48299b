package dev.stator.tools.report;

import dev.stator.model.admin.NodeCall.CountedReplicas;
import dev.stator.model.admin.NodeCall.Disk;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.NodeState;
import dev.stator.model.admin.NodeCall.Nodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Formats the response of ListNodes as text. */
public final class NodeTable {
    /** The word for the state that JSON calls AWAY. */
    static final String DOWN = "down";

    private static final String ROW = "%-20s %-8s %-9s %9s %8s %7s  %-8s %17s %5s  %s";
    private static final double GIB = 1L << 30;

    private NodeTable() {}

    public static String of(Nodes page) {
        List<String> lines = new ArrayList<>();
        lines.add(
                ROW.formatted(
                        "node",
                        "zone",
                        "state",
                        "replicas",
                        "complete",
                        "leads",
                        "rack",
                        "free",
                        "load",
                        "roles"));
        page.nodes().forEach(node -> lines.add(row(node, page.heardBy().isPresent())));
        for (ListedNode node : page.nodes()) {
            node.counted()
                    .map(CountedReplicas::damagedReplicas)
                    .filter(damaged -> damaged > 0)
                    .ifPresent(damaged ->
                            lines.add(
                                    "node %s has damaged or stopped replicas: %d"
                                            .formatted(node.name(), damaged)));
        }
        for (ListedNode node : page.nodes()) {
            node.clientUrl()
                    .ifPresent(url ->
                            lines.add("node %s has the clientUrl %s".formatted(node.name(), url)));
        }
        lines.addAll(new LevelLines(page).lines());
        reachability(page).ifPresent(lines::add);
        return String.join(System.lineSeparator(), lines);
    }

    /**
     * Describes which nodes the called node can reach; empty if the list came from the control
     * plane.
     */
    static Optional<String> reachability(Nodes page) {
        return page.heardBy().map(self -> reachability(self, page.nodes()));
    }

    private static String reachability(String self, List<ListedNode> nodes) {
        List<String> reachable =
                nodes.stream()
                        .filter(node -> node.isAnswering() && !node.name().equals(self))
                        .map(ListedNode::name)
                        .toList();
        List<String> unreachable =
                nodes.stream().filter(node -> !node.isAnswering()).map(ListedNode::name).toList();
        return "node %s reaches %s%s"
                .formatted(
                        self,
                        reachable.isEmpty() ? "no other node" : String.join(", ", reachable),
                        unreachable.isEmpty()
                                ? ""
                                : "; it cannot reach " + String.join(", ", unreachable));
    }

    private static String row(ListedNode node, boolean isLocalView) {
        boolean isUncounted = isLocalView && node.counted().isEmpty();
        return ROW.formatted(
                node.name(),
                node.zone(),
                node.state() == NodeState.AWAY
                        ? DOWN
                        : node.state().name().toLowerCase(Locale.ROOT),
                isUncounted ? "-" : node.replicas(),
                node.counted()
                        .map(counted -> Long.toString(counted.wholeReplicas()))
                        .orElse(node.isAnswering() ? "-" : DOWN),
                isUncounted ? "-" : node.leads(),
                node.rack().orElse("-"),
                node.disk().map(NodeTable::free).orElse("-"),
                node.loadPercent().map(load -> load + "%").orElse("-"),
                String.join(", ", node.roles()));
    }

    private static String free(Disk disk) {
        return String.format(
                Locale.ROOT,
                "%.1f GiB (%d%%)",
                disk.freeBytes() / GIB,
                (int) (100.0 * disk.freeBytes() / disk.diskBytes()));
    }
}
