package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.expression.Comparator;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.Operand;
import dev.stator.model.expression.Projection;
import dev.stator.model.key.ItemCollection;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableDescriptorCodec;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the items of the system group. This is a stored format: every earlier version must stay
 * readable.
 *
 * <pre>
 * pk "table"    sk account "/" name    a table: TableDescriptorCodec's attributes, and
 *                                      RecordVersion, WriteId, Unhosted, OnDemandSwitches,
 *                                      Policy (none once deleted), PolicyRevision;
 *                                      PolicyEvaluated (true) if it was put at level 10 or later;
 *                                      Streams (StreamItems) if it has any; Undefined (true)
 *                                      while partitions may not know its definition;
 *                                      NextStream (Tags and Policy as in StreamItems) while
 *                                      a cluster's restore loads it, from level 11 on;
 *                                      Splits (PlannedSplit) while any is in progress.
 *                                      From feature level 6 on, a table that has changed has
 *                                      Pages (PartItems) in place of its partitions and their
 *                                      stream shards
 * pk "part"                            a partition, or a page that names partitions: PartItems
 * pk "dropped"  sk account "/" name "/" table identifier
 *                                      a deleted table whose streams are still readable; the
 *                                      attributes of a table
 * pk "level"    sk "cluster"           Level (FeatureLevel), WriteId; no item at the first level;
 *                                      NamedSinceMillis (ClusterLevel) from level 9 on
 * pk "nodes"    sk "cluster"           Nodes (NodeItems), RecordVersion, WriteId; no item while
 *                                      the nodes are the initial nodes
 * pk "events"   sk "cluster"           Events (EventList), RecordVersion, WriteId
 * pk "archive"  sk "epoch"             Epoch, SinceMillis, Cause, HasManifest, Tokens
 *                                      (EpochRecord), RecordVersion, WriteId; from level 9 on
 * pk "jobs"     sk "cluster"           Jobs (JobList), RecordVersion, WriteId; from level 9 on
 * pk "backup"   sk account "/" name "/backup/" identifier
 *                                      Backup (StoredFormat), RecordVersion, WriteId; from
 *                                      level 9 on
 * pk "transfer" sk identifier, in 16 hexadecimal digits
 *                                      Transfer (StoredFormat), RecordVersion, WriteId; from
 *                                      level 9 on
 * pk "throttling" sk "cluster"         Setting (ThrottlingSetting), RecordVersion, WriteId; from
 *                                      level 9 on, once an operator has changed it
 * pk "counter"  sk "ids"               NextTable, NextGroup, RecordVersion, WriteId
 * </pre>
 *
 * From level 10 on, backups, imports, exports and jobs have a FormatVersion. WriteId names the
 * write that stored the item. By it a writer finds out whether a write with an unknown outcome took
 * effect.
 */
public final class SystemItems {
    /** The id of the table whose only partition is the system group. */
    public static final long TABLE = 0;

    static final String PARTITION_KEY = "pk";
    static final String SORT_KEY = "sk";
    public static final List<String> KEY_NAMES = List.of(PARTITION_KEY, SORT_KEY);
    public static final Projection TABLE_NAMES =
            new Projection(List.of(DocumentPath.of("TableName")));

