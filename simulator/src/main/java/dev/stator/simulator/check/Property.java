package dev.stator.simulator.check;

import java.util.Locale;

/** The properties that the checkers verify. */
public enum Property {
    ACKNOWLEDGED_WRITES(
            "An acknowledged write is never lost, and a read shows only what was written."),
    LINEARIZABILITY(
            "The calls on an item take effect in one order, each between its start and its end."),
    SERIALIZABILITY("Transactions take effect whole or not at all, as if one after the other."),
    LEASE_READS("A consistent read shows every write that was acknowledged or read before it."),
    EVENTUAL_READS(
            "An eventually consistent read shows a committed state that is at most some seconds old."),
    VALUE_ORIGIN("A read shows exactly what a client has written."),
    ANSWERS("A valid request gets one of the answers that the manual allows."),
    PREPARED_ITEMS("Every transaction ends, and frees its items."),
    INDEXES("A global index comes to hold exactly what follows from its table."),
    LOCAL_INDEXES("A local index holds exactly what follows from its items."),
    FEEDS("A global index gets every change of its table, in order."),
    SEARCHES("A vector search gives the nearest items of its index."),
    STREAMS("A stream has one record for each change, in order for each item."),
    HEALED_RECORDS("A healthy replica has every stream record of its partition."),
    TRIGGERS("A trigger delivers or gives up every change, in order and within its settings."),
    TIME_TO_LIVE("An item is deleted soon after its time to live, and never before."),
    POLICIES("A request is served if and only if the policies of its time allow it."),
    THROTTLING("Only requests of clients are throttled, and only while throttling is on."),
    SCRUB("The scrub finds and repairs a wrong row, and reports no other."),
    ARCHIVE("The archive comes to hold what the partitions hold, and reports only real damage."),
    RESTORES("A restored table has the items that its source had at that time."),
    CONTENTS("A restore, export or import that succeeds has the right items."),
    CLAIMS("What is called restorable can be restored."),
    LOSSES("Each loss of a backup or point in time is reported, and nothing else is."),
    DURABILITY("What was restorable stays so while its objects are there."),
    VERSIONS("All regions come to hold the last write of each item."),
    ARRIVALS("A write that is said to have reached a region is there."),
    FINDINGS("A verification repairs the differences between regions, and reports no others."),
    REPLICAS_OF_REGIONS(
            "A table keeps the regions that its callers have asked for, each as one cluster."),
    MEMBERSHIP(
            "The nodes form one cluster, in which a node with a new disk has no vote until it is readmitted."),
    UPGRADE("An upgrade ends with the newest feature level on every node."),
    FEATURE_LEVEL("Nothing is stored or sent that a node's version cannot read."),
    PROGRESS("The cluster serves and ends its work soon after the last fault."),
    GRAY_FAILURE(
            "While two zones reach each other, every partition serves within seconds, and their leaders stay."),
    SLOW_NODES("A slow node does not set the pace, and nothing moves without need."),
    HEALING("The replicas of a lost node are rebuilt on others."),
    AT_REST("An idle cluster knows its own state, and keeps nothing that it no longer needs."),
    ONE_SERVING_LEADER("A partition is served by one leader at a time."),
    GRANTS(
            "A leader serves only while a quorum has granted its lease, and none of them votes for another."),
    LOG_AGREEMENT("All replicas apply the same entries, in the same order."),
    PREFIX_EVALUATION(
            "Each write is evaluated once, on the item as the log before it has made it."),
    REPLICAS_EQUAL("Replicas that have caught up hold the same rows."),
    SNAPSHOTS("A copied or repaired replica holds what the log has made."),
    SYNCED_LOGS("A replica promises and accepts only what its disk holds."),
    FLUSHES("A log is truncated only below what stores have flushed."),
    ROLES("A node holds only replicas that its roles allow."),
    INVARIANTS("No simulated fault makes the code fail an assertion, throw, or refuse to start."),
    SIMULATOR("The simulator brings each history to its end.");

    private final String text;

    Property(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
