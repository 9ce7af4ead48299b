package dev.stator.router.routing;

import dev.stator.model.error.ApiError;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.ChangesRead;
import dev.stator.protocol.items.PartitionResponse.StreamShardEnded;
import dev.stator.protocol.items.PartitionResponse.ToReadChanges;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.partitions.Members;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.context.ShardReadRules;
import dev.stator.router.operations.context.ShardReadRules.MissingTail;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a stream shard. The leader may lack some records: a new member has none from
 * before it joined, while a former member keeps its own. So a read may have to search the nodes.
 *
 * <pre>
 * LEADER     Tries the members until one leads. If they no longer host the partition, and the
 *            shard is open, tries the other nodes too.
 *              the leader has all records, or reports the shard's end:      ends
 *              it lacks some, or no member hosts a closed shard:            GATHERING
 *              it has no new record, and the reader wants to wait:          PARKED
 * PARKED     Long-polls the leader. Only this call has a long timeout, so a member that is down
 *            delays the read no more than any other. If it fails, returns the empty page.
 * GATHERING  Asks every member for its records, and the other nodes too while some are missing.
 *            Returns the best page.
 * WAITING    No node answered, or an unresponsive node may have the missing records. Returns to
 *            LEADER after the back-off.
 * </pre>
 *
 * <p>A page covers only the entries up to its {@code readToLsn}. If no node covers the rest of a
 * closed shard, {@link MissingTail} defines the result.
 *
 * <p>An answer that arrives after its timeout is used in the next round. Otherwise a node whose
 * reads are all slow would do only wasted work.
 */
final class StreamShardRead implements PendingCall, ReplicaCaller {
    /**
     * A node that has been unresponsive for this long is not waited for. An exact reader must
     * continue within the 15 minutes for which its iterator is valid, or begin again.
     */
    private static final long DEAD_AFTER_NANOS = TimeUnit.MINUTES.toNanos(15);

    /** Receives the outcome of a read, exactly once. */
    interface Receiver {
        /**
         * @param parkedNanos how long the read has waited for a record
         */
        void answered(ToReadChanges answer, long parkedNanos);

        void failed(ApiError error);
    }

    private record NodeCall(NodeId node, ReadChanges wanted) {}

    private final RouterCore core;
    private final WaitingClient client;
    private final GroupId group;
    private final List<NodeId> members = new ArrayList<>();

    /**
     * The nodes besides the members. A former member keeps the changes from its time as a member.
     */
    private final List<NodeId> others = new ArrayList<>();

    private final ReadChanges request;
    private final int waitMillis;
    private final ShardReadRules rules;
    private final Receiver receiver;

    /** The request that every node gets while pages are gathered. */
    private ReadChanges gatherRequest;

    private final List<NodeId> tried = new ArrayList<>();

    /** The nodes whose pages were gathered. */
    private final List<NodeId> gatheredFrom = new ArrayList<>();

    /** The calls that have timed out, with their answers once these are here. Never iterated. */
    private final Map<NodeCall, Optional<ToReadChanges>> late = new HashMap<>();

    private @Nullable ChangesRead best;
    private long callId;
    private String lastReason = "its leader has not answered";
    private boolean gathering;
    private int notHereAnswers;
    private int waits;
    private boolean ended;

    StreamShardRead(
            RouterCore core,
            WaitingClient client,
            PartitionDescriptor partition,
            ReadChanges request,
            ShardReadRules rules,
            Receiver receiver) {
        this.core = core;
        this.client = client;
        this.group = new GroupId(partition.groupId());
        ReadChanges allowed =
                core.featureLevel() < FeatureLevel.WAITING_READS ? request.plain() : request;
        this.request = allowed.from(request.afterLsn(), 0);
        this.waitMillis = allowed.waitMillis();
        this.gatherRequest = this.request;
        this.rules = rules;
        this.receiver = receiver;
        for (Member member : Members.of(partition)) {
            if (member.role() == Member.Role.STORAGE) {
                members.add(member.node());
            }
        }
        for (ClusterNode node : core.storageNodes()) {
            if (!members.contains(node.node())) {
                others.add(node.node());
            }
        }
    }

    void start() {
        tried.clear();
        best = null;
        notHereAnswers = 0;
        gatheredFrom.clear();
        gathering = false;
        callNext();
    }

    private void callNext() {
        NodeId next = next();
        if (next != null) {
            call(next);
        } else if (!gathering && !isOpen() && (notHereAnswers > 0 || areMembersGone())) {
            gather(request.untilLsn());
        } else if (best != null && !mustWait(best)) {
            ended = true;
            receiver.answered(isTailMissing(best) ? resolveTail(best) : best, 0);
        } else {
            core.backOff(waits++, this::retry);
        }
    }

