package dev.stator.server.http;

import dev.stator.core.admission.Shares;
import dev.stator.core.admission.TrackedAccounts;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The bytes that requests and responses may take up in memory, of all connections together.
 * Accounts share them by {@link Shares}. Shared by all threads.
 */
final class BufferBudget {
    private static final int SPARE_PART = 6;

    private final Shares shares;
    private final AtomicLong usedBytes = new AtomicLong();

    /** Guarded by this. */
    private final TrackedAccounts<Part> parts =
            new TrackedAccounts<>(_ -> new Part(), part -> part.heldBytes.sum() == 0);

    BufferBudget(long maxBytes) {
        this.shares = new Shares(maxBytes);
    }

    /** What one account holds of the budget. */
    final class Part {
        private final LongAdder heldBytes = new LongAdder();

        /** Takes the bytes if they are there for this account. */
        boolean tryTake(long bytes) {
            heldBytes.add(bytes);
            if (usedBytes.addAndGet(bytes) <= shares.bound() || reserveAllows(this)) {
                return true;
            }
            giveBack(bytes);
            return false;
        }

        /**
         * Whether this account's bodies leave too little for parsing them. A longer body has to
         * leave more, so that it gives way to short ones.
         */
        boolean isTight(long bodyBytes) {
            long spareBytes = shares.bound() / SPARE_PART;
            return usedBytes.get() + spareBytes + bodyBytes > shares.bound()
                    && heldBytes.sum() - bodyBytes > spareBytes;
        }

        /** Takes the bytes in any case: for answers, which exist already. */
        void take(long bytes) {
            heldBytes.add(bytes);
            usedBytes.addAndGet(bytes);
        }

        void giveBack(long bytes) {
            if (bytes != 0) {
                take(-bytes);
            }
        }

        /** Returns what the account can hold while it is alone. */
        long maxBytes() {
            return shares.bound();
        }
    }

    synchronized Part of(long account) {
        return parts.of(account);
    }

    /**
     * Answers may have taken a large account far beyond the bound. That must not use the reserve
     * up, so only what accounts below their share hold counts against it.
     */
    private synchronized boolean reserveAllows(Part asking) {
        int holders = 0;
        for (Part part : parts.all()) {
            holders += part.heldBytes.sum() > 0 ? 1 : 0;
        }
        long ownBytes = asking.heldBytes.sum();
        long smallBytes = ownBytes;
        for (Part part : parts.all()) {
            long bytes = part.heldBytes.sum();
            smallBytes += !part.equals(asking) && bytes * holders < shares.bound() ? bytes : 0;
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
