package dev.stator.protocol.admission;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.VectorSearch;
import dev.stator.protocol.throttling.ThrottlingMode;

/**
 * The read and the write bucket of one replica, the second defence after global admission control
 * (ATC'22, section 4.2). Each holds one second of its cap.
 *
 * <p>A call takes its least cost when it arrives, and the difference to its real cost when it is
 * answered. The calls of a transaction are never refused, because the transaction has begun. They
 * overdraw the bucket, and their answers tell the router for how long to begin no further ones.
 */
public final class PartitionBuckets {
    /** The decision about a call. */
    public enum Verdict {
        /** The call is served and debited. */
        ADMIT,
        /** The call is refused. */
        THROTTLE,
        /** The call would be refused if the caps were enforced. It is served, and not debited. */
        REPORT
    }

    private final TokenBucket reads;
    private final TokenBucket writes;

    public PartitionBuckets(ProvisionedThroughput caps, long nowNanos) {
        double readUnits = (double) caps.readUnits();
        double writeUnits = (double) caps.writeUnits();
        this.reads = new TokenBucket(readUnits, readUnits, nowNanos);
        this.writes = new TokenBucket(writeUnits, writeUnits, nowNanos);
    }

    /**
     * Examines a client's call, and debits its least cost if it is admitted.
     *
     * @param minimum the minimum cost, which must not be zero
     */
    public Verdict admit(
            Throttling throttling,
            PartitionRequest<?> request,
            ConsumedUnits minimum,
            long nowNanos) {
        TokenBucket bucket = bucket(minimum.access());
        double cap = (double) throttling.setting().partitionCaps().units(minimum.access());
        if (bucket.unitsPerSecond() != cap) {
            bucket.resize(cap, cap, nowNanos);
        }
        boolean isEnforced = throttling.mode() == ThrottlingMode.PROVISIONED;
        if (bucket.admits(nowNanos)
                || (isEnforced && (isOfTransaction(request) || continuesSearch(request)))) {
            bucket.debit(minimum.units(), nowNanos);
            return Verdict.ADMIT;
        }
        return isEnforced ? Verdict.THROTTLE : Verdict.REPORT;
    }

    /**
     * Later pages of a vector search are never throttled, or a search that costs more than the
     * bucket holds would never end.
     */
    public static boolean continuesSearch(PartitionRequest<?> request) {
        return request instanceof PartitionRequest.Range range
                && range.search().filter(VectorSearch::isContinued).isPresent();
    }

    public static boolean isOfTransaction(PartitionRequest<?> request) {
        return request instanceof PartitionRequest.Prepare
                || request instanceof PartitionRequest.ReadVersion;
    }

    /** Corrects what an admitted call has taken to what it has cost. */
    public void settle(ConsumedUnits minimum, ConsumedUnits cost, long nowNanos) {
        double moreUnits = cost.units() - minimum.units();
        if (moreUnits > 0) {
            bucket(minimum.access()).debit(moreUnits, nowNanos);
        } else {
            bucket(minimum.access()).credit(-moreUnits, nowNanos);
        }
    }

    /** Returns the time until the debt is paid, rounded up; zero without a debt. */
    public int debtMillis(Access access, long nowNanos) {
        TokenBucket bucket = bucket(access);
        double debtUnits = -bucket.balanceUnits(nowNanos);
        return debtUnits <= 0 ? 0 : (int) Math.ceil(1_000 * debtUnits / bucket.unitsPerSecond());
    }

    /** Returns the seconds in which the bucket gains these units. */
    public double secondsOf(ConsumedUnits consumed) {
        return consumed.units() / bucket(consumed.access()).unitsPerSecond();
    }

    private TokenBucket bucket(Access access) {
        return access == Access.READ ? reads : writes;
    }
}
