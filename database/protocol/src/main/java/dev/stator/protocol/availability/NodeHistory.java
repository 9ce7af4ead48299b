package dev.stator.protocol.availability;

import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The answer of one node to a {@link HistoryQuery}. The node fills it, and it travels encoded: a
 * router then decodes one answer at a time, however many nodes there are.
 */
public final class NodeHistory {
    private final HistoryQuery query;
    private final String node;

    /** The counts of the steps that had requests, by the number of the step. */
    private final SortedMap<Integer, RequestCounts> points = new TreeMap<>();

    private final SubjectCounts subjects;
    private final List<Outage> outages = new ArrayList<>();

    /** The time since which each unreachable node has been so, by name. */
    private final SortedMap<String, Long> unreachableSinceMillis = new TreeMap<>();

    private final RequestCounts unselected = new RequestCounts();
    private long incompleteBeforeSecond;
    private boolean isDamaged;

    public NodeHistory(HistoryQuery query, String node) {
        this.query = query;
        this.node = node;
        this.subjects = new SubjectCounts(query.listedKind());
    }

    /** Adds the {@linkplain SubjectCounts#encode encoded counts} of a second or a period. */
    public void add(Subject.Kind kind, long second, BinaryReader record) {
        int step = (int) ((second - query.fromSecond()) / query.stepSeconds());
        boolean isListed = query.listsSubjects() && kind == query.listedKind();
        SubjectCounts.read(
                kind,
                record,
                subject -> {
                    if (!query.selects(subject)) {
                        unselected.addFrom(record);
                    } else if (kind != query.kind()) {
                        subjects.of(subject).addFrom(record);
                    } else if (isListed) {
                        point(step).addFrom(record, subjects.of(subject));
                    } else {
                        point(step).addFrom(record);
                    }
                });
    }

    private RequestCounts point(int step) {
        return points.computeIfAbsent(step, _ -> new RequestCounts());
    }

    public void add(Outage outage) {
        outages.add(outage);
    }

    public void addUnreachable(String other, long sinceMillis) {
        unreachableSinceMillis.put(other, sinceMillis);
    }

    /** Records that the answer lacks something before this second, because of a bound. */
    public void markIncompleteBefore(long second) {
        incompleteBeforeSecond = Math.max(incompleteBeforeSecond, second);
    }

    /** Records that a part of the files could not be read. */
    public void damaged() {
        isDamaged = true;
    }

    String node() {
        return node;
    }

    SortedMap<Integer, RequestCounts> points() {
        return points;
    }

    SubjectCounts subjects() {
        return subjects;
    }

    List<Outage> outages() {
        return outages;
    }

    Map<String, Long> unreachableSinceMillis() {
        return unreachableSinceMillis;
    }

    long incompleteBeforeSecond() {
        return incompleteBeforeSecond;
    }

    boolean isDamaged() {
        return isDamaged;
    }

    public Bytes encode() {
        BinaryWriter writer = new BinaryWriter();
        writer.writeString(node);
        writer.writeVarint(incompleteBeforeSecond);
        writer.writeBoolean(isDamaged);
        writer.writeVarint(points.size());
        points.forEach((step, counts) -> {
            writer.writeVarint(step);
            counts.write(writer);
        });
        subjects.write(writer);
        writer.writeVarint(outages.size());
        outages.forEach(outage -> outage.write(writer));
        writer.writeVarint(unreachableSinceMillis.size());
        unreachableSinceMillis.forEach((other, sinceMillis) -> {
            writer.writeString(other);
            writer.writeVarint(sinceMillis);
        });
        return writer.toBytes();
    }

    static NodeHistory decode(HistoryQuery query, Bytes encoded) {
        BinaryReader reader = new BinaryReader(encoded);
        NodeHistory history = new NodeHistory(query, reader.readString());
        history.incompleteBeforeSecond = reader.readVarint();
        history.isDamaged = reader.readBoolean();
        for (int left = reader.readCount(1); left > 0; left--) {
            history.point(reader.readVarint32()).addFrom(reader);
        }
        history.subjects.addFrom(reader);
        for (int left = reader.readCount(1); left > 0; left--) {
            history.add(Outage.read(reader));
        }
        for (int left = reader.readCount(1); left > 0; left--) {
            history.addUnreachable(reader.readString(), reader.readVarint());
        }
        reader.expectEnd();
        return history;
    }
}
