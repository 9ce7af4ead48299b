package dev.stator.router.operations.tables;

import dev.stator.api.rules.EncryptionRules;
import dev.stator.api.rules.IndexRules;
import dev.stator.api.rules.KeySchemaRules;
import dev.stator.api.rules.Refusal;
import dev.stator.api.rules.TableChanges;
import dev.stator.api.rules.TableConversion;
import dev.stator.api.rules.TableDescriptions;
import dev.stator.api.rules.ThroughputRules;
import dev.stator.api.rules.VectorIndexRules;
import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.GlobalSecondaryIndex;
import dev.stator.api.shapes.GlobalSecondaryIndexUpdate;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.OnDemandThroughput;
import dev.stator.api.shapes.ReplicaUpdate;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.api.shapes.UpdateTableResponse;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.api.shapes.WarmThroughput;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.Throughput;
import dev.stator.model.table.ThroughputLimits;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.tables.TableChange;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes one kind of setting of a table (API reference, UpdateTable). This class runs the checks
 * that do not need the table. Auto-admin runs the others, in {@link TableChanges}.
 */
public final class UpdateTableOperation {
    private static final String CONSISTENCY = ReplicaUpdates.CONSISTENCY;

    /** These members only qualify the creation of replicas, and are no change by themselves. */
    private static final Set<String> OF_REPLICAS =
            Set.of(CONSISTENCY, UpdateTableRequest.STRONG, ReplicaUpdates.WITNESSES);

    private final UpdateTableRequest request;
    private final OperationContext context;
    private final ThroughputSettings throughput;
    private final TableOptions options;
    private final List<GlobalSecondaryIndexUpdate> indexUpdates;

    private UpdateTableOperation(UpdateTableRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
        throughput = withoutEmpty(request.throughput());
        options = request.options();
        indexUpdates = request.globalSecondaryIndexUpdates().orElse(List.of());
    }

    /** Treats a throughput member without any value as absent. */
    private static ThroughputSettings withoutEmpty(ThroughputSettings requested) {
        return new ThroughputSettings(
                requested.provisioned(),
                requested
                        .onDemand()
                        .filter(limits ->
                                limits.maxReadRequestUnits().isPresent()
                                        || limits.maxWriteRequestUnits().isPresent()),
                requested
                        .warm()
                        .filter(units ->
                                units.readUnitsPerSecond().isPresent()
                                        || units.writeUnitsPerSecond().isPresent()));
    }

    public static void start(UpdateTableRequest request, OperationContext context) {
        if (!request.replicaUpdates().isEmpty()) {
            new UpdateTableOperation(request, context).changeReplicas();
            return;
        }
        UpdateTableOperation operation = new UpdateTableOperation(request, context);
        TableChange change = operation.change();
        String name = ControlPlane.authorizeTable(context, request.tableName());
        Optional<Consumer<TableDescriptor>> check = operation.checkOfTable(change);
        if (check.isPresent()) {
            ControlPlane.call(
                    context,
                    new AdminRequest.DescribeTable(context.accountId(), name),
                    check.get().andThen(_ -> operation.update(name, change)));
        } else {
            operation.update(name, change);
        }
    }

    /**
     * Returns a check that needs the table. The router runs it, because it must not apply to
     * changes from other regions.
     */
    private Optional<Consumer<TableDescriptor>> checkOfTable(TableChange change) {
        if (change instanceof TableChange.StreamSetting && request.billingMode().isPresent()) {
            return Optional.of(table -> {
                if (table.settings().billing().mode() != BillingMode.PAY_PER_REQUEST) {
                    throw streamAndIops();
                }
            });
        }
        return ProjectedAttributes.addedBy(change)
                .filter(_ -> !request.otherMembers().contains(UpdateTableRequest.RECOVERED))
                .map(added -> table -> added.checkAddedTo(table.schema()));
    }

    private static ApiException streamAndIndex() {
        return Refusal.invalid("You cannot create or delete index while changing stream status");
    }

