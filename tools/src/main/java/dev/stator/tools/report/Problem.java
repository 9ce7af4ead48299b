package dev.stator.tools.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.core.JsonGenerator;

/** One thing that is wrong with a cluster, and the partitions that it concerns. */
final class Problem {
    /** Of groups and of tables; the others are counted. */
    private static final int NAMED_MAX = 10;

    /** The worst first. In the texts, the argument is the name of a node. */
    enum Kind {
        NO_QUORUM("no quorum: the control plane does not answer, so no partition can be checked"),
        NO_MEMDS("no MemDS node answers"),
        NO_LEADER("no leader"),
        NO_WHOLE_REPLICA("no whole replica"),
        ONE_WHOLE_REPLICA("two of three replicas are not whole"),
        TWO_WHOLE_REPLICAS("one of three replicas is not whole"),
        SCRUB_FINDING("the scrub has found differences that it has not healed"),
        DAMAGED_FILES("node %s has damaged files"),
        DAMAGED("node %s has damaged replicas"),
        STOPPED("node %s has replicas that have stopped"),
        AWAY("node %s does not answer"),
        MISSING("node %s lacks replicas that it should have"),
        INCOMPLETE("node %s waits for items"),
        BEHIND("node %s is behind the leader"),
        ABSENT("node %s has no vote while a log replica stands in for it"),
        BACKUP_LOST("backups are lost"),
        WINDOW_LOST("restorable moments are lost"),
        ARCHIVE_FINDING("the archive has an open finding"),
        ARCHIVE_FULL("the archive is full"),
        ARCHIVIST_FAILS("the archivist fails"),
        UPLOAD_FAILS("node %s cannot upload to the archive"),
        ARCHIVE_BEHIND("the archive is more than 5 minutes behind"),
        SCRUB_OVERDUE("not verified by the scrub for two periods"),
        UNKNOWN(
                "node %s cannot be checked: it or the leader is below feature level 9, or was not asked in time");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    private final Kind kind;
    private final String node;
    private final String detail;
    private final List<String> groups = new ArrayList<>();
    private final Set<String> tables = new TreeSet<>();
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
        if (groups.size() < NAMED_MAX) {
            groups.add(group);
        }
    }

    String message() {
        String head = kind.text.formatted(node) + (detail.isEmpty() ? "" : ": " + detail);
        return partitions == 0
                ? head
                : "%s: %s (%s; %s)"
                        .formatted(
                                head,
                                counted(partitions, "partition"),
                                named("table", namedTables(), tables.size()),
                                named("group", groups, partitions));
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
