package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.AttributeAction;
import dev.stator.api.shapes.AttributeValueUpdate;
import dev.stator.api.shapes.EnumChoice;
import dev.stator.api.shapes.ExpectedAttributeValue;
import dev.stator.api.shapes.LegacyCondition;
import dev.stator.model.AttributeValue;
import dev.stator.model.error.Messages;
import dev.stator.model.expression.legacy.ComparisonOperator;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Reads the maps of the legacy parameters, and the lists and maps of names. */
final class LegacyReader {
    /** DynamoDB's message has the stray quotation mark too (observed in October 2026). */
    private static final String UNKNOWN_ACTION =
            "Member must satisfy enum value set: [ADD, DELETE, PUT]' for Action";

    private static final EnumChoice<ComparisonOperator> UNKNOWN_OPERATOR =
            new EnumChoice.Unknown<>(Messages.INVALID_PARAMETERS + "Invalid comparison operator");

    private LegacyReader() {}

    /** Reads the member Expected of PutItem, UpdateItem and DeleteItem. */
    static SequencedMap<String, ExpectedAttributeValue> expected(
            RequestReader in, Violations violations) {
        SequencedMap<String, ExpectedAttributeValue> map = new LinkedHashMap<>();
        in.beginMap();
        String attribute;
        while ((attribute = in.nextKey()) != null) {
            in.valueErrors().checkName(attribute);
            if (in.isNull()) {
                in.valueErrors()
                        .addUntyped(
                                Messages.INVALID_PARAMETERS
                                        + "ExpectedAttributeValue must not be null for Attribute: "
                                        + attribute);
            } else {
                String path = "expected." + attribute + ".member";
                RequestReader.putOnce(map, attribute, expectedValue(in, path, violations));
            }
        }
        return map;
    }

    private static ExpectedAttributeValue expectedValue(
            RequestReader in, String path, Violations violations) {
        AttributeValue value = null;
        Boolean exists = null;
        String operator = null;
        List<AttributeValue> list = null;
        in.beginStructure(Position.VALUE);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Value" -> value = in.values().member();
                case "Exists" -> exists = in.bool();
                case "ComparisonOperator" -> operator = in.string();
                case "AttributeValueList" -> list = in.values().list();
                default -> in.skip();
            }
        }
        Optional<ComparisonOperator> known =
                MemberConstraints.COMPARISON_OPERATOR.check(path, operator, violations);
        return new ExpectedAttributeValue(
                Optional.ofNullable(value),
                Optional.ofNullable(exists),
                known,
                Optional.ofNullable(list));
    }

    /**
     * Reads KeyConditions, QueryFilter or ScanFilter.
     *
     * @param member its name in error messages
     * @param violations receives missing operators. The operation refuses unknown ones
     */
    static SequencedMap<String, LegacyCondition> conditions(
            RequestReader in, String member, Violations violations) {
        SequencedMap<String, LegacyCondition> map = new LinkedHashMap<>();
        in.beginMap();
        String attribute;
        while ((attribute = in.nextKey()) != null) {
            in.valueErrors().checkLength(attribute);
            if (in.isNull()) {
                in.valueErrors()
                        .addUntyped(
                                "The filter condition for an attribute cannot be null: "
                                        + attribute);
            } else {
                String path = member + "." + attribute + ".member";
                RequestReader.putOnce(map, attribute, condition(in, path, violations));
            }
        }
        return map;
    }

    private static LegacyCondition condition(RequestReader in, String path, Violations violations) {
        String operator = null;
        List<AttributeValue> list = null;
        in.beginStructure(Position.VALUE);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "ComparisonOperator" -> operator = in.string();
                case "AttributeValueList" -> list = in.values().list();
                default -> in.skip();
            }
        }
        if (operator == null) {
            violations.addNull(path + ".comparisonOperator");
        }
        return new LegacyCondition(
                MemberConstraints.COMPARISON_OPERATOR
                        .find(operator)
                        .map(EnumChoice::of)
                        .orElse(UNKNOWN_OPERATOR),
                Optional.ofNullable(list));
    }

    /** Reads the member AttributeUpdates of UpdateItem. */
    static SequencedMap<String, AttributeValueUpdate> updates(
            RequestReader in, Violations violations) {
        SequencedMap<String, AttributeValueUpdate> map = new LinkedHashMap<>();
        in.beginMap();
        String attribute;
        while ((attribute = in.nextKey()) != null) {
            in.valueErrors().checkName(attribute);
            if (in.isNull()) {
                in.valueErrors()
                        .addUntyped(
                                "Supplied AttributeValueUpdate is empty, must contain one of the"
                                        + " supported actions: "
                                        + attribute
                                        + " is null");
            } else {
                RequestReader.putOnce(map, attribute, update(in, violations));
            }
        }
        return map;
    }

    private static AttributeValueUpdate update(RequestReader in, Violations violations) {
        AttributeValue value = null;
        String action = null;
        in.beginStructure(Position.VALUE);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Value" -> value = in.values().member();
                case "Action" -> action = in.string();
                default -> in.skip();
            }
        }
        Optional<AttributeAction> known = MemberConstraints.ATTRIBUTE_ACTION.find(action);
        if (action != null && known.isEmpty()) {
            violations.add(UNKNOWN_ACTION);
        }
        return new AttributeValueUpdate(Optional.ofNullable(value), known);
    }

    /** Reads ExpressionAttributeNames. A null counts as an empty name. */
    static SequencedMap<String, String> names(RequestReader in) {
        SequencedMap<String, String> names = new LinkedHashMap<>();
        in.beginMap();
        String placeholder;
        while ((placeholder = in.nextKey()) != null) {
            RequestReader.putOnce(names, placeholder, in.isNull() ? "" : in.string());
        }
        return names;
    }

    /** Reads a list of strings, and skips null elements. */
    static List<String> strings(RequestReader in) {
        List<String> strings = new ArrayList<>();
        in.beginList();
        while (in.nextElement()) {
            if (!in.isNull()) {
                strings.add(in.string());
            }
        }
        return strings;
    }

    static List<String> attributesToGet(RequestReader in) {
        List<String> attributes = strings(in);
        attributes.forEach(in.valueErrors()::checkName);
        return attributes;
    }

    static void checkAttributesToGet(@Nullable List<String> attributes, Violations violations) {
        if (attributes != null && attributes.isEmpty()) {
            violations.add("[]", "attributesToGet", Violations.NOT_EMPTY);
        }
    }
}
