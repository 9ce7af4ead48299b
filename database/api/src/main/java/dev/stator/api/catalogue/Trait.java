package dev.stator.api.catalogue;

/**
 * A fact that holds for only some operations. Admission, authorization and the audit log ask the
 * row of an {@link Operation} for it, in place of keeping lists of operations.
 */
public enum Trait {
    /** A request reads or writes one item, so a router starts with a wide window of them. */
    SINGLE_ITEM,

    /**
     * A request may prepare and then commit its items, so a router starts with half the usual
     * window.
     */
    TWO_PHASE_WRITE,

    /**
     * Requests wait in queues by table, so that a scan or a load of one table does not hold up the
     * others.
     */
    QUEUED_BY_TABLE,

    /** A large request is parsed off the event loops, because it would block them for too long. */
    SLOW_TO_PARSE,

    /** Policies see the operation's name in the condition key dynamodb:EnclosingOperation. */
    ENCLOSING,

    /**
     * A request names only a table that it creates. Authorization ignores the tags and the policy
     * of an existing table of that name.
     */
    NAMES_NEW_TABLE,

    /** The resource's own policy cannot deny the operation to an operator. */
    UNLOCKS_RESOURCE,

    /**
     * A request reads a stream shard, or finds a position in one. The audit log counts that as a
     * data event.
     */
    READS_STREAM_SHARD,

    /**
     * A successful request issues temporary credentials. The audit log keeps it among the sessions.
     */
    STARTS_SESSION,

    /**
     * Clients call it routinely. The audit log keeps it among the monitoring calls, like an
     * operator's reads.
     */
    POLLED,

    /**
     * It is about the caller's own account, for an application's tests. Web pages may call it as
     * they may call DeleteTable. A server that accepts every key needs no signature for it.
     */
    FOR_TESTS,

    /** The operation is a stub, which answers as DynamoDB does where the feature is off. */
    UNBUILT
}
