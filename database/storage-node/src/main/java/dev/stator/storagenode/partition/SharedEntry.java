package dev.stator.storagenode.partition;

import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import java.util.ArrayList;
import java.util.List;

/** Evaluated writes of different items that are about to be proposed as one entry. */
final class SharedEntry {
    /**
     * Bounds the items of an entry that has several. Their encoding takes three times as much at
     * most.
     */
    static final int BYTES_MAX = 256 << 10;

    /** What a change takes beside its key and its item. */
    private static final int CHANGE_BYTES = 64;

    record Member(
            KeyQueue queue,
            Caller caller,
            Command.Change change,
            long timestampMicros,
            Written answer) {
        private int sizeBytes() {
            return CHANGE_BYTES + change.key().bytes().size() + answer.afterSizeBytes();
        }
    }

    private List<Member> members = List.of();
    private int bytes;

    boolean hasRoomFor(Member member) {
        return members.isEmpty() || bytes + member.sizeBytes() <= BYTES_MAX;
    }

    void add(Member member) {
        if (members.isEmpty()) {
            members = new ArrayList<>();
        }
        members.add(member);
        bytes += member.sizeBytes();
    }

    boolean endsWith(KeyQueue queue) {
        return !members.isEmpty() && members.getLast().queue().equals(queue);
    }

    /** Returns the members, and begins an empty entry. */
    List<Member> take() {
        List<Member> taken = members;
        members = List.of();
        bytes = 0;
        return taken;
    }

    static byte[] commandOf(List<Member> members) {
        return CommandCodec.encode(
                new Command.Changes(members.stream().map(Member::change).toList()));
    }
}
