package dev.stator.tools.poweroff;

import dev.stator.interchange.json.Json;
import dev.stator.model.Item;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.tools.cluster.ViolationException;
import java.util.Optional;

/**
 * A record of the stream.
 *
 * @param byService whether it names the service as its author, as that of an expiry does
 */
record StreamChange(ItemKey key, Optional<Item> before, Optional<Item> after, boolean byService) {
    static StreamChange of(Json record) throws ViolationException {
        Json change = record.member("dynamodb");
        return new StreamChange(
                WorkloadItems.key(PowerOffTable.NAME, PowerOffTable.item(change.member("Keys"))),
                PowerOffTable.itemIfPresent(change.member("OldImage")),
                PowerOffTable.itemIfPresent(change.member("NewImage")),
                record.member("userIdentity").isPresent());
    }

    @Override
    public String toString() {
        return "%s from %s to %s"
                .formatted(
                        key,
                        PowerOffTable.describe(before.orElse(null)),
                        PowerOffTable.describe(after.orElse(null)));
    }
}
