package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.EncryptionRules;
import dev.stator.api.rules.IndexRules;
import dev.stator.api.rules.KeySchemaRules;
import dev.stator.api.rules.Refusal;
import dev.stator.api.rules.StreamRules;
import dev.stator.api.rules.TableChanges;
import dev.stator.api.rules.TableConversion;
import dev.stator.api.rules.TableDescriptions;
import dev.stator.api.rules.TagRules;
import dev.stator.api.rules.ThroughputRules;
import dev.stator.api.rules.VectorIndexRules;
import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.CreateTableResponse;
import dev.stator.api.shapes.GlobalSecondaryIndex;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.LocalSecondaryIndex;
import dev.stator.api.shapes.StreamSpecification;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.api.shapes.WarmThroughput;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.Encryption;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.model.table.Throughput;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.tables.TableChange;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.context.TableReference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Creates a table (API reference, CreateTable). The whole request is checked here; auto-admin
 * checks that the name is free. The table is CREATING in the answer.
 */
public final class CreateTableOperation {
    private final CreateTableRequest request;
    private final OperationContext context;
    private final BillingMode mode;
    private final List<AttributeDefinition> definitions;
    private final List<KeySchemaElement> keySchema;
    private final List<LocalSecondaryIndex> localIndexes;
    private final List<GlobalSecondaryIndex> globalIndexes;
    private final List<VectorIndex> vectorIndexes;

    private CreateTableOperation(CreateTableRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
        mode = request.billingMode().orElse(BillingMode.PROVISIONED);
        definitions = request.attributeDefinitions().orElse(List.of());
        keySchema = request.keySchema().orElse(List.of());
        localIndexes = request.localSecondaryIndexes().orElse(List.of());
        globalIndexes = request.globalSecondaryIndexes().orElse(List.of());
        vectorIndexes = request.vectorIndexes().orElse(List.of());
    }

    public static void start(CreateTableRequest request, OperationContext context) {
        new CreateTableOperation(request, context).start();
    }

    /** Checks a request, authorizes the table that it asks for, and returns that table. */
    public static TableDescriptor wanted(CreateTableRequest request, OperationContext context) {
        return new CreateTableOperation(request, context).wanted();
    }

    private TableDescriptor wanted() {
        if (!request.otherMembers().isEmpty()) {
            throw Refusal.unsupported(request.otherMembers().getFirst());
        }
        RequestKeys keys = RequestKeys.ofTags(request.tags().orElse(List.of()));
        String name = ControlPlane.authorizeTable(context, request.tableName(), keys);
        ControlPlane.checkNewTableName(context, name);
        if (request.tags().filter(given -> !given.isEmpty()).isPresent()) {
            context.authorize(Operation.TAG_RESOURCE.action(), TableReference.named(name), keys);
        }
        if (request.resourcePolicy().isPresent()) {
            context.authorize(
                    Operation.PUT_RESOURCE_POLICY.action(), TableReference.named(name), keys);
        }
        Throughput throughput = ThroughputRules.ofNewTable(mode, request.throughput());
        checkSchema();
        checkOptions();
        SequencedMap<String, String> tags = TagRules.newTags(request.tags().orElse(List.of()));
        TableDescriptor table =
                new TableDescriptor(
                        new TableIdentity(
                                context.accountId(), name, TableId.NONE, context.arrivedAtMillis()),
                        TableStatus.CREATING,
                        schema(),
                        settings(throughput, tags),
                        List.of());
        for (TableChange.Immediate setting : request.options().immediate().values()) {
            table = TableChanges.applyToNew(table, setting, context.arrivedAtMillis());
        }
        return table;
    }

    private void start() {
        TableDescriptor wanted = wanted();
        Optional<String> policy =
                request.resourcePolicy()
                        .map(given ->
                                request.isOnlyForCaller()
                                        ? given.onlyFor(context.principalArn())
                                        : given)
                        .map(given -> ResourcePolicies.checked(given, context));
        policy.ifPresentOrElse(
                document -> context.tryPolicy(document, true, _ -> create(wanted, policy)),
                () -> create(wanted, policy));
    }

