package dev.stator.model.table;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a table's descriptor as an item, which is how the system group keeps it. Readers ignore
 * what they do not know, so a newer version may add attributes; one that changes the meaning of an
 * attribute raises the format version, which older readers refuse.
 */
public final class TableDescriptorCodec {
    /** The newest version that is understood, and the one that is written. */
    public static final int VERSION = 1;

    private static final String FORMAT_VERSION = "FormatVersion";

    private TableDescriptorCodec() {}

    public static Item toItem(TableDescriptor table) {
        FieldWriter writer = new FieldWriter().number(FORMAT_VERSION, VERSION);
        TableIdentity identity = table.identity();
        writer.string("AccountId", identity.accountId())
                .string("TableName", identity.name())
                .number("TableId", identity.id().value())
                .number("CreatedAtMillis", identity.createdAtMillis())
                .constant("TableStatus", table.status());
        writeSchema(writer, table.schema());
        writeSettings(writer, table.settings());
        writer.records("Partitions", table.partitions(), TableDescriptorCodec::writePartition);
        return writer.toItem();
    }

    /**
     * Reads what {@link #toItem} wrote, in this or an older version.
     *
     * @throws MalformedEncodingException if the item is malformed
     */
    public static TableDescriptor fromItem(Item item) {
        FieldReader reader = new FieldReader(item.attributes());
        checkVersion(reader);
        try {
            return new TableDescriptor(
                    new TableIdentity(
                            reader.string("AccountId"),
                            reader.string("TableName"),
                            new TableId(reader.number("TableId")),
                            reader.number("CreatedAtMillis")),
                    reader.constant("TableStatus", TableStatus.class),
                    readSchema(reader),
                    readSettings(reader),
                    reader.records("Partitions", TableDescriptorCodec::readPartition));
        } catch (IllegalArgumentException e) {
            throw new MalformedEncodingException("a table that cannot be", e);
        }
    }

    /** Encodes a single partition. */
    public static Item toItem(PartitionDescriptor partition) {
        FieldWriter writer = new FieldWriter();
        writePartition(writer, partition);
        return writer.toItem();
    }

    /**
     * Reads what {@link #toItem(PartitionDescriptor)} wrote.
     *
     * @throws MalformedEncodingException if the item is malformed
     */
    public static PartitionDescriptor partitionFromItem(Item item) {
        try {
            return readPartition(new FieldReader(item.attributes()));
        } catch (IllegalArgumentException e) {
            throw new MalformedEncodingException("a partition that cannot be", e);
        }
    }

    /** Encodes only the keys and indexes of a table. */
    public static Item toItem(TableSchema schema) {
        return toItem(TableDefinition.of(schema));
    }

    /** Encodes the metadata that a table's partitions need. */
    public static Item toItem(TableDefinition definition) {
        FieldWriter writer = new FieldWriter().number(FORMAT_VERSION, VERSION);
        writeSchema(writer, definition.schema());
        writeStream(writer, definition.stream());
        writeTimeToLive(writer, definition.timeToLive());
        GlobalTableCodec.writeDefinition(writer, definition.global());
        return writer.toItem();
    }

    /**
     * Reads what {@link #toItem(TableSchema)} wrote, in this or an older version.
     *
     * @throws MalformedEncodingException if the item is malformed
     */
    public static TableSchema schemaFromItem(Item item) {
        return definitionFromItem(item).schema();
    }

    /**
     * Reads what {@link #toItem(TableDefinition)} wrote, in this or an older version.
     *
     * @throws MalformedEncodingException if the item is malformed
     */
    public static TableDefinition definitionFromItem(Item item) {
        FieldReader reader = new FieldReader(item.attributes());
        checkVersion(reader);
        try {
            return new TableDefinition(
                    readSchema(reader),
                    readStream(reader),
                    readTimeToLive(reader),
                    GlobalTableCodec.readDefinition(reader));
        } catch (IllegalArgumentException e) {
            throw new MalformedEncodingException("a schema that cannot be", e);
        }
    }

    private static void checkVersion(FieldReader reader) {
        long version = reader.number(FORMAT_VERSION);
        if (version < 1 || version > VERSION) {
            throw new MalformedEncodingException("unknown version of a table: " + version);
        }
    }

