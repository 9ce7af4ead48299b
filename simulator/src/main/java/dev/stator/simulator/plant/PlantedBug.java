package dev.stator.simulator.plant;

import dev.stator.replication.Timing;
import dev.stator.simulator.feature.Feature;
import java.util.List;

/**
 * A deliberate bug, which shows that the checkers would catch it. Each is planted at the ports of
 * the real code, and changes what the code writes, sends or reads, or the time that it sees.
 */
public enum PlantedBug {
    NONE("no mistake"),
    ACKNOWLEDGE_BEFORE_SYNC("a record counts as durable as soon as it is written, before its sync"),
    READ_FROM_ANY_REPLICA("strongly consistent reads are sent as eventually consistent ones"),
    READ_WITHOUT_LEASE("a leader reads for clients whether or not it holds a lease"),
    TRUST_EXPIRED_LEASE("one node relies on a lease for four times as long as it was granted"),
    WIPED_DISK_VOTES("a machine that crashed comes back with an empty disk and its old name"),
    RESTORED_DISK_VOTES(
            "a machine whose disk was restored from an older copy is let in by its peers"),
    HIDE_GENESIS_FROM_STRANGERS(
            "a member tells an initial node that has lost its disk that no cluster has formed"),
    TELL_NO_GROUPS("a member tells a node with a new disk of the system group alone"),
    FORGET_PROMISES(
            "promises are not written to the log: after a restart a node votes again in a ballot"),
    VOTE_TWICE("an acceptor votes in a ballot below the one it has promised"),
    FORGET_ACCEPTED("promises name no accepted entries"),
    RECOVER_SLOT_BY_SLOT("a candidate keeps its own entries above the end of the best log"),
    RENEW_WITHDRAWN_LEASE("an answer to a heartbeat renews leases that members have given away"),
    GRANT_TO_DEAF_LEADER("followers keep a leader that sends heartbeats and gets no answer"),
    DENY_HEARD_LEADER("a member that is asked whether it hears a leader always says no"),
    IGNORE_SLOW_NODES("a slow node keeps its leaderships"),
    DISTANCE_AS_SLOWNESS("a node in a distant zone counts as slow"),
    NO_SILENCE_AFTER_RESTART("a node that restarted promises at once, whatever it had granted"),
    READ_CLOCK_ONCE_PER_BATCH(
            "what waited while a process stood still is done as if it were still then"),
    EVALUATE_ON_OLD_IMAGE("two writes in flight to one key are evaluated on the same image"),
    ANSWER_UNCOMMITTED("a failed condition is answered from an image that is not committed"),
    CUT_UNFLUSHED_LOG("a store counts as flushed what it has only in memory"),
    SKIP_FRAME_CHECKSUM("a frame from another node is taken whatever its checksum says"),
    REPEAT_CALLS("the network delivers a router's calls more than once"),
    SERVE_EVENTUAL_FOR_EVER("a replica that hears no leader goes on serving eventual reads"),
    FORGET_PREPARED("what a transaction has prepared does not keep another one away"),
    READ_IN_ONE_ROUND("a read transaction does not look whether an item has changed meanwhile"),
    FORGET_LOST_CHANGES(
            "after a crash or a snapshot the change log does not know what it has lost"),
    FORGET_CHANGES_OF_OTHERS(
            "a node that is no member of a group any more does not tell what it has kept of it"),
    SKIP_HEALED_RECORD(
            "the stream records that a node sends to repair another lack their first one"),
    TRUST_SHORT_CHANGE_LOG("a replica takes a change log that has lost its end for a whole one"),
    END_UNKNOWN_SHARD(
            "a node that knows nothing of a deleted table says that no record is missing"),
    SWAP_IN_ONE_STEP("members are exchanged by a majority of the new ones alone"),
    VOTE_THOUGH_REMOVED("a node that was removed from a group, and has forgotten its log, votes"),
    COUNT_FORMER_MEMBERS("a leader goes on counting the leases that former members grant"),
    SNAPSHOT_AHEAD_OF_POSITION("a snapshot has rows that are newer than the position it claims"),
    RESUME_ANOTHER_SNAPSHOT("a copy goes on from another snapshot as if that were its own"),
    KEEP_ENTRY_WITHOUT_CONTENT(
            "a member that lags is sent from files an entry without its command"),
    SKIP_INDEX_CHANGE("an index is told of change records without the last change that follows"),
    SKIP_SWEEP("the repair of an index leaves the entries that no item has any more"),
    KEEP_STALE_VECTORS("a write to a vector index drops no block of the vector cache"),
    END_SHARDS_EARLY(
            "a shard of a stream is said to have ended before entries that its readers have seen"),
    FORGET_SHARD_PARENTS("a trigger reads a shard without waiting for its parent"),
    FAILURE_AS_SUCCESS("a trigger takes every answer of its function for a success"),
    UNSTARTED_AS_FAILURE("a call that has not started uses up a retry"),
    APPLY_OUT_OF_RANGE("a parent applies a write to a key that it has split off"),
    SERVE_FROM_BOTH_HALVES(
            "a parent goes on serving consistent reads of keys that it has split off"),
    SKIP_RECORDS_AT_SPLIT("the first records after a split are in no shard that is read for them"),
    REPEAT_RECORDS_AT_SPLIT("the last records before a split are in the shards after it, too"),
    EXPIRE_RENEWED_ITEM("an item that was found to have expired is deleted though it was renewed"),
    FORGET_FOUND_EXPIRIES("items that are older than the table's time to live never expire"),
    RUN_AHEAD_OF_LEVEL("upgraded shards use the newest feature level before it is in force"),
    SEND_TO_OLDER_NODE("the transport sends every message, whatever the receiver's version"),
    RAISE_LEVEL_ALONE("auto-admin raises the feature level as soon as its own node is upgraded"),
    SETTLE_ABOVE_PREPARED("a watermark closes the timestamps of writes and transactions in flight"),
    BASE_SKIPS_ITEM("each page of a full copy lacks its last item"),
    LOAD_SKIPS_ITEM("each batch of a restore lacks its last item"),
    SKIP_PART_OF_JOB("the last part of a job counts as done without its items"),
    SKIP_PART_OF_MERGE("the last part of a merge counts as done without its files"),
    FORGET_OWED_RUN("a sorted run that is owed counts as written without its files"),
    DELETE_DOUBTED_OBJECT(
            "the archiver deletes an object that has once been answered with NoSuchKey"),
    HIDE_LOST_BACKUPS("the archiver calls a backup intact, whatever its check has found"),
    HIDE_LOST_WINDOWS("the archiver does not report the times that damage takes from a window"),

