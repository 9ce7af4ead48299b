package dev.stator.router.operations.queries;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.TableDescriptor;
import java.util.List;

/** Validates an ExclusiveStartKey. It must be a key with which a previous page could have ended. */
public final class StartKeys {
    private StartKeys() {}

    /** Checks that there are as many attributes as there should be. */
    public static void checkSize(ReadTarget target, Item startKey) {
        if (startKey.attributes().size() != target.startKeyNames().size()) {
            throw ApiException.validation(Messages.INVALID_STARTING_KEY);
        }
    }

    /** Checks some of the key attributes of what is read. */
    public static void checkAttributes(List<KeyAttribute> attributes, Item startKey) {
        for (KeyAttribute attribute : attributes) {
            AttributeValue value = startKey.get(attribute.name());
            if (value == null || !attribute.type().matches(value)) {
                throw ApiException.validation(Messages.INVALID_STARTING_KEY);
            }
        }
    }

    /** Checks the part that is a key of the table. */
    public static void checkTableKey(TableDescriptor table, Item startKey) {
        AttributesBuilder ofTable = new AttributesBuilder(2);
        for (String name : table.key().names()) {
            AttributeValue value = startKey.get(name);
            if (value != null) {
                ofTable.put(name, value);
            }
        }
        table.key().validateKey(ofTable.toItem(), Messages.INVALID_STARTING_KEY);
    }

    /** Checks a start key that must be exactly a key of the table. The error gives no details. */
    static void checkTableKeyAlone(TableDescriptor table, Item startKey) {
        try {
            table.key().validateKey(startKey);
        } catch (ApiException refused) {
            throw ApiException.validation(Messages.INVALID_STARTING_KEY);
        }
    }
}