    private static void writeSchema(FieldWriter writer, TableSchema schema) {
        KeyAttribute sortKey = schema.key().sortKey();
        writer.string("PartitionKey", schema.key().partitionKey().name())
                .string("SortKey", sortKey == null ? null : sortKey.name())
                .records(
                        "AttributeDefinitions",
                        List.copyOf(schema.attributeDefinitions().entrySet()),
                        (field, definition) ->
                                field.string("Name", definition.getKey())
                                        .constant("Type", definition.getValue()))
                .records("LocalIndexes", schema.localIndexes(), TableDescriptorCodec::writeIndex)
                .records(
                        "GlobalIndexes",
                        schema.globalIndexes(),
                        TableDescriptorCodec::writeGlobalIndex);
    }

    private static TableSchema readSchema(FieldReader reader) {
        SequencedMap<String, ScalarType> definitions = new LinkedHashMap<>();
        reader.records(
                "AttributeDefinitions",
                field ->
                        definitions.put(
                                field.string("Name"), field.constant("Type", ScalarType.class)));
        String sortKey = reader.stringIfPresent("SortKey");
        return new TableSchema(
                new KeySchema(
                        keyAttribute(definitions, reader.string("PartitionKey")),
                        sortKey == null ? null : keyAttribute(definitions, sortKey)),
                definitions,
                reader.records("LocalIndexes", field -> readLocalIndex(field, definitions)),
                reader.records("GlobalIndexes", field -> readGlobalIndex(field, definitions)));
    }

    private static KeyAttribute keyAttribute(Map<String, ScalarType> definitions, String name) {
        ScalarType type = definitions.get(name);
        if (type == null) {
            throw new MalformedEncodingException("a key attribute without a type: " + name);
        }
        return new KeyAttribute(name, type);
    }

    private static void writeIndex(FieldWriter writer, SecondaryIndex index) {
        writer.string("Name", index.name())
                .strings("PartitionKey", names(index.keySchema().partitionKey()))
                .strings("SortKey", names(index.keySchema().sortKey()))
                .constant("ProjectionType", index.projection().type())
                .strings("NonKeyAttributes", index.projection().nonKeyAttributes());
    }

    private static void writeGlobalIndex(FieldWriter writer, SecondaryIndex.Global index) {
        writeIndex(writer, index);
        writer.constant("Status", index.state().status())
                .bool("Backfilling", index.state().backfilling())
                .record("Throughput", throughput(index.throughput()))
                .number("IndexId", index.placement().id().value())
                .records(
                        "Partitions",
                        index.placement().partitions(),
                        TableDescriptorCodec::writePartition);
        index.vector().ifPresent(vector -> writer.record("Vector", vector(vector)));
    }

    private static FieldWriter vector(VectorSchema vector) {
        return new FieldWriter()
                .string("Attribute", vector.attribute())
                .number("Dimensions", vector.dimensions())
                .constant("Distance", vector.distance())
                .records(
                        "SearchSchema",
                        vector.searchSchema(),
                        (field, element) ->
                                field.string("Name", element.attribute().name())
                                        .bool("IsHash", element.isHash()));
    }

    private static VectorSchema readVector(
            FieldReader reader, Map<String, ScalarType> definitions) {
        return new VectorSchema(
                reader.string("Attribute"),
                reader.integer("Dimensions"),
                reader.constant("Distance", DistanceFunction.class),
                reader.records(
                        "SearchSchema",
                        field ->
                                new VectorSchema.Element(
                                        keyAttribute(definitions, field.string("Name")),
                                        field.bool("IsHash"))));
    }

    private static SecondaryIndex.Local readLocalIndex(
            FieldReader reader, Map<String, ScalarType> definitions) {
        return new SecondaryIndex.Local(
                reader.string("Name"), readIndexKey(reader, definitions), readProjection(reader));
    }

    private static SecondaryIndex.Global readGlobalIndex(
            FieldReader reader, Map<String, ScalarType> definitions) {
        return new SecondaryIndex.Global(
                reader.string("Name"),
                readIndexKey(reader, definitions),
                readProjection(reader),
                new SecondaryIndex.State(
                        reader.constant("Status", IndexStatus.class), reader.bool("Backfilling")),
                readThroughput(reader.record("Throughput")),
                reader.has("IndexId")
                        ? new SecondaryIndex.Placement(
                                new TableId(reader.number("IndexId")),
                                reader.records("Partitions", TableDescriptorCodec::readPartition))
                        : SecondaryIndex.Placement.NONE,
                reader.has("Vector")
                        ? Optional.of(readVector(reader.record("Vector"), definitions))
                        : Optional.empty());
    }

