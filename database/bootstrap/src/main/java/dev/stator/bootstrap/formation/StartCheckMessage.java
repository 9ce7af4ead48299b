package dev.stator.bootstrap.formation;

import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The request that a starting node sends to other nodes before it writes to its directory, and
 * their answers. The request is sent like a {@link Handshake}, and is answered on the same
 * connection. An older node closes the connection without an answer.
 */
public sealed interface StartCheckMessage {
    /** The kind is the first byte, where a handshake has its version. */
    int REQUEST = 72;

    int IN_NO_CLUSTER = 73;
    int IN_CLUSTER = 74;

    /** Asks what the receiver's cluster knows of the sender's name. */
    record Request(String name) implements StartCheckMessage {}

    /** The sender belongs to no cluster, or is still starting. */
    record InNoCluster() implements StartCheckMessage {}

    /**
     * The sender belongs to a cluster.
     *
     * @param name the sender's name
     * @param version the version of the sender's list of nodes
     * @param listedNode the node of that list with the requested name
     * @param activity whether that node is running
     * @param zones the zones of all listed nodes
     * @param lastIncarnation that node's latest incarnation that the sender knows
     */
    record InCluster(
            String name,
            UUID cluster,
            long version,
            Optional<ClusterNode> listedNode,
            Activity activity,
            List<String> zones,
            Optional<IncarnationHistory> lastIncarnation)
            implements StartCheckMessage {}

    /** The state of the connection from another node. The order defines the codes. */
    enum Activity {
        /** It has no connection. */
        DISCONNECTED,
        /**
         * Its connection is open, but nothing arrives. Within seconds it either sends or times out.
         */
        UNRESPONSIVE,
        /** It has sent something since the request arrived. */
        RUNNING
    }

    /** Distinguishes a request from handshakes and the other messages that are sent like them. */
    static boolean isRequest(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == REQUEST;
    }

    default byte[] encode() {
        BinaryWriter out = new BinaryWriter();
        switch (this) {
            case Request(String name) -> {
                out.writeByte(REQUEST);
                out.writeString(name);
            }
            case InNoCluster() -> out.writeByte(IN_NO_CLUSTER);
            case InCluster answer -> {
                out.writeByte(IN_CLUSTER);
                out.writeString(answer.name());
                out.writeFixed64(answer.cluster().getMostSignificantBits());
                out.writeFixed64(answer.cluster().getLeastSignificantBits());
                out.writeBytes(
                        new NodeList(answer.version(), answer.listedNode().stream().toList())
                                .encode());
                out.writeByte(List.of(Activity.values()).indexOf(answer.activity()));
                out.writeVarint(answer.zones().size());
                answer.zones().forEach(out::writeString);
                out.writeVarint(
                        answer.lastIncarnation().map(IncarnationHistory::incarnation).orElse(0L));
                answer.lastIncarnation().ifPresent(last -> out.writeFixed64(last.name()));
            }
        }
        return out.toByteArray();
    }

    /** Reads what {@link #encode} wrote; throws a MalformedEncodingException if it is not that. */
    static StartCheckMessage decode(byte[] bytes) {
        BinaryReader in = new BinaryReader(bytes);
        int kind = in.readByte();
        StartCheckMessage read =
                switch (kind) {
                    case REQUEST -> new Request(in.readString());
                    case IN_NO_CLUSTER -> new InNoCluster();
                    case IN_CLUSTER -> readInCluster(in);
                    default ->
                            throw new MalformedEncodingException(
                                    "unknown kind of start check message: " + kind);
                };
        in.expectEnd();
        return read;
    }

    private static InCluster readInCluster(BinaryReader in) {
        String name = in.readString();
        UUID cluster = new UUID(in.readFixed64(), in.readFixed64());
        NodeList named = NodeList.decode(in.readBytes().toArray());
        int activity = in.readByte();
        if (activity < 0 || activity >= Activity.values().length) {
            throw new MalformedEncodingException("unknown activity of a node: " + activity);
        }
        List<String> zones = new ArrayList<>();
        for (int left = in.readCount(1); left > 0; left--) {
            zones.add(in.readString());
        }
        long incarnation = in.readVarint();
        Optional<IncarnationHistory> lastIncarnation =
                incarnation > 0
                        ? Optional.of(
                                new IncarnationHistory(incarnation, List.of(in.readFixed64())))
                        : Optional.empty();
        return new InCluster(
                name,
                cluster,
                named.version(),
                named.nodes().stream().findFirst(),
                Activity.values()[activity],
                zones,
                lastIncarnation);
    }
}
