package dev.stator.router.routing;

import dev.stator.api.rules.ReplicaRules;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.Policy;
import dev.stator.model.table.PolicyRevisions;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest.DescribeAccess;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.RemoteRegions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The resource-based policies that a router has compiled. MemDS returns only their revisions, and
 * the router fetches each document from auto-admin once.
 *
 * <p>While no MemDS node can confirm a table, auto-admin is asked in its place, once a second. So a
 * change takes effect within 5 s on a router that reaches either: MemDS confirms data that is up to
 * 2 s old, and {@link #UNCONFIRMED_NANOS_MAX} adds to that. A router that reaches neither uses what
 * it knew last, as it does for routes.
 */
final class PolicyCache {
    /** Beyond this, the least recently used entry is evicted. */
    private static final int RESOURCES_MAX = 10_000;

    /** How often auto-admin is asked in place of MemDS, and how long a request waits for that. */
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long UNCONFIRMED_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /**
     * A router without a tick for this long was paused. For the same time afterwards, requests wait
     * for an answer instead of using the cache: its connections may be broken although the other
     * nodes are up.
     */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /**
     * The inputs of an access decision for a table or a stream.
     *
     * @param table null if the resource is missing
     */
    record AccessMetadata(
            @Nullable TableDescriptor table, Map<String, String> tags, @Nullable Policy policy) {
        static final AccessMetadata NONE = new AccessMetadata(null, Map.of(), null);
    }

    private static final class CacheEntry {
        AccessMetadata fetched = AccessMetadata.NONE;

        /** When the last fetch began. */
        long fetchNanos;

        /** When the last fetch ended. A failed fetch counts too, except right after a pause. */
        long checkedNanos;

        /** Null unless a fetch is in flight. */
        @Nullable List<Consumer<Optional<AccessMetadata>>> callbacks;

        CacheEntry(long longAgoNanos) {
            checkedNanos = longAgoNanos;
        }
    }

    private final RouterCore core;
    private final Authorizer authorizer;
    private final Supplier<RemoteRegions> remotes;
    private final LinkedHashMap<DescribeAccess, CacheEntry> entries =
            new LinkedHashMap<>(16, 0.75f, true);

    private @Nullable Long tickedNanos;
    private @Nullable Long resumedNanos;

    PolicyCache(RouterCore core, Authorizer authorizer, Supplier<RemoteRegions> remotes) {
        this.core = core;
        this.authorizer = authorizer;
        this.remotes = remotes;
    }

    void tick() {
        if (tickedNanos != null && core.nowNanos() - tickedNanos >= PAUSE_NANOS) {
            resumedNanos = core.nowNanos();
        }
        tickedNanos = core.nowNanos();
    }

    private boolean followsPause() {
        tick();
        return resumedNanos != null && core.nowNanos() - resumedNanos < PAUSE_NANOS;
    }

    Authorizer authorizer() {
        return authorizer;
    }

    /**
     * Returns the tags and the policy of a table from MemDS, or of its latest stream; null if they
     * must be fetched first.
     *
     * @param isConfirmed whether MemDS confirmed the table
     * @param again runs later if the result is null, perhaps twice
     */
    @Nullable AccessMetadata find(
            DescribeAccess name, TableDescriptor table, boolean isConfirmed, Runnable again) {
        boolean isStream = name.streamLabel().isPresent();
        PolicyRevisions reported = table.settings().policies();
        boolean hasNoPolicy = reported.agreesWith(PolicyRevisions.NONE, isStream);

        Map<String, String> tags = isStream ? Map.of() : table.settings().tags();
        if (hasNoPolicy && isConfirmed) {
            return new AccessMetadata(table, tags, null);
        }
        CacheEntry entry = entryOf(name);
        if (!isConfirmed
                && core.featureLevel() >= FeatureLevel.POLICIES
                && awaitsRecheck(name, entry, table, again)) {
            return null;
        }
        AccessMetadata fetched = entry.fetched;
        TableDescriptor of = fetched.table();
        if (of != null && of.id().equals(table.id())) {
            PolicyRevisions known = of.settings().policies();
            if (known.version() >= reported.version() || known.agreesWith(reported, isStream)) {
                return new AccessMetadata(
                        table, isStream ? fetched.tags() : tags, fetched.policy());
            }
        }
        if (hasNoPolicy) {
            return new AccessMetadata(table, tags, null);
        }
        fetch(name, _ -> again.run());
        return null;
    }

    private boolean awaitsRecheck(
            DescribeAccess name, CacheEntry entry, TableDescriptor table, Runnable again) {
        long now = core.nowNanos();
        long unconfirmedNanos =
                Math.min(now - entry.checkedNanos, core.metadataCache().unconfirmedNanos(table));
        if (entry.callbacks == null && unconfirmedNanos >= RECHECK_NANOS) {
            fetch(name, _ -> {});
        }
        long leftNanos = followsPause() ? RECHECK_NANOS : entry.fetchNanos + RECHECK_NANOS - now;
        if (unconfirmedNanos < UNCONFIRMED_NANOS_MAX || leftNanos <= 0) {
            return false;
        }
        fetch(name, _ -> again.run());
        core.taskQueue().after(leftNanos, again);
        return true;
    }

    /** Fetches from auto-admin, or joins a fetch in flight. The result is empty if that fails. */
    void fetch(DescribeAccess name, Consumer<Optional<AccessMetadata>> then) {
        CacheEntry entry = entryOf(name);
        if (entry.callbacks != null) {
            entry.callbacks.add(then);
            return;
        }
        List<Consumer<Optional<AccessMetadata>>> callbacks = new ArrayList<>(List.of(then));
        entry.callbacks = callbacks;
        entry.fetchNanos = core.nowNanos();
        new ControlPlaneCall(
                        core,
                        name,
                        response -> {
                            entry.callbacks = null;
                            Optional<AccessMetadata> fetched = read(name, response);
                            if (fetched.isPresent() || !followsPause()) {
                                entry.checkedNanos = core.nowNanos();
                            }
                            fetched.ifPresent(resource -> entry.fetched = resource);
                            callbacks.forEach(callback -> callback.accept(fetched));
                        })
                .startOneRound();
    }

    /**
     * Fetches a replica's tags and policy from its region, without caching. A region that is not
     * configured has no replica.
     */
    void fetch(
            String accountId,
            IamResource.Replica replica,
            Consumer<AccessMetadata> then,
            Consumer<ApiError> failed) {
        if (!remotes.get().regionsOf(accountId).contains(replica.region())) {
            then.accept(AccessMetadata.NONE);
            return;
        }
        DescribeAccess name = new DescribeAccess(accountId, replica.name(), Optional.empty());
        remotes.get()
                .call(
                        replica.region(),
                        new RemoteCall.DescribeAccess(
                                new RemoteCall.Target(accountId, replica.name(), "", "")),
                        reported ->
                                read(
                                                name,
                                                new AdminResponse.Access(
                                                        Optional.empty(),
                                                        reported.tags(),
                                                        reported.policy()))
                                        .ifPresentOrElse(
                                                then, () -> failed.accept(RouterErrors.NO_POLICY)),
                        error ->
                                failed.accept(
                                        ReplicaRules.unreachable(replica.region(), error).error()));
    }

    private Optional<AccessMetadata> read(DescribeAccess name, AdminResponse response) {
        if (!(response instanceof AdminResponse.Access access)) {
            return Optional.empty();
        }
        try {
            Policy policy = access.policy().map(json -> compile(name, json)).orElse(null);
            return Optional.of(
                    new AccessMetadata(access.table().orElse(null), access.tags(), policy));
        } catch (IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    Policy compile(DescribeAccess name, String json) {
        authorizer.review().onPolicySeen(name);
        return authorizer.reader().apply(Authorizer.nameOf(name), json);
    }

    private CacheEntry entryOf(DescribeAccess name) {
        CacheEntry entry = entries.get(name);
        if (entry == null) {
            entry = new CacheEntry(core.nowNanos() - UNCONFIRMED_NANOS_MAX);
            entries.put(name, entry);
            if (entries.size() > RESOURCES_MAX) {
                entries.pollFirstEntry();
            }
        }
        return entry;
    }
}
