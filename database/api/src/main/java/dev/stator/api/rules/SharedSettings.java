package dev.stator.api.rules;

import static dev.stator.api.rules.SharedTables.globalOf;

import dev.stator.model.error.ApiException;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.Encryption;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.ReplicaOverrides;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableClass;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.model.table.Throughput;
import dev.stator.model.table.ThroughputLimits;
import dev.stator.protocol.tables.TableChange;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Brings a replica's shared settings to those of a source (developer guide, "How global tables
 * work"). It takes several steps, since one index at a time is created or deleted: first it deletes
 * indexes, then it copies the settings, then it creates indexes.
 *
 * <p>A replica's own override wins. Where only the source has one, the replica keeps its value.
 */
public final class SharedSettings {
    private final TableDescriptor table;
    private final TableDescriptor source;
    private final ReplicaOverrides own;
    private final TableDescriptor capacity;
    private final BillingMode mode;
    private final long nowMillis;

    /**
     * The replicas whose settings are copied.
     *
     * @param capacity the replica with the latest change of billing mode and throughput
     */
    record Source(TableDescriptor settings, TableDescriptor capacity) {}

    private SharedSettings(TableDescriptor table, Source from, long nowMillis) {
        this.table = table;
        this.source = from.settings();
        this.capacity = from.capacity();
        this.own = globalOf(table).own().overrides();
        this.mode = capacity.settings().billing().mode();
        this.nowMillis = nowMillis;
    }

    static boolean isOfCapacity(TableChange change) {
        return change instanceof TableChange.ThroughputChange;
    }

    /** Returns whether a change concerns all replicas. The stream is shared, but never changes. */
    public static boolean isShared(TableChange change) {
        return !(change instanceof TableChange.Immediate
                || change instanceof TableChange.StreamSetting);
    }

    static boolean hasKmsKey(TableDescriptor table) {
        return table.settings().storage().encryption().withChangeApplied().keyArn() != null;
    }

    /** Returns the table with all the source's settings, but with the indexes that it has. */
    static TableDescriptor copied(TableDescriptor table, TableDescriptor source, long nowMillis) {
        return new SharedSettings(table, new Source(source, source), nowMillis).copied();
    }

    /** Returns the resulting table of each replica whose overrides a change has set. */
    public static Stream<TableDescriptor> overridden(
            TableDescriptor before, TableDescriptor after, long nowMillis) {
        GlobalTable earlier = before.settings().global();
        GlobalTable global = globalOf(after);
        return global.replicas().stream()
                .filter(replica -> earlier == null || !earlier.replicas().contains(replica))
                .map(replica -> after.settings().withGlobal(global.withRegion(replica.region())))
                .map(settings -> copied(after.withSettings(settings), after, nowMillis));
    }

    /** Returns whether the table has all settings and indexes of the source. */
    static boolean hasConverged(TableDescriptor table, Source source, long nowMillis) {
        SharedSettings settings = new SharedSettings(table, source, nowMillis);
        return settings.surplusIndex().isEmpty()
                && settings.missingIndex().isEmpty()
                && settings.copied().equals(table);
    }

    /** Returns the table after the next step; unchanged if it must wait for an earlier one. */
    static TableDescriptor next(TableDescriptor table, Source source, long nowMillis) {
        TableSettings.TimeToLive expiry = new SharedSettings(table, source, nowMillis).timeToLive();
        return new SharedSettings(
                        table.withSettings(table.settings().withTimeToLive(expiry)),
                        source,
                        nowMillis)
                .next();
    }

    private TableDescriptor next() {
        Optional<SecondaryIndex.Global> surplus = surplusIndex();
        if (surplus.isPresent()) {
            String name = surplus.get().name();
            return changed(
                    surplus.get().vector().isPresent()
                            ? new TableChange.DropVectorIndex(name)
                            : new TableChange.DropIndex(name));
        }
        TableDescriptor copied = copied();
        if (copied.equals(table)) {
            return missingIndex().map(this::addition).map(this::changed).orElse(table);
        }
        if (!takesTime(copied)) {
            return copied;
        }
        return table.status() == TableStatus.ACTIVE
                ? copied.withStatus(TableStatus.UPDATING)
                : table;
    }

    /**
     * Returns whether the change makes the replica UPDATING. Warm throughput does not count,
     * because traffic raises it too.
     */
    private boolean takesTime(TableDescriptor copied) {
        TableSettings before = table.settings();
        TableSettings after = copied.settings();
        return !before.storage().equals(after.storage())
                || !before.billing()
                        .throughput()
                        .provisioned()
                        .equals(after.billing().throughput().provisioned());
    }

    private TableDescriptor changed(TableChange.IndexChange change) {
        TableDescriptor regional = table.withSettings(table.settings().withGlobal(null));
        try {
            TableDescriptor changed = TableChanges.apply(regional, change, nowMillis);
            return changed.withSettings(changed.settings().withGlobal(globalOf(table)))
                    .withStatus(TableStatus.UPDATING);
        } catch (ApiException _) {
            return table; // An earlier change is still in progress.
        }
    }

    private TableChange.IndexChange addition(SecondaryIndex.Global index) {
        if (index.vector().isPresent()) {
            return new TableChange.AddVectorIndex(
                    index.name(), index.projection(), index.vector().get());
        }
        return new TableChange.AddIndex(
                index.withThroughput(
                        throughput(index.name(), index.throughput(), sharedOf(index, source))),
                source.schema().attributeDefinitions());
    }

    private Optional<SecondaryIndex.Global> surplusIndex() {
        return firstNotIn(indexesOf(table), indexesOf(source));
    }

    private Optional<SecondaryIndex.Global> missingIndex() {
        return firstNotIn(indexesOf(source), indexesOf(table));
    }