    KEEP_FIRST_POLICY("a router keeps the first policy that it has compiled for a table or stream"),
    COMMIT_DENIED_TRANSACTION("a router answers that a transaction is denied, and commits it"),

    PASS_THE_FENCE("a region takes another region's writes whatever their round"),
    PURGE_EARLY("a tombstone that has come from another region is purged at once"),
    DROP_UNCHANGED_WRITES("writes that change nothing do not reach other regions"),
    HIDE_TRIMMED_RECORDS("a replicator passes over trimmed records, and orders no pass"),
    EXPIRE_WITH_NEW_VERSION("an expiry reaches other regions with a later version than its item's"),
    ADMIT_ANY_TERM("a region admits each term of a peer, also that of a copy"),
    OVERSTATE_ARRIVALS("a region says that its writes have arrived while they are lost"),
    SILENCE_AS_REMOVAL("a region that gets no answer takes itself for removed"),
    KEEP_OLD_EXPIRIES(
            "a write that moves an item's time leaves the old one in the order of expiry");

    private static final int LEASES_TRUSTED = 4;
    private static final long FOR_EVER_NANOS = 3_600_000_000_000L;

    private final String description;

    PlantedBug(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }

    /** Whether items are to be read from the store even where they could be cached. */
    public boolean readsTheStore() {
        return this == EVALUATE_ON_OLD_IMAGE;
    }

