package dev.stator.protocol.items;

/**
 * The party for which a partition call is queued: a client's account, the jobs or the system.
 *
 * @param account the number of the client's account, or {@link #JOBS}; nodes share their time by it
 * @param timeLeftMillis the time until the caller's deadline. It is a duration because nodes share
 *     no clock
 */
public record Tenant(long account, int timeLeftMillis) {
    /** The account of all jobs. No account of a client has thirteen digits. */
    public static final long JOBS = 1_000_000_000_000L;

    private static final long SYSTEM = JOBS + 1;

    /** The accounts that the cluster itself uses for a few probes. Their names are no numbers. */
    public static final long PROBES = JOBS + 2;

    /** Stands for the system, whose calls are served however long they have waited. */
    public static final Tenant NONE = new Tenant(SYSTEM, 0);

    public Tenant {
        account = timeLeftMillis == 0 ? SYSTEM : account;
    }

    /** Returns the number of an account, whose identifier has twelve digits, or {@link #PROBES}. */
    public static long accountOf(String accountId) {
        long number = 0;
        for (int i = 0; i < accountId.length(); i++) {
            int digit = accountId.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return PROBES;
            }
            number = number * 10 + digit;
        }
        return number;
    }

    /** Whether the call may be dropped or refused for overload: it is of a client or of a job. */
    public boolean hasDeadline() {
        return timeLeftMillis != 0;
    }

    public boolean isJob() {
        return account == JOBS;
    }

    public boolean isClient() {
        return hasDeadline() && !isJob();
    }
}
