package dev.stator.server.json;

import dev.stator.core.operations.api.HeatResponse;
import dev.stator.core.operations.nodes.DescribeHeatRequest;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.HeatMap;
import dev.stator.model.error.ApiException;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/** DescribeHeat. */
final class HeatCodec {
    private static final int SECONDS_MAX = 86_400;
    private static final int NAME_LENGTH_MAX = 255;

    private HeatCodec() {}

    static DescribeHeatRequest read(RequestReader in) {
        String account = "";
        String table = "";
        int seconds = 1;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Account" -> account = in.string();
                case "Table" -> table = in.string();
                case "Seconds" -> seconds = in.integer();
                default -> in.skip();
            }
        }
        in.endRequest();
        if (seconds < 1 || seconds > SECONDS_MAX) {
            throw ApiException.validation("Seconds must be from 1 to " + SECONDS_MAX);
        }
        if (Math.max(account.length(), table.length()) > NAME_LENGTH_MAX) {
            throw ApiException.validation(
                    "Account and Table have at most " + NAME_LENGTH_MAX + " characters");
        }
        return new DescribeHeatRequest(new AdminRequest.DescribeHeat(account, table, seconds));
    }

    static void write(HeatResponse response, JsonGenerator out) {
        HeatMap map = response.map();
        out.writeNumberProperty("From", Math.round(map.fromMillis() / 1000.0));
        out.writeNumberProperty("StepSeconds", map.stepSeconds());
        out.writeNumberProperty("Partitions", map.partitions());
        out.writeArrayPropertyStart("Rows");
        for (HeatMap.Row row : map.rows()) {
            out.writeStartObject();
            out.writeName("Partition");
            GroupsCodec.write(row.partition(), out);
            write("Reads", row.reads(), out);
            write("Writes", row.writes(), out);
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void write(String name, List<Integer> rates, JsonGenerator out) {
        out.writeArrayPropertyStart(name);
        for (int rate : rates) {
            out.writeNumber(rate);
        }
        out.writeEndArray();
    }
}
