package dev.stator.storagenode.partition;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.capacity.IndexCosts;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.format.Command.CollectionEffect;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.items.IndexUnits;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.Invariants;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The table's settings by which a leader evaluates writes: indexes, stream and time to live. It
 * builds each write's command, with the records that global indexes and the stream need.
 *
 * <p>The table metadata changes through the log, and the leader uses a new version as soon as it
 * has proposed it. So exactly the entries above that proposal are evaluated with it, and the
 * metadata records this boundary. A new index therefore misses no change, and gets none twice.
 */
final class TableRules {
    private final LocalIndexes local;
    private @Nullable TableMetadata metadata;

    /** Whether the store has applied the current metadata. */
    private boolean isApplied = true;

    /** The write costs of the local indexes, and of the global ones that are maintained. */
    private IndexCosts costs;

    /** The key attributes of the table and of its indexes. */
    private SequencedSet<String> keyNames;

    private ChangeTracking tracking = ChangeTracking.NONE;
    private List<SecondaryIndex.Global> vectorIndexes = List.of();

    /** The LSN at which the last stream shard begins; zero without a stream. */
    private long streamShardLsn;

    /** The {@link #streamShardLsn} of the last applied metadata. */
    private long appliedStreamShardLsn;

    TableRules(LocalIndexes local) {
        this.local = local;
        this.keyNames = local.keyNames();
        this.costs = local.costs();
    }

    /**
     * Returns the local indexes, which come from the replica's descriptor and not from the
     * metadata.
     */
    LocalIndexes local() {
        return local;
    }

    List<SecondaryIndex.Global> vectorIndexes() {
        return vectorIndexes;
    }

    /** Takes the metadata that a new leader has read from the store. */
    void load(@Nullable TableMetadata found) {
        use(found);
        applied();
    }

    private void use(@Nullable TableMetadata known) {
        metadata = known;
        keyNames = new LinkedHashSet<>(local.keyNames());
        costs = local.costs();
        tracking = ChangeTracking.of(known);
        vectorIndexes =
                known == null
                        ? List.of()
                        : known.kept().stream()
                                .filter(index -> index.vector().isPresent())
                                .toList();
        streamShardLsn =
                Optional.ofNullable(known)
                        .flatMap(TableMetadata::stream)
                        .map(StreamBounds::sinceLsn)
                        .orElse(0L);
        if (known != null) {
            costs = costs.and(known.schema().key(), known.kept());
            for (SecondaryIndex.Global index : known.kept()) {
                keyNames.addAll(new IndexEntries(known.schema().key(), index).keyNames());
            }
        }
    }

    /** Returns the metadata; empty if there is none, or while a new version is not applied. */
    Optional<TableMetadata> metadata() {
        return isApplied ? Optional.ofNullable(metadata) : Optional.empty();
    }

    boolean isApplied() {
        return isApplied;
    }

    boolean hasVersion(long version) {
        return metadata != null && metadata.version() >= version;
    }

    /**
     * Returns the next version of the metadata.
     *
     * @param evaluatedLsn the last entry that was evaluated with the current version
     */
    TableMetadata next(long version, TableDefinition definition, long evaluatedLsn) {
        SequencedMap<TableId, Long> since = new LinkedHashMap<>();
        for (SecondaryIndex.Global index : definition.schema().globalIndexes()) {
            TableId id = index.placement().id();
            if (!id.equals(TableId.NONE) && index.state().status() != IndexStatus.DELETING) {
                Long before = metadata == null ? null : metadata.since().get(id);
                since.put(id, before == null ? Long.valueOf(evaluatedLsn) : before);
            }
        }
        return new TableMetadata(
                version, definition, since, boundsOf(definition.stream(), evaluatedLsn));
    }

    private Optional<StreamBounds> boundsOf(
            TableSettings.@Nullable Stream stream, long evaluatedLsn) {
        Optional<StreamBounds> known =
                Optional.ofNullable(metadata)
                        .flatMap(TableMetadata::stream)
                        .filter(bounds -> stream != null && bounds.label().equals(stream.label()));
        if (stream == null) {
            return Optional.empty();
        }
        if (known.isEmpty()) {
            long until = stream.enabled() ? StreamBounds.OPEN : evaluatedLsn;
            return Optional.of(new StreamBounds(stream.label(), evaluatedLsn, until));
        }
        boolean ends = known.get().isOpen() && !stream.enabled();
        return ends
                ? Optional.of(
                        new StreamBounds(stream.label(), known.get().sinceLsn(), evaluatedLsn))
                : known;
    }

    void proposed(TableMetadata next) {
        isApplied = false;
        use(next);
    }

    void applied() {
        isApplied = true;
        appliedStreamShardLsn = streamShardLsn;
    }

    /**
     * Returns the metadata in which a new stream shard follows the given one.
     *
     * @param lsn the LSN that the metadata will have. That entry is no stream record, so a reader
     *     below it has not finished the old shard, and a reader at it begins the new one
     * @return empty if the given shard is no longer the last, or the stream is disabled
     */
    Optional<TableMetadata> withStreamShardEnded(StreamBounds shard, long lsn) {
        TableMetadata known = metadata;
        return known == null || !known.stream().equals(Optional.of(shard))
                ? Optional.empty()
                : Optional.of(
                        new TableMetadata(
                                known.version(),
                                known.definition(),
                                known.since(),
                                Optional.of(
                                        new StreamBounds(shard.label(), lsn, StreamBounds.OPEN))));
    }

