package dev.stator.protocol.messages;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.admin.ArchiveCall;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.admin.GroupCall;
import dev.stator.model.admin.JobCall;
import dev.stator.model.admin.MonitorCall;
import dev.stator.model.admin.NodeCall;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.PolicyRevisions;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.ForwardedRead;
import dev.stator.protocol.admin.AdminRequest.ForwardedToMonitor;
import dev.stator.protocol.admin.AdminRequest.ForwardedWrite;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.tables.TableChange;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Messages as text that shows everything, arrays included: two are equal exactly if their texts
 * are.
 */
public final class Described {
    private static final Set<Class<?>> NOT_LOOKED_INTO =
            Set.of(
                    RestorableSpans.class,
                    StoreValue.class,
                    TableDescriptor.class,
                    TableSchema.class,
                    SecondaryIndex.Placement.class,
                    AttributeValue.class,
                    Item.class,
                    PlacementKey.class);

    /**
     * The text of a record that the golden messages know under other names.
     *
     * @param wrapper the record around it that has no bytes of its own
     * @param members each is NAME=ACCESSOR, or one word for both
     */
    private record Renamed(Class<?> wrapper, String name, List<String> members) {}

    private static final Map<Class<?>, Renamed> RENAMED =
            Map.ofEntries(
                    request(
                            ForwardedWrite.class,
                            NodeCall.DrainNode.class,
                            "name=nodeName",
                            "leaves=drain"),
                    request(ForwardedWrite.class, NodeCall.RemoveNode.class, "name=nodeName"),
                    request(ForwardedWrite.class, NodeCall.ReplaceNode.class, "name=nodeName"),
                    request(ForwardedWrite.class, JobCall.CancelJob.class, "id=job"),
                    request(
                            ForwardedWrite.class,
                            JobCall.RestoreArchivedTable.class,
                            "accountId=account",
                            "tableName",
                            "targetName=targetTableName",
                            "atMillis"),
                    request(ForwardedRead.class, JobCall.ListJobs.class),
                    request(ForwardedRead.class, ControlCall.ListEvents.class),
                    request(
                            ForwardedRead.class,
                            ArchiveCall.DescribeArchive.class,
                            "checksObjects=checkObjects",
                            "afterTable=startAfter"),
                    request(
                            ForwardedRead.class,
                            GroupCall.DescribeHeat.class,
                            "accountId=account",
                            "table",
                            "seconds"),
                    request(ForwardedToMonitor.class, MonitorCall.ListAlarms.class),
                    request(
                            ForwardedToMonitor.class,
                            MonitorCall.DescribeDiagnostics.class,
                            "node=nodeName"),
                    request(
                            ForwardedToMonitor.class,
                            MonitorCall.DescribeNodeMetrics.class,
                            "node=nodeName",
                            "seconds"),
                    request(
                            ForwardedToMonitor.class,
                            MonitorCall.DescribeTableMetrics.class,
                            "accountId=account",
                            "tableName=table",
                            "seconds"),
                    Map.entry(
                            ControlCall.Events.class,
                            new Renamed(
                                    AdminResponse.Answered.class,
                                    "AdminMessage.AdminResponse.Events",
                                    List.of("events"))),
                    part(
                            ControlCall.ListedEvent.class,
                            "AdminMessage.ClusterEvent",
                            "atMillis",
                            "text=event"),
                    part(
                            MonitorCall.RunningProcess.class,
                            "ProcessReport",
                            "http=httpAddress",
                            "version",
                            "uptimeSeconds",
                            "featureLevel",
                            "processors",
                            "memoryBudgetBytes",
                            "nodes"));

    private static final Map<Class<?>, Set<String>> KINDS = new ConcurrentHashMap<>();

    private static final Map<Class<?>, RecordComponent[]> COMPONENTS = new ConcurrentHashMap<>();

    private Described() {}

    private static Map.Entry<Class<?>, Renamed> request(
            Class<?> wrapper, Class<?> call, String... members) {
        String name = "AdminMessage.AdminRequest." + call.getSimpleName();
        return Map.entry(call, new Renamed(wrapper, name, List.of(members)));
    }

    private static Map.Entry<Class<?>, Renamed> part(
            Class<?> type, String name, String... members) {
        return Map.entry(type, new Renamed(Void.class, name, List.of(members)));
    }

    /** Reflection creates them again for each call, which takes most of a test's time. */
    static RecordComponent[] components(Class<?> record) {
        return COMPONENTS.computeIfAbsent(record, Class::getRecordComponents);
    }

    public static String text(@Nullable Object value) {
        return switch (value) {
            case null -> "null";
            case byte[] bytes -> "x" + HexFormat.of().formatHex(bytes);
            case StoreValue stored -> text(stored.toArray());
            case String text -> quoted(text);
            case Optional<?> optional ->
                    optional.map(inner -> "[" + text(inner) + "]").orElse("[]");
            case Enum<?> constant -> name(constant);
            case Item item -> "Item(attributes=" + text(item.attributes()) + ")";
            case AttributeValue attribute -> attribute.typeName() + ":" + record(attribute);
            case AdminRequest.Forwarded outer when hides(outer, outer.call()) -> text(outer.call());
            case ForwardedToMonitor outer when hides(outer, outer.call()) -> text(outer.call());
            case AdminResponse.Answered outer when hides(outer, outer.answer()) ->
                    text(outer.answer());
            case Record record -> record(record);
            case Iterable<?> many -> {
                StringBuilder list = new StringBuilder("[");
                many.forEach(element ->
                        list.append(list.length() > 1 ? ", " : "").append(text(element)));
                yield list.append("]").toString();
            }
            case Map<?, ?> map -> {
                StringBuilder entries = new StringBuilder("{");
                map.forEach((key, inner) ->
                        entries.append(entries.length() > 1 ? ", " : "")
                                .append(text(key))
                                .append("=")
                                .append(text(inner)));
                yield entries.append("}").toString();
            }
            default -> value.toString();
        };
    }

