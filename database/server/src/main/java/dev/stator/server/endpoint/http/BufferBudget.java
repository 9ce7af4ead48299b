package dev.stator.server.endpoint.http;

import dev.stator.protocol.admission.FairShares;
import dev.stator.protocol.admission.TrackedAccounts;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The bytes that requests and responses may take up in memory, of all connections together.
 * Accounts share them by {@link FairShares}. Shared by all threads.
 *
 * <p>A body, a reservation or a response is one holding, and is given back whole. Small holdings
 * have some room beyond the bound, so large ones cannot keep them out.
 */
final class BufferBudget {
    private static final int SPARE_DIVISOR = 6;

    /** Small holdings always have this part of the bound. */
    private static final int SMALL_DIVISOR = 16;

    private static final int SMALL_BYTES_MAX = 64 << 10;

    private final FairShares shares;
    private final AtomicLong usedBytes = new AtomicLong();

    /** The part of the used bytes that is in large holdings. */
    private final AtomicLong largeBytes = new AtomicLong();

    /** Guarded by this. */
    private final TrackedAccounts<AccountShare> accounts =
            new TrackedAccounts<>(_ -> new AccountShare(), share -> share.heldBytes.sum() == 0);

    BufferBudget(long maxBytes) {
        this.shares = new FairShares(maxBytes);
    }

    /** What one account holds of the budget. */
    final class AccountShare {
        private final LongAdder heldBytes = new LongAdder();

        /** Adds bytes to a holding, if they are there for this account. */
        boolean tryReserve(long allocationBytes, long bytes) {
            long grownBytes = allocationBytes + bytes;
            if (resize(allocationBytes, grownBytes) <= shares.bound()
                    || fitsAsSmall(grownBytes)
                    || reserveAllows(this)) {
                return true;
            }
            resize(grownBytes, allocationBytes);
            return false;
        }

        /** Returns what all accounts hold afterwards. */
        private long resize(long fromBytes, long toBytes) {
            long moreLargeBytes = ifLarge(toBytes) - ifLarge(fromBytes);
            // In this order, no other thread takes large bytes for small ones.
            if (moreLargeBytes > 0) {
                largeBytes.addAndGet(moreLargeBytes);
            }
            heldBytes.add(toBytes - fromBytes);
            long used = usedBytes.addAndGet(toBytes - fromBytes);
            if (moreLargeBytes < 0) {
                largeBytes.addAndGet(moreLargeBytes);
            }
            return used;
        }

        /**
         * Whether this account's bodies leave too little for parsing them. A longer body has to
         * leave more, so that it gives way to short ones.
         */
        boolean starvesParsing(long bodyBytes) {
            long spareBytes = shares.bound() / SPARE_DIVISOR;
            return usedBytes.get() + spareBytes + bodyBytes > shares.bound()
                    && heldBytes.sum() - bodyBytes > spareBytes
                    && !fitsAsSmall(bodyBytes);
        }

        /** Takes the bytes in any case: for answers, which exist already. */
        void forceReserve(long bytes) {
            resize(0, bytes);
        }

        void release(long bytes) {
            if (bytes != 0) {
                resize(bytes, 0);
            }
        }

        /** Returns what the account can hold while it is alone. */
        long maxBytes() {
            return shares.bound();
        }
    }

    private static long ifLarge(long allocationBytes) {
        return allocationBytes > SMALL_BYTES_MAX ? allocationBytes : 0;
    }

    /** A small request can have a large answer, so answers that nobody reads stop these too. */
    private boolean fitsAsSmall(long allocationBytes) {
        long large = largeBytes.get();
        long used = usedBytes.get();
        return allocationBytes <= SMALL_BYTES_MAX
                && used - Math.max(large, largeBytes.get()) <= shares.bound() / SMALL_DIVISOR
                && used <= shares.bound() + shares.bound() / 2;
    }

    synchronized AccountShare of(long account) {
        return accounts.of(account);
    }

    /**
     * Answers may have taken a large account far beyond the bound. That must not use the reserve
     * up, so only what accounts below their share hold counts against it.
     */
    private synchronized boolean reserveAllows(AccountShare requester) {
        int holders = 0;
        for (AccountShare share : accounts.all()) {
            holders += share.heldBytes.sum() > 0 ? 1 : 0;
        }
        long ownBytes = requester.heldBytes.sum();
        long smallBytes = ownBytes;
        for (AccountShare share : accounts.all()) {
            long bytes = share.heldBytes.sum();
            smallBytes += !share.equals(requester) && bytes * holders < shares.bound() ? bytes : 0;
        }
        long total = Math.min(usedBytes.get(), shares.bound() + smallBytes);
        return shares.allow(total, ownBytes, Math.max(holders, 1));
    }

    long maxBytes() {
        return shares.bound();
    }

    long usedBytes() {
        return usedBytes.get();
    }
}
