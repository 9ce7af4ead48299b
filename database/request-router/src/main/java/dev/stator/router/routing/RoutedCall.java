package dev.stator.router.routing;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.CallCost;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionSelector;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One request to one partition, from the look-up to the answer.
 *
 * <pre>
 * LOOKING   a use of the directory is under way; found: CALLING; no such partition: ends
 * CALLING   one replica after the other is asked: served or outcome unknown: ends;
 *           another one leads: that one next; nothing done: the next one; all asked: WAITING,
 *           or LOOKING at once if none of them has the partition, or it was split
 * WAITING   for the back-off; then LOOKING
 * </pre>
 *
 * Every round is one use of the directory. A replica that certainly did nothing is followed by
 * another one until the deadline. A write whose outcome is not known is never sent again: it could
 * be done twice. A read that takes long is sent again, and the first answer that serves it counts.
 * A page that waits in one node's backlog is not added to another backlog.
 *
 * <p>A call for a client carries the client's deadline, may be refused by an overloaded node, and
 * retries within the {@link RetryBudget}. Other calls finish what was begun, and do none of that.
 */
final class RoutedCall<R extends PartitionResponse.Served>
        implements PendingCall, ReplicaCaller, MetadataCache.Callback<PartitionRoute> {
    /** What comes of a call; told once. */
    interface Receiver<R extends PartitionResponse.Served> {
        void served(R response, PartitionRoute route);

        /** Precedes the answer of a partition whose cap is only reported, and was exceeded. */
        default void overCap() {}

        /**
         * @param nothingDone false where a write may have taken place all the same
         */
        void failed(ApiError error, boolean nothingDone);

        /** MemDS knows no such partition: the table is no more. */
        void tableDeleted();
    }

    private final RouterCore core;
    private final TableId table;
    private final PartitionSelector selector;
    private final PartitionRequest<R> request;
    private final Receiver<R> receiver;

    private final List<NodeId> tried = new ArrayList<>();
    private @Nullable PartitionRoute route;
    private String lastReason = "none has answered in time";
    private int redirects;
    private int moves;
    private int waits;
    private int notHereAnswers;
    private boolean hasInvalidatedRoute;
    private boolean inFlight;
    private boolean ended;
    private long callId;

    /** Null for a call of the system. */
    private @Nullable WaitingClient client;

    /** The call that carries this write, until it has ended. */
    private @Nullable PendingCall batch;

    /** A replica that was asked in this round, and has said that it cannot serve at the moment. */
    private @Nullable NodeId busy;

    /** Whether a replica has refused this round's read because it may have missed writes. */
    private boolean isOtherBehind;

    /** The identifiers of reads that took too long, and whose answers are still welcome. */
    private @Nullable List<Long> lateCallIds;

    /** The node that was last asked for this page in vain, while its answer may still come. */
    private @Nullable NodeId latePageNode;

    RoutedCall(
            RouterCore core,
            TableId table,
            PartitionSelector selector,
            PartitionRequest<R> request,
            Receiver<R> receiver) {
        this.core = core;
        this.table = table;
        this.selector = selector;
        this.request = request;
        this.receiver = receiver;
    }

    TableId table() {
        return table;
    }

    PartitionRequest<R> request() {
        return request;
    }

    /** Whether it must not be done twice. What a transaction has prepared may be ended twice. */
    private boolean isWrite() {
        return request instanceof PartitionRequest.Write
                || request instanceof PartitionRequest.WriteBatch
                || request instanceof PartitionRequest.Prepare;
    }

    /** Starts a call whose client waits until the deadline. */
    void startForClient(WaitingClient waiting) {
        client = waiting;
        start();
    }

    /** Lets another call carry this write, in place of a start. */
    void joinBatch(PendingCall carrier) {
        batch = carrier;
    }

    /**
     * Takes this write's part of its batch's answer. If nothing was done, the write starts alone.
     */
    void answeredInBatch(
            PartitionResponse response, PartitionRoute current, WaitingClient waiting) {
        batch = null;
        if (ended) {
            return;
        }
        switch (response) {
            case PartitionResponse.Served served -> served(served, current);
            case PartitionResponse.OverCap over -> servedOverCap(over, current);
            case PartitionResponse.Overloaded _ -> fail(Overload.NODE.error(), true);
            case PartitionResponse.Indeterminate _ -> outcomeUnknown(current);
            case PartitionResponse.NotLeader _,
                    PartitionResponse.NotHere _,
                    PartitionResponse.Moved _,
                    PartitionResponse.Unavailable _ ->
                    startForClient(waiting);
        }
    }

    void start() {
        core.metadataCache().findPartition(table, selector, this);
    }

    @Override
    public void found(Optional<PartitionRoute> known) {
        if (ended) {
            return;
        }
        if (known.isEmpty()) {
            end();
            receiver.tableDeleted();
            return;
        }
        route = known.get();
        tried.clear();
        busy = null;
        isOtherBehind = false;
        redirects = 0;
        notHereAnswers = 0;
        callNext(known.get());
    }

    @Override
    public void unavailable() {
        if (!ended) {
            lastReason = "the routing metadata cannot be reached";
            backOffAndRetry();
        }
    }

    private void callNext(PartitionRoute current) {
        NodeId target = nextTarget(current);
        if (target != null) {
            call(target, current);
        } else if (notHereAnswers == tried.size() && !hasInvalidatedRoute) {
            hasInvalidatedRoute = true;
            core.metadataCache().invalidate(current.group());
            start();
        } else {
            if (notHereAnswers > 0) {
                core.metadataCache().invalidate(current.group());
            }
            backOffAndRetry();
        }
    }

    private void call(NodeId target, PartitionRoute current) {
        if (client != null && !client.waits(core.nowNanos())) {
            // A read that a node still works on keeps its request's place in the router's window.
            if (lateCallIds == null) {
                fail(RouterErrors.noReplica(lastReason), true);
            }
            return;
        }
        tried.add(target);
        if (waitsInBacklog() && core.storageHealth().hasBacklog(target, core.nowNanos())) {
            callNext(current);
            return;
        }
        inFlight = true;
        callId = core.partitionAttempts(isWrite()).begin(target, this, core.nowNanos());
        Tenant tenant = client == null ? Tenant.NONE : client.tenantAt(core.nowNanos());
        core.send(
                new Envelope(
                        core.self(),
                        Address.storage(target),
                        new PartitionCall(callId, current.group(), clippedTo(current), tenant)));
    }

    private boolean waitsInBacklog() {
        return latePageNode != null
                && core.storageHealth().hasBacklog(latePageNode, core.nowNanos());
    }

    /** A replica that has less of a range than the route says has to know that, and to tell. */
    private PartitionRequest<?> clippedTo(PartitionRoute current) {
        if (request instanceof PartitionRequest.Range range
                && !current.range().contains(range.range())) {
            return range.of(current.range().intersect(range.range()).orElseThrow(), range.bounds());
        }
        return request;
    }

    /**
     * The leader first if it is needed, else a replica of the own zone; or the leader all the same
     * where it is as near: a client then reads what it has just written, which followers learn a
     * moment later. Suspects are only asked where there is nobody else, or another is too far
     * behind for a read: a node that is down must not cost every round its time.
     */
    private @Nullable NodeId nextTarget(PartitionRoute current) {
        NodeId suspect = null;
        for (NodeId candidate : candidates(current)) {
            if (tried.contains(candidate) || !core.isStorageNode(candidate)) {
                continue;
            }
            if (core.storageHealth().mayTry(candidate, core.nowNanos())) {
                return candidate;
            }
            if (suspect == null) {
                suspect = candidate;
            }
        }
        return tried.isEmpty() || isOtherBehind ? suspect : null;
    }

    private List<NodeId> candidates(PartitionRoute current) {
        List<NodeId> candidates = new ArrayList<>(current.members().size() + 1);
        if (request.needsLeader() || core.allNodesAreNear()) {
            current.leader().ifPresent(candidates::add);
            for (Member member : current.members()) {
                if (member.role() == Member.Role.STORAGE) {
                    candidates.add(member.node());
                }
            }
        } else {
            core.addNearestFirst(current.members(), candidates);
        }
        return candidates;
    }

    /** An answer of a replica that was asked. */
    @Override
    public void answered(NodeId from, PartitionResponse response) {
        core.storageHealth().answered(from);
        inFlight = false;
        PartitionRoute current = route;
        if (ended || current == null) {
            return;
        }
        switch (response) {
            case PartitionResponse.Served served -> served(served, current);
            case PartitionResponse.OverCap over -> servedOverCap(over, current);
            case PartitionResponse.Overloaded _ -> fail(Overload.NODE.error(), true);
            case PartitionResponse.Indeterminate _ -> outcomeUnknown(current);
            case PartitionResponse.NotLeader(Optional<NodeId> leader) ->
                    redirected(current, leader);
            case PartitionResponse.NotHere _ -> {
                notHereAnswers++;
                lastReason = "no replica found where it was expected";
                callNext(current);
            }
            case PartitionResponse.Moved moved -> moved(current, moved);
            case PartitionResponse.Unavailable(String reason) -> {
                lastReason = reason;
                busy = from;
                isOtherBehind |= response.equals(PartitionResponse.Unavailable.TOO_FAR_BEHIND);
                callNext(current);
            }
        }
    }

    private void served(PartitionResponse.Served served, PartitionRoute current) {
        if (client != null) {
            client.retries().served(waits > 1 || lateCallIds != null);
            client.charge(CallCost.of(request, served));
        }
        end();
        if (request.answerType().isInstance(served)) {
            receiver.served(request.answerType().cast(served), current);
        } else {
            receiver.failed(RouterErrors.INTERNAL, false);
        }
    }

    private void servedOverCap(PartitionResponse.OverCap over, PartitionRoute current) {
        if (over.debtMillis() > 0) {
            Access access = isWrite() ? Access.WRITE : Access.READ;
            core.capped().recordDebt(current.group(), access, over.debtMillis(), core.nowNanos());
        } else {
            receiver.overCap();
        }
        served(over.answer(), current);
    }

    private void moved(PartitionRoute current, PartitionResponse.Moved moved) {
        lastReason = "its partition was split";
        core.metadataCache().noteSplit(table, current, moved);
        if (moves++ < RouterLimits.MAX_REDIRECTS) {
            start();
        } else {
            backOffAndRetry();
        }
    }

    private void redirected(PartitionRoute current, Optional<NodeId> leader) {
        if (leader.isPresent() && leader.get().equals(busy)) {
            backOffAndRetry(); // The leader is known and has said why it cannot serve.
            return;
        }
        lastReason = "it has no leader at the moment";
        if (leader.isEmpty() || tried.contains(leader.get())) {
            callNext(current);
            return;
        }
        core.metadataCache().noteLeader(current.group(), leader.get());
        if (redirects++ < RouterLimits.MAX_REDIRECTS) {
            call(leader.get(), current);
        } else {
            callNext(current);
        }
    }

    @Override
    public void unanswered(NodeId node, boolean certainlyLost) {
        core.storageHealth().failed(node, core.nowNanos());
        inFlight = false;
        PartitionRoute current = route;
        if (ended || current == null) {
            return;
        }
        lastReason = "a replica did not answer";
        if (isWrite() && !certainlyLost) {
            outcomeUnknown(current);
        } else if (certainlyLost || client == null) {
            callNext(current);
        } else {
            awaitLate(node, current);
            if (client.retries().tryTake(core.nowNanos())) {
                callNext(current);
            } else {
                backOffAndRetry();
            }
        }
    }

    /** Without this, a node whose reads all take too long would serve them for nobody. */
    private void awaitLate(NodeId node, PartitionRoute usedRoute) {
        if (lateCallIds == null) {
            lateCallIds = new ArrayList<>();
        }
        lateCallIds.add(callId);
        latePageNode = request instanceof PartitionRequest.Range ? node : null;
        core.awaitLate(callId, node, new LateRead(usedRoute));
    }

    /** Takes the answer to a read that was sent again meanwhile. */
    private final class LateRead implements ReplicaCaller {
        private final PartitionRoute usedRoute;

        LateRead(PartitionRoute usedRoute) {
            this.usedRoute = usedRoute;
        }

        @Override
        public void answered(NodeId from, PartitionResponse response) {
            core.storageHealth().answered(from);
            latePageNode = null;
            if (response instanceof PartitionResponse.Page) {
                core.storageHealth().servedPageLate(from, core.nowNanos());
            }
            if (response instanceof PartitionResponse.Served served) {
                served(served, usedRoute);
            } else if (response instanceof PartitionResponse.OverCap over) {
                servedOverCap(over, usedRoute);
            } else if (response instanceof PartitionResponse.Overloaded) {
                fail(Overload.NODE.error(), true);
            }
        }

        @Override
        public void unanswered(NodeId node, boolean certainlyLost) {
            latePageNode = null;
        }
    }

    /** Only a write can have such an outcome; a read is asked again elsewhere. */
    private void outcomeUnknown(PartitionRoute current) {
        if (isWrite()) {
            fail(RouterErrors.OUTCOME_UNKNOWN, false);
        } else {
            callNext(current);
        }
    }

    private void backOffAndRetry() {
        if (client != null && busy == null && lateCallIds == null) {
            client.awaitLeader();
        }
        core.backOff(waitsInBacklog() ? Integer.MAX_VALUE : waits, this::retry);
        waits++;
    }

    private void retry() {
        if (ended) {
            return;
        }
        if (client == null || client.retries().allows(waits, core.nowNanos())) {
            start();
        } else {
            backOffAndRetry();
        }
    }

    private void end() {
        ended = true;
        if (lateCallIds != null) {
            lateCallIds.forEach(core::endAttempt);
        }
    }

    void fail(ApiError error, boolean nothingDone) {
        if (!ended) {
            end();
            receiver.failed(error, nothingDone);
        }
    }

    @Override
    public void expire() {
        if (ended) {
            return;
        }
        if (batch != null) {
            batch.expire();
        } else if (isWrite() && inFlight) {
            fail(RouterErrors.OUTCOME_UNKNOWN, false);
        } else {
            fail(
                    waitsInBacklog() ? Overload.NODE.error() : RouterErrors.noReplica(lastReason),
                    true);
        }
    }
}