    private static IndexKeySchema readIndexKey(
            FieldReader reader, Map<String, ScalarType> definitions) {
        return new IndexKeySchema(
                keyAttributes(definitions, reader.strings("PartitionKey")),
                keyAttributes(definitions, reader.strings("SortKey")));
    }

    private static IndexProjection readProjection(FieldReader reader) {
        return new IndexProjection(
                reader.constant("ProjectionType", ProjectionType.class),
                reader.strings("NonKeyAttributes"));
    }

    private static List<String> names(List<KeyAttribute> attributes) {
        List<String> names = new ArrayList<>(attributes.size());
        for (KeyAttribute attribute : attributes) {
            names.add(attribute.name());
        }
        return names;
    }

    private static List<KeyAttribute> keyAttributes(
            Map<String, ScalarType> definitions, List<String> names) {
        List<KeyAttribute> attributes = new ArrayList<>(names.size());
        for (String name : names) {
            attributes.add(keyAttribute(definitions, name));
        }
        return attributes;
    }

    private static FieldWriter throughput(Throughput throughput) {
        ThroughputChanges changes = throughput.changes();
        return new FieldWriter()
                .number("ReadUnits", throughput.provisioned().readUnits())
                .number("WriteUnits", throughput.provisioned().writeUnits())
                .number("LastIncreaseMillis", changes.lastIncreaseMillis())
                .number("LastDecreaseMillis", changes.lastDecreaseMillis())
                .number("DecreasesThatDay", changes.decreasesThatDay())
                .number("LeftAfterDecrease", changes.leftAfterDecrease())
                .number("MaxReadUnits", throughput.limits().readUnits())
                .number("MaxWriteUnits", throughput.limits().writeUnits())
                .number("WarmReadUnits", throughput.warm().readUnits())
                .number("WarmWriteUnits", throughput.warm().writeUnits());
    }

    private static Throughput readThroughput(FieldReader reader) {
        return new Throughput(
                new ProvisionedThroughput(reader.number("ReadUnits"), reader.number("WriteUnits")),
                new ThroughputChanges(
                        reader.numberIfPresent("LastIncreaseMillis"),
                        reader.numberIfPresent("LastDecreaseMillis"),
                        reader.integer("DecreasesThatDay"),
                        reader.integer("LeftAfterDecrease")),
                new ThroughputLimits(
                        reader.numberIfPresent("MaxReadUnits"),
                        reader.numberIfPresent("MaxWriteUnits")),
                new ProvisionedThroughput(
                        reader.number("WarmReadUnits"), reader.number("WarmWriteUnits")));
    }

    private static void writeSettings(FieldWriter writer, TableSettings settings) {
        TableSettings.Billing billing = settings.billing();
        writer.constant("BillingMode", billing.mode())
                .number("OnDemandSinceMillis", billing.onDemandSinceMillis())
                .record("Throughput", throughput(billing.throughput()));
        TableSettings.Storage storage = settings.storage();
        writer.string("TableClass", nameOf(storage.tableClass()))
                .number("TableClassChangedAtMillis", storage.classChangedAtMillis())
                .string("KmsKeyArn", storage.encryption().keyArn());
        Encryption.Change change = storage.encryption().change();
        if (change != null) {
            writer.record(
                    "EncryptionChange", new FieldWriter().string("KmsKeyArn", change.keyArn()));
        }
        writeStream(writer, settings.stream());
        writeTimeToLive(writer, settings.timeToLive());
        GlobalTableCodec.write(writer, settings.global());
        GlobalTableCodec.writeFormer(writer, settings.former());
        FieldWriter tags = new FieldWriter();
        settings.tags().forEach(tags::string);
        writer.bool("DeletionProtection", settings.deletionProtection()).record("Tags", tags);
        writeRecovery(writer, settings.recovery());
        writeRestore(writer, settings.restore());
        TableSettings.Restored restored = settings.restored();
        if (restored != null) {
            FieldWriter ended = new FieldWriter().number("EndedMillis", restored.endedMillis());
            writeRestore(ended, restored.restore());
            writer.record("Restored", ended);
        }
        PolicyRevisions policies = settings.policies();
        if (!policies.equals(PolicyRevisions.NONE)) {
            writer.record(
                    "PolicyRevisions",
                    new FieldWriter()
                            .number("Version", policies.version())
                            .number("Table", policies.ofTable())
                            .number("Stream", policies.ofStream())
                            .number("StreamTags", policies.ofStreamTags()));
        }
        if (!settings.insights().isEmpty()) {
            writer.records(
                    "Insights",
                    List.copyOf(settings.insights().entrySet()),
                    (field, entry) ->
                            field.string("IndexName", entry.getKey())
                                    .constant("Mode", entry.getValue().mode())
                                    .number("SinceMillis", entry.getValue().sinceMillis()));
        }
    }

