package dev.stator.tools.report;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import tools.jackson.core.JsonGenerator;

/** One thing that is wrong with a cluster, and the partitions that it concerns. */
public final class Problem {
    /** The most groups and tables that a message names. The others are only counted. */
    private static final int NAMED_MAX = 10;

    /** What to do about a kind of problem. */
    public sealed interface Remedy {}

    /** Refers to the manual's entry for the alarm that reports the same fault. */
    public record SameAs(String alarm) implements Remedy {}

    /** A text in Markdown, whose links start at {@code docs/reference}. */
    public record Action(String text) implements Remedy {}

    /**
     * The kinds of problems, the worst first. Each has a message, whose format argument is a node's
     * name, and a meaning and a remedy for the manual.
     */
    public enum Kind {
        NO_QUORUM(
                "no quorum: the control plane does not answer, so no partition can be checked",
                "The control plane has not answered the node that you asked within 5 s.",
                new SameAs("NoQuorum")),
        ROUTER_WITHOUT_KEYS(
                "a router asks for no keys",
                "A router accepts any access key, while another requires keys.",
                new SameAs("RouterWithoutKeys")),
        NO_MEMDS(
                "no MemDS node answers",
                "No node with the role `memds` answers, so routers cannot find tables.",
                new Action("Start a node with the role `memds`.")),
        NO_LEADER(
                "no leader",
                "These partitions accept no writes. The problems that follow are the causes.",
                new SameAs("NoLeader")),
        NO_WHOLE_REPLICA(
                "no complete replica",
                "These partitions have no complete replica.",
                new SameAs("ReplicasMissing")),
        ONE_WHOLE_REPLICA(
                "two of three replicas are not complete",
                "These partitions have only one complete replica.",
                new SameAs("ReplicasMissing")),
        TWO_WHOLE_REPLICAS(
                "one of three replicas is not complete",
                "These partitions have only two complete replicas.",
                new SameAs("ReplicasMissing")),
        SCRUB_FINDING(
                "the scrub has found differences that it has not repaired",
                "The scrub has an open finding in these partitions.",
                new SameAs("ScrubFinding")),
        DAMAGED_FILES(
                "node %s has damaged files",
                "Files of the node have failed their checksums.", new SameAs("ScrubFinding")),
        DAMAGED(
                "node %s has damaged replicas",
                "The node has damaged replicas.", new SameAs("ReplicasDamaged")),
        STOPPED(
                "node %s has replicas that have stopped",
                "Replicas on the node have stopped after an error.", new SameAs("ReplicasDamaged")),
        AWAY("node %s does not answer", "The node does not answer.", new SameAs("NodeUnheard")),
        MISSING(
                "node %s lacks replicas that it should have",
                "The node has not created replicas that it should have. Wait for them.",
                new SameAs("ReplicasMissing")),
        INCOMPLETE(
                "node %s waits for items",
                "The node is still copying the items of its replicas. Wait for it.",
                new SameAs("ReplicasMissing")),
        LACKS_RECORDS(
                "node %s waits for stream records",
                "The node is still copying stream records from other nodes.",
                new Action(
                        "Wait for it, and replace no other disk meanwhile. If it makes no progress, check that its disk has space and that it can reach the other nodes.")),
        BEHIND(
                "node %s is behind the leader",
                "The node lacks writes that were committed before the check began.",
                new Action(
                        "Wait for it to catch up, and stop no other node meanwhile. If it stays behind, `stator admin alarms` says whether it is [slow](../operate/slow.md#one-node-is-slow).")),
        ABSENT(
                "node %s has no vote while a log replica replaces it",
                "The node is back, and a log replica still votes in its place. Wait for it.",
                new SameAs("ReplicasMissing")),
        BACKUP_LOST("backups are lost", "Backups cannot be restored.", new SameAs("BackupsLost")),
        WINDOW_LOST(
                "restore points are lost",
                "Parts of a recovery window cannot be restored.",
                new SameAs("BackupsLost")),
        DELETION_WAITS(
                "a deletion waits",
                "A deleted table keeps its items until the archive has a point in time of it.",
                new SameAs("DeletionWaits")),
        ARCHIVE_FINDING(
                "the archive has an open finding",
                "The archive has an open finding.",
                new SameAs("ArchiveFinding")),
        ARCHIVE_FULL(
                "the archive is full",
                "A table or the backups do not fit into the archive in the data directory of `stator start`.",
                new Action("Delete backups, or raise `--archive-size`.")),
        ARCHIVIST_FAILS(
                "the archiver fails",
                "The node that maintains the archive cannot do so.",
                new SameAs("ArchiveFails")),
        UPLOAD_FAILS(
                "node %s cannot upload to the archive",
                "The node cannot upload its changes.", new SameAs("ArchiveFails")),
        ARCHIVE_BEHIND(
                "the archive is more than 5 minutes behind",
                "The latest restorable time is more than 5 minutes old.",
                new SameAs("ArchiveBehind")),
        NOT_REPLICATED(
                "replication to another region does not work",
                "The writes of a global table do not reach another region.",
                new Action(
                        "Run `stator admin replication`, and see [RegionUnreachable](#regionunreachable) and [ReplicationStopped](#replicationstopped).")),
        REPLICATION_ENDED(
                "replication has ended",
                "A global table has become regional without a command in this region.",
                new SameAs("ReplicationEnded")),
        REPLICA_LOST(
                "a replica is missing here",
                "Another region has a global table whose replica this region has lost, as by a restore.",
                new Action(
                        "Delete that replica in the other region, and [add it again](../operate/failover.md#come-back).")),
        REGION_STALE(
                "this region is behind another",
                "The writes of another region have not arrived here for a minute or more.",
                new SameAs("RegionStale")),
        REPLICATION_BEHIND(
                "another region is behind this one",
                "The writes of a global table take over a minute to reach another region.",
                new SameAs("ReplicationBehind")),
        SCRUB_OVERDUE(
                "not verified by the scrub for two periods",
                "These partitions are overdue.",
                new SameAs("ScrubOverdue")),
        UNKNOWN(
                "node %s cannot be checked: it or the leader is below feature level 9, or was not asked in time",
                "A replica could not be checked: its node or its leader runs an older version, or the check ran out of time.",
                new Action("Finish the [upgrade](../operate/upgrade.md), or run the check again."));

