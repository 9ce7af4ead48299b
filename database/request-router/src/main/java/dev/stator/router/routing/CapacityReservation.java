package dev.stator.router.routing;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.LocalBucket;
import dev.stator.protocol.admission.RateLimit;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.items.IndexUnits;
import dev.stator.protocol.messages.TokenMessage.BucketId;
import dev.stator.protocol.throttling.ThrottlingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reserves throttling tokens for one call, or for all actions of a transaction. The real cost is
 * known only from the answers. So the minimum cost is taken from each bucket before anything is
 * sent, and corrected afterwards.
 *
 * <p>A reservation is open until it is <i>settled</i> at the real cost, <i>refunded</i> because
 * nothing was done, or <i>forfeited</i> because the outcome is unknown.
 *
 * <p>Invariant: either all enforced buckets admit the request, or none stays debited.
 */
final class CapacityReservation {
    /** The units that are reserved from one bucket. */
    static final class BucketShare {
        private final TableDescriptor table;
        private final BucketId bucket;
        private final RateLimit limit;
        private final boolean isEnforced;

        /** Null where the limit is zero. */
        private final @Nullable LocalBucket localBucket;

        private double minimumUnits;
        private double costUnits;
        private boolean isTaken;

        private BucketShare(
                TableDescriptor table,
                BucketId bucket,
                RateLimit limit,
                boolean isEnforced,
                @Nullable LocalBucket localBucket) {
            this.table = table;
            this.bucket = bucket;
            this.limit = limit;
            this.isEnforced = isEnforced;
            this.localBucket = localBucket;
        }

        TableDescriptor table() {
            return table;
        }

        TableId owner() {
            return bucket.owner();
        }

        RateLimit limit() {
            return limit;
        }

        /** Returns false where throttling is only reported. */
        boolean isEnforced() {
            return isEnforced;
        }
    }

    private final RouterCore core;
    private final long wallMillis;

    /** A short list: the table and its global indexes, for each table of a transaction. */
    private final List<BucketShare> shares = new ArrayList<>(1);

    private int examined;
    private boolean isClosed;

    CapacityReservation(RouterCore core, long wallMillis) {
        this.core = core;
        this.wallMillis = wallMillis;
    }