    private void update(String name, TableChange change) {
        GlobalChanges.update(
                context,
                name,
                change,
                (table, contents) -> {
                    TableDescriptions descriptions = TableDescriptions.at(context);
                    context.answer(
                            new UpdateTableResponse(
                                    change instanceof TableChange.WarmCapacity warmCapacity
                                            ? descriptions.describeWarming(
                                                    table, contents, warmCapacity)
                                            : descriptions.describe(table, contents)));
                });
    }

    /**
     * Returns the error for changing stream and throughput together. Restating PAY_PER_REQUEST for
     * an on-demand table is allowed.
     */
    private static ApiException streamAndIops() {
        return Refusal.invalid("You cannot modify stream status while updating table IOPS");
    }

    private void changeReplicas() {
        if (changeKinds() > 0
                || request.globalSecondaryIndexUpdates().isPresent()
                || request.vectorIndexUpdates().isPresent()) {
            throw Refusal.invalid(
                    "Requests that modify replicas or witnesses must not also modify other fields");
        }
        List<ReplicaUpdate> updates = request.replicaUpdates();
        ReplicaUpdates.check(updates, request.otherMembers());
        String name = ControlPlane.authorizeTable(context, request.tableName());
        ReplicaUpdates.authorize(updates.getFirst(), name, context);
        GlobalChanges.updateReplicas(
                context,
                name,
                updates,
                (table, contents) ->
                        context.answer(
                                new UpdateTableResponse(
                                        TableDescriptions.at(context).describe(table, contents))));
    }

    private TableChange change() {
        checkMembers();
        checkIndexUpdates();
        if (request.vectorIndexUpdates().isPresent()) {
            return vectorIndexChange(request.vectorIndexUpdates().get());
        }
        indexUpdates.stream().flatMap(update -> update.create().stream()).forEach(this::checkAdded);
        checkBillingMode();
        checkViewType();
        checkComposition();
        checkNoViewType();
        options.sse().ifPresent(EncryptionRules::check);
        if (options.stream().isPresent()) {
            return new TableChange.StreamSetting(options.stream().get().streamViewType());
        }
        if (changesWarm()) {
            return warmChange();
        }
        if (options.sse().isPresent()) {
            return EncryptionRules.change(options.sse().get(), context);
        }
        if (options.tableClass().isPresent()) {
            return new TableChange.StorageClass(options.tableClass().get());
        }
        if (!options.immediate().isEmpty()) {
            return options.immediate().values().iterator().next();
        }
        Optional<TableChange.IndexChange> online = onlineIndexChange();
        if (online.isEmpty()) {
            return throughputChange();
        }
        return request.billingMode().isEmpty() && throughputUpdates().isEmpty()
                ? online.get()
                : new TableChange.IndexAndMore(online.get(), throughputChange());
    }

    /** Only the table's billing mode may change with a vector index. */
    private TableChange vectorIndexChange(List<VectorIndex.Update> updates) {
        IndexRules.checkNotEmpty(updates, "VectorIndexUpdates");
        if (updates.size() > 1 || isOnlineIndexChange()) {
            throw TableChanges.oneOnlineIndexOnly();
        }
        if (options.stream().isPresent()) {
            throw streamAndIndex();
        }
        if (changeKinds() > count(request.billingMode())) {
            throw notAlone("VectorIndexUpdates");
        }
        checkBillingMode();
        TableChange.IndexChange change =
                VectorIndexRules.changeOf(
                        updates.getFirst(), request.attributeDefinitions().orElse(List.of()));
        return request.billingMode().isEmpty()
                ? change
                : new TableChange.IndexAndMore(change, capacityChange());
    }

    private void checkMembers() {
        List<String> others =
                request.otherMembers().stream()
                        .filter(member -> !member.equals(UpdateTableRequest.RECOVERED))
                        .toList();
        if (changeKinds() == 0
                && request.vectorIndexUpdates().isEmpty()
                && OF_REPLICAS.containsAll(others)) {
            throw nothingToChange();
        }
        if (!others.isEmpty()) {
            throw Refusal.unsupported(others.getFirst());
        }
    }

    private TableChange.ThroughputChange throughputChange() {
        return indexLimits().orElseGet(this::capacityChange);
    }

