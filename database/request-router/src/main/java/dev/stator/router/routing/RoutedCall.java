package dev.stator.router.routing;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.CallCost;
import dev.stator.protocol.items.CallTimes;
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
 * Sends one request to one partition, despite stale routes, leader changes and failed nodes.
 *
 * <pre>
 * state     event                                      next
 * LOOKING   the route is found                         CALLING
 *           the partition does not exist               ends
 * CALLING   served, or a write's outcome is unknown    ends
 *           the replica names another leader           CALLING that leader
 *           the replica did nothing                    CALLING the next replica
 *           a split, or no replica has the partition   LOOKING
 *           all replicas were tried                    WAITING
 * WAITING   the back-off ends                          LOOKING
 * </pre>
 *
 * <p>Each round makes one look-up in the {@link MetadataCache}, and rounds continue until the
 * deadline. A slow read is sent again, and the first answer that serves it wins. But a range read
 * that waits at one backlogged node is not sent to another backlogged node.
 *
 * <p>Invariant: a write whose outcome is unknown is never sent again, since it could apply twice.
 *
 * <p>A call for a client carries the client's deadline, may be refused by an overloaded node, and
 * retries within the {@link RetryBudget}. Other calls complete work that has begun, and are exempt.
 */
final class RoutedCall<R extends PartitionResponse.Served>
        implements PendingCall, ReplicaCaller, MetadataCache.Callback<PartitionRoute> {
    /** Receives the outcome of a call, once. */
    interface Receiver<R extends PartitionResponse.Served> {
        void served(R response, PartitionRoute route);

        /** Precedes the answer of a partition whose cap is only reported, and was exceeded. */
        default void overCap() {}

        /** Precedes the answer of a node that serves more than its capacity. */
        default void noSpareCapacity() {}

        /**
         * @param nothingDone false if a write may still have been applied
         */
        void failed(ApiError error, boolean nothingDone);

        /** Reports that MemDS knows no such partition, so the table has been deleted. */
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

    /** A replica that has reported in this round that it is temporarily unavailable. */
    private @Nullable NodeId busy;

    /** Whether a replica has refused this round's read because it may have missed writes. */
    private boolean isOtherBehind;

    /** The ids of reads that have timed out, but whose answers are still accepted. */
    private @Nullable List<Long> lateCallIds;

    /** The node at which this range read last timed out, while its answer may still come. */
    private @Nullable NodeId latePageNode;

    /** Null unless a request waits for the call. */
    private @Nullable CallStopwatch stopwatch;

    private CallStopwatch.End lastAttempt = CallStopwatch.End.UNANSWERED;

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

    Receiver<R> receiver() {
        return receiver;
    }

    TableId table() {
        return table;
    }

    PartitionRequest<R> request() {
        return request;
    }

    /**
     * Returns whether the request must not be applied twice. Finishing a prepared item is
     * idempotent, so it does not count.
     */
    private boolean isWrite() {
        return request instanceof PartitionRequest.Write
                || request instanceof PartitionRequest.WriteBatch
                || request instanceof PartitionRequest.Prepare;
    }

    /** Starts a call whose client waits until the deadline. */
    void startForClient(WaitingClient waiting) {
        client = waiting;
        timeFor(waiting.requester());
        start();
    }

    /** Has the call's times reported to a request. */
    void timeFor(@Nullable CallOwner owner) {
        stopwatch = owner == null ? null : new CallStopwatch(owner);
    }

    @Override
    public void onTimes(CallTimes times) {
        if (stopwatch != null) {
            stopwatch.onTimes(times);
        }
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
            // A read that a node still works on keeps its request's slot in the router's window.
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
        lastAttempt = CallStopwatch.End.UNANSWERED;
        if (stopwatch != null) {
            stopwatch.onSent(target, core.nowNanos());
        }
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

    /**
     * Clips a range read to the route's range. A replica that holds less than that can then detect
     * the stale route, and report it.
     */
    private PartitionRequest<?> clippedTo(PartitionRoute current) {
        if (request instanceof PartitionRequest.Range range
                && !current.range().contains(range.range())) {
            return range.of(current.range().intersect(range.range()).orElseThrow(), range.bounds());
        }
        return request;
    }

    /**
     * Returns the next replica to try, or null. The leader comes first if the request needs it, and
     * otherwise a replica in the router's zone. In the embedded cluster the leader always comes
     * first, so that a client reads its own writes.
     *
     * <p>A suspect is tried only if all replicas are suspects, or another one is too far behind for
     * a read. Otherwise a node that is down would delay every round.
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

    /** Handles a replica's answer. */
    @Override
    public void answered(NodeId from, PartitionResponse response) {
        core.storageHealth().answered(from);
        inFlight = false;
        lastAttempt = CallStopwatch.End.ANSWERED;
        PartitionRoute current = route;
        if (ended || current == null) {
            return;
        }
        if (core.storageHealth().lacksSpareCapacity(from, core.nowNanos())) {
            receiver.noSpareCapacity();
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
            backOffAndRetry(); // The leader is known and has reported why it cannot serve.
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

    /**
     * Keeps accepting the answer to a read that has timed out. Otherwise a node whose reads are all
     * slow would do only wasted work.
     */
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

        private final long sentNanos = stopwatch == null ? 0 : stopwatch.sentNanos();
        private @Nullable CallTimes times;

        LateRead(PartitionRoute usedRoute) {
            this.usedRoute = usedRoute;
        }

        @Override
        public void onTimes(CallTimes reported) {
            times = reported;
        }

        @Override
        public void answered(NodeId from, PartitionResponse response) {
            core.storageHealth().answered(from);
            latePageNode = null;
            if (stopwatch != null && response instanceof PartitionResponse.Served) {
                stopwatch.onSent(from, sentNanos); // This attempt has decided the time.
                stopwatch.onTimes(times);
                lastAttempt = CallStopwatch.End.ANSWERED;
            }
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

    /** Fails a write whose outcome is unknown. A read is retried at another replica. */
    private void outcomeUnknown(PartitionRoute current) {
        if (isWrite()) {
            fail(RouterErrors.OUTCOME_UNKNOWN, false);
        } else {
            callNext(current);
        }
    }

    private void backOffAndRetry() {
        lastAttempt = CallStopwatch.End.REFUSED;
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
        if (stopwatch != null && route != null) {
            stopwatch.stop(route.group(), lastAttempt, core);
        }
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
