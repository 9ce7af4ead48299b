package dev.stator.storagenode.shard.streamrepair;

import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.port.StreamRepairPort.Gap;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one replica's search for missing stream records on the other nodes. Each node in turn is
 * asked for all gaps: first the members, then the others, which may be former members. The members
 * are asked once more at the end, because they may have got records from a node that is lost by
 * now.
 */
final class RecordSearch {
    private final HostedReplica replica;
    private final NodeId self;

    /** The nodes that have given all that they have. It is never iterated. */
    private final Set<NodeId> finished = new HashSet<>();

    /** The gaps for which the source has not been asked yet. */
    private final Deque<Gap> gaps = new ArrayDeque<>();

    private @Nullable NodeId source;

    /** The last node that gave no answer, or no definite one. The others are asked before it. */
    private @Nullable NodeId postponed;

    private boolean readsMetadata;
    private boolean hasStream;
    private boolean asksMembersAgain = true;

    /** Whether it has waited for a node since the members' last round began. */
    private boolean hasWaited;

    RecordSearch(HostedReplica replica, NodeId self) {
        this.replica = replica;
        this.self = self;
    }

    HostedReplica replica() {
        return replica;
    }

    /** Returns false until the table is known to have a stream. */
    boolean hasStream() {
        return hasStream;
    }

    /** Returns false if the table metadata is being read already. */
    boolean beginMetadataRead() {
        boolean begins = !readsMetadata;
        readsMetadata = true;
        return begins;
    }

    void onMetadataRead(boolean showsStream) {
        readsMetadata = false;
        hasStream = showsStream;
    }

    @Nullable NodeId source() {
        return source;
    }

    Gap gap() {
        return gaps.getFirst();
    }

    private List<NodeId> members() {
        return replica.group().configuration().all().stream()
                .filter(member -> member.role() == Member.Role.STORAGE)
                .map(Member::node)
                .toList();
    }

    /** Returns the nodes that are yet to be asked, in that order. */
    SequencedSet<NodeId> remaining(List<NodeId> storageNodes) {
        SequencedSet<NodeId> remaining = new LinkedHashSet<>(members());
        remaining.addAll(storageNodes);
        remaining.removeIf(node -> node.equals(self) || finished.contains(node));
        if (postponed != null && remaining.contains(postponed)) {
            remaining.addLast(postponed);
        }
        return remaining;
    }

    /** Returns whether a member or a node that is up has yet to answer. */
    boolean awaitsAny(List<NodeId> storageNodes, Predicate<NodeId> isUp) {
        return remaining(storageNodes).stream().anyMatch(isUp.or(members()::contains));
    }

    boolean asksMembersAgain() {
        return asksMembersAgain;
    }

    void beginLastRound() {
        asksMembersAgain = false;
        hasWaited = false;
        members().forEach(finished::remove);
    }

    void waitsForNode() {
        hasWaited = true;
    }

    /**
     * Schedules another round if the search has waited for a node, and returns whether it did. A
     * member may have got records from that node, which this replica never reached.
     */
    boolean beginsRoundAfterWaiting() {
        asksMembersAgain |= hasWaited;
        return hasWaited;
    }

    void beginWith(NodeId node, List<Gap> all) {
        source = node;
        gaps.addAll(all);
    }

    /** Notes that the source has nothing more up to an LSN of the first gap. */
    void readTo(long lsn, boolean hasFound) {
        asksMembersAgain |= hasFound;
        Gap gap = gaps.removeFirst();
        if (lsn < gap.toLsn()) {
            gaps.addFirst(new Gap(lsn, gap.toLsn()));
        } else if (gaps.isEmpty() && source != null) {
            finished.add(source);
            source = null;
        }
    }

    /** Ends the source's turn. It gets another one later. */
    void postpone() {
        asksMembersAgain = true;
        postponed = source;
        source = null;
        gaps.clear();
    }
}