    private static final AttributeValue.S TABLES = new AttributeValue.S("table");
    private static final AttributeValue.S DROPPED = new AttributeValue.S("dropped");
    private static final AttributeValue.S COUNTERS = new AttributeValue.S("counter");
    private static final AttributeValue.S LEVELS = new AttributeValue.S("level");
    private static final AttributeValue.S NODE_LIST = new AttributeValue.S("nodes");
    private static final AttributeValue.S EVENT_LIST = new AttributeValue.S("events");
    private static final AttributeValue.S CLUSTER = new AttributeValue.S("cluster");
    private static final AttributeValue.S IDS = new AttributeValue.S("ids");
    private static final String TABLE_ID = "TableId";
    private static final String TABLE_NAME = "TableName";
    static final String RECORD_VERSION = "RecordVersion";
    static final String WRITE_ID = "WriteId";
    private static final String UNHOSTED = "Unhosted";
    private static final String GROUP = "Group";
    static final String NODE = "Node";
    private static final String ON_DEMAND_SWITCHES = "OnDemandSwitches";
    private static final String POLICY = "Policy";
    private static final String POLICY_REVISION = "PolicyRevision";
    private static final String POLICY_EVALUATED = "PolicyEvaluated";
    private static final String STREAMS = "Streams";
    private static final String NEXT_STREAM = "NextStream";
    private static final String UNDEFINED = "Undefined";
    private static final String SPLITS = "Splits";
    private static final String LEVEL = "Level";
    private static final String NAMED_SINCE = "NamedSinceMillis";
    private static final String NODES = "Nodes";
    private static final String EVENTS = "Events";
    private static final String NEXT_TABLE = "NextTable";
    private static final String NEXT_GROUP = "NextGroup";

    static final PlacementKey COUNTERS_KEY = PlacementKey.of(COUNTERS, IDS);

    /** The condition that the item does not exist. */
    static final Condition ABSENT =
            new Condition.AttributeNotExists(DocumentPath.of(PARTITION_KEY));

    static final RecordFormat<ClusterLevel> LEVEL_FORMAT =
            new RecordFormat<>(
                    PlacementKey.of(LEVELS, CLUSTER),
                    ClusterLevel.FIRST,
                    SystemItems::decodeLevel,
                    SystemItems::encodeLevel,
                    level -> hasLevel(level.number()));
    static final RecordFormat<EventList> EVENTS_FORMAT =
            new RecordFormat<>(
                    PlacementKey.of(EVENT_LIST, CLUSTER),
                    EventList.NONE,
                    SystemItems::decodeEvents,
                    SystemItems::encode,
                    events -> hasVersion(events.version()));
    static final RecordFormat<Counters> COUNTERS_FORMAT =
            new RecordFormat<>(
                    COUNTERS_KEY,
                    Counters.FIRST,
                    SystemItems::decodeCounters,
                    SystemItems::encode,
                    counters -> hasVersion(counters.version()));

    private SystemItems() {}

    static RecordFormat<NodeList> nodesFormat(List<ClusterNode> initialNodes) {
        return new RecordFormat<>(
                PlacementKey.of(NODE_LIST, CLUSTER),
                new NodeList(0, initialNodes),
                SystemItems::decodeNodes,
                SystemItems::encode,
                nodes -> hasVersion(nodes.version()));
    }

    /** Returns a table's sort key, which orders by account and then by the name's UTF-8 bytes. */
    public static String sortKey(String accountId, String tableName) {
        return accountId + "/" + tableName;
    }

    public static PlacementKey tableKey(String sortKey) {
        return PlacementKey.of(TABLES, new AttributeValue.S(sortKey));
    }

    public static KeyRange allTables() {
        return ItemCollection.of(TABLES).all();
    }

    /** Returns the key of a dropped table. It holds the identifier, because names are reused. */
    static PlacementKey droppedKey(TableRecord record) {
        return PlacementKey.of(DROPPED, new AttributeValue.S(droppedSortKey(record)));
    }

    private static String droppedSortKey(TableRecord record) {
        TableDescriptor table = record.table();
        return sortKey(table.accountId(), table.name()) + "/" + table.id().value();
    }

    static KeyRange allDropped() {
        return ItemCollection.of(DROPPED).all();
    }

    /** Returns the key of an item that was read. */
    static PlacementKey keyOf(Item item) {
        return PlacementKey.of(
                new AttributeValue.S(string(item, PARTITION_KEY)),
                new AttributeValue.S(sortKey(item)));
    }

