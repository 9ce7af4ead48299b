package dev.stator.router.routing;

import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.MetadataMessage.FindGroup;
import dev.stator.protocol.messages.MetadataMessage.FindPartition;
import dev.stator.protocol.messages.MetadataMessage.FindTable;
import dev.stator.protocol.messages.MetadataMessage.GroupFound;
import dev.stator.protocol.messages.MetadataMessage.PartitionFound;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionSelector;
import dev.stator.protocol.messages.MetadataMessage.TableFound;
import dev.stator.protocol.scheduling.TaskQueue;
import dev.stator.protocol.tables.TableCaching;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A router's cache of tables and partition routes, which it fills from MemDS.
 *
 * <p>Every look-up queries MemDS. A miss waits for the answer. A hit returns at once, and the
 * answer only refreshes the cache. So MemDS carries the same load with cold caches as with warm
 * ones, and no loss of caches can overwhelm it (ATC'22, section 6.6). Look-ups of one table share a
 * query that has not been sent yet, since its answer is newer than all of them.
 *
 * <p>A query goes to the nearest MemDS node first. It moves on if that node does not answer, or
 * does not flag its answer as <i>ready</i>, because it has just started or has no lease from
 * auto-admin. The last node that was ready comes second. While that node works, a look-up waits for
 * at most one failed node, however many there are.
 *
 * <p>A table is <i>confirmed</i> if a ready node has returned it. If no node is ready, the last
 * known descriptor is used, and is <i>unconfirmed</i>.
 */
final class MetadataCache {
    /** Receives the result of a look-up: at once on a hit, and otherwise when MemDS answers. */
    interface Callback<T> {
        void found(Optional<T> known);

        /** No MemDS node could answer. */
        default void unavailable() {}
    }

    private record TableKey(String accountId, String tableName) {}

    /** When a query was sent, and how many table changes were known by then. */
    private record AsOf(long nanos, long changes) {}

    /**
     * A cached descriptor.
     *
     * @param isConfirmed whether a ready MemDS node returned it
     * @param confirmedNanos when a ready node last did
     */
    private record CachedTable(
            TableDescriptor table, AsOf asOf, boolean isConfirmed, long confirmedNanos) {}

    private RouterEnvironment environment;
    private List<NodeId> memDsNodes;

    /** The MemDS node that most recently answered as ready. */
    private @Nullable NodeId lastReadyNode;

    /** Whether a table query has ever ended without an answer from a ready node. */
    private boolean hasUnconfirmed;

    /** The interval at which the caches are emptied. */
    private long flushEveryNanos = Long.MAX_VALUE;

    private long flushedAtNanos;

    private final TaskQueue taskQueue;
    private final Consumer<Envelope> send;
    private final CallAttempts attempts;
    private final NodeHealth health;
    private PartitionMap partitions = new PartitionMap(RouterLimits.MAX_CACHED_PARTITIONS);
    private final LinkedHashMap<TableKey, CachedTable> tables =
            new LinkedHashMap<>(16, 0.75f, true);

    /** The table queries that have not been sent yet. Never iterated. */
    private final Map<TableKey, TableQuery> unsent = new HashMap<>();

    MetadataCache(
            RouterEnvironment environment,
            TaskQueue taskQueue,
            Consumer<Envelope> send,
            CallAttempts attempts,
            NodeHealth health) {
        this.environment = environment;
        this.memDsNodes = environment.memDsNodes();
        this.taskQueue = taskQueue;
        this.send = send;
        this.attempts = attempts;
        this.health = health;
    }

    /** Applies a change of the cluster's nodes. */
    void setEnvironment(RouterEnvironment present) {
        environment = present;
        memDsNodes = present.memDsNodes();
    }

    void flushEvery(long nanos) {
        flushEveryNanos = nanos;
    }

    private void flushIfDue() {
        if (flushEveryNanos != Long.MAX_VALUE
                && Math.abs(taskQueue.nowNanos() - flushedAtNanos) >= flushEveryNanos) {
            flushedAtNanos = taskQueue.nowNanos();
            tables.clear();
            partitions = new PartitionMap(RouterLimits.MAX_CACHED_PARTITIONS);
        }
    }

    void findTable(String accountId, String tableName, Callback<TableDescriptor> then) {
        flushIfDue();
        TableKey key = new TableKey(accountId, tableName);
        CachedTable hit = hit(key);
        TableQuery query = unsent.get(key);
        boolean first = query == null;
        if (query == null) {
            query = new TableQuery(key);
            unsent.put(key, query);
        }
        if (hit == null) {
            query.callbacks.add(then);
        }
        if (first) {
            query.start();
        }
        if (hit != null) {
            then.found(Optional.of(hit.table));
        }
    }

    private @Nullable CachedTable hit(TableKey key) {
        CachedTable cached = tables.get(key);
        return cached == null || isStale(cached.asOf) ? null : cached;
    }

    /**
     * Returns false if this descriptor is cached as unconfirmed, and may be outdated. Callers must
     * then draw no conclusions from its contents.
     */
    boolean isConfirmed(TableDescriptor table) {
        if (!hasUnconfirmed) {
            return true;
        }
        CachedTable cached = tables.get(new TableKey(table.accountId(), table.name()));
        return cached == null
                || cached.isConfirmed
                || !cached.table.equals(table)
                || isKnownCurrent(cached);
    }

    /** Returns the time since a MemDS node last confirmed the table. */
    long unconfirmedNanos(TableDescriptor table) {
        CachedTable cached = tables.get(new TableKey(table.accountId(), table.name()));
        return cached == null ? Long.MAX_VALUE : taskQueue.nowNanos() - cached.confirmedNanos;
    }

    /**
     * In the embedded cluster a shared counter shows every change, even while MemDS is too busy to
     * answer.
     */
    private boolean isKnownCurrent(CachedTable cached) {
        return environment.inOneProcess()
                && cached.asOf.changes == environment.tableChanges().getAsLong();
    }

    private boolean isStale(AsOf asOf) {
        return taskQueue.nowNanos() - asOf.nanos >= TableCaching.MAX_TABLE_AGE_NANOS
                || asOf.changes != environment.tableChanges().getAsLong();
    }

    /** Records that all queries have been sent, so later look-ups cannot share them. */
    void onFlushed() {
        unsent.clear();
    }

    void findPartition(TableId table, PartitionSelector selector, Callback<PartitionRoute> then) {
        flushIfDue();
        PartitionRoute cached = partitions.find(table, selector);
        PartitionQuery query = new PartitionQuery(table, selector);
        if (cached == null) {
            query.callbacks.add(then);
        }
        query.start();
        if (cached != null) {
            then.found(Optional.of(cached));
        }
    }

    Optional<GroupId> cachedGroup(TableId table, PlacementKey key) {
        return cachedRoute(table, key).map(PartitionRoute::group);
    }

    /** Returns the route to a key, if it is cached. It does not query MemDS. */
    Optional<PartitionRoute> cachedRoute(TableId table, PlacementKey key) {
        return Optional.ofNullable(partitions.find(table, new PartitionSelector.At(key)));
    }

    /**
     * Looks up a partition of a table for which MemDS returned only the header. The result is never
     * cached.
     */
    void findGroup(TableId table, GroupId group, Callback<PartitionDescriptor> then) {
        GroupQuery query = new GroupQuery(table, group);
        query.callbacks.add(then);
        query.start();
    }

    void noteLeader(GroupId group, NodeId leader) {
        partitions.noteLeader(group, leader);
    }

    /** Records a split that a replica reports before MemDS knows of it. */
    void noteSplit(TableId table, PartitionRoute parent, PartitionResponse.Moved moved) {
        partitions.noteSplit(table, parent, moved);
    }

    /** Drops a route whose nodes report that they do not host the partition. */
    void invalidate(GroupId group) {
        partitions.remove(group);
    }

    /** Drops a deleted table, but not a newer table of the same name. */
    void invalidate(TableDescriptor table) {
        TableKey key = new TableKey(table.accountId(), table.name());
        CachedTable cached = tables.get(key);
        if (cached != null && cached.table.id().equals(table.id())) {
            remove(key);
        }
    }

    private void remove(TableKey key) {
        CachedTable cached = tables.remove(key);
        if (cached != null) {
            removePartitions(cached.table);
        }
    }

    private void removePartitions(TableDescriptor table) {
        table.partitionsByOwner().keySet().forEach(partitions::remove);
    }

    /** Handles a MemDS node's answer. A late one is dropped. */
    void receive(NodeId from, TableFound answer) {
        if (attempts.end(answer.callId()) instanceof TableQuery query) {
            health.answered(from);
            lastReadyNode = answer.ready() ? from : lastReadyNode;
            query.answered(answer);
        }
    }

    /** Handles a MemDS node's answer. A late one is dropped. */
    void receive(NodeId from, PartitionFound answer) {
        if (attempts.end(answer.callId()) instanceof PartitionQuery query) {
            health.answered(from);
            query.answered(answer);
        }
    }

    /** Handles a MemDS node's answer. A late one is dropped. */
    void receive(NodeId from, GroupFound answer) {
        if (attempts.end(answer.callId()) instanceof GroupQuery query) {
            health.answered(from);
            query.found(answer.partition());
        }
    }

    private void cache(TableKey key, CachedTable found) {
        CachedTable known = tables.get(key);
        if (known != null
                && (known.table.id().compareTo(found.table.id()) > 0
                        || known.asOf.nanos - found.asOf.nanos > 0)) {
            return;
        }
        if (known != null && !known.table.id().equals(found.table.id())) {
            removePartitions(known.table);
        }
        tables.put(key, found);
        // Unused tables are evicted only while MemDS answers. Without it, the cache is the only
        // source.
        while (tables.size() > RouterLimits.MAX_CACHED_TABLES
                || (found.isConfirmed && hasTooManyStale())
                || (found.isConfirmed && isUnused(tables.firstEntry().getValue(), found.asOf))) {
            remove(tables.firstEntry().getKey());
        }
    }

    /**
     * Tests make and delete thousands of tables, and in one process each makes all others stale.
     */
    private boolean hasTooManyStale() {
        return environment.inOneProcess()
                && tables.size() > RouterLimits.MAX_STALE_TABLES
                && tables.firstEntry().getValue().asOf.changes
                        != environment.tableChanges().getAsLong();
    }

    private static boolean isUnused(CachedTable cached, AsOf at) {
        return at.nanos - cached.asOf.nanos >= RouterLimits.MAX_UNUSED_NANOS;
    }

    /** A query that tries one MemDS node after another, until one can answer. */
    private abstract class Query<T> implements CallAttempts.Owner {
        /** The look-ups that missed the cache. */
        final List<Callback<T>> callbacks = new ArrayList<>(0);

        AsOf askedAt = new AsOf(0, 0);
        private int tried;
        private int firstTried;

        /** The node that was asked before its turn. */
        private @Nullable NodeId preferred;

        abstract MetadataMessage message(long callId);

        void start() {
            if (attempts.size() >= RouterLimits.MAX_MEMDS_QUERIES) {
                giveUp();
                return;
            }
            while (firstTried < memDsNodes.size() - 1
                    && !health.mayTry(memDsNodes.get(firstTried), taskQueue.nowNanos())) {
                firstTried++;
            }
            askNext();
        }

        void askNext() {
            NodeId node = nextNode();
            if (node == null) {
                giveUp();
                return;
            }
            askedAt = new AsOf(taskQueue.nowNanos(), environment.tableChanges().getAsLong());
            long callId = attempts.begin(node, this, askedAt.nanos);
            send.accept(new Envelope(environment.address(), Address.memDs(node), message(callId)));
        }

        private @Nullable NodeId nextNode() {
            int count = memDsNodes.size();
            NodeId known = lastReadyNode;
            if (tried == 1
                    && preferred == null
                    && known != null
                    && memDsNodes.contains(known)
                    && !known.equals(memDsNodes.get(firstTried % count))) {
                preferred = known;
                return known;
            }
            while (tried < count) {
                NodeId node = memDsNodes.get((firstTried + tried++) % count);
                if (!node.equals(preferred)) {
                    return node;
                }
            }
            return null;
        }

        void giveUp() {
            callbacks.forEach(Callback::unavailable);
        }

        void found(Optional<T> known) {
            callbacks.forEach(callback -> callback.found(known));
        }

        @Override
        public void unanswered(NodeId node, boolean certainlyLost) {
            health.failed(node, taskQueue.nowNanos());
            askNext();
        }
    }

    private final class TableQuery extends Query<TableDescriptor> {
        private final TableKey key;

        /** The newest descriptor from a MemDS node that was not ready. */
        private @Nullable TableDescriptor unconfirmed;

        TableQuery(TableKey key) {
            this.key = key;
        }

        @Override
        void giveUp() {
            unsent.remove(key, this); // A look-up that joined now would get no answer.
            hasUnconfirmed = true;
            if (unconfirmed != null) {
                CachedTable known = tables.get(key);
                long confirmedNanos =
                        known == null
                                ? askedAt.nanos - RouterLimits.MAX_UNUSED_NANOS
                                : known.confirmedNanos;
                cache(
                        key,
                        new CachedTable(
                                known != null && hasLaterPolicies(known.table, unconfirmed)
                                        ? known.table
                                        : unconfirmed,
                                askedAt,
                                false,
                                confirmedNanos));
            }
            CachedTable cached = tables.get(key);
            if (cached == null) {
                super.giveUp();
            } else { // Without MemDS, a stale descriptor is better than none.
                tables.put(
                        key,
                        new CachedTable(cached.table, cached.asOf, false, cached.confirmedNanos));
                found(Optional.of(cached.table));
            }
        }

        @Override
        MetadataMessage message(long callId) {
            return new FindTable(callId, key.accountId, key.tableName);
        }

        void answered(TableFound answer) {
            if (!answer.ready()) {
                answer.table().ifPresent(this::keepUnconfirmed);
                askNext();
                return;
            }
            answer.table()
                    .ifPresentOrElse(
                            table ->
                                    cache(
                                            key,
                                            new CachedTable(table, askedAt, true, askedAt.nanos)),
                            () -> remove(key));
            found(answer.table());
        }

        private void keepUnconfirmed(TableDescriptor table) {
            if (unconfirmed == null
                    || unconfirmed.id().compareTo(table.id()) < 0
                    || hasLaterPolicies(table, unconfirmed)) {
                unconfirmed = table;
            }
        }

        /** Compares policy versions, so that a stale MemDS node cannot undo a Deny. */
        private static boolean hasLaterPolicies(TableDescriptor table, TableDescriptor other) {
            return table.id().equals(other.id())
                    && table.settings().policies().version()
                            > other.settings().policies().version();
        }
    }

    private final class GroupQuery extends Query<PartitionDescriptor> {
        private final TableId table;
        private final GroupId group;

        GroupQuery(TableId table, GroupId group) {
            this.table = table;
            this.group = group;
        }

        @Override
        MetadataMessage message(long callId) {
            return new FindGroup(callId, table, group);
        }
    }

    private final class PartitionQuery extends Query<PartitionRoute> {
        private final TableId table;
        private final PartitionSelector selector;

        PartitionQuery(TableId table, PartitionSelector selector) {
            this.table = table;
            this.selector = selector;
        }

        @Override
        MetadataMessage message(long callId) {
            return new FindPartition(callId, table, selector);
        }

        void answered(PartitionFound answer) {
            if (answer.route().isEmpty() && !answer.ready()) {
                askNext();
                return;
            }
            answer.route()
                    .ifPresentOrElse(
                            route -> partitions.put(table, route),
                            () -> partitions.remove(table, selector));
            if (!callbacks.isEmpty()) {
                PartitionRoute known = partitions.find(table, selector);
                found(known == null ? answer.route() : Optional.of(known));
            }
        }
    }
}
