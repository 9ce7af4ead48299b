package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The answer of ListNodes, for people to read. */
public final class NodeTable {
    private static final String ROW = "%-20s %-8s %-9s %9s %7s %7s  %-8s %17s %5s  %s";
    private static final long GIB = 1L << 30;

    private NodeTable() {}

    public static String of(String json) {
        NodePage page = NodePage.of(json);
        List<String> lines = new ArrayList<>();
        lines.add(
                ROW.formatted(
                        "node",
                        "zone",
                        "state",
                        "replicas",
                        "whole",
                        "leads",
                        "rack",
                        "free",
                        "load",
                        "roles"));
        page.nodes().forEach(node -> lines.add(row(node, page.heardBy().isPresent())));
        for (NodePage.Node node : page.nodes()) {
            if (node.number("DamagedReplicas") > 0) {
                lines.add(
                        "node %s has damaged or stopped replicas: %d"
                                .formatted(node.name(), node.number("DamagedReplicas")));
            }
        }
        page.heardBy().ifPresent(_ -> lines.add(page.hearing()));
        return String.join(System.lineSeparator(), lines);
    }

    private static String row(NodePage.Node node, boolean isAsHeard) {
        Json fields = node.fields();
        boolean isUncounted = isAsHeard && !node.toldItsReplicas();
        return ROW.formatted(
                node.name(),
                node.text("Zone"),
                node.text("State").toLowerCase(Locale.ROOT),
                isUncounted ? "-" : node.text("Replicas"),
                fields.member("WholeReplicas").textOr(node.answers() ? "-" : "away"),
                isUncounted ? "-" : node.text("Leads"),
                fields.member("Rack").textOr("-"),
                free(node),
                fields.member("LoadPercent").isPresent() ? node.text("LoadPercent") + "%" : "-",
                String.join(", ", node.roles()));
    }

    private static String free(NodePage.Node node) {
        double freeBytes = (double) node.number("FreeBytes");
        double diskBytes = (double) node.number("DiskBytes");
        return diskBytes == 0
                ? "-"
                : String.format(
                        Locale.ROOT,
                        "%.1f GiB (%d%%)",
                        freeBytes / GIB,
                        (int) (100 * freeBytes / diskBytes));
    }
}
