package dev.stator.server.roles.triggers;

import dev.stator.api.shapes.StreamRecord;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Shows a stream record as the JSON of its event, without writing or parsing that. A tree of the
 * JSON would take a hundred times the size of an item.
 */
record EventFields(StreamRecord record, String streamArn) {
    private static final Map<String, String> SERVICE =
            Map.of("principalId", "dynamodb.amazonaws.com", "type", "Service");

    /** Returns a member of an object, and null for all else. An array is a collection. */
    static @Nullable Object memberOf(@Nullable Object value, String name) {
        return switch (value) {
            case EventFields event -> event.member(name);
            case StreamRecord.Change change -> memberOf(change, name);
            case Item item -> item.get(name);
            case AttributeValue typed when typed.typeName().equals(name) -> contentOf(typed);
            case Map<?, ?> entries -> entries.get(name);
            case null, default -> null;
        };
    }

    /** Returns a string, a boolean or a double, and null for all else. */
    static @Nullable Object leafOf(@Nullable Object value) {
        return switch (value) {
            case String _, Boolean _ -> value;
            case Long number -> number.doubleValue();
            case DecimalNumber number -> number.toString();
            case Bytes bytes -> Base64.getEncoder().encodeToString(bytes.unsafeArray());
            case null, default -> null;
        };
    }

    private @Nullable Object member(String name) {
        return switch (name) {
            case "awsRegion" -> record.awsRegion();
            case "dynamodb" -> record.change();
            case "eventID" -> record.eventId();
            case "eventName" -> record.eventName().name();
            case "eventSource" -> "aws:dynamodb";
            case "eventSourceARN" -> streamArn;
            case "eventVersion" -> "1.1";
            case "userIdentity" -> record.byService() ? SERVICE : null;
            default -> null;
        };
    }

    private static @Nullable Object memberOf(StreamRecord.Change change, String name) {
        return switch (name) {
            case "ApproximateCreationDateTime" -> change.createdAtSeconds();
            case "Keys" -> change.images().keys();
            case "NewImage" -> change.images().newImage().orElse(null);
            case "OldImage" -> change.images().oldImage().orElse(null);
            case "SequenceNumber" -> change.sequenceNumber();
            case "SizeBytes" -> change.sizeBytes();
            case "StreamViewType" -> change.viewType().name();
            default -> null;
        };
    }

    private static Object contentOf(AttributeValue value) {
        return switch (value) {
            case AttributeValue.S(var text) -> text;
            case AttributeValue.N(var number) -> number;
            case AttributeValue.B(var bytes) -> bytes;
            case AttributeValue.Bool(boolean truth) -> truth;
            case AttributeValue.Null() -> true;
            case AttributeValue.StringSet(var members) -> members;
            case AttributeValue.NumberSet(var members) -> members;
            case AttributeValue.BinarySet(var members) -> members;
            case AttributeValue.L(var elements) -> elements;
            case AttributeValue.M(var entries) -> entries;
        };
    }
}
