package dev.stator.model.table;

import dev.stator.generator.Fixed;
import dev.stator.generator.Tag;

/**
 * An initial member of a replication group.
 *
 * @param nodeHigh the high 64 bits of the node's identity
 * @param nodeLow the low 64 bits of the node's identity
 */
public record MemberDescriptor(@Fixed long nodeHigh, @Fixed long nodeLow, Role role) {
    /** What a member holds. */
    public enum Role {
        @Tag(0)
        STORAGE,
        @Tag(1)
        LOG
    }
}
