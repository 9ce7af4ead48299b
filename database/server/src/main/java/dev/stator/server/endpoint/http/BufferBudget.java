package dev.stator.server.endpoint.http;

import dev.stator.protocol.admission.FairShares;
import dev.stator.protocol.admission.TrackedAccounts;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Bounds the memory of requests and responses, over all connections. Accounts share it by {@link
 * FairShares}. Any thread may call it.
 *
 * <p>A body, a {@link Reservation} or a response is one allocation, which may grow and is released
 * as a whole. An allocation may grow while the total stays within the bound. The total may exceed
 * the bound in three cases:
 *
 * <ul>
 *   <li>Small allocations have some extra space, so that large ones cannot starve them.
 *   <li>An account below its fair share may use the reserve.
 *   <li>A response is never refused, because it already exists.
 * </ul>
 */
final class BufferBudget {
    private static final int SPARE_DIVISOR = 6;

    /**
     * Small allocations may use the bound divided by this, even when large ones have reached the
     * bound.
     */
    private static final int SMALL_DIVISOR = 16;

    private static final int SMALL_BYTES_MAX = 64 << 10;

    private final FairShares shares;
    private final AtomicLong usedBytes = new AtomicLong();

    /** The part of the used bytes that is in large allocations. */
    private final AtomicLong largeBytes = new AtomicLong();

    /** Guarded by this. */
    private final TrackedAccounts<AccountShare> accounts =
            new TrackedAccounts<>(_ -> new AccountShare(), share -> share.heldBytes.sum() == 0);

    BufferBudget(long maxBytes) {
        this.shares = new FairShares(maxBytes);
    }

    /** The bytes that one account holds. */
    final class AccountShare {
        private final LongAdder heldBytes = new LongAdder();

        /** Grows an allocation, and returns false if this account may not have the bytes. */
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

        /** Changes the size of an allocation, and returns the new total of all accounts. */
        private long resize(long fromBytes, long toBytes) {
            long moreLargeBytes = ifLarge(toBytes) - ifLarge(fromBytes);
            // In this order, no other thread mistakes large bytes for small ones.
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
         * Returns whether this account's bodies leave too little memory for parsing them. A longer
         * body must leave more, so that short ones have priority.
         */
        boolean starvesParsing(long bodyBytes) {
            long spareBytes = shares.bound() / SPARE_DIVISOR;
            return usedBytes.get() + spareBytes + bodyBytes > shares.bound()
                    && heldBytes.sum() - bodyBytes > spareBytes
                    && !fitsAsSmall(bodyBytes);
        }

        /** Reserves the bytes even beyond the bound. This is for responses, which already exist. */
        void forceReserve(long bytes) {
            resize(0, bytes);
        }

        void release(long bytes) {
            if (bytes != 0) {
                resize(bytes, 0);
            }
        }

        /** Returns the most that the account can hold without contention. */
        long maxBytes() {
            return shares.bound();
        }
    }

    private static long ifLarge(long allocationBytes) {
        return allocationBytes > SMALL_BYTES_MAX ? allocationBytes : 0;
    }

    /**
     * Returns whether an allocation fits into the space for small ones. A small request can have a
     * large response, so unread responses eventually stop small requests too.
     */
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
     * Returns whether an account may use the reserve beyond the bound. Responses may have taken a
     * large account far beyond the bound. That must not use the reserve up, so only what accounts
     * below their share hold counts against it.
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
