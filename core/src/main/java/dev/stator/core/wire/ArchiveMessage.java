package dev.stator.core.wire;

/** What the leading auto-admin and the auto-admins of the storage nodes say about the spools. */
public sealed interface ArchiveMessage extends Message {

    /**
     * Gives a node its orders, and asks for its report.
     *
     * @param callId rises within a term, so that a node can ignore orders that come late
     */
    record OrderSpool(long term, long callId, ArchiveOrders orders) implements ArchiveMessage {}

    /** Answers {@link OrderSpool}. */
    record SpoolReported(long callId, ArchiveReport report) implements ArchiveMessage {}
}
