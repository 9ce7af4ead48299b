package dev.stator.protocol.admission;

import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.Throughput;
import dev.stator.protocol.messages.TokenMessage.BucketId;
import dev.stator.protocol.messages.TokenMessage.Grant;
import dev.stator.protocol.messages.TokenMessage.LastGrant;
import dev.stator.protocol.messages.TokenMessage.Terms;
import dev.stator.protocol.messages.TokenMessage.TokenClaim;
import dev.stator.protocol.messages.TokenMessage.Usage;
import dev.stator.protocol.messages.TokenMessage.WantedTokens;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The tokens that one router holds from a bucket of global admission control (GAC). They let the
 * router admit most requests without a message.
 *
 * <p>A request is {@linkplain #offer offered}, and then {@linkplain #examine examined}. If it is
 * admitted, its minimum cost is {@linkplain #take taken}, and its answer {@linkplain #settle
 * settles} the difference. The bucket claims more tokens before it runs out, with at most one claim
 * in flight. If it is empty nevertheless:
 *
 * <ul>
 *   <li>If GAC has just reported that tokens are scarce, it throttles until its pause is over.
 *   <li>If {@link #FAILURES_MAX} claims in a row got no answer, it refills itself at its last share
 *       of the rate, until a grant arrives.
 *   <li>Otherwise requests wait for the next grant.
 * </ul>
 */
public final class LocalBucket {
    /** Tokens expire so long after they were claimed. */
    static final long TOKEN_NANOS = 2 * LocalBuckets.REFRESH_NANOS;

    static final int FAILURES_MAX = 3;

    /** The fraction of the rate that a router without a share uses while no GAC node answers. */
    static final double DEFAULT_SHARE = 1.0 / 16;

    /** A bucket holds at least the refill of this time, so that uneven traffic passes. */
    static final int BURST_SECONDS_MIN = 2;

    /** A router claims enough tokens for this time, which is longer than the refresh interval. */
    private static final double PREFETCH_SECONDS = 3;

    /** A router claims early when less than this fraction of its last claim is left. */
    private static final double LOW_WATER = 0.25;

    /** The weight of one request in the mean cost. */
    private static final double COST_WEIGHT = 0.125;

    private static final double NANOS_PER_SECOND = 1e9;

    /** What is to be done with a request. */
    public enum Verdict {
        ADMIT,
        THROTTLE,
        WAIT
    }

    private final Consumer<LocalBucket> claimSoon;
    private Spec spec;

    /** Is negative if requests have cost more than the bucket held. */
    private double balanceUnits;

    private long expiresAtNanos;
    private double lowWaterUnits = Double.MIN_VALUE;

    /** The units spent since the last claim that was answered or is in flight. */
    private double spentUnits;

    private final RecentRate demand;
    private final RecentRate consumed;
    private double requestUnits = 1;
    private long usedAtNanos;

    /** Whether the next claim reports that the storage nodes are overloaded. */
    private boolean isOverloaded;

    private boolean wasOverloaded;

    /** Whether a claim is about to be sent, or waits for its answer. */
    private boolean isClaiming;

    private long claimedAtNanos;
    private long pausedUntilNanos;
    private int failures;

    private Optional<NodeId> grantedBy = Optional.empty();
    private double globalUnits;
    private long globalAtNanos;
    private boolean isScarce;
    private double share;

    /** Refills at the router's last share of the rate; null while GAC answers. */
    private @Nullable TokenBucket fallback;

    /** Bounded by the calls that a router has in flight. */
    private List<Runnable> waiting = new ArrayList<>(0);

    private double waitingUnits;

    /** Identifies the bucket, and has its current limit. */
    public record Spec(TableDescriptor table, BucketId bucket, RateLimit limit) {
        public static Spec of(Throttling throttling, TableDescriptor table, BucketId bucket) {
            Throughput throughput = table.settings().billing().throughput();
            for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
                if (index.placement().id().equals(bucket.owner())) {
                    throughput = index.throughput();
                }
            }
            return new Spec(
                    table, bucket, RateLimit.of(throttling, table, throughput, bucket.access()));
        }
    }

    /**
     * @param ageMillis the table's age, which bounds the burst that it can have saved
     */
    LocalBucket(Spec spec, long ageMillis, long nowNanos, Consumer<LocalBucket> claimSoon) {
        this.spec = spec;
        this.claimSoon = claimSoon;
        this.demand = new RecentRate(nowNanos);
        this.consumed = new RecentRate(nowNanos);
        this.globalUnits = limit().unitsPerSecond() * Math.max(BURST_SECONDS_MIN, ageMillis / 1e3);
        this.globalAtNanos = nowNanos;
        this.usedAtNanos = nowNanos;
        this.expiresAtNanos = nowNanos;
        this.pausedUntilNanos = nowNanos;
    }

    public Spec spec() {
        return spec;
    }

    private RateLimit limit() {
        return spec.limit();
    }

    void update(Spec present, long nowNanos) {
        boolean changes = present.limit().unitsPerSecond() != limit().unitsPerSecond();
        spec = present;
        if (changes && fallback != null) {
            fallback.resize(sharedRate(), Math.max(1, sharedRate()), nowNanos);
        }
    }

    /**
     * Applies a limit that has changed without a request. The bucket then counts as used, because
     * GAC ignores the limit in an idle bucket's claim.
     */
    public void onLimitChanged(Spec present, long nowNanos) {
        if (!present.limit().equals(limit()) && present.limit().unitsPerSecond() > 0) {
            update(present, nowNanos);
            usedAtNanos = nowNanos;
            claim();
        }
    }

    /** Returns the mean cost of the latest requests. */
    public double requestUnits() {
        return requestUnits;
    }

    /** Counts a request as demand, and claims tokens if they run low. */
    public void offer(double minimumUnits, long nowNanos) {
        if (isIdle(nowNanos)) {
            demand.estimate(nowNanos); // Else the request would be spread over the idle time.
        }
        usedAtNanos = nowNanos;
        demand.add(minimumUnits);
        if (balanceUnits > 0 && nowNanos - expiresAtNanos >= 0) {
            balanceUnits = 0;
        }
        if (balanceUnits < lowWaterUnits && fallback == null && !isPaused(nowNanos)) {
            claim();
        }
    }

    /** Decides about a request that was offered. Claims tokens if the request must wait. */
    public Verdict examine(long nowNanos) {
        if (balanceUnits > 0) {
            return Verdict.ADMIT;
        }
        if (fallback != null) {
            return fallback.admits(nowNanos) ? Verdict.ADMIT : Verdict.THROTTLE;
        }
        if (isScarce && isPaused(nowNanos)) {
            return Verdict.THROTTLE;
        }
        claim();
        return Verdict.WAIT;
    }

    /** Runs the task when the claim has ended. The request is then to be examined again. */
    public void await(double minimumUnits, Runnable then) {
        waiting.add(then);
        waitingUnits += minimumUnits;
    }

    /** Takes the least cost of a request that is admitted. */
    public void take(double units, long nowNanos) {
        consumed.add(units);
        if (fallback == null) {
            balanceUnits -= units;
            spentUnits += units;
            return;
        }
        double ofGrant = Math.clamp(units, 0, Math.max(0, balanceUnits));
        balanceUnits -= ofGrant;
        fallback.credit(ofGrant - units, nowNanos);
    }

    /** Gives back what was taken for a request that has cost nothing, since it was not served. */
    public void refund(double takenUnits, long nowNanos) {
        take(-takenUnits, nowNanos);
    }

    /** Corrects what was taken for a request to what it has cost. */
    public void settle(double takenUnits, double costUnits, long nowNanos) {
        take(costUnits - takenUnits, nowNanos);
        demand.add(costUnits - takenUnits);
        requestUnits += (costUnits - requestUnits) * COST_WEIGHT;
    }

    /** Counts a throttled request as what it would probably have cost. */
    public void throttled(double minimumUnits) {
        demand.add(Math.max(0, requestUnits - minimumUnits));
    }

    /** Reports to GAC that the storage nodes are overloaded, so that it withholds the burst. */
    public void onOverload(long nowNanos) {
        isOverloaded = true;
        if (!wasOverloaded && fallback == null && !isPaused(nowNanos)) {
            claim();
        }
    }

    /** Returns the most that the global bucket can hold now, by GAC's last answer. */
    private double burstUnits(long nowNanos) {
        double seconds = fallback == null ? (nowNanos - globalAtNanos) / NANOS_PER_SECOND : 0;
        return Math.min(capacityUnits(), globalUnits + limit().unitsPerSecond() * seconds);
    }

    private double capacityUnits() {
        double seconds = Math.max(BURST_SECONDS_MIN, limit().burstSeconds());
        return limit().unitsPerSecond() * seconds;
    }

    private boolean isPaused(long nowNanos) {
        return pausedUntilNanos - nowNanos > 0;
    }

    boolean isIdle(long nowNanos) {
        return nowNanos - usedAtNanos >= LocalBuckets.REFRESH_NANOS && waiting.isEmpty();
    }

    private void claim() {
        if (!isClaiming) {
            isClaiming = true;
            claimSoon.accept(this);
        }
    }

    /**
     * Renews the tokens of a bucket in use, and returns those of an idle one. An idle bucket keeps
     * asking until the global bucket is full, so that the router can report its balance.
     */
    void refresh(long nowNanos) {
        boolean isSettled = fallback == null && balanceUnits <= 0 && spentUnits == 0;
        if (!isIdle(nowNanos) || !isSettled || globalUnits < capacityUnits()) {
            claim();
        }
    }

    /** Returns whether the bucket can be dropped without a loss. */
    boolean isEvictable(long nowNanos) {
        long burstNanos = TimeUnit.SECONDS.toNanos(limit().burstSeconds());
        return !isClaiming && nowNanos - usedAtNanos > LocalBuckets.KEPT_NANOS + burstNanos;
    }

    /** Returns the claim to send now. It ends by {@link #granted} or {@link #unanswered}. */
    TokenClaim newClaim(long nowNanos) {
        double demandPerSecond = demand.estimate(nowNanos);
        double least = Math.max(1, requestUnits);
        double wanted = Math.max(least, demandPerSecond * PREFETCH_SECONDS + waitingUnits);
        if (isIdle(nowNanos)) {
            wanted = 0;
            balanceUnits = Math.min(0, balanceUnits);
        }
        TokenClaim claim =
                new TokenClaim(
                        spec.bucket(),
                        new Terms(
                                (double) limit().unitsPerSecond(),
                                capacityUnits(),
                                limit().cause() == Limit.KEY_RANGE),
                        new LastGrant(grantedBy, burstUnits(nowNanos)),
                        new Usage(
                                spentUnits,
                                demandPerSecond,
                                consumed.estimate(nowNanos),
                                isOverloaded),
                        new WantedTokens(wanted, waitingUnits, least));
        spentUnits = 0;
        wasOverloaded = isOverloaded;
        isOverloaded = false;
        claimedAtNanos = nowNanos;
        return claim;
    }

    /**
     * @param pauseNanos for how long the bucket does not claim early
     */
    void granted(NodeId from, TokenClaim claim, Grant grant, long nowNanos, long pauseNanos) {
        isClaiming = false;
        failures = 0;
        fallback = null;
        balanceUnits = grant.units() - spentUnits;
        expiresAtNanos = claimedAtNanos + TOKEN_NANOS;
        lowWaterUnits = Math.max(Double.MIN_VALUE, claim.want().units() * LOW_WATER);
        pausedUntilNanos = claim.isIdle() ? nowNanos : nowNanos + pauseNanos;
        grantedBy = Optional.of(from);
        globalUnits = grant.balanceUnits();
        globalAtNanos = claimedAtNanos;
        isScarce = grant.isScarce();
        share = grant.share();
        wake();
    }

    /** Retries the claim at the next node, or falls back to the last share of the rate. */
    void unanswered(TokenClaim claim, long nowNanos) {
        isClaiming = false;
        failures = Math.min(failures + 1, FAILURES_MAX);
        if (failures < FAILURES_MAX) {
            spentUnits += claim.usage().spentUnits();
            claim();
        } else if (fallback == null) {
            globalUnits = burstUnits(nowNanos);
            fallback = new TokenBucket(sharedRate(), Math.max(1, sharedRate()), nowNanos);
            fallback.debit(Math.max(0, -balanceUnits), nowNanos);
            balanceUnits = Math.max(0, balanceUnits);
            spentUnits = 0;
            wake();
        }
    }

    private double sharedRate() {
        return limit().unitsPerSecond() * (share > 0 ? share : DEFAULT_SHARE);
    }

    private void wake() {
        if (!waiting.isEmpty()) {
            List<Runnable> woken = waiting;
            waiting = new ArrayList<>(0);
            waitingUnits = 0;
            woken.forEach(Runnable::run);
        }
    }
}
