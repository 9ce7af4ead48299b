package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.IndexProjection;
import dev.stator.api.shapes.TableDescription;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.api.shapes.VectorIndex.ElementType;
import dev.stator.model.table.DistanceFunction;
import dev.stator.server.endpoint.json.KeySchemaReader.TypedName;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;

/**
 * Reads and writes vector indexes. A missing member is recorded as a violation, and replaced by a
 * placeholder.
 */
final class VectorIndexCodec {
    private static final NumberMember DIMENSIONS =
            new NumberMember("dimensions", 1, Long.MAX_VALUE);
    private static final EnumMember<DistanceFunction> DISTANCE =
            new EnumMember<>("distanceFunction", List.of(DistanceFunction.values()));
    private static final EnumMember<ElementType> ELEMENT_TYPE =
            new EnumMember<>("searchSchemaElementType", List.of(ElementType.values()));

    private VectorIndexCodec() {}

    static List<VectorIndex> indexes(RequestReader in, String path, Violations violations) {
        return list(in, path, at -> index(in, Position.VALUE, at, violations));
    }

    static List<VectorIndex.Update> updates(RequestReader in, Violations violations) {
        return list(in, "vectorIndexUpdates", at -> update(in, at, violations));
    }

    private static <T> List<T> list(RequestReader in, String path, Function<String, T> element) {
        List<T> elements = new ArrayList<>();
        in.beginList();
        while (in.nextElement()) {
            elements.add(element.apply(path + "." + (elements.size() + 1) + ".member"));
        }
        return elements;
    }

    private static VectorIndex.Update update(RequestReader in, String path, Violations violations) {
        VectorIndex create = null;
        String delete = null;
        in.beginStructure(Position.VALUE);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Create" -> create = index(in, Position.MEMBER, path + ".create", violations);
                case "Delete" ->
                        delete = IndexReader.indexToDelete(in, path + ".delete", violations);
                default -> in.skip();
            }
        }
        return new VectorIndex.Update(Optional.ofNullable(create), Optional.ofNullable(delete));
    }

    private static VectorIndex index(
            RequestReader in, Position position, String path, Violations violations) {
        String name = null;
        String attribute = null;
        Long dimensions = null;
        String distance = null;
        List<VectorIndex.Element> schema = List.of();
        IndexProjection projection = null;
        in.beginStructure(position);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "IndexName" -> name = in.string();
                case "VectorAttribute" ->
                        attribute = attribute(in, path + ".vectorAttribute", violations);
                case "Dimensions" -> dimensions = in.longInteger();
                case "DistanceFunction" -> distance = in.string();
                case "SearchSchema" -> {
                    schema = list(in, path + ".searchSchema", at -> element(in, at, violations));
                    violations.checkCount(
                            schema,
                            VectorIndex.Element::attributeName,
                            path + ".searchSchema",
                            Integer.MAX_VALUE);
                }
                case "Projection" ->
                        projection =
                                KeySchemaReader.projection(in, path + ".projection", violations);
                default -> in.skip();
            }
        }
        MemberConstraints.INDEX_NAME.checkRequired(path, name, violations);
        if (attribute == null) {
            violations.addNull(path + ".vectorAttribute");
        }
        if (projection == null) {
            violations.addNull(path + ".projection");
            projection = new IndexProjection(Optional.empty(), Optional.empty());
        }
        DIMENSIONS.checkRequired(path, dimensions, violations);
        return new VectorIndex(
                Objects.requireNonNullElse(name, ""),
                Objects.requireNonNullElse(attribute, ""),
                dimensions == null ? 0 : Math.clamp(dimensions, 0, Integer.MAX_VALUE),
                DISTANCE.checkRequired(path, distance, violations).orElse(DistanceFunction.COSINE),
                schema,
                projection);
    }

    private static String attribute(RequestReader in, String path, Violations violations) {
        in.beginValue(Position.MEMBER);
        TypedName read = TypedName.read(in, null);
        MemberConstraints.KEY_ATTRIBUTE_NAME.checkRequired(path, read.name(), violations);
        return read.nameOrEmpty();
    }

    private static VectorIndex.Element element(
            RequestReader in, String path, Violations violations) {
        TypedName read = TypedName.read(in, "SearchSchemaElementType");
        MemberConstraints.KEY_ATTRIBUTE_NAME.checkRequired(path, read.name(), violations);
        return new VectorIndex.Element(
                read.nameOrEmpty(),
                ELEMENT_TYPE.checkRequired(path, read.type(), violations).orElse(ElementType.HASH));
    }

    /**
     * @param withState false for the definitions alone, as backups and imports have them
     */
    static void write(TableDescription table, boolean withState, JsonGenerator out) {
        if (table.vectorIndexes().isEmpty()) {
            return;
        }
        out.writeArrayPropertyStart("VectorIndexes");
        for (VectorIndex.Description described : table.vectorIndexes()) {
            out.writeStartObject();
            writeDefinition(described.index(), out);
            if (withState) {
                described
                        .backfilling()
                        .ifPresent(on -> out.writeBooleanProperty("Backfilling", on));
                out.writeStringProperty("IndexArn", described.arn());
                out.writeNumberProperty("IndexSizeBytes", described.sizeBytes());
                out.writeStringProperty("IndexStatus", described.status().name());
                out.writeNumberProperty("ItemCount", described.itemCount());
            }
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void writeDefinition(VectorIndex index, JsonGenerator out) {
        out.writeStringProperty("IndexName", index.indexName());
        out.writeObjectPropertyStart("VectorAttribute");
        out.writeStringProperty("AttributeName", index.attribute());
        out.writeEndObject();
        out.writeNumberProperty("Dimensions", index.dimensions());
        out.writeStringProperty("DistanceFunction", index.distance().name());
        TableDescriptionWriter.writeProjection(index.projection(), out);
        if (!index.searchSchema().isEmpty()) {
            out.writeArrayPropertyStart("SearchSchema");
            for (VectorIndex.Element element : index.searchSchema()) {
                out.writeStartObject();
                out.writeStringProperty("AttributeName", element.attributeName());
                out.writeStringProperty("SearchSchemaElementType", element.type().name());
                out.writeEndObject();
            }
            out.writeEndArray();
        }
    }
}
