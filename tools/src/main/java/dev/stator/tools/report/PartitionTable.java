package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;

/** The answers of ListPartitions, page after page: by partition, or summed up by table. */
public final class PartitionTable {

    private static final String PARTITION_ROW = "%-30s %-8s %-17s %-12s %10s %12s %8s %8s  %s";
    private static final String TABLE_ROW = "%-30s %10s %10s %12s %8s %8s %4s %9s";
    private static final List<String> NUMBERS =
            List.of("Items", "SizeBytes", "ReadsPerSecond", "WritesPerSecond");

    /** Of a key, in hexadecimal digits: its hash. */
    private static final int SHOWN_DIGITS = 16;

    /** Their values are texts and numbers. */
    private final List<Map<String, Object>> partitions = new ArrayList<>();

    /**
     * Takes a page.
     *
     * @return the group behind which the next one begins; empty after the last
     */
    public Optional<String> add(String json) {
        Json page = Json.parse(json);
        for (Json partition : page.member("Partitions").list()) {
            Map<String, Object> members = new LinkedHashMap<>();
            for (Json.Member member : ((Json.Obj) partition).members()) {
                Json value = member.value();
                members.put(
                        member.name(), value instanceof Json.Raw ? value.number() : value.text());
            }
            partitions.add(members);
        }
        return Optional.of(page.member("LastGroup")).filter(Json::isPresent).map(Json::text);
    }

    /** Leaves the partitions of other tables out; returns whether any are left. */
    public boolean keepOnly(String table) {
        partitions.removeIf(partition -> !table.equals(partition.get("Table")));
        return !partitions.isEmpty();
    }

    public String partitions(boolean asJson) {
        return asJson
                ? json("Partitions", partitions)
                : lines(
                        PARTITION_ROW.formatted(
                                "table",
                                "group",
                                "first key",
                                "leader",
                                "items",
                                "bytes",
                                "reads/s",
                                "writes/s",
                                "split"),
                        partitions.stream()
                                .map(each ->
                                        PARTITION_ROW.formatted(
                                                name(each),
                                                each.get("Group"),
                                                shown(String.valueOf(each.get("From"))),
                                                each.get("Leader"),
                                                each.get("Items"),
                                                each.get("SizeBytes"),
                                                each.get("ReadsPerSecond"),
                                                each.get("WritesPerSecond"),
                                                remark(each))));
    }

    public String tables(boolean asJson) {
        Map<String, Map<String, Object>> tables = new TreeMap<>();
        for (Map<String, Object> partition : partitions) {
            Map<String, Object> sums =
                    tables.computeIfAbsent(
                            name(partition) + " " + partition.get("Account"),
                            _ -> new LinkedHashMap<>());
            List.of("Account", "Table", "Index")
                    .forEach(name -> sums.put(name, partition.getOrDefault(name, "")));
            add(sums, "Partitions", 1);
            NUMBERS.forEach(name -> add(sums, name, (Long) partition.getOrDefault(name, 0L)));
            add(sums, "Hot", "CALM".equals(partition.get("Heat")) ? 0 : 1);
            add(sums, "Splitting", "".equals(partition.get("Split")) ? 0 : 1);
        }
        return asJson
                ? json("Tables", tables.values())
                : lines(
                        TABLE_ROW.formatted(
                                "table",
                                "partitions",
                                "items",
                                "bytes",
                                "reads/s",
                                "writes/s",
                                "hot",
                                "splitting"),
                        tables.values().stream()
                                .map(each ->
                                        TABLE_ROW.formatted(
                                                name(each),
                                                each.get("Partitions"),
                                                each.get("Items"),
                                                each.get("SizeBytes"),
                                                each.get("ReadsPerSecond"),
                                                each.get("WritesPerSecond"),
                                                each.get("Hot"),
                                                each.get("Splitting"))));
    }

    private static void add(Map<String, Object> sums, String name, long more) {
        sums.put(name, (Long) sums.getOrDefault(name, 0L) + more);
    }

    private static String name(Map<String, Object> row) {
        return row.get("Table") + ("".equals(row.get("Index")) ? "" : "/" + row.get("Index"));
    }

    private static String shown(String key) {
        if (key.isEmpty()) {
            return "(first)";
        }
        return key.length() > SHOWN_DIGITS ? key.substring(0, SHOWN_DIGITS) + "+" : key;
    }

    private static Object remark(Map<String, Object> partition) {
        Object split = partition.getOrDefault("Split", "");
        return !split.equals("")
                ? split
                : switch (String.valueOf(partition.get("Heat"))) {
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

    private static String json(String name, Collection<Map<String, Object>> rows) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = Json.FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            out.writeStartObject();
            out.writeArrayPropertyStart(name);
            for (Map<String, Object> row : rows) {
                out.writeStartObject();
                row.forEach((member, value) -> {
                    if (value instanceof Long number) {
                        out.writeNumberProperty(member, number.longValue());
                    } else {
                        out.writeStringProperty(member, value.toString());
                    }
                });
                out.writeEndObject();
            }
            out.writeEndArray();
            out.writeEndObject();
        }
        return text.toString();
    }
}
