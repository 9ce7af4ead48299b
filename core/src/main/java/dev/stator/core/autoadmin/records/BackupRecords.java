package dev.stator.core.autoadmin.records;

import dev.stator.core.wire.Backup;
import dev.stator.core.wire.DerivedCodec;
import dev.stator.core.wire.PartitionRequest;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.ItemCollection;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.replication.Invariants;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The records of backups, each in an item of the system group. They are read when they are first
 * needed, and again after a write that was not committed. Only the current task of the {@link
 * TaskQueue} reads or writes the items.
 */
public final class BackupRecords {
    private static final AttributeValue.S KIND = new AttributeValue.S("backup");
    private static final String BACKUP = "Backup";
    private static final PartitionRequest.PageBounds PAGE =
            new PartitionRequest.PageBounds(1_000, 1 << 20);

    /** The keys of all items. */
    public static final KeyRange RANGE = ItemCollection.of(KIND).all();

    private record Stored(Backup backup, long version, int sizeBytes) {}

    private final SystemPartition partition;
    private final ConditionalWriter writer;
    private final NavigableMap<Backup.Key, Stored> stored = new TreeMap<>();
    private @Nullable List<Backup> all;
    private Backup.@Nullable Key removing;
    private long changes;
    private boolean isLoaded;

    BackupRecords(SystemPartition partition, ConditionalWriter writer) {
        this.partition = partition;
        this.writer = writer;
    }

    public boolean isLoaded() {
        return isLoaded;
    }

    /** Reads the records, unless they are loaded. */
    public void load(Runnable then) {
        if (isLoaded) {
            then.run();
            return;
        }
        List<Stored> read = new ArrayList<>();
        partition.scan(
                RANGE,
                PAGE,
                item ->
                        read.add(
                                storedOf(
                                        decode(item),
                                        SystemItems.number(item, SystemItems.RECORD_VERSION))),
                () -> {
                    stored.clear();
                    read.forEach(each -> stored.put(each.backup().key(), each));
                    changed();
                    isLoaded = true;
                    then.run();
                });
    }

    public Optional<Backup> find(Backup.Key key) {
        return Optional.ofNullable(stored.get(key)).map(Stored::backup);
    }

    /** Returns the records in the order of their keys, as they were last read or written. */
    public List<Backup> all() {
        if (all == null) {
            all = stored.values().stream().map(Stored::backup).toList();
        }
        return all;
    }

    /** Returns the records of one account, the oldest first. */
    public Stream<Backup> of(String accountId) {
        return stored.tailMap(new Backup.Key(accountId, "", "")).values().stream()
                .map(Stored::backup)
                .takeWhile(backup -> backup.table().accountId().equals(accountId));
    }

    /** Returns a number that rises whenever the records may have changed. */
    public long changes() {
        return changes;
    }

    /** Returns the size of some records in their encoding. */
    public long sizeBytes(Predicate<Backup> counts) {
        return stored.values().stream()
                .filter(each -> counts.test(each.backup()))
                .mapToLong(Stored::sizeBytes)
                .sum();
    }

    /** Returns whether the removal of the record is in flight. */
    public boolean isRemoving(Backup.Key key) {
        return key.equals(removing);
    }

    public void put(Backup backup, Consumer<Commit> then) {
        Backup before = find(backup.key()).orElse(backup);
        Invariants.check(
                before.isCreating()
                        || backup.state() instanceof Backup.GivenUp
                        || (before.isLost() && before.moment().isEmpty())
                        || before.moment().equals(backup.moment()),
                "a finished backup loses its moment without an operator",
                before.state(),
                backup.state());
        long version = versionOf(backup.key());
        Stored next = storedOf(backup, version + 1);
        writer.put(
                        keyOf(backup.key()),
                        writeId -> encode(next, writeId),
                        SystemItems.hasVersion(version),
                        after(() -> stored.put(backup.key(), next), then))
                .send();
    }

    /**
     * Removes a record, and with it the pin that keeps its items. The caller has judged this very
     * version of it.
     */
    public void remove(Backup backup, Consumer<Commit> then) {
        Backup.Key key = backup.key();
        Invariants.check(
                isLoaded && find(key).equals(Optional.of(backup)),
                "a backup is removed by an outdated record",
                key,
                backup.state());
        removing = key;
        writer.delete(
                        keyOf(key),
                        SystemItems.hasVersion(versionOf(key)),
                        after(() -> stored.remove(key), then))
                .send();
    }

    private long versionOf(Backup.Key key) {
        Stored known = stored.get(key);
        return known == null ? 0 : known.version();
    }

    private Consumer<Commit> after(Runnable change, Consumer<Commit> then) {
        return commit -> {
            removing = null;
            if (commit == Commit.DONE) {
                change.run();
                changed();
            } else {
                isLoaded = false;
            }
            then.accept(commit);
        };
    }

    private void changed() {
        all = null;
        changes++;
    }

    private static Stored storedOf(Backup backup, long version) {
        return new Stored(backup, version, bytesOf(backup).size());
    }

    private static PlacementKey keyOf(Backup.Key key) {
        return PlacementKey.of(KIND, new AttributeValue.S(key.path()));
    }

    private static Bytes bytesOf(Backup backup) {
        BinaryWriter out = new BinaryWriter();
        DerivedCodec.writeBackup(out, backup);
        return out.toBytes();
    }

    private static Item encode(Stored next, String writeId) {
        AttributesBuilder item = new AttributesBuilder();
        item.put(SystemItems.PARTITION_KEY, KIND);
        item.put(SystemItems.SORT_KEY, new AttributeValue.S(next.backup().key().path()));
        item.put(BACKUP, new AttributeValue.B(bytesOf(next.backup())));
        item.put(SystemItems.RECORD_VERSION, SystemItems.number(next.version()));
        item.put(SystemItems.WRITE_ID, new AttributeValue.S(writeId));
        return item.toItem();
    }

    public static Backup decode(Item item) {
        if (!(item.get(BACKUP) instanceof AttributeValue.B(Bytes bytes))) {
            throw new MalformedEncodingException("not a backup");
        }
        BinaryReader reader = new BinaryReader(bytes);
        Backup backup = DerivedCodec.readBackup(reader);
        reader.expectEnd();
        return backup;
    }
}
