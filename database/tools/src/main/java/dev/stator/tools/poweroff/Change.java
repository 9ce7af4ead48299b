package dev.stator.tools.poweroff;

import dev.stator.interchange.json.Json;
import dev.stator.model.Item;
import dev.stator.model.history.ItemForm;
import dev.stator.model.history.ItemKey;
import dev.stator.tools.cluster.FindingException;
import java.util.Optional;

/**
 * A record of the stream.
 *
 * @param byService whether it names the service as its author, as that of an expiry does
 */
record Change(ItemKey key, Optional<Item> before, Optional<Item> after, boolean byService) {
    static Change of(Json record) throws FindingException {
        Json change = record.member("dynamodb");
        return new Change(
                ItemForm.key(Table.NAME, Table.item(change.member("Keys"))),
                Table.itemIfPresent(change.member("OldImage")),
                Table.itemIfPresent(change.member("NewImage")),
                record.member("userIdentity").isPresent());
    }

    @Override
    public String toString() {
        return "%s from %s to %s"
                .formatted(
                        key,
                        Table.describe(before.orElse(null)),
                        Table.describe(after.orElse(null)));
    }
}
