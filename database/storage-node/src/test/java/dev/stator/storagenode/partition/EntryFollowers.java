package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.HistoryChecker.require;

import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.StreamViewType;
import dev.stator.protocol.format.ChangeRecord;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.StreamEntry;
import dev.stator.protocol.items.ItemChange;
import dev.stator.replication.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** What the stream, the global indexes and other regions must get from one entry of the log. */
final class EntryFollowers {
    private final LogEntry entry;
    private final PlainTable table;
    private final List<ItemChange> records = new ArrayList<>();
    private final List<ItemChange> writes = new ArrayList<>();

    /** Of each change for a global index, the keys that its item had. */
    private final List<Optional<Item>> formerKeys = new ArrayList<>();

    /**
     * @param table as it is below the entry
     */
    EntryFollowers(LogEntry entry, PlainTable table) {
        this.entry = entry;
        this.table = table;
    }

    void expect(PlacementKey key, PlainTable.Effect effect, boolean isExpiry) {
        Item before = table.row(key).item();
        Item after = effect.after().item();
        Optional<Item> old = Optional.ofNullable(before);
        if (table.hasStream() && !Objects.equals(before, after)) {
            StreamViewType view = Objects.requireNonNull(table.definition().stream()).viewType();
            boolean hasOld =
                    view == StreamViewType.OLD_IMAGE || view == StreamViewType.NEW_AND_OLD_IMAGES;
            records.add(
                    new ItemChange(
                            entry.lsn(),
                            hasOld ? old : old.map(item -> PlainTable.only(item, "pk", "sk")),
                            Optional.ofNullable(after),
                            effect.micros(),
                            isExpiry));
        }
        if (effect.sent() != null) {
            writes.add(ItemChange.ofWrite(entry.lsn(), effect.micros(), effect.sent()));
        }
        if (table.indexUnits(before, after).stream().anyMatch(units -> !units.isLocal())) {
            formerKeys.add(old.map(item -> PlainTable.only(item, "pk", "sk", "color")));
        }
    }

    /** Returns whether the change log must keep the entry. */
    boolean isKept() {
        return !records.isEmpty() || !writes.isEmpty();
    }

    void requireTimeRecord() {
        BinaryReader reader = new BinaryReader(entry.payload());
        var _ = CommandCodec.read(reader);
        require(
                CommandCodec.readTimeRecord(reader).isPresent(),
                "a write whose timestamp is ahead tells the archive when it was made",
                entry);
    }

    void check(Map<String, Integer> reached) {
        compare("stream record", StreamEntry.in(entry).stream().toList(), records, reached);
        compare("write for a peer", StreamEntry.writeIn(entry).stream().toList(), writes, reached);
        compare(
                "change for a global index",
                ChangeRecord.in(entry, 0).map(it -> it.changes().before()).orElse(List.of()),
                formerKeys,
                reached);
    }

    private static void compare(
            String what, List<?> found, List<?> expected, Map<String, Integer> reached) {
        require(found.equals(expected), "each " + what + " is the model's", found, expected);
        reached.merge(what, found.size(), Integer::sum);
    }
}
