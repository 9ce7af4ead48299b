package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import java.util.ArrayList;
import java.util.List;

/** The answer of ConfigureThrottling, for people to read. */
public final class ThrottlingTable {
    private static final String ROW = "%-12s %11s %11s %13s %13s";

    private ThrottlingTable() {}

    /**
     * @param json an object with the list Accounts, and after it the members of the whole cluster
     */
    public static String of(String json) {
        Json cluster = Json.parse(json);
        boolean isStored = "OPERATOR".equals(cluster.member("ModeSetBy").text());
        List<String> lines = new ArrayList<>();
        lines.add(
                "mode       %s (set by %s)"
                        .formatted(
                                cluster.member("Mode").text(),
                                isStored ? "'stator admin throttling'" : "the configuration"));
        lines.add(
                "partition  %s read units and %s write units a second"
                        .formatted(
                                cluster.member("PartitionReadUnits").text(),
                                cluster.member("PartitionWriteUnits").text()));
        lines.add(
                "burst      %s s of unused capacity"
                        .formatted(cluster.member("BurstSeconds").text()));
        lines.add(
                "on demand  doubles at most once in %s s"
                        .formatted(cluster.member("DoublingSeconds").text()));
        lines.add("");
        lines.add(
                ROW.formatted(
                        "quotas", "table read", "table write", "account read", "account write"));
        lines.add(row(cluster));
        cluster.member("Accounts").list().forEach(account -> lines.add(row(account)));
        return String.join(System.lineSeparator(), lines);
    }

    private static String row(Json quotas) {
        return ROW.formatted(
                quotas.member("Account").textOr("default"),
                quotas.member("TableReadUnits").text(),
                quotas.member("TableWriteUnits").text(),
                quotas.member("AccountReadUnits").text(),
                quotas.member("AccountWriteUnits").text());
    }
}
