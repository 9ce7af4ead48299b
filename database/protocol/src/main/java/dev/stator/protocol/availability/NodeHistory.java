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
    private final SortedMap<Integer, Counts> points = new TreeMap<>();

    private final SubjectCounts subjects;
    private final List<Silence> silences = new ArrayList<>();

    /** Since when the node has not heard each other node that it does not hear, by name. */
    private final SortedMap<String, Long> unheardSinceMillis = new TreeMap<>();

    private final Counts unselected = new Counts();
    private long cutBeforeSecond;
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

    private Counts point(int step) {
        return points.computeIfAbsent(step, _ -> new Counts());
    }

    public void add(Silence silence) {
        silences.add(silence);
    }

    public void hasNotHeard(String other, long sinceMillis) {
        unheardSinceMillis.put(other, sinceMillis);
    }

    /** Records that the answer lacks something before this second, because of a bound. */
    public void cutBefore(long second) {
        cutBeforeSecond = Math.max(cutBeforeSecond, second);
    }

    /** Records that a part of the files could not be read. */
    public void damaged() {
        isDamaged = true;
    }

    String node() {
        return node;
    }

    SortedMap<Integer, Counts> points() {
        return points;
    }

    SubjectCounts subjects() {
        return subjects;
    }

    List<Silence> silences() {
        return silences;
    }

    Map<String, Long> unheardSinceMillis() {
        return unheardSinceMillis;
    }

    long cutBeforeSecond() {
        return cutBeforeSecond;
    }

    boolean isDamaged() {
        return isDamaged;
    }

    public Bytes encode() {
        BinaryWriter writer = new BinaryWriter();
        writer.writeString(node);
        writer.writeVarint(cutBeforeSecond);
        writer.writeBoolean(isDamaged);
        writer.writeVarint(points.size());
        points.forEach((step, counts) -> {
            writer.writeVarint(step);
            counts.write(writer);
        });
        subjects.write(writer);
        writer.writeVarint(silences.size());
        silences.forEach(silence -> silence.write(writer));
        writer.writeVarint(unheardSinceMillis.size());
        unheardSinceMillis.forEach((other, sinceMillis) -> {
            writer.writeString(other);
            writer.writeVarint(sinceMillis);
        });
        return writer.toBytes();
    }

    static NodeHistory decode(HistoryQuery query, Bytes encoded) {
        BinaryReader reader = new BinaryReader(encoded);
        NodeHistory history = new NodeHistory(query, reader.readString());
        history.cutBeforeSecond = reader.readVarint();
        history.isDamaged = reader.readBoolean();
        for (int left = reader.readCount(1); left > 0; left--) {
            history.point(reader.readVarint32()).addFrom(reader);
        }
        history.subjects.addFrom(reader);
        for (int left = reader.readCount(1); left > 0; left--) {
            history.add(Silence.read(reader));
        }
        for (int left = reader.readCount(1); left > 0; left--) {
            history.hasNotHeard(reader.readString(), reader.readVarint());
        }
        reader.expectEnd();
        return history;
    }
}
