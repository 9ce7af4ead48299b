package dev.stator.api.rules;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableClass;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.Throughput;
import dev.stator.model.table.ThroughputChanges;
import dev.stator.model.table.ThroughputLimits;
import dev.stator.protocol.tables.TableChange;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies a change to a table's descriptor, or refuses it (API reference, UpdateTable). Auto-admin
 * calls it on the stored table. It does not decide how the cluster carries the change out.
 */
public final class TableChanges {
    /** The value that removes a limit of on-demand throughput. */
    public static final long NO_LIMIT = -1;

    private static final DateTimeFormatter DECREASE_TIME =
            DateTimeFormatter.ofPattern(
                            "EEEE, MMMM d, yyyy 'at' h:mm:ss a 'Coordinated Universal Time'",
                            Locale.US)
                    .withZone(ZoneOffset.UTC);

    private final TableDescriptor table;
    private final long nowMillis;

    private TableChanges(TableDescriptor table, long nowMillis) {
        this.table = table;
        this.nowMillis = nowMillis;
    }

    /**
     * Returns the desired table, with its status unchanged.
     *
     * @param nowMillis the wall clock, milliseconds since 1970
     * @throws ApiException if the change is refused
     */
    public static TableDescriptor apply(TableDescriptor table, TableChange change, long nowMillis) {
        return new TableChanges(table, nowMillis).apply(change);
    }

    /** Gives a setting to a table that is still to be created. */
    public static TableDescriptor applyToNew(
            TableDescriptor table, TableChange.Immediate setting, long nowMillis) {
        return new TableChanges(table, nowMillis).applied(setting);
    }

    private TableDescriptor apply(TableChange change) {
        ChangeAdmission.check(table.withStatus(table.effectiveStatus()), change);
        return applied(change);
    }

    private TableDescriptor applied(TableChange change) {
        TableSettings settings = table.settings();
        return switch (change) {
            case TableChange.Capacity capacity -> changed(capacity);
            case TableChange.WarmCapacity warmCapacity -> withWarmThroughput(warmCapacity);
            case TableChange.IndexLimits limits -> withIndexLimits(limits);
            case TableChange.DeletionProtection(boolean enabled) ->
                    table.withSettings(settings.withDeletionProtection(enabled));
            case TableChange.DisassociationProtection(boolean enabled) -> protectedReplica(enabled);
            case TableChange.StorageClass(TableClass tableClass) -> withTableClass(tableClass);
            case TableChange.StreamSetting(var viewType) ->
                    table.withSettings(
                            settings.withStream(StreamRules.changed(table, viewType, nowMillis)));
            case TableChange.ExpirySetting expiry ->
                    table.withSettings(
                            settings.withTimeToLive(
                                    TimeToLiveRules.changed(
                                            settings.timeToLive(), expiry, nowMillis)));
            case TableChange.EncryptionKey key -> EncryptionRules.changed(table, key);
            case TableChange.AddIndex(
                            SecondaryIndex.Global index,
                            SequencedMap<String, ScalarType> definitions) ->
                    table.withSchema(withIndex(index, definitions));
            case TableChange.AddVectorIndex add -> table.withSchema(withVectorIndex(add));
            case TableChange.DropVectorIndex(String indexName) ->
                    table.withSchema(withoutIndex(indexName, true));
            case TableChange.DropIndex(String indexName) ->
                    table.withSchema(withoutIndex(indexName, false))
                            .withSettings(settings.withInsights(indexName, null));
            case TableChange.InsightsSetting insights ->
                    InsightsRules.changed(table, insights, nowMillis);
            case TableChange.IndexAndMore(var index, var more) ->
                    new TableChanges(applied(more), nowMillis).applied(index);
            case TableChange.Tags tags ->
                    table.withSettings(settings.withTags(retagged(settings.tags(), tags)));
        };
    }

