package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Brings the archive up to date on request. For an upload request, the leaders of some tables and
 * of the system group issue watermarks, all nodes upload, and the archiver compacts the uploads.
 *
 * <p>One request is in progress at a time. Callers that arrive meanwhile share the next one. A
 * request is served when the manifest covers all that each reachable node had uploaded when it
 * reported the request as done.
 */
final class UploadRequests {
    /** How many callers may wait. Any further one continues at once. */
    static final int WAITING_MAX = 1_000;

    /**
     * A request that is not served within this time is abandoned, and the spools are polled at the
     * normal rate again.
     */
    static final long SERVED_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private record PendingFlush(
            TableId table, BooleanSupplier isDone, long untilNanos, Runnable then) {}

    private final AdminContext context;
    private final SpoolPoll poll;
    private final long term;
    private final List<PendingFlush> waiting = new ArrayList<>();

    /** What each node had uploaded when it first reported the current upload request as served. */
    private final Map<NodeId, List<Uploaded>> served = new TreeMap<>();

    private long requestId;
    private long beganNanos;
    private long begun;
    private long ended;

    /** The tables of the next upload request. */
    private final Set<TableId> wanted = new TreeSet<>();

    private boolean areAllWanted;
    private boolean isForAll;
    private List<TableId> tables = List.of();

    UploadRequests(AdminContext context, SpoolPoll poll, long term) {
        this.context = context;
        this.poll = poll;
        this.term = term;
    }

    /** Returns the number of the latest request, which the spools' orders carry. */
    long requestId() {
        return requestId;
    }

    /** Returns the tables that were named for the upload request that is in progress. */
    List<TableId> awaited() {
        return isInProgress() ? tables : List.of();
    }

    /** Returns the tables that the spools' orders name. An empty list means all tables. */
    List<TableId> ordered() {
        return isForAll ? List.of() : tables;
    }

    boolean isInProgress() {
        return begun > ended;
    }

    boolean isIdle() {
        return !isInProgress() && wanted.isEmpty() && waiting.isEmpty();
    }

    /**
     * Asks for a new upload request, and returns its number. Numbers rise, also from term to term.
     */
    long request(TableId table) {
        wanted.add(table);
        return PartitionCall.idInTerm(term, begun + 1);
    }

    void requestAll() {
        areAllWanted = true;
        request(TableId.NONE);
    }

    /**
     * Runs the action when an upload request that begins after this call has ended, or the time is
     * over.
     */
    void flush(TableId table, long waitNanos, Runnable then) {
        long next = begun + 1;
        request(table);
        await(table, () -> ended >= next, waitNanos, then);
    }

    /** Issues upload requests until the condition holds or the wait times out. */
    void await(TableId table, BooleanSupplier isDone, long waitNanos, Runnable then) {
        if (waiting.size() >= WAITING_MAX || isDone.getAsBoolean()) {
            context.next(then);
        } else {
            waiting.add(new PendingFlush(table, isDone, context.nowNanos() + waitNanos, then));
        }
    }

    /**
     * Ends the current request if it is served, releases waiting callers, and begins the next
     * request.
     *
     * @param status the status of the open epoch; empty if there is none
     */
    void advance(Optional<ArchiveStatus> status) {
        if (isInProgress()
                && (isServed(status) || context.nowNanos() - beganNanos >= SERVED_NANOS_MAX)) {
            ended = begun;
        }
        waiting.removeIf(this::releaseIfDone);
        if (!isInProgress() && status.isPresent() && !isIdle()) {
            waiting.forEach(pending -> wanted.add(pending.table()));
            wanted.add(TableId.NONE);
            tables = List.copyOf(wanted);
            isForAll = areAllWanted || tables.size() > ArchiveOrders.REQUESTED_TABLES_MAX;
            wanted.clear();
            areAllWanted = false;
            begun++;
            beganNanos = context.nowNanos();
            requestId = PartitionCall.idInTerm(term, begun);
            served.clear();
        }
    }

    private boolean releaseIfDone(PendingFlush pending) {
        boolean isOver =
                pending.isDone().getAsBoolean() || context.nowNanos() - pending.untilNanos() >= 0;
        if (isOver) {
            context.next(pending.then());
        }
        return isOver;
    }

    private boolean isServed(Optional<ArchiveStatus> status) {
        boolean isServed = status.isPresent();
        for (NodeId node : poll.reachableNodes()) {
            poll.answerOf(node)
                    .map(SpoolPoll.SpoolAnswer::report)
                    .filter(report -> report.servedRequest() == requestId)
                    .ifPresent(report -> served.putIfAbsent(node, report.uploads()));
            List<Uploaded> uploads = served.get(node);
            isServed =
                    isServed
                            && uploads != null
                            && status.orElseThrow().manifest().hasCompacted(node, uploads);
        }
        return isServed;
    }
}