    /** Returns the shard of the stream that takes records, if any does. */
    Optional<StreamBounds> openStreamShard() {
        return metadata().flatMap(TableMetadata::stream).filter(StreamBounds::isOpen);
    }

    /** Returns the LSN at which the last committed stream shard begins. */
    long streamShardLsn(long committedLsn) {
        return streamShardLsn <= committedLsn ? streamShardLsn : appliedStreamShardLsn;
    }

    /** Returns whether no index, stream, time to live or version follows from a change. */
    boolean isPlain() {
        return costs.isEmpty() && !local.exist() && !tracking.isNeeded();
    }

    /** Returns null if the table is in one region. */
    GlobalTable.@Nullable Definition global() {
        return tracking.global();
    }

    /** Returns the command that puts the next metadata in force. */
    Command defining(TableMetadata next) {
        return new Command.TableDefined(
                next, global() != null && next.definition().global() == null);
    }

    /** Returns the units of each index that a change concerns. */
    List<IndexUnits> indexUnits(@Nullable StoredItem before, @Nullable StoredItem after) {
        return costs.isEmpty() ? List.of() : costs.of(itemOf(before), itemOf(after));
    }

    /**
     * What a change does to secondary indexes.
     *
     * @param units see {@link #indexUnits}
     * @param local empty if the table has no local index
     */
    record IndexEffects(List<IndexUnits> units, Optional<CollectionEffect> local) {
        boolean concernsGlobalIndex() {
            for (int i = 0; i < units.size(); i++) {
                if (!units.get(i).isLocal()) {
                    return true;
                }
            }
            return false;
        }
    }

    /**
     * Returns the command that makes a change, with a change record where a global index is
     * concerned.
     *
     * @param expired whether the item is deleted for its time to live
     * @param stamp null if the table is in one region
     */
    byte[] command(
            Change change,
            @Nullable StoredItem before,
            IndexEffects effects,
            boolean expired,
            Command.@Nullable VersionStamp stamp) {
        StoredItem after = change instanceof Change.Put put ? put.item() : null;
        byte[] command = command(change, before, effects);
        return tracking.isNeeded()
                ? tracking.command(command, trackedOf(before), itemOf(after), expired, stamp)
                : command;
    }

    /** Expiry can do without an item that cannot be decoded: it drops outdated times by itself. */
    private @Nullable Item trackedOf(@Nullable StoredItem before) {
        try {
            return itemOf(before);
        } catch (MalformedEncodingException e) {
            if (tracking.viewType() != null) {
                throw e;
            }
            return null;
        }
    }

    /** Returns whether the time to live of an item has passed. */
    boolean isExpired(Item item, ExpiryClock clock) {
        ExpiryRule rule = tracking.expiry();
        if (rule == null || !rule.isExpired(item, clock)) {
            return false;
        }
        var setting = metadata == null ? null : metadata.definition().timeToLive();
        Invariants.check(
                setting != null
                        && setting.enabled()
                        && item.get(setting.attributeName()) instanceof AttributeValue.N(var time)
                        && time.value().doubleValue() <= clock.nowSeconds(),
                "an item expires only after the time in the attribute that the metadata names");
        return true;
    }

    /** Returns whether an item expires at this time, in seconds since 1970. */
    boolean expiresAt(@Nullable StoredItem stored, long seconds) {
        ExpiryRule rule = tracking.expiry();
        return rule != null && rule.secondsOf(itemOf(stored)) == seconds;
    }

    private static @Nullable Item itemOf(@Nullable StoredItem stored) {
        return stored == null ? null : stored.item();
    }

    private byte[] command(Change change, @Nullable StoredItem before, IndexEffects effects) {
        boolean recorded = effects.concernsGlobalIndex();
        Optional<CollectionEffect> effect = effects.local();
        if (!recorded && effect.isEmpty()) {
            return CommandCodec.encode(new Command.Changes(List.of(change)));
        }
        Optional<Item> keys = Optional.ofNullable(before).map(stored -> keysOf(stored.item()));
        Command.RecordedChanges changes =
                new Command.RecordedChanges(List.of(change), List.of(keys));
        return CommandCodec.encode(
                effect.isEmpty()
                        ? changes
                        : new Command.CollectionChanges(changes, recorded, List.of(effect.get())));
    }

    /** Leaves out what can be no key, so that it does not fill the entry. */
    private Item keysOf(Item item) {
        AttributesBuilder keys = new AttributesBuilder(keyNames.size());
        item.attributes()
                .forEach((name, value) -> {
                    if (keyNames.contains(name) && isScalar(value)) {
                        keys.put(name, value);
                    }
                });
        return keys.toItem();
    }

    private static boolean isScalar(AttributeValue value) {
        return value instanceof AttributeValue.S
                || value instanceof AttributeValue.N
                || value instanceof AttributeValue.B;
    }
}
