package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.key;

import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.replication.LogEntry;
import java.util.List;
import java.util.Optional;

/** The leader and the expectations that the tests of single requests to a partition share. */
abstract class PartitionFixture {
    static final int SIZE = ItemSize.of(item("a", 1));

    final LeaderFixture leader = new LeaderFixture();
    final ScriptedHost host = leader.host;

    static Written written(Optional<Item> before, Optional<Item> after) {
        return new Written(
                before,
                after,
                before.map(ItemSize::of).orElse(0),
                after.map(ItemSize::of).orElse(0));
    }

    static String pkIn(KeyRange range) {
        int i = 0;
        while (!range.contains(key("k" + i))) {
            i++;
        }
        return "k" + i;
    }

    void putByAnotherLeader(Item item) {
        StoredItem stored = StoredItem.of(item, 9_000_000, ItemSize.of(item));
        leader.append(
                LogEntry.Kind.COMMAND,
                CommandCodec.encode(
                        new Command.Changes(List.of(new Change.Put(key("a"), stored)))));
    }
}
