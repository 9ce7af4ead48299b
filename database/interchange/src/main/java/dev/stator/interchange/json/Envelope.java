package dev.stator.interchange.json;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * A JSON object that wraps arrays of items. It is recognised by all its members, in any order; an
 * object with the table's key is an item, whatever else it has.
 */
enum Envelope {
    /** The answer of a Scan or Query: {@code {"Items":[…],"Count":2}}. */
    PAGE,
    /** Requests of BatchWriteItem: {@code {"TABLE":[{"PutRequest":…}]}}. */
    REQUESTS,
    /**
     * Arrays by table inside {@code RequestItems}, {@code UnprocessedItems} or {@code Responses}.
     */
    BATCH,
    /** A model of NoSQL Workbench, see {@link WorkbenchModel}. */
    MODEL;

    private static final String ITEMS = "Items";
    private static final Set<String> BATCHES =
            Set.of("RequestItems", "UnprocessedItems", "Responses");
    private static final Set<String> REQUEST_KINDS = Set.of("PutRequest", "DeleteRequest");

    /** What the API, the AWS CLI and the SDKs put beside the items. */
    private static final Set<String> METADATA_MEMBERS =
            Set.of(
                    "Count",
                    "ScannedCount",
                    "LastEvaluatedKey",
                    "NextToken",
                    "ConsumedCapacity",
                    "ResponseMetadata",
                    "ResultMetadata",
                    "$metadata",
                    "ContentLength",
                    "HttpStatusCode",
                    "ReturnConsumedCapacity",
                    "ReturnItemCollectionMetrics",
                    "ItemCollectionMetrics");

    /**
     * An open bracket on the way from the envelope to the position of a reader.
     *
     * <p>{@code member} is the last name in an object, {@code index} the last element of an array.
     */
    static final class Level {
        final boolean isArray;
        String member = "";
        int index = -1;

        Level(boolean isArray) {
            this.isArray = isArray;
        }
    }

    /**
     * Recognises an envelope.
     *
     * @param text an object, or its beginning
     * @param followsItems whether plain items precede it; it may then have no unknown member
     */
    static Optional<Envelope> of(byte[] text, JsonTarget target, boolean followsItems) {
        Classifier classifier = new Classifier(target);
        try (JsonParser parser = Documents.parser(text)) {
            if (parser.nextToken() != JsonToken.START_OBJECT || !classifier.read(parser)) {
                return Optional.empty();
            }
        } catch (JacksonException e) {
            // The members so far decide. What is malformed is reported when the reader gets there.
            classifier.hasUnknown |= classifier.kind == PAGE;
        }
        boolean isItem = classifier.hasCountAsKey && !classifier.hasScannedCount;
        return isItem || (followsItems && classifier.hasUnknown)
                ? Optional.empty()
                : Optional.ofNullable(classifier.kind);
    }

    private static final class Classifier {
        private final JsonTarget target;
        private @Nullable Envelope kind;
        private boolean hasUnknown;
        private boolean hasCountAsKey;
        private boolean hasScannedCount;

        Classifier(JsonTarget target) {
            this.target = target;
        }

        /** Returns false as soon as the object is known to be an item. */
        boolean read(JsonParser parser) {
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                JsonToken value = parser.nextToken();
                if (METADATA_MEMBERS.contains(name)) {
                    hasCountAsKey |= target.keys().contains(name);
                    hasScannedCount |= name.equals("ScannedCount");
                } else if (value == JsonToken.START_ARRAY) {
                    array(name, parser);
                } else if (target.keys().contains(name)) {
                    return false;
                } else if (value == JsonToken.START_OBJECT && BATCHES.contains(name)) {
                    if (parser.nextToken() == JsonToken.PROPERTY_NAME
                            && parser.nextToken() == JsonToken.START_ARRAY) {
                        kind = BATCH;
                    }
                } else {
                    hasUnknown = true;
                }
                while (parser.streamReadContext().getNestingDepth() > 1
                        && parser.nextToken() != null) {
                    parser.skipChildren();
                }
            }
            return true;
        }

        private void array(String name, JsonParser parser) {
            if (name.equals(ITEMS) && kind == null) {
                kind = PAGE;
            }
            JsonToken first = parser.nextToken();
            String member =
                    first == JsonToken.START_OBJECT && parser.nextToken() == JsonToken.PROPERTY_NAME
                            ? parser.currentName()
                            : "";
            boolean isEmptyBatch = first == JsonToken.END_ARRAY && name.equals(target.table());
            if (REQUEST_KINDS.contains(member) || (isEmptyBatch && kind == null)) {
                kind = REQUESTS;
            } else if (name.equals(WorkbenchModel.TABLES)) {
                kind = MODEL;
            } else {
                hasUnknown |= !name.equals(ITEMS);
            }
        }
    }

    /** Whether the innermost of these brackets is an array of items. */
    boolean holdsItems(List<Level> path) {
        if (path.size() < 2 || !path.getLast().isArray) {
            return false;
        }
        String outer = path.getFirst().member;
        return switch (this) {
            case PAGE -> path.size() == 2 && outer.equals(ITEMS);
            case REQUESTS -> path.size() == 2 && !METADATA_MEMBERS.contains(outer);
            case BATCH -> path.size() == 3 && BATCHES.contains(outer) && !path.get(1).isArray;
            case MODEL ->
                    outer.equals(WorkbenchModel.TABLES)
                            && path.get(path.size() - 2).member.equals(WorkbenchModel.ITEMS)
                            && (path.size() == 4
                                    || (path.size() == 6
                                            && path.get(2).member.equals(WorkbenchModel.FACETS)));
        };
    }

    /**
     * Returns the table of an array of items, or the empty string where the envelope names none.
     *
     * @param modelTables the tables of a model, in its order
     */
    String table(List<Level> path, List<String> modelTables) {
        return switch (this) {
            case PAGE -> "";
            case REQUESTS -> path.getFirst().member;
            case BATCH -> path.get(1).member;
            case MODEL -> modelTables.get(path.get(1).index);
        };
    }

    /** Whether a member of the envelope may hold data that a reader skips. */
    boolean isForeign(String member, int firstByte) {
        return !METADATA_MEMBERS.contains(member)
                && switch (this) {
                    case PAGE -> !member.equals(ITEMS);
                    case REQUESTS -> firstByte != '[';
                    case BATCH -> !BATCHES.contains(member);
                    case MODEL -> false;
                };
    }
}
