package dev.stator.server.endpoint.json;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.UnbuiltResponse;
import dev.stator.model.error.ApiException;
import dev.stator.router.operations.UnbuiltRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Reads the requests of operations whose feature is not built. It validates their members, and
 * keeps only the table or other resource that they name.
 */
final class UnbuiltCodec {
    private static final int NAME_LENGTH_MIN = 3;
    private static final int NAME_LENGTH_MAX = 255;
    private static final String GLOBAL_TABLE_NAME = "GlobalTableName";
    private static final NumberMember LIMIT = new NumberMember("limit", 1, Integer.MAX_VALUE);
    private static final StringMember STREAM_ARN = new StringMember("streamArn", 37, 1024, false);

    private UnbuiltCodec() {}

    static UnbuiltRequest read(Operation operation, RequestReader in) {
        String tableName = null;

        String resource = null;
        Violations violations = new Violations();
        String resourceMember = resourceMember(operation);
        Set<String> present = new HashSet<>();
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            present.add(member);
            if (member.equals("TableName")) {
                tableName = in.string();
            } else if (member.equals(resourceMember)) {
                resource = in.string();
            } else if (member.equals("Limit")) {
                LIMIT.check(in.integer(), violations);
            } else {
                UnbuiltShapes.checkMember(operation.wireName(), member, in, violations);
            }
        }
        in.endRequest();
        if (isKinesis(operation)) {
            STREAM_ARN.check(resource, violations);
        }
        check(operation, tableName, present, violations);
        if (resourceMember.equals(GLOBAL_TABLE_NAME)) {
            checkLength("TableName", resource);
        }
        return new UnbuiltRequest(
                operation, Optional.ofNullable(tableName), Optional.ofNullable(resource));
    }

    /**
     * Refuses a name that is too short or too long, with the special message that some operations
     * have.
     */
    static void checkLength(String member, @Nullable String name) {
        int length = name == null ? NAME_LENGTH_MIN : name.length();
        if (length < NAME_LENGTH_MIN || length > NAME_LENGTH_MAX) {
            throw ApiException.validation(
                    member
                            + " must be at least 3 characters long and at most 255 characters"
                            + " long");
        }
    }

    private static boolean isKinesis(Operation operation) {
        return switch (operation) {
            case ENABLE_KINESIS_STREAMING_DESTINATION,
                    DISABLE_KINESIS_STREAMING_DESTINATION,
                    UPDATE_KINESIS_STREAMING_DESTINATION ->
                    true;
            default -> false;
        };
    }

    /**
     * Returns the member other than TableName that names the operation's resource, or an empty
     * string.
     */
    private static String resourceMember(Operation operation) {
        return switch (operation) {
            case CREATE_GLOBAL_TABLE,
                    DESCRIBE_GLOBAL_TABLE,
                    UPDATE_GLOBAL_TABLE,
                    DESCRIBE_GLOBAL_TABLE_SETTINGS,
                    UPDATE_GLOBAL_TABLE_SETTINGS ->
                    GLOBAL_TABLE_NAME;
            case ENABLE_KINESIS_STREAMING_DESTINATION,
                    DISABLE_KINESIS_STREAMING_DESTINATION,
                    UPDATE_KINESIS_STREAMING_DESTINATION ->
                    "StreamArn";
            default -> "";
        };
    }

    /** Returns the required members other than TableName. */
    private static List<String> requiredMembers(Operation operation) {
        return switch (operation) {
            case CREATE_GLOBAL_TABLE -> List.of("GlobalTableName", "ReplicationGroup");
            case UPDATE_GLOBAL_TABLE -> List.of("GlobalTableName", "ReplicaUpdates");
            case ENABLE_KINESIS_STREAMING_DESTINATION,
                    DISABLE_KINESIS_STREAMING_DESTINATION,
                    UPDATE_KINESIS_STREAMING_DESTINATION ->
                    List.of("StreamArn");

            default -> {
                String resource = resourceMember(operation);
                yield resource.isEmpty() ? List.of() : List.of(resource);
            }
        };
    }

    private static boolean requiresTable(Operation operation) {
        return switch (operation) {
            case LIST_GLOBAL_TABLES,
                    START_BULK_PUT_ITEMS,
                    DESCRIBE_BULK_OPERATION,
                    LIST_BULK_OPERATIONS,
                    CANCEL_BULK_OPERATION ->
                    false;
            default -> resourceMember(operation).isEmpty() || isKinesis(operation);
        };
    }

    private static void check(
            Operation operation,
            @Nullable String tableName,
            Set<String> present,
            Violations memberViolations) {
        if (requiresTable(operation)) {
            TableNames.required(tableName);
        }
        Violations violations = new Violations();
        if (tableName != null) {
            TableNames.checkControlPlane(tableName, violations);
        }
        for (String required : requiredMembers(operation)) {
            if (!present.contains(required)) {
                violations.addNull(UnbuiltShapes.lowerFirst(required));
            }
        }
        violations.addAll(memberViolations);
        violations.throwIfAny();
    }

    static void write(UnbuiltResponse response, JsonGenerator out) {
        switch (response.operation()) {
            case LIST_GLOBAL_TABLES -> writeNone("GlobalTables", out);

            case DESCRIBE_KINESIS_STREAMING_DESTINATION -> {
                StringsWriter.writeOptional("TableName", response.tableName(), out);
                writeNone("KinesisDataStreamDestinations", out);
            }
            default -> throw new IllegalArgumentException("never answered: " + response);
        }
    }

    private static void writeNone(String list, JsonGenerator out) {
        out.writeArrayPropertyStart(list);
        out.writeEndArray();
    }
}