    /** Returns the key range of an account's tables whose names follow the given one. */
    public static Optional<KeyRange> tablesOf(String accountId, Optional<String> startAfter) {
        ItemCollection tables = ItemCollection.of(TABLES);
        KeyRange all = tables.beginsWith(new AttributeValue.S(sortKey(accountId, "")));
        if (startAfter.isEmpty()) {
            return Optional.of(all);
        }
        String after = sortKey(accountId, startAfter.get());
        return all.intersect(tables.greaterThan(new AttributeValue.S(after)));
    }

    /**
     * @param parts the items that hold the table's partitions; none if its own item holds them
     */
    static Item encode(TableRecord record, TableParts parts, String writeId) {
        if (parts.pages().isEmpty()) {
            return encode(record, writeId);
        }
        List<StreamRecord> streams =
                record.streams().stream().map(stream -> stream.with(List.of())).toList();
        AttributesBuilder item = new AttributesBuilder(32);
        encode(record.withParts(record.table().header(), streams), writeId)
                .attributes()
                .forEach(item::put);
        item.put(PartItems.PAGES, PartItems.encode(parts.pages()));
        return item.toItem();
    }

    /** Encodes a table with all its partitions in one item. */
    static Item encode(TableRecord record, String writeId) {
        AttributesBuilder item = new AttributesBuilder(32);
        item.put(PARTITION_KEY, TABLES);
        item.put(
                SORT_KEY,
                new AttributeValue.S(sortKey(record.table().accountId(), record.table().name())));
        TableDescriptorCodec.toItem(record.table()).attributes().forEach(item::put);
        item.put(RECORD_VERSION, number(record.version()));
        item.put(WRITE_ID, new AttributeValue.S(writeId));
        List<AttributeValue> unhosted = new ArrayList<>();
        for (GroupReplica replica : record.unhosted()) {
            AttributesBuilder entry = new AttributesBuilder(2);
            entry.put(GROUP, number(replica.group().value()));
            entry.put(NODE, new AttributeValue.B(encode(replica.node())));
            unhosted.add(entry.toMap());
        }
        item.put(UNHOSTED, new AttributeValue.L(unhosted));
        List<AttributeValue> switches = new ArrayList<>();
        for (Long millis : record.onDemandSwitches()) {
            switches.add(number(millis));
        }
        item.put(ON_DEMAND_SWITCHES, new AttributeValue.L(switches));
        putPolicy(record.policy(), item);
        if (!record.streams().isEmpty()) {
            item.put(STREAMS, StreamItems.encode(record.streams()));
        }
        if (!record.ofNextStream().equals(StreamResource.NONE)) {
            AttributesBuilder next = new AttributesBuilder();
            StreamItems.putResource(record.ofNextStream(), next);
            item.put(NEXT_STREAM, next.toMap());
        }
        if (!record.isDefined()) {
            item.put(UNDEFINED, new AttributeValue.Bool(true));
        }
        if (!record.splits().isEmpty()) {
            item.put(
                    SPLITS,
                    new AttributeValue.L(
                            record.splits().stream().map(PlannedSplit::encode).toList()));
        }
        record.unknown().attributes().forEach(item::put);
        return item.toItem();
    }

    /** Encodes the item of a dropped table. */
    static Item encodeDropped(TableRecord record, TableParts parts, String writeId) {
        AttributesBuilder item = new AttributesBuilder(32);
        encode(record, parts, writeId).attributes().forEach(item::put);
        item.put(PARTITION_KEY, DROPPED);
        item.put(SORT_KEY, new AttributeValue.S(droppedSortKey(record)));
        return item.toItem();
    }

    static void putPolicy(@Nullable ResourcePolicy policy, AttributesBuilder item) {
        if (policy != null) {
            item.put(POLICY_REVISION, number(policy.revision()));
            if (policy.isEvaluated()) {
                item.put(POLICY_EVALUATED, new AttributeValue.Bool(true));
            }
            if (policy.document() != null) {
                item.put(POLICY, new AttributeValue.S(policy.document()));
            }
        }
    }

