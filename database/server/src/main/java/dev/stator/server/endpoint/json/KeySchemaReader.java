package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.IndexProjection;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.KeyType;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.ScalarType;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads attribute definitions, key schemas and projections. */
final class KeySchemaReader {
    private KeySchemaReader() {}

    static List<AttributeDefinition> attributeDefinitions(
            RequestReader in, String parent, Violations violations) {
        List<AttributeDefinition> definitions = new ArrayList<>();
        in.beginList();
        while (in.nextElement()) {
            String path = parent + "attributeDefinitions." + (definitions.size() + 1) + ".member";
            definitions.add(attributeDefinition(in, path, violations));
        }
        return definitions;
    }

    private static AttributeDefinition attributeDefinition(
            RequestReader in, String path, Violations violations) {
        TypedName read = TypedName.read(in, "AttributeType");
        Optional<ScalarType> known =
                MemberConstraints.ATTRIBUTE_TYPE.checkRequired(path, read.type(), violations);
        MemberConstraints.KEY_ATTRIBUTE_NAME.checkRequired(path, read.name(), violations);
        return new AttributeDefinition(read.nameOrEmpty(), known.orElse(ScalarType.S));
    }

    /**
     * Reads a key schema.
     *
     * @param maxLength the most attributes that it may have
     */
    static List<KeySchemaElement> keySchema(
            RequestReader in, String path, int maxLength, Violations violations) {
        List<KeySchemaElement> elements = new ArrayList<>();
        Violations elementViolations = new Violations();
        in.beginList();
        while (in.nextElement()) {
            String elementPath = path + "." + (elements.size() + 1) + ".member";
            elements.add(keySchemaElement(in, elementPath, elementViolations));
        }
        violations.checkCount(elements, KeySchemaReader::describe, path, maxLength);
        violations.addAll(elementViolations);
        return elements;
    }

    private static String describe(KeySchemaElement element) {
        return "KeySchemaElement(attributeName=%s, keyType=%s)"
                .formatted(element.attributeName(), element.keyType());
    }

    private static KeySchemaElement keySchemaElement(
            RequestReader in, String path, Violations violations) {
        TypedName read = TypedName.read(in, "KeyType");
        MemberConstraints.KEY_ATTRIBUTE_NAME.checkRequired(path, read.name(), violations);
        Optional<KeyType> known =
                MemberConstraints.KEY_TYPE.checkRequired(path, read.type(), violations);
        return new KeySchemaElement(read.nameOrEmpty(), known.orElse(KeyType.HASH));
    }

    /** An attribute's name with its data type or key type. Each is null if the request lacks it. */
    record TypedName(@Nullable String name, @Nullable String type) {
        static TypedName read(RequestReader in, @Nullable String typeMember) {
            String name = null;
            String type = null;
            in.beginStructure(Position.VALUE);
            String member;
            while ((member = in.nextMember()) != null) {
                if (member.equals("AttributeName")) {
                    name = in.string();
                } else if (member.equals(typeMember)) {
                    type = in.string();
                } else {
                    in.skip();
                }
            }
            return new TypedName(name, type);
        }

        String nameOrEmpty() {
            return name == null ? "" : name;
        }
    }

    static IndexProjection projection(RequestReader in, String path, Violations violations) {
        String type = null;
        List<String> nonKeyAttributes = null;
        in.beginStructure(Position.MEMBER);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "ProjectionType" -> type = in.string();
                case "NonKeyAttributes" -> nonKeyAttributes = LegacyReader.strings(in);
                default -> in.skip();
            }
        }
        Optional<ProjectionType> known =
                MemberConstraints.PROJECTION_TYPE.check(path, type, violations);
        checkNonKeyAttributes(nonKeyAttributes, path + ".nonKeyAttributes", violations);
        return new IndexProjection(known, Optional.ofNullable(nonKeyAttributes));
    }

    private static void checkNonKeyAttributes(
            @Nullable List<String> names, String path, Violations violations) {
        if (names == null) {
            return;
        }
        if (names.isEmpty()) {
            violations.add("[]", path, Violations.NOT_EMPTY);
        } else if (names.size() > MemberConstraints.NON_KEY_ATTRIBUTES_MAX) {
            violations.add(
                    names.toString(),
                    path,
                    "Member must have length less than or equal to "
                            + MemberConstraints.NON_KEY_ATTRIBUTES_MAX);
        }
        if (!names.stream().allMatch(MemberConstraints.NON_KEY_ATTRIBUTE::isSatisfiedBy)) {
            violations.add(
                    names.toString(),
                    path,
                    "Member must satisfy constraint: [Member must have length less than or equal"
                            + " to 255, Member must have length greater than or equal to 1]");
        }
    }
}
