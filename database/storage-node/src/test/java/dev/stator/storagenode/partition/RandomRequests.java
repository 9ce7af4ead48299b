package dev.stator.storagenode.partition;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.IndexKeySchema;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.Throughput;
import dev.stator.protocol.format.Tombstone;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.Get;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionRequest.Range;
import dev.stator.protocol.items.PartitionRequest.ReadVersion;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws requests and definitions for a {@link PlainTable}. Three of its keys are hot. */
final class RandomRequests {
    static final List<Item> KEYS =
            IntStream.range(0, 24)
                    .mapToObj(i -> LocalIndexTable.keyItem("p" + i / 3, "s" + i % 3))
                    .toList();

    static final List<PlacementKey> PLACEMENTS = KEYS.stream().map(LocalIndexTable::key).toList();

    /** Two such items fill a shared entry. */
    private static final AttributeValue LARGE = new AttributeValue.S("x".repeat(100 << 10));

    private static final AttributeValue TOO_LARGE = new AttributeValue.S("x".repeat(400 << 10));

    private static final SecondaryIndex.Global BY_COLOR =
            new SecondaryIndex.Global(
                            "byColor",
                            new IndexKeySchema(
                                    List.of(new KeyAttribute("color", ScalarType.S)), List.of()),
                            new IndexProjection(ProjectionType.KEYS_ONLY, List.of()),
                            SecondaryIndex.State.ACTIVE,
                            Throughput.provisioned(1, 1))
                    .withPlacement(new SecondaryIndex.Placement(new TableId(8), List.of()));

    private final Random random;
    private final Supplier<PlainTable> table;
    private final LongSupplier clockMicros;
    private int transactions;
    private boolean wasGlobal;

    /**
     * @param table at the end of the log, so that requests can fit what is there
     */
    RandomRequests(Random random, Supplier<PlainTable> table, LongSupplier clockMicros) {
        this.random = random;
        this.table = table;
        this.clockMicros = clockMicros;
    }

    private boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    private Item someKey() {
        return KEYS.get(random.nextInt(oneIn(2) ? 3 : KEYS.size()));
    }

    /** Returns a key whose row is wanted, or any key if there is none. */
    private Item someKey(Predicate<PlainTable.Row> isWanted) {
        List<Item> wanted = new ArrayList<>();
        for (var row : table.get().rows().entrySet()) {
            if (isWanted.test(row.getValue()) && table.get().range().contains(row.getKey())) {
                wanted.add(KEYS.get(PLACEMENTS.indexOf(row.getKey())));
            }
        }
        return wanted.isEmpty() ? someKey() : wanted.get(random.nextInt(wanted.size()));
    }

    PartitionRequest<?> request() {
        PlacementKey key = LocalIndexTable.key(someKey());
        return switch (random.nextInt(24)) {
            case 0, 1, 2 -> new Get(key, !oneIn(4), Optional.empty());
            case 3 -> new ReadVersion(key, Optional.empty());
            case 4 ->
                    new Range(
                            table.get().range(),
                            true,
                            !oneIn(4),
                            Optional.empty(),
                            Optional.empty(),
                            new PageBounds(100, 1 << 20),
                            false,
                            List.of("pk", "sk"));
            case 5, 6, 7 -> prepare();
            case 8, 9, 10, 11 -> finish();
            default -> write();
        };
    }

    List<Write> batch() {
        if (oneIn(20)) {
            return Stream.generate(this::someKey)
                    .limit(5)
                    .map(key -> Write.blind(LocalIndexTable.key(key), put(key, LARGE)))
                    .toList();
        }
        return Stream.generate(this::write).limit(random.nextInt(2, 8)).toList();
    }

    private Write write() {
        Item keys = someKey();
        PlacementKey key = LocalIndexTable.key(keys);
        if (oneIn(table.get().definition().global() == null ? 60 : 3)) {
            return oneIn(3) ? purge() : replicated(keys);
        } else if (oneIn(30)) {
            return LocalIndexTable.write(keys, new Change.Load(item(keys)));
        }
        Change change = change(keys);
        return change.replacesItem() && !oneIn(3)
                ? Write.blind(key, change)
                : new Write(key, change, condition(), oneIn(2), oneIn(2), oneIn(2));
    }