    /** Returns the features without which the bug does not show. */
    public List<Feature> needs() {
        return switch (this) {
            case FORGET_PREPARED, READ_IN_ONE_ROUND -> List.of(Feature.TRANSACTIONS);
            case FORGET_LOST_CHANGES,
                    SKIP_HEALED_RECORD,
                    TRUST_SHORT_CHANGE_LOG,
                    END_SHARDS_EARLY ->
                    List.of(Feature.STREAMS);
            case FORGET_CHANGES_OF_OTHERS -> List.of(Feature.STREAMS, Feature.MEMBERS);
            case SWAP_IN_ONE_STEP, VOTE_THOUGH_REMOVED, COUNT_FORMER_MEMBERS ->
                    List.of(Feature.MEMBERS);
            case FORGET_SHARD_PARENTS,
                    END_UNKNOWN_SHARD,
                    FAILURE_AS_SUCCESS,
                    UNSTARTED_AS_FAILURE ->
                    List.of(Feature.TRIGGERS);
            case APPLY_OUT_OF_RANGE, SERVE_FROM_BOTH_HALVES -> List.of(Feature.SPLITS);
            case SKIP_RECORDS_AT_SPLIT, REPEAT_RECORDS_AT_SPLIT ->
                    List.of(Feature.SPLITS, Feature.STREAMS);
            case SKIP_SWEEP, SKIP_INDEX_CHANGE -> List.of(Feature.INDEXES);
            case KEEP_FIRST_POLICY, COMMIT_DENIED_TRANSACTION -> List.of(Feature.POLICIES);
            case GRANT_TO_DEAF_LEADER, DENY_HEARD_LEADER -> List.of(Feature.GRAY_FAILURE);
            case IGNORE_SLOW_NODES, DISTANCE_AS_SLOWNESS -> List.of(Feature.SLOW_NODES);
            case KEEP_STALE_VECTORS -> List.of(Feature.VECTORS);
            case RUN_AHEAD_OF_LEVEL -> List.of(Feature.UPGRADE, Feature.INDEXES);
            case SEND_TO_OLDER_NODE, RAISE_LEVEL_ALONE -> List.of(Feature.UPGRADE);
            case SETTLE_ABOVE_PREPARED -> List.of(Feature.ARCHIVE, Feature.TRANSACTIONS);
            case BASE_SKIPS_ITEM,
                    LOAD_SKIPS_ITEM,
                    SKIP_PART_OF_JOB,
                    SKIP_PART_OF_MERGE,
                    FORGET_OWED_RUN ->
                    List.of(Feature.ARCHIVE);
            case DELETE_DOUBTED_OBJECT, HIDE_LOST_BACKUPS, HIDE_LOST_WINDOWS ->
                    List.of(Feature.RECOVERY);
            case EXPIRE_RENEWED_ITEM, FORGET_FOUND_EXPIRIES, KEEP_OLD_EXPIRIES ->
                    List.of(Feature.EXPIRY);
            case PASS_THE_FENCE,
                    PURGE_EARLY,
                    DROP_UNCHANGED_WRITES,
                    HIDE_TRIMMED_RECORDS,
                    EXPIRE_WITH_NEW_VERSION,
                    ADMIT_ANY_TERM,
                    OVERSTATE_ARRIVALS,
                    SILENCE_AS_REMOVAL ->
                    List.of(Feature.REGIONS);
            default -> List.of();
        };
    }

    /** Whether the bug shows only where shards of streams end while clients write. */
    public boolean needsRollOver() {
        return this == END_SHARDS_EARLY
                || this == REPEAT_RECORDS_AT_SPLIT
                || this == FORGET_SHARD_PARENTS;
    }