    public static @Nullable ResourcePolicy policy(Item item) {
        return item.get(POLICY_REVISION) == null
                ? null
                : new ResourcePolicy(
                        item.get(POLICY) == null ? null : string(item, POLICY),
                        number(item, POLICY_REVISION),
                        item.get(POLICY_EVALUATED) != null);
    }

    /**
     * Decodes a table's item. The result lacks the partitions if they are items of their own.
     *
     * @throws MalformedEncodingException if the item has another form
     */
    public static TableRecord decodeTable(Item item) {
        List<GroupReplica> unhosted = new ArrayList<>();
        for (AttributeValue element : list(item, UNHOSTED)) {
            if (!(element instanceof AttributeValue.M(var entries))) {
                throw new MalformedEncodingException("not a replica");
            }
            Item entry = new Item(entries);
            unhosted.add(new GroupReplica(new GroupId(number(entry, GROUP)), node(entry)));
        }
        List<Long> switches = new ArrayList<>();
        for (AttributeValue element : list(item, ON_DEMAND_SWITCHES)) {
            switches.add(number(ON_DEMAND_SWITCHES, element));
        }
        TableRecord record =
                new TableRecord(
                        TableDescriptorCodec.fromItem(item),
                        number(item, RECORD_VERSION),
                        unhosted,
                        switches,
                        policy(item),
                        StreamItems.decode(list(item, STREAMS)),
                        item.get(NEXT_STREAM) instanceof AttributeValue.M(var next)
                                ? StreamItems.resource(new Item(next))
                                : StreamResource.NONE,
                        item.get(UNDEFINED) == null,
                        list(item, SPLITS).stream().map(PlannedSplit::decode).toList(),
                        Item.EMPTY);
        return record.withUnknown(unknown(item, encode(record, "")));
    }

    /** Returns the attributes of an item that this version does not write. */
    private static Item unknown(Item item, Item known) {
        AttributesBuilder unknown = new AttributesBuilder();
        item.attributes()
                .forEach((name, value) -> {
                    if (known.get(name) == null && !name.equals(PartItems.PAGES)) {
                        unknown.put(name, value);
                    }
                });
        return unknown.toItem();
    }

    public static String sortKey(Item item) {
        return string(item, SORT_KEY);
    }

    public static String tableName(Item item) {
        return string(item, TABLE_NAME);
    }

    static String writeId(Item item) {
        return string(item, WRITE_ID);
    }

    static Item encode(Counters counters, String writeId) {
        AttributesBuilder item = new AttributesBuilder();
        item.put(PARTITION_KEY, COUNTERS);
        item.put(SORT_KEY, IDS);
        item.put(NEXT_TABLE, number(counters.nextTable()));
        item.put(NEXT_GROUP, number(counters.nextGroup()));
        item.put(RECORD_VERSION, number(counters.version()));
        item.put(WRITE_ID, new AttributeValue.S(writeId));
        return item.toItem();
    }

    static Counters decodeCounters(Item item) {
        return new Counters(
                number(item, NEXT_TABLE), number(item, NEXT_GROUP), number(item, RECORD_VERSION));
    }

    static Item encodeLevel(ClusterLevel level, String writeId) {
        AttributesBuilder item = new AttributesBuilder();
        item.put(PARTITION_KEY, LEVELS);
        item.put(SORT_KEY, CLUSTER);
        item.put(LEVEL, number(level.number()));
        level.namedSinceMillis().ifPresent(millis -> item.put(NAMED_SINCE, number(millis)));
        item.put(WRITE_ID, new AttributeValue.S(writeId));
        return item.toItem();
    }

    static ClusterLevel decodeLevel(Item item) {
        return new ClusterLevel(
                Math.toIntExact(number(item, LEVEL)),
                item.get(NAMED_SINCE) == null
                        ? OptionalLong.empty()
                        : OptionalLong.of(number(item, NAMED_SINCE)));
    }

