package dev.stator.consumers.triggers;

import dev.stator.consumers.streams.ConsumerPort;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Limits the filters of each account to five million steps a second, about a tenth of the thread
 * that all mappings and leases share. The steps of a cheap filter are not counted.
 */
final class FilterBudget {
    private static final int FREE_STEPS_PER_RECORD = 100;
    private static final long NANOS_PER_STEP = 200;

    /** Costly filters stop at a smaller debt, so that the account's cheap ones go on. */
    private static final long COSTLY_DEBT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long DEBT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    /** Shards that had to stop read their pages again one after the other. */
    private static final long RETRY_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Map<String, Account> accounts = new TreeMap<>();
    private final ConsumerPort port;

    private final class Account {
        long paidAtNanos = port.nowNanos();
        long retryAtNanos = paidAtNanos;
    }

    FilterBudget(ConsumerPort port) {
        this.port = port;
    }

    Share shareOf(String accountId) {
        return new Share(accounts.computeIfAbsent(accountId, _ -> new Account()));
    }

    /** One mapping's use of its account's budget. */
    final class Share {
        private final Account account;
        private long debtNanosMax = DEBT_NANOS_MAX;

        private Share(Account account) {
            this.account = account;
        }

        /** Counts the steps that one record took. */
        void spend(int steps) {
            boolean isCostly = steps > FREE_STEPS_PER_RECORD;
            debtNanosMax = isCostly ? COSTLY_DEBT_NANOS_MAX : DEBT_NANOS_MAX;
            if (isCostly) {
                account.paidAtNanos =
                        Math.max(account.paidAtNanos, port.nowNanos())
                                + (steps - FREE_STEPS_PER_RECORD) * NANOS_PER_STEP;
            }
        }

        /**
         * Returns zero if a record may be filtered now. Otherwise reserves a time for a retry, and
         * returns the pause until then.
         */
        long nextPauseNanos() {
            long nowNanos = port.nowNanos();
            if (account.paidAtNanos - nowNanos <= debtNanosMax) {
                return 0;
            }
            account.retryAtNanos =
                    Math.max(account.retryAtNanos + RETRY_GAP_NANOS, account.paidAtNanos);
            return account.retryAtNanos - nowNanos;
        }
    }
}