    private static boolean hides(Object outer, Object inner) {
        Renamed renamed = RENAMED.get(inner.getClass());
        return renamed != null && renamed.wrapper() == outer.getClass();
    }

    private static String record(Object record, Renamed renamed) {
        StringJoiner text = new StringJoiner(", ", renamed.name() + "(", ")");
        for (String member : renamed.members()) {
            List<String> names = List.of(member.split("=", -1));
            try {
                Object value = record.getClass().getMethod(names.getLast()).invoke(record);
                if (!isOmitted(names.getFirst(), value)) {
                    text.add(names.getFirst() + "=" + text(value));
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + member, e);
            }
        }
        return text.toString();
    }

    private static String record(Object record) {
        Renamed renamed = RENAMED.get(record.getClass());
        if (renamed != null) {
            return record(record, renamed);
        }
        StringBuilder text = new StringBuilder(name(record.getClass())).append("(");
        for (RecordComponent component : components(record.getClass())) {
            if (component.getType() == SecondaryIndex.Placement.class
                    || (component.getDeclaringRecord() == SecondaryIndex.Global.class
                            && component.getName().equals("vector"))) {
                continue; // An index that is asked for has no place yet.
            }
            try {
                component.getAccessor().setAccessible(true);
                if (isOmitted(component.getName(), component.getAccessor().invoke(record))) {
                    continue;
                }
                text.append(text.charAt(text.length() - 1) == '(' ? "" : ", ")
                        .append(component.getName())
                        .append("=")
                        .append(text(component.getAccessor().invoke(record)));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + component, e);
            }
        }
        return text.append(")").toString();
    }

    /** Whether a part of a node is as it was before messages had that part. */
    private static boolean isOmitted(String name, @Nullable Object value) {
        return NodeRoles.ALL.equals(value)
                || Tenant.NONE.equals(value)
                || GlobalTable.FormerReplicas.NONE.equals(value)
                || PolicyRevisions.NONE.equals(value)
                || RestorableSpans.NONE.equals(value)
                || (List.of("recovery", "restore", "restored", "global").contains(name)
                        && value == null)
                || (name.equals("rack") && "".equals(value))
                || (name.equals("clientUrl") && "".equals(value))
                || (List.of("blind", "isStrict", "ofWrites").contains(name)
                        && Objects.equals(value, false))
                || (List.of("waitMillis", "withheldBytes", "vectorBytes").contains(name)
                        && Objects.equals(value, 0))
                || (name.equals("insights") && Map.of().equals(value))
                || (List.of("indexUnits", "heldGroups").contains(name) && List.of().equals(value))
                || (List.of(
                                        "usage",
                                        "tableKeyId",
                                        "detail",
                                        "write",
                                        "vector",
                                        "search",
                                        "ranking",
                                        "afterTable",
                                        "lastTable")
                                .contains(name)
                        && Optional.empty().equals(value));
    }

    /** With the enclosing interface, such as {@code PartitionResponse.Got}. */
    private static String name(Class<?> type) {
        Renamed renamed = RENAMED.get(type);
        if (renamed != null) {
            return renamed.name();
        }
        // The golden messages have the names that these had as nested types.
        Class<?> outer =
                List.of(TableChange.class, AdminRequest.class, AdminResponse.class).contains(type)
                        ? AdminMessage.class
                        : type.getEnclosingClass();
        return (outer == null ? "" : name(outer) + ".") + type.getSimpleName();
    }

    private static String name(Enum<?> constant) {
        return "<" + name(constant.getDeclaringClass()) + "." + constant.name() + ">";
    }

    /** One line, printable. */
    private static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("'");
        text.chars()
                .forEach(c ->
                        quoted.append(
                                c > ' ' && c < 0x7f
                                        ? String.valueOf((char) c)
                                        : "\\u%04x".formatted(c)));
        return quoted.append("'").toString();
    }

    /**
     * What all records and constants that a value can be made of begin with in its text. Tables and
     * attribute values are not looked into: their codecs have tests of their own.
     */
    public static Set<String> kinds(Class<?> type) {
        return KINDS.computeIfAbsent(
                type,
                asked -> {
                    Set<String> kinds = new LinkedHashSet<>();
                    addKinds(asked, kinds, new LinkedHashSet<>());
                    return Collections.unmodifiableSet(kinds);
                });
    }

    private static void addKinds(Class<?> type, Set<String> kinds, Set<Class<?>> seen) {
        if (!seen.add(type)
                || !type.getName().startsWith("dev.stator.")
                || NOT_LOOKED_INTO.contains(type)) {
            return;
        }
        if (type.isEnum()) {
            for (Object constant : type.getEnumConstants()) {
                kinds.add(name((Enum<?>) constant));
            }
        } else if (type.isSealed()) {
            List.of(type.getPermittedSubclasses())
                    .forEach(permitted -> addKinds(permitted, kinds, seen));
        } else if (type.isRecord()) {
            if (type != ForwardedToMonitor.class) { // It never has bytes of its own.
                kinds.add(name(type) + "(");
            }
            for (RecordComponent component : type.getRecordComponents()) {
                addKinds(component.getType(), kinds, seen);
                if (component.getGenericType() instanceof ParameterizedType generic) {
                    for (Type argument : generic.getActualTypeArguments()) {
                        if (argument instanceof Class<?> known) { // A wildcard says nothing.
                            addKinds(known, kinds, seen);
                        }
                    }
                }
            }
        }
    }
}
