package dev.stator.protocol.globaltables;

import dev.stator.generator.Signed;
import dev.stator.generator.Tag;
import dev.stator.generator.Tail;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.VersionedItem;
import java.util.List;
import java.util.Optional;

/**
 * A call from one region to another about one global table. Every call may be duplicated, delayed
 * or lost.
 *
 * @param <R> the type of its answer
 */
public sealed interface RemoteCall<R extends RemoteAnswer> {
    Target target();

    Class<R> answerType();

    /** Names the table, and the replicas at both ends. */
    record Target(String accountId, String tableName, String fromReplicaId, String toReplicaId) {}

    /** A call about the replicas and their settings. */
    sealed interface Control extends RemoteCall<RemoteAnswer.Description> {
        @Override
        default Class<RemoteAnswer.Description> answerType() {
            return RemoteAnswer.Description.class;
        }
    }

    @Tag(1)
    record DescribeReplica(Target target) implements Control {}

    /**
     * Asks for the tags and the policy that authorize a client's change of the replica. A router
     * asks before it knows the replicas' ids, so those of the target are empty.
     */
    @Tag(9)
    record DescribeAccess(Target target) implements RemoteCall<RemoteAnswer.Access> {
        @Override
        public Class<RemoteAnswer.Access> answerType() {
            return RemoteAnswer.Access.class;
        }
    }

    /** Creates an empty replica of the caller's table, unless it exists. */
    @Tag(2)
    record CreateReplica(Target target, TableDescriptor source) implements Control {}

    /** Fails as {@link CreateReplica} would, but creates nothing. */
    @Tag(6)
    record CheckReplica(Target target, TableDescriptor source) implements Control {}

    /** Forwards a client's change to the replica that decides, which must have this generation. */
    @Tag(3)
    record ChangeTable(Target target, long generation, ReplicaChange.Decision decision)
            implements Control {}

    /**
     * Forwards a client's Delete to the replica that it names. No other kind of call deletes a
     * table.
     */
    @Tag(7)
    record DeleteReplica(Target target) implements Control {}

    /**
     * As {@link DeleteReplica}, with a token that keeps an earlier intent from confirming the call.
     */
    @Tag(12)
    record DeleteReplicaOnce(Target target, @Signed long token) implements Control {}

    /** Reports that the caller has sent its last writes, and is no replica from now on. */
    @Tag(8)
    record Leave(Target target) implements Control {}

    /**
     * Asks whether a term of the caller's replicator may send writes.
     *
     * @param terms as they are saved, the caller's last
     * @param site distinguishes the caller's cluster from a copy that has other addresses
     * @param knowsRestore whether the caller has saved a new epoch for the verdict RESTORED
     */
    @Tag(10)
    record Introduce(
            Target target, List<ReplicaProgress.Term> terms, String site, boolean knowsRestore)
            implements RemoteCall<RemoteAnswer.Admission> {
        @Override
        public Class<RemoteAnswer.Admission> answerType() {
            return RemoteAnswer.Admission.class;
        }
    }

    /** Notifies a region that it lacks a replica which is ACTIVE for the caller. */
    @Tag(14)
    record ReportMissing(Target target) implements RemoteCall<RemoteAnswer.Description> {
        @Override
        public Class<RemoteAnswer.Description> answerType() {
            return RemoteAnswer.Description.class;
        }
    }

    /** Reads one page of a table that the caller's region has removed, strongly consistent. */
    @Tag(11)
    record ReadRemoved(Target target, KeyRange range, boolean withItems)
            implements RemoteCall<RemoteAnswer.RemovedPage> {
        @Override
        public Class<RemoteAnswer.RemovedPage> answerType() {
            return RemoteAnswer.RemovedPage.class;
        }
    }

    /**
     * Stores each item or tombstone whose version is above the key's. It fails unless all are
     * stored or outdated.
     *
     * @param round the sender's, from before it read the items. A round that is more than one below
     *     the receiver's is refused, since the tombstones that would stop it may be purged
     * @param replacesEqual whether an item also replaces one of the same version
     * @param term the sender's, if it was {@linkplain Introduce admitted}. A region that is known
     *     to introduce its terms is refused without one
     */
    @Tag({4, 13})
    record ApplyWrites(
            Target target,
            long round,
            List<VersionedItem> items,
            boolean replacesEqual,
            @Tail(since = FeatureLevel.FAILBACK) Optional<Long> term)
            implements RemoteCall<RemoteAnswer.Applied> {
        public static final int ITEMS_MAX = 1_000;

        /** The encoded bytes of all items but the last stay below this. */
        public static final int BYTES_MAX = 768 << 10;

        /** Answers a call whose round is too far below the receiver's. */
        public static final ApiError OUTDATED_ROUND =
                new ApiError.Validation(
                        "The writes are older than the tombstones that this region keeps");

        public ApplyWrites(
                Target target, long round, List<VersionedItem> items, boolean replacesEqual) {
            this(target, round, items, replacesEqual, Optional.empty());
        }

        @Override
        public Class<RemoteAnswer.Applied> answerType() {
            return RemoteAnswer.Applied.class;
        }
    }

    /** Reads one page of a range's items and tombstones, strongly consistent and in key order. */
    @Tag(5)
    record ListVersions(Target target, KeyRange range)
            implements RemoteCall<RemoteAnswer.Versions> {
        @Override
        public Class<RemoteAnswer.Versions> answerType() {
            return RemoteAnswer.Versions.class;
        }
    }
}