    /**
     * Adds an action's minimum cost, unless its table is not throttled.
     *
     * @param owner the table, or the global index that is read
     * @param changesItem whether the table's global indexes may have to follow
     */
    void add(TableDescriptor table, TableId owner, ConsumedUnits minimum, boolean changesItem) {
        if (core.throttling().modeOf(table) == ThrottlingMode.OFF) {
            return;
        }
        shareFor(table, new BucketId(owner, minimum.access())).minimumUnits += minimum.units();
        if (!changesItem) {
            return;
        }
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            if (index.state().status() != IndexStatus.DELETING) {
                BucketShare share =
                        shareFor(table, new BucketId(index.placement().id(), Access.WRITE));
                // Most writes leave a sparse index alone, and must not use up its few tokens.
                share.minimumUnits +=
                        share.localBucket == null
                                ? 0
                                : Math.min(1, share.localBucket.requestUnits());
            }
        }
    }

    private BucketShare shareFor(TableDescriptor table, BucketId bucket) {
        BucketShare share = find(bucket.owner(), bucket.access());
        if (share != null) {
            return share;
        }
        Throttling throttling = core.throttling();
        LocalBucket.Spec spec = LocalBucket.Spec.of(throttling, table, bucket);
        RateLimit limit = spec.limit();
        long ageMillis = wallMillis - table.identity().createdAtMillis();
        LocalBucket localBucket =
                limit.unitsPerSecond() == 0 ? null : core.localBuckets().of(spec, ageMillis);
        boolean isEnforced = throttling.modeOf(table) == ThrottlingMode.PROVISIONED;
        share = new BucketShare(table, bucket, limit, isEnforced, localBucket);
        shares.add(share);
        return share;
    }

    private @Nullable BucketShare find(TableId owner, Access access) {
        for (int i = 0; i < shares.size(); i++) {
            BucketId bucket = shares.get(i).bucket;
            if (bucket.access() == access && bucket.owner().equals(owner)) {
                return shares.get(i);
            }
        }
        return null;
    }

    /**
     * Takes the tokens, at once or when global admission control has answered. No callback runs
     * once the reservation is closed.
     *
     * @param throttled receives each bucket that lacks tokens; the first enforced one closes the
     *     reservation
     */
    void admit(Runnable admitted, Consumer<BucketShare> throttled) {
        offer();
        examine(admitted, throttled);
    }

    /** Takes the tokens even if there are none, for a request that was admitted before. */
    void overdraw() {
        offer();
        shares.forEach(this::take);
    }

    /**
     * Takes the tokens of the buckets that have some, for a request that is never throttled. A debt
     * would throttle clients long after a replica has been seeded.
     */
    void takeAvailable() {
        offer();
        for (BucketShare share : shares) {
            if (share.localBucket != null
                    && share.localBucket.examine(core.nowNanos()) == LocalBucket.Verdict.ADMIT) {
                take(share);
            }
        }
    }

    private void offer() {
        long now = core.nowNanos();
        for (int i = 0; i < shares.size(); i++) {
            BucketShare share = shares.get(i);
            if (share.localBucket != null) {
                share.localBucket.offer(share.minimumUnits, now);
            }
        }
        if (core.isOverloaded()) {
            onOverload();
        }
    }

    private void examine(Runnable admitted, Consumer<BucketShare> throttled) {
        for (; !isClosed && examined < shares.size(); examined++) {
            BucketShare share = shares.get(examined);
            LocalBucket localBucket = share.localBucket;
            LocalBucket.Verdict verdict =
                    localBucket == null
                            ? LocalBucket.Verdict.THROTTLE
                            : localBucket.examine(core.nowNanos());
            if (verdict == LocalBucket.Verdict.THROTTLE) {
                refuse(share, throttled);
            } else if (verdict == LocalBucket.Verdict.WAIT
                    && localBucket != null
                    && share.isEnforced) {
                localBucket.await(
                        share.minimumUnits,
                        () -> core.taskQueue().next(() -> examine(admitted, throttled)));
                return;
            } else {
                take(share);
            }
        }
        if (!isClosed) {
            admitted.run();
        }
    }

    /** Where throttling is only reported, the request continues, and the bucket is not debited. */
    private void refuse(BucketShare share, Consumer<BucketShare> throttled) {
        if (share.localBucket != null) {
            share.localBucket.throttled(share.minimumUnits);
        }
        if (share.isEnforced) {
            refund();
        }
        throttled.accept(share);
    }

    private void take(BucketShare share) {
        if (share.localBucket != null) {
            share.localBucket.take(share.minimumUnits, core.nowNanos());
            share.isTaken = true;
        }
    }

    /** Records what an action has cost. */
    void charge(TableDescriptor table, TableId owner, ConsumedUnits consumedUnits) {
        BucketShare share = find(owner, consumedUnits.access());
        if (share == null && !consumedUnits.isFree()) {
            // The retry of a committed transaction was admitted as a write, but costs read units.
            add(table, owner, new ConsumedUnits(consumedUnits.access(), 0, List.of()), false);
            share = find(owner, consumedUnits.access());
            if (share != null) {
                take(share);
            }
        }
        if (share != null) {
            share.costUnits += consumedUnits.units();
        }
        for (IndexUnits index : consumedUnits.globalIndexes()) {
            BucketShare ofIndex = find(index.global(), Access.WRITE);
            if (ofIndex != null) {
                ofIndex.costUnits += index.units();
            }
        }
    }

    /**
     * Closes the reservation, and corrects what was taken to what was {@linkplain #charge charged}.
     */
    void settle() {
        for (int i = 0; !isClosed && i < shares.size(); i++) {
            BucketShare share = shares.get(i);
            if (share.isTaken && share.localBucket != null) {
                share.localBucket.settle(share.minimumUnits, share.costUnits, core.nowNanos());
            }
        }
        isClosed = true;
    }

    /** Closes the reservation and returns its tokens, because nothing was done. */
    void refund() {
        for (int i = 0; !isClosed && i < shares.size(); i++) {
            BucketShare share = shares.get(i);
            if (share.isTaken && share.localBucket != null) {
                share.localBucket.refund(share.minimumUnits, core.nowNanos());
            }
        }
        isClosed = true;
    }

    /** Closes the reservation of a request whose outcome is unknown. It pays its minimum cost. */
    void forfeit() {
        isClosed = true;
    }

    /** Suspends bursting on these buckets for a while, because the nodes are overloaded. */
    void onOverload() {
        for (BucketShare share : shares) {
            if (share.localBucket != null) {
                share.localBucket.onOverload(core.nowNanos());
            }
        }
    }
}
