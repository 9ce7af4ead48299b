package dev.stator.protocol.format;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionFields;

/**
 * What the delete of an item leaves in a global table, so that no older write brings the item back.
 * It counts only while its key has no item: a put leaves it where it is.
 *
 * <pre>
 * version(see VersionFields) round(varint)        sealed, see SealedRow
 * </pre>
 *
 * @param round the table's round in the deleting region, at the time of the delete
 */
public record Tombstone(Version version, long round) {
    public byte[] toRow() {
        BinaryWriter writer = new BinaryWriter();
        VersionFields.write(writer, version);
        writer.writeVarint(round);
        return SealedRow.of(writer.toByteArray());
    }

    /**
     * @throws dev.stator.model.codec.MalformedEncodingException if the row is damaged
     */
    public static Tombstone parse(byte[] row) {
        BinaryReader reader = new BinaryReader(SealedRow.open(row));
        Tombstone tombstone = new Tombstone(VersionFields.readVersion(reader), reader.readVarint());
        reader.expectEnd();
        return tombstone;
    }
}
