package dev.stator.replication;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members of a replication group, and which of them make up a quorum.
 *
 * <p>A configuration is an entry of the log, and in force at whoever holds that entry, committed or
 * not: the last one of a log counts. Members are exchanged by way of a <em>joint</em> one, which
 * has the old members and their successors, and where a quorum is a majority of both. So no two
 * quorums of configurations that may be in force at once are without a common member.
 *
 * @param lsn of the entry; zero of the first members, which are in no entry
 * @param ballot of the entry
 * @param successors of a joint configuration; else none
 */
public record Configuration(
        long lsn, Ballot ballot, List<Member> members, List<Member> successors) {
    /** Members that an entry names at most, of either kind. */
    static final int MEMBERS_MAX = 100;

    private static final byte VERSION = 1;

    /** In the order of their codes. */
    private static final List<Member.Role> ROLES =
            List.of(Member.Role.STORAGE, Member.Role.LOG, Member.Role.ABSENT);

    private static final int MEMBER_BYTES = 2 * Long.BYTES + 1;

    public Configuration {
        members = List.copyOf(members);
        successors = List.copyOf(successors);
    }

    /** What a group begins with. */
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

    /** All members, the present ones first; of one that changes its role as it will be. */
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

    /** Whether a node is counted, among the present members or their successors. */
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

    /** Of a configuration that is no joint one, its member on a node; null where there is none. */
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
