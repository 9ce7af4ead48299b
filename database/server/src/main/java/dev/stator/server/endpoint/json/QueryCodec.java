package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.LegacyCondition;
import dev.stator.api.shapes.QueryKeyCondition;
import dev.stator.api.shapes.QueryResponse;
import dev.stator.router.operations.queries.QueryRequest;
import java.util.Optional;
import java.util.SequencedMap;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of Query. */
final class QueryCodec {
    private QueryCodec() {}

    static QueryRequest read(RequestReader in) {
        RangeReadMembers common = new RangeReadMembers("QueryFilter");
        String keyCondition = null;
        SequencedMap<String, LegacyCondition> keyConditions = null;
        Violations violations = new Violations();
        boolean forward = true;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "KeyConditionExpression" -> keyCondition = in.string();
                case "KeyConditions" ->
                        keyConditions = LegacyReader.conditions(in, "keyConditions", violations);
                case "ScanIndexForward" -> forward = in.bool();
                default -> common.read(member, in);
            }
        }
        in.endRequest();
        common.check(violations, in);
        return new QueryRequest(
                common.tableName(),
                new QueryKeyCondition(
                        Optional.ofNullable(keyCondition), Optional.ofNullable(keyConditions)),
                forward,
                common.toRangeRead());
    }

    static void write(QueryResponse response, JsonGenerator out) {
        response.items().ifPresent(items -> ItemWriter.writeList("Items", items, out));
        out.writeNumberProperty("Count", response.count());
        out.writeNumberProperty("ScannedCount", response.scannedCount());
        ItemWriter.writeOptional("LastEvaluatedKey", response.lastEvaluatedKey(), out);
        CapacityWriter.writeOptional(response.consumedCapacity(), out);
    }
}
