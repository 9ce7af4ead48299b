package dev.stator.server.network.rpc;

import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.replication.NodeId;
import dev.stator.storageengine.disk.DamagedFileException;
import java.util.UUID;

/**
 * The first frame of a connection, which states its purpose and the nodes at both ends. A node
 * accepts only messages that are addressed to its identity. A node whose directory was replaced has
 * a new identity, and refuses messages to the old one.
 */
sealed interface RpcHandshake {
    int MAGIC = 0x53545452; // "STTR"
    int VERSION = 1;
    int MESSAGES = 1;
    int FORMATION = 2;

    /**
     * Like {@link #MESSAGES}, but followed by the number of shards. It is used if that number is
     * not one.
     */
    int MESSAGES_OF_SHARDS = 3;

    /**
     * Messages of a formed cluster follow.
     *
     * @param incarnations the sender's incarnations, by which the receiver detects a stale copy of
     *     its directory
     * @param shards the sender's number of shards; leases are between the same shards of two nodes
     */
    record ForMessages(
            UUID cluster, NodeId from, NodeId to, IncarnationHistory incarnations, int shards)
            implements RpcHandshake {}

    /** One bootstrap message follows, from a node that may belong to no cluster yet. */
    record ForBootstrap() implements RpcHandshake {}

    default byte[] encode() {
        BinaryWriter out = new BinaryWriter();
        out.writeFixed32(MAGIC);
        out.writeByte(VERSION);
        switch (this) {
            case ForMessages(
                            UUID cluster,
                            NodeId from,
                            NodeId to,
                            IncarnationHistory incarnations,
                            int shards) -> {
                out.writeByte(shards == 1 ? MESSAGES : MESSAGES_OF_SHARDS);
                out.writeFixed64(cluster.getMostSignificantBits());
                out.writeFixed64(cluster.getLeastSignificantBits());
                write(out, from);
                write(out, to);
                out.writeBytes(incarnations.encode());
                if (shards != 1) {
                    out.writeVarint(shards);
                }
            }
            case ForBootstrap() -> out.writeByte(FORMATION);
        }
        return out.toByteArray();
    }

    private static void write(BinaryWriter out, NodeId node) {
        out.writeFixed64(node.high());
        out.writeFixed64(node.low());
    }

    /** Reads what {@link #encode} wrote; throws a MalformedEncodingException for other bytes. */
    static RpcHandshake decode(byte[] bytes) {
        BinaryReader in = new BinaryReader(bytes);
        if (in.readFixed32() != MAGIC) {
            throw new MalformedEncodingException("not a node of a cluster");
        }
        int version = in.readByte();
        if (version != VERSION) {
            throw new MalformedEncodingException(
                    "version " + version + " of the protocol between nodes is not known");
        }
        int kind = in.readByte();
        RpcHandshake handshake =
                switch (kind) {
                    case MESSAGES, MESSAGES_OF_SHARDS ->
                            new ForMessages(
                                    new UUID(in.readFixed64(), in.readFixed64()),
                                    readNode(in),
                                    readNode(in),
                                    readIncarnations(in),
                                    kind == MESSAGES ? 1 : in.readVarint32());
                    case FORMATION -> new ForBootstrap();
                    default ->
                            throw new MalformedEncodingException(
                                    "unknown kind of connection: " + kind);
                };
        in.expectEnd();
        return handshake;
    }

    private static IncarnationHistory readIncarnations(BinaryReader in) {
        try {
            return IncarnationHistory.decode(in.readBytes().toArray());
        } catch (DamagedFileException e) {
            throw new MalformedEncodingException(
                    "not a history of incarnations: " + e.getMessage());
        }
    }

    private static NodeId readNode(BinaryReader in) {
        long high = in.readFixed64();
        return new NodeId(high, in.readFixed64());
    }
}
