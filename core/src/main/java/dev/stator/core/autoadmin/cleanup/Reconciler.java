package dev.stator.core.autoadmin.cleanup;

import dev.stator.core.autoadmin.context.AdminContext;
import dev.stator.core.autoadmin.records.GroupReplica;
import dev.stator.core.wire.Address;
import dev.stator.core.wire.Message.DropReplica;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Reloads the records from time to time, and drops orphans: replicas whose group belongs to no
 * table.
 *
 * <p>An orphan is dropped only if a reload that began after its report still finds no table for it.
 * A reload succeeds only on the leader, so a deposed auto-admin cannot drop a new table's replica.
 */
public final class Reconciler {
    /**
     * The period of reloads. They find a table whose creation took effect after it was given up.
     */
    private static final long RELOAD_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** Many tables lengthen the period, because reading one takes a quarter of a millisecond. */
    private static final long RELOAD_NANOS_PER_TABLE = TimeUnit.MILLISECONDS.toNanos(300);

    /** The period of reloads while orphans are reported. */
    private static final long RELOAD_FOR_ORPHANS_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How many orphans are remembered for the next reload. Nodes report the others again. */
    private static final int ORPHANS_MAX = 10_000;

    private final AdminContext context;
    private final SortedSet<GroupReplica> orphans = new TreeSet<>();
    private boolean reloading;

    public Reconciler(AdminContext context) {
        this.context = context;
    }

    /** Queues a reload, after which the orphans reported so far are dropped. */
    public void reload() {
        reloading = true;
        List<GroupReplica> suspects = List.copyOf(orphans);
        orphans.clear();
        context.tasks()
                .submit(() ->
                        context.reload(() -> {
                            suspects.stream().filter(this::isOrphan).forEach(this::drop);
                            reloading = false;
                            context.tasks().finished();
                        }));
    }

    /** Takes a node's report that it has this replica. */
    public void held(GroupReplica replica) {
        if (isOrphan(replica) && orphans.size() < ORPHANS_MAX) {
            orphans.add(replica);
        }
    }

    /** Called with every tick, once the records are loaded. */
    public void advance() {
        long periodNanos =
                orphans.isEmpty()
                        ? Math.max(RELOAD_NANOS, context.tables().size() * RELOAD_NANOS_PER_TABLE)
                        : RELOAD_FOR_ORPHANS_NANOS;
        if (!reloading && context.nanosSinceReload() >= periodNanos) {
            reload();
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
