package dev.stator.storagenode.partition;

import dev.stator.model.error.ApiError;
import dev.stator.protocol.items.PartitionResponse.NotHere;
import dev.stator.protocol.items.PartitionResponse.Refused;
import dev.stator.protocol.items.PartitionResponse.Unavailable;

/** The answers to requests that have had no effect. */
final class Refusals {
    static final NotHere NOT_HERE = new NotHere();
    static final Unavailable NO_LEASE =
            new Unavailable("the leader is not ready, or has no quorum");
    static final Unavailable LEADERSHIP_LOST =
            new Unavailable("the leader lost its leadership before it could answer");
    static final Unavailable NOT_PROPOSED =
            new Unavailable("the partition takes no more writes now");
    static final Unavailable TOO_MANY_PENDING = new Unavailable("too many writes are in flight");
    static final Unavailable TOO_MANY_WAITING = new Unavailable("too many writes are waiting");
    static final Unavailable TOO_LATE = new Unavailable("the request waited until its deadline");
    static final Unavailable TOO_MANY_READS = new Unavailable("too many reads are in flight");
    static final Unavailable DAMAGED = new Unavailable("the replica's copy of an item is damaged");

    static final Unavailable CHANGED_WHILE_READ =
            new Unavailable("something was deleted while the item was read");
    static final Unavailable TOO_MANY_PREPARED =
            new Unavailable("too many items are prepared by transactions");

    static final Unavailable SPLIT_WHILE_READ =
            new Unavailable("the partition was split during the read");
    static final Unavailable CLOSED = new Unavailable("the replica is being removed or rebuilt");

    /** A retry would fail in the same way. */
    static final Refused EVALUATION_FAILED =
            new Refused(new ApiError.InternalServerError("Internal server error"), 0);

    /** Every replica has the same bytes, so none is asked again. */
    static final Refused UNDECODABLE =
            new Refused(
                    new ApiError.InternalServerError(
                            "A stored item cannot be decoded. Nothing was done"),
                    0);

    /** DynamoDB's message for an index that cannot keep up with its table. */
    static final Refused INDEXES_TOO_FAR_BEHIND =
            new Refused(
                    new ApiError.ProvisionedThroughputExceeded(
                            "The level of configured provisioned throughput for one or more global"
                                    + " secondary indexes of the table was exceeded. Consider"
                                    + " increasing your provisioning level for the"
                                    + " under-provisioned global secondary indexes with the"
                                    + " UpdateTable API"),
                    0);

    /** The partition's table metadata may be behind, or the replica was removed. */
    static final Refused UNKNOWN_REPLICA =
            new Refused(
                    new ApiError.ServiceUnavailable(
                            "A partition does not know that replica of the global table"),
                    0);

    private Refusals() {}
}
