package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.BatchExecuteStatementResponse;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.router.operations.statements.BatchExecuteStatementRequest;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of BatchExecuteStatement. */
final class BatchExecuteStatementCodec {
    private static final int STATEMENTS_MAX = 25;
    private static final String STATEMENTS = "statements";

    private BatchExecuteStatementCodec() {}

    static BatchExecuteStatementRequest read(RequestReader in) {
        StatementListReader statements =
                new StatementListReader(
                        STATEMENTS, STATEMENTS_MAX, StatementReader::describeInBatch);
        String returnConsumedCapacity = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Statements" -> statements.read(in);
                case "ReturnConsumedCapacity" -> returnConsumedCapacity = in.string();
                default -> in.skip();
            }
        }
        in.endRequest();
        Violations violations = new Violations();
        statements.check(violations);
        ReturnConsumedCapacity capacity =
                MemberConstraints.RETURN_CONSUMED_CAPACITY.check(
                        returnConsumedCapacity, ReturnConsumedCapacity.NONE, violations);
        violations.throwIfAny();
        return new BatchExecuteStatementRequest(statements.texts(), capacity);
    }

    static void write(BatchExecuteStatementResponse response, JsonGenerator out) {
        out.writeArrayPropertyStart("Responses");
        for (BatchExecuteStatementResponse.StatementResponse one : response.responses()) {
            out.writeStartObject();
            one.error().ifPresent(error -> write(error, out));
            StringsWriter.writeOptional("TableName", one.tableName(), out);
            ItemWriter.writeOptional("Item", one.item(), out);
            out.writeEndObject();
        }
        out.writeEndArray();
        CapacityWriter.writeList(response.consumedCapacity(), out);
    }

    private static void write(BatchExecuteStatementResponse.Failure error, JsonGenerator out) {
        out.writeObjectPropertyStart("Error");
        out.writeStringProperty("Code", error.code());
        out.writeStringProperty("Message", error.message());
        ItemWriter.writeOptional("Item", error.item(), out);
        out.writeEndObject();
    }
}