    static Item encode(NodeList nodes, String writeId) {
        AttributesBuilder item = new AttributesBuilder();
        item.put(PARTITION_KEY, NODE_LIST);
        item.put(SORT_KEY, CLUSTER);
        item.put(NODES, NodeItems.encode(nodes.nodes()));
        item.put(RECORD_VERSION, number(nodes.version()));
        item.put(WRITE_ID, new AttributeValue.S(writeId));
        return item.toItem();
    }

    static NodeList decodeNodes(Item item) {
        return new NodeList(number(item, RECORD_VERSION), NodeItems.decode(list(item, NODES)));
    }

    static Item encode(EventList events, String writeId) {
        AttributesBuilder item = new AttributesBuilder();
        item.put(PARTITION_KEY, EVENT_LIST);
        item.put(SORT_KEY, CLUSTER);
        item.put(EVENTS, events.encode());
        item.put(RECORD_VERSION, number(events.version()));
        item.put(WRITE_ID, new AttributeValue.S(writeId));
        return item.toItem();
    }

    static EventList decodeEvents(Item item) {
        return new EventList(number(item, RECORD_VERSION), EventList.decode(list(item, EVENTS)));
    }

    /** Returns the condition that an item has this version; zero stands for no item. */
    static Condition hasVersion(long version) {
        return version == 0 ? ABSENT : equal(RECORD_VERSION, version);
    }

    /** Returns the condition that this level is in force. */
    private static Condition hasLevel(int level) {
        return level == FeatureLevel.FIRST ? ABSENT : equal(LEVEL, level);
    }

    /** Returns the condition that the item still holds this version of this table. */
    static Condition unchanged(TableRecord record) {
        return new Condition.And(
                List.of(
                        equal(TABLE_ID, record.id().value()),
                        equal(RECORD_VERSION, record.version())));
    }

    /** Returns the condition that the item does not exist, or holds an earlier version. */
    static Condition before(TableRecord record) {
        Condition earlier =
                new Condition.Comparison(
                        Comparator.LT,
                        new Operand.Path(DocumentPath.of(RECORD_VERSION)),
                        new Operand.Constant(number(record.version())));
        return new Condition.Or(List.of(ABSENT, earlier));
    }

    private static Condition equal(String attribute, long value) {
        return new Condition.Comparison(
                Comparator.EQ,
                new Operand.Path(DocumentPath.of(attribute)),
                new Operand.Constant(number(value)));
    }

    static AttributeValue.N number(long value) {
        return new AttributeValue.N(DecimalNumber.of(value));
    }

    static long number(Item item, String name) {
        AttributeValue value = item.get(name);
        if (value == null) {
            throw new MalformedEncodingException("missing: " + name);
        }
        return number(name, value);
    }

    static long number(String name, AttributeValue value) {
        if (value instanceof AttributeValue.N(DecimalNumber number)) {
            return number.value().longValueExact();
        }
        throw new MalformedEncodingException("not a number: " + name);
    }

    static String string(Item item, String name) {
        if (item.get(name) instanceof AttributeValue.S(String text)) {
            return text;
        }
        throw new MalformedEncodingException("not a string: " + name);
    }

    /** Returns the elements of a list; none if an older version did not write the attribute. */
    static List<AttributeValue> list(Item item, String name) {
        return switch (item.get(name)) {
            case null -> List.of();
            case AttributeValue.L(List<AttributeValue> elements) -> elements;
            default -> throw new MalformedEncodingException("not a list: " + name);
        };
    }

    static Bytes encode(NodeId node) {
        BinaryWriter writer = new BinaryWriter(2 * Long.BYTES);
        writer.writeFixed64(node.high());
        writer.writeFixed64(node.low());
        return writer.toBytes();
    }

    static NodeId node(Item item) {
        if (!(item.get(NODE) instanceof AttributeValue.B(Bytes bytes))) {
            throw new MalformedEncodingException("not a node");
        }
        BinaryReader reader = new BinaryReader(bytes);
        NodeId node = new NodeId(reader.readFixed64(), reader.readFixed64());
        reader.expectEnd();
        return node;
    }
}
