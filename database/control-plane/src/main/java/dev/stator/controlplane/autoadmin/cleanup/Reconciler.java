package dev.stator.controlplane.autoadmin.cleanup;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.GroupReplica;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Message.DropReplica;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Refreshes the records from time to time, and drops orphans: replicas whose group belongs to no
 * table.
 *
 * <p>An orphan is dropped only if a refresh that began after its report still finds no table for
 * it. A refresh succeeds only on the leader, so a deposed auto-admin cannot drop a new table's
 * replica.
 */
public final class Reconciler {
    /**
     * The period of refreshes. They find a table whose creation took effect after auto-admin
     * stopped waiting for it.
     */
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The period of refreshes while orphans are reported. */
    private static final long REFRESH_FOR_ORPHANS_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How many orphans are remembered for the next refresh. Nodes report the others again. */
    private static final int ORPHANS_MAX = 10_000;

    private final AdminContext context;
    private final SortedSet<GroupReplica> orphans = new TreeSet<>();
    private boolean refreshing;
    private long refreshedAtNanos;

    public Reconciler(AdminContext context) {
        this.context = context;
        this.refreshedAtNanos = context.nowNanos();
    }

    /** Queues a refresh, after which the orphans reported so far are dropped. */
    private void refresh() {
        refreshing = true;
        List<GroupReplica> candidates = List.copyOf(orphans);
        orphans.clear();
        context.changeQueue()
                .submit(() ->
                        context.records()
                                .refresh(found -> {
                                    found.forEach(context::changed);
                                    candidates.stream().filter(this::isOrphan).forEach(this::drop);
                                    refreshing = false;
                                    refreshedAtNanos = context.nowNanos();
                                    context.changeQueue().finished();
                                }));
    }

    /** Handles a node's report that it has this replica. */
    public void onReplicasReported(GroupReplica replica) {
        if (isOrphan(replica) && orphans.size() < ORPHANS_MAX) {
            orphans.add(replica);
        }
    }

    /** Called with every tick, once the records are loaded. */
    public void advance() {
        long periodNanos = orphans.isEmpty() ? REFRESH_NANOS : REFRESH_FOR_ORPHANS_NANOS;
        if (!refreshing && context.nowNanos() - refreshedAtNanos >= periodNanos) {
            refresh();
        }
    }

    private boolean isOrphan(GroupReplica replica) {
        return !replica.group().equals(GroupId.SYSTEM)
                && context.tables().tableOf(replica.group()).isEmpty();
    }

    private void drop(GroupReplica orphan) {
        Invariants.check(
                context.records().isLoaded(), "a replica is dropped before the tables are read");
        context.send(
                Address.storage(orphan.node()),
                new DropReplica(context.newCallId(), orphan.group()));
    }
}