    private static List<SecondaryIndex.Global> indexesOf(TableDescriptor table) {
        return TableChanges.withIndexChangeDone(table).schema().globalIndexes();
    }

    private static Optional<SecondaryIndex.Global> firstNotIn(
            List<SecondaryIndex.Global> indexes, List<SecondaryIndex.Global> others) {
        return indexes.stream().filter(index -> sameIn(others, index).isEmpty()).findFirst();
    }

    private static Optional<SecondaryIndex.Global> sameIn(
            List<SecondaryIndex.Global> indexes, SecondaryIndex.Global wanted) {
        return indexes.stream()
                .filter(index ->
                        index.name().equals(wanted.name())
                                && index.keySchema().equals(wanted.keySchema())
                                && index.vector().equals(wanted.vector())
                                && index.projection().equals(wanted.projection()))
                .findFirst();
    }

    private TableDescriptor copied() {
        TableSettings.Billing billing = table.settings().billing();
        boolean becomesOnDemand = mode != billing.mode() && mode == BillingMode.PAY_PER_REQUEST;
        Throughput throughput =
                throughput(
                        ReplicaOverrides.OF_TABLE,
                        billing.throughput(),
                        capacity.settings().billing().throughput());
        return table.withSettings(
                        table.settings()
                                .withBilling(
                                        new TableSettings.Billing(
                                                mode,
                                                throughput,
                                                becomesOnDemand
                                                        ? Long.valueOf(nowMillis)
                                                        : billing.onDemandSinceMillis()))
                                .withStorage(storage())
                                .withTimeToLive(timeToLive()))
                .withSchema(
                        table.schema()
                                .withGlobalIndexes(
                                        table.schema().globalIndexes().stream()
                                                .map(this::copied)
                                                .toList()));
    }

    private SecondaryIndex.Global copied(SecondaryIndex.Global index) {
        boolean isUnknown =
                sameIn(indexesOf(capacity), index).isEmpty()
                        && mode == table.settings().billing().mode();
        return isUnknown
                ? index
                : index.withThroughput(
                        throughput(index.name(), index.throughput(), sharedOf(index, table)));
    }

    /**
     * Returns an index's shared throughput. An index that was added concurrently with a switch of
     * the billing mode gets the table's.
     */
    private Throughput sharedOf(SecondaryIndex.Global index, TableDescriptor owner) {
        return sameIn(indexesOf(capacity), index)
                .map(SecondaryIndex.Global::throughput)
                .orElse(
                        mode == owner.settings().billing().mode()
                                ? index.throughput()
                                : capacity.settings().billing().throughput());
    }

    private Throughput throughput(String name, Throughput present, Throughput shared) {
        boolean keepsReads =
                globalOf(capacity).own().overrides().reads().containsKey(name)
                        && mode == table.settings().billing().mode();
        Throughput reads = keepsReads ? present : shared;
        ReplicaOverrides.Reads override = own.readsOf(name);
        ProvisionedThroughput warm =
                new ProvisionedThroughput(
                        Math.max(present.warm().readUnits(), shared.warm().readUnits()),
                        Math.max(present.warm().writeUnits(), shared.warm().writeUnits()));
        if (mode == BillingMode.PROVISIONED) {
            long units =
                    Objects.requireNonNullElse(override.units(), reads.provisioned().readUnits());
            return new Throughput(
                            present.provisioned(), present.changes(), ThroughputLimits.NONE, warm)
                    .reprovisioned(
                            new ProvisionedThroughput(units, shared.provisioned().writeUnits()),
                            nowMillis);
        }
        Long limit = override.limit() == null ? reads.limits().readUnits() : override.limit();
        ThroughputLimits limits =
                new ThroughputLimits(
                        limit == null || limit < 1 ? null : limit, shared.limits().writeUnits());
        return new Throughput(ProvisionedThroughput.NONE, present.changes(), limits, warm);
    }

    private TableSettings.Storage storage() {
        TableSettings.Storage present = table.settings().storage();
        TableSettings.Storage shared =
                globalOf(source).own().overrides().tableClass() == null
                        ? source.settings().storage()
                        : present;
        TableClass wanted =
                own.tableClass() != null
                        ? own.tableClass()
                        : Objects.requireNonNullElse(shared.tableClass(), TableClass.STANDARD);
        return present.isOf(wanted)
                ? present.withEncryption(encryption())
                : new TableSettings.Storage(wanted, nowMillis, encryption());
    }

    /** A key belongs to one region, so a replica without an override has the managed key. */
    private Encryption encryption() {
        Encryption present = table.settings().storage().encryption();
        if (own.kmsKeyId() == null && hasKmsKey(table) == hasKmsKey(source)) {
            return present;
        }
        String keyId = Objects.requireNonNullElse(own.kmsKeyId(), EncryptionRules.MANAGED_KEY);
        return hasKmsKey(source)
                ? Encryption.with(
                        EncryptionRules.keyArn(keyId, globalOf(table).region(), table.accountId()))
                : Encryption.NONE;
    }

    private TableSettings.@Nullable TimeToLive timeToLive() {
        TableSettings.TimeToLive present = table.settings().timeToLive();
        Optional<String> wanted = expiryAttribute(source);
        if (wanted.equals(expiryAttribute(table))) {
            return present;
        }
        return new TableSettings.TimeToLive(
                wanted.isPresent(),
                wanted.or(() -> expiryAttribute(table)).orElseThrow(),
                nowMillis);
    }

    private static Optional<String> expiryAttribute(TableDescriptor table) {
        return Optional.ofNullable(table.settings().timeToLive())
                .filter(TableSettings.TimeToLive::enabled)
                .map(TableSettings.TimeToLive::attributeName);
    }
}
