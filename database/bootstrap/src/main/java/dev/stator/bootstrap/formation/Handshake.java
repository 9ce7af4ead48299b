package dev.stator.bootstrap.formation;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.replication.NodeId;
import java.util.Optional;

/**
 * Reports to another node which cluster the sender belongs to, if any.
 *
 * @param receiver the receiver's identity as the sender last saw it, or zeros
 * @param nodeList the configured names, zones and addresses as one line, which must be equal on all
 *     nodes
 * @param roles the sender's roles
 * @param shards the most shards for each node that the sender accepts
 */
public record Handshake(
        String name,
        NodeId node,
        NodeId receiver,
        String nodeList,
        Optional<InitialCluster> initialCluster,
        boolean wantsAnswer,
        NodeRoles roles,
        int shards) {
    private static final int VERSION = 1;

    /** Is written if the sender lacks a role. Earlier versions cannot read it. */
    private static final int VERSION_WITH_ROLES = 2;

    /** Is written if the sender offers more than one shard. It includes the roles. */
    private static final int VERSION_WITH_SHARDS = 3;

    public byte[] encode() {
        BinaryWriter out = new BinaryWriter();
        int version =
                shards > 1
                        ? VERSION_WITH_SHARDS
                        : roles.equals(NodeRoles.ALL) ? VERSION : VERSION_WITH_ROLES;
        out.writeByte(version);
        out.writeString(name);
        out.writeFixed64(node.high());
        out.writeFixed64(node.low());
        out.writeFixed64(receiver.high());
        out.writeFixed64(receiver.low());
        out.writeString(nodeList);
        out.writeBoolean(wantsAnswer);
        out.writeBoolean(initialCluster.isPresent());
        initialCluster.ifPresent(known -> known.write(out));
        if (version >= VERSION_WITH_ROLES) {
            out.writeByte(roles.code());
        }
        if (version >= VERSION_WITH_SHARDS) {
            out.writeByte(shards);
        }
        return out.toByteArray();
    }

    /**
     * Returns the sender's name, which has the same offset in a handshake and a {@link
     * ReplacementMessage}. Throws a MalformedEncodingException if there is none.
     */
    public static String senderOf(byte[] bytes) {
        BinaryReader in = new BinaryReader(bytes);
        in.readByte();
        return in.readString();
    }

    /** Reads what {@link #encode} wrote; throws a MalformedEncodingException if it is not that. */
    public static Handshake decode(byte[] bytes) {
        BinaryReader in = new BinaryReader(bytes);
        int version = in.readByte();
        if (version < VERSION || version > VERSION_WITH_SHARDS) {
            throw new MalformedEncodingException("unknown version of a handshake: " + version);
        }
        String name = in.readString();
        NodeId node = new NodeId(in.readFixed64(), in.readFixed64());
        NodeId receiver = new NodeId(in.readFixed64(), in.readFixed64());
        String nodeList = in.readString();
        boolean wantsAnswer = in.readBoolean();
        Optional<InitialCluster> initialCluster =
                in.readBoolean() ? Optional.of(InitialCluster.read(in)) : Optional.empty();
        NodeRoles roles = version == VERSION ? NodeRoles.ALL : NodeRoles.ofCode(in.readByte());
        int shards = version >= VERSION_WITH_SHARDS ? InitialCluster.readShards(in) : 1;
        in.expectEnd();
        return new Handshake(
                name, node, receiver, nodeList, initialCluster, wantsAnswer, roles, shards);
    }
}
