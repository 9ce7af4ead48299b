package dev.stator.bootstrap.formation;

import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.replication.NodeId;
import dev.stator.storageengine.disk.DamagedFileException;
import java.util.Optional;
import java.util.Set;

/**
 * The request by which a member with a replaced disk recovers its identity, and the answers. It is
 * sent like a {@link Handshake}, and an older node treats it as a handshake of an unknown version.
 */
public sealed interface ReplacementMessage {
    /** The kind is the first byte, where a handshake has its version. */
    int REQUEST = 64;

    int MEMBER_INFO = 65;
    int UNLISTED = 69;
    int REQUEST_WITH_ADDRESS = 70;
    int MEMBER_INFO_WITHOUT_INCARNATION = 71;

    /**
     * Asks for the identity of the member with this name, whose directory is now empty.
     *
     * @param rpc the address for the answer, or empty if the other nodes know it. Earlier versions
     *     cannot read an address
     */
    record Request(String name, String rpc) implements ReplacementMessage {}

    /**
     * Describes the member whose disk was lost.
     *
     * @param name the sender's name
     * @param node the member's identity
     * @param lastIncarnation the member's latest incarnation that the sender knows. Earlier
     *     versions cannot read an answer without one
     * @param lastGroup the highest group of which the sender has or had a replica
     * @param level the feature level in force
     */
    record MemberInfo(
            String name,
            NodeId node,
            Optional<IncarnationHistory> lastIncarnation,
            long lastGroup,
            int level)
            implements ReplacementMessage {}

    /**
     * The cluster has no node with the requested name.
     *
     * @param name the sender's name
     */
    record Unlisted(String name) implements ReplacementMessage {}

    default byte[] encode() {
        BinaryWriter out = new BinaryWriter();
        switch (this) {
            case Request(String name, String rpc) -> {
                out.writeByte(rpc.isEmpty() ? REQUEST : REQUEST_WITH_ADDRESS);
                out.writeString(name);
                if (!rpc.isEmpty()) {
                    out.writeString(rpc);
                }
            }
            case Unlisted(String name) -> {
                out.writeByte(UNLISTED);
                out.writeString(name);
            }
            case MemberInfo info -> {
                out.writeByte(
                        info.lastIncarnation().isPresent()
                                ? MEMBER_INFO
                                : MEMBER_INFO_WITHOUT_INCARNATION);
                out.writeString(info.name());
                out.writeFixed64(info.node().high());
                out.writeFixed64(info.node().low());
                info.lastIncarnation().ifPresent(last -> out.writeBytes(last.encode()));
                out.writeFixed64(info.lastGroup());
                out.writeVarint(info.level());
            }
        }
        return out.toByteArray();
    }

    /** Returns empty for any other message, such as a {@link Handshake}. */
    static Optional<ReplacementMessage> decode(byte[] bytes) {
        int kind = bytes.length == 0 ? 0 : bytes[0];
        if (!Set.of(
                        REQUEST,
                        MEMBER_INFO,
                        UNLISTED,
                        REQUEST_WITH_ADDRESS,
                        MEMBER_INFO_WITHOUT_INCARNATION)
                .contains(kind)) {
            return Optional.empty();
        }
        BinaryReader in = new BinaryReader(bytes);
        in.readByte();
        String name = in.readString();
        ReplacementMessage read =
                switch (kind) {
                    case REQUEST -> new Request(name, "");
                    case REQUEST_WITH_ADDRESS -> new Request(name, in.readString());
                    case UNLISTED -> new Unlisted(name);
                    default -> readMemberInfo(name, kind == MEMBER_INFO, in);
                };
        in.expectEnd();
        return Optional.of(read);
    }

    private static MemberInfo readMemberInfo(String name, boolean hasIncarnation, BinaryReader in) {
        try {
            return new MemberInfo(
                    name,
                    new NodeId(in.readFixed64(), in.readFixed64()),
                    hasIncarnation
                            ? Optional.of(IncarnationHistory.decode(in.readBytes().toArray()))
                            : Optional.empty(),
                    in.readFixed64(),
                    (int) in.readVarint());
        } catch (DamagedFileException e) {
            throw new MalformedEncodingException("the runs of a node cannot be read");
        }
    }
}
