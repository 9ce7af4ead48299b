package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.GroupCall.Partition;
import dev.stator.model.admin.GroupCall.Partitions;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** The partitions of all pages of ListPartitions: one by one, or summed up by table. */
public final class PartitionTable {
    private static final String PARTITION_ROW = "%-30s %-9s %-17s %-12s %10s %12s %8s %8s  %s";
    private static final String TABLE_ROW = "%-30s %10s %10s %12s %8s %8s %4s %9s";

    /** The hexadecimal digits of a key that are shown. They are its hash. */
    private static final int SHOWN_DIGITS = 16;

    /** A column of the list of tables: its name in JSON, and what it sums up. */
    private record Sum(String member, ToLongFunction<Partition> term) {}

    private static final List<Sum> SUMS =
            List.of(
                    new Sum("Partitions", _ -> 1),
                    new Sum("Items", Partition::items),
                    new Sum("SizeBytes", Partition::sizeBytes),
                    new Sum("ReadsPerSecond", Partition::readsPerSecond),
                    new Sum("WritesPerSecond", Partition::writesPerSecond),
                    new Sum("Hot", each -> each.heat().equals("CALM") ? 0 : 1),
                    new Sum("Splitting", each -> each.split().isEmpty() ? 0 : 1));

    /** The sums of a table or index, whose name begins with that of its table. */
    private static final class TableTotals {
        final long[] sums = new long[SUMS.size()];
        final int tableLength;

        TableTotals(int tableLength) {
            this.tableLength = tableLength;
        }
    }

    /**
     * The totals, keyed by name, a space and account. The values do not repeat these, since there
     * may be 250,000 tables.
     */
    private final Map<String, TableTotals> tables = new TreeMap<>();

    private final RowBuffer rows;

    public PartitionTable(RowBuffer rows) {
        this.rows = rows;
    }

    /** Adds a row for each partition, or for those of one table and its indexes. */
    public void list(Partitions page, Optional<String> table) throws IOException {
        for (Partition each : page.partitions()) {
            if (table.map(each.table()::equals).orElse(true)) {
                rows.add(
                        rows.isJson()
                                ? OperatorCallJson.write(each).serialize()
                                : row(each).stripTrailing());
            }
        }
    }

    public void printPartitions(PrintStream out) throws IOException {
        print(
                "Partitions",
                PARTITION_ROW.formatted(
                        "table",
                        "partition",
                        "first key",
                        "leader",
                        "items",
                        "bytes",
                        "reads/s",
                        "writes/s",
                        "split"),
                out);
    }

    private static String row(Partition each) {
        return PARTITION_ROW.formatted(
                name(each),
                each.group(),
                abbreviated(each.from()),
                each.leader(),
                each.items(),
                each.sizeBytes(),
                each.readsPerSecond(),
                each.writesPerSecond(),
                splitStatus(each));
    }

    public void sumUp(Partitions page) {
        for (Partition each : page.partitions()) {
            TableTotals totals =
                    tables.computeIfAbsent(
                            name(each) + " " + each.account(),
                            _ -> new TableTotals(each.table().length()));
            Arrays.setAll(totals.sums, i -> totals.sums[i] + SUMS.get(i).term().applyAsLong(each));
        }
    }

    public void printTables(PrintStream out) throws IOException {
        for (Map.Entry<String, TableTotals> table : tables.entrySet()) {
            String name = table.getKey().substring(0, table.getKey().lastIndexOf(' '));
            String account = table.getKey().substring(name.length() + 1);
            rows.add(
                    rows.isJson()
                            ? tableJson(account, name, table.getValue()).serialize()
                            : tableRow(name, table.getValue()));
        }
        print(
                "Tables",
                TABLE_ROW.formatted(
                        "table",
                        "partitions",
                        "items",
                        "bytes",
                        "reads/s",
                        "writes/s",
                        "hot",
                        "splitting"),
                out);
    }

    private static String tableRow(String name, TableTotals totals) {
        List<Object> cells = new ArrayList<>(List.of(name));
        Arrays.stream(totals.sums).forEach(cells::add);
        return TABLE_ROW.formatted(cells.toArray());
    }

    private static Json tableJson(String account, String name, TableTotals totals) {
        String index = name.substring(Math.min(totals.tableLength + 1, name.length()));
        List<Json.Member> members = new ArrayList<>();
        members.add(new Json.Member("Account", new Json.Text(account)));
        members.add(new Json.Member("Table", new Json.Text(name.substring(0, totals.tableLength))));
        members.add(new Json.Member("Index", new Json.Text(index)));
        for (int i = 0; i < SUMS.size(); i++) {
            members.add(
                    new Json.Member(
                            SUMS.get(i).member(), new Json.Raw(Long.toString(totals.sums[i]))));
        }
        return new Json.Obj(members);
    }

    private static String name(Partition partition) {
        return partition.table() + (partition.index().isEmpty() ? "" : "/" + partition.index());
    }

    private static String abbreviated(String key) {
        if (key.isEmpty()) {
            return "(first)";
        }
        return key.length() > SHOWN_DIGITS ? key.substring(0, SHOWN_DIGITS) + "+" : key;
    }

    private static String splitStatus(Partition partition) {
        return !partition.split().isEmpty()
                ? partition.split()
                : switch (partition.heat()) {
                    case "HOT_KEY" -> "none: one key has the requests";
                    case "SEQUENTIAL" -> "none: the requests move along the keys";
                    case "SPLIT_FOR_HEAT" -> "wanted, for its heat";
                    default -> "";
                };
    }

    private void print(String member, String header, PrintStream out) throws IOException {
        if (rows.isJson()) {
            rows.printWithin("{\"" + member + "\":[]}", out);
        } else {
            out.println(header);
            rows.print(out);
        }
    }
}
