package dev.stator.replication;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members of a replication group, and which of them form a quorum.
 *
 * <p>A configuration is a log entry. Each replica uses the last one in its log, committed or not.
 * Members change through a <em>joint</em> configuration, whose quorum is a majority of the old
 * members and a majority of their successors. So the quorums of any two configurations that may be
 * in force at once intersect.
 *
 * @param lsn the entry's LSN; zero for the initial members, which are in no entry
 * @param ballot the entry's ballot
 * @param successors empty unless the configuration is joint
 */
public record Configuration(
        long lsn, Ballot ballot, List<Member> members, List<Member> successors) {
    /** Bounds the members of an entry, and also its successors. */
    static final int MEMBERS_MAX = 100;

    private static final byte VERSION = 1;

    /** A role's index is its code. */
    private static final List<Member.Role> ROLES =
            List.of(Member.Role.STORAGE, Member.Role.LOG, Member.Role.ABSENT);

    private static final int MEMBER_BYTES = 2 * Long.BYTES + 1;

    public Configuration {
        members = List.copyOf(members);
        successors = List.copyOf(successors);
    }

    /** Returns a group's initial configuration. */
    public static Configuration first(List<Member> members) {
        return new Configuration(0, Ballot.NONE, members, List.of());
    }

    /** The configuration that an entry of a log stands for. */
    public static Configuration of(LogEntry entry) {
        return decode(entry.lsn(), entry.ballot(), entry.payload());
    }

    /** Whether this one replaced the other, or would if both were committed. */
    boolean isAfter(long otherLsn, Ballot otherBallot) {
        int byBallot = ballot.compareTo(otherBallot);
        return byBallot > 0 || (byBallot == 0 && lsn > otherLsn);
    }

    boolean isJoint() {
        return !successors.isEmpty();
    }

    /** The payload of the entry that adds successors to these members. */
    byte[] encodeJoint(List<Member> added) {
        return new Configuration(0, Ballot.NONE, members, added).encode();
    }

    /** The payload of the entry that ends a joint configuration. */
    byte[] encodeFinal() {
        return first(successors).encode();
    }

    /**
     * Returns the current members, and then the new ones. A member whose role changes has its
     * future role.
     */
    public List<Member> all() {
        if (!isJoint()) {
            return members;
        }
        List<Member> all = new ArrayList<>();
        for (Member member : members) {
            Member successor = find(successors, member.node());
            all.add(successor == null ? member : successor);
        }
        for (Member successor : successors) {
            if (find(members, successor.node()) == null) {
                all.add(successor);
            }
        }
        return all;
    }

    boolean has(NodeId node) {
        return find(members, node) != null || find(successors, node) != null;
    }

    /** Whether a node has a vote, among the present members or their successors. */
    boolean hasVoter(NodeId node) {
        Member member = find(members, node);
        Member successor = find(successors, node);
        return (member != null && member.votes()) || (successor != null && successor.votes());
    }

    /**
     * Whether a node is a storage member, among the present members or their successors. The former
     * may have to end a joint configuration that the latter have not received.
     */
    boolean mayLead(NodeId node) {
        Member storing = new Member(node, Member.Role.STORAGE);
        return members.contains(storing) || successors.contains(storing);
    }

    /** Whether a node is a member in this role, or about to be. */
    boolean has(NodeId node, Member.Role role) {
        Member member = find(all(), node);
        return member != null && member.role() == role;
    }

    /** Returns the member on a node, or null. Successors are ignored. */
    @Nullable Member member(NodeId node) {
        return find(members, node);
    }

    /** Whether these nodes are a majority, and one of the successors as well if there are any. */
    public boolean isQuorum(Collection<NodeId> nodes) {
        return isMajority(nodes, members) && (!isJoint() || isMajority(nodes, successors));
    }

    private static boolean isMajority(Collection<NodeId> nodes, List<Member> members) {
        int counted = 0;
        int voters = 0;
        for (Member member : members) {
            voters += member.votes() ? 1 : 0;
            counted += member.votes() && nodes.contains(member.node()) ? 1 : 0;
        }
        return counted >= majorityOf(voters);
    }

    static int majorityOf(int voters) {
        return voters / 2 + 1;
    }

    private static @Nullable Member find(List<Member> members, NodeId node) {
        for (Member member : members) {
            if (member.node().equals(node)) {
                return member;
            }
        }
        return null;
    }

    /**
     * The payload of the configuration's entry:
     *
     * <pre>
     * version(1) members(1) successors(1), and for each member: node(16) role(1)
     * </pre>
     */
    public byte[] encode() {
        if (members.size() > MEMBERS_MAX || successors.size() > MEMBERS_MAX) {
            throw new IllegalArgumentException("too many members: " + this);
        }
        ByteBuffer bytes =
                ByteBuffer.allocate(3 + (members.size() + successors.size()) * MEMBER_BYTES);
        bytes.put(VERSION).put((byte) members.size()).put((byte) successors.size());
        write(bytes, members);
        write(bytes, successors);
        return bytes.array();
    }

    private static void write(ByteBuffer bytes, List<Member> members) {
        for (Member member : members) {
            bytes.putLong(member.node().high()).putLong(member.node().low());
            bytes.put((byte) ROLES.indexOf(member.role()));
        }
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws IllegalArgumentException if it is not that
     */
    public static Configuration decode(long lsn, Ballot ballot, byte[] payload) {
        ByteBuffer bytes = ByteBuffer.wrap(payload);
        try {
            byte version = bytes.get();
            int members = bytes.get();
            int successors = bytes.get();
            Configuration read =
                    new Configuration(lsn, ballot, read(bytes, members), read(bytes, successors));
            if (version != VERSION || members < 1 || successors < 0 || bytes.hasRemaining()) {
                throw new IllegalArgumentException("not a configuration of a group, at " + lsn);
            }
            return read;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("half a configuration of a group, at " + lsn, e);
        }
    }

    private static List<Member> read(ByteBuffer bytes, int count) {
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            NodeId node = new NodeId(bytes.getLong(), bytes.getLong());
            int role = bytes.get();
            if (role < 0 || role >= ROLES.size()) {
                throw new IllegalArgumentException("not a role of a member: " + role);
            }
            members.add(new Member(node, ROLES.get(role)));
        }
        return members;
    }
}
