package dev.stator.storagenode.partition;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.Condition;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.Tombstone;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.items.IndexUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.ConditionFailed;
import dev.stator.protocol.items.PartitionResponse.Conflict;
import dev.stator.protocol.items.PartitionResponse.Refused;
import dev.stator.protocol.items.PartitionResponse.TimestampRejected;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A partition at one position of its log, as a plain model: a map of rows that takes one request
 * after the other. It has no cache, reads every item, and shares no code with {@link Partition}.
 *
 * <p>Its tables are those of {@link LocalIndexTable}, with or without the local indexes. Every
 * index has the key "color", a global one holds the keys only, and items expire by "until".
 *
 * @param lastDeleteMicros the latest timestamp of a delete
 */
record PlainTable(
        KeyRange range,
        TableDefinition definition,
        long collectionBytesMax,
        Map<PlacementKey, Row> rows,
        long lastDeleteMicros) {
    static final String REGION = "here";
    static final String PEER = "peer";

    private static final long SKEW_MICROS = 10_000_000;
    private static final Written NOTHING = new Written(Optional.empty(), Optional.empty(), 0, 0);
    private static final ConditionFailed OUTDATED = new ConditionFailed(Optional.empty(), 0);

    /** An item with its timestamp and its version. */
    record Stamped(Item item, long micros, Version version) {}

    /**
     * What a transaction has prepared.
     *
     * @param isCheck whether the item stays as it is
     */
    record Held(TransactionIntent intent, boolean isCheck, @Nullable Item after) {}

    /**
     * All that is known of a key.
     *
     * @param lsn of the last entry that concerned the key
     */
    record Row(
            @Nullable Stamped stamped,
            @Nullable Tombstone tombstone,
            @Nullable Held held,
            long lsn) {
        static final Row NONE = new Row(null, null, null, 0);

        @Nullable Item item() {
            return stamped == null ? null : stamped.item();
        }

        @Nullable Version version() {
            if (stamped != null) {
                return stamped.version();
            }
            return tombstone == null ? null : tombstone.version();
        }
    }

    /** The leader's clock and its closed timestamp. */
    record LeaderTimes(long clockMicros, long closedMicros) {}

    /**
     * What an entry does to a key.
     *
     * @param micros the timestamp that the key gets, or zero
     * @param sent what other regions get, or null
     */
    record Effect(Row after, long micros, @Nullable VersionedItem sent) {}

    /**
     * What a request comes to.
     *
     * @param effect null if the request needs no entry
     */
    record Outcome(PartitionResponse answer, @Nullable Effect effect) {
        Outcome(PartitionResponse answer) {
            this(answer, null);
        }
    }

    Row row(PlacementKey key) {
        return rows.getOrDefault(key, Row.NONE);
    }

    boolean hasLocalIndexes() {
        return !definition.schema().localIndexes().isEmpty();
    }

    boolean hasStream() {
        return definition.stream() != null && definition.stream().enabled();
    }

    boolean expires() {
        return definition.timeToLive() != null && definition.timeToLive().enabled();
    }

    /** Returns whether nothing follows from a write but its item. */
    boolean isPlain() {
        return !hasLocalIndexes()
                && definition.schema().globalIndexes().isEmpty()
                && !hasStream()
                && !expires()
                && definition.global() == null;
    }

    // ---- Entries

    PlainTable after(PlacementKey key, Effect effect, long lsn) {
        Map<PlacementKey, Row> next = new LinkedHashMap<>(rows);
        Row row = effect.after();
        next.put(key, new Row(row.stamped(), row.tombstone(), row.held(), lsn));
        long deleteMicros = Math.max(lastDeleteMicros, row.stamped() == null ? effect.micros() : 0);
        return new PlainTable(range, definition, collectionBytesMax, next, deleteMicros);
    }

    PlainTable defined(TableDefinition next) {
        Map<PlacementKey, Row> kept = new LinkedHashMap<>(rows);
        if (next.global() == null) {
            kept.replaceAll((_, row) -> new Row(row.stamped(), null, row.held(), row.lsn()));
        }
        return new PlainTable(range, next, collectionBytesMax, kept, lastDeleteMicros);
    }

    PlainTable within(KeyRange left) {
        return new PlainTable(left, definition, collectionBytesMax, rows, lastDeleteMicros);
    }

    // ---- Requests

    Outcome evaluate(PartitionRequest.OnItem<?> request, LeaderTimes at) {
        Held held = row(request.key()).held();
        if (held != null && !(request instanceof Finish)) {
            return new Outcome(new Conflict(held.intent(), false));
        }
        return switch (request) {
            case Write write -> write(write, at);
            case Prepare prepare -> prepare(prepare, at);
            case Finish finish -> finish(finish, at);
            case PartitionRequest.Expire expire -> expire(expire.key(), at);
        };
    }

    private Outcome write(Write write, LeaderTimes at) {
        PlacementKey key = write.key();
        Item before = row(key).item();
        Item after;
        if (write.condition().isPresent() && !holds(write.condition().get(), before)) {
            return failedCondition(before, write.itemOnFailure());
        }
        switch (write.change()) {
            case Change.Replicated replicated -> {
                return replicated(key, replicated, at);
            }
            case Change.Purge(Version version) -> {
                return purge(key, version, at);
            }
            case Change.Load(Item item) -> {
                if (lastDeleteMicros > 0) {
                    return invalid(null);
                } else if (before != null) {
                    return failedCondition(before, false);
                }
                after = item;
            }
            case Change.Put(Item item) -> after = item;
            case Change.Delete _ -> after = null;
            case Change.Update(Item keys, var update, var _) -> {
                try {
                    after = update.apply(before, keys);
                } catch (ApiException _) {
                    return invalid(before);
                }
            }
        }
        return replace(write, after, at);
    }

    private Outcome replace(Write write, @Nullable Item after, LeaderTimes at) {
        PlacementKey key = write.key();
        Item before = row(key).item();
        long bytes = collectionBytes(key, before);
        boolean leavesTombstone =
                definition.global() != null && write.change() instanceof Change.Delete;
        if (before == null && after == null && !leavesTombstone) {
            return new Outcome(NOTHING.inCollectionOf(bytes));
        } else if (sizeOf(after) > 400 * 1_024) {
            return invalid(before);
        } else if (collectionBytes(key, after) > Math.max(bytes, collectionBytesMax)) {
            return refused(new ApiError.ItemCollectionSizeLimitExceeded(""), before);
        }
        return new Outcome(
                written(key, after, write.before(), write.after()), localWrite(key, after, at));
    }

    /** Returns the effect of a client's write that is no part of a transaction. */
    Effect localWrite(PlacementKey key, @Nullable Item after, LeaderTimes at) {
        return localWrite(key, after, nextMicros(key, at), at);
    }

    private long nextMicros(PlacementKey key, LeaderTimes at) {
        Stamped before = row(key).stamped();
        return LongStream.of(
                        at.clockMicros(),
                        at.closedMicros() + 1,
                        lastDeleteMicros + 1,
                        before == null ? 0 : before.micros() + 1)
                .max()
                .orElseThrow();
    }

    private Effect localWrite(PlacementKey key, @Nullable Item after, long micros, LeaderTimes at) {
        GlobalTable.Definition global = definition.global();
        long aheadMicros = micros - at.clockMicros();
        if (global == null) {
            long time = aheadMicros > SKEW_MICROS ? at.clockMicros() : micros;
            return unsent(key, after, micros, new Version(time, REGION, false));
        }
        Version present = row(key).version();
        long time = aheadMicros < 1_000 ? micros : at.clockMicros();
        time = present == null ? time : Math.max(time, present.micros() + 1);
        Version version = new Version(time, REGION, after == null);
        long round = after == null ? global.round() : 0;
        return sent(new VersionedItem(key, version, Optional.ofNullable(after), round), micros);
    }

    /** Returns a change that leaves the key's tombstone as it is, and goes to no other region. */
    private Effect unsent(PlacementKey key, @Nullable Item after, long micros, Version version) {
        Stamped stamped = after == null ? null : new Stamped(after, micros, version);
        return new Effect(new Row(stamped, row(key).tombstone(), null, 0), micros, null);
    }

    private Effect taken(VersionedItem write, long micros) {
        Tombstone tombstone = new Tombstone(write.version(), write.round());
        return write.item().isPresent()
                ? unsent(write.key(), write.item().get(), micros, write.version())
                : new Effect(new Row(null, tombstone, null, 0), micros, null);
    }

    private Effect sent(VersionedItem write, long micros) {
        return new Effect(taken(write, micros).after(), micros, write);
    }

    private Outcome replicated(PlacementKey key, Change.Replicated change, LeaderTimes at) {
        GlobalTable.Definition global = definition.global();
        if (global == null || !change.fromReplicaId().equals(PEER)) {
            return refused(Refusals.UNKNOWN_REPLICA.error(), null);
        } else if (change.round() + 1 < global.round()) {
            return refused(RemoteCall.ApplyWrites.OUTDATED_ROUND, null);
        }
        Row row = row(key);
        VersionedItem write = change.write();
        Version present = row.version();
        int order = present == null ? 1 : write.version().compareTo(present);
        boolean winsTie =
                (row.stamped() == null && row.tombstone() != null)
                        ? write.round() > row.tombstone().round()
                        : change.replacesEqual();
        if (order < 0 || (order == 0 && !winsTie)) {
            return new Outcome(OUTDATED);
        }
        long micros = nextMicros(key, at);
        Stamped item = row.stamped();
        if (item != null
                && write.version().isExpiryOf(item.version())
                && !isExpired(item.item(), at.clockMicros() + 300_000_000)) {
            var kept = new VersionedItem(key, write.version().kept(), Optional.of(item.item()), 0);
            return new Outcome(written(key, item.item(), false, false), sent(kept, micros));
        }
        return new Outcome(
                written(key, write.item().orElse(null), false, false), taken(write, micros));
    }

    private Outcome purge(PlacementKey key, Version version, LeaderTimes at) {
        GlobalTable.Definition global = definition.global();
        Tombstone tombstone = row(key).tombstone();
        boolean isDue =
                global != null
                        && row(key).stamped() == null
                        && tombstone != null
                        && tombstone.version().equals(version)
                        && global.round() - tombstone.round() >= 7
                        && version.micros() < at.clockMicros();
        return isDue
                ? new Outcome(NOTHING, new Effect(Row.NONE, version.micros(), null))
                : new Outcome(OUTDATED);
    }

    private Outcome expire(PlacementKey key, LeaderTimes at) {
        Stamped before = row(key).stamped();
        GlobalTable.Definition global = definition.global();
        if (before == null || !isExpired(before.item(), at.clockMicros())) {
            return new Outcome(NOTHING);
        } else if (global == null) {
            return new Outcome(NOTHING, localWrite(key, null, at));
        }
        var gone =
                new VersionedItem(
                        key, before.version().expired(), Optional.empty(), global.round());
        return new Outcome(NOTHING, sent(gone, nextMicros(key, at)));
    }

    private boolean isExpired(Item item, long nowMicros) {
        return expires() && secondsOf(item) != 0 && secondsOf(item) < nowMicros / 1_000_000;
    }

    /** Returns when an item expires, or zero. */
    static long secondsOf(@Nullable Item item) {
        return item != null && item.get("until") instanceof AttributeValue.N(var number)
                ? number.value().longValue()
                : 0;
    }

    private Outcome prepare(Prepare prepare, LeaderTimes at) {
        Row row = row(prepare.key());
        long micros = prepare.intent().timestampMicros();
        long itemMicros = row.stamped() == null ? lastDeleteMicros : row.stamped().micros();
        if (itemMicros > at.clockMicros() + SKEW_MICROS) {
            return refused(new ApiError.ServiceUnavailable(""), null);
        } else if (micros <= itemMicros) {
            return new Outcome(new TimestampRejected(itemMicros));
        } else if (Math.abs(micros - at.clockMicros()) > SKEW_MICROS) {
            return new Outcome(new TimestampRejected(0));
        } else if (micros <= at.closedMicros()) {
            return new Outcome(new TimestampRejected(at.closedMicros()));
        } else if (prepare.condition().isPresent()
                && !holds(prepare.condition().get(), row.item())) {
            return failedCondition(row.item(), prepare.itemOnFailure());
        }
        int size = sizeOf(row.item());
        Outcome alone = new Outcome(new Written(Optional.empty(), Optional.empty(), size, size));
        if (prepare.change().isPresent()) {
            boolean images = prepare.images();
            Change change = prepare.change().get();
            alone =
                    write(
                            new Write(
                                    prepare.key(), change, Optional.empty(), images, images, false),
                            at);
        }
        if (!(alone.answer() instanceof Written written)) {
            return alone;
        }
        Effect effect = alone.effect();
        Held held =
                new Held(
                        prepare.intent(),
                        effect == null,
                        effect == null ? null : effect.after().item());
        return new Outcome(
                effect == null ? written.inCollectionOf(0) : written,
                new Effect(new Row(row.stamped(), row.tombstone(), held, 0), 0, null));
    }

    private Outcome finish(Finish finish, LeaderTimes at) {
        PlacementKey key = finish.key();
        Row row = row(key);
        Held held = row.held();
        var finished = new PartitionResponse.Finished();
        if (held == null || !held.intent().id().equals(finish.transaction())) {
            return new Outcome(finished);
        } else if (!finish.commit()) {
            Row freed = new Row(row.stamped(), row.tombstone(), null, 0);
            return new Outcome(finished, new Effect(freed, 0, null));
        }
        long micros = held.intent().timestampMicros();
        boolean isGlobal = definition.global() != null;
        if (isGlobal && !held.isCheck()) {
            return new Outcome(finished, localWrite(key, held.after(), micros, at));
        }
        Version version =
                isGlobal && row.stamped() != null
                        ? row.stamped().version()
                        : new Version(micros, REGION, false);
        return new Outcome(
                finished, unsent(key, held.isCheck() ? row.item() : held.after(), micros, version));
    }

    // ---- Answers and sizes

    private static boolean holds(Condition condition, @Nullable Item item) {
        return condition.matches(item == null ? Item.EMPTY : item);
    }

    private static Outcome failedCondition(@Nullable Item item, boolean wantsItem) {
        return new Outcome(new ConditionFailed(image(item, wantsItem), sizeOf(item)));
    }

    private static Outcome invalid(@Nullable Item item) {
        return refused(new ApiError.Validation(""), item);
    }

    private static Outcome refused(ApiError error, @Nullable Item item) {
        return new Outcome(new Refused(error, sizeOf(item)));
    }

    private static Optional<Item> image(@Nullable Item item, boolean isWanted) {
        return Optional.ofNullable(isWanted ? item : null);
    }

    private static int sizeOf(@Nullable Item item) {
        return item == null ? 0 : ItemSize.of(item);
    }

    private Written written(
            PlacementKey key, @Nullable Item after, boolean wantsBefore, boolean wantsAfter) {
        Item before = row(key).item();
        return new Written(
                image(before, wantsBefore),
                image(after, wantsAfter),
                sizeOf(before),
                sizeOf(after),
                collectionBytes(key, after),
                indexUnits(before, after));
    }

    /** Returns the size of a key's item collection if the key had this item. */
    private long collectionBytes(PlacementKey key, @Nullable Item item) {
        if (!hasLocalIndexes()) {
            return 0;
        }
        long bytes = bytesWithEntries(item);
        for (var other : rows.entrySet()) {
            if (!other.getKey().equals(key)
                    && other.getKey().collection().equals(key.collection())) {
                bytes += bytesWithEntries(other.getValue().item());
            }
        }
        return bytes;
    }

    private static long bytesWithEntries(@Nullable Item item) {
        long bytes = sizeOf(item);
        for (String index : LocalIndexTable.INDEXES) {
            bytes += sizeOf(entry(index, item));
        }
        return bytes;
    }

    private static @Nullable Item entry(String index, @Nullable Item item) {
        if (item == null || item.get("color") == null) {
            return null;
        }
        return switch (index) {
            case LocalIndexTable.ALL -> item;
            case LocalIndexTable.NOTES -> only(item, "pk", "sk", "color", "note");
            default -> only(item, "pk", "sk", "color");
        };
    }

    static Item only(Item item, String... names) {
        Map<String, AttributeValue> attributes = new LinkedHashMap<>(item.attributes());
        attributes.keySet().retainAll(List.of(names));
        return Item.of(attributes);
    }

    /** Returns the write units of each index whose entry changes. */
    List<IndexUnits> indexUnits(@Nullable Item before, @Nullable Item after) {
        Map<String, TableId> indexes = new LinkedHashMap<>();
        definition.schema().localIndexes().forEach(it -> indexes.put(it.name(), TableId.NONE));
        definition
                .schema()
                .globalIndexes()
                .forEach(it -> indexes.put(it.name(), it.placement().id()));
        List<IndexUnits> units = new ArrayList<>();
        for (var index : indexes.entrySet()) {
            Item was = entry(index.getKey(), before);
            Item is = entry(index.getKey(), after);
            int removed = Math.ceilDiv(sizeOf(was), 1_024);
            int added = Math.ceilDiv(sizeOf(is), 1_024);
            boolean staysInPlace =
                    was != null && is != null && Objects.equals(was.get("color"), is.get("color"));
            if (!Objects.equals(was, is)) {
                int cost = staysInPlace ? Math.max(removed, added) : removed + added;
                units.add(new IndexUnits(index.getKey(), index.getValue(), cost));
            }
        }
        return units;
    }
}
