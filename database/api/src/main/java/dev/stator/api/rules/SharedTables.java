package dev.stator.api.rules;

import dev.stator.api.shapes.GlobalSecondaryIndex;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.LocalSecondaryIndex;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.Encryption;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableName;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.model.table.Throughput;
import dev.stator.model.table.ThroughputChanges;
import dev.stator.model.table.VectorSchema;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** The descriptors that regions exchange: what they contain, and what makes one valid. */
public final class SharedTables {
    private static final int NAME_LENGTH_MAX = 255;

    /** Keeps generations and rounds far from an overflow. */
    private static final long COUNT_MAX = 1L << 53;

    /** Stands for any KMS key, since only the kind of encryption is shared. */
    private static final Encryption ANY_KEY = Encryption.with("KMS");

    private SharedTables() {}

    /**
     * Returns what other regions may see of a global table. It lacks the indexes that are deleted,
     * and is UPDATING while any index changes.
     */
    public static TableDescriptor of(TableDescriptor table) {
        TableSettings all = table.settings();
        TableSettings.Stream stream = all.stream();
        TableSettings.TimeToLive expiry = all.timeToLive();
        TableSettings shared =
                TableSettings.of(
                                new TableSettings.Billing(
                                        all.billing().mode(),
                                        withoutHistory(all.billing().throughput()),
                                        null))
                        .withStorage(
                                new TableSettings.Storage(
                                        all.storage().tableClass(),
                                        null,
                                        SharedSettings.hasKmsKey(table)
                                                ? ANY_KEY
                                                : Encryption.NONE))
                        .withStream(
                                stream == null
                                        ? null
                                        : new TableSettings.Stream(true, stream.viewType(), ""))
                        .withTimeToLive(
                                expiry == null || !expiry.enabled()
                                        ? null
                                        : new TableSettings.TimeToLive(
                                                true, expiry.attributeName(), 0))
                        .withGlobal(
                                globalOf(table)
                                        .withDisassociationProtection(true)
                                        .withEach(GlobalTable.Replica::asShared))
                        .withFormer(all.former().withSeededMillis(0));
        boolean hasAllIndexes =
                table.schema().globalIndexes().stream()
                        .allMatch(index -> index.state().status() == IndexStatus.ACTIVE);
        TableSchema schema = TableChanges.withIndexChangeDone(table).schema();
        return new TableDescriptor(
                new TableIdentity(table.accountId(), table.name(), TableId.NONE, 0),
                table.status() == TableStatus.ACTIVE && !hasAllIndexes
                        ? TableStatus.UPDATING
                        : table.status(),
                schema.withGlobalIndexes(
                        schema.globalIndexes().stream().map(SharedTables::shared).toList()),
                shared,
                List.of());
    }

    private static SecondaryIndex.Global shared(SecondaryIndex.Global index) {
        return index.withState(SecondaryIndex.State.ACTIVE)
                .withPlacement(SecondaryIndex.Placement.NONE)
                .withThroughput(withoutHistory(index.throughput()));
    }

    private static Throughput withoutHistory(Throughput throughput) {
        return new Throughput(
                throughput.provisioned(),
                ThroughputChanges.NONE,
                throughput.limits(),
                throughput.warm());
    }

    /** Returns the table without the fields that the feature level does not support. */
    public static TableDescriptor atLevel(TableDescriptor table, int level) {
        if (level >= FeatureLevel.FAILBACK) {
            return table;
        }
        GlobalTable global = table.settings().global();
        GlobalTable.FormerReplicas former = table.settings().former();
        return table.withSettings(
                table.settings()
                        .withGlobal(
                                global == null
                                        ? null
                                        : global.withCapacityMillis(0).withIntent(null))
                        .withFormer(
                                new GlobalTable.FormerReplicas(
                                        former.ids(), former.round(), former.seededMillis())));
    }

    /** Returns the replicas of a table that is known to be global. */
    public static GlobalTable globalOf(TableDescriptor table) {
        return Objects.requireNonNull(table.settings().global());
    }

    /** Returns the table that a region creates as its replica of a {@link #checked} source. */
    public static TableDescriptor replicaOf(TableDescriptor source, String region, long nowMillis) {
        TableSettings settings = source.settings();
        TableSettings.Billing billing = settings.billing();
        Long onDemandSince = billing.mode() == BillingMode.PAY_PER_REQUEST ? nowMillis : null;
        TableSettings own =
                settings.withGlobal(globalOf(source).withRegion(region).withIntent(null))
                        .withFormer(
                                new GlobalTable.FormerReplicas(
                                        settings.former().ids(), settings.former().round(), 0))
                        .withBilling(
                                new TableSettings.Billing(
                                        billing.mode(), billing.throughput(), onDemandSince))
                        .withStorage(settings.storage().withEncryption(Encryption.NONE))
                        .withStream(
                                StreamRules.enabled(
                                        Objects.requireNonNull(settings.stream()).viewType(),
                                        nowMillis));
        return SharedSettings.copied(
                source.withSettings(own).withStatus(TableStatus.CREATING), source, nowMillis);
    }