        private final String text;
        private final String meaning;

        @SuppressWarnings("ImmutableEnumChecker") // Both are records of one string.
        private final Remedy remedy;

        Kind(String text, String meaning, Remedy remedy) {
            this.text = text;
            this.meaning = meaning;
            this.remedy = remedy;
        }

        public String line(String node) {
            return text.formatted(node);
        }

        public String meaning() {
            return meaning;
        }

        public Remedy remedy() {
            return remedy;
        }
    }

    private final Kind kind;
    private final String node;
    private final String detail;
    private final List<String> groups = new ArrayList<>();

    /** The first tables by name, plus one that shows whether there are more. */
    private final NavigableSet<String> tables = new TreeSet<>();

    private long partitions;

    /**
     * @param node empty where the problem is not that of one node
     * @param detail empty, or what the message goes on with
     */
    Problem(Kind kind, String node, String detail) {
        this.kind = kind;
        this.node = node;
        this.detail = detail;
    }

    Kind kind() {
        return kind;
    }

    String node() {
        return node;
    }

    void add(String group, String table) {
        partitions++;
        tables.add(GroupTable.nameOf(table));
        if (tables.size() > NAMED_MAX + 1) {
            tables.pollLast();
        }
        if (groups.size() < NAMED_MAX) {
            groups.add(group);
        }
    }

    String message() {
        String head = kind.line(node) + (detail.isEmpty() ? "" : ": " + detail);
        return partitions == 0
                ? head
                : "%s: %s (%s; %s)"
                        .formatted(
                                head,
                                counted(partitions, "partition"),
                                named("table", namedTables(), tables.size()),
                                named("partition", groups, partitions));
    }

    /** Returns one line for this cause and its effect, if both concern as many partitions. */
    Optional<String> messageWith(Problem effect) {
        return partitions == effect.partitions
                ? Optional.of(message() + "; " + effect.kind.text)
                : Optional.empty();
    }

    private List<String> namedTables() {
        return tables.stream().limit(NAMED_MAX).toList();
    }

    static String counted(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    private static String named(String noun, List<String> names, long all) {
        return noun
                + (all == 1 ? " " : "s ")
                + String.join(", ", names)
                + (all > names.size() ? ", ..." : "");
    }

    void write(JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("Kind", kind.name());
        if (!node.isEmpty()) {
            out.writeStringProperty("Node", node);
        }
        out.writeNumberProperty("Partitions", partitions);
        out.writeArrayPropertyStart("Tables");
        namedTables().forEach(out::writeString);
        out.writeEndArray();
        out.writeArrayPropertyStart("Groups");
        groups.forEach(out::writeString);
        out.writeEndArray();
        out.writeStringProperty("Message", message());
        out.writeEndObject();
    }
}
