package dev.stator.bootstrap.formation;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import java.util.List;
import java.util.Optional;

/**
 * What a node that wants to join a cluster says to a member, and is answered. Sent like a {@link
 * Hello}; an older node takes it for one of an unknown version.
 */
public sealed interface JoinMessage {
    /** Of the first byte, where a hello has its version. */
    int ASK = 66;

    int WELCOME = 67;
    int REFUSED = 68;

    /** This node wants to join; it is answered at its address. */
    record Ask(ClusterNode node) implements JoinMessage {
        @Override
        public String name() {
            return node.name();
        }
    }

    /**
     * The node that asked belongs to the cluster.
     *
     * @param nodes all of them
     */
    record Welcome(String name, Genesis genesis, NodeList nodes) implements JoinMessage {}

    /** The node that asked cannot join. */
    record Refused(String name, String reason) implements JoinMessage {}

    /** Of the sender. */
    String name();

    default byte[] encode() {
        BinaryWriter out = new BinaryWriter();
        switch (this) {
            case Ask(ClusterNode node) -> {
                out.writeByte(ASK);
                out.writeString(node.name());
                out.writeBytes(new NodeList(0, List.of(node)).encode());
            }
            case Welcome(String name, Genesis genesis, NodeList nodes) -> {
                out.writeByte(WELCOME);
                out.writeString(name);
                genesis.write(out);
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

    /** Empty where it is something else, such as a {@link Hello}. */
    static Optional<JoinMessage> decode(byte[] bytes) {
        int kind = bytes.length == 0 ? 0 : bytes[0];
        if (kind < ASK || kind > REFUSED) {
            return Optional.empty();
        }
        BinaryReader in = new BinaryReader(bytes);
        in.readByte();
        String name = in.readString();
        JoinMessage read =
                switch (kind) {
                    case ASK -> new Ask(oneOf(NodeList.decode(in.readBytes().toArray()), name));
                    case WELCOME ->
                            new Welcome(
                                    name,
                                    Genesis.read(in),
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
