package dev.stator.tools.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** The answer of ListNodes, for people to read. */
public final class NodeTable {
    private static final String ROW = "%-20s %-8s %-9s %9s %7s  %-8s %17s %5s  %s%n";
    private static final long GIB = 1L << 30;
    private static final JsonFactory FACTORY = new JsonFactory();

    private NodeTable() {}

    /**
     * @param json an object with the member Nodes, a list of objects
     */
    public static String of(String json) {
        StringBuilder table =
                new StringBuilder(
                        ROW.formatted(
                                "node",
                                "zone",
                                "state",
                                "replicas",
                                "leads",
                                "rack",
                                "free",
                                "load",
                                "roles"));
        for (Map<String, String> node : nodes(json)) {
            table.append(
                    ROW.formatted(
                            node.get("Name"),
                            node.get("Zone"),
                            String.valueOf(node.get("State")).toLowerCase(Locale.ROOT),
                            node.get("Replicas"),
                            node.get("Leads"),
                            node.getOrDefault("Rack", "-"),
                            free(node),
                            node.containsKey("LoadPercent") ? node.get("LoadPercent") + "%" : "-",
                            node.getOrDefault("Roles", "")));
        }
        return table.toString().stripTrailing();
    }

    private static String free(Map<String, String> node) {
        double freeBytes = Double.parseDouble(node.getOrDefault("FreeBytes", "0"));
        double diskBytes = Double.parseDouble(node.getOrDefault("DiskBytes", "0"));
        return diskBytes == 0
                ? "-"
                : String.format(
                        Locale.ROOT,
                        "%.1f GiB (%d%%)",
                        freeBytes / GIB,
                        (int) (100 * freeBytes / diskBytes));
    }

    /** The objects of a list, each without objects that are nested; texts of a list with commas. */
    static List<Map<String, String>> nodes(String json) {
        List<Map<String, String>> nodes = new ArrayList<>();
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), json)) {
            Map<String, String> node = new TreeMap<>();
            String name = "";
            JsonToken token = parser.nextToken();
            while (token != null) {
                if (token == JsonToken.START_OBJECT) {
                    node = new TreeMap<>();
                } else if (token == JsonToken.PROPERTY_NAME) {
                    name = parser.currentName();
                } else if (token.isScalarValue()) {
                    node.merge(name, parser.getString(), (before, next) -> before + ", " + next);
                } else if (token == JsonToken.END_OBJECT && !node.isEmpty()) {
                    nodes.add(node);
                    node = new TreeMap<>();
                }
                token = parser.nextToken();
            }
        }
        return nodes;
    }
}
