package dev.stator.tools.poweroff;

/**
 * The checkers to which the clients of a run report their calls. Each checker may be used by any
 * thread.
 */
record Checkers(
        ItemHistories histories,
        TransferChecker transfers,
        ExpiryChecker expiries,
        StreamChecker stream) {
    Checkers() {
        this(new ItemHistories(), new TransferChecker(), new ExpiryChecker(), new StreamChecker());
    }

    /** Returns a unique number for a call. */
    long nextNumber() {
        return histories.nextNumber();
    }
}
