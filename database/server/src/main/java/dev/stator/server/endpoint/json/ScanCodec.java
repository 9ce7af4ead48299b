package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.ScanResponse;
import dev.stator.router.operations.queries.ScanRequest;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of Scan. */
final class ScanCodec {
    private ScanCodec() {}

    static ScanRequest read(RequestReader in) {
        RangeReadMembers common = new RangeReadMembers("ScanFilter");
        Integer segment = null;
        Integer totalSegments = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Segment" -> segment = in.integer();
                case "TotalSegments" -> totalSegments = in.integer();
                default -> common.read(member, in);
            }
        }
        in.endRequest();
        Violations violations = new Violations();
        MemberConstraints.SEGMENT.checkUnquoted(segment, violations);
        MemberConstraints.TOTAL_SEGMENTS.checkUnquoted(totalSegments, violations);
        common.check(violations, in);
        return new ScanRequest(
                common.tableName(),
                optional(segment),
                optional(totalSegments),
                common.toRangeRead());
    }

    private static OptionalInt optional(@Nullable Integer value) {
        return value == null ? OptionalInt.empty() : OptionalInt.of(value);
    }

    static void write(ScanResponse response, JsonGenerator out) {
        response.items().ifPresent(items -> ItemWriter.writeList("Items", items, out));
        out.writeNumberProperty("Count", response.count());
        out.writeNumberProperty("ScannedCount", response.scannedCount());
        ItemWriter.writeOptional("LastEvaluatedKey", response.lastEvaluatedKey(), out);
        CapacityWriter.writeOptional(response.consumedCapacity(), out);
    }
}
