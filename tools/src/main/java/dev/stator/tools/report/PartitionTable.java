package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.GroupCall.Partition;
import dev.stator.model.admin.GroupCall.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The partitions of all pages of ListPartitions: one by one, or summed up by table. */
public record PartitionTable(List<Partition> partitions) {
    private static final String PARTITION_ROW = "%-30s %-9s %-17s %-12s %10s %12s %8s %8s  %s";
    private static final String TABLE_ROW = "%-30s %10s %10s %12s %8s %8s %4s %9s";

    /** Of a key, in hexadecimal digits: its hash. */
    private static final int SHOWN_DIGITS = 16;

    /** A column of the list of tables: its name in JSON, and what it sums up. */
    private record Sum(String member, ToLongFunction<Partition> term) {
        long of(List<Partition> table) {
            return table.stream().mapToLong(term).sum();
        }
    }

    private static final List<Sum> SUMS =
            List.of(
                    new Sum("Partitions", _ -> 1),
                    new Sum("Items", Partition::items),
                    new Sum("SizeBytes", Partition::sizeBytes),
                    new Sum("ReadsPerSecond", Partition::readsPerSecond),
                    new Sum("WritesPerSecond", Partition::writesPerSecond),
                    new Sum("Hot", each -> each.heat().equals("CALM") ? 0 : 1),
                    new Sum("Splitting", each -> each.split().isEmpty() ? 0 : 1));

    public String byPartition(boolean asJson) {
        return asJson
                ? OperatorCallJson.write(new Partitions(partitions, Optional.empty())).written()
                : lines(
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
                        partitions.stream().map(PartitionTable::row));
    }

    private static String row(Partition each) {
        return PARTITION_ROW.formatted(
                name(each),
                each.group(),
                shown(each.from()),
                each.leader(),
                each.items(),
                each.sizeBytes(),
                each.readsPerSecond(),
                each.writesPerSecond(),
                remark(each));
    }

    public String byTable(boolean asJson) {
        Map<String, List<Partition>> tables =
                partitions.stream()
                        .collect(
                                Collectors.groupingBy(
                                        each -> name(each) + " " + each.account(),
                                        TreeMap::new,
                                        Collectors.toList()));
        if (asJson) {
            Json all =
                    new Json.Arr(tables.values().stream().map(PartitionTable::tableJson).toList());
            return new Json.Obj(List.of(new Json.Member("Tables", all))).written();
        }
        return lines(
                TABLE_ROW.formatted(
                        "table",
                        "partitions",
                        "items",
                        "bytes",
                        "reads/s",
                        "writes/s",
                        "hot",
                        "splitting"),
                tables.values().stream().map(PartitionTable::tableRow));
    }

    private static String tableRow(List<Partition> table) {
        List<Object> cells = new ArrayList<>(List.of(name(table.getFirst())));
        SUMS.forEach(sum -> cells.add(sum.of(table)));
        return TABLE_ROW.formatted(cells.toArray());
    }

    private static Json tableJson(List<Partition> table) {
        List<Json.Member> members = new ArrayList<>();
        members.add(new Json.Member("Account", new Json.Text(table.getFirst().account())));
        members.add(new Json.Member("Table", new Json.Text(table.getFirst().table())));
        members.add(new Json.Member("Index", new Json.Text(table.getFirst().index())));
        for (Sum sum : SUMS) {
            members.add(new Json.Member(sum.member(), new Json.Raw(Long.toString(sum.of(table)))));
        }
        return new Json.Obj(members);
    }

    private static String name(Partition partition) {
        return partition.table() + (partition.index().isEmpty() ? "" : "/" + partition.index());
    }

    private static String shown(String key) {
        if (key.isEmpty()) {
            return "(first)";
        }
        return key.length() > SHOWN_DIGITS ? key.substring(0, SHOWN_DIGITS) + "+" : key;
    }

    private static String remark(Partition partition) {
        return !partition.split().isEmpty()
                ? partition.split()
                : switch (partition.heat()) {
                    case "HOT_KEY" -> "none: one key has the requests";
                    case "SEQUENTIAL" -> "none: the requests move along the keys";
                    case "SPLIT_FOR_HEAT" -> "wanted, for its heat";
                    default -> "";
                };
    }

    private static String lines(String header, Stream<String> rows) {
        return Stream.concat(Stream.of(header), rows)
                .map(String::stripTrailing)
                .collect(Collectors.joining(System.lineSeparator()));
    }
}
