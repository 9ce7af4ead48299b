package dev.stator.protocol.admission;

/**
 * The rule by which accounts share a bounded resource that cannot be taken back, such as memory.
 *
 * <p>Up to the bound, any account may take more, so a single one can use all of it. Above the bound
 * lies a reserve. Only an account that holds less than an equal share of the bound may take from
 * it, and the nearer it is to that share, the less. A second flood therefore leaves capacity for a
 * small account, too.
 *
 * @param bound what all accounts may hold without the reserve
 */
public record FairShares(long bound) {
    private static final int RESERVE_PART = 8;

    /** Returns the most that all accounts can hold. */
    public long withReserve() {
        return bound + bound / RESERVE_PART;
    }

    /**
     * Whether an account may take something. All amounts include what it would take.
     *
     * @param total what all accounts hold
     * @param own what this account holds
     * @param holders how many accounts hold anything, this one included
     */
    public boolean allow(long total, long own, int holders) {
        if (total <= bound) {
            return true;
        }
        double unusedPartOfShare = 1 - (double) own * holders / bound;
        return total - bound <= (withReserve() - bound) * unusedPartOfShare;
    }
}
