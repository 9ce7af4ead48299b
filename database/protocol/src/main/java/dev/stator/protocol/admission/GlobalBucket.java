package dev.stator.protocol.admission;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.TokenMessage.Grant;
import dev.stator.protocol.messages.TokenMessage.Terms;
import dev.stator.protocol.messages.TokenMessage.TokenClaim;
import dev.stator.protocol.messages.TokenMessage.WantedTokens;
import dev.stator.replication.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The bucket of one table or index at a GAC node. Its balance is the table's burst.
 *
 * <p>A token leaves the bucket when it is granted. The router's next claim returns what it has not
 * spent, and brings what it has overdrawn. So the routers together spend what the bucket was filled
 * with, whatever their number and their skew. The tokens of a router that makes no further claim
 * count as spent.
 */
final class GlobalBucket {
    /** The burst is withheld for this long after a router has reported overloaded nodes. */
    static final long OVERLOAD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Routers throttle only while the bucket holds less than the refill of this time. */
    private static final double SCARCE_SECONDS = 0.25;

    /** The part of the balance that is divided by demand. The rest is for routers yet to come. */
    private static final double DIVIDED = 0.75;

    /** A router that holds tokens. */
    private record Holder(
            double units,
            double demandPerSecond,
            double consumedPerSecond,
            double share,
            long grantedAtNanos) {}

    private final NodeId self;
    private final TokenBucket tokens;
    private final Map<Address, Holder> holders = new LinkedHashMap<>();
    private Terms terms;

    /** The burst, while it is withheld. */
    private double withheldUnits;

    private boolean isOverloaded;
    private long overloadedAtNanos;

    /** Begins with the balance that the first router remembers. */
    GlobalBucket(NodeId self, TokenClaim first, long nowNanos) {
        this.self = self;
        this.terms = first.terms();
        this.tokens = new TokenBucket(terms.unitsPerSecond(), terms.capacityUnits(), nowNanos);
        limitTo(first.last().balanceUnits(), nowNanos);
    }

    Grant grant(Address router, TokenClaim claim, long nowNanos) {
        expire(nowNanos);
        if (!claim.isIdle()) {
            terms = claim.terms();
            tokens.resize(terms.unitsPerSecond(), terms.capacityUnits(), nowNanos);
        }
        double unspent = reclaim(router, claim, nowNanos) - claim.usage().spentUnits();
        if (claim.usage().isOverloaded()) {
            isOverloaded = true;
            overloadedAtNanos = nowNanos;
        }
        if (isOverloaded) {
            tokens.credit(unspent, nowNanos);
            unspent = 0;
            withholdBurst(nowNanos);
        }
        double demand = claim.usage().demandPerSecond();
        double allDemand = demand;
        double unshared = 1;
        double heldElsewhere = 0;
        for (Holder other : holders.values()) {
            allDemand += other.demandPerSecond();
            unshared -= other.share();
            heldElsewhere += other.units();
        }
        double part = allDemand > 0 ? demand / allDemand : 0;
        double balance = tokens.balanceUnits(nowNanos);
        double available = balance + unspent;
        double kept = isScarce(balance) ? 0 : Math.max(0, unspent);
        double units = unitsFor(claim.want(), available, kept, part);
        tokens.credit(unspent - units, nowNanos);
        double share = 0;
        if (!claim.isIdle()) {
            share = Math.min(part, Math.max(0, unshared));
            double consumed = claim.usage().consumedPerSecond();
            holders.put(router, new Holder(units, demand, consumed, share, nowNanos));
        }
        return new Grant(
                units,
                isScarce(available - units),
                share,
                Math.min(terms.capacityUnits(), available + heldElsewhere + withheldUnits));
    }

    private boolean isScarce(double balanceUnits) {
        return balanceUnits <= terms.unitsPerSecond() * SCARCE_SECONDS;
    }

    /**
     * Returns the tokens that the router held. If it had them from another node or an earlier
     * incarnation, it may know of spending that this bucket has missed.
     */
    private double reclaim(Address router, TokenClaim claim, long nowNanos) {
        Holder before = holders.remove(router);
        if (claim.last().grantedBy().isEmpty()) {
            return 0;
        }
        if (before != null && claim.last().grantedBy().get().equals(self)) {
            return before.units();
        }
        if (!claim.isIdle()) {
            limitTo(claim.last().balanceUnits(), nowNanos);
        }
        return 0;
    }

    private void limitTo(double units, long nowNanos) {
        double excess = Math.max(0, tokens.balanceUnits(nowNanos) + withheldUnits - units);
        double ofWithheld = Math.min(excess, withheldUnits);
        withheldUnits -= ofWithheld;
        tokens.debit(excess - ofWithheld, nowNanos);
    }

    /** Leaves the refill of one second. */
    private void withholdBurst(long nowNanos) {
        double burst = Math.max(0, tokens.balanceUnits(nowNanos) - terms.unitsPerSecond());
        tokens.debit(burst, nowNanos);
        withheldUnits = Math.min(terms.capacityUnits(), withheldUnits + burst);
    }

    /**
     * @param available the balance with what the router has left or overdrawn
     * @param kept the part of that which stays the router's own; none while others lack tokens
     * @param part the router's fraction of the demand
     */
    private static double unitsFor(WantedTokens want, double available, double kept, double part) {
        if (available <= 0) {
            return 0;
        }
        double byDemand = kept + (available - kept) * DIVIDED * part;
        double least = Math.max(want.requestUnits(), Math.min(want.waitingUnits(), available));
        return Math.min(want.units(), Math.max(byDemand, least));
    }

    /** Forgets the routers whose tokens have expired, and releases a withheld burst. */
    void expire(long nowNanos) {
        holders.values()
                .removeIf(holder -> nowNanos - holder.grantedAtNanos() >= LocalBucket.TOKEN_NANOS);
        if (isOverloaded && nowNanos - overloadedAtNanos >= OVERLOAD_NANOS) {
            isOverloaded = false;
            tokens.credit(withheldUnits, nowNanos);
            withheldUnits = 0;
        }
    }

    /** Returns whether a new bucket would be the same. */
    boolean isAtRest(long nowNanos) {
        return holders.isEmpty() && tokens.balanceUnits(nowNanos) >= tokens.capacityUnits();
    }

    Terms terms() {
        return terms;
    }

    /** Returns what all routers have recently admitted, in units a second. */
    double consumedPerSecond() {
        double sum = 0;
        for (Holder holder : holders.values()) {
            sum += holder.consumedPerSecond();
        }
        return sum;
    }
}
