package dev.stator.bootstrap.formation;

import dev.stator.bootstrap.identity.RunHistory;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.replication.NodeId;
import dev.stator.storageengine.disk.DamagedFileException;
import java.util.Optional;
import java.util.Set;

/**
 * What a member whose disk was replaced asks the others, and what they answer. Sent like a {@link
 * Hello}; an older node takes it for one of an unknown version.
 */
public sealed interface DiskQuestion {
    /** Of the first byte, where a hello has its version. */
    int ASK = 64;

    int TELL = 65;
    int STRANGER = 69;
    int ASK_FROM = 70;
    int TELL_WITHOUT_RUN = 71;

    /**
     * The node of this name has an empty directory, and wants to be the member it was.
     *
     * @param rpc where it is answered; empty where others know that. Earlier versions read none
     */
    record Ask(String name, String rpc) implements DiskQuestion {}

    /**
     * Who the member was.
     *
     * @param name of the sender
     * @param node identity of the member
     * @param lastRun that the sender has heard of; earlier versions read no answer without one
     * @param lastGroup of which the sender has or had a replica
     * @param level the feature level in force
     */
    record Tell(String name, NodeId node, Optional<RunHistory> lastRun, long lastGroup, int level)
            implements DiskQuestion {}

    /**
     * No node of the name that was asked for belongs to the cluster.
     *
     * @param name of the sender
     */
    record Stranger(String name) implements DiskQuestion {}

    default byte[] encode() {
        BinaryWriter out = new BinaryWriter();
        switch (this) {
            case Ask(String name, String rpc) -> {
                out.writeByte(rpc.isEmpty() ? ASK : ASK_FROM);
                out.writeString(name);
                if (!rpc.isEmpty()) {
                    out.writeString(rpc);
                }
            }
            case Stranger(String name) -> {
                out.writeByte(STRANGER);
                out.writeString(name);
            }
            case Tell tell -> {
                out.writeByte(tell.lastRun().isPresent() ? TELL : TELL_WITHOUT_RUN);
                out.writeString(tell.name());
                out.writeFixed64(tell.node().high());
                out.writeFixed64(tell.node().low());
                tell.lastRun().ifPresent(run -> out.writeBytes(run.encode()));
                out.writeFixed64(tell.lastGroup());
                out.writeVarint(tell.level());
            }
        }
        return out.toByteArray();
    }

    /** Empty where it is something else, such as a {@link Hello}. */
    static Optional<DiskQuestion> decode(byte[] bytes) {
        int kind = bytes.length == 0 ? 0 : bytes[0];
        if (!Set.of(ASK, TELL, STRANGER, ASK_FROM, TELL_WITHOUT_RUN).contains(kind)) {
            return Optional.empty();
        }
        BinaryReader in = new BinaryReader(bytes);
        in.readByte();
        String name = in.readString();
        DiskQuestion read =
                switch (kind) {
                    case ASK -> new Ask(name, "");
                    case ASK_FROM -> new Ask(name, in.readString());
                    case STRANGER -> new Stranger(name);
                    default -> readTell(name, kind == TELL, in);
                };
        in.expectEnd();
        return Optional.of(read);
    }

    private static Tell readTell(String name, boolean hasRun, BinaryReader in) {
        try {
            return new Tell(
                    name,
                    new NodeId(in.readFixed64(), in.readFixed64()),
                    hasRun
                            ? Optional.of(RunHistory.decode(in.readBytes().toArray()))
                            : Optional.empty(),
                    in.readFixed64(),
                    (int) in.readVarint());
        } catch (DamagedFileException e) {
            throw new MalformedEncodingException("the runs of a node cannot be read");
        }
    }
}
