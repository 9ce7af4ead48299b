package dev.stator.bootstrap.formation;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import java.util.List;
import java.util.Optional;

/**
 * A node's request to join a cluster, and a member's answers. It is sent like a {@link Handshake},
 * and an older node treats it as a handshake of an unknown version.
 */
public sealed interface JoinMessage {
    /** The kind is the first byte, where a handshake has its version. */
    int REQUEST = 66;

    int ACCEPTED = 67;
    int REFUSED = 68;

    /** This node wants to join; it is answered at its address. */
    record Request(ClusterNode node) implements JoinMessage {
        @Override
        public String name() {
            return node.name();
        }
    }

    /**
     * The node that asked belongs to the cluster.
     *
     * @param nodes all nodes of the cluster
     */
    record JoinAccepted(String name, InitialCluster initialCluster, NodeList nodes)
            implements JoinMessage {}

    /** The node that asked cannot join. */
    record Refused(String name, String reason) implements JoinMessage {}

    /** Returns the sender's name. */
    String name();

    default byte[] encode() {
        BinaryWriter out = new BinaryWriter();
        switch (this) {
            case Request(ClusterNode node) -> {
                out.writeByte(REQUEST);
                out.writeString(node.name());
                out.writeBytes(new NodeList(0, List.of(node)).encode());
            }
            case JoinAccepted(String name, InitialCluster initialCluster, NodeList nodes) -> {
                out.writeByte(ACCEPTED);
                out.writeString(name);
                initialCluster.write(out);
                out.writeBytes(nodes.encode());
            }
            case Refused(String name, String reason) -> {
                out.writeByte(REFUSED);
                out.writeString(name);
                out.writeString(reason);
            }
        }
        return out.toByteArray();
    }

    /** Returns empty for any other message, such as a {@link Handshake}. */
    static Optional<JoinMessage> decode(byte[] bytes) {
        int kind = bytes.length == 0 ? 0 : bytes[0];
        if (kind < REQUEST || kind > REFUSED) {
            return Optional.empty();
        }
        BinaryReader in = new BinaryReader(bytes);
        in.readByte();
        String name = in.readString();
        JoinMessage read =
                switch (kind) {
                    case REQUEST ->
                            new Request(oneOf(NodeList.decode(in.readBytes().toArray()), name));
                    case ACCEPTED ->
                            new JoinAccepted(
                                    name,
                                    InitialCluster.read(in),
                                    NodeList.decode(in.readBytes().toArray()));
                    default -> new Refused(name, in.readString());
                };
        in.expectEnd();
        return Optional.of(read);
    }

    private static ClusterNode oneOf(NodeList nodes, String name) {
        return nodes.named(name)
                .orElseThrow(() -> new MalformedEncodingException("a node that is not the sender"));
    }
}
