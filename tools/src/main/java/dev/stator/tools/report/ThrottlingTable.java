package dev.stator.tools.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The answer of ConfigureThrottling, for people to read. */
public final class ThrottlingTable {
    private static final String ROW = "%-12s %11s %11s %13s %13s";

    private ThrottlingTable() {}

    /**
     * @param json an object with the list Accounts, and after it the members of the whole cluster
     */
    public static String of(String json) {
        List<Map<String, String>> objects = FlatObjects.of(json);
        Map<String, String> cluster = objects.getLast();
        boolean isStored = "OPERATOR".equals(cluster.get("ModeSetBy"));
        List<String> lines = new ArrayList<>();
        lines.add(
                "mode       %s (set by %s)"
                        .formatted(
                                cluster.get("Mode"),
                                isStored ? "'stator admin throttling'" : "the configuration"));
        lines.add(
                "partition  %s read units and %s write units a second"
                        .formatted(
                                cluster.get("PartitionReadUnits"),
                                cluster.get("PartitionWriteUnits")));
        lines.add("burst      %s s of unused capacity".formatted(cluster.get("BurstSeconds")));
        lines.add(
                "on demand  doubles at most once in %s s"
                        .formatted(cluster.get("DoublingSeconds")));
        lines.add("");
        lines.add(
                ROW.formatted(
                        "quotas", "table read", "table write", "account read", "account write"));
        lines.add(row(cluster));
        objects.subList(0, objects.size() - 1).forEach(account -> lines.add(row(account)));
        return String.join(System.lineSeparator(), lines);
    }

    private static String row(Map<String, String> quotas) {
        return ROW.formatted(
                quotas.getOrDefault("Account", "default"),
                quotas.get("TableReadUnits"),
                quotas.get("TableWriteUnits"),
                quotas.get("AccountReadUnits"),
                quotas.get("AccountWriteUnits"));
    }
}
