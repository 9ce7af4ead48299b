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
 * The tokens for one call, or for all actions of a transaction. It takes their least cost from each
 * bucket that they need, before anything is sent. When the answers are there, it settles the
 * difference to their real cost. Either all buckets admit, or none is debited.
 */
final class Toll {
    /** What is owed to one bucket. */
    static final class Part {
        private final TableDescriptor table;
        private final BucketId bucket;
        private final RateLimit limit;
        private final boolean isEnforced;

        /** Null where the limit is zero. */
        private final @Nullable LocalBucket allowance;

        private double leastUnits;
        private double costUnits;
        private boolean isTaken;

        private Part(
                TableDescriptor table,
                BucketId bucket,
                RateLimit limit,
                boolean isEnforced,
                @Nullable LocalBucket allowance) {
            this.table = table;
            this.bucket = bucket;
            this.limit = limit;
            this.isEnforced = isEnforced;
            this.allowance = allowance;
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

    /** Few: a table and its global indexes, for each table of a transaction. */
    private final List<Part> parts = new ArrayList<>(1);

    private int examined;
    private boolean isClosed;

    Toll(RouterCore core, long wallMillis) {
        this.core = core;
        this.wallMillis = wallMillis;
    }

    /**
     * Adds an action's least cost, unless its table is not throttled.
     *
     * @param owner the table, or the global index that is read
     * @param changesItem whether the table's global indexes may have to follow
     */
    void add(TableDescriptor table, TableId owner, ConsumedUnits least, boolean changesItem) {
        if (core.throttling().modeOf(table) == ThrottlingMode.OFF) {
            return;
        }
        partFor(table, new BucketId(owner, least.access())).leastUnits += least.units();
        if (!changesItem) {
            return;
        }
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            if (index.state().status() != IndexStatus.DELETING) {
                Part part = partFor(table, new BucketId(index.placement().id(), Access.WRITE));
                // Most writes leave a sparse index alone, and must not use up its few tokens.
                part.leastUnits +=
                        part.allowance == null ? 0 : Math.min(1, part.allowance.requestUnits());
            }
        }
    }

    private Part partFor(TableDescriptor table, BucketId bucket) {
        Part part = find(bucket.owner(), bucket.access());
        if (part != null) {
            return part;
        }
        Throttling throttling = core.throttling();
        LocalBucket.Spec subject = LocalBucket.Spec.of(throttling, table, bucket);
        RateLimit limit = subject.limit();
        long ageMillis = wallMillis - table.identity().createdAtMillis();
        LocalBucket allowance =
                limit.unitsPerSecond() == 0 ? null : core.allowances().of(subject, ageMillis);
        boolean isEnforced = throttling.modeOf(table) == ThrottlingMode.PROVISIONED;
        part = new Part(table, bucket, limit, isEnforced, allowance);
        parts.add(part);
        return part;
    }

    private @Nullable Part find(TableId owner, Access access) {
        for (int i = 0; i < parts.size(); i++) {
            BucketId bucket = parts.get(i).bucket;
            if (bucket.access() == access && bucket.owner().equals(owner)) {
                return parts.get(i);
            }
        }
        return null;
    }

    /**
     * Takes the tokens, at once or when GAC has answered. Nothing is called once the toll is
     * closed.
     *
     * @param throttled is told of each bucket that lacks tokens; the first enforced one ends it
     */
    void admit(Runnable admitted, Consumer<Part> throttled) {
        offer();
        examine(admitted, throttled);
    }

    /** Takes the tokens even if there are none, for a request that was admitted before. */
    void overdraw() {
        offer();
        parts.forEach(this::take);
    }

    /**
     * Takes the tokens of the buckets that have some, for a request that is never throttled. A debt
     * would throttle clients long after a replica has been seeded.
     */
    void takeSpare() {
        offer();
        for (Part part : parts) {
            if (part.allowance != null
                    && part.allowance.examine(core.nowNanos()) == LocalBucket.Verdict.ADMIT) {
                take(part);
            }
        }
    }

    private void offer() {
        long now = core.nowNanos();
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            if (part.allowance != null) {
                part.allowance.offer(part.leastUnits, now);
            }
        }
        if (core.isOverloaded()) {
            crowded();
        }
    }

    private void examine(Runnable admitted, Consumer<Part> throttled) {
        for (; !isClosed && examined < parts.size(); examined++) {
            Part part = parts.get(examined);
            LocalBucket allowance = part.allowance;
            LocalBucket.Verdict verdict =
                    allowance == null
                            ? LocalBucket.Verdict.THROTTLE
                            : allowance.examine(core.nowNanos());
            if (verdict == LocalBucket.Verdict.THROTTLE) {
                refuse(part, throttled);
            } else if (verdict == LocalBucket.Verdict.WAIT
                    && allowance != null
                    && part.isEnforced) {
                allowance.await(
                        part.leastUnits,
                        () -> core.agenda().next(() -> examine(admitted, throttled)));
                return;
            } else {
                take(part);
            }
        }
        if (!isClosed) {
            admitted.run();
        }
    }

    /** Where throttling is only reported, the request goes on, and the bucket is not debited. */
    private void refuse(Part part, Consumer<Part> throttled) {
        if (part.allowance != null) {
            part.allowance.throttled(part.leastUnits);
        }
        if (part.isEnforced) {
            refund();
        }
        throttled.accept(part);
    }

    private void take(Part part) {
        if (part.allowance != null) {
            part.allowance.take(part.leastUnits, core.nowNanos());
            part.isTaken = true;
        }
    }

    /** Notes what an action has cost. */
    void charge(TableDescriptor table, TableId owner, ConsumedUnits charge) {
        Part part = find(owner, charge.access());
        if (part == null && !charge.isFree()) {
            // A transaction that is repeated was admitted as a write, and costs read units.
            add(table, owner, new ConsumedUnits(charge.access(), 0, List.of()), false);
            part = find(owner, charge.access());
            if (part != null) {
                take(part);
            }
        }
        if (part != null) {
            part.costUnits += charge.units();
        }
        for (IndexUnits index : charge.globalIndexes()) {
            Part ofIndex = find(index.global(), Access.WRITE);
            if (ofIndex != null) {
                ofIndex.costUnits += index.units();
            }
        }
    }

    /** Closes the toll, and corrects what was taken to what was {@linkplain #charge charged}. */
    void settle() {
        for (int i = 0; !isClosed && i < parts.size(); i++) {
            Part part = parts.get(i);
            if (part.isTaken && part.allowance != null) {
                part.allowance.settle(part.leastUnits, part.costUnits, core.nowNanos());
            }
        }
        isClosed = true;
    }

    /** Closes the toll of a request for which nothing was done. */
    void refund() {
        for (int i = 0; !isClosed && i < parts.size(); i++) {
            Part part = parts.get(i);
            if (part.isTaken && part.allowance != null) {
                part.allowance.refund(part.leastUnits, core.nowNanos());
            }
        }
        isClosed = true;
    }

    /** Closes the toll of a request whose outcome is unknown. It pays its least cost. */
    void forfeit() {
        isClosed = true;
    }

    /** The nodes have no room, so these buckets give no burst for a while. */
    void crowded() {
        for (Part part : parts) {
            if (part.allowance != null) {
                part.allowance.onOverload(core.nowNanos());
            }
        }
    }
}
