package dev.stator.protocol.availability;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.error.ThrottlingReason.Access;

/** The tallies of reads and of writes. They have one owner at a time. */
public final class RequestCounts {
    private final Tally reads = new Tally();
    private final Tally writes = new Tally();

    public Tally of(Access access) {
        return access == Access.READ ? reads : writes;
    }

    public long requests() {
        return reads.requests() + writes.requests();
    }

    public long failed() {
        return reads.failed() + writes.failed();
    }

    public void add(RequestCounts other) {
        reads.add(other.reads);
        writes.add(other.writes);
    }

    /** Sets all counts to zero, and keeps the memory. */
    public void clear() {
        reads.clear();
        writes.clear();
    }

    void write(BinaryWriter writer) {
        reads.write(writer);
        writes.write(writer);
    }

    /** Adds what {@link #write} has written. */
    void addFrom(BinaryReader reader) {
        reads.addFrom(reader);
        writes.addFrom(reader);
    }

    /** Adds what {@link #write} has written to these counts and to the others. */
    void addFrom(BinaryReader reader, RequestCounts others) {
        int from = reader.position();
        addFrom(reader);
        others.addFrom(new BinaryReader(reader.unsafeArray(), from, reader.position()));
    }
}