    private void retry() {
        if (ended) {
            return;
        }
        if (client.retries().allows(waits, core.nowNanos())) {
            start();
        } else {
            core.backOff(waits++, this::retry);
        }
    }

    /** Returns the next member to ask, suspects last; null if no other is worth asking. */
    private @Nullable NodeId next() {
        NodeId suspect = null;
        for (NodeId member : members) {
            if (tried.contains(member)) {
                continue;
            }
            if (core.storageHealth().mayTry(member, core.nowNanos())) {
                return member;
            }
            suspect = member;
        }
        boolean asksOthers =
                gathering
                        ? best == null ? areMembersGone() : hasGap(best) || isTailMissing(best)
                        : notHereAnswers > 0 && isOpen();
        if (asksOthers) {
            for (NodeId other : others) {
                if (!tried.contains(other) && core.storageHealth().mayTry(other, core.nowNanos())) {
                    return other;
                }
            }
        }
        return best == null || best.isEmpty() || hasGap(best) ? suspect : null;
    }

    /** Returns whether the shard may still grow. Only a leader then knows what belongs to it. */
    private boolean isOpen() {
        return request.untilLsn() == StreamBounds.OPEN;
    }

    private boolean hasGap(ChangesRead page) {
        return page.missingToLsn() > request.afterLsn();
    }

    /** Returns whether a node that currently does not answer may have what the page lacks. */
    private boolean mustWait(ChangesRead page) {
        boolean waits =
                hasGap(page)
                        ? rules.awaitsUnresponsive()
                        : isTailMissing(page) && rules.missingTail() == MissingTail.LOST;
        return waits && isAnyUnresponsive();
    }

    /** A deleted table keeps its list of members, also when their nodes have left the cluster. */
    private boolean areMembersGone() {
        return rules.missingTail() == MissingTail.LOST
                && members.stream()
                        .allMatch(member ->
                                !gatheredFrom.contains(member) && !isUnresponsive(member));
    }

    private boolean isAnyUnresponsive() {
        return members.stream().anyMatch(this::isUnresponsive)
                || others.stream().anyMatch(this::isUnresponsive);
    }

    private boolean isUnresponsive(NodeId node) {
        return !gatheredFrom.contains(node)
                && core.storageHealth().unresponsiveNanos(node, core.nowNanos()) < DEAD_AFTER_NANOS;
    }

    /** Returns whether the shard is closed, and the page covers none of its remaining entries. */
    private boolean isTailMissing(ChangesRead page) {
        return !isOpen() && !advances(page) && !hasGap(page);
    }

    private ChangesRead resolveTail(ChangesRead page) {
        return switch (rules.missingTail()) {
            case PENDING -> page;
            case LOST -> {
                Invariants.check(
                        !isAnyUnresponsive(),
                        "records count as lost only if no node is left to ask",
                        group,
                        gatheredFrom);
                yield new ChangesRead(List.of(), page.readToLsn(), request.untilLsn());
            }
            case EMPTY ->
                    gatheredFrom.containsAll(members)
                            ? new ChangesRead(List.of(), request.untilLsn(), 0)
                            : page;
        };
    }

    /** Asks the nodes for their changes, up to an LSN that is known to belong to the shard. */
    private void gather(long untilLsn) {
        gathering = true;
        lastReason = "no node has answered that has all records";
        gatherRequest = request.ofNode(untilLsn);
        tried.clear();
        callNext();
    }

    private void call(NodeId target) {
        tried.add(target);
        NodeCall call = callOf(target);
        Optional<ToReadChanges> answer = late.getOrDefault(call, Optional.empty());
        if (answer.isPresent()) {
            answered(target, answer.get());
        } else if (late.containsKey(call)
                && core.storageHealth().hasBacklog(target, core.nowNanos())) {
            callNext();
        } else {
            callId = core.partitionAttempts(false).begin(target, this, core.nowNanos());
            send(target, call.wanted());
        }
    }

    private NodeCall callOf(NodeId target) {
        return new NodeCall(target, gathering ? gatherRequest : request);
    }

    private void send(NodeId target, ReadChanges wanted) {
        core.send(
                new Envelope(
                        core.self(),
                        Address.storage(target),
                        new PartitionCall(
                                callId, group, wanted, client.tenantAt(core.nowNanos()))));
    }

