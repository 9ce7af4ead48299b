package dev.stator.server.endpoint.json;

import dev.stator.api.catalogue.Operation;
import dev.stator.interchange.DisplayText;
import dev.stator.interchange.json.Json;
import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.JobCall;
import dev.stator.model.admin.OperatorCall;
import dev.stator.model.admin.TestCall;
import dev.stator.model.error.ApiException;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.router.operations.admin.OperatorResponse;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/** Connects the generated JSON of all operators' calls to the server's parser and generator. */
final class OperatorCodec {
    private OperatorCodec() {}

    static OperatorRequest read(Operation operation, RequestReader in) {
        Json given = in.requestAsTree();
        OperatorCall<?> call = OperatorCallJson.readCall(operation.wireName(), given);
        if (call instanceof JobCall.RestoreArchivedTable restore) {
            RestoreCodec.checkNames(restore.tableName(), restore.targetTableName());
        }
        if (call instanceof TestCall.SetFaults || call instanceof TestCall.InjectFault) {
            refuseUnknownMembers(operation, (Json.Obj) given, call);
        }
        return new OperatorRequest(operation, call);
    }

    /** With a misspelt member, a test would pass without its faults. */
    private static void refuseUnknownMembers(
            Operation operation, Json.Obj given, OperatorCall<?> call) {
        List<String> known =
                OperatorCallJson.writeCall(call).members().stream().map(Json.Member::name).toList();
        for (Json.Member member : given.members()) {
            if (!known.contains(member.name()) && !member.value().equals(new Json.Raw("null"))) {
                throw ApiException.validation(
                        "%s has no member %s"
                                .formatted(
                                        operation.wireName(),
                                        DisplayText.text(member.name(), 100)));
            }
        }
    }

    static <A> void write(OperatorResponse<A> response, JsonGenerator out) {
        writeMembers(OperatorCallJson.writeAnswer(response.call(), response.answer()), out);
    }

    private static void writeMembers(Json.Obj object, JsonGenerator out) {
        for (Json.Member member : object.members()) {
            out.writeName(member.name());
            writeValue(member.value(), out);
        }
    }

    private static void writeValue(Json value, JsonGenerator out) {
        switch (value) {
            case Json.Text(String text) -> out.writeString(text);
            case Json.Raw(String literal) -> out.writeRawValue(literal);
            case Json.Arr(List<Json> elements) -> {
                out.writeStartArray();
                elements.forEach(element -> writeValue(element, out));
                out.writeEndArray();
            }
            case Json.Obj object -> {
                out.writeStartObject();
                writeMembers(object, out);
                out.writeEndObject();
            }
        }
    }
}
