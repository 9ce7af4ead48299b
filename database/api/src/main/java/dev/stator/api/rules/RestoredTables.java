package dev.stator.api.rules;

import dev.stator.api.catalogue.RequestContext;
import dev.stator.api.shapes.GlobalSecondaryIndex;
import dev.stator.api.shapes.IndexProjection;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.KeyType;
import dev.stator.api.shapes.LocalSecondaryIndex;
import dev.stator.api.shapes.OnDemandThroughput;
import dev.stator.api.shapes.RestoreOverrides;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.Encryption;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.model.table.Throughput;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives the table that a restore creates from the source as it is now, and from the request's
 * overrides. It keeps keys, indexes, billing and encryption. It drops the stream, time to live,
 * point-in-time recovery, tags, deletion protection and the table class.
 */
public final class RestoredTables {
    private final TableDescriptor source;
    private final RestoreOverrides overrides;
    private final BillingMode mode;

    private RestoredTables(TableDescriptor source, RestoreOverrides overrides) {
        this.source = source;
        this.overrides = overrides;
        this.mode = overrides.billingMode().orElse(source.settings().billing().mode());
    }

    /**
     * @throws dev.stator.model.error.ApiException if an override does not fit the source
     */
    public static TableDescriptor of(
            TableDescriptor source,
            String name,
            RestoreOverrides overrides,
            RequestContext context) {
        overrides.sse().ifPresent(EncryptionRules::check);
        if (overrides.globalIndexes().orElse(List.of()).stream()
                .anyMatch(index -> index.throughput().warm().isPresent())) {
            throw Refusal.invalid(
                    "WarmThroughput is not supported on Global Secondary Indexes via "
                            + context.operation().wireName());
        }
        Encryption encryption =
                overrides
                        .sse()
                        .map(sse ->
                                EncryptionRules.keyArn(sse, context)
                                        .map(Encryption::with)
                                        .orElse(Encryption.NONE))
                        .orElseGet(() -> encryptionOf(source));
        return new RestoredTables(source, overrides)
                .table(name, encryption, context.arrivedAtMillis());
    }

    /** Returns the table of a restore without overrides. */
    public static TableDescriptor copyOf(TableDescriptor source, String name, long nowMillis) {
        return new RestoredTables(source, RestoreOverrides.NONE)
                .table(name, encryptionOf(source), nowMillis);
    }

    /**
     * Returns the table for a new cluster, with all its settings, but regional. Its stream is a new
     * one, so that no reader mistakes a position in the old stream for one in the new.
     */
    public static TableDescriptor withAllSettings(TableDescriptor source, long nowMillis) {
        TableSettings old = source.settings();
        TableSettings.Stream stream = old.stream();
        List<SecondaryIndex.Global> indexes =
                kept(source.schema().globalIndexes()).stream()
                        .map(index ->
                                index.withState(SecondaryIndex.State.ACTIVE)
                                        .withPlacement(SecondaryIndex.Placement.NONE))
                        .toList();
        return new TableDescriptor(
                new TableIdentity(source.accountId(), source.name(), TableId.NONE, nowMillis),
                TableStatus.CREATING,
                schemaOf(source, source.schema().localIndexes(), indexes),
                old.withStorage(old.storage().withEncryption(encryptionOf(source)))
                        .withGlobal(null)
                        .withFormer(GlobalTable.FormerReplicas.NONE)
                        .withStream(
                                stream == null || !stream.enabled()
                                        ? null
                                        : StreamRules.enabled(stream.viewType(), nowMillis)),
                List.of());
    }

    public static ApiError notEnabled(String tableName) {
        return new ApiError.PointInTimeRecoveryUnavailable(
                "Point in time recovery is not enabled for table '" + tableName + "'");
    }

    private static Encryption encryptionOf(TableDescriptor source) {
        return source.settings().storage().encryption().withChangeApplied();
    }