    /** Returns the updates of existing indexes, without creations and deletions. */
    private List<GlobalSecondaryIndexUpdate.Update> throughputUpdates() {
        return indexUpdates.stream().flatMap(entry -> entry.update().stream()).toList();
    }

    /**
     * Refuses changes that cannot be combined. The precedence of the errors was observed in
     * DynamoDB.
     */
    private void checkComposition() {
        request.globalSecondaryIndexUpdates()
                .ifPresent(list -> IndexRules.checkNotEmpty(list, "GlobalSecondaryIndexUpdates"));
        if (changeKinds() == 1) {
            return;
        }
        boolean createsIndex =
                indexUpdates.stream().anyMatch(update -> update.create().isPresent());
        if (options.sse().isPresent()) {
            throw notAlone("Server-Side Encryption modification");
        } else if (options.tableClass().isPresent()) {
            throw notAlone("TableClass modification");
        } else if (!options.immediate().isEmpty()) {
            throw notAlone(options.immediate().keySet().iterator().next() + " modification");
        } else if (throughput.onDemand().isPresent()
                && (changesWarm() || options.stream().isPresent() || !indexUpdates.isEmpty())) {
            throw Refusal.invalid(
                    "OnDemandThroughput can only be combined with BillingMode in an UpdateTable"
                            + " request");
        } else if (options.stream().isPresent() && isOnlineIndexChange()) {
            throw streamAndIndex();
        } else if (changesWarm() && isOnlineIndexChange()) {
            throw Refusal.invalid(
                    (createsIndex ? "Create" : "Delete")
                            + " global secondary index cannot be specified when updating"
                            + " WarmThroughput");
        } else if (changesWarm()) {
            throw notAlone("WarmThroughput");
        } else if (options.stream().isPresent()
                && (!indexUpdates.isEmpty()
                        || !request.billingMode()
                                .equals(Optional.of(BillingMode.PAY_PER_REQUEST)))) {
            throw streamAndIops();
        }
    }

    /** Returns how many kinds of setting the request changes. */
    private int changeKinds() {
        return count(options.sse())
                + count(options.stream())
                + count(options.tableClass())
                + options.immediate().size()
                + count(throughput.onDemand())
                + (changesWarm() ? 1 : 0)
                + (changesIops() ? 1 : 0)
                + (indexUpdates.stream().allMatch(UpdateTableOperation::changesWarm) ? 0 : 1);
    }

    private static int count(Optional<?> member) {
        return member.isPresent() ? 1 : 0;
    }

    private static ApiException notAlone(String what) {
        return Refusal.invalid(what + " must be the only operation in the request");
    }

    private boolean isOnlineIndexChange() {
        return indexUpdates.stream().anyMatch(update -> update.update().isEmpty());
    }

    private boolean changesWarm() {
        return throughput.warm().isPresent()
                || indexUpdates.stream().anyMatch(UpdateTableOperation::changesWarm);
    }

    private static boolean changesWarm(GlobalSecondaryIndexUpdate update) {
        return update.update().filter(index -> index.throughput().warm().isPresent()).isPresent();
    }

    private TableChange warmChange() {
        SequencedMap<String, ProvisionedThroughput> indexes = new LinkedHashMap<>();
        for (GlobalSecondaryIndexUpdate.Update update : throughputUpdates()) {
            indexes.put(
                    update.indexName(),
                    warm(
                            update.throughput().warm().orElseThrow(),
                            " for index " + update.indexName()));
        }
        return new TableChange.WarmCapacity(
                throughput
                        .warm()
                        .map(requested -> warm(requested, " for table"))
                        .orElse(ProvisionedThroughput.NONE),
                indexes);
    }

    private static ProvisionedThroughput warm(WarmThroughput requested, String of) {
        return new ProvisionedThroughput(
                warm(requested.readUnitsPerSecond(), "ReadUnitsPerSecond" + of),
                warm(requested.writeUnitsPerSecond(), "WriteUnitsPerSecond" + of));
    }

    /** Returns the requested units, or 0 if absent. Zero is never a valid warm throughput. */
    private static long warm(OptionalLong requested, String what) {
        if (requested.isPresent() && requested.getAsLong() < 1) {
            throw ThroughputRules.warmDecreased(what);
        }
        return requested.orElse(0);
    }

