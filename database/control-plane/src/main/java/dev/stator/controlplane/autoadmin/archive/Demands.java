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
 * Makes the archive settle on demand: the leaders of some tables and of the system group take
 * marks, all nodes upload, and the archivist folds that. One demand is under way at a time. Who
 * asks meanwhile shares the next one.
 */
final class Demands {
    /** Who asks beyond this many does not wait. */
    static final int WAITING_MAX = 1_000;

    /** A demand that is not served by then is given up, and the rounds slow down again. */
    static final long SERVED_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private record Waiter(TableId table, BooleanSupplier isDone, long untilNanos, Runnable then) {}

    private final AdminContext context;
    private final SpoolPoll poll;
    private final long term;
    private final List<Waiter> waiting = new ArrayList<>();

    /** What each node had uploaded when it first reported the present demand as served. */
    private final Map<NodeId, List<Uploaded>> served = new TreeMap<>();

    private long demand;
    private long beganNanos;
    private long begun;
    private long ended;

    /** The tables of the next demand. */
    private final Set<TableId> wanted = new TreeSet<>();

    private boolean areAllWanted;
    private boolean isForAll;
    private List<TableId> tables = List.of();

    Demands(AdminContext context, SpoolPoll poll, long term) {
        this.context = context;
        this.poll = poll;
        this.term = term;
    }

    /** Returns the number that orders carry. */
    long demand() {
        return demand;
    }

    /** Returns the tables that were named for the demand that is under way. */
    List<TableId> awaited() {
        return isUnderWay() ? tables : List.of();
    }

    /** Returns the tables that orders carry. None stands for all. */
    List<TableId> ordered() {
        return isForAll ? List.of() : tables;
    }

    boolean isUnderWay() {
        return begun > ended;
    }

    boolean isQuiet() {
        return !isUnderWay() && wanted.isEmpty() && waiting.isEmpty();
    }

    /** Asks for a new demand, and returns its number. Numbers rise, also from tenure to tenure. */
    long want(TableId table) {
        wanted.add(table);
        return PartitionCall.idInTerm(term, begun + 1);
    }

    void wantAll() {
        areAllWanted = true;
        want(TableId.NONE);
    }

    /** Runs the action when a demand that begins after this call has ended, or the time is over. */
    void settle(TableId table, long waitNanos, Runnable then) {
        long next = begun + 1;
        want(table);
        await(table, () -> ended >= next, waitNanos, then);
    }

    /** Makes demand after demand until the condition holds or the time is over. */
    void await(TableId table, BooleanSupplier isDone, long waitNanos, Runnable then) {
        if (waiting.size() >= WAITING_MAX || isDone.getAsBoolean()) {
            context.next(then);
        } else {
            waiting.add(new Waiter(table, isDone, context.nowNanos() + waitNanos, then));
        }
    }

    /**
     * @param status that of an open epoch, or empty
     */
    void advance(Optional<ArchiveStatus> status) {
        if (isUnderWay()
                && (isServed(status) || context.nowNanos() - beganNanos >= SERVED_NANOS_MAX)) {
            ended = begun;
        }
        waiting.removeIf(this::releases);
        if (!isUnderWay() && status.isPresent() && !isQuiet()) {
            waiting.forEach(waiter -> wanted.add(waiter.table()));
            wanted.add(TableId.NONE);
            tables = List.copyOf(wanted);
            isForAll = areAllWanted || tables.size() > ArchiveOrders.DEMANDED_MAX;
            wanted.clear();
            areAllWanted = false;
            begun++;
            beganNanos = context.nowNanos();
            demand = PartitionCall.idInTerm(term, begun);
            served.clear();
        }
    }

    private boolean releases(Waiter waiter) {
        boolean isOver =
                waiter.isDone().getAsBoolean() || context.nowNanos() - waiter.untilNanos() >= 0;
        if (isOver) {
            context.next(waiter.then());
        }
        return isOver;
    }

    private boolean isServed(Optional<ArchiveStatus> status) {
        boolean isServed = status.isPresent();
        for (NodeId node : poll.presentNodes()) {
            poll.answerOf(node)
                    .map(SpoolPoll.Answer::report)
                    .filter(report -> report.demandServed() == demand)
                    .ifPresent(report -> served.putIfAbsent(node, report.uploads()));
            List<Uploaded> uploads = served.get(node);
            isServed =
                    isServed
                            && uploads != null
                            && status.orElseThrow().manifest().hasFolded(node, uploads);
        }
        return isServed;
    }
}
