package dev.stator.bootstrap.formation;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The id and the initial nodes of a cluster. Each node stores it once, and it never changes.
 *
 * @param members in the order of the configuration, except that the members of the system group
 *     come first
 * @param shards the number of shards of each node, including those that join. The embedded cluster
 *     chooses it at each start
 */
public record InitialCluster(UUID clusterId, List<InitialNode> members, int shards) {
    private static final int VERSION = 1;

    /** Is written if a member lacks a role. Earlier versions cannot read it. */
    private static final int VERSION_WITH_ROLES = 2;

    /** Is written if nodes have more than one shard. It includes the roles. */
    private static final int VERSION_WITH_SHARDS = 3;

    private static final int NODE_BYTES_MIN = 18;

    public InitialCluster {
        members = List.copyOf(members);
    }

    /** A node's configured name, with the identity that its directory had at formation. */
    public record InitialNode(String name, String zone, NodeId node, NodeRoles roles) {
        /** Creates a node with all roles. */
        public InitialNode(String name, String zone, NodeId node) {
            this(name, zone, node, NodeRoles.ALL);
        }
    }

    /** Returns the initial list of nodes. */
    public List<ClusterNode> nodes() {
        return members.stream()
                .map(member ->
                        new ClusterNode(
                                member.node(),
                                member.zone(),
                                member.name(),
                                "",
                                false,
                                member.roles()))
                .toList();
    }

    public Optional<InitialNode> initialNode(String name) {
        return members.stream().filter(member -> member.name().equals(name)).findFirst();
    }

    public Optional<String> nameOf(NodeId node) {
        return members.stream()
                .filter(member -> member.node().equals(node))
                .map(InitialNode::name)
                .findFirst();
    }

    /** Whether a directory is that of the member with the name. */
    public boolean lists(String name, NodeId node) {
        return members.stream()
                .anyMatch(member -> member.name().equals(name) && member.node().equals(node));
    }

    public byte[] encode() {
        BinaryWriter out = new BinaryWriter();
        write(out);
        return out.toByteArray();
    }

    void write(BinaryWriter out) {
        boolean haveAllRoles =
                members.stream().allMatch(member -> member.roles().equals(NodeRoles.ALL));
        int version =
                shards > 1 ? VERSION_WITH_SHARDS : haveAllRoles ? VERSION : VERSION_WITH_ROLES;
        out.writeByte(version);
        out.writeFixed64(clusterId.getMostSignificantBits());
        out.writeFixed64(clusterId.getLeastSignificantBits());
        out.writeVarint(members.size());
        for (InitialNode member : members) {
            out.writeString(member.name());
            out.writeString(member.zone());
            out.writeFixed64(member.node().high());
            out.writeFixed64(member.node().low());
            if (version >= VERSION_WITH_ROLES) {
                out.writeByte(member.roles().code());
            }
        }
        if (version >= VERSION_WITH_SHARDS) {
            out.writeByte(shards);
        }
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws MalformedEncodingException if it is not that
     */
    public static InitialCluster decode(byte[] bytes) {
        BinaryReader in = new BinaryReader(bytes);
        InitialCluster initialCluster = read(in);
        in.expectEnd();
        return initialCluster;
    }

    static InitialCluster read(BinaryReader in) {
        int version = in.readByte();
        if (version < VERSION || version > VERSION_WITH_SHARDS) {
            throw new MalformedEncodingException(
                    "unknown version of a cluster's beginning: " + version);
        }
        UUID id = new UUID(in.readFixed64(), in.readFixed64());
        int count = in.readCount(NODE_BYTES_MIN);
        List<InitialNode> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            String name = in.readString();
            String zone = in.readString();
            NodeId node = new NodeId(in.readFixed64(), in.readFixed64());
            NodeRoles roles = version == VERSION ? NodeRoles.ALL : NodeRoles.ofCode(in.readByte());
            members.add(new InitialNode(name, zone, node, roles));
        }
        return new InitialCluster(id, members, version >= VERSION_WITH_SHARDS ? readShards(in) : 1);
    }

    static int readShards(BinaryReader in) {
        int shards = in.readByte();
        if (shards < 1 || GroupId.SHARDS_MAX % shards != 0) {
            throw new MalformedEncodingException("no number of shards: " + shards);
        }
        return shards;
    }
}
