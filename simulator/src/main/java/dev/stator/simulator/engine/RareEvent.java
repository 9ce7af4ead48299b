package dev.stator.simulator.engine;

/**
 * What happens seldom and matters: each fault that is made, and each turn of the protocol that only
 * faults bring about. A run of many seeds counts them; one that never happened is a hole in what
 * was tried.
 */
public enum RareEvent {
    // Machines
    CRASH_OF_ONE("a node crashes"),
    CRASH_OF_TWO("two nodes crash at once"),
    CRASH_OF_ALL("all nodes crash at once"),
    POWER_LOST("a machine loses power, with what was not synced"),
    PROCESS_KILLED("a process is killed"),
    STORE_TAIL_LOST("a crash loses what the store had not flushed"),
    LOG_TAIL_TORN("recovery cuts a torn tail off the log"),
    STORE_AHEAD_OF_LOG("after a crash the store holds more than the log"),
    PAUSED("a process stands still"),
    PAUSED_BEYOND_LEASE("a process stands still for longer than a lease"),

    // Streams
    SHARD_FOLLOWED("a reader of a stream goes on with the shard that follows the one it has read"),

    // Time to live
    ITEM_EXPIRED("an item is deleted since its time has passed"),
    EXPIRED_ITEM_RENEWED("an item whose time has passed is renewed before it is deleted"),
    EXPIRY_DISABLED("time to live is disabled for a table that is in use"),
    EXPIRY_TOLD("a stream tells of an item that has expired"),

    // Disks
    SYNC_FAILED("a sync fails, and the node stops"),
    WRITE_FAILED("a write fails, and the node stops"),
    DIRECTORY_SYNC_FAILED("the sync of a directory fails, and the node stops"),
    DISK_FULL("a disk is full"),
    SYNC_SLOW("a disk takes long to sync"),
    APPLY_SLOW("a store takes long to write"),
    READ_SLOW("a store takes long to read"),
    READ_OVERTAKEN("a read of the store ends before one that began earlier"),
    LOG_BIT_FLIPPED("a bit of a log flips"),
    LOG_REFUSED("a node refuses to start from a damaged log"),
    STORE_BIT_FLIPPED("a bit of an item in a store flips"),
    STORE_RANGE_LOST("a store loses a range of its keys"),
    STORE_LOST("a node starts with an empty store beside its log"),
    TWO_STORES_DAMAGED("two replicas of a group are damaged at once"),
    TWO_DAMAGED_BESIDE_LOST_DISK("two replicas of a group are damaged, and the third is lost"),
    RANGE_REPAIRED("a replica replaces a damaged range by another member's rows"),
    DAMAGE_FORGOTTEN("a store forgets damage to keys of no replica"),
    DIRECTORY_WIPED("a machine's directory is emptied"),
    DISK_REPLACED_IN_TURN(
            "a disk is replaced as soon as the cluster is healthy after the last one"),
    DISK_REPLACED("a machine gets a new disk in the place of one that was emptied"),
    WIPED_NODE_REFUSED("a node with an emptied directory is not taken for the old one"),
    DISK_RESTORED("a machine's disk is put back to an older copy"),
    RESTORED_NODE_REFUSED("a node whose disk was put back is refused by its peers"),
    SEGMENTS_DELETED("old segments of a log are deleted"),

    // Network
    MESSAGE_LOST("a message is lost"),
    MESSAGE_HELD("a message arrives later than a lease lasts"),
    MESSAGE_TO_LATER_RUN("a message arrives at another run of its receiver than it was sent to"),
    MESSAGE_REPEATED("a message arrives twice"),
    MESSAGE_OVERTAKEN("a message arrives before one that was sent earlier"),
    KIND_LOST("messages of one kind are lost for a while"),
    KIND_LATE("messages of one kind are late for a while"),
    FRAME_CORRUPTED("a frame is corrupted, and its connection ends"),
    CUT_HEARS_NOBODY("a machine is heard and hears nobody"),
    CUT_HEARD_BY_NOBODY("a machine hears and is heard by nobody"),
    CUT_OFF("a machine is cut off"),
    CUT_LONG("a machine is cut off for longer than a leader's word is good for"),
    CUT_ROLLING("one machine after the other is cut off"),
    CUT_FROM_ONE("two machines cannot talk, a third can with both"),
    CUT_FROM_MEMBERS("a leader reaches no member of its group, and other machines"),
    CLUSTER_PARTED("a cluster falls into two parts of several machines each"),

    // Clocks
    CLOCK_OUTVOTED("a node finds its wall clock far from most others"),
    CLOCK_AT_THE_BOUND("a clock runs as wrong as leases tolerate"),
    CLOCK_BEYOND_THE_BOUND("a clock runs more wrong than leases tolerate"),
    CLOCK_JUMPED("the clock that leases run on jumps"),
    WALL_CLOCK_JUMPED("a wall clock jumps"),
    WALL_CLOCK_HOURS_AHEAD("a wall clock is hours ahead"),
    WALL_CLOCK_HOURS_BEHIND("a wall clock is hours behind"),
    PARTITION_AHEAD("a transaction is refused by a partition whose timestamps are ahead"),