    private void create(TableDescriptor wanted, Optional<String> policy) {
        ControlPlane.call(
                context,
                new AdminRequest.CreateTable(wanted, policy),
                table ->
                        context.answer(
                                new CreateTableResponse(
                                        TableDescriptions.at(context)
                                                .describeNew(
                                                        table,
                                                        request.throughput()
                                                                .warm()
                                                                .orElse(WarmThroughput.NONE),
                                                        warmIndexes()))));
    }

    private Map<String, WarmThroughput> warmIndexes() {
        Map<String, WarmThroughput> warm = new LinkedHashMap<>();
        for (GlobalSecondaryIndex index : globalIndexes) {
            index.throughput()
                    .warm()
                    .ifPresent(requested -> warm.put(index.indexName(), requested));
        }
        return warm;
    }

    private void checkSchema() {
        KeySchemaRules keys = new KeySchemaRules(definitions);
        keys.checkTable(keySchema);
        request.localSecondaryIndexes()
                .ifPresent(list -> IndexRules.checkNotEmpty(list, "LocalSecondaryIndexes"));
        request.globalSecondaryIndexes()
                .ifPresent(list -> IndexRules.checkNotEmpty(list, "GlobalSecondaryIndexes"));
        IndexRules indexes = new IndexRules(keys, keySchema, mode);
        indexes.checkLocal(localIndexes);
        indexes.checkGlobal(globalIndexes);
        request.vectorIndexes().ifPresent(list -> IndexRules.checkNotEmpty(list, "VectorIndexes"));
        indexes.checkVector(vectorIndexes);
        keys.checkAllUsed(
                !localIndexes.isEmpty() || !globalIndexes.isEmpty() || !vectorIndexes.isEmpty());
    }

    private void checkOptions() {
        TableOptions options = request.options();
        options.stream()
                .ifPresent(stream -> {
                    if (stream.streamEnabled() && stream.streamViewType().isEmpty()) {
                        throw Refusal.invalid(
                                "Table is being created with a stream enabled, UpdateViewType is"
                                        + " required");
                    }
                    if (!stream.streamEnabled() && stream.streamViewType().isPresent()) {
                        throw Refusal.invalid(
                                "Table is being created with a stream disabled,"
                                        + " UpdateViewType should not be specified");
                    }
                });
        options.sse().ifPresent(EncryptionRules::check);
    }

    private TableSchema schema() {
        SequencedMap<String, ScalarType> types = TableConversion.definitions(definitions);
        List<SecondaryIndex.Local> local = new ArrayList<>();
        for (LocalSecondaryIndex index : localIndexes) {
            local.add(TableConversion.localIndex(index, types));
        }
        List<SecondaryIndex.Global> global = new ArrayList<>();
        for (GlobalSecondaryIndex index : globalIndexes) {
            global.add(
                    TableConversion.globalIndex(
                            index,
                            types,
                            SecondaryIndex.State.ACTIVE,
                            ThroughputRules.ofNewIndex(
                                    mode, index.indexName(), index.throughput())));
        }
        KeySchema key = TableConversion.keySchema(keySchema, types);
        vectorIndexes.forEach(index -> global.add(TableConversion.vectorIndex(index, key, types)));
        TableSchema schema =
                VectorIndexRules.checked(new TableSchema(key, types, local, global), mode);
        ProjectedAttributes.check(schema);
        return schema;
    }

    private TableSettings settings(Throughput throughput, SequencedMap<String, String> tags) {
        TableOptions options = request.options();
        Long onDemandSince = mode == BillingMode.PAY_PER_REQUEST ? context.arrivedAtMillis() : null;
        Encryption encryption =
                options.sse()
                        .flatMap(sse -> EncryptionRules.keyArn(sse, context))
                        .map(Encryption::with)
                        .orElse(Encryption.NONE);
        return TableSettings.of(new TableSettings.Billing(mode, throughput, onDemandSince))
                .withStorage(
                        new TableSettings.Storage(
                                options.tableClass().orElse(null), null, encryption))
                .withStream(
                        options.stream()
                                .flatMap(StreamSpecification::streamViewType)
                                .map(type -> StreamRules.enabled(type, context.arrivedAtMillis()))
                                .orElse(null))
                .withTags(tags);
    }
}