    private boolean changesIops() {
        return request.billingMode().isPresent() || throughput.provisioned().isPresent();
    }

    private void checkViewType() {
        options.stream()
                .filter(stream -> stream.streamEnabled() && stream.streamViewType().isEmpty())
                .ifPresent(_ -> {
                    throw Refusal.invalid(
                            "If stream is being enabled then UpdateViewType is required");
                });
    }

    private void checkNoViewType() {
        options.stream()
                .filter(stream -> !stream.streamEnabled() && stream.streamViewType().isPresent())
                .ifPresent(_ -> {
                    throw Refusal.invalid(
                            "If stream is being disabled, then UpdateViewType must not be"
                                    + " specified");
                });
    }

    /**
     * Returns the error for a request without a change. It omits MultiRegionConsistency if the
     * request has that member.
     */
    private ApiException nothingToChange() {
        return ApiException.validation(
                "At least one of ProvisionedThroughput, BillingMode, UpdateStreamEnabled,"
                        + " GlobalSecondaryIndexUpdates, SSESpecification, ReplicaUpdates,"
                        + " MultiAccountReplicaReady, ReplicaTransitRoleArn, "
                        + (request.otherMembers().contains(CONSISTENCY) ? "" : CONSISTENCY + ", ")
                        + "DeletionProtectionEnabled, OnDemandThroughput, WarmThroughput or"
                        + " TableClass is required");
    }

    private void checkIndexUpdates() {
        Set<String> names = new HashSet<>();
        for (GlobalSecondaryIndexUpdate update : indexUpdates) {
            int actions = 0;
            String name = "";
            if (update.create().isPresent()) {
                actions++;
                name = update.create().get().indexName();
            }
            if (update.update().isPresent()) {
                actions++;
                name = update.update().get().indexName();
            }
            if (update.delete().isPresent()) {
                actions++;
                name = update.delete().get();
            }
            if (actions == 0) {
                throw Refusal.invalid(
                        "One of GlobalSecondaryIndexUpdate.Update,"
                                + " GlobalSecondaryIndexUpdate.Create,"
                                + " GlobalSecondaryIndexUpdate.Delete must not be null");
            }
            if (actions > 1) {
                throw Refusal.invalid(
                        "Only one global secondary index action is allowed per"
                                + " GlobalSecondaryIndexUpdate object");
            }
            update.update().ifPresent(UpdateTableOperation::checkWarmNotEmpty);
            if (!names.add(name)) {
                throw Refusal.invalid(
                        "Only one global secondary index update per index is allowed"
                                + " simultaneously. Index: "
                                + name);
            }
        }
    }

    /** Returns the creation or deletion of an index, if any. A request may have only one. */
    private Optional<TableChange.IndexChange> onlineIndexChange() {
        GlobalSecondaryIndexUpdate online = null;
        for (GlobalSecondaryIndexUpdate update : indexUpdates) {
            if (update.update().isPresent()) {
                continue;
            }
            if (online != null) {
                throw TableChanges.oneOnlineIndexOnly();
            }
            online = update;
        }
        if (online == null) {
            return Optional.empty();
        }
        if (throughput.provisioned().isPresent()) {
            throw Refusal.invalid("You cannot create or delete index while updating table IOPS");
        }
        return Optional.of(
                online.create()
                        .<TableChange.IndexChange>map(this::addIndex)
                        .orElse(new TableChange.DropIndex(online.delete().orElse(""))));
    }

    private static void checkWarmNotEmpty(GlobalSecondaryIndexUpdate.Update update) {
        boolean isEmpty =
                update.throughput()
                        .warm()
                        .filter(requested ->
                                requested.readUnitsPerSecond().isEmpty()
                                        && requested.writeUnitsPerSecond().isEmpty())
                        .isPresent();
        if (isEmpty) {
            throw Refusal.invalid(
                    "WarmThroughput must have at least one of ReadUnitsPerSecond or"
                            + " WriteUnitsPerSecond specified for index: "
                            + update.indexName());
        }
    }

