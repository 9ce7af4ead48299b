package dev.stator.protocol.availability;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The counts of the subjects of one kind. They have one owner at a time. */
public final class SubjectCounts {
    /** Further subjects are counted together, as {@link Subject.Kind#others}. */
    public static final int SUBJECTS_MAX = 5_000;

    private static final Comparator<Map.Entry<Subject, RequestCounts>> WORST_FIRST =
            Comparator.<Map.Entry<Subject, RequestCounts>>comparingLong(
                            each -> -each.getValue().failed())
                    .thenComparingLong(each -> -each.getValue().requests())
                    .thenComparing(Map.Entry::getKey);

    private final Subject.Kind kind;
    private final Map<Subject, RequestCounts> all = new LinkedHashMap<>();

    public SubjectCounts(Subject.Kind kind) {
        this.kind = kind;
    }

    public int size() {
        return all.size();
    }

    /** Returns the counts of a subject, to which the caller may add. */
    public RequestCounts of(Subject subject) {
        RequestCounts known = all.get(subject);
        return known != null
                ? known
                : all.computeIfAbsent(
                        all.size() < SUBJECTS_MAX ? subject : kind.others(),
                        _ -> new RequestCounts());
    }

    public void add(SubjectCounts other) {
        other.forEach((subject, counts) -> of(subject).add(counts));
    }

    public void forEach(BiConsumer<Subject, RequestCounts> action) {
        all.forEach(action);
    }

    /** Returns those with the most failures, and then those with the most requests. */
    List<Map.Entry<Subject, RequestCounts>> worst(int limit) {
        return all.entrySet().stream().sorted(WORST_FIRST).limit(limit).toList();
    }

    public byte[] encode() {
        BinaryWriter writer = new BinaryWriter();
        write(writer);
        return writer.toByteArray();
    }

    /** Writes an account only where it differs from that of the subject before. */
    void write(BinaryWriter writer) {
        writer.writeVarint(all.size());
        String account = "";
        for (Map.Entry<Subject, RequestCounts> each : all.entrySet()) {
            boolean isOther = !each.getKey().account().equals(account);
            account = each.getKey().account();
            writer.writeBoolean(isOther);
            if (isOther) {
                writer.writeString(account);
            }
            writer.writeString(each.getKey().name());
            each.getValue().write(writer);
        }
    }

    /** Adds what {@link #encode} has returned. */
    public void addFrom(BinaryReader reader) {
        read(kind, reader, subject -> of(subject).addFrom(reader));
    }

    /** Reads the subjects. After each, the action has to read its counts. */
    static void read(Subject.Kind kind, BinaryReader reader, Consumer<Subject> action) {
        String account = "";
        for (int left = reader.readCount(1); left > 0; left--) {
            account = reader.readBoolean() ? reader.readString() : account;
            action.accept(new Subject(kind, account, reader.readString()));
        }
    }
}
