package dev.stator.protocol.partitions;

import dev.stator.model.table.MemberDescriptor;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;

/** Converts members between their form in table descriptors and that of replication. */
public final class Members {
    private Members() {}

    /** The initial members of a partition's group. */
    public static List<Member> of(PartitionDescriptor partition) {
        List<Member> members = new ArrayList<>(partition.members().size());
        for (MemberDescriptor member : partition.members()) {
            members.add(
                    new Member(
                            new NodeId(member.nodeHigh(), member.nodeLow()),
                            switch (member.role()) {
                                case STORAGE -> Member.Role.STORAGE;
                                case LOG -> Member.Role.LOG;
                            }));
        }
        return members;
    }

    /** Returns the descriptor of a voting member. */
    public static MemberDescriptor describe(Member member) {
        return new MemberDescriptor(
                member.node().high(),
                member.node().low(),
                member.role() == Member.Role.STORAGE
                        ? MemberDescriptor.Role.STORAGE
                        : MemberDescriptor.Role.LOG);
    }
}