    private static void writeRecovery(FieldWriter writer, @Nullable PointInTimeRecovery recovery) {
        if (recovery != null) {
            writer.record(
                    "PointInTimeRecovery",
                    new FieldWriter()
                            .number("PeriodDays", recovery.periodDays())
                            .number("SinceMillis", recovery.sinceMillis()));
        }
    }

    private static @Nullable PointInTimeRecovery readRecovery(FieldReader reader) {
        if (!reader.has("PointInTimeRecovery")) {
            return null;
        }
        FieldReader recovery = reader.record("PointInTimeRecovery");
        return new PointInTimeRecovery(
                recovery.integer("PeriodDays"), recovery.number("SinceMillis"));
    }

    private static void writeRestore(FieldWriter writer, @Nullable Restore restore) {
        if (restore != null) {
            writer.record(
                    "Restore",
                    writeOrigin(new FieldWriter(), restore.origin())
                            .number("SourceId", restore.source().value())
                            .string("SourceName", restore.sourceName())
                            .number("AtMillis", restore.atMillis())
                            .constant("Phase", restore.phase()));
        }
    }

    private static @Nullable Restore readRestore(FieldReader reader) {
        if (!reader.has("Restore")) {
            return null;
        }
        FieldReader restore = reader.record("Restore");
        return new Restore(
                new TableId(restore.number("SourceId")),
                restore.string("SourceName"),
                restore.number("AtMillis"),
                restore.constant("Phase", Restore.Phase.class),
                readOrigin(restore));
    }

    private static FieldWriter writeOrigin(FieldWriter restore, Restore.Origin origin) {
        return switch (origin) {
            case Restore.PointInTime _ -> restore;
            case Restore.OldCluster(OldEpoch old) -> restore.record("OldCluster", old.write());
            case Restore.Import _ -> restore.record("Import", new FieldWriter());
            case Restore.FromBackup backup -> {
                FieldWriter fields =
                        new FieldWriter()
                                .string("Id", backup.backupId())
                                .number("Epoch", backup.epoch());
                backup.old().ifPresent(old -> fields.record("OldCluster", old.write()));
                yield restore.record("Backup", fields);
            }
        };
    }

    private static Restore.Origin readOrigin(FieldReader restore) {
        if (restore.has("OldCluster")) {
            return new Restore.OldCluster(OldEpoch.read(restore.record("OldCluster")));
        }
        if (restore.has("Import")) {
            return new Restore.Import();
        }
        if (restore.has("Backup")) {
            FieldReader backup = restore.record("Backup");
            return new Restore.FromBackup(
                    backup.string("Id"),
                    backup.number("Epoch"),
                    backup.has("OldCluster")
                            ? Optional.of(OldEpoch.read(backup.record("OldCluster")))
                            : Optional.empty());
        }
        return new Restore.PointInTime();
    }

    private static void writeStream(FieldWriter writer, TableSettings.@Nullable Stream stream) {
        if (stream != null) {
            writer.record(
                    "Stream",
                    new FieldWriter()
                            .bool("Enabled", stream.enabled())
                            .constant("ViewType", stream.viewType())
                            .string("Label", stream.label()));
        }
    }

    private static void writeTimeToLive(
            FieldWriter writer, TableSettings.@Nullable TimeToLive timeToLive) {
        if (timeToLive != null) {
            writer.record(
                    "TimeToLive",
                    new FieldWriter()
                            .bool("Enabled", timeToLive.enabled())
                            .string("AttributeName", timeToLive.attributeName())
                            .number("ChangedAtMillis", timeToLive.changedAtMillis()));
        }
    }

    private static @Nullable String nameOf(@Nullable TableClass tableClass) {
        return tableClass == null ? null : tableClass.name();
    }