    @Override
    public void answered(NodeId from, PartitionResponse response) {
        core.storageHealth().answered(from);
        if (ended) {
            return;
        }
        switch (response) {
            case ChangesRead page when !gathering && !hasGap(page) -> {
                ended = true;
                if (mayPark(page)) {
                    new ParkedRead(page).call(from);
                } else {
                    receiver.answered(page, 0);
                }
            }
            case StreamShardEnded over -> {
                ended = true;
                receiver.answered(over, 0);
            }
            case ChangesRead page -> {
                if (gathering) {
                    gatheredFrom.add(from);
                }
                if (best == null
                        || ((advances(page) || members.contains(from)) && isBetter(page, best))) {
                    best = page;
                }
                if (gathering) {
                    callNext();
                } else {
                    gather(isOpen() ? page.readToLsn() : request.untilLsn());
                }
            }
            case PartitionResponse.NotLeader(Optional<NodeId> leader)
                    when leader.isPresent() && !tried.contains(leader.get()) ->
                    call(leader.get());
            case PartitionResponse.NotHere _ -> {
                notHereAnswers++;
                callNext();
            }
            case PartitionResponse.Overloaded _ -> {
                ended = true;
                receiver.failed(Overload.NODE.error());
            }
            default -> callNext();
        }
    }

    /** Returns whether the reader wants to wait, and the wait would end before its deadline. */
    private boolean mayPark(ChangesRead page) {
        return waitMillis > 0
                && page.isEmpty()
                && page.readToLsn() < request.untilLsn()
                && client.waits(core.nowNanos() + core.parkedAttempts().timeoutNanos());
    }

    /** The second call to a leader that had no record. */
    private final class ParkedRead implements ReplicaCaller {
        private final ChangesRead empty;
        private final long sinceNanos = core.nowNanos();

        ParkedRead(ChangesRead empty) {
            this.empty = empty;
        }

        void call(NodeId leader) {
            callId = core.parkedAttempts().begin(leader, this, sinceNanos);
            send(leader, request.from(empty.readToLsn(), waitMillis));
        }

        @Override
        public void answered(NodeId from, PartitionResponse response) {
            core.storageHealth().answered(from);
            end(
                    switch (response) {
                        case ChangesRead page when !hasGap(page) -> page;
                        case StreamShardEnded over -> over;
                        default -> empty;
                    });
        }

        @Override
        public void unanswered(NodeId node, boolean certainlyLost) {
            core.storageHealth().failed(node, core.nowNanos());
            end(empty);
        }

        private void end(ToReadChanges answer) {
            receiver.answered(answer, core.nowNanos() - sinceNanos);
        }
    }

    /**
     * Returns false for the page of a node that was never a member, or whose changes end at the
     * reader's position.
     */
    private boolean advances(ChangesRead page) {
        return !page.isEmpty() || page.readToLsn() > request.afterLsn();
    }

    /**
     * Compares two pages. In order of priority, it prefers the page that:
     *
     * <ol>
     *   <li>continues at the reader's position;
     *   <li>ends before the other begins;
     *   <li>has changes, since the other node then lacks them, perhaps unknowingly;
     *   <li>reports a gap, if the table is deleted (otherwise a lagging replica may still fill it);
     *   <li>lacks less at its beginning;
     *   <li>reaches further.
     * </ol>
     */
    private boolean isBetter(ChangesRead page, ChangesRead than) {
        boolean continues = advances(page) && !hasGap(page);
        if (continues != (advances(than) && !hasGap(than))) {
            return continues;
        }
        if (precedes(page, than) != precedes(than, page)) {
            return precedes(page, than);
        }
        if (page.isEmpty() != than.isEmpty()) {
            return than.isEmpty();
        }
        if (hasGap(page) != hasGap(than) && rules.missingTail() != MissingTail.PENDING) {
            return hasGap(page);
        }
        return page.missingToLsn() != than.missingToLsn()
                ? page.missingToLsn() < than.missingToLsn()
                : page.readToLsn() > than.readToLsn();
    }

    private boolean precedes(ChangesRead page, ChangesRead other) {
        return page.readToLsn() > Math.max(request.afterLsn(), page.missingToLsn())
                && page.readToLsn() <= other.missingToLsn();
    }

    @Override
    public void unanswered(NodeId node, boolean certainlyLost) {
        core.storageHealth().failed(node, core.nowNanos());
        if (ended) {
            return;
        }
        if (!certainlyLost) {
            core.awaitLate(callId, node, new LateRead(callOf(node)));
        }
        callNext();
    }

    private final class LateRead implements ReplicaCaller {
        private final NodeCall call;

        LateRead(NodeCall call) {
            this.call = call;
            late.putIfAbsent(call, Optional.empty());
        }

        @Override
        public void answered(NodeId from, PartitionResponse response) {
            core.storageHealth().answered(from);
            if (response instanceof ToReadChanges answer) {
                core.storageHealth().servedPageLate(from, core.nowNanos());
                late.put(call, Optional.of(answer));
            } else {
                late.remove(call, Optional.empty());
            }
        }

        @Override
        public void unanswered(NodeId node, boolean certainlyLost) {
            late.remove(call, Optional.empty());
        }
    }

    @Override
    public void expire() {
        if (!ended) {
            ended = true;
            receiver.failed(RouterErrors.noReplica(lastReason));
        }
    }
}
