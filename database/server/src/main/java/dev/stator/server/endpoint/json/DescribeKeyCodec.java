package dev.stator.server.endpoint.json;

import static dev.stator.router.operations.tables.DescribeKeyRequest.KEY_ID_LENGTH_MAX;

import dev.stator.model.error.ApiException;
import dev.stator.router.operations.tables.DescribeKeyRequest;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of DescribeKey of KMS. */
final class DescribeKeyCodec {
    private DescribeKeyCodec() {}

    static DescribeKeyRequest read(RequestReader in) {
        String keyId = "";
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals("KeyId")) {
                keyId = in.string();
            } else {
                in.skip();
            }
        }
        in.endRequest();
        if (keyId.isEmpty() || keyId.length() > KEY_ID_LENGTH_MAX) {
            throw ApiException.validation(
                    "KeyId must have 1 to " + KEY_ID_LENGTH_MAX + " characters");
        }
        return new DescribeKeyRequest(keyId);
    }

    /** DynamoDB takes only symmetric keys, so every key is described as one. */
    static void write(DescribeKeyRequest.Response key, JsonGenerator out) {
        out.writeObjectPropertyStart("KeyMetadata");
        out.writeStringProperty("AWSAccountId", key.accountId());
        out.writeStringProperty("Arn", key.arn());
        out.writeBooleanProperty("Enabled", true);
        out.writeStringProperty("KeyId", key.keyId());
        out.writeStringProperty("KeyManager", key.isManaged() ? "AWS" : "CUSTOMER");
        out.writeStringProperty("KeySpec", "SYMMETRIC_DEFAULT");
        out.writeStringProperty("KeyState", "Enabled");
        out.writeStringProperty("KeyUsage", "ENCRYPT_DECRYPT");
        out.writeStringProperty("Origin", "AWS_KMS");
        out.writeEndObject();
    }
}
