package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.protocol.streams.StreamShardName;
import dev.stator.protocol.streams.StreamShardSequence;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Encodes the streams of a table within its item in the system group. This is a stored format:
 * every earlier version must stay readable.
 *
 * <pre>
 * Label, ViewType, Enabled, CreatedAtMillis
 * EndedAtMillis     only once all partitions know that the stream is disabled
 * Bounds            an entry for each partition, once all know the stream: SinceLsn, and UntilLsn
 *                   unless it is open. A partition that has had more than one shard also has
 *                     OpenedAtMillis                      of its first remaining shard
 *                     ParentGroup, ParentOpenedAtMillis   of the shard before that one
 *                     Later                               SinceLsn and OpenedAtMillis of the others
 *                   The entry is empty for a partition split off after the stream had ended
 * HasEnds           true once its table is deleted; from feature level 11 on
 * Tags              keys and values alternating, if there are any; from feature level 9 on
 * Policy, PolicyRevision, PolicyEvaluated   as for a table; from feature level 9 on
 * </pre>
 *
 * If the partitions are items of their own, Bounds is empty, and each partition holds its entry.
 */
final class StreamItems {
    private static final String LABEL = "Label";
    private static final String VIEW_TYPE = "ViewType";
    private static final String ENABLED = "Enabled";
    private static final String CREATED_AT = "CreatedAtMillis";
    private static final String ENDED_AT = "EndedAtMillis";
    private static final String BOUNDS = "Bounds";
    private static final String HAS_ENDS = "HasEnds";
    private static final String TAGS = "Tags";
    private static final String SINCE = "SinceLsn";
    private static final String UNTIL = "UntilLsn";
    private static final String OPENED_AT = "OpenedAtMillis";
    private static final String LATER = "Later";
    private static final String PARENT_GROUP = "ParentGroup";
    private static final String PARENT_OPENED_AT = "ParentOpenedAtMillis";

    private StreamItems() {}

    static AttributeValue encode(List<StreamRecord> streams) {
        List<AttributeValue> encoded = new ArrayList<>();
        for (StreamRecord stream : streams) {
            AttributesBuilder entry = new AttributesBuilder();
            entry.put(LABEL, new AttributeValue.S(stream.label()));
            entry.put(VIEW_TYPE, new AttributeValue.S(stream.settings().viewType().name()));
            entry.put(ENABLED, new AttributeValue.Bool(stream.settings().enabled()));
            entry.put(CREATED_AT, number(stream.createdAtMillis()));
            Long endedAtMillis = stream.endedAtMillis();
            if (endedAtMillis != null) {
                entry.put(ENDED_AT, number(endedAtMillis));
            }
            entry.put(BOUNDS, encodeBounds(stream.createdAtMillis(), stream.bounds()));
            if (stream.hasEnds()) {
                entry.put(HAS_ENDS, new AttributeValue.Bool(true));
            }
            putResource(stream.resource(), entry);
            encoded.add(entry.toMap());
        }
        return new AttributeValue.L(encoded);
    }

    static void putResource(StreamResource resource, AttributesBuilder entry) {
        List<AttributeValue> tags = new ArrayList<>();
        resource.tags()
                .forEach((key, value) -> {
                    tags.add(new AttributeValue.S(key));
                    tags.add(new AttributeValue.S(value));
                });
        if (!tags.isEmpty()) {
            entry.put(TAGS, new AttributeValue.L(tags));
        }
        SystemItems.putPolicy(resource.policy(), entry);
    }

    static StreamResource resource(Item entry) {
        List<AttributeValue> texts = SystemItems.list(entry, TAGS);
        SequencedMap<String, String> tags = new LinkedHashMap<>();
        for (int i = 0; i < texts.size(); i += 2) {
            if (i + 1 == texts.size()
                    || !(texts.get(i) instanceof AttributeValue.S(String key))
                    || !(texts.get(i + 1) instanceof AttributeValue.S(String value))) {
                throw new MalformedEncodingException("not a tag");
            }
            tags.put(key, value);
        }
        return new StreamResource(tags, SystemItems.policy(entry));
    }