    /** Returns the table after a change of its throughput, class or encryption has taken effect. */
    public static TableDescriptor withUpdateDone(TableDescriptor table) {
        List<SecondaryIndex.Global> indexes = new ArrayList<>();
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            indexes.add(
                    index.state().status() == IndexStatus.UPDATING
                            ? index.withState(SecondaryIndex.State.ACTIVE)
                            : index);
        }
        return EncryptionRules.withChangeApplied(
                table.withSchema(table.schema().withGlobalIndexes(indexes)));
    }

    /** Returns the table after the pending creation or deletion of an index has completed. */
    public static TableDescriptor withIndexChangeDone(TableDescriptor table) {
        List<SecondaryIndex.Global> indexes = new ArrayList<>();
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            switch (index.state().status()) {
                case CREATING -> indexes.add(index.withState(SecondaryIndex.State.ACTIVE));
                case UPDATING, ACTIVE -> indexes.add(index);
                case DELETING -> {}
            }
        }
        return table.withSchema(pruned(table.schema(), indexes));
    }

    /**
     * Returns the earlier table with the later one's status, index states and time of the last
     * throughput increase.
     */
    public static TableDescriptor withStatesOf(TableDescriptor before, TableDescriptor after) {
        List<SecondaryIndex.Global> indexes = new ArrayList<>();
        for (SecondaryIndex.Global index : before.schema().globalIndexes()) {
            SecondaryIndex.State state =
                    after.schema().index(index.name()).orElse(index)
                                    instanceof SecondaryIndex.Global since
                            ? since.state()
                            : index.state();
            indexes.add(index.withState(state));
        }
        TableSettings.Billing billing = before.settings().billing();
        Throughput throughput =
                billing.throughput().withIncreaseOf(after.settings().billing().throughput());
        return before.withSchema(before.schema().withGlobalIndexes(indexes))
                .withSettings(
                        before.settings()
                                .withBilling(
                                        new TableSettings.Billing(
                                                billing.mode(),
                                                throughput,
                                                billing.onDemandSinceMillis())))
                .withStatus(after.status());
    }

    public static ApiException oneOnlineIndexOnly() {
        return new ApiException(
                new ApiError.LimitExceeded(
                        "Subscriber limit exceeded: Only 1 online index can be created or deleted"
                                + " simultaneously per table"));
    }

    private TableDescriptor protectedReplica(boolean enabled) {
        GlobalTable global = table.settings().global();
        if (global == null) {
            throw Refusal.invalid(
                    "DisassociationProtectionEnabled can only be set on a replica of a global table");
        }
        return table.withSettings(
                table.settings().withGlobal(global.withDisassociationProtection(enabled)));
    }

    private TableDescriptor withTableClass(TableClass tableClass) {
        TableSettings.Storage storage = table.settings().storage();
        return storage.isOf(tableClass)
                ? table
                : table.withSettings(
                        table.settings()
                                .withStorage(
                                        new TableSettings.Storage(
                                                tableClass, nowMillis, storage.encryption())));
    }

    /**
     * Returns the tags of a table or a stream after a change.
     *
     * @throws ApiException if they would be too many
     */
    public static SequencedMap<String, String> retagged(
            SequencedMap<String, String> present, TableChange.Tags change) {
        SequencedMap<String, String> tags = new LinkedHashMap<>(present);
        change.removed().forEach(tags::remove);
        tags.putAll(change.set());
        TagRules.checkCount(tags.size());
        return tags;
    }

    private TableDescriptor withWarmThroughput(TableChange.WarmCapacity change) {
        change.indexes().keySet().forEach(this::checkGlobal);
        TableSettings.Billing billing = table.settings().billing();
        Throughput raised = withWarmThroughput(billing.throughput(), change.table(), "for table");
        List<SecondaryIndex.Global> indexes = new ArrayList<>();
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            ProvisionedThroughput wanted =
                    change.indexes().getOrDefault(index.name(), ProvisionedThroughput.NONE);
            indexes.add(
                    index.withThroughput(
                            withWarmThroughput(
                                    index.throughput(), wanted, "for index " + index.name())));
        }
        TableSettings settings =
                table.settings()
                        .withBilling(
                                new TableSettings.Billing(
                                        billing.mode(), raised, billing.onDemandSinceMillis()));
        return table.withSettings(settings).withSchema(withGlobalIndexes(indexes));
    }

    private static Throughput withWarmThroughput(
            Throughput current, ProvisionedThroughput wanted, String of) {
        return new Throughput(
                current.provisioned(),
                current.changes(),
                current.limits(),
                new ProvisionedThroughput(
                        raisedUnits(
                                current.warm().readUnits(),
                                wanted.readUnits(),
                                "ReadUnitsPerSecond " + of),
                        raisedUnits(
                                current.warm().writeUnits(),
                                wanted.writeUnits(),
                                "WriteUnitsPerSecond " + of)));
    }

    private static long raisedUnits(long current, long wanted, String what) {
        if (wanted != 0 && wanted < current) {
            throw ThroughputRules.warmDecreased(what);
        }
        return Math.max(current, wanted);
    }

    private TableDescriptor changed(TableChange.Capacity change) {
        TableSettings.Billing billing = table.settings().billing();
        BillingMode mode = change.mode().orElse(billing.mode());
        boolean modeChanges = mode != billing.mode();
        if (mode == BillingMode.PROVISIONED
                && modeChanges
                && !table.schema().vectorIndexes().isEmpty()) {
            throw Refusal.invalid("Tables with vector indexes must be in PAY_PER_REQUEST mode");
        }
        if (mode == BillingMode.PAY_PER_REQUEST && change.throughput().isPresent()) {
            throw ThroughputRules.capacityUnitsOnDemand();
        }
        Throughput throughput =
                modeChanges ? unlimited(billing.throughput()) : billing.throughput();
        if (modeChanges && mode == BillingMode.PAY_PER_REQUEST) {
            throughput = onDemand(throughput);
        } else if (change.throughput().isPresent()) {
            ProvisionedThroughput wanted = change.throughput().get();
            if (!modeChanges) {
                checkDifferent(throughput.provisioned(), wanted, "the table", "the table");
            }
            throughput = reprovisioned(throughput, wanted);
        }
        if (change.limits().isPresent()) {
            throughput = withLimits(throughput, mode, change.limits().get(), "");
        }
        Long onDemandSince =
                modeChanges && mode == BillingMode.PAY_PER_REQUEST
                        ? Long.valueOf(nowMillis)
                        : billing.onDemandSinceMillis();
        TableSettings settings =
                table.settings()
                        .withBilling(new TableSettings.Billing(mode, throughput, onDemandSince));
        return table.withSettings(settings).withSchema(indexCapacity(change, mode, modeChanges));
    }

    private TableSchema indexCapacity(
            TableChange.Capacity change, BillingMode mode, boolean modeChanges) {
        for (String name : change.indexes().keySet()) {
            checkGlobal(name);
        }
        List<SecondaryIndex.Global> indexes = new ArrayList<>();
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            ProvisionedThroughput wanted = change.indexes().get(index.name());
            SecondaryIndex.Global changed =
                    index.withThroughput(indexThroughput(index, wanted, mode, modeChanges));
            boolean alone = change.mode().isEmpty() && change.throughput().isEmpty();
            indexes.add(alone && wanted != null ? updating(changed) : changed);
        }
        return withGlobalIndexes(indexes);
    }

    private Throughput indexThroughput(
            SecondaryIndex.Global index,
            @Nullable ProvisionedThroughput wanted,
            BillingMode mode,
            boolean modeChanges) {
        Throughput current = modeChanges ? unlimited(index.throughput()) : index.throughput();
        if (mode == BillingMode.PAY_PER_REQUEST) {
            if (wanted != null) {
                throw ThroughputRules.nothingForOnDemandIndex(index.name());
            }
            return modeChanges ? onDemand(current) : current;
        }
        if (wanted == null) {
            if (modeChanges) {
                throw ThroughputRules.indexNeedsUnits(index.name());
            }
            return current;
        }
        if (!modeChanges) {
            checkDifferent(
                    current.provisioned(),
                    wanted,
                    "the index " + index.name(),
                    "index " + index.name());
        }
        return reprovisioned(current, wanted);
    }

    /** Marks an index whose throughput changes as UPDATING, if it is ACTIVE. */
    private static SecondaryIndex.Global updating(SecondaryIndex.Global index) {
        return index.state().equals(SecondaryIndex.State.ACTIVE)
                ? index.withState(new SecondaryIndex.State(IndexStatus.UPDATING, false))
                : index;
    }

    private TableDescriptor withIndexLimits(TableChange.IndexLimits change) {
        change.indexes().keySet().forEach(this::checkGlobal);
        BillingMode mode = table.settings().billing().mode();
        List<SecondaryIndex.Global> indexes = new ArrayList<>();
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            ThroughputLimits requested = change.indexes().get(index.name());
            if (requested == null) {
                indexes.add(index);
                continue;
            }
            if (requested.equals(ThroughputLimits.NONE)) {
                throw mode == BillingMode.PAY_PER_REQUEST
                        ? ThroughputRules.nothingForOnDemandIndex(index.name())
                        : ThroughputRules.indexNeedsUnits(index.name());
            }
            String of = " for index : " + index.name();
            Throughput limited = withLimits(index.throughput(), mode, requested, of);
            indexes.add(updating(index.withThroughput(limited)));
        }
        return table.withSchema(withGlobalIndexes(indexes));
    }

    private void checkGlobal(String indexName) {
        Optional<SecondaryIndex> index = table.schema().index(indexName);
        if (index.isEmpty()) {
            throw noSuchIndex(indexName);
        }
        if (index.get() instanceof SecondaryIndex.Local || index.get().vector().isPresent()) {
            throw ApiException.validation(
                    "Cannot update an index that is not a GlobalSecondaryIndex: " + indexName);
        }
    }

    /**
     * Refuses a change that leaves the throughput as it is.
     *
     * @param what names the table or index in the message's first sentence
     * @param of names it in the later sentences
     */
    private static void checkDifferent(
            ProvisionedThroughput current, ProvisionedThroughput wanted, String what, String of) {
        if (!current.equals(wanted)) {
            return;
        }
        throw ApiException.validation(
                "The provisioned throughput for "
                        + what
                        + " will not change. The requested value equals the current value. Current"
                        + " ReadCapacityUnits provisioned for "
                        + of
                        + ": "
                        + current.readUnits()
                        + ". Requested ReadCapacityUnits: "
                        + wanted.readUnits()
                        + ". Current WriteCapacityUnits provisioned for "
                        + of
                        + ": "
                        + current.writeUnits()
                        + ". Requested WriteCapacityUnits: "
                        + wanted.writeUnits()
                        + ". Refer to the Amazon DynamoDB Developer Guide for current limits and"
                        + " how to request higher limits.");
    }

    private Throughput reprovisioned(Throughput current, ProvisionedThroughput wanted) {
        if (current.isDecrease(wanted) && current.changes().availableDecreases(nowMillis) == 0) {
            throw new ApiException(
                    new ApiError.LimitExceeded(
                            "Subscriber limit exceeded: Provisioned throughput decreases are"
                                    + " limited within a given UTC day. After the first 4"
                                    + " decreases, each subsequent decrease in the same UTC day can"
                                    + " be performed at most once every 3600 seconds. Number of"
                                    + " decreases today: "
                                    + current.changes().decreasesToday(nowMillis)
                                    + lastAndNext(current.changes())));
        }
        return current.reprovisioned(wanted, nowMillis);
    }

    private String lastAndNext(ThroughputChanges changes) {
        Long last = changes.lastDecreaseMillis();
        return last == null
                ? ""
                : ". Last decrease at "
                        + DECREASE_TIME.format(Instant.ofEpochMilli(last))
                        + ". Next decrease can be made at "
                        + DECREASE_TIME.format(
                                Instant.ofEpochMilli(changes.nextDecreaseMillis(nowMillis)));
    }

    private static Throughput onDemand(Throughput current) {
        ProvisionedThroughput warm =
                new ProvisionedThroughput(
                        Math.max(current.warm().readUnits(), Throughput.WARM_ON_DEMAND.readUnits()),
                        Math.max(
                                current.warm().writeUnits(),
                                Throughput.WARM_ON_DEMAND.writeUnits()));
        return new Throughput(
                ProvisionedThroughput.NONE, current.changes(), current.limits(), warm);
    }

    /** Removes the on-demand limits, which do not survive a change of the billing mode. */
    private static Throughput unlimited(Throughput current) {
        return new Throughput(
                current.provisioned(), current.changes(), ThroughputLimits.NONE, current.warm());
    }

    /**
     * Applies the requested on-demand limits.
     *
     * @param of names the index in the error message; empty for the table
     */
    private static Throughput withLimits(
            Throughput current, BillingMode mode, ThroughputLimits requested, String of) {
        if (mode == BillingMode.PROVISIONED) {
            throw Refusal.invalid(
                    (requested.readUnits() != null ? "MaxReadRequestUnits" : "MaxWriteRequestUnits")
                            + " for OnDemandThroughput"
                            + of
                            + " cannot be specified when the table BillingMode is PROVISIONED");
        }
        ThroughputLimits limits =
                new ThroughputLimits(
                        limit(current.limits().readUnits(), requested.readUnits()),
                        limit(current.limits().writeUnits(), requested.writeUnits()));
        return new Throughput(current.provisioned(), current.changes(), limits, current.warm());
    }

    private static @Nullable Long limit(@Nullable Long current, @Nullable Long requested) {
        if (requested == null) {
            return current;
        }
        return requested == NO_LIMIT ? null : requested;
    }

    /**
     * Adds an index and its attribute definitions. An attribute that is already defined keeps its
     * type, and the index must agree with it.
     */
    private TableSchema withIndex(
            SecondaryIndex.Global index, SequencedMap<String, ScalarType> added) {
        TableSchema schema = table.schema();
        if (schema.index(index.name()).isPresent()) {
            throw ApiException.validation("Attempting to create an index which already exists");
        }
        if (index.vector().isPresent()) {
            checkIndexCount("vector", schema.vectorIndexes().size(), VectorIndexRules.INDEXES_MAX);
        }
        checkIndexCount("global", schema.globalIndexes().size(), IndexRules.MAX_GLOBAL_INDEXES);
        boolean onDemand = table.settings().billing().mode() == BillingMode.PAY_PER_REQUEST;
        boolean hasUnits = !index.throughput().provisioned().equals(ProvisionedThroughput.NONE);
        if (onDemand == hasUnits) {
            throw Refusal.invalid(
                    onDemand
                            ? "Neither ReadCapacityUnits nor WriteCapacityUnits can be specified"
                                    + " for index: "
                                    + index.name()
                                    + " when BillingMode is PAY_PER_REQUEST"
                            : "Both ReadCapacityUnits and WriteCapacityUnits must be specified for"
                                    + " index: "
                                    + index.name());
        }
        KeyTypes.check(schema, index);
        List<SecondaryIndex.Global> indexes = new ArrayList<>(schema.globalIndexes());
        indexes.add(index.withState(new SecondaryIndex.State(IndexStatus.CREATING, false)));
        SequencedMap<String, ScalarType> definitions =
                new LinkedHashMap<>(schema.attributeDefinitions());
        added.forEach(definitions::putIfAbsent);
        TableSchema widened =
                new TableSchema(schema.key(), definitions, schema.localIndexes(), indexes);
        return VectorIndexRules.checked(
                pruned(widened, indexes), table.settings().billing().mode());
    }

    private static void checkIndexCount(String kind, int indexes, int indexesMax) {
        if (indexes >= indexesMax) {
            throw new ApiException(
                    new ApiError.LimitExceeded(
                            "Subscriber limit exceeded: Number of %s secondary indexes exceeds per-table limit of %s"
                                    .formatted(kind, indexesMax)));
        }
    }

    private TableSchema withVectorIndex(TableChange.AddVectorIndex add) {
        if (table.settings().billing().mode() != BillingMode.PAY_PER_REQUEST) {
            throw VectorIndexRules.onDemandOnly();
        }
        SequencedMap<String, ScalarType> definitions = new LinkedHashMap<>();
        add.vector().searchAttributes().forEach(each -> definitions.put(each.name(), each.type()));
        return withIndex(
                SecondaryIndex.Global.ofVectors(
                        add.indexName(), table.key(), add.projection(), add.vector()),
                definitions);
    }

    private TableSchema withoutIndex(String indexName, boolean isOfVectors) {
        Optional<SecondaryIndex> found = table.schema().index(indexName);
        if (found.isEmpty() || found.get().vector().isPresent() != isOfVectors) {
            throw noSuchIndex(indexName);
        }
        if (found.get() instanceof SecondaryIndex.Local) {
            throw ApiException.validation(
                    "Cannot delete an index that is not a GlobalSecondaryIndex: " + indexName);
        }
        List<SecondaryIndex.Global> indexes = new ArrayList<>();
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            indexes.add(
                    index.name().equals(indexName)
                            ? index.withState(new SecondaryIndex.State(IndexStatus.DELETING, false))
                            : index);
        }
        return withGlobalIndexes(indexes);
    }

    private ApiException noSuchIndex(String indexName) {
        return new ApiException(
                new ApiError.ResourceNotFound(
                        Messages.RESOURCE_NOT_FOUND
                                + ": Index "
                                + indexName
                                + " for table "
                                + table.name()));
    }

    private TableSchema withGlobalIndexes(List<SecondaryIndex.Global> indexes) {
        TableSchema schema = table.schema();
        return new TableSchema(
                schema.key(), schema.attributeDefinitions(), schema.localIndexes(), indexes);
    }

    /** Keeps the definitions of attributes that the table or an index uses. */
    private static TableSchema pruned(TableSchema schema, List<SecondaryIndex.Global> indexes) {
        SequencedMap<String, ScalarType> kept = new LinkedHashMap<>(schema.attributeDefinitions());
        kept.keySet()
                .removeIf(name ->
                        !schema.key().isKey(name)
                                && !isUsedByAny(name, schema.localIndexes())
                                && !isUsedByAny(name, indexes));
        return new TableSchema(schema.key(), kept, schema.localIndexes(), indexes);
    }

    private static boolean isUsedByAny(String name, List<? extends SecondaryIndex> indexes) {
        for (SecondaryIndex index : indexes) {
            if (index.definedAttributes().stream().anyMatch(each -> each.name().equals(name))) {
                return true;
            }
        }
        return false;
    }
}
