package dev.stator.server.endpoint.json;

import dev.stator.router.operations.tables.ListTablesRequest;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of ListTables. */
final class ListTablesCodec {
    private ListTablesCodec() {}

    static ListTablesRequest read(RequestReader in) {
        String startName = null;
        Integer limit = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "ExclusiveStartTableName" -> startName = in.string();
                case "Limit" -> limit = in.integer();
                default -> in.skip();
            }
        }
        in.endRequest();
        Violations violations = new Violations();
        MemberConstraints.LIST_TABLES_LIMIT.check(limit, violations);
        MemberConstraints.EXCLUSIVE_START_TABLE_NAME.check(startName, violations);
        violations.throwIfAny();
        return new ListTablesRequest(
                Optional.ofNullable(startName),
                limit == null ? ListTablesRequest.DEFAULT_LIMIT : limit);
    }

    static void write(ListTablesRequest.Response response, JsonGenerator out) {
        StringsWriter.write("TableNames", response.tableNames(), out);
        StringsWriter.writeOptional(
                "LastEvaluatedTableName", response.lastEvaluatedTableName(), out);
    }
}
