package dev.stator.protocol.format;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command.Expiry;
import dev.stator.protocol.format.Command.ExpirySearch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes the expiry times in commands. */
final class ExpiryFields {
    /** The size of a time and an empty key. */
    private static final int MIN_BYTES = 2;

    private ExpiryFields() {}

    static void write(BinaryWriter writer, Command.ExpiriesChanged changed) {
        write(writer, changed.added());
        write(writer, changed.removed());
        writer.writeBoolean(changed.search().isPresent());
        changed.search().ifPresent(search -> write(writer, search));
    }

    static Command.ExpiriesChanged read(BinaryReader reader) {
        return new Command.ExpiriesChanged(
                readList(reader),
                readList(reader),
                reader.readBoolean() ? Optional.of(readSearch(reader)) : Optional.empty());
    }

    private static void write(BinaryWriter writer, List<Expiry> expiries) {
        writer.writeVarint(expiries.size());
        for (Expiry expiry : expiries) {
            writer.writeVarint(expiry.seconds());
            writer.writeBytes(expiry.key().bytes());
        }
    }

    private static List<Expiry> readList(BinaryReader reader) {
        int count = reader.readCount(MIN_BYTES);
        List<Expiry> expiries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            expiries.add(new Expiry(reader.readVarint(), new PlacementKey(reader.readBytes())));
        }
        return expiries;
    }

    static void write(BinaryWriter writer, ExpirySearch search) {
        writer.writeVarint(search.enabledAtMillis());
        writer.writeBoolean(search.next().isPresent());
        search.next().ifPresent(key -> writer.writeBytes(key.bytes()));
    }

    static ExpirySearch readSearch(BinaryReader reader) {
        return new ExpirySearch(
                reader.readVarint(),
                reader.readBoolean()
                        ? Optional.of(new PlacementKey(reader.readBytes()))
                        : Optional.empty());
    }
}
