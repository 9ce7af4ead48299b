package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReturnValuesOnConditionCheckFailure;
import dev.stator.api.shapes.TransactWriteItem;
import dev.stator.api.shapes.TransactedChange;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** The members of one action of a TransactWriteItems. */
final class ActionMembers {
    private static final String SEVERAL =
            "TransactItems can only contain one of Check, Put, Update or Delete";

    private final String kind;
    private final String path;
    private @Nullable String tableName;
    private @Nullable Item item;
    private @Nullable String updateExpression;
    private @Nullable String conditionExpression;
    private @Nullable SequencedMap<String, String> names;
    private @Nullable SequencedMap<String, AttributeValue> values;
    private @Nullable String returnValuesOnFailure;
    private ReturnValuesOnConditionCheckFailure onFailure =
            ReturnValuesOnConditionCheckFailure.NONE;
    private Optional<String> malformedValue = Optional.empty();
    private Optional<String> malformedItem = Optional.empty();

    /**
     * @param kind the name of the action's member, such as Put
     * @param element the path of the action's list element, as error messages show it
     */
    ActionMembers(String kind, String element) {
        this.kind = kind;
        path = element + "." + Character.toLowerCase(kind.charAt(0)) + kind.substring(1);
    }

    void read(RequestReader in, Violations violations) {
        String member;
        while ((member = in.nextMember()) != null) {
            read(member, in);
        }
        TableNames.checkAt(path, tableName, violations);
        checkPresent(item, kind.equals("Put") ? "item" : "key", violations);
        if (kind.equals("ConditionCheck")) {
            checkPresent(conditionExpression, "conditionExpression", violations);
        }
        if (kind.equals("Update")) {
            checkPresent(updateExpression, "updateExpression", violations);
        }
        onFailure =
                MemberConstraints.RETURN_VALUES_ON_CONDITION_CHECK_FAILURE
                        .check(path, returnValuesOnFailure, violations)
                        .orElse(ReturnValuesOnConditionCheckFailure.NONE);
    }

    private void checkPresent(@Nullable Object value, String member, Violations violations) {
        if (value == null) {
            violations.addNull(path + "." + member);
        }
    }

    private void read(String member, RequestReader in) {
        boolean isPut = kind.equals("Put");
        switch (member) {
            case "TableName" -> tableName = in.string();
            case "ConditionExpression" -> conditionExpression = in.string();
            case "ExpressionAttributeNames" -> names = LegacyReader.names(in);
            case "ExpressionAttributeValues" -> {
                values = in.values().expressionValues();
                malformedValue = in.valueErrors().take();
            }
            case "ReturnValuesOnConditionCheckFailure" -> returnValuesOnFailure = in.string();
            default -> {
                if (member.equals(isPut ? "Item" : "Key")) {
                    item = in.values().item();
                    malformedItem = in.valueErrors().take();
                } else if (member.equals("UpdateExpression") && kind.equals("Update")) {
                    updateExpression = in.string();
                } else {
                    in.skip();
                }
            }
        }
    }

    /**
     * Returns the action, after it was read and checked.
     *
     * @param isOneOfSeveral whether its list element has several actions, which is an error
     */
    TransactWriteItem item(boolean isOneOfSeveral) {
        return new TransactWriteItem(
                tableName == null ? "" : tableName,
                change(item == null ? Item.EMPTY : item),
                new WriteCondition(
                        Optional.ofNullable(conditionExpression),
                        Optional.empty(),
                        Optional.empty(),
                        onFailure),
                placeholders(),
                isOneOfSeveral ? Optional.of(SEVERAL) : malformedItem.or(() -> malformedValue));
    }

    /**
     * Returns the expression attributes. DynamoDB ignores those of an action without expressions.
     */
    private ExpressionAttributes placeholders() {
        return updateExpression == null && conditionExpression == null
                ? new ExpressionAttributes(Optional.empty(), Optional.empty())
                : new ExpressionAttributes(Optional.ofNullable(names), Optional.ofNullable(values));
    }

    private TransactedChange change(Item keyed) {
        return switch (kind) {
            case "ConditionCheck" -> new TransactedChange.ConditionCheck(keyed);
            case "Put" -> new TransactedChange.Put(keyed);
            case "Delete" -> new TransactedChange.Delete(keyed);
            default ->
                    new TransactedChange.Update(
                            keyed, updateExpression == null ? "" : updateExpression);
        };
    }
}