    /** Returns the interceptor that plants this bug at a shard's ports. */
    public ShardInterceptor interceptor(ShardAccess shardAccess) {
        return switch (this) {
            case READ_WITHOUT_LEASE -> new StatelessBugs.ReadsWithoutLease();
            case FORGET_PROMISES -> new StatelessBugs.ForgetsPromises();
            case VOTE_TWICE -> new VotesTwice();
            case FORGET_ACCEPTED -> new StatelessBugs.ForgetsAccepted();
            case RECOVER_SLOT_BY_SLOT -> new RecoversSlotBySlot();
            case RENEW_WITHDRAWN_LEASE -> new StatelessBugs.RenewsAllLeases();
            case GRANT_TO_DEAF_LEADER -> new ElectionBugs.GrantsOverOneWayLink();
            case DENY_HEARD_LEADER -> new ElectionBugs.DeniesReachableLeader();
            case EVALUATE_ON_OLD_IMAGE -> new EvaluatesOnOldImage(shardAccess);
            case ANSWER_UNCOMMITTED -> new AnswersUncommitted(shardAccess);
            case FORGET_PREPARED -> new ForgetsPrepared(shardAccess);
            case READ_IN_ONE_ROUND -> new ReadsInOneRound(shardAccess);
            case SWAP_IN_ONE_STEP -> new SwapsInOneStep(shardAccess);
            case VOTE_THOUGH_REMOVED -> new VotesThoughRemoved(shardAccess);
            case COUNT_FORMER_MEMBERS -> new CountsFormerMembers(shardAccess);
            case RESUME_ANOTHER_SNAPSHOT -> new ResumesAnotherSnapshot();
            case KEEP_ENTRY_WITHOUT_CONTENT -> new StatelessBugs.EmptiesKeptEntries();
            case SKIP_INDEX_CHANGE -> new StatelessBugs.SkipsIndexChanges();
            case SKIP_HEALED_RECORD -> new StatelessBugs.SkipsRepairedRecords();
            case TRUST_SHORT_CHANGE_LOG -> new ChangeLogBugs.TrustsShortLog();
            case END_UNKNOWN_SHARD -> new ChangeLogBugs.EndsUnknownShard();
            case SKIP_SWEEP -> new StatelessBugs.ListsNoEntries();
            case END_SHARDS_EARLY -> new EndsShardsEarly();
            case APPLY_OUT_OF_RANGE -> new SplitBugs.AppliesOutOfRange();
            case SERVE_FROM_BOTH_HALVES -> new SplitBugs.ServesFromBoth();
            case SKIP_RECORDS_AT_SPLIT -> new SplitBugs.SkipsRecords();
            case REPEAT_RECORDS_AT_SPLIT -> new SplitBugs.RepeatsRecords();
            case EXPIRE_RENEWED_ITEM -> new ExpiryBugs.DeletesRenewed(shardAccess);
            case FORGET_FOUND_EXPIRIES -> new ExpiryBugs.ForgetsFound();
            case KEEP_OLD_EXPIRIES -> new ExpiryBugs.KeepsOldTimes();
            default -> ShardInterceptor.NOTHING;
        };
    }

    /** Returns whether peers admit a node regardless of its incarnations. */
    public boolean admitsAnyIncarnation() {
        return this == WIPED_DISK_VOTES || this == RESTORED_DISK_VOTES;
    }

    /**
     * Returns the timing that a node uses with this bug.
     *
     * @param first whether it is the first node of the cluster
     */
    public Timing timing(Timing right, boolean first) {
        return switch (this) {
            case TRUST_EXPIRED_LEASE ->
                    first
                            ? with(
                                    right,
                                    right.leaseNanos() * LEASES_TRUSTED,
                                    right.eventualReadNanos())
                            : right;
            case SERVE_EVENTUAL_FOR_EVER -> with(right, right.leaseNanos(), FOR_EVER_NANOS);
            default -> right;
        };
    }

    private static Timing with(Timing right, long leaseNanos, long eventualReadNanos) {
        return new Timing(
                leaseNanos,
                right.driftPpm(),
                right.heartbeatNanos(),
                right.staggerNanos(),
                right.retransmitNanos(),
                right.stallNanos(),
                eventualReadNanos,
                right.roundTripNanos());
    }
}
