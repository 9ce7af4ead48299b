package dev.stator.server.endpoint.json;

import dev.stator.router.operations.tables.UpdateTimeToLiveRequest;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of UpdateTimeToLive. */
final class UpdateTimeToLiveCodec {
    private static final String SPECIFICATION = "timeToLiveSpecification";
    private static final StringMember ATTRIBUTE_NAME =
            new StringMember("attributeName", 1, 255, false);

    private UpdateTimeToLiveCodec() {}

    private record TtlSpecification(@Nullable Boolean enabled, @Nullable String attributeName) {
        static TtlSpecification read(RequestReader in) {
            Boolean enabled = null;
            String attributeName = null;
            in.beginStructure(Position.MEMBER);
            String member;
            while ((member = in.nextMember()) != null) {
                switch (member) {
                    case "AttributeName" -> attributeName = in.string();
                    case "Enabled" -> enabled = in.bool();
                    default -> in.skip();
                }
            }
            return new TtlSpecification(enabled, attributeName);
        }

        void check(Violations violations) {
            ATTRIBUTE_NAME.checkRequired(SPECIFICATION, attributeName, violations);
            if (enabled == null) {
                violations.addNull(SPECIFICATION + ".enabled");
            }
        }
    }

    static UpdateTimeToLiveRequest read(RequestReader in) {
        String tableName = null;
        TtlSpecification specification = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "TableName" -> tableName = in.string();
                case "TimeToLiveSpecification" -> specification = TtlSpecification.read(in);
                default -> in.skip();
            }
        }
        in.endRequest();
        String name = TableNames.required(tableName);
        Violations violations = new Violations();
        TableNames.checkControlPlane(name, violations);
        if (specification == null) {
            violations.addNull(SPECIFICATION);
        } else {
            specification.check(violations);
        }
        violations.throwIfAny();
        TtlSpecification wanted = Objects.requireNonNull(specification);
        return new UpdateTimeToLiveRequest(
                name,
                Boolean.TRUE.equals(wanted.enabled()),
                Objects.requireNonNull(wanted.attributeName()));
    }

    static void write(UpdateTimeToLiveRequest.Response response, JsonGenerator out) {
        out.writeObjectPropertyStart("TimeToLiveSpecification");
        out.writeStringProperty("AttributeName", response.attributeName());
        out.writeBooleanProperty("Enabled", response.enabled());
        out.writeEndObject();
    }
}