    private Change change(Item key) {
        if (oneIn(80)) {
            return oneIn(2)
                    ? put(key, TOO_LARGE)
                    : new Change.Update(key, Requests.set("bulk", TOO_LARGE));
        }
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> new Change.Delete();
            case 3, 4 -> new Change.Update(key, Requests.add("v", random.nextInt(-1, 2)));
            case 5 -> new Change.Update(key, Requests.set("color", color()));
            case 6 -> new Change.Update(key, Requests.remove("color"));
            case 7 -> new Change.Update(key, Requests.add("note", 1));
            default -> new Change.Put(item(key));
        };
    }

    private static Change put(Item key, AttributeValue bulk) {
        Map<String, AttributeValue> attributes = new LinkedHashMap<>(key.attributes());
        attributes.put("bulk", bulk);
        return new Change.Put(Item.of(attributes));
    }

    private Item item(Item key) {
        Map<String, AttributeValue> attributes = new LinkedHashMap<>(key.attributes());
        attributes.put("v", Requests.number(random.nextInt(4)));
        if (!oneIn(3)) {
            attributes.put("color", color());
        }
        if (oneIn(2)) {
            int chars = random.nextInt(oneIn(5) ? 1_500 : 40);
            attributes.put("note", new AttributeValue.S("x".repeat(chars)));
        }
        if (oneIn(3)) {
            long seconds = clockMicros.getAsLong() / 1_000_000 + random.nextInt(-3, 3);
            attributes.put("until", Requests.number(seconds));
        }
        return Item.of(attributes);
    }

    private AttributeValue color() {
        return new AttributeValue.S(oneIn(2) ? "red" : "green");
    }

    private Optional<Condition> condition() {
        return switch (random.nextInt(8)) {
            case 0 -> Optional.of(Requests.EXISTS);
            case 1 -> Optional.of(Requests.NOT_EXISTS);
            case 2 -> Optional.of(Requests.vIs(random.nextInt(4)));
            case 3 -> Optional.of(Requests.vBelow(random.nextInt(4)));
            default -> Optional.empty();
        };
    }

    private Prepare prepare() {
        Item key = someKey();
        long offMillis = oneIn(12) ? random.nextInt(-14_000, 12_000) : random.nextInt(-20, 40);
        // No other write has a timestamp in the middle of a millisecond.
        long micros = clockMicros.getAsLong() + offMillis * 1_000 + 500;
        return new Prepare(
                LocalIndexTable.key(key),
                new TransactionIntent(new TransactionId(1, ++transactions), "id", micros),
                oneIn(4) ? Optional.empty() : Optional.of(change(key)),
                condition(),
                oneIn(2),
                oneIn(2));
    }

    private Finish finish() {
        PlacementKey key = LocalIndexTable.key(someKey(row -> row.held() != null));
        PlainTable.Held held = table.get().row(key).held();
        TransactionId id =
                held == null || oneIn(8) ? new TransactionId(1, transactions) : held.intent().id();
        return new Finish(key, id, !oneIn(4));
    }

    private Write replicated(Item keys) {
        PlacementKey key = LocalIndexTable.key(keys);
        Version present = table.get().row(key).version();
        long micros = clockMicros.getAsLong() + random.nextInt(-2_000_000, 2_000_000);
        Version version = new Version(micros, oneIn(2) ? "east" : "west", oneIn(3));
        if (present != null && oneIn(3)) {
            version = oneIn(2) ? present : present.expired();
        }
        long round = Math.max(0, round() - random.nextInt(oneIn(6) ? 4 : 2));
        var write =
                version.isDelete()
                        ? new VersionedItem(key, version, Optional.empty(), round)
                        : new VersionedItem(key, version, Optional.of(item(keys)), 0);
        return GlobalPartition.replicated(
                write, oneIn(20) ? "stranger" : PlainTable.PEER, round, oneIn(2));
    }

    private Write purge() {
        Item key = someKey(row -> row.tombstone() != null);
        Tombstone tombstone = table.get().row(LocalIndexTable.key(key)).tombstone();
        Version version =
                tombstone == null || oneIn(8) ? new Version(1, "east", true) : tombstone.version();
        return LocalIndexTable.write(key, new Change.Purge(version));
    }

    private long round() {
        GlobalTable.Definition global = table.get().definition().global();
        return global == null ? 0 : global.round();
    }

    /** Returns the table's next definition. A table becomes global once at most. */
    TableDefinition definition(long version) {
        TableDefinition present = table.get().definition();
        TableSchema plain = present.schema().withGlobalIndexes(List.of());
        wasGlobal |= present.global() != null;
        boolean isGlobal = present.global() == null ? !wasGlobal && oneIn(4) : !oneIn(8);
        if (!isGlobal && oneIn(4)) {
            return TableDefinition.of(plain);
        }
        StreamViewType[] views = StreamViewType.values();
        return new TableDefinition(
                oneIn(3) ? plain.withGlobalIndexes(List.of(BY_COLOR)) : plain,
                new TableSettings.Stream(
                        oneIn(2), views[random.nextInt(views.length)], "label" + version),
                table.get().expires() && !oneIn(4)
                        ? present.timeToLive()
                        : new TableSettings.TimeToLive(oneIn(2), "until", version),
                isGlobal
                        ? new GlobalTable.Definition(
                                PlainTable.REGION,
                                round() + (oneIn(3) ? 1 : random.nextInt(6, 8)),
                                List.of(PlainTable.PEER))
                        : null);
    }
}
