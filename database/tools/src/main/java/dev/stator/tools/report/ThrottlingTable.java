package dev.stator.tools.report;

import dev.stator.model.admin.CapacityCall.Throttling;
import dev.stator.model.admin.CapacityCall.UnitQuotas;
import java.util.ArrayList;
import java.util.List;

/** Formats the response of ConfigureThrottling as text. */
public final class ThrottlingTable {
    private static final String ROW = "%-12s %11s %11s %13s %13s";

    private ThrottlingTable() {}

    public static String of(Throttling setting) {
        boolean isStored = setting.modeSetBy().equals("OPERATOR");
        List<String> lines = new ArrayList<>();
        lines.add(
                "mode       %s (set by %s)"
                        .formatted(
                                setting.mode(),
                                isStored ? "'stator admin throttling'" : "the configuration"));
        lines.add(
                "partition  %s read units and %s write units a second"
                        .formatted(setting.partitionReadUnits(), setting.partitionWriteUnits()));
        lines.add("burst      %s s of unused capacity".formatted(setting.burstSeconds()));
        lines.add("on demand  doubles at most once in %s s".formatted(setting.doublingSeconds()));
        lines.add("");
        lines.add(
                ROW.formatted(
                        "quotas", "table read", "table write", "account read", "account write"));
        lines.add(row("default", setting.quotas()));
        setting.accounts().forEach(own -> lines.add(row(own.account(), own.quotas())));
        return String.join(System.lineSeparator(), lines);
    }

    private static String row(String account, UnitQuotas quotas) {
        return ROW.formatted(
                account,
                quotas.tableReadUnits(),
                quotas.tableWriteUnits(),
                quotas.accountReadUnits(),
                quotas.accountWriteUnits());
    }
}