    /**
     * Returns the change of the indexes' on-demand limits, if the request changes no other
     * throughput.
     */
    private Optional<TableChange.ThroughputChange> indexLimits() {
        SequencedMap<String, ThroughputLimits> limits = new LinkedHashMap<>();
        for (GlobalSecondaryIndexUpdate.Update update : throughputUpdates()) {
            if (changesIops() || update.throughput().provisioned().isPresent()) {
                return Optional.empty();
            }
            String of = "for index " + update.indexName();
            limits.put(
                    update.indexName(),
                    update.throughput()
                            .onDemand()
                            .map(requested -> limits(requested, of))
                            .orElse(ThroughputLimits.NONE));
        }
        return limits.isEmpty()
                ? Optional.empty()
                : Optional.of(new TableChange.IndexLimits(limits));
    }

    private void checkAdded(GlobalSecondaryIndex index) {
        List<AttributeDefinition> definitions =
                request.attributeDefinitions()
                        .orElseThrow(() ->
                                Refusal.invalid(
                                        "AttributeDefinitions is not specified for index: "
                                                + index.indexName()));
        long keys =
                index.keySchema().stream().map(KeySchemaElement::attributeName).distinct().count();
        if (definitions.size() < keys) {
            throw ApiException.validation(
                    "Invalid KeySchema: Some index key attribute have no definition");
        }
        IndexRules.checkAdded(new KeySchemaRules(definitions), index);
    }

    private TableChange.IndexChange addIndex(GlobalSecondaryIndex index) {
        SequencedMap<String, ScalarType> types =
                TableConversion.definitions(request.attributeDefinitions().orElseThrow());
        Throughput requested = ThroughputRules.ofAddedIndex(index.indexName(), index.throughput());
        return new TableChange.AddIndex(
                TableConversion.globalIndex(index, types, SecondaryIndex.State.ACTIVE, requested),
                types);
    }

    private void checkBillingMode() {
        Optional<BillingMode> mode = request.billingMode();
        if (mode.equals(Optional.of(BillingMode.PAY_PER_REQUEST))
                && throughput.provisioned().isPresent()) {
            throw Refusal.invalid(
                    "ProvisionedThroughput cannot be specified when BillingMode is"
                            + " PAY_PER_REQUEST");
        }
        throughput.provisioned().ifPresent(units -> ThroughputRules.checkBounds(units, ""));
        if (mode.equals(Optional.of(BillingMode.PROVISIONED))
                && throughput.provisioned().isEmpty()) {
            throw Refusal.invalid(
                    "ProvisionedThroughput must be specified when BillingMode is PROVISIONED");
        }
    }

    private TableChange.ThroughputChange capacityChange() {
        return new TableChange.Capacity(
                request.billingMode(),
                throughput.provisioned(),
                throughput.onDemand().map(requested -> limits(requested, ThroughputRules.OF_TABLE)),
                indexThroughputs());
    }

    private SequencedMap<String, ProvisionedThroughput> indexThroughputs() {
        SequencedMap<String, ProvisionedThroughput> indexes = new LinkedHashMap<>();
        for (GlobalSecondaryIndexUpdate.Update update : throughputUpdates()) {
            ProvisionedThroughput units =
                    update.throughput()
                            .provisioned()
                            .orElseThrow(() -> ThroughputRules.indexNeedsUnits(update.indexName()));
            ThroughputRules.checkBounds(units, " for index " + update.indexName());
            indexes.put(update.indexName(), units);
        }
        return indexes;
    }

    private static ThroughputLimits limits(OnDemandThroughput requested, String of) {
        return new ThroughputLimits(
                limit(requested.maxReadRequestUnits(), "MaxReadRequestUnits", of),
                limit(requested.maxWriteRequestUnits(), "MaxWriteRequestUnits", of));
    }

    private static @Nullable Long limit(OptionalLong requested, String member, String of) {
        if (requested.isEmpty()) {
            return null;
        }
        long limit = requested.getAsLong();
        if (limit < 1 && limit != TableChanges.NO_LIMIT) {
            throw ThroughputRules.limitOutOfRange(member, of);
        }
        return limit;
    }
}
