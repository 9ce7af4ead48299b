package dev.stator.bootstrap.formation;

import dev.stator.bootstrap.identity.RunHistory;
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
 * What a starting node asks other nodes before it writes to its directory, and their answers. The
 * question is sent like a {@link Hello}, and is answered on the same connection. An older node
 * closes the connection without an answer.
 */
public sealed interface Inquiry {
    /** The first byte, where a hello has its version. */
    int ASK = 72;

    int IN_NO_CLUSTER = 73;
    int IN_CLUSTER = 74;

    /** Asks what the receiver's cluster knows of the sender's name. */
    record Ask(String name) implements Inquiry {}

    /** The sender belongs to no cluster, or is still starting. */
    record InNoCluster() implements Inquiry {}

    /**
     * The sender belongs to a cluster.
     *
     * @param name of the sender
     * @param version of the sender's list of nodes
     * @param namesake the node of that list which has the name that was asked for
     * @param activity of the namesake
     * @param zones of all nodes of the list
     * @param lastRun the latest run of the namesake that the sender has heard of
     */
    record InCluster(
            String name,
            UUID cluster,
            long version,
            Optional<ClusterNode> namesake,
            Activity activity,
            List<String> zones,
            Optional<RunHistory> lastRun)
            implements Inquiry {}

    /** What one node hears of another. The order is that of the codes. */
    enum Activity {
        /** It has no connection. */
        DISCONNECTED,
        /** Its connection is open, and nothing arrives. That ends within seconds, either way. */
        SILENT,
        /** It has sent something since the question came. */
        RUNNING
    }

    /** Tells a question from hellos and the other messages that are sent like them. */
    static boolean isAsk(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == ASK;
    }

    default byte[] encode() {
        BinaryWriter out = new BinaryWriter();
        switch (this) {
            case Ask(String name) -> {
                out.writeByte(ASK);
                out.writeString(name);
            }
            case InNoCluster() -> out.writeByte(IN_NO_CLUSTER);
            case InCluster answer -> {
                out.writeByte(IN_CLUSTER);
                out.writeString(answer.name());
                out.writeFixed64(answer.cluster().getMostSignificantBits());
                out.writeFixed64(answer.cluster().getLeastSignificantBits());
                out.writeBytes(
                        new NodeList(answer.version(), answer.namesake().stream().toList())
                                .encode());
                out.writeByte(List.of(Activity.values()).indexOf(answer.activity()));
                out.writeVarint(answer.zones().size());
                answer.zones().forEach(out::writeString);
                out.writeVarint(answer.lastRun().map(RunHistory::incarnation).orElse(0L));
                answer.lastRun().ifPresent(run -> out.writeFixed64(run.name()));
            }
        }
        return out.toByteArray();
    }

    /** Reads what {@link #encode} wrote; throws a MalformedEncodingException if it is not that. */
    static Inquiry decode(byte[] bytes) {
        BinaryReader in = new BinaryReader(bytes);
        int kind = in.readByte();
        Inquiry read =
                switch (kind) {
                    case ASK -> new Ask(in.readString());
                    case IN_NO_CLUSTER -> new InNoCluster();
                    case IN_CLUSTER -> readInCluster(in);
                    default ->
                            throw new MalformedEncodingException(
                                    "unknown kind of inquiry: " + kind);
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
        Optional<RunHistory> lastRun =
                incarnation > 0
                        ? Optional.of(new RunHistory(incarnation, List.of(in.readFixed64())))
                        : Optional.empty();
        return new InCluster(
                name,
                cluster,
                named.version(),
                named.nodes().stream().findFirst(),
                Activity.values()[activity],
                zones,
                lastRun);
    }
}