    /**
     * Returns the shared part of a descriptor, if CreateTable would accept it.
     *
     * @throws dev.stator.model.error.ApiException (validation) otherwise
     */
    public static TableDescriptor checked(TableDescriptor given) {
        GlobalTable global = given.settings().global();
        require(global != null && global.replicaIn(global.region()).isPresent(), "its replicas");
        TableDescriptor table = of(given);
        TableSettings settings = table.settings();
        require(TableName.isValid(table.name()), "its name");
        require(settings.stream() != null, "its stream");
        require(
                settings.timeToLive() == null || isName(settings.timeToLive().attributeName()),
                "its time to live");
        checkSchema(table);
        ThroughputRules.ofNewTable(
                settings.billing().mode(), asRequested(settings.billing().throughput()));
        checkReplicas(table);
        return table;
    }

    private static void checkSchema(TableDescriptor table) {
        TableSchema schema = table.schema();
        List<KeyAttribute> attributes = new ArrayList<>(List.of(table.key().partitionKey()));
        Optional.ofNullable(table.key().sortKey()).ifPresent(attributes::add);
        List<SecondaryIndex> indexes = new ArrayList<>(schema.localIndexes());
        indexes.addAll(schema.globalIndexes());
        for (SecondaryIndex index : indexes) {
            require(
                    TableName.isValid(index.name())
                            && index.projection().nonKeyAttributes().stream()
                                    .allMatch(SharedTables::isName),
                    "its indexes");
            attributes.addAll(index.definedAttributes());
        }
        for (KeyAttribute attribute : attributes) {
            require(
                    isName(attribute.name())
                            && attribute.type()
                                    == schema.attributeDefinitions().get(attribute.name()),
                    "its key attributes");
        }
        List<KeySchemaElement> key = TableDescriptions.keySchema(table.key());
        KeySchemaRules keys = new KeySchemaRules(TableDescriptions.definitions(table));
        keys.checkTable(key);
        IndexRules rules = new IndexRules(keys, key, table.settings().billing().mode());
        rules.checkLocal(schema.localIndexes().stream().map(SharedTables::asRequested).toList());
        rules.checkGlobal(
                schema.globalSecondaryIndexes().stream().map(SharedTables::asRequested).toList());
        for (SecondaryIndex.Global index : schema.vectorIndexes()) {
            VectorIndex requested = TableDescriptions.vectorIndex(index);
            rules.checkVector(List.of(requested));
            VectorSchema vector =
                    VectorIndexRules.schemaOf(requested, schema.attributeDefinitions());
            require(
                    isName(vector.attribute())
                            && index.keySchema().equals(vector.indexKey(table.key()))
                            && asRequested(index.throughput()).equals(ThroughputSettings.NONE),
                    "its indexes");
        }
        VectorIndexRules.checked(schema, table.settings().billing().mode());
    }

    private static LocalSecondaryIndex asRequested(SecondaryIndex.Local index) {
        require(index.keySchema().attributes().size() == 2, "its indexes");
        return new LocalSecondaryIndex(
                index.name(),
                TableDescriptions.keySchema(index),
                TableDescriptions.projection(index));
    }

    private static GlobalSecondaryIndex asRequested(SecondaryIndex.Global index) {
        return new GlobalSecondaryIndex(
                index.name(),
                TableDescriptions.keySchema(index),
                TableDescriptions.projection(index),
                asRequested(index.throughput()));
    }

    private static ThroughputSettings asRequested(Throughput throughput) {
        Optional<ProvisionedThroughput> units =
                Optional.of(throughput.provisioned())
                        .filter(given -> !given.equals(ProvisionedThroughput.NONE));
        require(
                units.map(SharedTables::isPositive).orElse(true) && isPositive(throughput.warm()),
                "its throughput");
        return new ThroughputSettings(
                units, TableDescriptions.limits(throughput), Optional.empty());
    }

    private static boolean isPositive(ProvisionedThroughput units) {
        return units.readUnits() > 0 && units.writeUnits() > 0;
    }

    private static void checkReplicas(TableDescriptor table) {
        GlobalTable global = globalOf(table);
        GlobalTable.FormerReplicas former = table.settings().former();
        require(
                global.replicas().size() <= GlobalTable.REPLICAS_MAX
                        && areNames(global.replicas(), GlobalTable.Replica::region)
                        && areNames(global.replicas(), GlobalTable.Replica::id)
                        && former.ids().size() <= GlobalTable.FormerReplicas.IDS_MAX
                        && former.removals().size() <= GlobalTable.FormerReplicas.IDS_MAX
                        && former.ids().stream().allMatch(SharedTables::isName),
                "its replicas");
        require(
                isCount(global.generation())
                        && isCount(global.round())
                        && isCount(former.round())
                        && isCount(global.capacityMillis())
                        && isCount(ReplicaChanges.intentNumberOf(global)),
                "its generation or round");
        global.replicas()
                .forEach(replica -> ReplicaRules.checkOverrides(table, replica.overrides()));
    }

    private static boolean areNames(
            List<GlobalTable.Replica> replicas, Function<GlobalTable.Replica, String> name) {
        return replicas.stream()
                        .map(name)
                        .filter(each -> isName(each) && TableName.matchesPattern(each))
                        .distinct()
                        .count()
                == replicas.size();
    }

    private static boolean isName(String name) {
        return !name.isEmpty() && name.length() <= NAME_LENGTH_MAX;
    }

    private static boolean isCount(long count) {
        return count >= 0 && count <= COUNT_MAX;
    }

    private static void require(boolean holds, String what) {
        if (!holds) {
            throw Refusal.invalid("The global table is not valid in " + what);
        }
    }
}