    // Replication
    LEADER_HUNTED("a leader is taken away with writes under way, or as soon as it leads"),
    SUPPORTER_RESTARTED("the only follower that a lease rests on restarts unseen by the leader"),
    LEADER_CHANGED("a group gets another leader"),
    LEASE_RAN_OUT("a leader that served has no lease any more"),
    TWO_SERVE("two leaders serve one group; clocks beyond the bound only"),
    LEADER_HEARD_BY_OTHERS("a member that does not hear the leader learns that another one does"),
    REFUSED_FOR_LEASE("a member refuses a promise because of a lease that it granted"),
    SILENT_AFTER_START("a member refuses a promise because it has just started"),
    REFUSED_FOR_BALLOT("a member refuses because it has promised a higher ballot"),
    LOG_ADOPTED("a candidate fetches entries from a better log than its own"),
    LOG_ADOPTED_IN_PARTS("a candidate fetches more entries than fit in one message"),
    ENTRIES_REPLACED("a member replaces entries that were never chosen"),
    MEMBER_BEHIND("a member lacks what precedes the entries it is sent"),
    LEASE_WITHDRAWN("a member tells an old leader that its promise stands no more"),
    LEADERSHIP_CEDED("a node tells with a heartbeat that it leads no more"),
    MEMBER_READMITTED("a leader takes a member back that has lost its log"),
    LOG_NODE_STOOD_IN("a node that hosts logs only stands in for one that is away"),
    NODE_DRAINED("an operator lets a node lose its replicas, or get some again"),
    NODE_JOINED("a node joins the cluster while it runs"),
    NODE_REMOVED("a node hears that it was taken out of the cluster"),
    LOG_REPLICA_STARTED("a log replica stands in for a member that is away"),
    MEMBER_REMOVED("a replica learns that it is no member any more"),
    RESIGNED("a leader gives up its leadership"),
    SNAPSHOT_SENT("a member is sent a snapshot"),
    SNAPSHOT_COMPLETE("a snapshot arrives whole"),
    SNAPSHOT_RESUMED("a snapshot goes on from what an earlier transfer has brought"),
    SNAPSHOT_FOLLOWS_LOG("a snapshot brings changes of rows that it has brought before"),
    FILE_INGESTED("a store ingests a file of a snapshot"),
    SNAPSHOT_INTERRUPTED("a node starts with a store that a snapshot has voided"),
    LOG_CUT("a leader has the log cut"),
    BACKLOG_READ("a leader reads from files what a member or an index lacks"),

    // Splits
    SPLIT_MADE("a partition is split"),
    SPLIT_DECLINED("a partition declines to split"),
    SPLIT_STRUCK("a fault comes while a split is under way"),
    SPLIT_WITH_PREPARED("a split gives its child items that transactions have prepared"),
    INDEX_SPLIT("a partition of an index is split"),
    ROUTER_TOLD_OF_SPLIT("a router hears of a split from a replica of the parent"),
    SNAPSHOT_REFUSED("a snapshot is refused, as parent and child would overlap on a node"),

    // Upgrades
    UPGRADED_FROM_FIRST_LEVEL("a cluster of the first feature level comes to the highest"),
    UPGRADED_FROM_LATER_LEVEL("a cluster of a later released level comes to the highest"),
    LEVEL_RISEN_AMONG_FAULTS(
            "the feature level of an upgraded cluster rises before the faults stop"),
    MESSAGE_KEPT_FROM_OLDER("a transport keeps a message from a node of an older version"),
    FEATURE_REFUSED("a request is refused because its feature level is not in force"),