    private static TableSettings readSettings(FieldReader reader) {
        SequencedMap<String, String> tags = new LinkedHashMap<>();
        for (Map.Entry<String, AttributeValue> tag : reader.map("Tags").entrySet()) {
            tags.put(tag.getKey(), FieldReader.stringOf("Tags", tag.getValue()));
        }
        return new TableSettings(
                new TableSettings.Billing(
                        reader.constant("BillingMode", BillingMode.class),
                        readThroughput(reader.record("Throughput")),
                        reader.numberIfPresent("OnDemandSinceMillis")),
                new TableSettings.Storage(
                        reader.has("TableClass")
                                ? reader.constant("TableClass", TableClass.class)
                                : null,
                        reader.numberIfPresent("TableClassChangedAtMillis"),
                        readEncryption(reader)),
                readStream(reader),
                readTimeToLive(reader),
                reader.bool("DeletionProtection"),
                tags,
                readRecovery(reader),
                readRestore(reader),
                reader.has("Restored") ? readRestored(reader.record("Restored")) : null,
                GlobalTableCodec.read(reader),
                GlobalTableCodec.readFormer(reader),
                readInsights(reader),
                readPolicies(reader));
    }

    private static PolicyRevisions readPolicies(FieldReader reader) {
        if (!reader.has("PolicyRevisions")) {
            return PolicyRevisions.NONE;
        }
        FieldReader of = reader.record("PolicyRevisions");
        return new PolicyRevisions(
                of.number("Version"),
                of.number("Table"),
                of.number("Stream"),
                of.number("StreamTags"));
    }

    private static SequencedMap<String, Insights> readInsights(FieldReader reader) {
        SequencedMap<String, Insights> insights = new LinkedHashMap<>();
        if (reader.has("Insights")) {
            reader.records(
                    "Insights",
                    field ->
                            insights.put(
                                    field.string("IndexName"),
                                    new Insights(
                                            field.constant("Mode", Insights.Mode.class),
                                            field.number("SinceMillis"))));
        }
        return insights;
    }

    private static TableSettings.Restored readRestored(FieldReader restored) {
        Restore restore = readRestore(restored);
        if (restore == null) {
            throw new MalformedEncodingException("missing: Restore");
        }
        return new TableSettings.Restored(restore, restored.number("EndedMillis"));
    }

    private static Encryption readEncryption(FieldReader reader) {
        return new Encryption(
                reader.stringIfPresent("KmsKeyArn"),
                reader.has("EncryptionChange")
                        ? new Encryption.Change(
                                reader.record("EncryptionChange").stringIfPresent("KmsKeyArn"))
                        : null);
    }

    private static TableSettings.@Nullable Stream readStream(FieldReader reader) {
        if (!reader.has("Stream")) {
            return null;
        }
        FieldReader stream = reader.record("Stream");
        return new TableSettings.Stream(
                stream.bool("Enabled"),
                stream.constant("ViewType", StreamViewType.class),
                stream.string("Label"));
    }

    private static TableSettings.@Nullable TimeToLive readTimeToLive(FieldReader reader) {
        if (!reader.has("TimeToLive")) {
            return null;
        }
        FieldReader timeToLive = reader.record("TimeToLive");
        return new TableSettings.TimeToLive(
                timeToLive.bool("Enabled"),
                timeToLive.string("AttributeName"),
                timeToLive.number("ChangedAtMillis"));
    }

    private static void writePartition(FieldWriter writer, PartitionDescriptor partition) {
        PlacementKey to = partition.range().to();
        writer.number("PartitionId", partition.partitionId())
                .number("GroupId", partition.groupId())
                .bytes("From", partition.range().from().bytes());
        if (to != null) {
            writer.bytes("To", to.bytes());
        }
        writer.records("Members", partition.members(), TableDescriptorCodec::writeMember);
    }

    private static PartitionDescriptor readPartition(FieldReader reader) {
        @Nullable PlacementKey to = reader.has("To") ? new PlacementKey(reader.bytes("To")) : null;
        return new PartitionDescriptor(
                reader.number("PartitionId"),
                new KeyRange(new PlacementKey(reader.bytes("From")), to),
                reader.number("GroupId"),
                reader.records("Members", TableDescriptorCodec::readMember));
    }

    private static void writeMember(FieldWriter writer, MemberDescriptor member) {
        BinaryWriter node = new BinaryWriter(2 * Long.BYTES);
        node.writeFixed64(member.nodeHigh());
        node.writeFixed64(member.nodeLow());
        writer.bytes("Node", node.toBytes()).constant("Role", member.role());
    }

    private static MemberDescriptor readMember(FieldReader reader) {
        Bytes bytes = reader.bytes("Node");
        BinaryReader node = new BinaryReader(bytes);
        MemberDescriptor member =
                new MemberDescriptor(
                        node.readFixed64(),
                        node.readFixed64(),
                        reader.constant("Role", MemberDescriptor.Role.class));
        node.expectEnd();
        return member;
    }
}