    private TableDescriptor table(String name, Encryption encryption, long nowMillis) {
        Long onDemandSince = mode == BillingMode.PAY_PER_REQUEST ? nowMillis : null;
        TableSettings settings =
                TableSettings.of(new TableSettings.Billing(mode, throughput(), onDemandSince))
                        .withStorage(new TableSettings.Storage(null, null, encryption));
        return new TableDescriptor(
                new TableIdentity(source.accountId(), name, TableId.NONE, nowMillis),
                TableStatus.CREATING,
                schema(),
                settings,
                List.of());
    }

    private Throughput throughput() {
        ThroughputSettings requested = overrides.throughput();
        if (requested.provisioned().isPresent() && mode != BillingMode.PROVISIONED) {
            throw Refusal.invalid(
                    "Cannot override ProvisionedThroughput unless BillingMode is PROVISIONED");
        }
        if (requested.provisioned().isEmpty()
                && overrides.billingMode().equals(Optional.of(BillingMode.PROVISIONED))) {
            throw Refusal.invalid(
                    "Must override ProvisionedThroughput if BillingMode is overridden to PROVISIONED");
        }
        return ThroughputRules.ofNewTable(
                mode, withDefaults(requested, source.settings().billing().throughput()));
    }

    /** Adds the source's settings where the request has none and the billing mode allows them. */
    private ThroughputSettings withDefaults(ThroughputSettings requested, Throughput kept) {
        Optional<ProvisionedThroughput> units =
                Optional.of(kept.provisioned())
                        .filter(present ->
                                mode == BillingMode.PROVISIONED
                                        && !present.equals(ProvisionedThroughput.NONE));
        Optional<OnDemandThroughput> limits =
                Optional.of(kept.limits())
                        .filter(_ -> mode == BillingMode.PAY_PER_REQUEST)
                        .map(present ->
                                new OnDemandThroughput(
                                        limit(present.readUnits()), limit(present.writeUnits())));
        return new ThroughputSettings(
                requested.provisioned().or(() -> units),
                requested.onDemand().or(() -> limits),
                requested.warm());
    }

    private static OptionalLong limit(@Nullable Long units) {
        return units == null || units < 1 ? OptionalLong.empty() : OptionalLong.of(units);
    }

    private TableSchema schema() {
        List<SecondaryIndex.Local> local =
                overrides
                        .localIndexes()
                        .map(requested -> requested.stream().map(this::local).toList())
                        .orElse(source.schema().localIndexes());
        List<SecondaryIndex.Global> global =
                overrides
                        .globalIndexes()
                        .map(requested -> requested.stream().map(this::global).toList())
                        .orElseGet(() ->
                                globalOfSource().stream()
                                        .map(index ->
                                                global(
                                                        index,
                                                        index.name(),
                                                        ThroughputSettings.NONE))
                                        .toList());
        checkCount("LocalSecondaryIndexes", local.size(), IndexRules.MAX_LOCAL_INDEXES);
        checkCount("GlobalSecondaryIndexes", global.size(), IndexRules.MAX_GLOBAL_INDEXES);
        List<SecondaryIndex.Global> vector =
                overrides
                        .vectorIndexes()
                        .map(requested -> requested.stream().map(this::vector).toList())
                        .orElseGet(() ->
                                kept(source.schema().vectorIndexes()).stream()
                                        .map(index -> vector(index, index.name()))
                                        .toList());
        return VectorIndexRules.checked(
                schemaOf(source, local, Stream.concat(global.stream(), vector.stream()).toList()),
                mode);
    }

    /** Returns the source's schema with these indexes, and the attributes that they need. */
    private static TableSchema schemaOf(
            TableDescriptor source,
            List<SecondaryIndex.Local> local,
            List<SecondaryIndex.Global> global) {
        Set<String> names = new HashSet<>();
        Set<String> keys = new HashSet<>(source.key().names());
        for (SecondaryIndex index : Stream.concat(local.stream(), global.stream()).toList()) {
            if (!names.add(index.name())) {
                throw Refusal.invalid("Duplicate index name: " + index.name());
            }
            index.definedAttributes().forEach(attribute -> keys.add(attribute.name()));
        }
        SequencedMap<String, ScalarType> definitions =
                new LinkedHashMap<>(source.schema().attributeDefinitions());
        definitions.keySet().retainAll(keys);
        return new TableSchema(source.key(), definitions, local, global);
    }

