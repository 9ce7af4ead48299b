package dev.stator.protocol.scrub;

import dev.stator.replication.GroupId;
import java.util.List;

/**
 * What an operator wants scrubbed now. Repeating an order for passes changes nothing.
 *
 * @param files whether every node is to check its own files
 */
public record ScrubOrder(List<PassRequest> passes, boolean files) {
    public static final ScrubOrder NONE = new ScrubOrder(List.of(), false);

    public ScrubOrder {
        passes = List.copyOf(passes);
    }

    /** Asks for a pass of a group with a higher number than {@code after}. */
    public record PassRequest(GroupId group, long after) {}
}
