package dev.stator.tools.report;

import dev.stator.model.admin.CapacityCall.Capacity;
import dev.stator.model.admin.CapacityCall.CountedNode;
import dev.stator.model.admin.CapacityCall.HotKey;
import dev.stator.model.admin.CapacityCall.Resource;
import dev.stator.model.admin.CapacityCall.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Formats the response of DescribeCapacity as text. */
public final class HotTable {
    private static final String ROW = "%-12s  %-30s %-6s %10s %11s %9s %10s  %s";

    /** Characters that a terminal would interpret, or that change the order of a line. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private final List<String> lines = new ArrayList<>();
    private final double seconds;

    private HotTable(double seconds) {
        this.seconds = seconds;
    }

    public static String of(Capacity answer) {
        HotTable table = new HotTable(answer.seconds());
        table.add(answer);
        return String.join(System.lineSeparator(), table.lines);
    }

    private void add(Capacity answer) {
        List<Resource> resources = answer.resources();
        if (resources.isEmpty()) {
            lines.add(format("no table was read or written in the last %.0f s", seconds));
        } else {
            lines.add(format("units a second, as the mean of the last %.0f s", seconds));
            lines.add(
                    format(
                            ROW,
                            "account",
                            "table",
                            "access",
                            "consumed",
                            "provisioned",
                            "throttled",
                            "burst left",
                            "limit"));
        }
        for (Resource resource : resources) {
            addUnits(resource, "read", resource.reads());
            addUnits(resource, "write", resource.writes());
        }
        if (answer.more()) {
            lines.add("there are more; see --limit");
        }
        resources.forEach(this::addKeys);
        if (!resources.isEmpty()
                && resources.stream().allMatch(each -> each.insights().isEmpty())) {
            lines.add("");
            lines.add("no keys are counted; to count those of a table:");
            lines.add(
                    "  aws dynamodb update-contributor-insights --table-name NAME --contributor-insights-action ENABLE --endpoint-url URL");
        }
        for (CountedNode node : answer.nodes()) {
            if (!node.answered()) {
                lines.add(
                        "node "
                                + node.name()
                                + " does not answer: the requests of its routers are missing");
            }
        }
    }

    private void addUnits(Resource resource, String access, Usage units) {
        double consumed = units.consumedUnits();
        double throttled = units.throttledUnits();
        if (consumed + throttled == 0) {
            return;
        }

        lines.add(
                format(
                                ROW,
                                resource.account(),
                                name(resource),
                                access,
                                rate(consumed),
                                orDash(units.provisionedUnits()),
                                rate(throttled),
                                orDash(units.burstUnits()),
                                String.join(", ", units.throttles().keySet()))
                        .stripTrailing());
    }

    private void addKeys(Resource resource) {
        addRanking(
                resource,
                resource.accessedKeys(),
                "most accessed partition keys",
                "read units + 3 x write units");
        addRanking(
                resource,
                resource.accessedItems(),
                "most accessed items",
                "read units + 3 x write units");
        addRanking(
                resource,
                resource.throttledKeys(),
                "most throttled partition keys",
                "throttled calls");
        addRanking(resource, resource.throttledItems(), "most throttled items", "throttled calls");
        if (resource.keysLeftOut()) {
            lines.add("the keys of " + name(resource) + " are left out");
        }
    }

    private void addRanking(Resource resource, List<HotKey> keys, String title, String unit) {
        if (keys.isEmpty()) {
            return;
        }
        lines.add("");
        lines.add(
                format(
                        "%s of %s, account %s (%s)",
                        title, name(resource), resource.account(), unit));
        for (HotKey key : keys) {
            double error = key.error();
            String count =
                    amount(key.count()) + (error > 0 ? " to " + amount(key.count() + error) : "");
            String sortKey = key.sortKey().map(text -> "  " + quoted(text)).orElse("");
            lines.add(format("%18s  %s%s", count, quoted(key.partitionKey()), sortKey));
        }
    }

    /** Users choose keys, so a key must not be able to act on the operator's terminal. */
    private static String quoted(String key) {
        String escaped = key.replace("\\", "\\\\").replace("\"", "\\\"");
        return '"'
                + UNPRINTABLE
                        .matcher(escaped)
                        .replaceAll(found -> format("\\\\u%04x", found.group().codePointAt(0)))
                + '"';
    }

    private static String name(Resource resource) {
        return resource.table() + resource.index().map(index -> "/" + index).orElse("");
    }

    private String rate(double units) {
        return units == 0 ? "0" : format(units / seconds < 10 ? "%.2f" : "%.0f", units / seconds);
    }

    private static String amount(double count) {
        return format(count == Math.rint(count) ? "%.0f" : "%.1f", count);
    }

    private static String orDash(Optional<Long> number) {
        return number.map(String::valueOf).orElse("-");
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
