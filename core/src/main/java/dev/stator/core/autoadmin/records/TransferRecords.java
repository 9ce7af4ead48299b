package dev.stator.core.autoadmin.records;

import dev.stator.core.transfer.Transfer;
import dev.stator.core.wire.DerivedCodec;
import dev.stator.core.wire.PartitionRequest;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.expression.Condition;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.replication.Invariants;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The records of exports and imports, each in an item of the system group. They are read when they
 * are first needed, and again after a write that was not committed. Only the current task of the
 * {@link TaskQueue} reads or writes the items.
 */
public final class TransferRecords {
    private static final AttributeValue.S KIND = new AttributeValue.S("transfer");
    private static final String TRANSFER = "Transfer";
    private static final PartitionRequest.PageBounds PAGE =
            new PartitionRequest.PageBounds(1_000, 1 << 20);

    private final SystemPartition partition;
    private final ConditionalWriter writer;
    private final NavigableMap<Long, Transfer> all = new TreeMap<>();
    private final NavigableMap<Long, Transfer> unfinished = new TreeMap<>();
    private long sizeBytes;
    private boolean isLoaded;

    TransferRecords(SystemPartition partition, ConditionalWriter writer) {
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
        List<Transfer> read = new ArrayList<>();
        KeyRange range = new KeyRange(keyOf(0), keyOf(Long.MAX_VALUE));
        partition.scan(
                range,
                PAGE,
                item -> read.add(decode(item)),
                () -> {
                    List.copyOf(all.keySet()).forEach(this::forget);
                    read.forEach(this::keep);
                    isLoaded = true;
                    then.run();
                });
    }

    public Optional<Transfer> find(long id) {
        return Optional.ofNullable(all.get(id));
    }

    /** Returns the records, the oldest first. */
    public NavigableMap<Long, Transfer> all() {
        return Collections.unmodifiableNavigableMap(all);
    }

    public Collection<Transfer> unfinished() {
        return Collections.unmodifiableCollection(unfinished.values());
    }

    /** Returns the size of all records in their encoding. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Writes a record. It is written twice in all: at its beginning and at its end. */
    public void put(Transfer transfer, Consumer<Commit> then) {
        Condition unchanged =
                all.containsKey(transfer.id()) ? SystemItems.hasVersion(1) : SystemItems.ABSENT;
        writer.put(
                        keyOf(transfer.id()),
                        writeId -> encode(transfer, writeId),
                        unchanged,
                        after(() -> keep(transfer), then))
                .send();
    }

    public void remove(Transfer ended, Consumer<Commit> then) {
        Invariants.check(
                ended.hasEnded(),
                "the record of a running transfer, which pins its moments, is removed",
                ended.id(),
                ended.outcome().status());
        writer.delete(
                        keyOf(ended.id()),
                        SystemItems.hasVersion(versionOf(ended)),
                        after(() -> forget(ended.id()), then))
                .send();
    }

    private Consumer<Commit> after(Runnable change, Consumer<Commit> then) {
        return commit -> {
            if (commit == Commit.DONE) {
                change.run();
            } else {
                isLoaded = false;
            }
            then.accept(commit);
        };
    }

    private void keep(Transfer transfer) {
        forget(transfer.id());
        all.put(transfer.id(), transfer);
        sizeBytes += bytesOf(transfer).size();
        if (!transfer.hasEnded()) {
            unfinished.put(transfer.id(), transfer);
        }
    }

    private void forget(long id) {
        Transfer known = all.remove(id);
        unfinished.remove(id);
        sizeBytes -= known == null ? 0 : bytesOf(known).size();
    }

    private static long versionOf(Transfer transfer) {
        return transfer.hasEnded() ? 2 : 1;
    }

    private static AttributeValue sortKeyOf(long id) {
        return new AttributeValue.S(HexFormat.of().toHexDigits(id));
    }

    private static PlacementKey keyOf(long id) {
        return PlacementKey.of(KIND, sortKeyOf(id));
    }

    private static Bytes bytesOf(Transfer transfer) {
        BinaryWriter out = new BinaryWriter();
        DerivedCodec.writeTransfer(out, transfer);
        return out.toBytes();
    }

    private static Item encode(Transfer transfer, String writeId) {
        AttributesBuilder item = new AttributesBuilder();
        item.put(SystemItems.PARTITION_KEY, KIND);
        item.put(SystemItems.SORT_KEY, sortKeyOf(transfer.id()));
        item.put(TRANSFER, new AttributeValue.B(bytesOf(transfer)));
        item.put(SystemItems.RECORD_VERSION, SystemItems.number(versionOf(transfer)));
        item.put(SystemItems.WRITE_ID, new AttributeValue.S(writeId));
        return item.toItem();
    }

    private static Transfer decode(Item item) {
        if (!(item.get(TRANSFER) instanceof AttributeValue.B(Bytes bytes))) {
            throw new MalformedEncodingException("not a transfer");
        }
        BinaryReader reader = new BinaryReader(bytes);
        Transfer transfer = DerivedCodec.readTransfer(reader);
        reader.expectEnd();
        return transfer;
    }
}
