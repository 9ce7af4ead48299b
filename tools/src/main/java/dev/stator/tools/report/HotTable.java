package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The answer of DescribeCapacity, for people to read. */
public final class HotTable {
    private static final String ROW = "%-12s  %-30s %-6s %10s %11s %9s %10s  %s";

    /** Characters that a terminal would obey, or that change the order of a line. */
    private static final Pattern UNSEEN = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private final List<String> lines = new ArrayList<>();
    private final double seconds;

    private HotTable(double seconds) {
        this.seconds = seconds;
    }

    public static String of(String json) {
        Json answer = Json.parse(json);
        HotTable table = new HotTable(number(answer, "Seconds"));
        table.add(answer);
        return String.join(System.lineSeparator(), table.lines);
    }

    private void add(Json answer) {
        List<Json> resources = answer.member("Resources").list();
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
        for (Json resource : resources) {
            addUnits(resource, "read", resource.member("Reads"));
            addUnits(resource, "write", resource.member("Writes"));
        }
        if (answer.member("More").text().equals("true")) {
            lines.add("there are more; see --limit");
        }
        resources.forEach(this::addKeys);
        if (!resources.isEmpty()
                && resources.stream().allMatch(each -> each.member("Insights").text().isEmpty())) {
            lines.add("");
            lines.add("no keys are counted; to count those of a table:");
            lines.add(
                    "  aws dynamodb update-contributor-insights --table-name NAME --contributor-insights-action ENABLE");
        }
        for (Json node : answer.member("Nodes").list()) {
            if (!node.member("Answered").text().equals("true")) {
                lines.add(
                        "node "
                                + node.member("Name").text()
                                + " does not answer: the requests of its routers are missing");
            }
        }
    }

    private void addUnits(Json resource, String access, Json units) {
        double consumed = number(units, "ConsumedUnits");
        double throttled = number(units, "ThrottledUnits");
        if (consumed + throttled == 0) {
            return;
        }
        List<Json.Member> limits =
                units.member("Throttles") instanceof Json.Obj(var members) ? members : List.of();
        lines.add(
                format(
                                ROW,
                                resource.member("Account").text(),
                                name(resource),
                                access,
                                rate(consumed),
                                orDash(units.member("ProvisionedUnits").text()),
                                rate(throttled),
                                orDash(units.member("BurstUnits").text()),
                                limits.stream()
                                        .map(Json.Member::name)
                                        .collect(Collectors.joining(", ")))
                        .stripTrailing());
    }

    private void addKeys(Json resource) {
        addRanking(
                resource,
                "AccessedKeys",
                "most accessed partition keys",
                "read units + 3 x write units");
        addRanking(
                resource, "AccessedItems", "most accessed items", "read units + 3 x write units");
        addRanking(resource, "ThrottledKeys", "most throttled partition keys", "throttled calls");
        addRanking(resource, "ThrottledItems", "most throttled items", "throttled calls");
        if (resource.member("KeysLeftOut").text().equals("true")) {
            lines.add("the keys of " + name(resource) + " are left out");
        }
    }

    private void addRanking(Json resource, String member, String title, String unit) {
        List<Json> keys = resource.member(member).list();
        if (keys.isEmpty()) {
            return;
        }
        lines.add("");
        lines.add(
                format(
                        "%s of %s, account %s (%s)",
                        title, name(resource), resource.member("Account").text(), unit));
        for (Json key : keys) {
            double error = number(key, "Error");
            String count =
                    amount(number(key, "Count"))
                            + (error > 0 ? " to " + amount(number(key, "Count") + error) : "");
            String sortKey =
                    key.member("SortKey") instanceof Json.Text(String text)
                            ? "  " + quoted(text)
                            : "";
            lines.add(
                    format(
                            "%18s  %s%s",
                            count, quoted(key.member("PartitionKey").text()), sortKey));
        }
    }

    /** Users choose keys, so a key must not be able to act on the operator's terminal. */
    private static String quoted(String key) {
        String escaped = key.replace("\\", "\\\\").replace("\"", "\\\"");
        return '"'
                + UNSEEN.matcher(escaped)
                        .replaceAll(found -> format("\\\\u%04x", found.group().codePointAt(0)))
                + '"';
    }

    private static String name(Json resource) {
        String index = resource.member("Index").text();
        return resource.member("Table").text() + (index.isEmpty() ? "" : "/" + index);
    }

    private String rate(double units) {
        return units == 0 ? "0" : format(units / seconds < 10 ? "%.2f" : "%.0f", units / seconds);
    }

    private static String amount(double count) {
        return format(count == Math.rint(count) ? "%.0f" : "%.1f", count);
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }

    private static double number(Json object, String member) {
        return Double.parseDouble(object.member(member).text());
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