    static AttributeValue encodeBounds(long createdAtMillis, List<StreamShardSequence> bounds) {
        List<AttributeValue> encoded = new ArrayList<>();
        for (StreamShardSequence sequence : bounds) {
            if (sequence.equals(StreamShardSequence.NONE)) {
                encoded.add(new AttributesBuilder().toMap());
                continue;
            }
            StreamShardSequence.Opening first = sequence.openings().getFirst();
            AttributesBuilder entry = new AttributesBuilder(2);
            entry.put(SINCE, number(first.sinceLsn()));
            if (!sequence.isOpen()) {
                entry.put(UNTIL, number(sequence.untilLsn()));
            }
            if (!sequence.hasOnlyFirstShard(createdAtMillis)) {
                entry.put(OPENED_AT, number(first.atMillis()));
                sequence.origin()
                        .ifPresent(origin -> {
                            entry.put(PARENT_GROUP, number(origin.groupId()));
                            entry.put(PARENT_OPENED_AT, number(origin.openedAtMillis()));
                        });
                entry.put(LATER, encodeLater(sequence));
            }
            encoded.add(entry.toMap());
        }
        return new AttributeValue.L(encoded);
    }

    private static AttributeValue encodeLater(StreamShardSequence sequence) {
        List<AttributeValue> encoded = new ArrayList<>();
        for (StreamShardSequence.Opening opening :
                sequence.openings().subList(1, sequence.openings().size())) {
            AttributesBuilder entry = new AttributesBuilder(2);
            entry.put(SINCE, number(opening.sinceLsn()));
            entry.put(OPENED_AT, number(opening.atMillis()));
            encoded.add(entry.toMap());
        }
        return new AttributeValue.L(encoded);
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws MalformedEncodingException if the values have another form
     */
    static List<StreamRecord> decode(List<AttributeValue> encoded) {
        List<StreamRecord> streams = new ArrayList<>();
        for (AttributeValue element : encoded) {
            Item entry = entry(element);
            String label = SystemItems.string(entry, LABEL);
            long createdAtMillis = SystemItems.number(entry, CREATED_AT);
            boolean enabled = new AttributeValue.Bool(true).equals(entry.get(ENABLED));
            streams.add(
                    new StreamRecord(
                            new TableSettings.Stream(enabled, viewType(entry), label),
                            createdAtMillis,
                            entry.get(ENDED_AT) == null
                                    ? null
                                    : Long.valueOf(SystemItems.number(entry, ENDED_AT)),
                            decodeBounds(createdAtMillis, SystemItems.list(entry, BOUNDS)),
                            resource(entry),
                            entry.get(HAS_ENDS) != null));
        }
        return streams;
    }

    private static StreamViewType viewType(Item entry) {
        String name = SystemItems.string(entry, VIEW_TYPE);
        for (StreamViewType viewType : StreamViewType.values()) {
            if (viewType.name().equals(name)) {
                return viewType;
            }
        }
        throw new MalformedEncodingException("not a view type: " + name);
    }

    static List<StreamShardSequence> decodeBounds(
            long createdAtMillis, List<AttributeValue> encoded) {
        List<StreamShardSequence> bounds = new ArrayList<>();
        for (AttributeValue element : encoded) {
            Item entry = entry(element);
            if (entry.get(SINCE) == null) {
                bounds.add(StreamShardSequence.NONE);
                continue;
            }
            boolean hasOnlyFirstShard = entry.get(LATER) == null;
            List<StreamShardSequence.Opening> openings = new ArrayList<>();
            openings.add(
                    hasOnlyFirstShard
                            ? new StreamShardSequence.Opening(
                                    SystemItems.number(entry, SINCE), createdAtMillis)
                            : opening(entry));
            if (!hasOnlyFirstShard) {
                SystemItems.list(entry, LATER)
                        .forEach(later -> openings.add(opening(entry(later))));
            }
            bounds.add(
                    new StreamShardSequence(
                            entry.get(PARENT_GROUP) == null
                                    ? Optional.empty()
                                    : Optional.of(
                                            new StreamShardName(
                                                    SystemItems.number(entry, PARENT_OPENED_AT),
                                                    SystemItems.number(entry, PARENT_GROUP))),
                            openings,
                            entry.get(UNTIL) == null
                                    ? StreamBounds.OPEN
                                    : SystemItems.number(entry, UNTIL)));
        }
        return bounds;
    }

    private static StreamShardSequence.Opening opening(Item entry) {
        return new StreamShardSequence.Opening(
                SystemItems.number(entry, SINCE), SystemItems.number(entry, OPENED_AT));
    }

    private static Item entry(AttributeValue element) {
        if (element instanceof AttributeValue.M(var attributes)) {
            return new Item(attributes);
        }
        throw new MalformedEncodingException("not a map of attributes");
    }

    private static AttributeValue number(long value) {
        return new AttributeValue.N(DecimalNumber.of(value));
    }
}
