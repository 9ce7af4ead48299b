package dev.stator.interchange.json;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.validation.Numbers;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Overrides the types of attributes in plain JSON.
 *
 * @param asText numbers that are kept as they are written, such as those of more than 38 digits
 * @param asNumbers strings that are parsed as numbers
 */
public record TypeOverrides(Set<String> asText, Set<String> asNumbers) {
    /** Overrides no type. */
    public static final TypeOverrides NONE = new TypeOverrides(Set.of(), Set.of());

    Item item(SequencedMap<String, AttributeValue> members) throws TypedValues.NotTypedException {
        if (asNumbers.isEmpty()) {
            return new Item(members);
        }
        AttributesBuilder item = new AttributesBuilder(members.size());
        for (var member : members.entrySet()) {
            String name = member.getKey();
            boolean convert =
                    asNumbers.contains(name) && member.getValue() instanceof AttributeValue.S;
            item.put(name, convert ? number(name, member.getValue()) : member.getValue());
        }
        return item.toItem();
    }

    private static AttributeValue number(String name, AttributeValue value)
            throws TypedValues.NotTypedException {
        try {
            return value instanceof AttributeValue.S(String text)
                    ? new AttributeValue.N(Numbers.parse(text))
                    : value;
        } catch (ApiException e) {
            throw new TypedValues.NotTypedException(name + ": " + e.error().message());
        }
    }
}