    // Requests
    BLIND_DELETE("a leader logs the delete of an item that is not there, since it has not read it"),
    SHARED_ENTRY("several writes of a batch share an entry of the log"),
    WRITES_TO_ONE_KEY("a write comes to an item while another write to it is under way"),
    CONDITION_FAILED("a condition does not hold"),
    OUTCOME_UNKNOWN("the outcome of a write is unknown"),
    REQUEST_NOT_DONE("a request cannot be served"),
    TRANSACTION_CANCELED("a transaction is cancelled"),
    TRANSACTION_REPEATED("a transaction is asked for again, and was done or is done then"),
    TRANSACTION_IN_PROGRESS("a transaction is asked for again while it is under way"),
    TRANSACTION_COMPLETED_LATER(
            "a transaction that was committed is completed by others, or long afterwards"),
    TRANSACTION_GIVEN_UP_LATER(
            "a transaction that came to a standstill is given up by others, or long afterwards"),
    WRITE_MET_TRANSACTION("a single write meets an item that a transaction holds"),
    EVENTUAL_READ_STALE("an eventually consistent read sees what is no longer so"),
    PAGE_CONTINUED("a range is read in more than one page"),
    READ_WHILE_WRITING("a range is read while writes to it are under way"),
    WRITES_IN_FLOOD("twenty writes to one item and more are under way"),
    TABLE_CREATED("a table comes into being while faults come"),
    TABLE_OF_MANY_PARTITIONS("a table of more than twenty partitions is used"),
    TABLE_DELETED("a table is deleted"),
    CHANGES_FOUND_LOST("a node finds that files of its change log are damaged or missing"),
    LOST_RECORDS_COUNTED("a trigger counts records that no node has any more"),
    FORGOTTEN_GROUP_ASKED_FOR("a node is asked for a replica of a group that it has forgotten"),
    CACHED_VECTORS_SEARCHED("a search meets blocks of the vector cache"),
    RESTORED_VECTORS_SEARCHED("the vector indexes of a restored table are searched"),
    INDEX_CREATED("an index is made of a table that is in use"),
    INDEX_USED_AT_ONCE("an index is used elsewhere as soon as somebody was told that it can be"),
    INDEX_DELETED("an index of a table that is in use is deleted"),
    RECORDS_OF_OTHER_MEMBER("a leader gets change records for an index from another member"),
    INDEX_REPAIR_BEGUN(
            "a leader finds that change records are lost, or that an index is in repair"),
    INDEX_REPAIRED("a partition has repaired an index from its items"),
    SCRUB_MET_DAMAGE("the scrub meets a row that fails its checksum"),
    SCRUB_READ_ARCHIVE("the scrub compares a range with the archive's copy"),
    SCRUB_HEALED("the scrub heals a row that was wrong behind its checksum"),
    OBJECT_STORE_AWAY("a node cannot reach the object store"),
    OBJECT_STORE_ANSWER_LOST("a call to the object store gets no answer"),
    OBJECT_LOST("the object store loses an object"),
    OBJECT_ALTERED("the object store alters an object"),
    OBJECT_BACK("a lost or altered object is put back"),
    OBJECT_ANSWER_WRONG("the object store gives a wrong answer about a sound object"),
    ENTRY_UPLOADED("a log object has the first copy of an entry"),
    ENTRY_UPLOADED_AGAIN("a log object has a further copy of an entry"),
    DIGEST_UPLOADED("a follower drops its copies of entries, and uploads their digest"),
    ARCHIVE_FINDING("the archivist finds a hole or a bad object"),
    WINDOW_WITH_GAP("a table's window has a gap"),
    TABLE_RESTORED("a table is restored to a point in time"),
    BACKUP_RESTORED("a table is restored from a backup"),
    SYSTEM_BACKUP_RESTORED("a deleted table is restored from its system backup"),
    BACKUP_LOST("a backup is reported as lost"),
    LOSS_ACCEPTED("an operator gives up a lost backup or window"),
    MOMENT_EXPIRED("retention ends a moment"),
    WINDOW_SHORTENED("the archive's bound of size ends a moment"),
    EXPORT_IMPORTED("a table is exported, and imported again"),
    CLUSTER_COPIED("a copy of a cluster uses the archive of the original"),
    WRONG_PLACE("a cluster starts with an empty or missing archive"),
    CLUSTER_RESTORED("a new cluster restores the archive of a lost one"),
    HISTORY_ASKED_FOR("restore-cluster asks which of two histories is meant"),
    CONSUMER_EXPIRED("a stream consumer declares another one dead"),
    FUNCTION_UNREACHABLE("a router that never reaches the functions calls one"),
    BATCH_GIVEN_UP("a trigger gives up a batch"),
    LINK_CUT("the link between two regions is cut"),
    REPLICA_ADDED("a global table gets a replica"),
    REPLICA_LEFT("a replica is deleted or disassociated"),
    REGION_REMOVED("an operator removes a region"),
    REGION_CAUGHT_UP("a region that was restored from copies goes on as a replica"),
    REGION_FENCED("a region that was restored from copies is refused"),
    CURSOR_TRIMMED("a replicator's cursor lies before the oldest stream record"),
    TOMBSTONE_PURGED("a tombstone is purged"),
    LATE_WRITES_FENCED("writes of another region are refused for their round"),
    SHARED_SETTING_CHANGED("a shared setting or an index of a global table is changed"),
    DIFFERENCE_HEALED("a verification finds and heals a planted difference between regions"),
    REQUEST_THROTTLED("a client is throttled"),
    PARTITION_THROTTLED("a partition refuses a call for its cap"),
    TRANSACTION_OVER_CAP("a transaction that has begun overdraws the bucket of a partition"),
    INDEX_CHANGE_UNKNOWN("whether an index is made or deleted stays unknown at first");

    private final String description;

    RareEvent(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }
}
