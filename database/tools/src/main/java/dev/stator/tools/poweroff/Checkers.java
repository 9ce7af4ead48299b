package dev.stator.tools.poweroff;

/** What the clients of a run tell of their calls. Each checker may be used by any thread. */
record Checkers(
        ItemHistories histories,
        TransferChecker transfers,
        ExpiryChecker expiries,
        StreamChecker stream) {
    Checkers() {
        this(new ItemHistories(), new TransferChecker(), new ExpiryChecker(), new StreamChecker());
    }

    /** Returns a number for a call, which no other one has. */
    long nextNumber() {
        return histories.nextNumber();
    }
}
