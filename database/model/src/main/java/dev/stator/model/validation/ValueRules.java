package dev.stator.model.validation;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.NumberList;
import dev.stator.model.Utf8;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** What DynamoDB refuses in values from clients, apart from numbers and keys. */
public final class ValueRules {
    /**
     * The number of levels of a value, the value itself being the first: 31 maps around a leaf are
     * accepted, 32 are not.
     */
    public static final int MAX_LEVELS = 32;

    private static final int MAX_NAME_BYTES = 65_535;

    private ValueRules() {}

    /** Returns whether the name is too long for an attribute of an item or of a map. */
    public static boolean isTooLong(String name) {
        return name.length() > MAX_NAME_BYTES / 3 && Utf8.length(name) > MAX_NAME_BYTES;
    }

    /**
     * A string set of exactly these members.
     *
     * @throws ApiException (validation) if there is none, or one occurs twice
     */
    public static AttributeValue.StringSet stringSet(List<String> members) {
        if (members.isEmpty()) {
            throw ApiException.validation(Messages.EMPTY_STRING_SET);
        }
        SequencedSet<String> distinct = new LinkedHashSet<>(members);
        if (distinct.size() < members.size()) {
            throw ApiException.validation(Messages.duplicateStrings(members));
        }
        return new AttributeValue.StringSet(distinct);
    }

    /**
     * A number set of exactly these members; numbers of equal value are the same.
     *
     * @throws ApiException (validation) if there is none, or one occurs twice
     */
    public static AttributeValue.NumberSet numberSet(List<DecimalNumber> members) {
        if (members.isEmpty()) {
            throw ApiException.validation(Messages.EMPTY_NUMBER_SET);
        }
        SequencedSet<DecimalNumber> distinct = new LinkedHashSet<>(members);
        if (distinct.size() < members.size()) {
            throw ApiException.validation(Messages.DUPLICATE_NUMBERS);
        }
        return new AttributeValue.NumberSet(distinct);
    }

    /**
     * A binary set of exactly these members.
     *
     * @throws ApiException (validation) if there is none, or one occurs twice
     */
    public static AttributeValue.BinarySet binarySet(List<Bytes> members) {
        if (members.isEmpty()) {
            throw ApiException.validation(Messages.EMPTY_BINARY_SET);
        }
        SequencedSet<Bytes> distinct = new LinkedHashSet<>(members);
        if (distinct.size() < members.size()) {
            List<String> encoded = new ArrayList<>(members.size());
            for (Bytes member : members) {
                encoded.add(Base64.getEncoder().encodeToString(member.unsafeArray()));
            }
            throw ApiException.validation(Messages.duplicateBinaries(encoded));
        }
        return new AttributeValue.BinarySet(distinct);
    }

    /**
     * Refuses a name that no attribute may have, at any depth.
     *
     * @throws ApiException (validation)
     */
    public static void checkNames(AttributeValue value) {
        if (value instanceof AttributeValue.L(var elements)) {
            elements.forEach(ValueRules::checkNames);
        } else if (value instanceof AttributeValue.M(var entries)) {
            entries.forEach((name, member) -> {
                if (name.isEmpty() || isTooLong(name)) {
                    throw ApiException.validation(
                            name.isEmpty() ? "Empty attribute name" : Messages.NAME_TOO_LONG);
                }
                checkNames(member);
            });
        }
    }

    /** Returns whether all values of an item are within the nesting limit. */
    public static boolean fitNesting(Item item) {
        return fitLevel(item.attributes().values(), 1);
    }

    private static boolean fitLevel(Collection<AttributeValue> values, int level) {
        for (AttributeValue value : values) {
            boolean fits =
                    switch (value) {
                        case AttributeValue.L(List<AttributeValue> elements) ->
                                level < MAX_LEVELS
                                        && (elements instanceof NumberList
                                                || fitLevel(elements, level + 1));
                        case AttributeValue.M(var entries) ->
                                level < MAX_LEVELS && fitLevel(entries.values(), level + 1);
                        default -> true;
                    };
            if (!fits) {
                return false;
            }
        }
        return true;
    }

    /**
     * Refuses an item that is too large to be put. Returns its size.
     *
     * @throws ApiException (validation)
     */
    public static int checkSize(Item item) {
        int size = ItemSize.of(item);
        if (size > ItemSize.MAX_ITEM_BYTES) {
            throw ApiException.validation(Messages.ITEM_TOO_LARGE);
        }
        return size;
    }
}
