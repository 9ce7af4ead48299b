package dev.stator.server.json;

import dev.stator.core.metering.MeterBook;
import dev.stator.core.metering.Readings;
import dev.stator.core.operations.api.CapacityResponse;
import dev.stator.core.operations.nodes.DescribeCapacityRequest;
import dev.stator.core.wire.Consumption;
import dev.stator.core.wire.Consumption.Measure;
import dev.stator.model.error.ApiException;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** DescribeCapacity of operators. */
final class CapacityListCodec {
    private static final int DEFAULT_LIMIT = 100;
    private static final int DEFAULT_KEYS = 10;
    private static final int KEYS_MAX = 25;

    private CapacityListCodec() {}

    static DescribeCapacityRequest read(RequestReader in) {
        Optional<String> account = Optional.empty();
        Optional<String> table = Optional.empty();
        int seconds = MeterBook.RECENT_SECONDS_MAX;
        int limit = DEFAULT_LIMIT;
        int keys = DEFAULT_KEYS;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Account" -> account = Optional.of(name(member, in));
                case "Table" -> table = Optional.of(name(member, in));
                case "Seconds" ->
                        seconds =
                                number(
                                        member,
                                        in,
                                        MeterBook.WINDOW_SECONDS,
                                        MeterBook.RECENT_SECONDS_MAX);
                case "Limit" -> limit = number(member, in, 1, Readings.RESOURCES_MAX);
                case "Keys" -> keys = number(member, in, 0, KEYS_MAX);
                default -> in.skip();
            }
        }
        in.endRequest();
        return new DescribeCapacityRequest(account, table, seconds, limit, keys);
    }

    private static String name(String member, RequestReader in) {
        String name = in.string();
        UnbuiltCodec.checkLength(member, name);
        return name;
    }

    private static int number(String member, RequestReader in, int least, int most) {
        int number = in.integer();
        if (number < least || number > most) {
            throw ApiException.validation(member + " must be from " + least + " to " + most);
        }
        return number;
    }

    static void write(CapacityResponse response, JsonGenerator out) {
        out.writeNumberProperty("Seconds", response.millis() / 1_000.0);
        out.writeArrayPropertyStart("Resources");
        response.resources().forEach(resource -> write(resource, out));
        out.writeEndArray();
        out.writeBooleanProperty("More", response.more());
        out.writeArrayPropertyStart("Nodes");
        for (CapacityResponse.Node node : response.nodes()) {
            out.writeStartObject();
            out.writeStringProperty("Name", node.name());
            out.writeBooleanProperty("Answered", node.answered());
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void write(Consumption resource, JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("Account", resource.accountId());
        out.writeStringProperty("Table", resource.table());
        if (!resource.index().isEmpty()) {
            out.writeStringProperty("Index", resource.index());
        }
        write("Reads", resource.reads(), out);
        write("Writes", resource.writes(), out);
        StringsWriter.writeOptional("Insights", resource.insights().map(Enum::name), out);
        for (Measure measure : Measure.values()) {
            out.writeArrayPropertyStart(memberOf(measure));
            resource.rankings().stream()
                    .filter(ranking -> ranking.measure() == measure)
                    .flatMap(ranking -> ranking.keys().stream())
                    .forEach(hot -> write(hot, out));
            out.writeEndArray();
        }
        out.writeBooleanProperty(
                "KeysLeftOut",
                resource.rankings().stream()
                        .anyMatch(ranking -> ranking.keys().isEmpty() && ranking.floor() > 0));
        out.writeEndObject();
    }

    private static String memberOf(Measure measure) {
        return switch (measure) {
            case ACCESSED_KEYS -> "AccessedKeys";
            case ACCESSED_ITEMS -> "AccessedItems";
            case THROTTLED_KEYS -> "ThrottledKeys";
            case THROTTLED_ITEMS -> "ThrottledItems";
        };
    }

    private static void write(String member, Consumption.Units units, JsonGenerator out) {
        out.writeObjectPropertyStart(member);
        out.writeNumberProperty("ConsumedUnits", units.consumed());
        out.writeNumberProperty("ThrottledUnits", units.throttled());
        if (units.provisioned() > 0) {
            out.writeNumberProperty("ProvisionedUnits", units.provisioned());
        }
        if (units.burst() >= 0) {
            out.writeNumberProperty("BurstUnits", Math.round(units.burst()));
        }
        out.writeObjectPropertyStart("Throttles");
        units.throttles()
                .forEach(throttles ->
                        out.writeNumberProperty(throttles.limit().shortWord(), throttles.calls()));
        out.writeEndObject();
        out.writeEndObject();
    }

    private static void write(Consumption.HotKey hot, JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("PartitionKey", hot.key().partitionKey());
        StringsWriter.writeOptional("SortKey", hot.key().sortKey(), out);
        out.writeNumberProperty("Count", hot.count());
        out.writeNumberProperty("Error", hot.error());
        out.writeEndObject();
    }
}
