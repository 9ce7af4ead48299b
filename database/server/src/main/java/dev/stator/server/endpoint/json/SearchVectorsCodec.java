package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.SearchVectorsResponse;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.VectorSchema;
import dev.stator.model.table.Vectors;
import dev.stator.router.operations.queries.SearchVectorsRequest;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Reads and writes the JSON of SearchVectors. DynamoDB reads it more strictly than other requests,
 * and has other messages for members that are missing or null.
 */
final class SearchVectorsCodec {
    private static final NumberMember TOP_K = new NumberMember("topK", 1, Integer.MAX_VALUE);
    private static final int TOP_K_MAX = 100;

    /** The required members, in the order in which their absence is reported. */
    private static final List<String> REQUIRED =
            List.of("IndexName", "SearchVector", "TableName", "TopK");

    private @Nullable String tableName;
    private @Nullable String indexName;
    private @Nullable List<AttributeValue> vector;
    private @Nullable Integer topK;
    private @Nullable String condition;
    private @Nullable String projection;
    private @Nullable SequencedMap<String, String> names;
    private @Nullable SequencedMap<String, AttributeValue> values;
    private @Nullable String capacity;

    private SearchVectorsCodec() {}

    static SearchVectorsRequest read(RequestReader in) {
        SearchVectorsCodec members = new SearchVectorsCodec();
        in.beginRequest();
        String member;
        Set<String> given = new HashSet<>();
        while ((member = in.nextKey()) != null) {
            if (in.isNull()) {
                refuseNull(member, in);
            } else if (given.add(member)) {
                members.readMember(member, in);
            } else {
                throw RequestReader.duplicateKey();
            }
        }
        Optional<String> missing =
                REQUIRED.stream()
                        .filter(name -> !given.contains(name))
                        .findFirst()
                        .map(name -> "missing field `" + name + "`" + in.location());
        in.endRequest();
        if (missing.isPresent()) {
            throw ApiException.validation(missing.get());
        }
        SearchVectorsRequest request = members.toRequest();
        in.valueErrors().throwIfAny();
        return request;
    }

    private void readMember(String member, RequestReader in) {
        switch (member) {
            case "TableName" -> tableName = in.string();
            case "IndexName" -> indexName = in.string();
            case "SearchVector" -> vector = vector(in);
            case "TopK" -> topK = topK(in);
            case "SearchConditionExpression" -> condition = in.string();
            case "ProjectionExpression" -> projection = in.string();
            case "ExpressionAttributeNames" -> names = LegacyReader.names(in);
            case "ExpressionAttributeValues" -> values = in.values().expressionValues();
            case "ReturnConsumedCapacity" -> capacity = in.string();
            default -> in.skip();
        }
    }

    private static void refuseNull(String member, RequestReader in) {
        switch (member) {
            case "TableName", "IndexName" -> throw wrongType("null", "a string", in);
            case "SearchVector" -> throw wrongType("null", "a sequence", in);
            case "TopK" -> throw wrongType("null", "i32", in);
            default -> {}
        }
    }

    private static int topK(RequestReader in) {
        if (in.isFraction()) {
            throw wrongType("floating point `" + in.literal() + "`", "i32", in);
        }
        return in.integer();
    }

    private static ApiException wrongType(String found, String expected, RequestReader in) {
        return RequestReader.typeError(
                "invalid type: " + found + ", expected " + expected + in.location());
    }

    /** A vector with an invalid value is read as one of NULLs, which the search refuses. */
    private static List<AttributeValue> vector(RequestReader in) {
        ValueErrors errors = in.valueErrors();
        Optional<String> earlier = errors.take();
        List<AttributeValue> elements = in.values().list();
        boolean isValid = errors.take().isEmpty();
        earlier.ifPresent(errors::add);
        return isValid
                ? elements
                : Collections.nCopies(elements.size(), AttributeValue.Null.INSTANCE);
    }

    private SearchVectorsRequest toRequest() {
        String table = TableNames.required(tableName);
        Violations violations = new Violations();
        TableNames.checkControlPlane(table, violations);
        violations.checkCountUnquoted(
                Objects.requireNonNull(vector).size(), "searchVector", VectorSchema.DIMENSIONS_MAX);
        TOP_K.checkUnquoted(topK, violations);
        ReturnConsumedCapacity returned =
                MemberConstraints.RETURN_CONSUMED_CAPACITY.check(
                        capacity, ReturnConsumedCapacity.NONE, violations);
        MemberConstraints.INDEX_NAME.checkUnquoted(Objects.requireNonNull(indexName), violations);
        violations.throwIfAny();
        if (Objects.requireNonNull(topK) > TOP_K_MAX) {
            throw ApiException.validation(
                    "Provided TopK value '%s' is out of valid range. The value must be between 1 and %s inclusive"
                            .formatted(topK, TOP_K_MAX));
        }
        return new SearchVectorsRequest(
                table,
                indexName,
                vector,
                topK,
                Optional.ofNullable(condition),
                new ReadProjection(Optional.ofNullable(projection), Optional.empty()),
                new ExpressionAttributes(Optional.ofNullable(names), Optional.ofNullable(values)),
                returned);
    }

    static void write(SearchVectorsResponse response, JsonGenerator out) {
        response.searchedBytes()
                .ifPresent(bytes ->
                        CapacityWriter.writeBytes(
                                "ConsumedCapacity", "VectorSearchRequestBytes", bytes, out));
        out.writeArrayPropertyStart("SearchResults");
        for (SearchVectorsResponse.Result result : response.results()) {
            out.writeStartObject();
            out.writeObjectPropertyStart("Item");
            // A copy is decoded, so that only one item at a time takes that memory.
            ItemCodec.encoded(result.item())
                    .attributes()
                    .forEach((name, value) -> {
                        out.writeName(name);
                        if (name.equals(response.vectorAttribute())
                                && value instanceof AttributeValue.B(Bytes encoded)) {
                            writeVector(Vectors.decode(encoded), response.dimensions(), out);
                        } else {
                            ItemWriter.writeValue(value, out);
                        }
                    });
            out.writeEndObject();
            out.writeNumberProperty("Score", result.score());
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    /** DynamoDB prints the index's floats, so that 1 reads "1.0". */
    private static void writeVector(float[] vector, List<Integer> dimensions, JsonGenerator out) {
        out.writeStartObject();
        out.writeArrayPropertyStart("L");
        for (int dimension : dimensions) {
            out.writeStartObject();
            out.writeStringProperty("N", Float.toString(vector[dimension]));
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeEndObject();
    }
}
