package dev.stator.protocol.messages;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.encoding.EnumCode;
import dev.stator.protocol.encoding.Fields;
import dev.stator.protocol.items.PartitionRequest;
import java.util.List;

/**
 * Envelopes as bytes, for messages between processes.
 *
 * <pre>
 * envelope := version(1 byte) from to tag(1 byte) message
 * address  := node(16 bytes) role(1 byte) instance(varint)
 * node     := high(8 bytes) low(8 bytes)
 * list     := count(varint) element*
 * optional := 0 | 1 value
 * </pre>
 *
 * <p>Identifiers, LSNs and lengths are varints; what may be negative is a zigzag varint; strings
 * are UTF-8 with their length; keys, items and tables are in the forms of their own codecs. Tags
 * are numbers that are never given another meaning. There is no field numbering: a message that
 * needs another form gets another tag, and while two versions of the program run side by side the
 * newer one sends what the older one reads.
 *
 * <p>Bytes that no known version wrote are answered by {@link MalformedEncodingException} and
 * nothing else: lengths and counts are checked against what is left before anything is allocated,
 * and nesting is bounded.
 */
public final class MessageCodec {
    /** The oldest version that is read. */
    public static final int OLDEST_VERSION = 1;

    /** The newest version that is read, and the one that is written. */
    public static final int VERSION = 1;

    private static final EnumCode<Address.Role> ROLES =
            EnumCode.of(
                    List.of(
                            Address.Role.STORAGE,
                            Address.Role.ROUTER,
                            Address.Role.MEMDS,
                            Address.Role.ADMIN));

    private MessageCodec() {}

    public static byte[] encode(Envelope envelope) {
        BinaryWriter writer = new BinaryWriter();
        write(writer, envelope);
        return writer.toByteArray();
    }

    /** Appends an envelope. */
    public static void write(BinaryWriter writer, Envelope envelope) {
        writer.writeByte(VERSION);
        write(writer, envelope.from());
        write(writer, envelope.to());
        DerivedCodec.writeMessage(writer, envelope.message());
    }

    /** Writes a request to a partition as messages carry it. */
    public static void write(BinaryWriter writer, PartitionRequest<?> request) {
        PartitionCodec.write(writer, request);
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws MalformedEncodingException if it is not that
     */
    public static Envelope decode(byte[] bytes) {
        return decode(new BinaryReader(bytes));
    }

    /**
     * Reads what {@link #write} wrote, up to the end of the reader.
     *
     * @throws MalformedEncodingException if it is not that
     */
    public static Envelope decode(BinaryReader reader) {
        int version = reader.readByte();
        if (version < OLDEST_VERSION || version > VERSION) {
            throw Fields.unknown("version of a message", version);
        }
        Envelope envelope =
                new Envelope(
                        readAddress(reader), readAddress(reader), DerivedCodec.readMessage(reader));
        reader.expectEnd();
        return envelope;
    }

    private static void write(BinaryWriter writer, Address address) {
        Fields.writeNode(writer, address.node());
        ROLES.write(writer, address.role());
        writer.writeVarint(address.instance());
    }

    private static Address readAddress(BinaryReader reader) {
        return new Address(Fields.readNode(reader), ROLES.read(reader), reader.readVarint32());
    }
}
