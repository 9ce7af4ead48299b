package dev.stator.core.wire;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import java.util.List;

/**
 * Envelopes as bytes, for messages between processes.
 *
 * <pre>
 * envelope := version(1 byte) from to kind(1 byte) message
 * address  := node(16 bytes) role(1 byte) instance(varint)
 * node     := high(8 bytes) low(8 bytes)
 * list     := count(varint) element*
 * optional := 0 | 1 value
 * </pre>
 *
 * <p>Identifiers, LSNs and lengths are varints; what may be negative is a zigzag varint; strings
 * are UTF-8 with their length; keys, items and tables are in the forms of their own codecs. Kinds
 * and constants are numbers that are never given another meaning. There is no field numbering: a
 * message that needs another form gets another kind, and while two versions of the program run side
 * by side the newer one sends what the older one reads.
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

    // SnapshotCodec has 9, 10, 20 to 24, 30 and 31.
    private static final int REPLICATION = 1;
    private static final int BETWEEN_NODES = 2;
    private static final int PARTITION_CALL = 3;
    private static final int PARTITION_ANSWER = 4;
    private static final int HOST_REPLICA = 5;
    private static final int REPLICA_HOSTED = 6;
    private static final int DROP_REPLICA = 7;
    private static final int REPLICA_DROPPED = 8;
    private static final int METADATA = 11;
    private static final int ADMIN = 12;
    private static final int INDEX = 13;
    private static final int MEMBERSHIP = 14;
    private static final int SPLIT = 15;
    private static final int BUNDLE = 16;
    private static final int DISK_FULL = 19;
    private static final int PARTITION_CALL_WITH_DEADLINE = 40;
    private static final int SCRUB = 41;
    private static final int ARCHIVE = 42;
    private static final int THROTTLING = 50;
    private static final int TOKENS = 51;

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
        write(writer, envelope.message());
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
                new Envelope(readAddress(reader), readAddress(reader), readMessage(reader));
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

    private static void write(BinaryWriter writer, Message message) {
        switch (message) {
            case Message.Replication replication ->
                    writeReplication(start(writer, REPLICATION), replication);
            case Message.Bundle(var messages) ->
                    Fields.writeList(
                            start(writer, BUNDLE), messages, MessageCodec::writeReplication);
            case Message.BetweenNodes(var inner) ->
                    ReplicationCodec.write(start(writer, BETWEEN_NODES), inner);
            case Message.DiskFull(boolean isFull) -> {
                writer.writeByte(DISK_FULL);
                writer.writeBoolean(isFull);
            }
            case Message.PartitionCall call -> writeCall(writer, call);
            case Message.PartitionAnswer(long callId, var response) ->
                    PartitionCodec.write(start(writer, PARTITION_ANSWER, callId), response);
            case Message.HostReplica(long callId, var descriptor) ->
                    HostingCodec.write(start(writer, HOST_REPLICA, callId), descriptor);
            case Message.ReplicaHosted(long callId, var group) ->
                    Fields.writeGroup(start(writer, REPLICA_HOSTED, callId), group);
            case Message.DropReplica(long callId, var group) ->
                    Fields.writeGroup(start(writer, DROP_REPLICA, callId), group);
            case Message.ReplicaDropped(long callId, var group) ->
                    Fields.writeGroup(start(writer, REPLICA_DROPPED, callId), group);
            case SnapshotMessage snapshot -> SnapshotCodec.write(writer, snapshot);
            case Message.Scrub(var scrub) -> ScrubCodec.write(start(writer, SCRUB), scrub);
            case Message.AboutSpool archive -> ArchiveCodec.write(start(writer, ARCHIVE), archive);
            case IndexMessage index -> IndexCodec.write(start(writer, INDEX), index);
            case ThrottlingMessage throttling ->
                    ThrottlingCodec.write(start(writer, THROTTLING), throttling);
            case CanaryMessage canary -> CanaryCodec.write(start(writer, CanaryCodec.KIND), canary);
            case TokenMessage tokens -> TokenCodec.write(start(writer, TOKENS), tokens);
            case MembershipMessage membership ->
                    MembershipCodec.write(start(writer, MEMBERSHIP), membership);
            case SplitMessage split -> SplitCodec.write(start(writer, SPLIT), split);
            case MetadataMessage metadata -> MetadataCodec.write(start(writer, METADATA), metadata);
            case AdminMessage admin -> AdminCodec.write(start(writer, ADMIN), admin);
        }
    }

    private static void writeReplication(BinaryWriter writer, Message.Replication replication) {
        Fields.writeGroup(writer, replication.group());
        ReplicationCodec.write(writer, replication.message());
    }

    private static Message.Replication readReplication(BinaryReader reader) {
        return new Message.Replication(
                Fields.readGroup(reader), ReplicationCodec.readGroupMessage(reader));
    }

    private static void writeCall(BinaryWriter writer, Message.PartitionCall call) {
        start(
                writer,
                call.hasDeadline() ? PARTITION_CALL_WITH_DEADLINE : PARTITION_CALL,
                call.callId());
        Fields.writeGroup(writer, call.group());
        PartitionCodec.write(writer, call.request());
        if (call.hasDeadline()) {
            writer.writeVarint(call.waiter().account());
            writer.writeVarint(call.timeLeftMillis());
        }
    }

    private static Message readCall(BinaryReader reader, boolean hasDeadline) {
        return new Message.PartitionCall(
                reader.readVarint(),
                Fields.readGroup(reader),
                PartitionCodec.readRequest(reader),
                hasDeadline ? new Waiter(reader.readVarint(), reader.readVarint32()) : Waiter.NONE);
    }

    private static BinaryWriter start(BinaryWriter writer, int kind) {
        writer.writeByte(kind);
        return writer;
    }

    private static BinaryWriter start(BinaryWriter writer, int kind, long callId) {
        start(writer, kind).writeVarint(callId);
        return writer;
    }

    private static Message readMessage(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case REPLICATION -> readReplication(reader);
            case BUNDLE ->
                    new Message.Bundle(Fields.readList(reader, 2, MessageCodec::readReplication));
            case BETWEEN_NODES ->
                    new Message.BetweenNodes(ReplicationCodec.readNodeMessage(reader));
            case DISK_FULL -> new Message.DiskFull(reader.readBoolean());
            case PARTITION_CALL -> readCall(reader, false);
            case PARTITION_CALL_WITH_DEADLINE -> readCall(reader, true);
            case PARTITION_ANSWER ->
                    new Message.PartitionAnswer(
                            reader.readVarint(), PartitionCodec.readResponse(reader));
            case HOST_REPLICA ->
                    new Message.HostReplica(
                            reader.readVarint(), HostingCodec.readDescriptor(reader));
            case REPLICA_HOSTED ->
                    new Message.ReplicaHosted(reader.readVarint(), Fields.readGroup(reader));
            case DROP_REPLICA ->
                    new Message.DropReplica(reader.readVarint(), Fields.readGroup(reader));
            case REPLICA_DROPPED ->
                    new Message.ReplicaDropped(reader.readVarint(), Fields.readGroup(reader));
            case SnapshotCodec.CHUNK,
                    SnapshotCodec.SENDER_BUSY,
                    SnapshotCodec.TAKEN,
                    SnapshotCodec.OFFER,
                    SnapshotCodec.WANTED,
                    SnapshotCodec.REFUSED,
                    SnapshotCodec.ROWS_WANTED,
                    SnapshotCodec.ROWS_FOUND,
                    SnapshotCodec.CHUNK_WITH_SPAN ->
                    SnapshotCodec.read(reader, kind);
            case METADATA -> MetadataCodec.read(reader);
            case ADMIN -> AdminCodec.read(reader);
            case INDEX -> IndexCodec.read(reader);
            case SCRUB -> new Message.Scrub(ScrubCodec.read(reader));
            case ARCHIVE -> ArchiveCodec.read(reader);
            case THROTTLING -> ThrottlingCodec.read(reader);
            case CanaryCodec.KIND -> CanaryCodec.read(reader);
            case TOKENS -> TokenCodec.read(reader);
            case SPLIT -> SplitCodec.read(reader);
            case MEMBERSHIP -> MembershipCodec.read(reader);
            default -> throw Fields.unknown("kind of message", kind);
        };
    }
}