    private static void checkCount(String member, int count, int max) {
        if (count > max) {
            throw Refusal.invalid("Number of " + member + " exceeds per-table limit of " + max);
        }
    }

    private List<SecondaryIndex.Global> globalOfSource() {
        return kept(source.schema().globalSecondaryIndexes());
    }

    private static List<SecondaryIndex.Global> kept(List<SecondaryIndex.Global> indexes) {
        return indexes.stream()
                .filter(index -> index.state().status() != IndexStatus.DELETING)
                .toList();
    }

    private SecondaryIndex.Global vector(VectorIndex requested) {
        SecondaryIndex.Global match =
                match(
                        kept(source.schema().vectorIndexes()),
                        requested.indexName(),
                        index -> hasVectors(TableDescriptions.vectorIndex(index), requested),
                        requested.projection());
        return vector(match, requested.indexName());
    }

    private SecondaryIndex.Global vector(SecondaryIndex.Global match, String name) {
        return SecondaryIndex.Global.ofVectors(
                name, source.key(), match.projection(), match.vector().orElseThrow());
    }

    private static boolean hasVectors(VectorIndex index, VectorIndex requested) {
        return index.attribute().equals(requested.attribute())
                && index.dimensions() == requested.dimensions()
                && index.distance() == requested.distance()
                && index.searchSchema().size() == requested.searchSchema().size()
                && requested.searchSchema().containsAll(index.searchSchema());
    }

    private SecondaryIndex.Local local(LocalSecondaryIndex requested) {
        SecondaryIndex.Local match =
                match(
                        source.schema().localIndexes(),
                        requested.indexName(),
                        index -> hasKeys(index, requested.keySchema()),
                        requested.projection());
        return new SecondaryIndex.Local(
                requested.indexName(), match.keySchema(), match.projection());
    }

    private SecondaryIndex.Global global(GlobalSecondaryIndex requested) {
        return global(
                match(
                        globalOfSource(),
                        requested.indexName(),
                        index -> hasKeys(index, requested.keySchema()),
                        requested.projection()),
                requested.indexName(),
                requested.throughput());
    }

    private SecondaryIndex.Global global(
            SecondaryIndex.Global match, String name, ThroughputSettings requested) {
        return new SecondaryIndex.Global(
                name,
                match.keySchema(),
                match.projection(),
                SecondaryIndex.State.ACTIVE,
                ThroughputRules.ofNewIndex(
                        mode, name, withDefaults(requested, match.throughput())));
    }

    /**
     * Returns the source's index with these keys and this projection; among several, that of the
     * same name.
     */
    private static <I extends SecondaryIndex> I match(
            List<I> indexes, String name, Predicate<I> hasKeys, IndexProjection projection) {
        List<I> matches =
                indexes.stream()
                        .filter(index -> hasKeys.test(index) && projects(index, projection))
                        .toList();
        if (matches.isEmpty()) {
            throw Refusal.invalid(
                    "Index "
                            + name
                            + " does not match a secondary index that existed in the source table and cannot be created during the restore operation");
        }
        return matches.stream()
                .filter(index -> index.name().equals(name))
                .findFirst()
                .orElse(matches.getFirst());
    }

    private static boolean hasKeys(SecondaryIndex index, List<KeySchemaElement> keys) {
        return names(index.keySchema().partitionKey())
                        .equals(KeySchemaRules.namesOf(keys, KeyType.HASH))
                && names(index.keySchema().sortKey())
                        .equals(KeySchemaRules.namesOf(keys, KeyType.RANGE));
    }

    private static List<String> names(List<KeyAttribute> attributes) {
        return attributes.stream().map(KeyAttribute::name).toList();
    }

    private static boolean projects(SecondaryIndex index, IndexProjection requested) {
        return requested.projectionType().equals(Optional.of(index.projection().type()))
                && new TreeSet<>(requested.nonKeyAttributes().orElse(List.of()))
                        .equals(new TreeSet<>(index.projection().nonKeyAttributes()));
    }
}
