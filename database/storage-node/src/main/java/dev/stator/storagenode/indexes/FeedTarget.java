package dev.stator.storagenode.indexes;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.IndexMessage.ApplyChanges;
import dev.stator.protocol.messages.IndexMessage.ChangesApplied;
import dev.stator.protocol.messages.IndexMessage.ChangesRefused;
import dev.stator.protocol.messages.IndexMessage.EntriesListed;
import dev.stator.protocol.messages.IndexMessage.ListEntries;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.protocol.partitions.Members;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One partition of an index, as a feed sees it: its position, and the one message in flight to it.
 * The message is retried until it is answered, at one member after the other while the leader is
 * unknown.
 */
final class FeedTarget {
    /** After this time a message or its answer counts as lost. */
    static final long RESEND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The pause before a refused message is sent again. */
    static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    private final FeedHost host;
    private final GroupId group;
    private final KeyRange range;
    private final List<NodeId> members = new ArrayList<>();
    private int member;
    private @Nullable FeedPosition position;
    private @Nullable IndexMessage inFlight;
    private @Nullable FeedPosition expectedPosition;
    private long sendAtNanos;

    /** What an answer means for the feed. */
    enum SendResult {
        /** The answer is not for the message in flight. */
        STALE,
        /** The target has reached the expected position. */
        REACHED,
        /** The target is at another position, so the page must be built again. */
        MISMATCH
    }

    FeedTarget(FeedHost host, PartitionDescriptor partition) {
        this.host = host;
        this.group = new GroupId(partition.groupId());
        this.range = partition.range();
        updateMembers(partition);
    }

    /** Takes the partition's current members. */
    void updateMembers(PartitionDescriptor partition) {
        List<NodeId> present = new ArrayList<>();
        for (Member each : Members.of(partition)) {
            if (each.role() == Member.Role.STORAGE) {
                present.add(each.node());
            }
        }
        if (!members.equals(present)) {
            members.clear();
            members.addAll(present);
            member = 0;
        }
    }

    KeyRange range() {
        return range;
    }

    /** Returns null until the target has reported its position. */
    @Nullable FeedPosition position() {
        return position;
    }

    boolean busy() {
        return inFlight != null;
    }

    void requestPosition() {
        begin(FeedPosition.START, null, Bytes.EMPTY);
    }

    /** Sends the changes that take the target from its known position to another one. */
    void send(FeedPosition to, List<Change> changes) {
        FeedPosition from = position;
        if (from == null) {
            throw new IllegalStateException("the index's position is unknown");
        }
        // A position from before a split still has the parent's range.
        FeedPosition own = to.withCleanupRange(to.cleanupRange().flatMap(range::intersect));
        Command command = new Command.IndexChanges(host.partition().group(), own, changes);
        begin(from, own, Bytes.wrap(CommandCodec.encode(command)));
    }

    /** Asks for the first entries of a part of its range. */
    void list(KeyRange part, List<String> keyNames) {
        expectedPosition = null;
        inFlight =
                new ListEntries(host.newCallId(), group, host.partition().group(), part, keyNames);
        transmit(inFlight);
    }

    /** Asks for the entries of some keys of its range. */
    void find(List<PlacementKey> keys) {
        expectedPosition = null;
        inFlight =
                new IndexMessage.FindEntries(
                        host.newCallId(), group, host.partition().group(), keys);
        transmit(inFlight);
    }

    /** Returns whether this is the answer to {@link #list} or {@link #find}. */
    boolean onListed(EntriesListed answer) {
        boolean isAwaited = inFlight != null && answer.callId() == inFlight.callId();
        if (isAwaited) {
            cancel();
        }
        return isAwaited;
    }

    private void begin(FeedPosition from, @Nullable FeedPosition to, Bytes command) {
        expectedPosition = to;
        inFlight =
                new ApplyChanges(host.newCallId(), group, host.partition().group(), from, command);
        transmit(inFlight);
    }

    private void transmit(IndexMessage message) {
        sendAtNanos = host.nowNanos() + RESEND_NANOS;
        host.send(members.get(member), message);
    }

    /** Resends an unanswered message to the next member, if that is due. */
    void tick() {
        IndexMessage message = inFlight;
        if (message != null && host.nowNanos() - sendAtNanos >= 0) {
            member = (member + 1) % members.size();
            transmit(message);
        }
    }

    /** Stops waiting for the message in flight. The target may still apply it. */
    void cancel() {
        inFlight = null;
        expectedPosition = null;
    }

    SendResult onApplied(ChangesApplied answer) {
        IndexMessage message = inFlight;
        if (message == null || answer.callId() != message.callId()) {
            return SendResult.STALE;
        }
        boolean reached = expectedPosition == null || answer.position().equals(expectedPosition);
        position = answer.position();
        cancel();
        return reached ? SendResult.REACHED : SendResult.MISMATCH;
    }

    void onRefused(ChangesRefused answer) {
        IndexMessage message = inFlight;
        if (message == null || answer.callId() != message.callId()) {
            return;
        }
        answer.leader().filter(node -> !members.contains(node)).ifPresent(members::add);
        int leader = answer.leader().map(members::indexOf).orElse(-1);
        if (leader >= 0 && leader != member) {
            member = leader;
            transmit(message);
        } else {
            // The retry goes to the next member. If this one leads and is only busy, that member
            // redirects back to it.
            sendAtNanos = host.nowNanos() + RETRY_NANOS;
        }
    }
}
